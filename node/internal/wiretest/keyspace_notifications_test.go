package wiretest

import (
	"fmt"
	"strings"
	"testing"
)

// notifyScript runs while every class of keyspace events is on: what reads, with a key that is missing, and what makes keys.
const notifyScript = `
	set s 1
	set s 2
	hset h f v
	get nokey
	mget nokey s nokey2
	object encoding nokey
	object refcount nokey
	object idletime nokey
	object freq nokey
	object encoding s
	memory usage nokey
	debug object nokey
	debug listpack nokey
	type nokey
	exists nokey s
	ttl nokey
	pexpiretime nokey
	touch nokey
	dump nokey
	watch nokey
	unwatch
	strlen nokey
	getrange nokey 0 1
	getbit nokey 1
	bitcount nokey
	bitfield_ro nokey get u8 0
	lcs nokey s
	pfcount nokey
	llen nokey
	lrange nokey 0 1
	lpos nokey a
	hget nokey f
	hgetall nokey
	hscan nokey 0
	scard nokey
	sinter nokey s2
	sintercard 1 nokey
	srandmember nokey
	zcard nokey
	zscore nokey a
	zrange nokey 0 1
	zunion 1 nokey
	zrandmember nokey
	geopos nokey a
	xlen nokey
	xrange nokey - +
	xread streams nokey 0
	xinfo stream nokey
	xpending nokey g
	sort nokey
	sort_ro nokey
	getdel nokey
	getex nokey
	getset new1 v
	append new2 v
	incr new3
	setrange new4 0 v
	lpop nokey
	spop nokey
	del nokey
	expire nokey 10
	persist nokey
	rename nokey x
	copy nokey x
	copy s new5
	rename s new6
	move new6 1
	eval "redis.call('get', KEYS[1]) return redis.call('set', KEYS[2], 1)" 2 nokey new7
	scan 0 type string count 100
	randomkey
	sunionstore new8 nokey
	bitop not new9 new1
	flushall
	randomkey`

// TestKeyspaceEventsLikeRedis compares the events that each command sends.
func TestKeyspaceEventsLikeRedis(t *testing.T) {
	for _, classes := range []string{"KEAnm", "KEAn", "EAm", "Kn", "Em"} {
		t.Run(classes, func(t *testing.T) {
			got := notifyEventsOf(t, testNode(t).Addr().String(), classes)
			sameAnswers(t, got, func() []exchange { return notifyEventsOf(t, redisPeer(t, t.TempDir()), classes) })
		})
	}
}

// notifyEventsOf runs notifyScript and returns the events of each command.
func notifyEventsOf(t *testing.T, addr, classes string) (log []exchange) {
	t.Helper()
	c, events := dialCompat(t, addr), dialCompat(t, addr)
	c.step(t, "config set notify-keyspace-events "+classes, nil)
	events.step(t, "psubscribe *", nil)
	for line := range strings.Lines(strings.TrimSpace(notifyScript)) {
		line = strings.TrimSpace(line)
		c.step(t, line, nil)
		c.step(t, "publish end x", nil)
		var sent strings.Builder
		for {
			r, err := readReply(events.r)
			if err != nil || len(r.items) != 4 {
				t.Fatalf("%s: got %v, %v; want a message of 4 items", line, r, err)
			}
			if r.items[2].text == "end" {
				break
			}
			fmt.Fprintf(&sent, "%s %s\n", r.items[2].text, r.items[3].text)
		}
		log = append(log, exchange{line, sent.String()})
	}
	return log
}
