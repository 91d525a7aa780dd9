package wiretest

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// TestLibrariesLikeRedis loads the libraries in testdata/libraries.txt, one per line. Each one replaces the one before.
func TestLibrariesLikeRedis(t *testing.T) {
	text, err := os.ReadFile("testdata/libraries.txt")
	if err != nil {
		t.Fatal(err)
	}
	cases := []compatCase{{name: "libraries"}, {name: "logging"}} // a bad call of redis.log in a library crashes Valkey 9.1
	for line := range strings.Lines(string(text)) {
		c := &cases[0]
		if strings.Contains(line, "redis.log(1)") {
			c = &cases[1]
		}
		c.script += `function load replace "` + strings.TrimSuffix(line, "\n") + "\"\nfunction list withcode\n"
	}
	compare(t, cases)
}

// inAnyOrder sorts the functions in the reply to FUNCTION LIST.
func inAnyOrder(argv []string, r *reply) {
	if strings.EqualFold(strings.Join(argv[:min(2, len(argv))], " "), "function list") {
		sortReplies(r)
		for _, library := range r.items {
			sortReplies(library.items[5])
		}
	}
}

func sortReplies(r *reply) {
	slices.SortFunc(r.items, func(a, b *reply) int { return strings.Compare(a.String(), b.String()) })
}

// functionLoadCommand returns a FUNCTION LOAD command for functions with these bodies.
func functionLoadCommand(name string, functions ...string) string {
	text := `function load "#!lua name=` + name + `\nlocal count = 0`
	for i := 0; i < len(functions); i += 2 {
		text += `\nredis.register_function('` + functions[i] + `', function(keys, args) ` + functions[i+1] + ` end)`
	}
	return text + "\"\n"
}

func TestFunctionsLikeRedis(t *testing.T) {
	each := []string{
		"globals", "local all = {} for k in pairs(_G) do all[#all+1] = k end table.sort(all) return all",
		"api", "local all = {} for k in pairs(redis) do all[#all+1] = k end table.sort(all) return all",
		"given", "return {keys, args}",
		"counts", "count = count + 1 return count",
		"registers", "redis.register_function('x', function() end)",
		"random", "return tostring(math.random())",
		"KEYS_", "return KEYS[1]",
		"debugs", "return redis.breakpoint()",
		"sets", "return redis.call('set', keys[1], args[1])",
		"gets", "return redis.call('get', keys[1])",
		"global", "x = 1",
		"unknown", "return redis.call('foo')",
		"caught", "return redis.pcall('foo')",
		"wrong", "return redis.call('lpush', keys[1], 'x')",
		"fails", "error('boo')",
		"coded", "error({err='X y'})",
		"status", "return redis.status_reply('FINE')",
		"text", "return cjson.encode({1, 2}) .. ('x'):upper() .. -args[1]",
		"loads", "return loadstring('return redis.call(\\\"ping\\\")')()",
		"resp", "redis.setresp(3) return redis.call('hgetall', 'none')",
		"nested", "return redis.call('fcall', 'gets', 0)",
		"evals", "return redis.call('function', 'flush')",
	}
	calls := ""
	for i := 0; i < len(each); i += 2 {
		calls += "fcall " + each[i] + " 1 k 5\nfcall_ro " + each[i] + " 1 k 5\n"
	}
	compare(t, []compatCase{
		{name: "calls", script: "config resetstat\n" + functionLoadCommand("lib", each...) + calls + `
			fcall COUNTS 0
			eval "return tostring(math.random())" 0
			fcall random 0
			eval "return tostring(math.random())" 0
			script flush
			flushall
			fcall counts 0
			fcall none 0
			fcall none x
			fcall given x
			fcall given 5 a
			fcall given -1 a
			fcall given
			eval "return redis.call('fcall', 'given', 0)" 0
			function stats
			function list
			info errorstats
			hello 3
			function list
			function stats
			`, hideRules: []hideRule{inAnyOrder, forCommand("hello", hideInts)}},
		{name: "administration", script: functionLoadCommand("a", "f", "return 1") + functionLoadCommand("b", "g", "return 2") + functionLoadCommand("b", "h", "return 2") +
			functionLoadCommand("c", "F", "return 1") + functionLoadCommand("A", "h", "return 1") + `
			function list
			function list libraryname a
			function list libraryname a withcode
			function list WITHCODE LibraryName [b]
			function list withcode withcode
			function list libraryname
			function list libraryname a libraryname b
			function list foo
			function delete none
			function delete a
			fcall f 0
			fcall g 0
			function delete
			function stats
			function flush x
			function flush sync x
			function flush
			function stats
			function flush async
			function flush SYNC
			function load
			function load x y
			function load replace
			function load replace replace x
			function foo
			function help x
			function kill
			multi
			` + functionLoadCommand("a", "f", "return 1") + `
			fcall f 0
			function list
			exec
			command getkeys fcall f 2 a b c
			`, hideRules: []hideRule{inAnyOrder}},
		{name: "registering late", script: `
			function load replace "#!lua name=a\nlocal r = redis.register_function r('f', function() return r('g', function() end) end)"
			fcall f 0
			function load replace "#!lua name=a\nlocal r = redis r.register_function('f', function() return r.register_function{function_name='g', callback=print} end)"
			fcall f 0
			function load replace "#!lua name=a\nlocal r = redis.register_function r('f', function() return r() end)"
			fcall f 0
			function load replace "#!lua name=a\nlocal r = redis r.register_function('f', function() return r.call('ping') end)"
			fcall f 0
			function load replace "#!lua name=a\nlocal log = redis.log redis.register_function('f', function() log(redis.LOG_DEBUG, 'x') return 1 end)"
			fcall f 0
			function load replace "#!lua name=a\nlocal c = redis.call"
			function list`},
		{name: "flags", script: `
			function load "#!lua name=a\nfor name, flags in ({x=1}).x and nil or function(s, k) return nil end do end"
			function load "#!lua name=ro\nredis.register_function{function_name='ro', callback=function(k) return redis.call('get', 'a') end, flags={'no-writes'}}"
			function load "#!lua name=row\nredis.register_function{function_name='row', callback=function(k) return redis.call('set', 'a', 'b') end, flags={'no-writes'}}"
			function load "#!lua name=stale\nredis.register_function{function_name='stale', callback=function(k) return redis.call('get', 'a') end, flags={'no-writes', 'allow-stale'}}"
			function load "#!lua name=oom\nredis.register_function{function_name='oom', callback=function(k) return redis.call('set', 'a', 'b') end, flags={'allow-oom'}}"
			function load "#!lua name=plain\nredis.register_function('plain', function(k) return redis.call('set', 'a', 'b') end)"
			` + callAll + `
			config set maxmemory 1
			` + callAll + `
			function load "#!lua name=late\nredis.register_function('late', function(k) end)"
			config set maxmemory 0
			replicaof 127.0.0.1 <nobody>
			` + callAll + `
			function delete ro
			config set replica-serve-stale-data no
			` + callAll},
		{name: "users", script: functionLoadCommand("a", "f", "return redis.call('set', 'a', 'b')") + `
			acl setuser u on >x ~b +fcall +function|list
			u| auth u x
			u| fcall f 0
			u| fcall f 1 a
			u| function flush
			u| function list
			`},
	})
}

const callAll = `
	fcall ro 0
	fcall_ro ro 0
	fcall row 0
	fcall_ro row 0
	fcall stale 0
	fcall_ro stale 0
	fcall oom 0
	fcall_ro oom 0
	fcall plain 0
	fcall_ro plain 0
`

// TestFunctionsPropagateLikeRedis compares what replicas get: libraries unchanged, and only the effects of functions.
func TestFunctionsPropagateLikeRedis(t *testing.T) {
	compareStreams(t, []compatCase{{name: "stream", script: functionLoadCommand("a", "f", "return redis.call('set', 'a', 'b')") + `
		fcall f 0
		function load x
		function load replace "#!lua name=a\nredis.register_function('g', function() return redis.call('incr', 'c') end)"
		fcall g 0
		function list
		function delete none
		function delete a
		select 3
		function flush
		function flush async
		`}})
}
