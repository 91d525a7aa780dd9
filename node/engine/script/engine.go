package script

import (
	"cmp"
	"sync"
	"time"

	lua "github.com/yuin/gopher-lua"

	"redislab/node/engine/script/syntax"
	"redislab/node/redis/version"
	"redislab/node/resp"
)

// Host is the server that scripts run in.
type Host interface {
	// Call runs a command. Its words are never changed, but the slice argv is reused. The reply has the types of RESP2, or of RESP3 if the
	// script asked for them, and is valid until the next call. A refused command has no reply, and refused says why. That text begins with
	// a minus if it has a code of its own, like "-READONLY …".
	Call(argv [][]byte, resp3 bool) (reply []byte, refused string)
	// Allows reports whether the user may run a command, and whether the command exists.
	Allows(argv [][]byte) (allowed, known bool)
	// Log writes a line; level is one of 0 (debug) to 3 (warning).
	Log(level int, text string)
	// Replicate says where the following commands are propagated to, as a sum of ReplAOF and ReplReplicas.
	Replicate(to int)
	// Busy is called every millisecond or so while a script takes long. An error ends the script at once.
	Busy() error
}

// Where commands are propagated to.
const (
	ReplAOF      = 1
	ReplReplicas = 2
)

// Config is what an Engine needs.
type Config struct {
	Host   Host
	Speaks version.Version

	// Clock returns the time that has passed, for scripts that take long; nil means the system's clock.
	Clock func() time.Duration
	// CPU returns the processor time that the server has used, for os.clock; nil means that of Clock.
	CPU func() time.Duration
	// MaxMemoryGrowth is by how many bytes a script may make the process grow; 0 means no limit.
	MaxMemoryGrowth int64
	// StrictGuard makes the guard watch each script from its first instruction on, and allows only shorter strings. Without it, quick scripts
	// are faster, but a few instructions may use more than MaxMemoryGrowth.
	StrictGuard bool
	// HasRoom reports whether the server has room for Engine.RetainedBytes bytes; nil means no limit. If not, the script or library that made Lua grow
	// gets ErrNoRoom, and the memory is freed.
	HasRoom func() bool
	// Random is the source of random numbers, which engines may share; nil means one of its own.
	Random *Random
	// Functions makes an Engine for libraries of functions instead of scripts.
	Functions bool
	// Libraries is the server's set of libraries, whose memory counts for Engine.RetainedBytes. It may be nil.
	Libraries *Functions
	// OnNestedError is called for each error inside a script's reply. counted reports whether it came from a command, which has already counted
	// it. Within may be nil.
	OnNestedError func(text string, counted bool)
}

// Engine runs scripts, one at a time. It keeps the scripts that were loaded.
type Engine struct {
	Cache
	host          Host
	onBusy        func() error // calls host.Busy; taking that method for each script would allocate
	version       version.Version
	cpuTime       func() time.Duration
	guard         resourceGuard
	memory        memoryState
	maxStringLen  int // largest string, in bytes
	onNestedError func(text string, counted bool)

	state           *lua.LState
	stringMetatable *lua.LTable                 // what scripts see as the metatable of strings
	globals         *lua.LTable                 // what scripts see as _G, and cannot change
	backingTables   map[*lua.LTable]*lua.LTable // tables that cannot be changed → the tables with their content
	builtins        map[string]*lua.LFunction   // by the name of their global variable or field
	sourceByName    map[string]string           // of the texts that the running script has loaded, by their names in error messages
	random          *Random
	debugger        *Debugger // of the running script, nil for none

	forLibraries       bool
	loadingLibrary     *Library    // the library whose text is running
	libraryLoadGlobals *lua.LTable // the global variables that it sees

	lastArgv         [][]byte // of the last command
	lastReply        []byte   // to it
	replyIsResult    bool     // … is also the result of the script
	libraryCallDepth int      // how many functions of the libraries are calling others
	resp3            bool     // the running script has asked for the types of RESP3
}

// New returns an engine without scripts.
func New(c Config) *Engine {
	limitArraySize()
	e := &Engine{host: c.Host, version: c.Speaks, cpuTime: c.CPU, random: c.Random, forLibraries: c.Functions, onNestedError: c.OnNestedError}
	e.guard = resourceGuard{clock: c.Clock, maxMemoryGrowth: c.MaxMemoryGrowth, checkEveryInstruction: c.StrictGuard}
	e.memory = memoryState{hasRoom: c.HasRoom, libraries: cmp.Or(c.Libraries, new(Functions))}
	if e.maxStringLen = maxStringBytes; c.MaxMemoryGrowth > 0 {
		e.maxStringLen = int(min(maxStringBytes, c.MaxMemoryGrowth/2))
	}
	if c.StrictGuard {
		e.maxStringLen /= 8 // one instruction can make such a string before the guard looks
	}
	if e.random == nil {
		e.random = NewRandom()
	}
	e.onBusy = func() error { return e.host.Busy() }
	if e.guard.clock == nil {
		start := time.Now()
		e.guard.clock = func() time.Duration { return time.Since(start) }
	}
	if e.cpuTime == nil {
		e.cpuTime = e.guard.clock
	}
	e.initLuaState()
	return e
}

// Limits of the machine. Both stacks begin small and grow.
const (
	maxCallDepth     = 8_000
	maxRegisters     = 1 << 20
	initialRegisters = 1 << 10
)

// limitArraySize sets the only limit that gopher-lua has for all machines together: how long a table's array may become when a single item is
// set far behind the others. Its own limit is 67 million, which takes more than 1 GB for each such item.
var limitArraySize = sync.OnceFunc(func() { lua.MaxArrayIndex = 1 << 24 })

// EmptyEngineBytes is the approximate memory of an Engine without scripts.
const EmptyEngineBytes = 115 << 10

// Reset forgets all scripts, and undoes their changes to the libraries.
func (e *Engine) Reset() {
	e.Cache = Cache{Evicted: e.Evicted}
	e.initLuaState()
}

func (e *Engine) initLuaState() {
	e.backingTables, e.builtins, e.sourceByName = map[*lua.LTable]*lua.LTable{}, map[string]*lua.LFunction{}, nil
	e.state = lua.NewState(lua.Options{
		SkipOpenLibs: true, MinimizeStackMemory: true, CallStackSize: maxCallDepth,
		RegistrySize: initialRegisters, RegistryMaxSize: maxRegisters, RegistryGrowStep: initialRegisters,
	})
	e.openLibraries()
	e.memory.retainedBytes, e.memory.lastApprovedBytes, e.memory.valuesVisited, e.memory.stale = EmptyEngineBytes, 0, 0, true
}

// Call is one run of a script.
type Call struct {
	Script     *Script
	Keys, Args [][]byte
	Reply      *resp.Writer
	Debugger   *Debugger // the one that the script was loaded for, or nil
}

// Run runs a script and writes its reply. It reports whether the reply is an error from one of the script's commands, which has already
// been counted.
func (e *Engine) Run(c Call) (counted bool) {
	L, s, began := e.state, c.Script, e.beginLuaWork()
	defer e.resetAfterRun()
	e.touch(s)
	e.resp3, e.replyIsResult, e.libraryCallDepth = false, false, 0
	L.Push(s.function)
	e.pushArguments(c)
	e.guard.begin(e.onBusy)
	if c.Debugger != nil {
		defer c.Debugger.begin()()
	} else if s.hasLoops || e.guard.checkEveryInstruction {
		L.SetContext(&e.guard)
		defer L.RemoveContext()
	}
	err := L.PCall(len(s.params), 1, nil)
	result := L.Get(-1)
	L.SetTop(0)
	L.G.CurrentThread = L // a coroutine may have failed
	switch {
	case e.exceedsMemoryLimit(began, e.memory.libraries):
		c.Reply.Error(e.resetState().Error())
		return false
	case err != nil:
		return e.replyFailure(c, err.(*lua.ApiError))
	case e.replyIsResult && result == lua.LTrue:
		return e.forwardReply(c.Reply)
	}
	return e.replyResult(c, result)
}

// resetAfterRun drops everything that belonged to the script. That may be much, and there may never be another script.
func (e *Engine) resetAfterRun() {
	const usual = 64 // words of a command
	clear(e.lastArgv[:cap(e.lastArgv)])
	if cap(e.lastArgv) > usual {
		e.lastArgv = nil
	}
	e.lastReply, e.sourceByName = nil, nil
}

func (e *Engine) pushArguments(c Call) {
	if !c.Script.usesGlobals {
		for _, p := range c.Script.params {
			e.state.Push(paramValue(e.state, c, p))
		}
		return
	}
	for _, name := range paramTables {
		e.globals.RawSetString(name, paramValue(e.state, c, syntax.Param{Table: name}))
	}
	for _, p := range c.Script.params {
		e.state.Push(e.globals.RawGetString(p.Table))
	}
}

// paramTables are the global variables that hold a script's arguments.
var paramTables = []string{"KEYS", "ARGV"}

// paramValue returns a table of all keys or arguments or, if p has an index, one of them.
func paramValue(L *lua.LState, c Call, p syntax.Param) lua.LValue {
	list := c.Args
	if p.Table == "KEYS" {
		list = c.Keys
	}
	if p.Index > len(list) {
		return lua.LNil
	}
	if p.Index > 0 {
		return lua.LString(list[p.Index-1])
	}
	t := L.CreateTable(len(list), 0)
	for _, text := range list {
		t.Append(lua.LString(text))
	}
	return t
}
