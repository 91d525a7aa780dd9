package wiretest

import (
	"testing"

	"redislab/node/redis/version"
	"redislab/node/testkit/recording"
)

func TestFieldsExpireLikeRedis(t *testing.T) {
	const expired = "hset h a 1 b 2\nhpexpire h 1 fields 1 a\ndebug sleep 0.003\n"
	c := compatCase{args: []string{"--notify-keyspace-events", "Ehg"}, script: laterValues + expiringFields + `
		debug digest
		debug set-active-expire 0
		debug reload
		hpexpiretime {k}large fields 3 a b c
		swapdb 0 1
		info keyspace
		flushall
		` + expired + `
		debug digest
		client pause 100000 write
		hget h a
		hlen h
		client unpause
		w| watch h
		t| hello 3
		t| client tracking on
		t| hlen h
		hget h a
		t| < 1
		w| multi
		w| exec
		` + expired + `
		hpexpire h 1 fields 1 b
		debug sleep 0.003
		s| psubscribe __keyevent*
		debug set-active-expire 1
		s| < 2
		exists h
		function dump
	`, hideRules: []hideRule{forCommand("hello", func(_ []string, r *reply) { r.items = nil })}}
	c.compareWith(t, version.Redis74, recording.OpenOf(t, version.Redis74))
}

func TestExpiringFieldsAreReplicated(t *testing.T) {
	const v = version.Redis74
	forEachServerPair(t, v, func(t *testing.T, from, to serverStarter) {
		master, replica := from(t, v, t.TempDir(), "--appendonly", "yes"), to(t, v, t.TempDir(), "--hz", "500")
		m, r := testClient(t, master), testClient(t, replica)
		fillVersionValues(t, v, master)
		runScriptOnOneLine(t, master, "debug set-active-expire 0\nhset early a 1 b 2\nhpexpire early 1 fields 1 a")
		replicaOf(t, r, master)
		awaitInSync(t, m, r)
		runScriptOnOneLine(t, master, "hset late a 1\nhpexpire late 1 fields 1 a\nhexpire {k}large 9000 nx fields 2 a c\ndebug sleep 0.003")
		awaitInSync(t, m, r)
		if got := runScriptOnOneLine(t, replica, "hexists early a\nhexists late a\nhlen early\nhlen late"); got != ": 0 : 0 : 2 : 1" {
			t.Errorf("before the master deletes the fields, the replica replies %s; want %q", got, ": 0 : 0 : 2 : 1")
		}
		runScriptOnOneLine(t, master, "debug set-active-expire 1")
		awaitInfo(t, master, "keyspace", "db0", "keys=7,expires=0,avg_ttl=0,subexpiry=2")
		awaitInSync(t, m, r)
		want := laterData(t, v, replica)
		runScriptOnOneLine(t, master, "debug set-active-expire 0\ndebug loadaof")
		if got := laterData(t, v, master); got != want {
			t.Errorf("the master's append-only file has\n%s, and the replica\n%s", got, want)
		}
	})
}
