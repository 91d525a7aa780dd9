// Package syntax parses Lua 5.1 for gopher-lua's compiler. gopher-lua's own parser targets a later version of the language. This one follows the
// grammar, limits and error messages of Redis's Lua, because scripts can observe them:
//
//	chunk, err := syntax.Parse("return redis.call('get', KEYS[1])", syntax.Options{Name: "user_script"})
//	proto, err := lua.Compile(chunk.Stmts, "user_script")
//	err = chunk.FinishDebugInfo(proto)
//
// To avoid repeated lookups at run time, the parser also resolves whatever cannot change while a script runs: the functions behind global names, and
// the location of the script's arguments.
//
// The manual doesn't show this package's names, so it promises nothing.
package syntax
