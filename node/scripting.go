package node

import (
	"fmt"
	"strings"
	"time"

	"redislab/node/acl"
	"redislab/node/command"
	"redislab/node/process"
	"redislab/node/script"
	"redislab/node/slot"
	"redislab/node/version"
)

// What later releases have changed.
const (
	trackScriptReadsSince   = version.Redis72  // client-side caching remembers the keys that a script reads, not those that it is given
	noScriptAddressSince    = version.Redis72  // in the slow log
	scriptsAsModuleSince    = version.Valkey91 // which changes some refusals of a script's commands
	logScriptCallerSince    = version.Valkey80
	exactClusterErrorsSince = version.Redis74 | version.Valkey80
)

// scriptingState is the node's state for EVAL and its variants. Package script runs the scripts; this file decides what their commands
// may do.
type scriptingState struct {
	engine           *script.Engine // nil before the first script
	random           *script.Random // shared with functions
	client           *client        // runs the commands of scripts
	currentRun       *scriptRun     // nil while there is none
	spareRun         *scriptRun     // memory for the next one
	replyTooLong     bool           // the reply to a command was longer than the node's bounds allow
	wasOverMaxmemory bool           // memory was over the limit when the client's current command began
	debugSession     *debugSession  // runs a script line by line, nil for none
	errorCounted     bool           // the error that the last script replied is counted already
	frozenTime       time.Time      // when the current script or transaction began, see frozenTimeSince
}

// scriptRun is the script that is running.
type scriptRun struct {
	engine      *script.Engine
	script      *script.Script
	isFunction  bool // it is a function of a library
	caller      *client
	readOnly    bool
	hasWritten  bool // it has changed data: from then on it cannot be stopped half-way
	replTargets int  // where its commands are propagated: a sum of script.ReplAOF and script.ReplReplicas
	slot        int  // slot of its keys in a cluster, -1 before it has used any

	startedAt     time.Duration // when it began, on the node's clock
	blockingSince time.Time     // since when others are held, on the machine's clock: the node's clock may stand still
	blocksOthers  bool          // others get in only when Busy lets them
	busy          bool          // it has taken so long that clients are let in and told
	hasTurn       bool          // it holds one of Bounds.Turns
	killed        bool
}

// scriptEngine returns the engine of EVAL. It creates the engine for the first script, because most nodes never see any.
func (n *Node) scriptEngine() *script.Engine {
	if n.scripts.engine == nil {
		n.scripts.engine = n.newScriptEngine(false)
	}
	return n.scripts.engine
}

func (n *Node) newScriptEngine(functions bool) *script.Engine {
	s := &n.scripts
	if s.client == nil {
		s.random = script.NewRandom()
		s.client = &client{n: n, authenticated: true, flags: flagScriptClient, db: n.ks.DB(0)}
		if n.cfg.Bounds != nil {
			s.client.w.Full = s.dropLongReplies(n.limitCappedByBounds(0, outputLimitFactor))
		}
		s.client.ctx = command.Ctx{Writer: &s.client.w, Speaks: n.version, Keys: n.ks, Server: n, Client: s.client}
	}
	cfg := script.Config{
		Host: scriptHost{n}, Speaks: n.version, MaxMemoryGrowth: n.limitCappedByBounds(min(process.TotalMemory()/4, maxScriptMemory), scriptMemoryFactor), Random: s.random, Functions: functions,
		StrictGuard: n.cfg.Bounds != nil, OnNestedError: n.countNestedError, CPU: usedCPU,
	}
	if functions {
		cfg.Libraries = &n.functions.set
	}
	if n.cfg.Bounds != nil {
		cfg.HasRoom = n.hasRoomForLua
	}
	return script.New(cfg)
}

func usedCPU() time.Duration {
	system, user := process.Times()
	return system + user
}

// redisOrValkeyText returns the second text if the node speaks Valkey, and otherwise the first.
func (n *Node) redisOrValkeyText(redis, valkey string) string {
	if n.version.IsValkey() {
		return valkey
	}
	return redis
}

// countScriptError counts an error that a command returned to a script. The script has not failed yet, because it may handle the
// error.
func (n *Node) countScriptError(line []byte) {
	n.recordError(line)
	n.stats.errorsAttributed = n.stats.errorReplies
}

// countNestedError counts an error inside the reply of a script. The script counts as a failed call even if the error has been counted
// for a command already.
func (n *Node) countNestedError(text string, counted bool) {
	if !counted {
		n.recordError([]byte(text))
		return
	}
	n.cmdStats[n.scripts.currentRun.caller.ctx.Spec.ID].failed++
}

// dropLongReplies returns a function for resp.Writer.Full that drops replies of more than limit bytes.
func (s *scriptingState) dropLongReplies(limit int64) func(int) {
	return func(size int) {
		if int64(s.client.w.Len()+size) > limit {
			s.client.w.Drop()
			s.replyTooLong = true
		}
	}
}

// maxScriptMemory is how many bytes a script may make the process grow by, on a machine with at least four times as much memory.
// Redis has no limit: a script that uses up the machine's memory ends the server.
const maxScriptMemory = 1 << 30

// scriptHost implements script.Host.
type scriptHost struct{ n *Node }

// maxRetainedReply is the largest capacity, in bytes, that the buffer for replies to scripts keeps between two commands.
const maxRetainedReply = 1 << 20

// Call implements script.Host.
func (h scriptHost) Call(argv [][]byte, resp3 bool) (reply []byte, refused string) {
	n, c := h.n, h.n.scripts.client
	defer func() {
		if panicValue := recover(); panicValue != nil { // otherwise Lua would treat it as an error of the script
			n.host.Crash(panicValue)
			refused = errCrashed
		}
	}()
	spec, refused := n.scriptCommandRefusal(argv)
	if refused != "" {
		counted := withErrorCode(refused)
		if strings.HasPrefix(refused, command.RefusedByRules) && n.version.Behaves(scriptsAsModuleSince) {
			counted = command.ErrDeniedPrefix + refused
		}
		n.countScriptError([]byte(counted))
		if spec != nil {
			n.cmdStats[spec.ID].rejected++
		}
		return nil, refused
	}
	if cap(c.w.Buf) > maxRetainedReply {
		c.w.Buf = nil
	}
	c.w.Reset()
	c.w.Proto = 2
	if resp3 {
		c.w.Proto = 3
	}
	n.scripts.replyTooLong = false
	n.call(c, spec, argv)
	if n.scripts.replyTooLong {
		return nil, errReplyTooLong
	}
	if text, failed := c.errorReplyAt(0); failed {
		n.countScriptError(text)
	}
	return c.w.Buf, ""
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
func (n *Node) scriptCommandRefusal(argv [][]byte) (spec *command.Spec, refused string) {
	run, c := n.scripts.currentRun, n.scripts.client
	spec, outcome := n.commandTable.Lookup(argv)
	switch {
	case outcome == command.BadArity:
		return spec, n.redisOrValkeyText(command.RefusedArity, command.RefusedArityValkey)
	case outcome != command.Found:
		return nil, n.redisOrValkeyText(command.RefusedUnknown, command.RefusedUnknownValkey)
	case spec.Flags&command.NoScript != 0 && !n.debug.allowsInScript(spec):
		if n.version.Behaves(scriptsAsModuleSince) {
			return spec, command.RefusedNoScriptValkey
		}
		return spec, command.RefusedNoScript
	case n.isStaleReplica() && spec.Flags&command.Stale == 0:
		return spec, command.RefusedStale
	}
	if !c.user.Unlimited() {
		if reason := c.checkACL(spec, argv); reason != acl.Allowed {
			return spec, c.scriptDenial(reason, spec)
		}
	}
	if run.readOnly && spec.Flags&(command.Write|command.MayReplicate) != 0 {
		if n.version.Behaves(scriptsAsModuleSince) && spec.Flags&command.DenyOOM != 0 && n.scriptIsOutOfMemory(run) {
			return spec, "-" + command.ErrOOM
		}
		return spec, command.RefusedWrite
	}
	if spec.Flags&command.DenyOOM != 0 && !run.caller.hasFlag(flagMaster) && n.argsWouldExceedMemory(spec, argv, int64(argvBytes(argv))) {
		return spec, "-" + command.ErrOOM
	}
	if spec.Flags&command.Write != 0 && !run.hasWritten { // a script that has begun to write is not stopped half-way
		if text := n.writeRefusal(c, true); text != "" {
			return spec, "-" + text
		}
		if spec.Flags&command.DenyOOM != 0 && n.scriptIsOutOfMemory(run) {
			return spec, "-" + command.ErrOOM
		}
		run.hasWritten = true
	}
	if n.cluster != nil {
		return spec, n.scriptClusterRefusal(run, spec, argv)
	}
	return spec, ""
}

// scriptIsOutOfMemory reports whether memory was over the limit when the script began, unless the script or its caller may ignore that.
func (n *Node) scriptIsOutOfMemory(run *scriptRun) bool {
	return n.hasMemoryLimit() && n.scripts.wasOverMaxmemory && !run.caller.hasFlag(flagMaster) && run.script.Flags&script.AllowOOM == 0
}

// scriptDenial returns why the user of a script may not run a command.
func (c *client) scriptDenial(reason acl.Reason, spec *command.Spec) string {
	if c.n.version.Behaves(denialNamesUserSince) {
		return command.RefusedByRules + c.denialReason(reason, spec)
	}
	return fmt.Sprintf(command.RefusedUserF, scriptDenialMessages[reason])
}

var scriptDenialMessages = map[acl.Reason]string{
	acl.DeniedCommand: command.RefusedRight, acl.DeniedKey: command.RefusedKey, acl.DeniedChannel: command.RefusedChannel,
}

// scriptClusterRefusal returns why a script may not use the keys of a command, "" if it may: they are on another node, or in another
// slot than the keys that the script used before.
func (n *Node) scriptClusterRefusal(run *scriptRun, spec *command.Spec, argv [][]byte) string {
	switch away := n.clusterRouteError(n.scripts.client, spec, argv, spec.Flags); {
	case away == "":
	case strings.HasSuffix(away, "The cluster is down"):
		return command.RefusedDown
	case strings.HasSuffix(away, "only accepts read commands"):
		return command.RefusedReads
	case !n.version.Behaves(exactClusterErrorsSince):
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
	if at := firstSlot(spec, argv); at >= 0 && run.slot >= 0 && at != run.slot {
		return command.RefusedSlot
	} else if at >= 0 {
		run.slot = at
	}
	return ""
}

// firstSlot returns the slot of a command's first key, -1 if it has no key.
func firstSlot(spec *command.Spec, argv [][]byte) int {
	if !spec.Routed() {
		return -1
	}
	refs := spec.AppendRouted(nil, argv)
	if len(refs) == 0 {
		return -1
	}
	return slot.Of(argv[refs[0].Pos])
}

// trackRead remembers the keys that a client with client-side caching has read. In Redis 7.0, if a script reads anything, all
// keys that it was given count as read.
func (n *Node) trackRead(c *client, spec *command.Spec, argv [][]byte) {
	if c.hasFlag(flagScriptClient) {
		c = n.scripts.currentRun.caller
		if !n.version.Behaves(trackScriptReadsSince) {
			spec, argv = c.ctx.Spec, c.ctx.Argv
		}
	} else if spec.Flags&scriptCommandFlags == scriptCommandFlags {
		return
	}
	if c.tracking != nil {
		n.tracking.recordReads(c, spec, argv)
	}
}

// scriptCommandFlags are the flags that identify EVAL and its variants: no other command has both.
const scriptCommandFlags = command.NoMandatoryKeys | command.SkipMonitor

// commandFlags returns the flags of a command. A script that declares flags determines them itself.
func (n *Node) commandFlags(spec *command.Spec, argv [][]byte) command.Flags {
	if spec.Flags&scriptCommandFlags != scriptCommandFlags {
		return spec.Flags
	}
	own, ok := n.scriptFlags(spec, argv[1])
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
func (n *Node) scriptFlags(spec *command.Spec, word []byte) (flags script.Flags, ok bool) {
	switch {
	case strings.HasPrefix(spec.Name, "fcall"):
		if f := n.functions.set.Function(word); f != nil {
			return f.Flags, true
		}
		return 0, false
	case !strings.HasPrefix(spec.Name, "evalsha"):
		return script.ReadFlags(word)
	case n.scripts.engine != nil:
		if s := n.scripts.engine.Find(word); s != nil {
			return s.Flags, true
		}
	}
	return 0, false
}

// Allows implements script.Host.
func (h scriptHost) Allows(argv [][]byte) (allowed, known bool) {
	spec, outcome := h.n.commandTable.Lookup(argv)
	if outcome != command.Found && outcome != command.BadArity {
		return false, false
	}
	u := h.n.scripts.currentRun.caller.user
	return u.Unlimited() || u.Check(h.n.newACLCall(u, spec, argv)).Reason == acl.Allowed, true
}

// ArityOK reports whether a known command has the right number of arguments.
func (h scriptHost) ArityOK(argv [][]byte) bool {
	_, outcome := h.n.commandTable.Lookup(argv)
	return outcome != command.BadArity
}

// Log implements script.Host.
func (h scriptHost) Log(level int, text string) {
	h.n.logf(scriptLogLevels[level], "%s", text)
}

// Replicate implements script.Host.
func (h scriptHost) Replicate(to int) { h.n.scripts.currentRun.replTargets = to }

// cachedBytes returns how many bytes the loaded scripts take.
func (s *scriptingState) cachedBytes() int64 {
	if s.engine == nil {
		return 0
	}
	return s.engine.Bytes()
}

// evictedCount returns how many scripts of EVAL were evicted since CONFIG RESETSTAT.
func (s *scriptingState) evictedCount() int64 {
	if s.engine == nil {
		return 0
	}
	return s.engine.Evicted
}

// resetStats is the part of CONFIG RESETSTAT about scripts.
func (s *scriptingState) resetStats() {
	if s.engine != nil {
		s.engine.Evicted = 0
	}
}

// writeScriptsInfo writes the lines of INFO memory that are about scripts.
func (n *Node) writeScriptsInfo(t *infoText) {
	n.updateLuaMemory()
	machine, own := n.luaMemory()
	count, cached, loaded := 0, n.scripts.cachedBytes(), n.functions.set.Bytes()
	if n.scripts.engine != nil {
		count = n.scripts.engine.Len()
	}
	libraries, functions := n.functions.set.Count()
	t.addLine("used_memory_lua", machine)
	t.addLine("used_memory_vm_eval", machine)
	t.addLine("used_memory_lua_human", formatHumanBytes(machine))
	t.addLine("used_memory_scripts_eval", cached)
	t.addLine("number_of_cached_scripts", count)
	t.addLine("number_of_functions", functions)
	t.addLine("number_of_libraries", libraries)
	t.addLine("used_memory_vm_functions", own)
	t.addLine("used_memory_vm_total", machine+own)
	t.addLine("used_memory_vm_total_human", formatHumanBytes(machine+own))
	t.addLine("used_memory_functions", loaded)
	t.addLine("used_memory_scripts", cached+loaded)
	t.addLine("used_memory_scripts_human", formatHumanBytes(cached+loaded))
}
