package wiretest

import (
	"strings"
	"testing"

	"redislab/node/redis/version"
	"redislab/node/testkit/recording"
)

func TestDatabaseRulesLikeValkey(t *testing.T) {
	var rules strings.Builder
	for _, rule := range []string{
		"db=3,1,1", "db=3 DB=2", "db=01,+2,-0", "db=2147483647", "resetdbs", "db=1 ALLDBS", "db=1 reset",
		"db=", "db=1,", "db=x", "db=-1", "db=2147483648", "db", "(db=1 +get) (+set) (resetdbs)",
	} {
		rules.WriteString("acl setuser u reset " + rule + "\nacl list\n")
	}
	scripts := map[string]string{
		"rules": rules.String() + "acl getuser u",
		"commands": `
			acl setuser u on nopass ~* &* +@all db=1,2
			b| auth u x
			b| ping
			b| spublish c x
			b| get k
			b| dbsize
			b| object encoding k
			b| eval "return 1" 0
			b| select 3
			b| select 99
			b| select 1
			b| set k v
			b| copy k l db 3
			b| copy k l db 2
			b| move k 3
			b| move k 2
			b| swapdb 1 3
			b| swapdb 1 2
			b| flushall
			b| flushdb
			b| eval "return redis.call('select', 0)" 0
			b| eval "return {redis.acl_check_cmd('get', 'k'), redis.acl_check_cmd('select', '0')}" 0
			acl log
			acl dryrun u get k
			acl dryrun u swapdb 3 1
			acl setuser u db=0,1,2,3,4,5,6,7,8,9,10,11,12,13,14,15
			b| flushall`,
		"selectors and transactions": `
			acl setuser u on nopass ~* +@all db=1 (~a* +get +select db=0)
			b| auth u x
			b| get a
			b| get b
			b| set a 1
			b| multi
			b| get a
			b| select 1
			b| set a 1
			b| exec
			b| eval "redis.call('select', 0) return redis.call('set', 'a', 1)" 0
			b| multi
			b| select 0
			b| set a 1
			b| exec
			b| multi
			b| set a 2
			b| select 0
			acl setuser u clearselectors db=0
			b| exec`,
	}
	for name, script := range scripts {
		t.Run(name, func(t *testing.T) {
			c := compatCase{script: script, hideRules: hideACLRuleOrder()}
			c.compareWith(t, version.Valkey91, recording.OpenOf(t, version.Valkey91))
		})
	}
}

// Valkey 9.1.0 allows these commands, although each uses a forbidden database.
func TestMoveAndCopyNeedBothDatabases(t *testing.T) {
	for _, commands := range []string{
		"move k 1", "copy k l", "copy k l db 1", "select 1\ncopy k l replace db 0", "select 1\ncopy k l db 1 db 0",
	} {
		c := compatCase{script: "acl setuser default db=1\n" + commands}
		replies := c.runScript(t, startNodeOfVersion(t, version.Valkey91, t.TempDir()).Addr().String())
		got := replies[len(replies)-1].text
		if !strings.Contains(got, "NOPERM") {
			t.Errorf("%q: got %q, want NOPERM", commands, got)
		}
	}
}
