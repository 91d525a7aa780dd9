package script

import (
	"maps"
	"math"
	"strings"
	"unsafe"

	lua "github.com/yuin/gopher-lua"

	"redislab/node/resp"
)

// The table "redis".

func (e *Engine) openRedis() {
	functions := map[string]lua.LGFunction{
		"call":               func(L *lua.LState) int { return e.redisCall(L, true) },
		"pcall":              func(L *lua.LState) int { return e.redisCall(L, false) },
		"call unused":        e.callIgnoringReply,
		"call result":        func(L *lua.LState) int { return e.callAsResult(L, true) },
		"pcall result":       func(L *lua.LState) int { return e.callAsResult(L, false) },
		"log":                e.redisLog,
		"setresp":            e.setRESP,
		"sha1hex":            sha1hex,
		"error_reply":        errorReply,
		"status_reply":       statusReply,
		"set_repl":           e.setReplication,
		"acl_check_cmd":      e.aclCheckCmd,
		"breakpoint":         e.redisBreakpoint,
		"debug":              e.redisDebug,
		"replicate_commands": func(L *lua.LState) int { L.Push(lua.LTrue); return 1 },
	}
	if e.forLibraries {
		for _, name := range []string{"breakpoint", "debug", "replicate_commands"} {
			delete(functions, name)
		}
	}
	values := map[string]lua.LValue{
		"LOG_DEBUG": lua.LNumber(0), "LOG_VERBOSE": lua.LNumber(1), "LOG_NOTICE": lua.LNumber(2), "LOG_WARNING": lua.LNumber(3),
		"REPL_NONE": lua.LNumber(0), "REPL_AOF": lua.LNumber(ReplAOF), "REPL_SLAVE": lua.LNumber(ReplReplicas),
		"REPL_REPLICA": lua.LNumber(ReplReplicas), "REPL_ALL": lua.LNumber(ReplAOF | ReplReplicas),
	}
	maps.Copy(values, e.versionFields())
	e.newReadOnlyLibrary("redis", functions, values)
	e.addServerAlias(e.globals)
}

// raiseErrorTable raises an error in the form that redis.call uses: a table.
func raiseErrorTable(L *lua.LState, text string) int {
	L.Error(errorTable(text), 0)
	return 0
}

// errorTable returns a text as an error with a code. The code is ERR, unless the text begins with a minus and its own code.
func errorTable(text string) *lua.LTable {
	code := "ERR"
	if rest, ok := strings.CutPrefix(text, "-"); ok {
		text = rest
		if own, more, found := strings.Cut(rest, " "); found {
			code, text = own, more
		}
	}
	return singleFieldTable("err", lua.LString(code+" "+strings.Trim(text, "\r\n")))
}

// redisCall implements redis.call or, if raise is false, redis.pcall.
func (e *Engine) redisCall(L *lua.LState, raise bool) int {
	if failure := e.runRedisCommand(L); failure != nil {
		if raise {
			L.Error(failure, 0)
		}
		L.Push(failure)
		return 1
	}
	v, _ := e.replyToLua(e.lastReply)
	if raise && e.lastReply[0] == '-' {
		L.Error(v, 0)
	}
	L.Push(v)
	return 1
}

// callIgnoringReply is redis.call for a script that ignores the reply.
func (e *Engine) callIgnoringReply(L *lua.LState) int {
	if failure := e.runRedisCommand(L); failure != nil {
		L.Error(failure, 0)
	}
	if e.lastReply[0] == '-' {
		return e.raiseLastReply(L)
	}
	return 0
}

// callAsResult is redis.call, or redis.pcall if raise is false, when its reply is the script's result. Run then forwards the reply.
func (e *Engine) callAsResult(L *lua.LState, raise bool) int {
	if failure := e.runRedisCommand(L); failure != nil {
		if raise {
			L.Error(failure, 0)
		}
		L.Push(failure)
		return 1
	}
	if raise && e.lastReply[0] == '-' {
		return e.raiseLastReply(L)
	}
	e.replyIsResult = true
	L.Push(lua.LTrue)
	return 1
}

func (e *Engine) raiseLastReply(L *lua.LState) int {
	v, _ := e.replyToLua(e.lastReply)
	L.Error(v, 0)
	return 0
}

// runRedisCommand runs a command whose words are the arguments. Its reply is in e.lastReply, unless there is a failure.
func (e *Engine) runRedisCommand(L *lua.LState) (failure *lua.LTable) {
	argv, problem := e.commandArgs(L)
	if problem != "" {
		if e.debugger != nil {
			e.debugger.showReply(nil, problem)
		}
		return errorTable(problem)
	}
	if e.debugger != nil {
		e.debugger.showCommand(argv)
	}
	reply, refused := e.host.Call(argv, e.resp3)
	if e.debugger != nil {
		e.debugger.showReply(reply, refused)
	}
	if refused != "" {
		failure = commandError(lua.LVAsString(errorTable(refused).RawGetString("err")))
	}
	e.lastReply = reply
	return failure
}

// commandArgs returns the arguments as the words of a command. They share the memory of the Lua strings, which never change. The slice is valid
// until the next command.
func (e *Engine) commandArgs(L *lua.LState) (argv [][]byte, problem string) {
	count := L.GetTop()
	if count == 0 {
		return nil, "Please specify at least one argument for this " + e.textByVersion("redis lib call", valkeyWordingSince, "call")
	}
	if cap(e.lastArgv) < count {
		e.lastArgv = make([][]byte, count)
	}
	argv = e.lastArgv[:count]
	for i := range argv {
		switch v := L.Get(i + 1).(type) {
		case lua.LString:
			argv[i] = unsafeBytes(string(v))
		case lua.LNumber:
			argv[i] = e.numberArg(float64(v))
		default:
			return nil, e.textByVersion("Lua redis lib command", valkeyWordingSince, "Command") + " arguments must be strings or integers"
		}
	}
	return argv, ""
}

// numberArg returns a number as the argument of a command.
func (e *Engine) numberArg(f float64) []byte {
	switch {
	case !e.version.Behaves(shortNumbersSince) || math.IsNaN(f):
		return appendNumber(nil, f, 17)
	case f == 0:
		return []byte{'0'} // without a sign
	}
	return resp.AppendShortDouble(nil, f)
}

// unsafeBytes returns the bytes of a string without a copy. Nobody may change them.
func unsafeBytes(s string) []byte {
	if s == "" {
		return []byte{}
	}
	return unsafe.Slice(unsafe.StringData(s), len(s))
}

func (e *Engine) aclCheckCmd(L *lua.LState) int {
	argv, problem := e.commandArgs(L)
	if problem != "" {
		return raiseErrorTable(L, problem)
	}
	allowed, known := e.host.Allows(argv)
	if !known {
		return raiseErrorTable(L, e.wordingForVersion("Invalid command passed to redis.acl_check_cmd()"))
	}
	if host, can := e.host.(arityChecker); can && e.version.Behaves(arityCheckSince) && !host.ArityOK(argv) {
		return raiseErrorTable(L, "Wrong number of args for redis.acl_check_cmd()")
	}
	L.Push(lua.LBool(allowed))
	return 1
}

func (e *Engine) redisLog(L *lua.LState) int {
	if L.GetTop() < 2 {
		return raiseErrorTable(L, e.wordingForVersion("redis.log() requires two arguments or more."))
	}
	number, ok := toNumber(L.Get(1))
	if !ok {
		return raiseErrorTable(L, "First argument must be a number (log level).")
	}
	level := int(toCLong(number))
	if level < 0 || level > 3 {
		return raiseErrorTable(L, e.textByVersion("Invalid debug level.", namedLogLevelSince, "Invalid log level."))
	}
	var words []string
	for i := 2; i <= L.GetTop(); i++ {
		if word, ok := toString(L.Get(i)); ok {
			words = append(words, word)
		}
	}
	e.host.Log(level, strings.Join(words, " "))
	return 0
}

func (e *Engine) setRESP(L *lua.LState) int {
	if L.GetTop() != 1 {
		return raiseErrorTable(L, e.wordingForVersion("redis.setresp() requires one argument."))
	}
	version, _ := toNumber(L.Get(1))
	if v := toCLong(version); v != 2 && v != 3 {
		return raiseErrorTable(L, "RESP version must be 2 or 3.")
	}
	e.resp3 = toCLong(version) == 3
	return 0
}

func (e *Engine) setReplication(L *lua.LState) int {
	if L.GetTop() != 1 {
		return raiseErrorTable(L, e.wordingForVersion("redis.set_repl() requires ")+e.textByVersion("two arguments.", oneReplArgumentSince, "one argument."))
	}
	flags, _ := toNumber(L.Get(1))
	if toCLong(flags)&^(ReplAOF|ReplReplicas) != 0 {
		return raiseErrorTable(L, "Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.")
	}
	e.host.Replicate(int(toCLong(flags)))
	return 0
}

func sha1hex(L *lua.LState) int {
	if L.GetTop() != 1 {
		return raiseErrorTable(L, "wrong number of arguments")
	}
	text, _ := toString(L.Get(1))
	L.Push(lua.LString(SHA1([]byte(text))))
	return 1
}

const wrongArgsText = "wrong number or type of arguments"

func errorReply(L *lua.LState) int {
	text, ok := L.Get(1).(lua.LString)
	if L.GetTop() != 1 || !ok {
		L.Push(errorTable(wrongArgsText))
		return 1
	}
	L.Push(errorTable("-" + strings.TrimPrefix(cutAtNUL(string(text)), "-")))
	return 1
}

func statusReply(L *lua.LState) int {
	text, ok := L.Get(1).(lua.LString)
	if L.GetTop() != 1 || !ok {
		L.Push(errorTable(wrongArgsText))
		return 1
	}
	L.Push(singleFieldTable("ok", text))
	return 1
}

// arityChecker is a Host that can tell whether a command has the right number of arguments.
type arityChecker interface{ ArityOK(argv [][]byte) bool }
