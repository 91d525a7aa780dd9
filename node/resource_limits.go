package node

import (
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"redislab/node/command"
	"redislab/node/config"
	"redislab/node/host"
	"redislab/node/persist"
)

// Bounds limits a node whose users may use the node but nothing else of the machine. Whatever the directives say, the node then reads
// and writes only files in its WorkDir, runs no program, resolves no host names, and does not change the settings of the process.
type Bounds struct {
	Memory int64 // bytes for the data set, clients, backlog and what Lua keeps together, and for a single value; output may take twice as much
	Disk   int64 // bytes for the append-only file; the log file may take an eighth of that

	// Turns limits how many long scripts run at the same time, over all nodes that share the channel. Its capacity is that number; the
	// other scripts wait. nil means no limit.
	Turns chan struct{}

	// Shared limits the memory of several nodes together. Before a command, it learns how many bytes the node uses, and reports whether the
	// node may take more. It must not block. nil means no limit.
	Shared Memory
}

// Memory is memory that a node shares with others.
type Memory interface {
	Room(used, more int64) bool
}

const (
	outputLimitFactor       = 2                // times Memory, for output that clients have not read yet
	logSizeDivisor          = 8                // Disk divided by this, for the log file: scripts write to it too
	scriptMemoryFactor      = 16               // times Memory, for the growth of the process during a script: other work adds to that growth
	maxScriptTime           = 30 * time.Second // how long a script may run
	maxCostlyDirectiveValue = 20000            // the highest value of the directives that costlyDirectives returns
	maxDatabases            = 64               // empty databases take memory that is not counted
	maxConfigReads          = 16               // of the configuration file and what it includes
	maxConfigBytes          = 1 << 20          // of each of these files

	maxScriptTimeWithoutTurn = 50 * time.Millisecond // a script that ends sooner needs no turn
	turnPollInterval         = 10 * time.Millisecond // how often a script that waits for a turn checks whether it must end
)

// errReplyTooLong ends a script when a command replies with more than the bounds allow.
const errReplyTooLong = "the reply is longer than this node allows"

// errNoDebugger is the reply to SCRIPT DEBUG. Each debug session would copy the node, and its script could run for any time.
const errNoDebugger = "ERR scripts are not debugged on this node"

// errProtectedDirective is the reason that CONFIG SET gives for directives that only the owner of the server may change.
const errProtectedDirective = "can't set protected config"

// fileDirectives returns the directives that name files and folders.
func fileDirectives() []string {
	return []string{"dir", "dbfilename", "logfile", "aclfile", "pidfile", "unixsocket", "appendfilename", "appenddirname", "cluster-config-file",
		"tls-cert-file", "tls-key-file", "tls-client-cert-file", "tls-client-key-file", "tls-dh-params-file", "tls-ca-cert-file", "tls-ca-cert-dir"}
}

// costlyDirectives returns the directives that let something grow outside the counted memory, or let a single command take minutes.
func costlyDirectives() []string {
	return []string{"maxclients", "slowlog-max-len", "acllog-max-len",
		"hash-max-listpack-entries", "zset-max-listpack-entries", "set-max-intset-entries", "stream-node-max-entries"}
}

// checkBounds returns an error if the directives ask for more than the node's bounds allow.
func (c *Config) checkBounds(s *config.Set) error {
	if c.Bounds == nil {
		return nil
	}
	for _, name := range fileDirectives() {
		if at := s.String(name); at != "" && (!c.inWorkDir(at) || name != "dir" && !c.inWorkDir(s.InDir(at))) {
			return &config.ArgError{Name: name, Reason: errProtectedDirective}
		}
	}
	for _, name := range costlyDirectives() {
		if s.Int(name) > maxCostlyDirectiveValue {
			return &config.ArgError{Name: name, Reason: errProtectedDirective}
		}
	}
	switch {
	case s.String("oom-score-adj") != "no":
		return &config.ArgError{Name: "oom-score-adj", Reason: errProtectedDirective}
	case s.Bool("syslog-enabled"):
		return &config.ArgError{Name: "syslog-enabled", Reason: errProtectedDirective}
	case s.Int("databases") > maxDatabases || s.Int("cluster-databases") > maxDatabases:
		return &config.ArgError{Name: "databases", Reason: errProtectedDirective}
	case s.Int("stream-node-max-entries") == 0: // 0 means no limit
		return &config.ArgError{Name: "stream-node-max-entries", Reason: errProtectedDirective}
	case s.Int("repl-backlog-size") > c.Bounds.Memory/2:
		return &config.ArgError{Name: "repl-backlog-size", Reason: errProtectedDirective}
	}
	return nil
}

// inWorkDir reports whether a file is in WorkDir. It need not follow links, because no client can create one there. But a path
// with ".." could pass through a link elsewhere.
func (c *Config) inWorkDir(name string) bool {
	if c.Bounds == nil {
		return true
	}
	rel, err := filepath.Rel(c.WorkDir, c.resolve(name))
	return err == nil && filepath.IsLocal(rel) && !slices.Contains(strings.Split(filepath.ToSlash(c.resolve(name)), "/"), "..")
}

// configReader returns a function that reads the files of one configuration. Bounds forbid wildcards, which would list other folders.
func (c *Config) configReader() func(string) ([]byte, error) {
	reads := 0
	return func(name string) ([]byte, error) {
		if reads++; c.Bounds != nil {
			if !c.inWorkDir(name) || reads > maxConfigReads || strings.ContainsAny(strings.TrimPrefix(name, c.WorkDir), "*?[") {
				return nil, config.ErrForbidden
			}
			if info, err := os.Stat(c.resolve(name)); err == nil && info.Size() > maxConfigBytes {
				return nil, syscall.EFBIG
			}
		}
		return os.ReadFile(c.resolve(name))
	}
}

// boundLog keeps the log off the standard output of the process, and limits its size. It fails if logs under ever new names have filled the
// folder.
func (c *Config) boundLog(logs *host.LogConfig) error {
	if logs.Most = c.Bounds.Disk / logSizeDivisor; logs.File == "" && logs.Logger == nil {
		logs.File = c.resolve("redis.log")
	}
	if _, err := os.Stat(logs.File); err != nil && logs.File != "" && persist.Held(c.resolve(".")) > c.Bounds.Disk {
		return &os.PathError{Op: "open", Path: logs.File, Err: syscall.ENOSPC}
	}
	return nil
}

// scriptNeedsTurn reports whether a script needs a turn before it may continue.
func (n *Node) scriptNeedsTurn(run *scriptRun) bool {
	b := n.cfg.Bounds
	return b != nil && b.Turns != nil && !run.hasTurn && time.Since(run.blockingSince) > maxScriptTimeWithoutTurn
}

// awaitScriptTurn waits for a turn if the script needs one, but no longer than turnPollInterval. The caller must not hold the lock.
func (n *Node) awaitScriptTurn(run *scriptRun) {
	if !n.scriptNeedsTurn(run) {
		return
	}
	select {
	case n.cfg.Bounds.Turns <- struct{}{}:
		run.hasTurn, run.blockingSince = true, time.Now() // the time spent waiting does not count
	case <-time.After(turnPollInterval):
	}
}

// releaseScriptTurn gives the script's turn back, if it has one.
func (n *Node) releaseScriptTurn(run *scriptRun) {
	if run.hasTurn {
		run.hasTurn = false
		<-n.cfg.Bounds.Turns
	}
}

// checkDiskSpace returns a disk-full error when Config.Disk says so, or when the node's folder has reached its limit. Snapshots could fill the
// disk otherwise, because each one can have another name.
func (n *Node) checkDiskSpace() error {
	root := n.cfg.resolve(".")
	if b := n.cfg.Bounds; !n.diskFault().Full && (b == nil || persist.Held(root) < b.Disk) {
		return nil
	}
	return &os.PathError{Op: "write", Path: root, Err: syscall.ENOSPC}
}

// hasMemoryLimit reports whether memory is limited by maxmemory or by Bounds.
func (n *Node) hasMemoryLimit() bool { return n.settings.maxmemory > 0 || n.cfg.Bounds != nil }

// wouldExceedMemory reports whether the node would exceed its bounds with this many more bytes.
func (n *Node) wouldExceedMemory(more int64) bool {
	b := n.cfg.Bounds
	if b == nil {
		return false
	}
	used := n.memoryForBounds()
	return b.Shared != nil && !b.Shared.Room(used, more) || more > b.Memory-used // a client may ask for any number, so a sum could overflow
}

// argsWouldExceedMemory is wouldExceedMemory for a command whose arguments take this many bytes. SETRANGE and SETBIT also need shared memory for their offset,
// since every small node could otherwise jump to its own limit with a few bytes.
func (n *Node) argsWouldExceedMemory(spec *command.Spec, argv [][]byte, bytes int64) bool {
	if b := n.cfg.Bounds; b != nil && b.Shared != nil && (spec.Name == "setrange" || spec.Name == "setbit") && len(argv) > 2 {
		offset, _ := strconv.ParseInt(string(argv[2]), 10, 64) // the command itself rejects an offset that is not a number or is too large
		if spec.Name == "setbit" {
			offset /= 8
		}
		if offset <= b.Memory && !b.Shared.Room(n.memoryForBounds(), offset) {
			return true
		}
	}
	if !n.wouldExceedMemory(bytes) {
		return false
	}
	n.updateLuaMemory() // it may have shrunk
	return n.wouldExceedMemory(bytes)
}

// limitCappedByBounds returns a directive's limit, where 0 means none, or share times Bounds.Memory if that is less.
func (n *Node) limitCappedByBounds(limit, share int64) int64 {
	b := n.cfg.Bounds
	if b == nil || limit > 0 && limit < b.Memory*share {
		return limit
	}
	return b.Memory * share
}

// maxBulkLen returns the length of the longest value that a client may send or create.
func (n *Node) maxBulkLen() int64 {
	return n.limitCappedByBounds(n.directives.Int("proto-max-bulk-len"), 1)
}

var errNoDNS = errors.New("a node with bounds takes addresses only")

// resolveWithoutDNS returns an IP address unchanged, and the address of localhost. It refuses all other names.
func resolveWithoutDNS(host string) (string, error) {
	if strings.EqualFold(host, "localhost") {
		return "127.0.0.1", nil
	}
	if _, err := netip.ParseAddr(host); err != nil {
		return "", fmt.Errorf("resolving %s: %w", host, errNoDNS)
	}
	return host, nil
}
