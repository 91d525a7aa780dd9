package node

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	mathrand "math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"redislab/node/command"
	"redislab/node/config"
	"redislab/node/data"
	"redislab/node/event"
	"redislab/node/host"
	"redislab/node/metrics"
	"redislab/node/migrate"
	"redislab/node/persist"
	"redislab/node/process"
	"redislab/node/pubsub"
	"redislab/node/repl"
	"redislab/node/store"
	"redislab/node/syserr"
	"redislab/node/transport"
	"redislab/node/version"
)

// Node is one running server. The fields below host may be used only between enter and leave.
type Node struct {
	cfg          Config
	directives   *config.Set
	version      version.Version
	commandTable *command.Table
	host         *host.Host

	infoSectionCache []infoSection // of INFO; nil until somebody asks
	server           *transport.Server
	picksFreePort    bool // `port 0` means any free one
	tls              tlsState
	lastCommandEnd   time.Duration // time since startedAt when the last command ended
	now              time.Time     // time of the current batch
	nowMs            int64
	keyClockOffsetMs int64 // how far the time of the keys is ahead of nowMs
	startedAt        time.Time
	rand             *mathrand.Rand
	runID            string

	ks                *store.Keyspace
	clients           clientTable
	clientMemory      int64 // bytes used by the clients that maxmemory-clients limits
	memoryBucketMoves uint64
	clientsWithOutput []*client // clients with output for their transports
	outputBlocks      outputBlockPool
	unreadOutput      int64     // bytes of output that clients other than replicas have not read yet
	unblockedClients  []*client // clients that were unblocked in this batch
	currentClient     *client   // client whose command is running, nil for none
	tracking          trackingState
	monitors          map[*client]bool
	httpWarnedAt      int64 // ms
	bufferPeaks       bufferPeaks
	pubsub            *pubsub.Hub[*client]

	nextClientID       uint64
	pendingPropagation []propagatedCommand // what the current unit of execution propagates
	inExec             bool
	executionUnitDepth int // depth of nested units
	lastPropagatedDB   int // database of the last propagated command, -1 unknown
	readyKeys          readyKeys
	watchers           watcherTable
	blockedClients     blockedClients
	pause              pauseState

	stats      serverStats
	cmdStats   []cmdStat // by Spec.ID
	errorStats errorCounts
	slowlog    metrics.SlowLog
	latency    metrics.Latency
	debug      debugState

	// settings read on every command, refreshed by applySettings
	settings          cachedSettings
	outputLimits      [3]config.OutputLimit
	queryBufferLimit  int64
	maxClientMemory   int64 // maxmemory-clients in bytes, 0 for none
	evictionScheduled bool  // a timer is set to continue evicting
	evictionLowMark   int64 // the least memory that an unfinished eviction has reached, 0 if there is none

	newFork         func(Config, *config.Set) (*Node, error) // newNode; a direct call from fork would be an initialization cycle
	forkWalk        *store.Walk                              // being copied into a fork; nil while there is none
	acl             aclState
	scripts         scriptingState
	functions       functionsState
	saveState       rdbSaveState
	aof             *persist.AOF
	loading         loadState
	standIn         standInState
	replHistory     repl.History
	master          masterState
	replica         replicaRoleState
	shutdown        shutdownState
	migratePool     migrate.Pool     // connections of MIGRATE
	migrateBuffers  migrateBuffers   // MIGRATE's buffers
	serializers     data.Serializers // for MIGRATE
	sentinel        *sentinelShell   // nil unless in sentinel mode
	cluster         *clusterShell    // nil unless in cluster mode
	gc              process.GC
	memoryLimit     int64 // bytes that the process could use when it started, 0 for no limit
	findMemoryLimit func() process.Limit
	cronTicks       int64
	cronsStarted    bool // the crons have been started
	oomScore        process.OOMScore
	crash           *Crash // nil unless a panic has ended the node

	supervisor process.Supervisor
	wrotePID   bool
}

// Start starts a node: it listens, loads the data on disk if there is any, and begins to replicate if configured to. ctx limits
// the start only, not the node's life.
func Start(ctx context.Context, cfg Config) (*Node, error) {
	cfg.Args = SentinelArgs(cfg.Args)
	usual, err := version.FromEnvironment(os.Getenv)
	if err != nil {
		return nil, err
	}
	set, err := config.ParseFor(usual, cfg.Args, cfg.Stdin, cfg.configReader())
	if err == nil {
		err = cfg.checkBounds(set)
	}
	if err != nil {
		return nil, err
	}
	set.NoSync = cfg.NoSync
	findLimit := sync.OnceValue(process.FindLimit)
	if cfg.OwnProcess {
		go findLimit() // it reads several files of the system, while the node builds its tables
		// Change the directory only now: the configuration file's name and `dir` are relative to where the process
		// was started.
		dir := set.String("dir")
		if err := os.Chdir(dir); err != nil {
			fatal := set.Fatal("dir", fmt.Sprintf("Can't chdir to '%s': %s", dir, config.Reason(err)))
			fatal.Err = err
			return nil, fatal
		}
	}
	n, err := newNode(cfg, set)
	if fatal := (*config.FatalError)(nil); errors.As(err, &fatal) {
		fatal.Speaks = set.Speaks()
	}
	if err != nil {
		return nil, syserr.Reworded(err)
	}
	n.newFork, n.findMemoryLimit = newNode, findLimit
	if err := n.startUntilServing(ctx); err != nil {
		n.Kill()
		return nil, syserr.Reworded(err)
	}
	return n, nil
}

func newNode(cfg Config, set *config.Set) (*Node, error) {
	n := &Node{
		cfg: cfg, directives: set, version: set.Speaks(),
		clients: clientTable{}, monitors: map[*client]bool{}, pubsub: pubsub.New[*client](),
		watchers: watcherTable{}, errorStats: errorCounts{},
		lastPropagatedDB: -1, bufferPeaks: bufferPeaks{resetInterval: peakResetInterval},
	}
	n.seedRandom()
	n.runID = n.newID()
	n.replHistory = repl.NewHistory(n.newID())
	n.replica.Follower = repl.NewFollower(replicaMachineHost{n})
	n.ks = store.NewKeyspace(n.databaseCount(), n.rand)
	if n.inCluster() {
		n.ks.SplitBySlot()
	}
	n.ks.Hooks = store.Hooks{Modified: n.onKeyModified, Expired: n.onKeyExpired, FieldExpired: n.onFieldExpired, Added: n.onKeyAdded, Gone: n.onKeyDeleted, New: n.onNewKey, Missed: n.onKeyMiss}
	n.blockedClients.init()
	n.readyKeys.init()
	logs := host.LogConfig{File: n.logFilePath(), Logger: cfg.Logger, Syslog: n.syslogConfig()}
	if cfg.Bounds != nil {
		if err := cfg.boundLog(&logs); err != nil {
			return nil, err
		}
	}
	h, err := host.New(host.Config{Net: cfg.Net, Clock: cfg.Clock, Observe: cfg.Observe, Hooks: n.hostHooks(), Log: logs})
	if err != nil {
		return nil, fmt.Errorf("Can't open the log file: %w. Check `logfile`: %s", rootCause(err), n.logFilePath())
	}
	n.host, n.server = h, transport.New(h, connAcceptor{n})
	n.server.StartTLS = n.beginTLS
	n.picksFreePort = cfg.AnyPort && set.Int("port") == 0
	if cfg.Files == nil {
		cfg.Files = persist.OS{NoSync: cfg.NoSync}
	}
	if cfg.Disk != nil {
		cfg.Files = faultyFS{cfg.Files, cfg.Disk}
	}
	if b := cfg.Bounds; b != nil {
		cfg.Files = &persist.Quota{FS: cfg.Files, Root: cfg.resolve("."), Most: b.Disk}
	}
	n.aof = persist.NewAOF(cfg.Files, aofHost{h, n})
	if err := n.initFromDirectives(); err != nil {
		h.Kill()
		return nil, err
	}
	return n, nil
}

// initFromDirectives sets up everything that depends on the directives.
func (n *Node) initFromDirectives() error {
	if err := n.loadSentinelConfig(); err != nil {
		return err
	}
	if err := n.initCommandTable(); err != nil {
		return err
	}
	n.cmdStats = make([]cmdStat, n.commandTable.Len())
	n.startedAt = n.host.Now()
	n.now, n.nowMs = n.startedAt, n.startedAt.UnixMilli()
	n.saveState.lastSaveAt = n.startedAt.Unix()
	n.saveState.lastSaveOK, n.saveState.lastDuration = true, -1
	if n.checkLocale() != nil {
		return errors.New("Failed to configure LOCALE for invalid locale name. This server sorts by bytes: set `locale-collate` to C")
	}
	if err := n.createConfiguredUsers(); err != nil {
		return err
	}
	return n.applySettings(nil)
}

func (n *Node) initCommandTable() (err error) {
	if e := n.cfg.embedded; e != nil {
		n.commandTable, n.acl.ruleIDs = e.commands.table, e.commands.ruleIDs
		return nil
	}
	if n.commandTable, err = n.newCommandTable(); err != nil {
		return fmt.Errorf("building the command table: %w", err)
	}
	n.fixPayloadChecksums(n.commandTable)
	return renameCommands(n.commandTable, n.directives)
}

// newCommandTable returns the table of the commands that the node's mode serves.
func (n *Node) newCommandTable() (*command.Table, error) {
	if n.directives.Sentinel() {
		own := n.serverHandlers()
		maps.Copy(own, n.sentinelHandlers())
		return command.NewSentinelTable(n.version, own)
	}
	return command.NewTable(n.version, data.Handlers(), n.serverHandlers())
}

// renameCommands applies the rename-command directives.
func renameCommands(table *command.Table, set *config.Set) error {
	for _, line := range set.RenamedCommands() {
		if err := table.Rename(line.Args[0], line.Args[1]); err != nil {
			return line.Fatal(err.Error())
		}
	}
	return nil
}

func (n *Node) seedRandom() {
	var seed [16]byte
	if n.cfg.Seed != 0 {
		binary.LittleEndian.PutUint64(seed[:], n.cfg.Seed)
	} else if _, err := rand.Read(seed[:]); err != nil {
		binary.LittleEndian.PutUint64(seed[:], uint64(time.Now().UnixNano()))
	}
	n.rand = mathrand.New(mathrand.NewPCG(binary.LittleEndian.Uint64(seed[:8]), binary.LittleEndian.Uint64(seed[8:])))
}

// newID returns 40 random hexadecimal digits, the form of run and replication IDs.
func (n *Node) newID() string {
	var raw [20]byte
	for i := range raw {
		raw[i] = byte(n.rand.Uint32())
	}
	return hex.EncodeToString(raw[:])
}

// startCatchingPanic calls start and returns a panic as an error.
func (n *Node) startCatchingPanic(ctx context.Context) (err error) {
	func() {
		defer n.host.RecoverPanic()
		err = n.start(ctx)
	}()
	n.host.Inspect(func() {
		if n.crash != nil {
			err = n.crash
		}
	})
	return err
}

func (n *Node) start(ctx context.Context) error {
	if err := n.checkDir(); err != nil {
		return err
	}
	if err := n.writePID(); err != nil {
		n.warnf("%v", err)
	}
	n.initSupervisor()
	n.logBanner()
	if err := n.fitMaxClients(); err != nil {
		return err
	}
	if err := n.startTLS(); err != nil {
		return err
	}
	n.logLogoOrStartLine()
	n.applyProcessMemoryLimit()
	if err := n.loadUsers(); err != nil {
		return err
	}
	if n.cfg.Net == nil {
		_ = n.server.StartLoop(n.cfg.OwnProcess) // without the event loop, each connection has its own goroutines
	}
	if n.sentinel != nil {
		return n.startSentinel()
	}
	if n.cfg.OwnProcess {
		n.removeStaleTempFiles()
	}
	err := n.listenAndLoad(ctx)
	if errors.Is(err, context.Canceled) && n.enter() {
		n.warnf("Received shutdown signal during loading, scheduling shutdown.")
		n.beginShutdown(nil, shutdownOptions{now: true})
		n.leave()
	}
	if err != nil && !errors.Is(err, persist.ErrAborted) {
		return err
	}
	if !n.enter() {
		return nil // a client has ended the node already
	}
	if host, port, ok := n.directives.ReplicaOf(); ok {
		n.replicationStep(repl.Follow{Host: host, Port: port, Starting: true})
	}
	if err := n.startCluster(); err != nil {
		n.leave()
		return err
	}
	n.startCrons()
	if err := n.adjustOOMScore(); err != nil {
		n.warnf("Unable to write oom_score_adj: %s", config.Reason(rootCause(err)))
	}
	n.notifySupervisorReady()
	listeners := n.listeners()
	n.leave()
	n.logReady(listeners)
	n.emitEvent(event.Ready, "addr", n.Addr().String(), "runid", n.runID)
	return nil
}

// listenAndLoad opens the data file before it listens, so that no client is served without the data.
func (n *Node) listenAndLoad(ctx context.Context) error {
	if n.directives.Bool("appendonly") {
		return n.listenAndReplayAOF(ctx)
	}
	if err := n.aof.Open(false); err != nil {
		return err
	}
	f, unreadable := n.openRDB()
	if f != nil {
		defer f.Close()
	}
	if !n.enter() {
		return persist.ErrAborted
	}
	if f != nil {
		n.beginLoad(ctx, fileSize(f)) // clients that connect from now on must wait for the data
	}
	err := n.listen()
	if err == nil && f != nil {
		return n.loadFromDisk(f)
	}
	n.leave()
	if err == nil {
		err = unreadable // nil when there is no file
	}
	return err
}

// resolve returns path relative to WorkDir, unless path is absolute or there is no WorkDir.
func (c *Config) resolve(path string) string {
	if filepath.IsAbs(path) || c.WorkDir == "" {
		return path
	}
	return filepath.Join(c.WorkDir, path)
}

// logFilePath returns the path of the log file, "" if `logfile` is not set.
func (n *Node) logFilePath() string {
	if name := n.directives.String("logfile"); name != "" {
		return n.filePath(name)
	}
	return ""
}

func (n *Node) syslogConfig() host.Syslog {
	if !n.directives.Bool("syslog-enabled") {
		return host.Syslog{}
	}
	return host.Syslog{Facility: n.directives.String("syslog-facility"), Ident: n.directives.String("syslog-ident")}
}

// filePath returns the path of one of the node's own files (RDB, pid, log). A relative name is relative to `dir`.
func (n *Node) filePath(name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(n.dir(), name)
}

func (n *Node) dir() string { return n.cfg.resolve(n.directives.String("dir")) }

// checkDir checks that `dir` is a directory. A process that the node has to itself has changed to it already.
func (n *Node) checkDir() error {
	info, err := os.Stat(n.dir())
	if err == nil && !info.IsDir() {
		err = syscall.ENOTDIR
	}
	if err != nil {
		return fmt.Errorf("Can't chdir to '%s': %w. Create the folder or change `dir`", n.directives.String("dir"), rootCause(err))
	}
	return nil
}

// rootCause returns an error whose text is only what the system said.
func rootCause(err error) error { return syserr.Plain(err) }

// Addr returns the address of the first listener.
func (n *Node) Addr() (addr net.Addr) {
	addr = &net.TCPAddr{}
	n.host.Inspect(func() {
		if own := n.server.Addr(); own != nil {
			addr = own
		}
	})
	return addr
}

// Pause stops the node as SIGSTOP stops a process: sockets stay open, nothing moves.
func (n *Node) Pause() { n.host.Pause() }

// Resume undoes Pause.
func (n *Node) Resume() { n.host.Resume() }

// Kill ends the node as kill -9 would: connections drop, nothing is saved. It returns when no goroutine of the node
// runs any more.
func (n *Node) Kill() { n.host.Kill() }

// Done is closed when the node has ended.
func (n *Node) Done() <-chan struct{} { return n.host.Done() }

// Err returns why the node ended, nil for an ordinary end. It is valid once Done is closed.
func (n *Node) Err() error { return n.host.Err() }

// RunID returns the 40-digit ID that the node got at this start.
func (n *Node) RunID() string { return n.runID }

// PID returns the ID of the process that the node runs in.
func (n *Node) PID() int { return os.Getpid() }

// Settings returns the directives in force.
func (n *Node) Settings() *config.Set { return n.directives }
