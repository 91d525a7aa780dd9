package scripting

import (
	"errors"
	"strings"

	"redislab/node/engine/command"
	"redislab/node/engine/data"
	"redislab/node/engine/script"
	"redislab/node/engine/store"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/core"
	"redislab/node/redis/glob"
	"redislab/node/redis/rdb"
)

func (rt *Runtime) FunctionHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"fcall": rt.cmdFcall(false), "fcall_ro": rt.cmdFcall(true),
		"function|load": rt.functionLoad, "function|delete": rt.functions.cmdDelete, "function|flush": rt.functions.cmdFlush,
		"function|list": rt.functions.cmdList, "function|stats": rt.functionStats, "function|kill": rt.cmdKill,
		"function|dump": rt.functionDump, "function|restore": rt.functionRestore, "function|help": command.ReplyHelp,
	}
}

// cmdFcall returns the handler of FCALL or FCALL_RO.
func (rt *Runtime) cmdFcall(readOnly bool) command.Handler {
	return func(ctx *command.Ctx) {
		c := ctx.Client.(*clients.Client)
		rt.Clients.FeedMonitors(c, ctx.Spec, ctx.Argv) // before the commands of the function
		f := rt.functions.set.Function(ctx.Argv[1])
		if f == nil {
			ctx.Error(command.ErrNoFunction)
			return
		}
		if _, ok := store.ParseInt(ctx.Argv[2]); !ok {
			ctx.Error(command.ErrBadKeyCount)
			return
		}
		keys, refusal := parseNumKeys(ctx.Argv)
		if refusal == "" {
			refusal = rt.scriptRefusal(&f.Script, readOnly)
		}
		if refusal != "" {
			ctx.Error(refusal)
			return
		}
		rt.runScriptCommand(ctx, scriptRun{engine: rt.functions.engine, isFunction: true, script: &f.Script, readOnly: readOnly}, keys)
	}
}

func (rt *Runtime) functionLoad(ctx *command.Ctx) {
	code := len(ctx.Argv) - 1
	for _, word := range ctx.Argv[2:code] {
		if !core.ArgEqualsFold(word, "replace") {
			ctx.Error(command.ErrPrefix + "Unknown option given: " + string(word))
			return
		}
	}
	name, err := rt.functionEngine().LoadLibrary(&rt.functions.set, ctx.Argv[code], code > 2)
	if err != nil {
		ctx.Error(scriptLoadErrorReply(err))
		return
	}
	ctx.Dirty++
	ctx.BulkString(name)
}

func (f *functionsState) cmdDelete(ctx *command.Ctx) {
	if !f.set.Delete(ctx.Arg(2)) {
		ctx.Error(command.ErrNoLibrary)
		return
	}
	ctx.Dirty++
	ctx.OK()
}

func (f *functionsState) cmdFlush(ctx *command.Ctx) {
	switch {
	case len(ctx.Argv) > 3:
		ctx.Error(command.UnknownSubcommandOrArgs(ctx.Argv))
	case len(ctx.Argv) == 3 && !core.ArgEqualsFold(ctx.Argv[2], "sync") && !core.ArgEqualsFold(ctx.Argv[2], "async"):
		ctx.Error(command.ErrFunctionFlush)
	default:
		f.set = script.Functions{}
		ctx.Dirty++
		ctx.OK()
	}
}

func (rt *Runtime) functionDump(ctx *command.Ctx) {
	payload := rdb.AppendFunctions(nil, rdb.NewSerializer(rt.Directives.Bool("rdbcompression")), rt.functions.set.Texts())
	ctx.Bulk(rdb.AppendDumpFooterOf(payload, 0, data.DefaultRDBVersion(rt.Version)))
}

func (rt *Runtime) functionRestore(ctx *command.Ctx) {
	policy := "append"
	switch len(ctx.Argv) {
	case 3:
	case 4:
		policy = strings.ToLower(ctx.Arg(3))
	default:
		ctx.Error(command.UnknownSubcommandOrArgs(ctx.Argv))
		return
	}
	if policy != "append" && policy != "replace" && policy != "flush" {
		ctx.Error(command.ErrRestorePolicy)
		return
	}
	codes, err := rdb.DecodeFunctions(ctx.Argv[2], data.NewestReadableRDB(rt.Version))
	if errors.Is(err, rdb.ErrDump) {
		ctx.Error(command.ErrDumpFooter)
		return
	}
	if err == nil {
		err = rt.restoreLibraries(codes, policy)
	}
	if err != nil {
		ctx.Error(scriptLoadErrorReply(err))
		return
	}
	ctx.Dirty++
	ctx.OK()
}

// restoreLibraries loads all libraries, or none if there is an error.
func (rt *Runtime) restoreLibraries(codes []string, policy string) error {
	var restored script.Functions
	for _, code := range codes {
		if _, err := rt.functionEngine().LoadLibrary(&restored, []byte(code), false); err != nil {
			return err
		}
	}
	if policy == "flush" {
		rt.functions.set = restored
		return nil
	}
	return rt.functions.set.Join(&restored, policy == "replace")
}

func (f *functionsState) cmdList(ctx *command.Ctx) {
	withCode, pattern, limited := false, "", false
	for i := 2; i < len(ctx.Argv); i++ {
		switch word := ctx.Argv[i]; {
		case !withCode && core.ArgEqualsFold(word, "withcode"):
			withCode = true
		case !limited && core.ArgEqualsFold(word, "libraryname"):
			if i++; i == len(ctx.Argv) {
				ctx.Error(command.ErrNoLibraryName)
				return
			}
			pattern, limited = ctx.Arg(i), true
		default:
			ctx.Error(command.ErrPrefix + "Unknown argument " + string(word))
			return
		}
	}
	start, count := ctx.Defer(), 0
	for _, l := range f.set.Libraries() {
		if !limited || glob.Match(pattern, l.Name, true) {
			replyLibrary(ctx, l, withCode)
			count++
		}
	}
	ctx.PutArray(start, count)
}

func replyLibrary(ctx *command.Ctx, l *script.Library, withCode bool) {
	if withCode {
		ctx.Map(4)
	} else {
		ctx.Map(3)
	}
	ctx.StringField("library_name", l.Name)
	ctx.StringField("engine", "LUA")
	ctx.BulkString("functions")
	ctx.Array(len(l.Functions))
	for _, f := range l.Functions {
		replyFunction(ctx, f)
	}
	if withCode {
		ctx.StringField("library_code", l.Code)
	}
}

func replyFunction(ctx *command.Ctx, f *script.Function) {
	ctx.Map(3)
	ctx.StringField("name", f.SHA)
	ctx.BulkString("description")
	if f.HasDescription {
		ctx.BulkString(f.Description)
	} else {
		ctx.Null()
	}
	ctx.BulkString("flags")
	names := f.Flags.Names()
	ctx.Set(len(names))
	for _, name := range names {
		ctx.Simple(name)
	}
}

func (rt *Runtime) functionStats(ctx *command.Ctx) {
	run := rt.currentRun
	if run != nil && !run.isFunction {
		ctx.Error(rt.Directives.Named(command.ErrBusy))
		return
	}
	ctx.Map(2)
	ctx.BulkString("running_script")
	if run == nil {
		ctx.Null()
	} else {
		ctx.Map(3)
		ctx.StringField("name", run.script.SHA)
		ctx.BulkString("command")
		argv := run.caller.Ctx.Argv
		ctx.Array(len(argv))
		for _, word := range argv {
			ctx.Bulk(word)
		}
		ctx.IntField("duration_ms", (rt.Host.Since(rt.StartedAt) - run.startedAt).Milliseconds())
	}
	libraries, functions := rt.functions.set.Count()
	ctx.BulkString("engines")
	ctx.Map(1)
	ctx.BulkString("LUA")
	ctx.Map(2)
	ctx.IntField("libraries_count", int64(libraries))
	ctx.IntField("functions_count", int64(functions))
}

// functionsState holds the libraries of FUNCTION LOAD. They have their own script engine, apart from that of EVAL.
type functionsState struct {
	engine *script.Engine // nil before the first library
	set    script.Functions
}

// functionEngine returns the engine, which it creates for the first library.
func (rt *Runtime) functionEngine() *script.Engine {
	if rt.functions.engine == nil {
		rt.functions.engine = rt.newScriptEngine(true)
	}
	return rt.functions.engine
}

// LibraryLoader returns a function that loads the libraries of an RDB file into set.
func (rt *Runtime) LibraryLoader(set *script.Functions) func(code string) error {
	return func(code string) error {
		_, err := rt.functionEngine().LoadLibrary(set, []byte(code), true)
		return err
	}
}

// LibraryChecker returns a function that checks, without the lock, whether the libraries of an RDB file can be loaded.
func (rt *Runtime) LibraryChecker() func(code []byte) error {
	var engine *script.Engine
	var set script.Functions
	return func(code []byte) error {
		if engine == nil {
			engine = script.New(script.Config{
				Host: noopScriptHost{}, Speaks: rt.Version, MaxMemoryGrowth: rt.LimitCappedByBounds(maxScriptMemory, core.ScriptMemoryFactor), Functions: true, StrictGuard: rt.Config.Bounds != nil,
			})
		}
		_, err := engine.LoadLibrary(&set, code, true)
		return err
	}
}

// noopScriptHost stands for the node while a library is only checked. Only its method Log may be called.
type noopScriptHost struct{ script.Host }

// Log implements script.Host.
func (noopScriptHost) Log(int, string) {}

// Libraries returns the loaded functions. They are part of the data set, so loads and flushes replace them.
func (rt *Runtime) Libraries() *script.Functions { return &rt.functions.set }
