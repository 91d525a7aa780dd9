// Package script runs the Lua scripts of EVAL, with the sandbox and libraries of Redis 7.0. Its only view of the server is a Host, which executes the
// commands that scripts call:
//
//	e := script.New(script.Config{Host: host})
//	s, err := e.Load([]byte("return redis.call('incr', KEYS[1])"))
//	if err != nil { … }
//	e.Run(script.Call{Script: s, Keys: keys, Args: args, Reply: &writer})
//
// An Engine created with Config.Functions runs the libraries of FUNCTION LOAD instead:
//
//	var all script.Functions
//	name, err := e.LoadLibrary(&all, code, false)
//	if err != nil { … }
//	e.Run(script.Call{Script: &all.Function([]byte("f")).Script, Keys: keys, Args: args, Reply: &writer})
//
// Engine.RetainedBytes is the memory that Lua retains between calls, and Config.HasRoom limits it.
//
// A Debugger runs a script line by line, for redis-cli --ldb.
//
// The compiler and virtual machine come from gopher-lua. This package corrects them where they differ from Redis's Lua
// 5.1: package syntax parses the source, metamethods.go defines how operators treat operands of the wrong type, and all
// libraries are implemented here. node/DIFFERENCES.md#lua-scripts lists the differences that remain.
//
// The manual doesn't show this package's names, so it promises nothing.
package script
