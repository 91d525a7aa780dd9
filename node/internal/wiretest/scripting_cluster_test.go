package wiretest

import (
	"fmt"
	"strings"
	"testing"
)

// TestScriptsGoToTheMaster compares who runs a script with keys: one that may write is sent to the master, whatever READONLY
// says, and is refused where only reads are served.
func TestScriptsGoToTheMaster(t *testing.T) {
	t.Parallel()
	for _, c := range []pairCase{
		{name: "replica", script: scriptLibrary + becomeReplicaScript + "A| " + strings.TrimSpace(scriptLoad) + "\n" + scriptsOnReplica()},
		{name: "down", args: []string{"--cluster-allow-reads-when-down", "yes"}, script: scriptLibrary + scriptLoad + `
			cluster delslots 3443
			until cluster info ~ cluster_state:fail
			` + strings.Join(scriptsWithKeys, "\n")},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			c.compare(t)
		})
	}
}

const scriptLibrary = `
	function load "#!lua name=l\nredis.register_function('any', function(k) return redis.call('get', k[1]) end) redis.register_function{function_name='reads', callback=function(k) return redis.call('get', k[1]) end, flags={'no-writes'}}"
`

const scriptLoad = `
	script load "#!lua\nreturn redis.call('get', KEYS[1])"
`

// scriptsWithKeys are scripts that write, only read, or do not say which.
var scriptsWithKeys = []string{
	`eval "return redis.call('set', KEYS[1], 'x')" 1 b`,
	`eval "return redis.call('get', KEYS[1])" 1 b`,
	`eval_ro "return redis.call('set', KEYS[1], 'x')" 1 b`,
	`eval "#!lua\nreturn redis.call('set', KEYS[1], 'x')" 1 b`,
	`eval "#!lua\nreturn 1" 0`,
	`eval_ro "#!lua\nreturn 1" 1 b`,
	`eval "#!lua flags=no-writes\nreturn redis.call('get', KEYS[1])" 1 b`,
	`evalsha c6f6d07ae057879e18c39f3c2bffc90c0327aedf 1 b`,
	`fcall any 1 b`,
	`fcall reads 1 b`,
	`fcall_ro any 1 b`,
	`fcall nosuch 1 b`,
}

const becomeReplicaScript = `
	set b 1
	cluster bumpepoch
	A| cluster delslotsrange 8192 16383
	multi
	cluster delslotsrange 8192 16383
	cluster addslotsrange 8192 16383
	exec
	until B| cluster nodes ~ 0-16383
	A| cluster replicate $1
	until A| info replication ~ master_link_status:up
	until A| cluster info ~ cluster_state:ok
`

// scriptsOnReplica asks the replica, alone and in transactions, with READONLY and without.
func scriptsOnReplica() string {
	var b strings.Builder
	for _, mode := range []string{"readwrite", "readonly"} {
		fmt.Fprintf(&b, "A| %s\n", mode)
		for _, line := range scriptsWithKeys {
			fmt.Fprintf(&b, "A| %s\nA| multi\nA| %s\nA| get b\nA| exec\n", line, line)
		}
	}
	return b.String()
}
