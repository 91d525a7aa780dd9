package script

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	lua "github.com/yuin/gopher-lua"

	"redislab/node/engine/script/syntax"
	"redislab/node/resp"
)

// Library is the text of a FUNCTION LOAD, with the functions that it has registered.
type Library struct {
	Name      string
	Code      string
	Functions []*Function
}

// Function is a function that FCALL runs. The SHA of its Script is its name.
type Function struct {
	Script
	Description    string
	HasDescription bool
}

// libraryChunkName is the name of a library's text in error messages.
const libraryChunkName = "user_function"

// libraryLoadTimeout is how long a library may take to register its functions.
const libraryLoadTimeout = 500 * time.Millisecond

var errLoadTimeout = errors.New("FUNCTION LOAD timeout")

const badNameText = "Library names can only contain letters, numbers, or underscores(_) and must be at least one character long"

// nameProblem returns why a library that has the earlier functions can't have f, or "" if it can.
func nameProblem(f *Function, earlier []*Function, badName string) string {
	switch {
	case !isValidName(f.SHA):
		return badName
	case slices.ContainsFunc(earlier, func(other *Function) bool { return other.SHA == f.SHA }):
		return "Function already exists in the library"
	}
	return ""
}

// isValidName reports whether a name is allowed for a library or function.
func isValidName(name string) bool {
	return name != "" && strings.Trim(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_") == ""
}

// parseShebang parses the first line of a library, "#!lua name=…", and returns where the rest begins.
func (l *Library) parseShebang() (length int, err error) {
	line, _, ended := strings.Cut(l.Code, "\n")
	if !strings.HasPrefix(line, "#!") {
		return 0, errors.New("Missing library metadata")
	}
	words, ok := resp.SplitArgs(line)
	if !ended || !ok || len(words) == 0 {
		return 0, errors.New("Invalid library metadata")
	}
	found := false
	for _, word := range words[1:] {
		switch {
		case len(word) < len("name=") || !strings.EqualFold(word[:len("name=")], "name="):
			return 0, fmt.Errorf("Invalid metadata value given: %s", word)
		case found:
			return 0, errors.New("Invalid metadata value, name argument was given multiple times")
		}
		l.Name, found = word[len("name="):], true
	}
	switch engine := words[0][len("#!"):]; {
	case !found:
		return 0, errors.New("Library name was not given")
	case !isValidName(l.Name):
		return 0, errors.New(badNameText)
	case !strings.EqualFold(engine, "lua"):
		return 0, fmt.Errorf("Engine '%s' not found", engine)
	}
	return len(line), nil
}

// runLibraryBody runs the text of a library, which registers its functions.
func (e *Engine) runLibraryBody(l *Library, text string, timeout time.Duration) error {
	e.loadingLibrary = l
	defer func() { e.loadingLibrary = nil }()
	chunk, proto, err := e.prepare(text, syntax.Options{Name: libraryChunkName})
	if err != nil {
		return fmt.Errorf("Error compiling function: %w", err)
	}
	e.resp3, e.replyIsResult, e.libraryCallDepth = false, false, 0
	L := e.state
	environment := L.Env.Metatable.(*lua.LTable)
	environment.RawSetString("__index", e.libraryLoadGlobals)
	defer environment.RawSetString("__index", e.globals)
	began := e.guard.clock()
	e.guard.begin(func() error {
		if e.guard.clock()-began+e.SimulatedWork() > timeout {
			return errLoadTimeout
		}
		return nil
	})
	L.SetContext(&e.guard)
	defer L.RemoveContext()
	L.Push(L.NewFunctionFromProto(proto))
	err = L.PCall(0, 0, nil)
	L.SetTop(0)
	if err != nil {
		text, _ := failureText(err.(*lua.ApiError))
		if stopped := e.guard.Err(); stopped != nil {
			text = "ERR " + stopped.Error()
		}
		return fmt.Errorf("Error registering functions: %s", text)
	}
	for i, f := range l.Functions {
		if e.version.Behaves(lateNameCheckSince) {
			if problem := nameProblem(f, l.Functions[:i], strings.Replace(badNameText, "Library", "Function", 1)); problem != "" {
				return errors.New(problem)
			}
		}
		f.hasLoops = chunk.HasLoops
	}
	return nil
}

// openLoadGlobals creates what the text of a library sees while it runs, which is hardly anything. Its functions see the rest later.
func (e *Engine) openLoadGlobals() {
	redis := e.state.CreateTable(0, 8)
	inside := e.backingTable(e.globals.RawGetString("redis").(*lua.LTable))
	for _, name := range []string{"log", "LOG_DEBUG", "LOG_VERBOSE", "LOG_NOTICE", "LOG_WARNING"} {
		redis.RawSetString(name, inside.RawGetString(name))
	}
	for name, v := range e.versionFields() {
		redis.RawSetString(name, v)
	}
	redis.RawSetString("register_function", e.state.NewFunction(e.registerFunction))
	redis.Metatable = e.globals.Metatable
	e.libraryLoadGlobals = e.state.CreateTable(0, 1)
	e.libraryLoadGlobals.RawSetString("redis", e.makeReadOnly(redis))
	e.addServerAlias(e.libraryLoadGlobals)
	e.libraryLoadGlobals.Metatable = e.globals.Metatable
}

// registerFunction implements redis.register_function.
func (e *Engine) registerFunction(L *lua.LState) int {
	if e.loadingLibrary == nil { // a function is running whose library has kept redis.register_function in a variable
		return raiseErrorTable(L, e.wordingForVersion("redis.register_function can only be called on FUNCTION LOAD command"))
	}
	f := new(Function)
	read := f.readPositional
	switch L.GetTop() {
	case 1:
		read = f.readNamed
	case 2:
	default:
		return raiseErrorTable(L, e.wordingForVersion("wrong number of arguments to redis.register_function"))
	}
	if problem := read(L); problem != "" {
		return raiseErrorTable(L, e.wordingForVersion(problem))
	}
	if problem := nameProblem(f, e.loadingLibrary.Functions, badNameText); problem != "" && !e.version.Behaves(lateNameCheckSince) {
		return raiseErrorTable(L, problem)
	}
	f.params = []syntax.Param{{Table: "KEYS"}, {Table: "ARGV"}}
	e.loadingLibrary.Functions = append(e.loadingLibrary.Functions, f)
	return 0
}

func (f *Function) readPositional(L *lua.LState) (problem string) {
	var ok bool
	if f.SHA, ok = toString(L.Get(1)); !ok {
		return "first argument to redis.register_function must be a string"
	}
	if f.function, ok = L.Get(2).(*lua.LFunction); !ok {
		return "second argument to redis.register_function must be a function"
	}
	return ""
}

func (f *Function) readNamed(L *lua.LState) (problem string) {
	t, ok := L.Get(1).(*lua.LTable)
	if !ok {
		return "calling redis.register_function with a single argument is only applicable to Lua table (representing named arguments)."
	}
	hasName := false
	t.ForEach(func(key, v lua.LValue) {
		if problem != "" {
			return
		}
		name, ok := toString(key)
		switch {
		case !ok:
			problem = "named argument key given to redis.register_function is not a string"
		case strings.EqualFold(name, "function_name"):
			if f.SHA, hasName = toString(v); !hasName {
				problem = "function_name argument given to redis.register_function must be a string"
			}
		case strings.EqualFold(name, "description"):
			if f.Description, f.HasDescription = toString(v); !f.HasDescription {
				problem = "description argument given to redis.register_function must be a string"
			}
		case strings.EqualFold(name, "callback"):
			if f.function, ok = v.(*lua.LFunction); !ok {
				problem = "callback argument given to redis.register_function must be a function"
			}
		case strings.EqualFold(name, "flags"):
			problem = f.readFlags(v)
		default:
			problem = "unknown argument given to redis.register_function"
		}
	})
	switch {
	case problem != "":
	case !hasName:
		problem = "redis.register_function must get a function name argument"
	case f.function == nil:
		problem = "redis.register_function must get a callback argument"
	}
	return problem
}

func (f *Function) readFlags(v lua.LValue) (problem string) {
	list, ok := v.(*lua.LTable)
	if !ok {
		return "flags argument to redis.register_function must be a table representing function flags"
	}
	for i := 1; list.RawGetInt(i) != lua.LNil; i++ {
		name, _ := toString(list.RawGetInt(i))
		flag, known := flagNames[strings.ToLower(name)]
		if !known {
			return "unknown flag given"
		}
		f.Flags |= flag
	}
	return ""
}
