package wiretest

import "testing"

// TestLaterCommandsAreUnknown sends what came after 7.0 to each version: programs try it to find out what they talk to.
func TestLaterCommandsAreUnknown(t *testing.T) {
	compare(t, []compatCase{{name: "later", args: []string{"--enable-debug-command", "yes"}, script: `
		client no-touch on
		client setinfo lib-name x
		client capa redirect
		client kill maxage 10
		client kill skipme yes maxage 10
		client list not-type normal
		cluster myshardid
		cluster slot-stats slotsrange 0 1
		waitaof 0 0 0
		hexpire h 10 fields 1 f
		httl h fields 1 f
		hgetex h fields 1 f
		hsetex h fields 1 f v
		hscan h 0 novalues
		zrank z m withscore
		zrevrank z m withscore
		spop s 1 2
		set k v ifeq x
		get k ex 1
		xreadgroup group g c count 1 min-idle-time 1 streams s >
		xackdel s g ids 1 1-1
		xdelex s ids 1 1-1
		vadd v values 1 1 x
		json.get k
		object later k
		config set proto-max 1
		config get latency-tracking-x
		expire k 10 later
		bitop diff a b c
		lcs a b later
		acl setuser u %r~a
		shutdown later
		info nosuch keysizes
	`}})
}
