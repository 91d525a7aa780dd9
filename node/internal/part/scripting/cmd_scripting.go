package scripting

import (
	"log/slog"
	"maps"
	"slices"
	"strings"

	"redislab/node/engine/command"
	"redislab/node/engine/script"
	"redislab/node/engine/store"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/core"
	"redislab/node/io/host"
)

// scriptLogLevels are the log levels of redis.log, by their numbers.
var scriptLogLevels = []slog.Level{host.LevelDebug, host.LevelVerbose, host.LevelNotice, host.LevelWarning}

func (rt *Runtime) ScriptHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"eval": rt.cmdEval(false, false), "eval_ro": rt.cmdEval(false, true),
		"evalsha": rt.cmdEval(true, false), "evalsha_ro": rt.cmdEval(true, true),
		"script|load": rt.scriptLoad, "script|exists": rt.cmdExists, "script|flush": rt.cmdFlush, "script|kill": rt.cmdKill,
		"script|debug": rt.scriptDebug, "script|show": rt.scriptShow, "script|help": command.ReplyHelp,
	}
}

// cmdEval returns the handler of EVAL or one of its forms.
func (rt *Runtime) cmdEval(bySHA, readOnly bool) command.Handler {
	return func(ctx *command.Ctx) {
		c := ctx.Client.(*clients.Client)
		rt.Clients.FeedMonitors(c, ctx.Spec, ctx.Argv) // before the commands of the script
		keys, refusal := parseNumKeys(ctx.Argv)
		if bySHA && len(ctx.Argv[1]) != sha1HexLen {
			refusal = rt.noScriptError() // this error wins, whatever else is wrong
		}
		if refusal == "" && bySHA && c.HasFlag(clients.FlagDebugNextScript) {
			refusal = command.ErrDebugSHA
		}
		if refusal != "" {
			ctx.Error(refusal)
			return
		}
		engine := rt.scriptEngine()
		s, refusal := rt.findScript(engine, ctx.Argv[1], bySHA)
		if refusal == "" {
			refusal = rt.scriptRefusal(s, readOnly)
		}
		if refusal != "" {
			ctx.Error(refusal)
			return
		}
		rt.runScriptCommand(ctx, scriptRun{engine: engine, script: s, readOnly: readOnly}, keys)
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

func (rt *Runtime) noScriptError() string {
	return rt.RedisOrValkeyText(command.ErrNoScript, command.ErrNoScriptValkey)
}

func (rt *Runtime) findScript(engine *script.Engine, word []byte, bySHA bool) (s *script.Script, refusal string) {
	if bySHA {
		if s = engine.Find(word); s == nil {
			return nil, rt.noScriptError()
		}
		return s, ""
	}
	var err error
	if session := rt.debugSession; session != nil {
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
func (rt *Runtime) scriptRefusal(s *script.Script, readOnly bool) string {
	if s.Flags&script.Legacy != 0 {
		if rt.Replication.IsStaleReplica() {
			return command.ErrMasterDown
		}
		return ""
	}
	if s.Flags&script.NoCluster != 0 && rt.ClusterOpen {
		return command.ErrScriptNoCluster
	}
	if s.Flags&script.NoWrites == 0 && readOnly {
		return command.ErrScriptWritesRO
	}
	return ""
}

// runScriptCommand runs the script of an EVAL or FCALL. keys is the number of keys among the arguments.
func (rt *Runtime) runScriptCommand(ctx *command.Ctx, what scriptRun, keys int) {
	run := rt.spareRun
	if run == nil {
		run = new(scriptRun)
	}
	rt.spareRun, *run = nil, what
	run.caller = ctx.Client.(*clients.Client)
	run.readOnly = run.readOnly || run.script.Flags&script.NoWrites != 0
	run.replTargets, run.slot = script.ReplAOF|script.ReplReplicas, -1
	if rt.ClusterOpen {
		run.slot = rt.Cluster.FirstSlot(ctx.Spec, ctx.Argv)
	}
	call := script.Call{Script: run.script, Keys: ctx.Argv[3 : 3+keys], Args: ctx.Argv[3+keys:], Reply: ctx.Writer}
	if rt.debugSession != nil {
		call.Debugger = rt.debugSession.debugger
	}
	rt.runScript(run, call)
	rt.spareRun, *run = run, scriptRun{}
	ctx.Dirty, ctx.Blocked = 0, nil // the script's own commands have already been counted and propagated
}

func (rt *Runtime) runScript(run *scriptRun, call script.Call) {
	c := run.caller
	rt.currentRun, rt.client.DB, rt.client.User = run, c.DB, c.User
	rt.client.Flags = clients.FlagScriptClient | c.Flags&(clients.FlagMaster|clients.FlagAsking|clients.FlagReadOnly)
	switch {
	case rt.Version.Behaves(logScriptCallerSince):
		rt.client.Addr, rt.client.Name = c.Addr, c.Name
	case !rt.Version.Behaves(noScriptAddressSince):
		rt.client.Addr = "?:0"
	}
	run.startedAt = rt.LastCommandEnd
	rt.AdvancePastLastCommand()
	defer rt.AdvancePastLastCommand()
	defer rt.releaseScriptTurn(run)
	counted := run.engine.Run(call)
	rt.currentRun = nil
	rt.Clients.SkipNextError(counted)
	if cap(rt.client.W.Buf) > maxRetainedReply {
		rt.client.W.Buf = nil
	}
	rt.endBusyScript(run)
}

func (rt *Runtime) scriptLoad(ctx *command.Ctx) {
	s, err := rt.scriptEngine().LoadPinned(ctx.Argv[2])
	if err != nil {
		ctx.Error(scriptLoadErrorReply(err))
		return
	}
	ctx.BulkString(s.SHA)
}

func (rt *Runtime) scriptShow(ctx *command.Ctx) {
	s, refusal := rt.findScript(rt.scriptEngine(), ctx.Argv[2], true)
	if refusal != "" {
		ctx.Error(refusal)
		return
	}
	ctx.BulkString(s.Text())
}

func (rt *Runtime) cmdExists(ctx *command.Ctx) {
	ctx.Array(len(ctx.Argv) - 2)
	for _, sha := range ctx.Argv[2:] {
		found := int64(0)
		if rt.engine != nil && rt.engine.Find(sha) != nil {
			found = 1
		}
		ctx.Int(found)
	}
}

func (rt *Runtime) cmdFlush(ctx *command.Ctx) {
	if len(ctx.Argv) > 3 || len(ctx.Argv) == 3 && !core.ArgEqualsFold(ctx.Argv[2], "sync") && !core.ArgEqualsFold(ctx.Argv[2], "async") {
		ctx.Error(command.ErrScriptFlush)
		return
	}
	if rt.engine != nil {
		rt.engine.Reset()
	}
	ctx.OK()
}

// DebugScript writes the text of one loaded script to the log, or those of all.
func (rt *Runtime) DebugScript(ctx *command.Ctx) {
	var texts map[string]string
	if rt.engine != nil {
		texts = rt.engine.Texts()
	}
	shown := slices.Sorted(maps.Keys(texts))
	switch sha := strings.ToLower(ctx.Arg(2)); {
	case sha == "list":
	case len(sha) != sha1HexLen:
		ctx.Error(command.UnknownSubcommandOrArgs(ctx.Argv))
		return
	case !slices.Contains(shown, sha):
		ctx.Error(command.ErrNoScript)
		return
	default:
		shown = []string{sha}
	}
	for _, sha := range shown {
		rt.Warnf("SCRIPT SHA: %s\n%s", sha, texts[sha])
	}
	ctx.OK()
}
