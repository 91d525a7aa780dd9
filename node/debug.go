package node

import (
	"math"
	"strconv"
	"strings"
	"time"

	"redislab/node/command"
	"redislab/node/store"
	"redislab/node/version"
)

// debugState holds what DEBUG has changed in the node.
type debugState struct {
	totalSleep time.Duration // by DEBUG SLEEP, since the start
	cronPaused bool
	leaked     [][]byte

	skipChecksums     bool
	keepReplyBuffers  bool // reply buffers are not resized
	allowAllInScripts bool
	aofFlushDelay     time.Duration // delay before the append-only file is written
	crashRequested    bool          // the next crash comes from a DEBUG command, not from a fault
}

// debugSubcommand is a sub-command of DEBUG. It has its own limits for the number of words, because COMMAND does
// not know these sub-commands.
type debugSubcommand struct {
	name             string
	minArgs, maxArgs int // number of words, DEBUG included; max 0: any
	run              func(n *Node, ctx *command.Ctx)
}

// debugSubcommands holds everything that DEBUG HELP lists. Sub-commands about the memory of a C program only reply
// why they do not work here.
var debugSubcommands = []debugSubcommand{
	{"help", 2, 2, func(_ *Node, ctx *command.Ctx) { command.ReplyHelp(ctx) }},
	{"segfault", 2, 0, debugSegfault},
	{"panic", 2, 0, panickingSubcommand("DEBUG PANIC called")},
	{"assert", 2, 0, panickingSubcommand("'1 == 2' is not true")},
	{"oom", 2, 0, panickingSubcommand("Redis aborting for OUT OF MEMORY. Allocating 18446744073709551615 bytes!")},
	{"restart", 2, 0, (*Node).debugRestart},
	{"crash-and-recover", 2, 0, (*Node).debugRestart},
	{"log", 3, 3, (*Node).debugLog},
	{"leak", 3, 3, (*Node).debugLeak},
	{"reload", 2, 0, (*Node).debugReload},
	{"loadaof", 2, 2, (*Node).debugLoadAOF},
	{"object", 3, 3, (*Node).debugObject},
	{"sdslen", 3, 3, (*Node).debugSdslen},
	{"populate", 3, 5, (*Node).debugPopulate},
	{"digest", 2, 2, (*Node).debugDigest},
	{"digest-value", 2, 0, (*Node).debugDigestValue},
	{"protocol", 3, 3, (*Node).debugProtocol},
	{"sleep", 3, 3, (*Node).debugSleep},
	{"set-active-expire", 3, 3, (*Node).debugActiveExpire},
	{"replicate", 3, 0, (*Node).debugReplicate},
	{"error", 3, 3, (*Node).debugError},
	{"htstats", 3, 3, (*Node).debugHTStats},
	{"htstats-key", 3, 3, (*Node).debugHTStatsKey},
	{"change-repl-id", 2, 2, (*Node).debugChangeReplID},
	{"pause-cron", 3, 3, (*Node).debugPauseCron},
	{"drop-cluster-packet-filter", 3, 3, (*Node).debugDropPackets},
	{"clusterlink", 5, 5, (*Node).debugClusterLink},
	{"set-skip-checksum-validation", 3, 3, (*Node).debugSkipChecksums},
	{"set-disable-deny-scripts", 3, 3, (*Node).debugAllowAllInScripts},
	{"aof-flush-sleep", 3, 3, (*Node).debugFlushSleep},
	{"config-rewrite-force-all", 2, 2, (*Node).debugRewriteWhole},
	{"quicklist-packed-threshold", 3, 3, (*Node).debugPackedThreshold},
	{"stringmatch-test", 2, 2, (*Node).debugStringMatch},
	{"listpack", 3, 3, (*Node).debugListpack},
	{"quicklist", 3, 4, (*Node).debugQuicklist},
	{"client-eviction", 2, 2, (*Node).debugClientEviction},
	{"replybuffer", 4, 4, (*Node).debugReplyBuffer},
	{"structsize", 2, 2, unsupportedDebugSubcommand("This server is written in Go and has none of Redis's C structures. Try MEMORY USAGE or DEBUG OBJECT.")},
	{"mallctl", 3, 0, unsupportedDebugSubcommand("This server does not use jemalloc, which MALLCTL reads and sets. Try MEMORY STATS.")},
	{"mallctl-str", 3, 0, unsupportedDebugSubcommand("This server does not use jemalloc, which MALLCTL-STR reads and sets. Try MEMORY STATS.")},
}

func (n *Node) debugHandlers() map[string]command.Handler {
	return map[string]command.Handler{"debug": n.cmdDebug}
}

func (n *Node) cmdDebug(ctx *command.Ctx) {
	d := findDebugCommand(ctx.Speaks, ctx.Argv)
	if d == nil {
		ctx.Error(command.UnknownSubcommandOrArgs(ctx.Argv))
		return
	}
	n.ks.Expiry = store.ExpiryIgnore // DEBUG shows keys as they are, even expired ones
	d.run(n, ctx)
}

// findDebugCommand returns the sub-command that argv calls, nil if the version has none.
func findDebugCommand(v version.Version, argv [][]byte) *debugSubcommand {
	for i := range debugSubcommands {
		if d := &debugSubcommands[i]; d.matches(argv) {
			return d
		}
	}
	for i := range post70DebugSubcommands {
		if d := &post70DebugSubcommands[i]; v.Offers(d.since) && d.matches(argv) {
			return &d.debugSubcommand
		}
	}
	return nil
}

func (d *debugSubcommand) matches(argv [][]byte) bool {
	return argEqualsFold(argv[1], d.name) && len(argv) >= d.minArgs && (d.maxArgs == 0 || len(argv) <= d.maxArgs)
}

// panickingSubcommand returns a sub-command that panics, as a command with a fault would.
func panickingSubcommand(reason string) func(*Node, *command.Ctx) {
	return func(n *Node, _ *command.Ctx) {
		n.debug.crashRequested = true
		panic(reason)
	}
}

func debugSegfault(n *Node, ctx *command.Ctx) {
	n.debug.crashRequested = true
	ctx.Argv = *dereferenceNil()
}

func dereferenceNil() *[][]byte { return nil }

// debugRestart always fails: only whoever started the node can start it again.
func (n *Node) debugRestart(ctx *command.Ctx) {
	n.warnf("%s %s is refused: the node cannot start itself again", ctx.Argv[0], ctx.Argv[1])
	ctx.Error("ERR failed to restart the server. Check server logs.")
}

func (n *Node) debugLog(ctx *command.Ctx) {
	n.warnf("DEBUG LOG: %s", ctx.Argv[2])
	ctx.OK()
}

func (n *Node) debugLeak(ctx *command.Ctx) {
	if n.cfg.Bounds != nil { // leaked memory is not counted
		ctx.Error(command.ErrOOM)
		return
	}
	n.debug.leaked = append(n.debug.leaked, append([]byte(nil), ctx.Argv[2]...))
	ctx.OK()
}

// debugError replies with its argument as an error.
func (n *Node) debugError(ctx *command.Ctx) { ctx.Error(ctx.Arg(2)) }

func (n *Node) debugActiveExpire(ctx *command.Ctx) {
	n.settings.activeExpire = parseLeadingInt(ctx.Argv[2]) != 0
	ctx.OK()
}

func (n *Node) debugPauseCron(ctx *command.Ctx) {
	n.debug.cronPaused = parseLeadingInt(ctx.Argv[2]) != 0
	ctx.OK()
}

// parseLeadingInt parses the number at the beginning of b, as C's atoi does.
func parseLeadingInt(b []byte) int64 {
	s := strings.TrimLeft(string(b), " \t")
	end := 0
	for end < len(s) && (s[end] >= '0' && s[end] <= '9' || end == 0 && (s[end] == '-' || s[end] == '+')) {
		end++
	}
	v, _ := strconv.ParseInt(s[:end], 10, 64) // text without a number counts as 0
	return v
}

// debugReplicate adds its arguments to the replication stream without running them.
func (n *Node) debugReplicate(ctx *command.Ctx) {
	n.propagateNow(-1, ctx.Argv[2:])
	ctx.OK()
}

// debugChangeReplID gives the node a new replication ID, so that no replica can continue from the history so far.
func (n *Node) debugChangeReplID(ctx *command.Ctx) {
	n.noticef("Changing replication IDs after receiving change-repl-id")
	n.replHistory.Restart(n.newID())
	ctx.OK()
}

// debugSleep freezes the whole node: clients, timers, replication. The reply is written now but sent after the sleep, because a
// frozen node sends nothing.
func (n *Node) debugSleep(ctx *command.Ctx) {
	ctx.OK()
	length := parseSeconds(ctx.Argv[2])
	if length <= 0 {
		return
	}
	n.debug.totalSleep += length
	n.host.Sleep(length)
}

// parseSeconds parses a number of seconds, which may have a fraction. Text without a number counts as 0.
func parseSeconds(b []byte) time.Duration {
	s := string(b)
	for len(s) > 0 {
		if v, err := strconv.ParseFloat(s, 64); err == nil && !math.IsNaN(v) {
			return time.Duration(min(max(v, 0), math.MaxInt32) * float64(time.Second))
		}
		s = s[:len(s)-1]
	}
	return 0
}
