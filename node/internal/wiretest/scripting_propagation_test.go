package wiretest

import "testing"

// TestScriptsPropagateLikeRedis compares what replicas get of scripts: the commands, never the script.
func TestScriptsPropagateLikeRedis(t *testing.T) {
	compareStreams(t, []compatCase{
		{name: "effects", script: `
			eval "return redis.call('set',KEYS[1],ARGV[1])" 1 a b
			eval "redis.call('set','a',1) redis.call('incr','a') return redis.call('get','a')" 0
			eval "return redis.call('get','a')" 0
			eval "redis.call('del','nokey') return 1" 0
			eval "redis.call('set','x',0.1) redis.call('set','x',1e20) redis.call('set','x',12)" 0
			eval "redis.call('incr','a') error('x')" 0
			eval "redis.call('incr','a') redis.call('lpush','a','x')" 0
			eval "redis.call('set','t','v','exat',4000000000) redis.call('expireat','t',5000000000)" 0
			eval "redis.call('publish','c','m')" 0
			eval "redis.call('set','b',1) redis.call('publish','c','m')" 0
			eval "redis.call('sadd','s','1') redis.call('spop','s')" 0
			eval "redis.call('select',3) redis.call('set','in3',1)" 0
			set in0 1
			select 4
			eval "redis.call('set','in4',1) redis.call('select',5) redis.call('set','in5',1)" 0
			set in4 2
			script load "return 1"
			script flush
			`, hideRules: []hideRule{}},
		{name: "in a transaction", script: `
			multi
			set a 1
			eval "redis.call('set','b',1) redis.call('set','c',1)" 0
			evalsha 0123456789012345678901234567890123456789 0
			set d 1
			exec
			multi
			eval "return redis.call('set','b',1)" 0
			exec
			multi
			eval "return 1" 0
			exec
			`},
		{name: "who gets it", args: []string{"--appendonly", "yes"}, script: `
			eval "redis.set_repl(redis.REPL_NONE) redis.call('set','a',1) redis.set_repl(redis.REPL_ALL) redis.call('set','b',1)" 0
			eval "redis.set_repl(redis.REPL_AOF) redis.call('set','a',1) redis.set_repl(redis.REPL_REPLICA) redis.call('set','b',1)" 0
			eval "redis.call('set','c',1) redis.set_repl(redis.REPL_REPLICA) redis.call('set','d',1)" 0
			eval "redis.set_repl(redis.REPL_AOF) redis.call('publish','a','b')" 0
			eval "return redis.call('set','last',1)" 0
			`},
		{name: "keys whose time is over", script: `
			debug set-active-expire 0
			set a 1 pxat 1
			set b 1 pxat 1
			eval "return redis.call('get','a')" 0
			eval "redis.call('set','c',1) return redis.call('get','b')" 0
			`},
		{name: "waiting for a script", script: `
			> blpop q 0
			blocked 1
			b| eval "redis.call('rpush','q',1,2) return redis.call('llen','q')" 0
			< 1
			`},
	})
}

// TestScriptsAreSeenLikeRedis compares what others see of scripts: monitors, clients with a cache, the slow log.
func TestScriptsAreSeenLikeRedis(t *testing.T) {
	hideTime := hideMatch(`^\d+\.\d+ `, "")
	hideAddr := hideMatch(`127\.0\.0\.1:\d+`, "ADDR")
	compare(t, []compatCase{
		{name: "monitor", hideRules: []hideRule{hideTime, hideAddr}, script: `
			m| monitor
			eval "redis.call('set','a','b') return redis.call('get','a')" 0
			m| < 3
			multi
			eval "return redis.call('get','a')" 0
			exec
			m| < 4
			eval_ro "return redis.pcall('nope')" 0
			script load "return 1"
			evalsha e0e1f9fabfc9d4800c877a703b823ac0578ff8db 0
			m| < 3
			`},
		{name: "slow log", args: []string{"--slowlog-log-slower-than", "0"}, hideRules: []hideRule{hideAddr, forCommand("slowlog get", hideInts)}, script: `
			client setname me
			eval "redis.call('set','a','b') return redis.call('get','a')" 0
			slowlog get 4
			`},
		{name: "statistics", script: `
			config resetstat
			eval "return redis.pcall('get')" 0
			eval "return redis.call('get')" 0
			eval "redis.call('set','s','x') return redis.pcall('incr','s')" 0
			eval "return redis.call('incr','s')" 0
			eval "redis.pcall('incr','s') return {err='MY error'}" 0
			eval "redis.pcall('incr','s') return redis.error_reply('OTHER error')" 0
			eval "return nope" 0
			eval "return +" 0
			evalsha x 0
			multi
			eval "return redis.call('incr','s')" 0
			exec
			info errorstats
			`},
		{name: "memory", hideRules: []hideRule{hideMatch(`(?s).*(number_of_cached_scripts:\d+).*(used_memory_scripts_eval:\d+)?.*`, "$1 $2")}, script: `
			script load "return 1"
			eval "return 2" 0
			eval "return 2" 0
			eval "return +" 0
			info memory
			script flush
			info memory
			`},
	})
	compareWithOldest(t, []compatCase{
		{name: "caching", hideRules: []hideRule{forCommand("hello", hideInts)}, script: `
			hello 3
			client tracking on
			eval "return redis.call('get','a')" 0
			b| set a 1
			eval "return redis.call('get','a')" 2 k l
			b| set a 2
			b| set l 1
			< 1
			eval_ro "return 1" 1 k
			b| set k 1
			< 1
			multi
			eval "redis.call('set','a',2) return redis.call('get','a')" 1 a
			exec
			b| set a 1
			< 1
			ping
			`},
	})
}
