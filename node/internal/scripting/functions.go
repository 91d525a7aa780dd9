package scripting

import (
	"redislab/node/internal/core"
	"redislab/node/script"
)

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
