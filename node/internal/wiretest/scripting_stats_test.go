package wiretest

import (
	"strings"
	"testing"
)

// TestFailedScriptsLikeRedis compares what is counted when a command of a script fails: for the command, for the script and for a
// transaction around it.
func TestFailedScriptsLikeRedis(t *testing.T) {
	var script strings.Builder
	script.WriteString(`
		set s v
		function load "#!lua name=l\nlocal function push(call) return function() return redis[call]('lpush', 's', 'x') end end redis.register_function('raises', push('call')) redis.register_function('returns', push('pcall')) redis.register_function('handles', function() redis.pcall('lpush', 's', 'x') return 1 end)"
	`)
	for line := range strings.Lines(`
		eval "redis.pcall('lpush','s','x') return 1" 0
		eval "return redis.pcall('lpush','s','x')" 0
		eval "return redis.call('lpush','s','x')" 0
		eval "local ok, e = pcall(redis.call,'lpush','s','x') return {e}" 0
		eval "local ok, e = pcall(redis.call,'lpush','s','x') error(e)" 0
		eval "redis.pcall('lpush','s','x') error('boom')" 0
		eval "redis.pcall('nosuch') redis.pcall('get') return 1" 0
		eval "return redis.pcall('nosuch')" 0
		eval "return {redis.pcall('lpush','s','x'), redis.pcall('get','s'), redis.pcall('lpush','s','x')}" 0
		eval "return {redis.pcall('lpush','s','x'), {err='MY x'}, {{err='boom'}}}" 0
		eval "return redis.error_reply('MY x')" 0
		eval "return {err='boom'}" 0
		eval "return {err='aaaaaaaaaaaaaaaaaaaaaaaaaaaaaa b'}" 0
		eval "return {err='aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa b'}" 0
		eval_ro "redis.pcall('set','a','b') return 1" 0
		fcall raises 0
		fcall returns 0
		fcall handles 0
	`) {
		if line = strings.TrimSpace(line); line != "" {
			script.WriteString("config resetstat\n" + line + "\nmulti\n" + line + "\n" + line + "\nexec\ninfo commandstats\ninfo errorstats\ninfo stats\n")
		}
	}
	compare(t, []compatCase{{name: "counted", script: script.String(), hideRules: []hideRule{
		forCommand("info commandstats", hideMatch(`usec=[0-9]+,usec_per_call=[0-9.]+`, "usec")), forCommand("info commandstats", sortLines),
		forCommand("info stats", func(_ []string, r *reply) { r.text = keepLines(r.text, "total_error_replies") }),
	}}})
}
