// Package script runs the Lua scripts of EVAL, in the sandbox and with the libraries of Redis 7.0. All that it knows of the server is a
// Host, which runs the commands that scripts call:
//
//	e := script.New(script.Config{Host: host})
//	s, err := e.Load([]byte("return redis.call('incr', KEYS[1])"))
//	if err != nil { … }
//	e.Run(script.Call{Script: s, Keys: keys, Args: args, Reply: &writer})
//
// An Engine made with Config.Functions runs the libraries of FUNCTION LOAD instead:
//
//	var all script.Functions
//	name, err := e.LoadLibrary(&all, code, false)
//	if err != nil { … }
//	e.Run(script.Call{Script: &all.Function([]byte("f")).Script, Keys: keys, Args: args, Reply: &writer})
//
// Engine.Kept is the memory that Lua keeps between calls, and Config.Room limits it.
//
// A Debugger runs a script line by line, for redis-cli --ldb.
//
// The compiler and the machine are gopher-lua's. Where they differ from the Lua 5.1 in Redis, this package corrects them: package syntax
// parses the text, types.go defines what operators do with unsuitable operands, and all libraries are this package's own. These differences
// remain:
//
//   - pairs, next, cjson.encode, cmsgpack.pack and maps in replies visit the keys of a table in the order in which they were set. In Redis,
//     the order depends on the hash table. next does not complain about a key that was never there.
//   - For a table with holes, # may return another border than in Redis. __len is also called for the length of tables.
//   - Calls may be 8 000 deep, not 20 000, and a function may have 200 variables and intermediate values in all. Metamethods may be nested as
//     deeply as calls, not only 200 deep.
//   - An error about a table that is called, or about arithmetic with two tables, does not name the variable.
//   - string.dump always fails.
//   - The debugger removes the breakpoint that it is told to remove, where Redis may remove another one. pcall cannot catch its "abort".
//   - collectgarbage and gcinfo count the memory of the whole process. A script that makes the process grow by more than Config.Memory ends
//     with the error "not enough memory". So does a script that makes a string of more than 512 MB.
//   - error({}) gets an error reply, and so does redis.register_function with only a function or with three arguments. Both crash Redis 7.0.15.
package script
