// Package scripting runs the Lua engines of package script in a node: it checks a script's commands, lets clients in while a script is
// busy, and serves the debugger.
package scripting

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"redislab/node/base/process"
	"redislab/node/engine/acl"
	"redislab/node/engine/command"
	"redislab/node/engine/script"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/clusterio"
	"redislab/node/internal/part/core"
	"redislab/node/internal/part/replication"
	"redislab/node/internal/part/storage"
	"redislab/node/redis/version"
)

// Runtime holds the scripts and functions of a node, and the one that is running.
type Runtime struct {
	Needs

	functions        functionsState
	engine           *script.Engine  // nil before the first script
	random           *script.Random  // shared with functions
	client           *clients.Client // runs the commands of scripts
	currentRun       *scriptRun      // nil while there is none
	spareRun         *scriptRun      // memory for the next one
	replyTooLong     bool            // the reply to a command was longer than the node's bounds allow
	wasOverMaxmemory bool            // memory was over the limit when the client's current command began
	debugSession     *debugSession   // runs a script line by line, nil for none
}

// Needs is what a Runtime uses of the node's other parts.
type Needs struct {
	*core.Env
	Clients     *clients.Registry
	Disk        *storage.Disk
	Replication *replication.Shell
	Cluster     *clusterio.Shell

	Keyspace interface {
		ArgsWouldExceedMemory(spec *command.Spec, argv [][]byte, bytes int64) bool
		WouldExceedMemory(more int64) bool
	}
	Dispatcher interface {
		Call(c *clients.Client, spec *command.Spec, argv [][]byte)
		FlushBatch()
		WriteRefusal(c *clients.Client, write bool) string
	}
	NewFork func() (*Runtime, error) // returns the runtime of a copy of the node without the data
}

// What later releases have changed.
const (
	trackScriptReadsSince   = version.Redis72  // client-side caching remembers the keys that a script reads, not those that it is given
	noScriptAddressSince    = version.Redis72  // in the slow log
	scriptsAsModuleSince    = version.Valkey91 // which changes some refusals of a script's commands
	logScriptCallerSince    = version.Valkey80
	exactClusterErrorsSince = version.Redis74 | version.Valkey80
)

// scriptRun is the script that is running.
type scriptRun struct {
	engine      *script.Engine
	script      *script.Script
	isFunction  bool // it is a function of a library
	caller      *clients.Client
	readOnly    bool
	hasWritten  bool // it has changed data: from then on it cannot be stopped half-way
	replTargets int  // where its commands are propagated: a sum of script.ReplAOF and script.ReplReplicas
	slot        int  // slot of its keys in a cluster, -1 before it has used any

	startedAt     time.Duration // when it began, on the node's clock
	blockingSince time.Time     // since when others are held, on the machine's clock: the node's clock may stand still
	slept         time.Duration // for its work, in simulated time
	blocksOthers  bool          // others get in only when Busy lets them
	busy          bool          // it has taken so long that clients are let in and told
	hasTurn       bool          // it holds one of Bounds.Turns
	killed        bool
}

// scriptEngine returns the engine of EVAL. It creates the engine for the first script, because most nodes never see any.
func (rt *Runtime) scriptEngine() *script.Engine {
	if rt.engine == nil {
		rt.engine = rt.newScriptEngine(false)
	}
	return rt.engine
}

func (rt *Runtime) newScriptEngine(functions bool) *script.Engine {
	if rt.client == nil {
		rt.random = script.NewRandom()
		rt.client = rt.Clients.NewInternalClient(clients.FlagScriptClient)
		if rt.Config.Bounds != nil {
			rt.client.W.Full = rt.dropLongReplies(rt.LimitCappedByBounds(0, core.OutputLimitFactor))
		}
	}
	cfg := script.Config{
		Host: scriptHost{rt}, Speaks: rt.Version, MaxMemoryGrowth: rt.LimitCappedByBounds(min(process.TotalMemory()/4, maxScriptMemory), core.ScriptMemoryFactor), Random: rt.random, Functions: functions,
		StrictGuard: rt.Config.Bounds != nil, OnNestedError: rt.countNestedError, CPU: usedCPU,
	}
	if functions {
		cfg.Libraries = &rt.functions.set
	}
	if rt.Config.Bounds != nil {
		cfg.HasRoom = rt.hasRoomForLua
	}
	return script.New(cfg)
}

func usedCPU() time.Duration {
	system, user := process.Times()
	return system + user
}

// countScriptError counts an error that a command returned to a script. The script has not failed yet, because it may handle the
// error.
func (rt *Runtime) countScriptError(line []byte) {
	rt.Clients.RecordError(line)
	rt.Stats.ErrorsAttributed = rt.Stats.ErrorReplies
}

// countNestedError counts an error inside the reply of a script. The script counts as a failed call even if the error has been counted
// for a command already.
func (rt *Runtime) countNestedError(text string, counted bool) {
	if !counted {
		rt.Clients.RecordError([]byte(text))
		return
	}
	rt.CmdStats[rt.currentRun.caller.Ctx.Spec.ID].Failed++
}

// dropLongReplies returns a function for resp.Writer.Full that drops replies of more than limit bytes.
func (rt *Runtime) dropLongReplies(limit int64) func(int) {
	return func(size int) {
		if int64(rt.client.W.Len()+size) > limit {
			rt.client.W.Drop()
			rt.replyTooLong = true
		}
	}
}

// maxScriptMemory is how many bytes a script may make the process grow by, on a machine with at least four times as much memory.
// Redis has no limit: a script that uses up the machine's memory ends the server.
const maxScriptMemory = 1 << 30

// scriptHost implements script.Host.
type scriptHost struct{ rt *Runtime }

// maxRetainedReply is the largest capacity, in bytes, that the buffer for replies to scripts keeps between two commands.
const maxRetainedReply = 1 << 20

// Call implements script.Host.
func (h scriptHost) Call(argv [][]byte, resp3 bool) (reply []byte, refused string) {
	rt, c := h.rt, h.rt.client
	defer func() {
		if panicValue := recover(); panicValue != nil { // otherwise Lua would treat it as an error of the script
			rt.Host.Crash(panicValue)
			refused = errCrashed
		}
	}()
	spec, refused := rt.scriptCommandRefusal(argv)
	if refused != "" {
		counted := withErrorCode(refused)
		if strings.HasPrefix(refused, command.RefusedByRules) && rt.Version.Behaves(scriptsAsModuleSince) {
			counted = command.ErrDeniedPrefix + refused
		}
		rt.countScriptError([]byte(counted))
		if spec != nil {
			rt.CmdStats[spec.ID].Rejected++
		}
		return nil, refused
	}
	if cap(c.W.Buf) > maxRetainedReply {
		c.W.Buf = nil
	}
	c.W.Reset()
	c.W.Proto = 2
	if resp3 {
		c.W.Proto = 3
	}
	rt.replyTooLong = false
	rt.Dispatcher.Call(c, spec, argv)
	if rt.replyTooLong {
		return nil, errReplyTooLong
	}
	if text, failed := c.ErrorReplyAt(0); failed {
		rt.countScriptError(text)
	}
	return c.W.Buf, ""
}

// withErrorCode returns a refusal in the form of an error reply, with its code.
func withErrorCode(refused string) string {
	if coded, ok := strings.CutPrefix(refused, "-"); ok {
		return coded
	}
	return command.ErrPrefix + refused
}

// scriptCommandRefusal makes the checks that Redis makes before a command of a script, in the same order. refused is "" if the command
// may run.
func (rt *Runtime) scriptCommandRefusal(argv [][]byte) (spec *command.Spec, refused string) {
	run, c := rt.currentRun, rt.client
	spec, outcome := rt.Commands.Lookup(argv)
	switch {
	case outcome == command.BadArity:
		return spec, rt.RedisOrValkeyText(command.RefusedArity, command.RefusedArityValkey)
	case outcome != command.Found:
		return nil, rt.RedisOrValkeyText(command.RefusedUnknown, command.RefusedUnknownValkey)
	case spec.Flags&command.NoScript != 0 && !rt.allowsInScript(spec):
		if rt.Version.Behaves(scriptsAsModuleSince) {
			return spec, command.RefusedNoScriptValkey
		}
		return spec, command.RefusedNoScript
	case rt.Replication.IsStaleReplica() && spec.Flags&command.Stale == 0:
		return spec, command.RefusedStale
	}
	if !c.User.Unlimited() {
		if reason := c.CheckACL(spec, argv); reason != acl.Allowed {
			return spec, rt.scriptDenial(c, reason, spec)
		}
	}
	if run.readOnly && spec.Flags&(command.Write|command.MayReplicate) != 0 {
		if rt.Version.Behaves(scriptsAsModuleSince) && spec.Flags&command.DenyOOM != 0 && rt.scriptIsOutOfMemory(run) {
			return spec, "-" + command.ErrOOM
		}
		return spec, command.RefusedWrite
	}
	if spec.Flags&command.DenyOOM != 0 && !run.caller.HasFlag(clients.FlagMaster) && rt.Keyspace.ArgsWouldExceedMemory(spec, argv, int64(core.ArgvBytes(argv))) {
		return spec, "-" + command.ErrOOM
	}
	if spec.Flags&command.Write != 0 && !run.hasWritten { // a script that has begun to write is not stopped half-way
		if text := rt.Dispatcher.WriteRefusal(c, true); text != "" {
			return spec, "-" + text
		}
		if spec.Flags&command.DenyOOM != 0 && rt.scriptIsOutOfMemory(run) {
			return spec, "-" + command.ErrOOM
		}
		run.hasWritten = true
	}
	if rt.ClusterOpen {
		return spec, rt.scriptClusterRefusal(run, spec, argv)
	}
	return spec, ""
}

// scriptIsOutOfMemory reports whether memory was over the limit when the script began, unless the script or its caller may ignore that.
func (rt *Runtime) scriptIsOutOfMemory(run *scriptRun) bool {
	return rt.HasMemoryLimit() && rt.wasOverMaxmemory && !run.caller.HasFlag(clients.FlagMaster) && run.script.Flags&script.AllowOOM == 0
}

// scriptDenial returns why the user of a script may not run a command.
func (rt *Runtime) scriptDenial(c *clients.Client, reason acl.Reason, spec *command.Spec) string {
	if rt.Version.Behaves(clients.DenialNamesUserSince) {
		return command.RefusedByRules + c.DenialReason(reason, spec)
	}
	return fmt.Sprintf(command.RefusedUserF, scriptDenialMessages[reason])
}

var scriptDenialMessages = map[acl.Reason]string{
	acl.DeniedCommand: command.RefusedRight, acl.DeniedKey: command.RefusedKey, acl.DeniedChannel: command.RefusedChannel,
}

// scriptClusterRefusal returns why a script may not use the keys of a command, "" if it may: they are on another node, or in another
// slot than the keys that the script used before.
func (rt *Runtime) scriptClusterRefusal(run *scriptRun, spec *command.Spec, argv [][]byte) string {
	switch away := rt.Cluster.RouteError(rt.client, spec, argv, spec.Flags); {
	case away == "":
	case strings.HasSuffix(away, "The cluster is down"):
		return command.RefusedDown
	case strings.HasSuffix(away, "only accepts read commands"):
		return command.RefusedReads
	case !rt.Version.Behaves(exactClusterErrorsSince):
		return command.RefusedAway
	case strings.HasPrefix(away, "CROSSSLOT"):
		return fmt.Sprintf(command.RefusedCrossSlotF, spec.FullName())
	case strings.HasPrefix(away, "TRYAGAIN"):
		return fmt.Sprintf(command.RefusedMovingF, spec.FullName())
	case strings.HasPrefix(away, "CLUSTERDOWN"):
		return command.RefusedUnserved
	default:
		return command.RefusedAway
	}
	if run.script.Flags&(script.Legacy|script.AllowCrossSlot) != 0 {
		return ""
	}
	if at := rt.Cluster.FirstSlot(spec, argv); at >= 0 && run.slot >= 0 && at != run.slot {
		return command.RefusedSlot
	} else if at >= 0 {
		run.slot = at
	}
	return ""
}

// TrackRead remembers the keys that a client with client-side caching has read. In Redis 7.0, if a script reads anything, all
// keys that it was given count as read.
func (rt *Runtime) TrackRead(c *clients.Client, spec *command.Spec, argv [][]byte) {
	if c.HasFlag(clients.FlagScriptClient) {
		c = rt.currentRun.caller
		if !rt.Version.Behaves(trackScriptReadsSince) {
			spec, argv = c.Ctx.Spec, c.Ctx.Argv
		}
	} else if spec.Flags&scriptCommandFlags == scriptCommandFlags {
		return
	}
	if c.Tracking != nil {
		c.RecordReads(spec, argv)
	}
}

// scriptCommandFlags are the flags that identify EVAL and its variants: no other command has both.
const scriptCommandFlags = command.NoMandatoryKeys | command.SkipMonitor

// CommandFlags returns the flags of a command. A script that declares flags determines them itself.
func (rt *Runtime) CommandFlags(spec *command.Spec, argv [][]byte) command.Flags {
	if spec.Flags&scriptCommandFlags != scriptCommandFlags {
		return spec.Flags
	}
	own, ok := rt.scriptFlags(spec, argv[1])
	if !ok || own&script.Legacy != 0 {
		return spec.Flags
	}
	flags := spec.Flags &^ (command.Stale | command.DenyOOM | command.Write | command.MayReplicate)
	if own&(script.AllowOOM|script.NoWrites) == 0 {
		flags |= command.DenyOOM
	}
	if own&script.NoWrites == 0 {
		flags |= command.Write
	}
	if own&script.AllowStale != 0 {
		flags |= command.Stale
	}
	return flags
}

// scriptFlags returns the flags of the script or function that a command runs. word is the script's text, or the digest or name
// of what was loaded. ok is false if there is no such script.
func (rt *Runtime) scriptFlags(spec *command.Spec, word []byte) (flags script.Flags, ok bool) {
	switch {
	case strings.HasPrefix(spec.Name, "fcall"):
		if f := rt.functions.set.Function(word); f != nil {
			return f.Flags, true
		}
		return 0, false
	case !strings.HasPrefix(spec.Name, "evalsha"):
		return script.ReadFlags(word)
	case rt.engine != nil:
		if s := rt.engine.Find(word); s != nil {
			return s.Flags, true
		}
	}
	return 0, false
}

// Allows implements script.Host.
func (h scriptHost) Allows(argv [][]byte) (allowed, known bool) {
	spec, outcome := h.rt.Commands.Lookup(argv)
	if outcome != command.Found && outcome != command.BadArity {
		return false, false
	}
	u := h.rt.currentRun.caller.User
	return u.Unlimited() || u.Check(h.rt.client.NewACLCall(u, spec, argv)).Reason == acl.Allowed, true
}

// ArityOK reports whether a known command has the right number of arguments.
func (h scriptHost) ArityOK(argv [][]byte) bool {
	_, outcome := h.rt.Commands.Lookup(argv)
	return outcome != command.BadArity
}

// Log implements script.Host.
func (h scriptHost) Log(level int, text string) {
	h.rt.Logf(scriptLogLevels[level], "%s", text)
}

// Replicate implements script.Host.
func (h scriptHost) Replicate(to int) { h.rt.currentRun.replTargets = to }

// CachedBytes returns how many bytes the loaded scripts take.
func (rt *Runtime) CachedBytes() int64 {
	if rt.engine == nil {
		return 0
	}
	return rt.engine.Bytes()
}

// EvictedCount returns how many scripts of EVAL were evicted since CONFIG RESETSTAT.
func (rt *Runtime) EvictedCount() int64 {
	if rt.engine == nil {
		return 0
	}
	return rt.engine.Evicted
}

// ResetStats is the part of CONFIG RESETSTAT about scripts.
func (rt *Runtime) ResetStats() {
	if rt.engine != nil {
		rt.engine.Evicted = 0
	}
}

// WriteInfo writes the lines of INFO memory that are about scripts.
func (rt *Runtime) WriteInfo(t *core.InfoText) {
	rt.UpdateLuaMemory()
	machine, own := rt.LuaMemory()
	count, cached, loaded := 0, rt.CachedBytes(), rt.functions.set.Bytes()
	if rt.engine != nil {
		count = rt.engine.Len()
	}
	libraries, functions := rt.functions.set.Count()
	t.AddLine("used_memory_lua", machine)
	t.AddLine("used_memory_vm_eval", machine)
	t.AddLine("used_memory_lua_human", core.FormatHumanBytes(machine))
	t.AddLine("used_memory_scripts_eval", cached)
	t.AddLine("number_of_cached_scripts", count)
	t.AddLine("number_of_functions", functions)
	t.AddLine("number_of_libraries", libraries)
	t.AddLine("used_memory_vm_functions", own)
	t.AddLine("used_memory_vm_total", machine+own)
	t.AddLine("used_memory_vm_total_human", core.FormatHumanBytes(machine+own))
	t.AddLine("used_memory_functions", loaded)
	t.AddLine("used_memory_scripts", cached+loaded)
	t.AddLine("used_memory_scripts_human", core.FormatHumanBytes(cached+loaded))
}

// Running reports whether a script or function is running. Caller and Targets need one.
func (rt *Runtime) Running() bool { return rt.currentRun != nil }

// Caller returns the client that started the script.
func (rt *Runtime) Caller() *clients.Client { return rt.currentRun.caller }

// Targets returns what the script has chosen with redis.set_repl.
func (rt *Runtime) Targets() int { return rt.currentRun.replTargets }

// LatestCall returns the latest command of the running script, or nil.
func (rt *Runtime) LatestCall() *command.Ctx {
	if !rt.Running() || rt.client.Ctx.Argv == nil {
		return nil
	}
	return &rt.client.Ctx
}

// NoteOverMaxmemory records whether memory is over the limit as a client's command begins. A script's writes depend on that moment.
func (rt *Runtime) NoteOverMaxmemory(over bool) { rt.wasOverMaxmemory = over }

// errCrashed is the error that a script gets when its command has ended the node.
const errCrashed = "the node has crashed"

// allowsInScript reports whether DEBUG lets scripts call a command that is normally forbidden to them. Commands about the connection
// stay forbidden, because a script has none.
func (rt *Runtime) allowsInScript(spec *command.Spec) bool {
	name := cmp.Or(spec.Parent, spec.Name)
	return rt.Debug.AllowAllInScripts && slices.Contains([]string{"acl", "bgrewriteaof", "bgsave", "config", "latency", "save", "slowlog"}, name)
}

// errReplyTooLong ends a script when a command replies with more than the bounds allow.
const errReplyTooLong = "the reply is longer than this node allows"
