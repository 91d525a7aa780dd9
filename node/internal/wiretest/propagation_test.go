package wiretest

import (
	"slices"
	"strings"
	"testing"

	"redislab/node/redis/rdb"
	"redislab/node/testkit/recording"
)

// everyWriteScript runs every command that writes, with data that it can change.
const everyWriteScript = `
	set s 1
	append s 0
	incr s
	incrby s 5
	incrbyfloat s 0.5
	set n 7 keepttl
	decr n
	decrby n 2
	setnx new 1
	setrange s 1 abc
	setbit bits 7 1
	bitfield bits set u8 8 5 incrby u4 0 1
	bitop not inverted bits
	mset a 1 b 2
	msetnx c 3 d 4
	getset a 2
	getdel b
	setex e 10000 v
	psetex p 10000000 v
	set x v ex 10000
	getex c ex 10000
	getex c persist
	expire a 10000
	pexpire s 20000000
	persist a
	expireat a 4000000000
	pexpireat s 4000000000000
	expire d -1
	copy a a2
	rename a2 a3
	renamenx a3 a4
	move a4 1
	del n none
	unlink new bits
	rpush l 1 2 3 4 5 6 7 8 9
	lpush l 0
	lpushx l -1
	rpushx l 10
	linsert l before 5 4.5
	lset l 0 first
	lrem l 1 4.5
	ltrim l 0 9
	lpop l
	lpop l 2
	rpop l
	lmove l m left right
	rpoplpush l m
	blmove l m left left 0
	brpoplpush l m 0
	lmpop 1 l left count 2
	blmpop 0 1 m left
	blpop m 0
	brpop m 0
	hset h f 1 g 2
	hmset h i 3
	hsetnx h j 4
	hincrby h f 2
	hincrbyfloat h g 0.25
	hdel h i none
	sadd one 1
	sadd t 1 2 3
	smove t u 2
	srem t 3
	sdiffstore v t u
	sinterstore v t t
	sunionstore v t u
	spop one
	sort v by nosort store sorted
	sort t desc store sorted
	zadd z 1 a 2 b 3 c 4 d 5 e 6 f 7 g 8 h 9 i
	zadd z incr 2 a
	zincrby z 0.5 b
	zrem z c
	zdiffstore y 2 z none
	zinterstore y 2 z z
	zunionstore y 2 z z weights 1 2
	zrangestore y z 0 3
	zmpop 1 y min
	bzmpop 0 1 y max count 2
	zpopmin z
	zpopmax z 1
	bzpopmin z 0
	bzpopmax z 0
	zremrangebyrank z 0 0
	zremrangebyscore z 6 6
	zremrangebylex y - +
	geoadd geo 13.361389 38.115556 Palermo 15.087269 37.502669 Catania
	geosearchstore near geo fromlonlat 15 37 byradius 200 km
	georadius geo 15 37 200 km store near
	georadiusbymember geo Palermo 10 km storedist near
	pfadd hll a b c
	pfadd other d
	pfmerge all hll other
	pfdebug todense all
	pfcount hll
	xadd x1 1-1 f v
	xadd x1 2-1 f v
	xadd x1 3-1 f v
	xgroup create x1 g 0
	xgroup createconsumer x1 g idle
	xreadgroup group g c count 2 streams x1 >
	xclaim x1 g d 0 1-1
	xautoclaim x1 g e 0 0
	xack x1 g 1-1
	xgroup setid x1 g 1-1
	xgroup delconsumer x1 g e
	xgroup destroy x1 g
	xdel x1 1-1
	xtrim x1 maxlen 1
	xsetid x1 9-9
	function load "#!lua name=lib\nredis.register_function('f', function(keys) return redis.call('set', keys[1], 'f') end)"
	fcall f 1 k
	function delete lib
	function flush
	swapdb 0 1
	select 1
	flushdb
	flushall
	`

// notInStreams lists the commands that write but are missing in everyWriteScript.
var notInStreams = map[string]string{"migrate": "needs another server: see TestMigratePropagatesLikeRedis"}

// TestEveryWriteLikeRedis compares the reply of each command that writes, the data afterwards, and what replicas get.
func TestEveryWriteLikeRedis(t *testing.T) {
	script := restoreCommands() + everyWriteScript
	t.Run("names", func(t *testing.T) {
		names := recording.Open(t).List("COMMAND LIST FILTERBY ACLCAT write", func() []string {
			reply := testClient(t, redisPeer(t, t.TempDir())).Do(t.Context(), "COMMAND", "LIST", "FILTERBY", "ACLCAT", "write")
			names, err := reply.StringSlice()
			if err != nil {
				t.Fatal(err)
			}
			slices.Sort(names)
			return names
		})
		for _, name := range names {
			sent := strings.Contains(script, "\n\t"+strings.ReplaceAll(name, "|", " ")+" ") || strings.Contains(script, "\n\t"+strings.ReplaceAll(name, "|", " ")+"\n")
			if why := notInStreams[name]; sent == (why != "") {
				t.Errorf("%s: sent %t, %q; want each command either sent or listed in notInStreams", name, sent, why)
			}
		}
	})
	compareStreams(t, []compatCase{{name: "stream", script: script}})
	compare(t, []compatCase{{name: "replies and data", script: strings.ReplaceAll(script, "\n", "\ndebug digest\n"), args: []string{"--enable-debug-command", "yes"}}})
}

// TestMigratePropagatesLikeRedis moves keys to one of our nodes.
func TestMigratePropagatesLikeRedis(t *testing.T) {
	_, port := hostPort(t, testNode(t).Addr().String())
	migrate := "\nmigrate 127.0.0.1 " + port
	compareStreams(t, []compatCase{{name: "stream", script: "mset a 1 b 2 c 3 d 4" +
		migrate + " a 0 10000 copy replace" + migrate + " b 0 10000 replace" + migrate + ` "" 0 10000 replace keys none c d`}})
}

// restoreCommands returns the commands that need a payload from DUMP.
func restoreCommands() string {
	value := quotedCommand([]string{string(rdb.AppendDumpFooter([]byte("\x00\x01v"), 0))})
	functions := quotedCommand([]string{functionDumpPayload(libraryText("restored", "r", "return 1"))})
	return "\n\trestore k 0 " + value + "\n\trestore k 10000000 " + value + " replace\n\trestore-asking k2 0 " + value +
		"\n\tfunction restore " + functions
}
