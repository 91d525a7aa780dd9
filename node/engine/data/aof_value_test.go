package data

import (
	"math"
	"strconv"
	"strings"
	"testing"

	"redislab/node/engine/store"
)

// TestAppendCommands holds what redis-server 7.0.15 writes with aof-use-rdb-preamble no.
func TestAppendCommands(t *testing.T) {
	lim := &store.Limits{}
	list := store.NewList(lim)
	for i := range 66 {
		list.PushBack(strconv.AppendInt(nil, int64(i), 10))
	}
	zset := store.NewZSet(lim, 0)
	for _, e := range []struct {
		member string
		score  float64
	}{{"a", 1}, {"b", 2.5}, {"c", 1e300}, {"d", math.Inf(1)}} {
		zset.Set(lim, []byte(e.member), e.score)
	}
	hash := store.NewHash()
	hash.Set(lim, []byte("f"), []byte("1"))
	set := store.NewSet()
	set.Add(lim, []byte("x"))
	for _, c := range []struct {
		o        store.Object
		expireAt int64
		want     string
	}{
		{store.NewString([]byte("v")), 0, "*3 $3 SET $1 k $1 v "},
		{store.NewString(nil), 1797492944969, "*3 $3 SET $1 k $0  *3 $9 PEXPIREAT $1 k $13 1797492944969 "},
		{store.NewValue(zset), 0, "*10 $4 ZADD $1 k $1 1 $1 a $3 2.5 $1 b $23 1.0000000000000001e+300 $1 c $3 inf $1 d "},
		{store.NewValue(hash), 5, "*4 $5 HMSET $1 k $1 f $1 1 *3 $9 PEXPIREAT $1 k $1 5 "},
		{store.NewValue(set), 0, "*3 $4 SADD $1 k $1 x "},
		{store.NewValue(list), 0, "*66 $5 RPUSH $1 k " + bulkStrings(0, 64) + "*4 $5 RPUSH $1 k $2 64 $2 65 "},
	} {
		got := strings.ReplaceAll(string(AppendCommands(nil, "k", &c.o, c.expireAt)), "\r\n", " ")
		if got != c.want {
			t.Errorf("%s\nwant\n%s", got, c.want)
		}
	}
}

// TestAppendStreamCommands is the same for streams.
func TestAppendStreamCommands(t *testing.T) {
	p := newPeer(t, 2)
	for _, line := range []string{
		"XADD k 1-1 a b", "XADD k 2-1 c 7 a x", "XADD k 9-1 a b", "XDEL k 9-1", "XGROUP CREATE k g 1 ENTRIESREAD 1", "XGROUP CREATE k h $",
		"XCLAIM k g c 0 1-1 2-1 FORCE TIME 1000 RETRYCOUNT 3 JUSTID", "XGROUP CREATECONSUMER k g d", "XADD empty 5-1 a b", "XTRIM empty MAXLEN 0",
	} {
		p.run(line)
	}
	for key, want := range map[string]string{
		"empty": "*7 $4 XADD $5 empty $6 MAXLEN $1 0 $3 0-1 $1 x $1 y *7 $6 XSETID $5 empty $3 5-1 $12 ENTRIESADDED $1 1 $12 MAXDELETEDID $3 0-0 ",
		"k": "*5 $4 XADD $1 k $3 1-1 $1 a $1 b *7 $4 XADD $1 k $3 2-1 $1 c $1 7 $1 a $1 x *7 $6 XSETID $1 k $3 9-1 $12 ENTRIESADDED $1 3 $12 MAXDELETEDID $3 9-1 " +
			"*7 $6 XGROUP $6 CREATE $1 k $1 g $3 1-0 $11 ENTRIESREAD $1 1 " +
			"*12 $6 XCLAIM $1 k $1 g $1 c $1 0 $3 1-1 $4 TIME $4 1000 $10 RETRYCOUNT $1 3 $6 JUSTID $5 FORCE " +
			"*12 $6 XCLAIM $1 k $1 g $1 c $1 0 $3 2-1 $4 TIME $4 1000 $10 RETRYCOUNT $1 3 $6 JUSTID $5 FORCE " +
			"*5 $6 XGROUP $14 CREATECONSUMER $1 k $1 g $1 d *7 $6 XGROUP $6 CREATE $1 k $1 h $3 9-1 $11 ENTRIESREAD $2 -1 ",
	} {
		if got := strings.ReplaceAll(string(AppendCommands(nil, key, p.db.Peek([]byte(key)), 0)), "\r\n", " "); got != want {
			t.Errorf("%s\nwant\n%s", got, want)
		}
	}
}

// bulkStrings are bulk strings, with blanks for the ends of lines.
func bulkStrings(from, to int) string {
	var b strings.Builder
	for i := from; i < to; i++ {
		s := strconv.Itoa(i)
		b.WriteString("$" + strconv.Itoa(len(s)) + " " + s + " ")
	}
	return b.String()
}
