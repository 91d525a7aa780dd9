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
// The compiler and virtual machine come from gopher-lua. This package corrects them where they differ from Redis's Lua 5.1: package syntax parses the
// source, metamethods.go defines how operators treat operands of the wrong type, and all libraries are implemented here. These differences remain:
//
//   - pairs, next, cjson.encode, cmsgpack.pack and maps in replies visit the keys of a table in the order in which they were set. In Redis,
//     the order depends on the hash table. next raises no error for a key that was never in the table.
//   - For a table with holes, # may return a different border than in Redis. __len is also called for tables.
//   - Calls can nest 8,000 deep, not 20,000, and a function can have 200 variables and temporaries in total. Metamethods may be nested as
//     deeply as calls, not only 200 deep.
//   - The error for calling a table, or for arithmetic on two tables, does not name the variable.
//   - string.dump always fails.
//   - The debugger removes the requested breakpoint, whereas Redis may remove a different one. pcall cannot catch its "abort".
//   - collectgarbage and gcinfo count the memory of the whole process. A script that makes the process grow by more than Config.MaxMemoryGrowth ends
//     with the error "not enough memory". So does a script that makes a string of more than 512 MB.
//   - error({}) gets an error reply, and so does redis.register_function with only a function or with three arguments. Both crash Redis 7.0.15.
package script
