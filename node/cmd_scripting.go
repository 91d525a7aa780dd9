package node

import (
	"log/slog"

	"redislab/node/command"
	"redislab/node/host"
	"redislab/node/script"
	"redislab/node/store"
)

// scriptLogLevels are the log levels of redis.log, by their numbers.
var scriptLogLevels = []slog.Level{host.LevelDebug, host.LevelVerbose, host.LevelNotice, host.LevelWarning}

func (n *Node) scriptHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"eval": n.cmdEval(false, false), "eval_ro": n.cmdEval(false, true),
		"evalsha": n.cmdEval(true, false), "evalsha_ro": n.cmdEval(true, true),
		"script|load": n.scriptLoad, "script|exists": n.scripts.cmdExists, "script|flush": n.scripts.cmdFlush, "script|kill": n.scripts.cmdKill,
		"script|debug": n.scriptDebug, "script|show": n.scriptShow, "script|help": command.ReplyHelp,
	}
}

// cmdEval returns the handler of EVAL or one of its forms.
func (n *Node) cmdEval(bySHA, readOnly bool) command.Handler {
	return func(ctx *command.Ctx) {
		c := ctx.Client.(*client)
		if len(n.monitors) > 0 && !n.loading.active {
			n.feedMonitors(c, ctx.Spec, ctx.Argv) // before the commands of the script
		}
		keys, refusal := parseNumKeys(ctx.Argv)
		if bySHA && len(ctx.Argv[1]) != sha1HexLen {
			refusal = n.noScriptError() // this error wins, whatever else is wrong
		}
		if refusal == "" && bySHA && c.hasFlag(flagDebugNextScript) {
			refusal = command.ErrDebugSHA
		}
		if refusal != "" {
			ctx.Error(refusal)
			return
		}
		engine := n.scriptEngine()
		s, refusal := n.findScript(engine, ctx.Argv[1], bySHA)
		if refusal == "" {
			refusal = n.scriptRefusal(s, readOnly)
		}
		if refusal != "" {
			ctx.Error(refusal)
			return
		}
		n.runScriptCommand(ctx, scriptRun{engine: engine, script: s, readOnly: readOnly}, keys)
	}
}

// sha1HexLen is the length of a SHA-1 sum in hexadecimal.
const sha1HexLen = 40

func parseNumKeys(argv [][]byte) (keys int, refusal string) {
	number, ok := store.ParseInt(argv[2])
	switch {
	case !ok:
		return 0, command.ErrNotInteger
	case number > int64(len(argv)-3):
		return 0, command.ErrTooManyKeys
	case number < 0:
		return 0, command.ErrNegativeKeys
	}
	return int(number), ""
}

func (n *Node) noScriptError() string {
	return n.redisOrValkeyText(command.ErrNoScript, command.ErrNoScriptValkey)
}

func (n *Node) findScript(engine *script.Engine, word []byte, bySHA bool) (s *script.Script, refusal string) {
	if bySHA {
		if s = engine.Find(word); s == nil {
			return nil, n.noScriptError()
		}
		return s, ""
	}
	var err error
	if session := n.scripts.debugSession; session != nil {
		s, err = engine.LoadForDebugger(session.debugger, word)
	} else {
		s, err = engine.Load(word)
	}
	if err != nil {
		return nil, scriptLoadErrorReply(err)
	}
	return s, ""
}

// scriptRefusal returns the reason why a script may not run at all, "" if it may.
func (n *Node) scriptRefusal(s *script.Script, readOnly bool) string {
	if s.Flags&script.Legacy != 0 {
		if n.isStaleReplica() {
			return command.ErrMasterDown
		}
		return ""
	}
	if s.Flags&script.NoCluster != 0 && n.cluster != nil {
		return command.ErrScriptNoCluster
	}
	if s.Flags&script.NoWrites == 0 && readOnly {
		return command.ErrScriptWritesRO
	}
	return ""
}

// runScriptCommand runs the script of an EVAL or FCALL. keys is the number of keys among the arguments.
func (n *Node) runScriptCommand(ctx *command.Ctx, what scriptRun, keys int) {
	run := n.scripts.spareRun
	if run == nil {
		run = new(scriptRun)
	}
	n.scripts.spareRun, *run = nil, what
	run.caller = ctx.Client.(*client)
	run.readOnly = run.readOnly || run.script.Flags&script.NoWrites != 0
	run.replTargets, run.slot = script.ReplAOF|script.ReplReplicas, -1
	if n.cluster != nil {
		run.slot = firstSlot(ctx.Spec, ctx.Argv)
	}
	call := script.Call{Script: run.script, Keys: ctx.Argv[3 : 3+keys], Args: ctx.Argv[3+keys:], Reply: ctx.Writer}
	if n.scripts.debugSession != nil {
		call.Debugger = n.scripts.debugSession.debugger
	}
	n.runScript(run, call)
	n.scripts.spareRun, *run = run, scriptRun{}
	ctx.Dirty, ctx.Blocked = 0, nil // the script's own commands have already been counted and propagated
}

func (n *Node) runScript(run *scriptRun, call script.Call) {
	s, c := &n.scripts, run.caller
	s.currentRun, s.client.db, s.client.user = run, c.db, c.user
	s.client.flags = flagScriptClient | c.flags&(flagMaster|flagAsking|flagReadOnly)
	switch {
	case n.version.Behaves(logScriptCallerSince):
		s.client.addr, s.client.name = c.addr, c.name
	case !n.version.Behaves(noScriptAddressSince):
		s.client.addr = "?:0"
	}
	run.startedAt = n.lastCommandEnd
	n.advancePastLastCommand()
	defer n.advancePastLastCommand()
	defer n.releaseScriptTurn(run)
	counted := run.engine.Run(call)
	s.currentRun, s.errorCounted = nil, counted
	if cap(s.client.w.Buf) > maxRetainedReply {
		s.client.w.Buf = nil
	}
	n.endBusyScript(run)
}

func (n *Node) scriptLoad(ctx *command.Ctx) {
	s, err := n.scriptEngine().LoadPinned(ctx.Argv[2])
	if err != nil {
		ctx.Error(scriptLoadErrorReply(err))
		return
	}
	ctx.BulkString(s.SHA)
}

func (n *Node) scriptShow(ctx *command.Ctx) {
	s, refusal := n.findScript(n.scriptEngine(), ctx.Argv[2], true)
	if refusal != "" {
		ctx.Error(refusal)
		return
	}
	ctx.BulkString(s.Text())
}

func (s *scriptingState) cmdExists(ctx *command.Ctx) {
	ctx.Array(len(ctx.Argv) - 2)
	for _, sha := range ctx.Argv[2:] {
		found := int64(0)
		if s.engine != nil && s.engine.Find(sha) != nil {
			found = 1
		}
		ctx.Int(found)
	}
}

func (s *scriptingState) cmdFlush(ctx *command.Ctx) {
	if len(ctx.Argv) > 3 || len(ctx.Argv) == 3 && !argEqualsFold(ctx.Argv[2], "sync") && !argEqualsFold(ctx.Argv[2], "async") {
		ctx.Error(command.ErrScriptFlush)
		return
	}
	if s.engine != nil {
		s.engine.Reset()
	}
	ctx.OK()
}
