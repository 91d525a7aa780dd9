package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"sync"
	"syscall"

	"redislab/node/base/process"
	"redislab/node/base/syserr"
	"redislab/node/engine/config"
	"redislab/node/engine/persist"
	"redislab/node/internal/part/core"
	"redislab/node/internal/part/core/option"
	"redislab/node/internal/part/sentinelio"
	"redislab/node/internal/part/shutdown"
	"redislab/node/io/host"
	"redislab/node/machine/cluster"
	"redislab/node/machine/repl"
	"redislab/node/machine/sentinel"
	"redislab/node/redis/event"
	"redislab/node/redis/version"
)

// The options of a node. Package [option] documents their fields.
type (
	Config      = option.Config
	Bounds      = option.Bounds
	Trouble     = option.Trouble
	DiskTrouble = option.DiskTrouble
	Served      = option.Served
	Crash       = option.Crash
	Net         = option.Net
	Timer       = option.Timer
	Event       = option.Event
)

// Start starts a node: it listens, loads the data on disk if there is any, and begins to replicate if configured to. ctx limits
// the start only, not the node's life.
func Start(ctx context.Context, cfg Config) (*Node, error) {
	cfg.Args = SentinelArgs(cfg.Args)
	usual, err := version.FromEnvironment(os.Getenv)
	if err != nil {
		return nil, err
	}
	set, err := config.ParseFor(usual, cfg.Args, cfg.Stdin, configReader(&cfg))
	if err == nil {
		err = core.CheckBounds(&cfg, set)
	}
	if err == nil {
		err = prepareImage(&cfg, set)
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
	n, err := newNode(cfg, set, nil)
	if fatal := (*config.FatalError)(nil); errors.As(err, &fatal) {
		fatal.Speaks = set.Speaks()
	}
	if err != nil {
		return nil, syserr.Reworded(err)
	}
	n.findMemoryLimit = findLimit
	if err := n.disk.StartUntilServing(ctx, n.startCatchingPanic); err != nil {
		n.Kill()
		return nil, syserr.Reworded(err)
	}
	return n, nil
}

// startCatchingPanic calls start and returns a panic as an error.
func (n *Node) startCatchingPanic(ctx context.Context) (err error) {
	func() {
		defer n.env.Host.RecoverPanic()
		err = n.start(ctx)
	}()
	n.env.Host.Inspect(func() {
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
	if err := n.shutdown.WritePID(); err != nil {
		n.env.Warnf("%v", err)
	}
	n.env.InitSupervisor()
	if _, _, isReplica := n.env.Directives.ReplicaOf(); isReplica && !n.env.Directives.Sentinel() {
		n.env.Host.SetLogRole('S') // or else its log reads like that of a master that was demoted
	}
	n.logBanner()
	if err := n.fitMaxClients(); err != nil {
		return err
	}
	if err := n.env.StartTLS(); err != nil {
		return err
	}
	n.logLogoOrStartLine()
	n.applyProcessMemoryLimit()
	if err := n.clients.LoadUsers(); err != nil {
		return err
	}
	if n.env.Config.Net == nil {
		_ = n.env.Transport.StartLoop(n.env.Config.OwnProcess) // without the event loop, each connection has its own goroutines
	}
	if n.env.Directives.Sentinel() {
		return n.sentinel.Start(n.listen, n.startCrons)
	}
	if n.env.Config.OwnProcess {
		n.disk.RemoveStaleTempFiles()
	}
	err := n.disk.ListenAndLoad(ctx, n.listen)
	if errors.Is(err, context.Canceled) && n.env.Enter() {
		n.env.Warnf("Received shutdown signal during loading, scheduling shutdown.")
		n.shutdown.Begin(nil, shutdown.Options{Now: true})
		n.env.Leave()
	}
	if err != nil && !errors.Is(err, persist.ErrAborted) {
		return err
	}
	if !n.env.Enter() {
		return nil // a client has ended the node already
	}
	n.replication.RestoreLinkAge()
	if host, port, ok := n.env.Directives.ReplicaOf(); ok {
		n.replication.Step(repl.Follow{Host: host, Port: port, Starting: true})
	}
	if err := n.cluster.Start(); err != nil {
		n.env.Leave()
		return err
	}
	n.startCrons()
	if err := n.env.AdjustOOMScore(n.replication.IsReplica()); err != nil {
		n.env.Warnf("Unable to write oom_score_adj: %s", config.Reason(syserr.Plain(err)))
	}
	n.notifySupervisorReady()
	listeners := n.env.Listeners()
	n.env.Leave()
	n.logReady(listeners)
	n.env.EmitEvent(event.Ready, "addr", n.Addr().String(), "runid", n.env.RunID)
	return nil
}

func (n *Node) syslogConfig() host.Syslog {
	if !n.env.Directives.Bool("syslog-enabled") {
		return host.Syslog{}
	}
	return host.Syslog{Facility: n.env.Directives.String("syslog-facility"), Ident: n.env.Directives.String("syslog-ident")}
}

// checkDir checks that `dir` is a directory. A process that the node has to itself has changed to it already.
func (n *Node) checkDir() error {
	info, err := os.Stat(n.env.Dir())
	if err == nil && !info.IsDir() {
		err = syscall.ENOTDIR
	}
	if err != nil {
		return fmt.Errorf("Can't chdir to '%s': %w. Create the folder or change `dir`", n.env.Directives.String("dir"), syserr.Plain(err))
	}
	return nil
}

// Addr returns the address of the first listener.
func (n *Node) Addr() (addr net.Addr) {
	addr = &net.TCPAddr{}
	n.env.Host.Inspect(func() {
		if own := n.env.Transport.Addr(); own != nil {
			addr = own
		}
	})
	return addr
}

// Pause stops the node as SIGSTOP stops a process: sockets stay open, nothing moves.
func (n *Node) Pause() { n.env.Host.Pause() }

// Resume undoes Pause.
func (n *Node) Resume() { n.env.Host.Resume() }

// Kill ends the node as kill -9 would: connections drop, nothing is saved. It returns when no goroutine of the node
// runs any more.
func (n *Node) Kill() { n.env.Host.Kill() }

// Done is closed when the node has ended.
func (n *Node) Done() <-chan struct{} { return n.env.Host.Done() }

// Err returns why the node ended, nil for an ordinary end. It is valid once Done is closed.
func (n *Node) Err() error { return n.env.Host.Err() }

// Settings returns the directives in force.
func (n *Node) Settings() *config.Set { return n.env.Directives }

// DataSet returns how many bytes the node stands for beside its keys.
func (n *Node) DataSet() int64 { return n.disk.DataSet() }

// SetDataSet makes the node stand for size bytes of data beside its keys, as if it had had them for long: a node that keeps its data on
// disk saves it at once. From then on forks, saves, full syncs and loads take as long as they would in Redis. The node's next life needs
// [Config.StandIn].
func (n *Node) SetDataSet(size int64) error { return n.disk.SetDataSet(size) }

// SkipDataSetDelays says whether the data that the node stands for takes no time to save, send and load.
func (n *Node) SkipDataSetDelays(skip bool) { n.disk.SkipDataSetDelays(skip) }

// ErrInsisted is the error of a node that was interrupted again while it waited for its replicas.
var ErrInsisted = shutdown.ErrInsisted

// ErrSimulatedCrash is the error that Err returns after SENTINEL SIMULATE-FAILURE has ended the node. Its exit status is 99.
var ErrSimulatedCrash = sentinelio.ErrSimulatedCrash

// VisitClusterView returns what the node knows of its cluster, see [cluster.Machine.VisitView]; ok is false if it is in
// none. visit must not use the node.
func (n *Node) VisitClusterView(visit func(n *cluster.NodeView, count int)) (view cluster.View, ok bool) {
	n.env.Host.Inspect(func() {
		if n.cluster.Machine() != nil {
			view, ok = n.cluster.Machine().VisitView(visit), true
		}
	})
	return view, ok
}

// SentinelArgs puts a command line that begins with "--sentinel file" into the order that redis-server expects, "file
// --sentinel". It returns other command lines unchanged.
func SentinelArgs(args []string) []string {
	if len(args) < 2 || args[0] != "--sentinel" || strings.HasPrefix(args[1], "-") {
		return args
	}
	return append(append([]string{args[1]}, args[2:]...), args[0])
}

// SentinelView returns what the sentinel knows. ok is false if the node is not a sentinel.
func (n *Node) SentinelView() (view sentinel.View, ok bool) {
	n.env.Host.Inspect(func() {
		if n.sentinel.Machine() != nil {
			view, ok = n.sentinel.Machine().View(), true
		}
	})
	return view, ok
}

// Stop ends the node as SIGTERM does: replicas get a chance to catch up, the data set is saved if there are save points, and the
// pid file is removed. shutdown-on-sigterm may change that. If saving fails, the node continues and Stop returns the error.
func (n *Node) Stop(ctx context.Context) error { return n.shutdown.StopOnSignal(ctx, "SIGTERM") }

// Interrupt ends the node as SIGINT does, see Stop and shutdown-on-sigint. If a signal has already made the node wait for its
// replicas, it ends at once, with ErrInsisted.
func (n *Node) Interrupt(ctx context.Context) error { return n.shutdown.StopOnSignal(ctx, "SIGINT") }
