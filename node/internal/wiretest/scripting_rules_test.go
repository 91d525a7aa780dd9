package wiretest

import (
	"strings"
	"testing"
)

// TestScriptRulesLikeRedis asks what scripts may do when users, memory, replicas or the role of the node limit them.
func TestScriptRulesLikeRedis(t *testing.T) {
	compare(t, []compatCase{
		{name: "users", script: `
			config resetstat
			acl setuser u on >x ~a* %R~r* &ch1 +@all -set -acl
			u| auth u x
			u| eval "return redis.call('set','a','b')" 0
			u| eval "return redis.call('get','b')" 0
			u| eval "return redis.call('get','r1')" 0
			u| eval "return redis.call('append','r1','x')" 0
			u| eval "return redis.call('publish','ch2','x')" 0
			u| eval "return redis.call('publish','ch1','x')" 0
			u| eval "return redis.pcall('acl','whoami')" 0
			u| eval "return redis.call('get',KEYS[1])" 1 b
			u| eval "return {redis.acl_check_cmd('get','b'), redis.acl_check_cmd('get','a'), redis.acl_check_cmd('set','a','b'), redis.acl_check_cmd('publish','ch2','x')}" 0
			info errorstats
			`},
		{name: "a replica without its master", script: `
			config resetstat
			set a 1
			replicaof 127.0.0.1 <nobody>
			` + withAndWithoutRO(`
			"return redis.call('get','a')"
			"return redis.call('set','a','b')"
			"#!lua\nreturn 1"
			"#!lua flags=no-writes\nreturn redis.call('get','a')"
			"#!lua flags=allow-stale\nreturn 1"
			"#!lua flags=allow-stale,no-writes\nreturn redis.call('get','a')"`) + `
			config set replica-serve-stale-data no
			` + withAndWithoutRO(`
			"return redis.call('get','a')"
			"return redis.call('set','a','b')"
			"#!lua\nreturn 1"
			"#!lua flags=no-writes\nreturn redis.call('get','a')"
			"#!lua flags=allow-stale\nreturn 1"
			"#!lua flags=allow-stale,no-writes\nreturn redis.call('get','a')"
			"#!lua flags=allow-stale,no-writes\nreturn redis.call('ping')"
			"#!lua flags=allow-stale,no-writes\nreturn 1"`) + `
			script load "return 5"
			info errorstats`},
		{name: "too few replicas", args: []string{"--min-replicas-to-write", "1"}, script: withAndWithoutRO(`
			"return redis.call('get','a')"
			"return redis.call('set','a','b')"
			"#!lua\nreturn 1"
			"#!lua flags=no-writes\nreturn redis.call('get','a')"`)},
		{name: "no memory left", args: []string{"--maxmemory", "1"}, script: withAndWithoutRO(`
			"return redis.call('get','a')"
			"return redis.call('set','a','b')"
			"return redis.call('del','a','b')"
			"redis.call('del','a') return redis.call('set','a','b')"
			"#!lua\nreturn 1"
			"#!lua flags=no-writes\nreturn redis.call('get','a')"
			"#!lua flags=allow-oom\nreturn redis.call('set','a','b')"`)},
	})
}

// withAndWithoutRO sends each script by EVAL and by EVAL_RO.
func withAndWithoutRO(scripts string) (lines string) {
	for _, form := range []string{"eval ", "eval_ro "} {
		for script := range strings.Lines(scripts) {
			if script = strings.TrimSpace(script); script != "" {
				lines += form + script + " 0\n"
			}
		}
	}
	return lines
}

// TestScriptsInAClusterLikeRedis has scripts ask for keys that are elsewhere, or in other slots than those before.
func TestScriptsInAClusterLikeRedis(t *testing.T) {
	// The slots of a, b, c, d are 15495, 3300, 7365 and 11298: b and c are the first node's.
	c := pairCase{name: "keys", script: `
		eval "return redis.call('get','b')" 0
		eval "return redis.call('get','a')" 0
		eval "return redis.call('mget','b','c')" 0
		eval "redis.call('get','b') return redis.call('get','c')" 0
		eval "return redis.call('get','c')" 1 b
		eval "return 1" 2 c b
		eval "return 1" 1 a
		eval "#!lua\nreturn redis.call('get','c')" 1 b
		eval "#!lua\nredis.call('get','b') return redis.call('get','c')" 0
		eval "#!lua flags=allow-cross-slot-keys\nredis.call('get','b') return redis.call('get','c')" 0
		eval "#!lua flags=allow-cross-slot-keys\nreturn redis.call('mget','b','c')" 0
		eval "#!lua flags=no-cluster\nreturn 1" 0
		eval "#!lua\nredis.call('get','b') return redis.call('ping')" 0
		function load "#!lua name=l1\nredis.register_function('gets', function(keys, args) for _, k in ipairs(args) do redis.call('get', k) end return 1 end)"
		function load "#!lua name=l2\nredis.register_function{function_name='crosses', callback=function(keys, args) for _, k in ipairs(args) do redis.call('get', k) end return 1 end, flags={'allow-cross-slot-keys'}}"
		function load "#!lua name=l3\nredis.register_function{function_name='alone', callback=function(keys, args) return 1 end, flags={'no-cluster'}}"
		fcall gets 0 b
		fcall gets 0 a
		fcall gets 0 b c
		fcall gets 1 b c
		fcall gets 1 a
		fcall gets 2 b c
		fcall crosses 0 b c
		fcall alone 0
		`}
	c.compare(t)
}
