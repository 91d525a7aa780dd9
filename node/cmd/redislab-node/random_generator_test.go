//go:build unix

package main

import (
	"fmt"
	"strings"
)

// templateGenerator writes commands that usually find something to work on. The commands of an author are odder.
type templateGenerator struct {
	*commandGenerator
	streamEntryCount int // number of entries added to streams so far
}

// templatesByType are its commands, by type. A word in angle brackets stands for one of several words, a lower-case letter for a key of a type.
var templatesByType = strings.FieldsFunc(`
SET <k> <v>|SET <k> <v> <set>|SET <k> <v> <set> GET|SET <k> <n>|GET <k>|GETSET <k> <v>|GETDEL <k>|GETEX <k> <life>|GETEX <k>|SETNX <k> <v>|SETEX <k> 100000000 <v>|PSETEX <k> 100000000000 <v>
MGET <k> <k> <any>|MSET <k> <v> <k> <n>|MSETNX <k> <v> <k> <v>|APPEND <k> <v>|STRLEN <k>|SETRANGE <k> <i> <v>|GETRANGE <k> <i> <i>|SUBSTR <k> <i> <i>|LCS <k> <k>|LCS <k> <k> LEN|LCS <k> <k> IDX MINMATCHLEN 2 WITHMATCHLEN
SET <c> <n>|INCR <c>|DECR <c>|INCRBY <c> <n>|DECRBY <c> <n>|INCRBYFLOAT <c> <f>|GET <c>|OBJECT ENCODING <c>
SETBIT <b> <o> <bit>|SETBIT <b> <o> 1|GETBIT <b> <o>|BITCOUNT <b>|BITCOUNT <b> <i> <i>|BITCOUNT <b> <i> <i> BIT|BITPOS <b> <bit>|BITPOS <b> <bit> <i>|BITPOS <b> <bit> <i> <i>|BITPOS <b> <bit> <i> <i> BIT
BITOP <bop> <b> <b> <b>|BITOP NOT <b> <b>|BITFIELD <b> SET <ty> <o> <n> GET <ty> <o>|BITFIELD <b> OVERFLOW <ov> INCRBY <ty> #<bit> <n> INCRBY <ty> <o> <n>|BITFIELD_RO <b> GET <ty> <o>|GET <b>
RPUSH <l> <m> <m> <m>|LPUSH <l> <m> <m>|RPUSH <l> <n> <n>|LPUSHX <l> <m>|RPUSHX <l> <m>|LPOP <l>|RPOP <l>|LPOP <l> 2|RPOP <l> 3|LLEN <l>|LINDEX <l> <i>|LSET <l> <i> <m>|LRANGE <l> 0 -1|LRANGE <l> <i> <i>|LTRIM <l> 1 30|LREM <l> <i> <m>
LINSERT <l> <side> <m> <m>|LPOS <l> <m>|LPOS <l> <m> RANK -1 COUNT 2|LPOS <l> <m> COUNT 0 MAXLEN 5|LMOVE <l> <l> <end> <end>|RPOPLPUSH <l> <l>|LMPOP 2 <l> <l> <end> COUNT 2|BLPOP <l> <l> 0|BRPOP <l> 0|BLMOVE <l> <l> <end> <end> 0|BRPOPLPUSH <l> <l> 0|BLMPOP 0 2 <l> <l> <end>
HSET <h> <m> <m> <m> <n>|HSET <h> <m> <n>|HMSET <h> <m> <m>|HSETNX <h> <m> <m>|HGET <h> <m>|HMGET <h> <m> <m>|HDEL <h> <m>|HINCRBY <h> n <n>|HINCRBYFLOAT <h> n <f>|HSTRLEN <h> <m>|HEXISTS <h> <m>|HLEN <h>|HGETALL <h>|HKEYS <h>|HVALS <h>|HSCAN <h> 0 COUNT 1000
SADD <s> <n> <n>|SADD <s> <m> <m> <n>|SREM <s> <m> <n>|SMOVE <s> <s> <m>|SISMEMBER <s> <m>|SMISMEMBER <s> <m> <n>|SCARD <s>|SMEMBERS <s>|SINTER <s> <s>|SUNION <s> <s>|SDIFF <s> <s> <s>|SINTERSTORE <s> <s> <s>|SUNIONSTORE <s> <s> <s>|SDIFFSTORE <s> <s> <s>
SINTERCARD 2 <s> <s>|SINTERCARD 2 <s> <s> LIMIT 2|SPOP <s> 1000
ZADD <z> <f> <m> <f> <m>|ZADD <z> <f> <m> <f> <m> <f> <m>|ZADD <z> <zo> <f> <m> <f> <m>|ZADD <z> <zo> CH <f> <m>|ZADD <z> <zo> INCR <f> <m>|ZINCRBY <z> <f> <m>|ZREM <z> <m>|ZCARD <z>|ZSCORE <z> <m>|ZMSCORE <z> <m> <m>|ZRANK <z> <m>|ZREVRANK <z> <m>
ZRANGE <z> <i> <i>|ZRANGE <z> 0 -1 WITHSCORES|ZRANGE <z> <i> <i> REV WITHSCORES|ZRANGE <z> <min> <max> BYSCORE LIMIT <page> WITHSCORES|ZRANGE <z> <max> <min> BYSCORE REV|ZRANGEBYSCORE <z> <min> <max> WITHSCORES|ZRANGEBYSCORE <z> <min> <max> LIMIT <page>|ZREVRANGEBYSCORE <z> <max> <min>
ZREVRANGE <z> <i> <i> WITHSCORES|ZCOUNT <z> <min> <max>|ZPOPMIN <z>|ZPOPMAX <z> 2|ZMPOP 2 <z> <z> <mm> COUNT 2|BZPOPMIN <z> <z> 0|BZPOPMAX <z> 0|BZMPOP 0 2 <z> <z> <mm>|ZREMRANGEBYRANK <z> 5 <i>|ZREMRANGEBYSCORE <z> <min> -3|ZRANGESTORE <z> <z> <min> <max> BYSCORE LIMIT <page>|ZRANGESTORE <z> <z> <i> <i> REV
ZUNION 2 <z> <z> WITHSCORES|ZUNION 3 <z> <s> <z> WEIGHTS <f> 2 <f> AGGREGATE <agg> WITHSCORES|ZINTER 2 <z> <z> WITHSCORES|ZINTER 2 <s> <z>|ZDIFF 2 <z> <z> WITHSCORES|ZUNIONSTORE <z> 2 <z> <z> AGGREGATE <agg>|ZINTERSTORE <z> 2 <z> <z> WEIGHTS <f> <f>|ZDIFFSTORE <z> 3 <z> <z> <s>|ZINTERCARD 2 <z> <z>
ZADD <x> 0 <m> 0 <m> 0 <m>|ZRANGE <x> <from> <to> BYLEX|ZRANGE <x> <to> <from> BYLEX REV LIMIT <page>|ZRANGEBYLEX <x> <from> <to> LIMIT <page>|ZREVRANGEBYLEX <x> <to> <from>|ZLEXCOUNT <x> <from> <to>|ZREMRANGEBYLEX <x> (e (h|ZRANGESTORE <x> <x> <from> <to> BYLEX
GEOADD <g> <place> <m>|GEOADD <g> <place> <at> <place> <m>|GEOADD <g> <place> <at>|GEOADD <g> <go> <place> <m>|GEOPOS <g> <m> <at>|GEOHASH <g> <m>|GEODIST <g> <at> <at> <unit>|GEOSEARCH <g> FROMLONLAT <place> BYRADIUS <r> <unit> ASC WITHDIST WITHHASH WITHCOORD|GEOSEARCH <g> FROMMEMBER <at> BYBOX <r> <r> <unit>
GEOSEARCH <g> FROMLONLAT <place> BYBOX <r> <r> <unit> ASC|GEOSEARCHSTORE <g> <g> FROMLONLAT <place> BYRADIUS <r> <unit>|GEOSEARCHSTORE <g> <g> FROMMEMBER <at> BYBOX <r> <r> km COUNT 2 ANY|GEORADIUS <g> <place> <r> <unit> WITHDIST ASC|GEORADIUSBYMEMBER <g> <at> <r> <unit>|GEORADIUS <g> <place> <r> km STORE <g>
GEOADD <w> <place> <m> <place> <at>|GEOADD <w> <place> <m> <place> <at>|GEOSEARCH <w> FROMMEMBER <at> BYBOX <r> <r> <unit> DESC COUNT 3|GEORADIUSBYMEMBER <w> <at> <r> <unit> COUNT 2|GEORADIUS <w> <place> <r> <unit> WITHDIST COUNT 4 DESC|ZREM <w> <m>
PFADD <p> <m> <m> <n>|PFADD <p> <many>|PFADD <p> <many>|PFCOUNT <p>|PFCOUNT <p> <p>|PFMERGE <p> <p> <p>|GET <p>|PFDEBUG ENCODING <p>|PFDEBUG DECODE <p>
XADD <t> <next> a <m> b <n>|XADD <t> <next> a <m> b <n>|XADD <t> <next> c <m>|XADD <t> MAXLEN ~ 20 <next> a <n>|XADD <t> MAXLEN = 15 <next> a <n>|XADD <t> MINID <id> <next> a 1|XADD <t> NOMKSTREAM <next> a 1|XADD <t> MAXLEN ~ 10 LIMIT 3 <next> a 1|XDEL <t> <id> <id>|XTRIM <t> MAXLEN 12|XTRIM <t> MINID ~ <id>|XLEN <t>
XRANGE <t> - +|XRANGE <t> <id> + COUNT 5|XREVRANGE <t> + <id>|XREVRANGE <t> (<id> -|XREAD COUNT 3 STREAMS <t> <t> <id> <id>|XREAD BLOCK 0 STREAMS <t> $|XREAD STREAMS <t> 0|XSETID <t> <next-id>|XSETID <t> <next-id> ENTRIESADDED 300 MAXDELETEDID <id>
XGROUP CREATE <t> <gr> <id> MKSTREAM|XGROUP CREATE <t> <gr> $ MKSTREAM ENTRIESREAD 3|XGROUP CREATE <t> <gr> 0|XGROUP SETID <t> <gr> <id>|XGROUP SETID <t> <gr> <id> ENTRIESREAD <bit>|XGROUP DESTROY <t> h|XGROUP CREATECONSUMER <t> <gr> <co>|XGROUP DELCONSUMER <t> <gr> <co>
XREADGROUP GROUP <gr> <co> COUNT 4 STREAMS <t> >|XREADGROUP GROUP <gr> <co> STREAMS <t> >|XREADGROUP GROUP <gr> <co> NOACK COUNT 2 STREAMS <t> >|XREADGROUP GROUP <gr> <co> COUNT 3 STREAMS <t> 0|XREADGROUP GROUP <gr> <co> BLOCK 0 COUNT 1 STREAMS <t> <t> > <id>|XACK <t> <gr> <id> <id> <id>
XPENDING <t> <gr>|XPENDING <t> <gr> - + 10|XPENDING <t> <gr> IDLE 0 <id> + 5 <co>|XCLAIM <t> <gr> <co> 0 <id> <id>|XCLAIM <t> <gr> <co> 0 <id> FORCE JUSTID|XCLAIM <t> <gr> <co> 0 <id> TIME 1000000000 RETRYCOUNT 7 FORCE LASTID <id>|XCLAIM <t> <gr> <co> 1000000 <id> IDLE 5|XAUTOCLAIM <t> <gr> <co> 0 0 COUNT 3|XAUTOCLAIM <t> <gr> <co> 0 <id> JUSTID
XINFO STREAM <t>|XINFO STREAM <t> FULL|XINFO GROUPS <t>|XINFO CONSUMERS <t> <gr>|XADD <t> <next> a <m> b <n>|XADD <t> <next> a <m> b <n>|XADD <t> <next> a <m> b <n>|XADD <t> <next> a <m> b <n>
DEL <any>|UNLINK <any> <any>|EXISTS <any> <any>|TYPE <any>|TOUCH <any>|RENAME <any> <any>|RENAMENX <any> <any>|COPY <any> <any>|COPY <any> <any> REPLACE|COPY <any> <any> DB 1 REPLACE|MOVE <any> 1|SELECT 1|SELECT 0|SELECT 0|SELECT 0|SELECT 0|OBJECT ENCODING <any>|OBJECT ENCODING <any>|OBJECT ENCODING <any>
EXPIRE <any> 100000000|EXPIRE <any> 200000000 <has>|PEXPIRE <any> 150000000000 <has>|EXPIREAT <any> 33177117420 <eo>|PEXPIREAT <any> 4000000000000 <eo>|PEXPIREAT <any> 33177117420000|EXPIREAT <any> 1000000000|PERSIST <any>|PERSIST <any>|EXPIRETIME <any>|PEXPIRETIME <any>|TTL <any>|KEYS *|KEYS [a-m]*|DBSIZE|SCAN 0 COUNT 10000
SORT <l> ALPHA|SORT <l>|SORT <s>|SORT <z> DESC ALPHA|SORT <l> LIMIT 1 3 ALPHA|SORT <l> BY nosort GET # GET <k>*|SORT <l> ALPHA STORE <l>|SORT <s> ALPHA GET c* GET h0->*|SORT_RO <z> ALPHA|SORT <l> BY nosort STORE <l>
`, func(r rune) bool { return r == '|' || r == '\n' })

// wordsByPlaceholder are the words for which such a name can stand.
var wordsByPlaceholder = map[string]string{
	"any": "k0 k1 c0 b0 l0 l1 l2 h0 h1 s0 s1 s2 z0 z1 z2 g0 g1 p0 p1 t0 t1 k2 none",
	"v":   "12 -7 abc 3.5 9223372036854775807 hello 012 xyzzyxabcabcxyzzy " + strings.Repeat("long", 20),
	"n":   "1 -1 100 -250 0 7 12 70000 3000000000 -9007199254740993", "f": "1 2 -1.5 0 3.25 1e3 0.1 -7 inf", "i": "0 1 -1 2 -2 5 -6 100",
	"m": "a b c dd e ff g h i 12 -3 007 1.5 " + strings.Repeat("long", 20), "o": "0 1 7 8 30 100 1000 9999", "bit": "0 1", "ty": "u1 i8 u7 i64 u63 i3 u16", "ov": "WRAP SAT FAIL",
	"bop": "AND OR XOR", "side": "BEFORE AFTER", "end": "LEFT RIGHT", "zo": "NX XX GT LT", "min": "-inf -2 (0 1 (3", "max": "+inf 1000 (1000 5 4", "page": "0_3 1_2 2_-1",
	"mm": "MIN MAX", "agg": "SUM MIN MAX", "from": "- [b (a [007", "to": "+ [h (g [dd",
	"at": "a b c", "go": "NX XX CH", "unit": "m km mi ft", "r": "1000 3000000 200000.5 20000", "gr": "g g h", "co": "alice bob carol", "eo": "NX XX GT LT", "has": "NX XX",
	"set": "NX XX KEEPTTL EX_100000000 PX_200000000000 EXAT_33177117420 PXAT_33177117420000 PXAT_5", "life": "PERSIST EX_100000000 PXAT_33177117420000 EXAT_1000000000",
}

// command returns a command. A fifth of them are an author's.
func (c *templateGenerator) command() []string {
	if c.oneIn(5) {
		return c.commandGenerator.command()
	}
	line := pick(c.commandGenerator, templatesByType)
	for {
		before, rest, found := strings.Cut(line, "<")
		if !found {
			return strings.Fields(line)
		}
		name, after, _ := strings.Cut(rest, ">")
		line = before + strings.ReplaceAll(c.wordFor(name), "_", " ") + after
	}
}

// wordFor returns a word for a name.
func (c *templateGenerator) wordFor(name string) string {
	switch name {
	case "next":
		c.streamEntryCount++
		return fmt.Sprintf("%d-%s", c.streamEntryCount/3+1, pick(c.commandGenerator, []string{"*", fmt.Sprint(c.streamEntryCount)}))
	case "place":
		return fmt.Sprintf("%.4f %.4f", c.r.Float64()*360-180, c.r.Float64()*170-85) // no two distances are equal
	case "next-id":
		return fmt.Sprintf("%d-%d", c.streamEntryCount/3+2, c.streamEntryCount)
	case "id":
		n := max(0, c.streamEntryCount-c.r.IntN(40))
		return fmt.Sprintf("%d-%d", n/3+1, n)
	case "many":
		var words []string
		for range 50 {
			words = append(words, fmt.Sprint(c.r.IntN(100_000)))
		}
		return strings.Join(words, " ")
	}
	if words := wordsByPlaceholder[name]; words != "" {
		return pick(c.commandGenerator, strings.Fields(words))
	}
	return name + pick(c.commandGenerator, []string{"0", "0", "1", "2"})
}
