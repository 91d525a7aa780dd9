package node

import "redislab/node/script"

// functionsState holds the libraries of FUNCTION LOAD. They have their own script engine, apart from that of EVAL.
type functionsState struct {
	engine *script.Engine // nil before the first library
	set    script.Functions
}

// functionEngine returns the engine, which it creates for the first library.
func (n *Node) functionEngine() *script.Engine {
	if n.functions.engine == nil {
		n.functions.engine = n.newScriptEngine(true)
	}
	return n.functions.engine
}

// libraryLoader returns a function that loads the libraries of an RDB file into set.
func (n *Node) libraryLoader(set *script.Functions) func(code string) error {
	return func(code string) error {
		_, err := n.functionEngine().LoadLibrary(set, []byte(code), true)
		return err
	}
}

// libraryChecker returns a function that checks, without the lock, whether the libraries of an RDB file can be loaded.
func (n *Node) libraryChecker() func(code []byte) error {
	var engine *script.Engine
	var set script.Functions
	return func(code []byte) error {
		if engine == nil {
			engine = script.New(script.Config{
				Host: noopScriptHost{}, Speaks: n.version, MaxMemoryGrowth: n.limitCappedByBounds(maxScriptMemory, scriptMemoryFactor), Functions: true, StrictGuard: n.cfg.Bounds != nil,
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
