package node

import (
	"errors"
	"strings"

	"redislab/node/command"
	"redislab/node/data"
	"redislab/node/glob"
	"redislab/node/rdb"
	"redislab/node/script"
	"redislab/node/store"
)

func (n *Node) functionHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"fcall": n.cmdFcall(false), "fcall_ro": n.cmdFcall(true),
		"function|load": n.functionLoad, "function|delete": n.functions.cmdDelete, "function|flush": n.functions.cmdFlush,
		"function|list": n.functions.cmdList, "function|stats": n.functionStats, "function|kill": n.scripts.cmdKill,
		"function|dump": n.functionDump, "function|restore": n.functionRestore, "function|help": command.ReplyHelp,
	}
}

// cmdFcall returns the handler of FCALL or FCALL_RO.
func (n *Node) cmdFcall(readOnly bool) command.Handler {
	return func(ctx *command.Ctx) {
		c := ctx.Client.(*client)
		if len(n.monitors) > 0 && !n.loading.active {
			n.feedMonitors(c, ctx.Spec, ctx.Argv) // before the commands of the function
		}
		f := n.functions.set.Function(ctx.Argv[1])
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
			refusal = n.scriptRefusal(&f.Script, readOnly)
		}
		if refusal != "" {
			ctx.Error(refusal)
			return
		}
		n.runScriptCommand(ctx, scriptRun{engine: n.functions.engine, isFunction: true, script: &f.Script, readOnly: readOnly}, keys)
	}
}

func (n *Node) functionLoad(ctx *command.Ctx) {
	code := len(ctx.Argv) - 1
	for _, word := range ctx.Argv[2:code] {
		if !argEqualsFold(word, "replace") {
			ctx.Error(command.ErrPrefix + "Unknown option given: " + string(word))
			return
		}
	}
	name, err := n.functionEngine().LoadLibrary(&n.functions.set, ctx.Argv[code], code > 2)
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
	case len(ctx.Argv) == 3 && !argEqualsFold(ctx.Argv[2], "sync") && !argEqualsFold(ctx.Argv[2], "async"):
		ctx.Error(command.ErrFunctionFlush)
	default:
		f.set = script.Functions{}
		ctx.Dirty++
		ctx.OK()
	}
}

func (n *Node) functionDump(ctx *command.Ctx) {
	payload := rdb.AppendFunctions(nil, rdb.NewSerializer(n.directives.Bool("rdbcompression")), n.functions.set.Texts())
	ctx.Bulk(rdb.AppendDumpFooterOf(payload, 0, data.DefaultRDBVersion(n.version)))
}

func (n *Node) functionRestore(ctx *command.Ctx) {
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
	codes, err := rdb.DecodeFunctions(ctx.Argv[2], data.NewestReadableRDB(n.version))
	if errors.Is(err, rdb.ErrDump) {
		ctx.Error(command.ErrDumpFooter)
		return
	}
	if err == nil {
		err = n.restoreLibraries(codes, policy)
	}
	if err != nil {
		ctx.Error(scriptLoadErrorReply(err))
		return
	}
	ctx.Dirty++
	ctx.OK()
}

// restoreLibraries loads all libraries, or none if there is an error.
func (n *Node) restoreLibraries(codes []string, policy string) error {
	var restored script.Functions
	for _, code := range codes {
		if _, err := n.functionEngine().LoadLibrary(&restored, []byte(code), false); err != nil {
			return err
		}
	}
	if policy == "flush" {
		n.functions.set = restored
		return nil
	}
	return n.functions.set.Join(&restored, policy == "replace")
}

func (f *functionsState) cmdList(ctx *command.Ctx) {
	withCode, pattern, limited := false, "", false
	for i := 2; i < len(ctx.Argv); i++ {
		switch word := ctx.Argv[i]; {
		case !withCode && argEqualsFold(word, "withcode"):
			withCode = true
		case !limited && argEqualsFold(word, "libraryname"):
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
	ctx.BulkString("library_name")
	ctx.BulkString(l.Name)
	ctx.BulkString("engine")
	ctx.BulkString("LUA")
	ctx.BulkString("functions")
	ctx.Array(len(l.Functions))
	for _, f := range l.Functions {
		replyFunction(ctx, f)
	}
	if withCode {
		ctx.BulkString("library_code")
		ctx.BulkString(l.Code)
	}
}

func replyFunction(ctx *command.Ctx, f *script.Function) {
	ctx.Map(3)
	ctx.BulkString("name")
	ctx.BulkString(f.SHA)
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

func (n *Node) functionStats(ctx *command.Ctx) {
	run := n.scripts.currentRun
	if run != nil && !run.isFunction {
		ctx.Error(n.directives.Named(command.ErrBusy))
		return
	}
	ctx.Map(2)
	ctx.BulkString("running_script")
	if run == nil {
		ctx.Null()
	} else {
		ctx.Map(3)
		ctx.BulkString("name")
		ctx.BulkString(run.script.SHA)
		ctx.BulkString("command")
		argv := run.caller.ctx.Argv
		ctx.Array(len(argv))
		for _, word := range argv {
			ctx.Bulk(word)
		}
		ctx.BulkString("duration_ms")
		ctx.Int((n.host.Since(n.startedAt) - run.startedAt).Milliseconds())
	}
	libraries, functions := n.functions.set.Count()
	ctx.BulkString("engines")
	ctx.Map(1)
	ctx.BulkString("LUA")
	ctx.Map(2)
	ctx.BulkString("libraries_count")
	ctx.Int(int64(libraries))
	ctx.BulkString("functions_count")
	ctx.Int(int64(functions))
}
