// Package debugcmd implements DEBUG. Subcommands that reach into a part are methods of that part.
package debugcmd

import (
	"math"
	"strconv"
	"time"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/clusterio"
	"redislab/node/internal/part/core"
	"redislab/node/internal/part/keyspace"
	"redislab/node/internal/part/replication"
	"redislab/node/internal/part/scripting"
	"redislab/node/internal/part/storage"
	"redislab/node/redis/version"
)

// Handler runs the subcommands.
type Handler struct {
	Needs

	leaked [][]byte // by DEBUG LEAK
}

// Needs is what a Handler uses of the node's other parts.
type Needs struct {
	*core.Env
	Clients     *clients.Registry
	Disk        *storage.Disk
	Replication *replication.Shell
	Cluster     *clusterio.Shell
	Scripts     *scripting.Runtime
	Keyspace    *keyspace.Manager
}

// debugSubcommand is a sub-command of DEBUG. It has its own limits for the number of words, because COMMAND does
// not know these sub-commands.
type debugSubcommand struct {
	name             string
	minArgs, maxArgs int // number of words, DEBUG included; max 0: any
	run              func(dbg *Handler, ctx *command.Ctx)
}

// debugSubcommands holds everything that DEBUG HELP lists. Sub-commands about the memory of a C program only reply
// why they do not work here.
var debugSubcommands = []debugSubcommand{
	{"help", 2, 2, func(_ *Handler, ctx *command.Ctx) { command.ReplyHelp(ctx) }},
	{"segfault", 2, 0, debugSegfault},
	{"panic", 2, 0, panickingSubcommand("DEBUG PANIC called")},
	{"assert", 2, 0, panickingSubcommand("'1 == 2' is not true")},
	{"oom", 2, 0, panickingSubcommand("Redis aborting for OUT OF MEMORY. Allocating 18446744073709551615 bytes!")},
	{"restart", 2, 0, (*Handler).debugRestart},
	{"crash-and-recover", 2, 0, (*Handler).debugRestart},
	{"log", 3, 3, (*Handler).debugLog},
	{"leak", 3, 3, (*Handler).debugLeak},
	{"reload", 2, 0, func(dbg *Handler, ctx *command.Ctx) { dbg.Disk.DebugReload(ctx) }},
	{"loadaof", 2, 2, func(dbg *Handler, ctx *command.Ctx) { dbg.Disk.DebugLoadAOF(ctx) }},
	{"object", 3, 3, keySubcommand((*Handler).debugObject)},
	{"sdslen", 3, 3, keySubcommand((*Handler).debugSdslen)},
	{"populate", 3, 5, (*Handler).debugPopulate},
	{"digest", 2, 2, (*Handler).debugDigest},
	{"digest-value", 2, 0, (*Handler).debugDigestValue},
	{"protocol", 3, 3, (*Handler).debugProtocol},
	{"sleep", 3, 3, (*Handler).debugSleep},
	{"set-active-expire", 3, 3, (*Handler).debugActiveExpire},
	{"replicate", 3, 0, func(dbg *Handler, ctx *command.Ctx) { dbg.Replication.DebugReplicate(ctx) }},
	{"error", 3, 3, (*Handler).debugError},
	{"htstats", 3, 3, (*Handler).debugHTStats},
	{"htstats-key", 3, 3, keySubcommand((*Handler).debugHTStatsKey)},
	{"change-repl-id", 2, 2, func(dbg *Handler, ctx *command.Ctx) { dbg.Replication.DebugChangeReplID(ctx) }},
	{"pause-cron", 3, 3, (*Handler).debugPauseCron},
	{"drop-cluster-packet-filter", 3, 3, func(dbg *Handler, ctx *command.Ctx) { dbg.Cluster.DebugDropPackets(ctx) }},
	{"clusterlink", 5, 5, func(dbg *Handler, ctx *command.Ctx) { dbg.Cluster.DebugClusterLink(ctx) }},
	{"set-skip-checksum-validation", 3, 3, (*Handler).debugSkipChecksums},
	{"set-disable-deny-scripts", 3, 3, (*Handler).debugAllowAllInScripts},
	{"aof-flush-sleep", 3, 3, (*Handler).debugFlushSleep},
	{"config-rewrite-force-all", 2, 2, (*Handler).debugRewriteWhole},
	{"quicklist-packed-threshold", 3, 3, (*Handler).debugPackedThreshold},
	{"stringmatch-test", 2, 2, (*Handler).debugStringMatch},
	{"listpack", 3, 3, keySubcommand((*Handler).debugListpack)},
	{"quicklist", 3, 4, keySubcommand((*Handler).debugQuicklist)},
	{"client-eviction", 2, 2, func(dbg *Handler, ctx *command.Ctx) { dbg.Clients.DebugClientEviction(ctx) }},
	{"replybuffer", 4, 4, func(dbg *Handler, ctx *command.Ctx) { dbg.Clients.DebugReplyBuffer(ctx) }},
	{"structsize", 2, 2, unsupportedDebugSubcommand("This server is written in Go and has none of Redis's C structures. Try MEMORY USAGE or DEBUG OBJECT.")},
	{"mallctl", 3, 0, unsupportedDebugSubcommand("This server does not use jemalloc, which MALLCTL reads and sets. Try MEMORY STATS.")},
	{"mallctl-str", 3, 0, unsupportedDebugSubcommand("This server does not use jemalloc, which MALLCTL-STR reads and sets. Try MEMORY STATS.")},
}

func (dbg *Handler) CmdDebug(ctx *command.Ctx) {
	d := findDebugCommand(ctx.Speaks, ctx.Argv)
	if d == nil {
		ctx.Error(command.UnknownSubcommandOrArgs(ctx.Argv))
		return
	}
	dbg.Keys.Expiry = store.ExpiryIgnore // DEBUG shows keys as they are, even expired ones
	d.run(dbg, ctx)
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
	return core.ArgEqualsFold(argv[1], d.name) && len(argv) >= d.minArgs && (d.maxArgs == 0 || len(argv) <= d.maxArgs)
}

// panickingSubcommand returns a sub-command that panics, as a command with a fault would.
func panickingSubcommand(reason string) func(*Handler, *command.Ctx) {
	return func(dbg *Handler, _ *command.Ctx) {
		dbg.Debug.CrashRequested = true
		panic(reason)
	}
}

// keySubcommand returns a sub-command that inspects the value of the key in its first argument, which must exist.
func keySubcommand(inspect func(*Handler, *command.Ctx, *store.Object)) func(*Handler, *command.Ctx) {
	return func(dbg *Handler, ctx *command.Ctx) {
		if o := ctx.DB.Peek(ctx.Argv[2]); o != nil {
			inspect(dbg, ctx, o)
		} else {
			ctx.Error(command.ErrNoKey)
		}
	}
}

func debugSegfault(dbg *Handler, ctx *command.Ctx) {
	dbg.Debug.CrashRequested = true
	ctx.Argv = *dereferenceNil()
}

func dereferenceNil() *[][]byte { return nil }

// debugRestart always fails: only whoever started the node can start it again.
func (dbg *Handler) debugRestart(ctx *command.Ctx) {
	dbg.Warnf("%s %s is refused: the node cannot start itself again", ctx.Argv[0], ctx.Argv[1])
	ctx.Error("ERR failed to restart the server. Check server logs.")
}

func (dbg *Handler) debugLog(ctx *command.Ctx) {
	dbg.Warnf("DEBUG LOG: %s", ctx.Argv[2])
	ctx.OK()
}

func (dbg *Handler) debugLeak(ctx *command.Ctx) {
	if dbg.Config.Bounds != nil { // leaked memory is not counted
		ctx.Error(command.ErrOOM)
		return
	}
	dbg.leaked = append(dbg.leaked, append([]byte(nil), ctx.Argv[2]...))
	ctx.OK()
}

// debugError replies with its argument as an error.
func (dbg *Handler) debugError(ctx *command.Ctx) { ctx.Error(ctx.Arg(2)) }

func (dbg *Handler) debugActiveExpire(ctx *command.Ctx) {
	dbg.Debug.NoActiveExpire = core.ParseLeadingInt(ctx.Argv[2]) == 0
	ctx.OK()
}

func (dbg *Handler) debugPauseCron(ctx *command.Ctx) {
	dbg.Debug.CronPaused = core.ParseLeadingInt(ctx.Argv[2]) != 0
	ctx.OK()
}

// debugSleep freezes the whole node: clients, timers, replication. The reply is written now but sent after the sleep, because a
// frozen node sends nothing.
func (dbg *Handler) debugSleep(ctx *command.Ctx) {
	ctx.OK()
	length := parseSeconds(ctx.Argv[2])
	if length <= 0 {
		return
	}
	dbg.Debug.TotalSleep += length
	dbg.Host.Sleep(length)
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

// unsupportedDebugSubcommand returns a sub-command that only replies why it does nothing in this server.
func unsupportedDebugSubcommand(reason string) func(*Handler, *command.Ctx) {
	return func(_ *Handler, ctx *command.Ctx) { ctx.Error("ERR " + reason) }
}
