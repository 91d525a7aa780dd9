package wiretest

import (
	"testing"
)

// TestCommandStatsLikeRedis compares the statistics about calls that fail, are refused or wait.
func TestCommandStatsLikeRedis(t *testing.T) {
	stats := []hideRule{
		forCommand("slowlog get", hideUnusedPort),
		forCommand("info", hideMatch(`usec=[0-9]+,usec_per_call=[0-9.]+`, "usec")), forCommand("info commandstats", sortLines),
		forCommand("info latencystats", hideMatch(`(p[0-9.]+)=[0-9.]+`, "$1=N")), forCommand("info latencystats", sortLines),
		forCommand("info stats", func(_ []string, r *reply) {
			r.text = keepLines(r.text, "total_commands_processed", "total_error_replies", "unexpected_error_replies")
		}),
		forCommand("slowlog get", func(_ []string, r *reply) {
			for _, entry := range r.items {
				entry.items = entry.items[3:4] // only the command and its arguments
			}
		}),
	}
	const look = `
			info commandstats
			info errorstats
			info stats
	`
	compare(t, []compatCase{
		{name: "failed and refused", hideRules: stats, script: `
			set s v
			config resetstat
			lpush s a
			get
			get a b
			client list x y
			config foo
			xgroup create
			nosuch
			multi
			get
			exec
			multi
			lpush s a
			config set x y
			exec
			exec
			discard
			multi
			multi
			watch a
			discard
			set a b ex x
			restore a 0 x
			select 99
			! "PING \"x\r\n"
			< 1
			b| > client reply skip
			b| > lpush s a
			b| ping
			b| ` + look},
		{name: "refused by gates", hideRules: stats, script: `
			set s v
			config resetstat
			config set maxmemory 1
			set a b
			get s
			multi
			set a b
			exec
			config set maxmemory 0
			config set min-replicas-to-write 1
			set a b
			multi
			set a b
			exec
			config set min-replicas-to-write 0
			acl setuser u on nopass +get +multi +exec ~a*
			b| auth u x
			b| set a b
			b| get b
			b| get a
			b| multi
			b| get b
			b| exec
			b| auth u y z
			replicaof 127.0.0.1 <nobody>
			set a b
			config set replica-serve-stale-data no
			get a
			` + look},
		{name: "waiting", args: []string{"--slowlog-log-slower-than", "0"}, hideRules: stats, script: `
			set s v
			config resetstat
			slowlog reset
			blpop s 0
			blpop q 0.01
			wait 1 1
			client setname a
			# The PONG shows that b is blocked. Polling with INFO would change the counts.
			b| ! "ping\r\nblpop q 0\r\n"
			b| < 1
			info commandstats
			info latencystats
			slowlog get 100
			rpush q x
			b| < 1
			info commandstats
			info latencystats
			slowlog get 100
			b| ! "ping\r\nblmove q s left left 0\r\n"
			b| < 1
			rpush q x
			b| < 1
			b| ! "ping\r\nbrpop r 0\r\n"
			b| < 1
			replicaof 127.0.0.1 <nobody>
			b| < 1
			slowlog get 100
			info latencystats` + look},
		{name: "a wait that is ended", hideRules: stats, script: `
			config resetstat
			b| ! "ping\r\nblpop q 0\r\n"
			b| < 1
			client kill type normal skipme yes
			b| < 1
			` + look},
		{name: "percentiles", hideRules: stats, script: `
			config resetstat
			get a
			config set latency-tracking-info-percentiles "50 99 100"
			info latencystats
			config set latency-tracking no
			get a
			info latencystats
			config set latency-tracking yes
			config set latency-tracking-info-percentiles ""
			info latencystats
		`},
	})
}
