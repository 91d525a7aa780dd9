package data

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"redislab/node/redis/version"
	"redislab/node/testkit/recording"
)

// withEncodingChecks returns the steps, each followed by the encoding of a key.
func withEncodingChecks(key string, steps ...string) (all []string) {
	for _, step := range steps {
		if all = append(all, step); !strings.HasPrefix(step, "config>") && !strings.HasPrefix(step, "DEL") {
			all = append(all, "OBJECT ENCODING "+key)
		}
	}
	return all
}

func TestPackedSets(t *testing.T) {
	compareLater(t, version.All, []script{
		{"order", []string{
			`SADD s 3 1`, `SADD s b a 2`, `OBJECT ENCODING s`, `SMEMBERS s`, `SREM s 3 b`, `SADD s 3`, `SSCAN s 0 COUNT 1`, `SRANDMEMBER s 9`,
			`SADD t x 3 2 1`, `SINTER t s`, `SMOVE t s x`, `COPY s c`, `SMEMBERS c`, `sort> SPOP s 9`,
		}},
		{"limits", withEncodingChecks("s",
			`config> set-max-listpack-entries 3`, `config> set-max-listpack-value 4`, `config> set-max-intset-entries 2`,
			`SADD s a b c`, `SADD s c`, `SADD s d`, `DEL s`, `SADD s abcd`, `SADD s abcde`, `DEL s`, `SADD s a a a a`, `DEL s`, `SADD s a`, `SADD s a a a a`, `DEL s`,
			`SADD s 3 2 1`, `SMEMBERS s`, `DEL s`, `SADD s 1 2`, `SADD s 3`, `DEL s`, `SADD s -1000`, `SADD s a`, `DEL s`, `SADD s 1`, `SADD s 1 1 1`, `DEL s`,
			`config> set-max-intset-entries 0`, `SADD t 1`, `SMOVE t s 1`,
		)},
		{"stored", withEncodingChecks("d",
			`SADD a x 3 1 y`, `SADD b 3 1 y 7 8 9`, `SADD c z 1 3 5 6 7`, `SINTERSTORE d b a`, `SMEMBERS d`, `SINTERSTORE d a c`, `SMEMBERS d`,
			`SUNIONSTORE d b a`, `SMEMBERS d`, `SDIFFSTORE d c a`, `SMEMBERS d`, `SADD z z`, `SDIFFSTORE d c z`, `SDIFFSTORE d c z z z`, `SMEMBERS d`,
		)},
		{"rest of a pop", append([]string{`unpropagated>`}, withEncodingChecks("s",
			numberedWords("SADD s", "m%d", 200), `any> SPOP s 100`, `any> SPOP s 83`, `any> SPOP s 15`, `any> SPOP s`, `SCARD s`,
		)...)},
		{"unlinked", []string{`config> lazyfree-lazy-server-del yes`, `SADD s a`, `SPOP s 1`, `config> lazyfree-lazy-server-del no`, `SADD s a`, `SPOP s 1`}},
	})
}

// Which members are popped is up to chance, so only the lengths of the propagated commands are compared.
func TestPopsAreBatched(t *testing.T) {
	lengths := func(commands []string) (all []string) {
		for _, c := range commands {
			all = append(all, fmt.Sprint(c[:6], strings.Count(c, "|")))
		}
		return all
	}
	lines := []string{numberedWords("SADD s", "%d", 3000), "SPOP s 2049", "SADD t a b c d", "SPOP t 3"}
	for _, v := range recording.AllLater() {
		t.Run(v.String(), func(t *testing.T) {
			ours, said, real := newPeerOf(t, v, 2), recording.OpenOf(t, v), startOracle(t, v)
			want := said.List("propagated", func() []string {
				for _, line := range lines {
					real.mustDo(t, strings.Fields(line)...)
				}
				commands, _ := real.drain(t)
				return lengths(commands)
			})
			replica := newPeerOf(t, v, 2)
			for _, line := range lines {
				ours.run(line)
			}
			for _, c := range ours.propagated {
				replica.run(strings.ReplaceAll(c[2:], "|", " "))
			}
			if got := lengths(ours.propagated); !slices.Equal(got, want) {
				t.Errorf("got %q want %q", got, want)
			}
			for _, line := range []string{"SORT s", "SMEMBERS t"} {
				replica.expect(line, ours.run(line))
			}
		})
	}
}

func TestPackedLists(t *testing.T) {
	x := func(n int) string { return strings.Repeat("x", n) }
	compareLater(t, version.All, []script{
		{"by count", withEncodingChecks("l",
			`config> list-max-listpack-size 4`, `RPUSH l a b c d`, `LPUSH l e`, `LPOP l 2`, `RPOP l`, `RPUSH l x y`, `LSET l 9 z`, `LREM l 0 x`, `LTRIM l 0 1`,
			`RPUSH l x y`, `LINSERT l BEFORE none z`, `LMPOP 1 l LEFT COUNT 2`, `RPUSH l 1 2 3`, `SORT l ALPHA LIMIT 0 4 STORE l`, `LMOVE l l LEFT RIGHT`,
			`RPUSH m 1`, `LMOVE m l LEFT LEFT`, `SORT l ALPHA STORE l`, `LPOP l 3`, `nb> BLPOP l 0`,
		)},
		{"by size", withEncodingChecks("l",
			`RPUSH l `+x(8185), `DEL l`, `RPUSH l `+x(8186), `LSET l 0 a`, `RPUSH l `+x(5000), `LSET l 0 `+x(4000), `RPOP l`,
			`config> list-max-listpack-size -1`, `RPUSH l `+x(100), `LPOP l`,
			`RPUSH l `+x(4080), `RPUSH m `+x(5000)+` 1234567890`, `LMOVE m l RIGHT RIGHT`,
		)},
		{"nodes", withEncodingChecks("l",
			`config> list-max-listpack-size 4`, `RPUSH l a b c d e`, `LINSERT l AFTER a x`, `LINSERT l BEFORE c y`, `LREM l 1 a`, `LREM l 1 x`, `LREM l 1 y`,
			`RPOP l 2`, `LSET l 0 `+x(9000), `LSET l 0 z`, `LRANGE l 0 -1`,
		)},
		{"arguments", []string{
			`RPUSH l a a a a`, `LPOS l a RANK -9223372036854775808`, `LREM l -9223372036854775808 b`,
			`BLPOP l inf`, `BLPOP l 9223372036854775`, `BLPOP l -1e30`, `BLPOP l 9000000000000000`,
		}},
	})
}

func TestLaterSortedSets(t *testing.T) {
	compareLater(t, version.All, slices.Concat(
		onBothEncodings("ranks",
			`ZADD z 0.1 a 2 b 3 c 1e18 d`, `ZRANK z a WITHSCORE`, `ZREVRANK z a withscore`, `ZRANK z x WITHSCORE`, `ZREVRANK none a WITHSCORE`, `ZREVRANK z x`,
			`ZRANK z a WITHSCORES`, `ZRANK z a WITHSCORE x`, `SET k v`, `ZRANK k a WITHSCORE`, `ZSCAN z 0 MATCH a`, `ZSCAN z 0 MATCH d`,
			`ZRANGE z 1 +inf BYSCORE LIMIT -2 5`, `ZRANGE z 3 0 BYSCORE REV LIMIT -1 5`, `ZRANGE z 1 3 BYSCORE LIMIT -3 5`,
		),
		[]script{{"encoding", withEncodingChecks("z",
			`config> zset-max-listpack-entries 2`, `config> zset-max-listpack-value 3`, `ZADD z 1 a 2 a 3 a`, `DEL z`, `ZADD z 1 a`, `ZADD z XX 1 b 2 c 3 d`, `DEL z`,
			`ZADD z 1 a`, `ZADD z XX 1 long`, `DEL z`, `ZADD z -0 a 1 long`, `ZSCORE z a`,
		)}},
	))
}

// About one double in a thousand has other digits than its shortest form.
func TestShortDoubles(t *testing.T) {
	r := rand.New(rand.NewPCG(8, 9))
	add := []byte("ZADD z 1e23 a 5e-324 b 4611686018427387904 c 9223372036854775808 d -1e-7 e 12345.1234567 f")
	for i := range 4000 {
		f := math.Ldexp(float64(r.Int64N(1<<53)-1<<52), []int{r.IntN(2000) - 1070, r.IntN(120) - 90}[i%2])
		add = fmt.Appendf(add, " %s %d", strconv.FormatFloat(f, 'g', min(1+r.IntN(30), 17), 64), i)
	}
	compareLater(t, version.All, []script{{"doubles", []string{`unpropagated>`, string(add), `ZRANGE z 0 -1 WITHSCORES`}}})
}

func TestLaterScans(t *testing.T) {
	compareLater(t, version.All, []script{
		{"cursors", []string{`SCAN -1`, `SCAN ""`, `SCAN " 0"`, `SCAN " "`, `SCAN -0`, `SCAN +0`, `SSCAN none -1`}},
		{"types", []string{
			`SET k v`, `SCAN 0 TYPE STRING`, `SCAN 0 TYPE Nonsense`, `SCAN 0 TYPE ""`, `PEXPIRE k 40`, `sleep> 45`,
			`SCAN 0 TYPE list`, `DBSIZE`, `SCAN 0 TYPE string`, `DBSIZE`,
		}},
	})
}

// Since 7.2, a blocked command simply runs again.
func TestBlockedCommandReruns(t *testing.T) {
	for _, v := range recording.AllLater() {
		real := startOracle(t, v)
		for i, c := range []blockingCase{
			{nil, "BLMOVE l m Left RIGHT 0", []string{"RPUSH l a b"}, "l"},
			{nil, "BLPOP k l 0", []string{"SET k v", "RPUSH l a"}, "l"},
			{nil, "BZMPOP 0 2 none z MAX COUNT 9", []string{"ZADD z 0.1 b 1 a"}, "z"},
		} {
			t.Run(fmt.Sprint(i, "@", v), func(t *testing.T) { c.compare(t, v, real) })
		}
	}
}

func TestDefaultAcceptsWhatRedis70Did(t *testing.T) {
	p := newPeerOf(t, version.All, 2)
	p.run("RPUSH l a b")
	p.expect("LPOS l x RANK -9223372036854775808", "$-1\r\n")
	p.expect("LREM l -9223372036854775808 a", ":1\r\n")
	p.expect("BLPOP l 9223372036854775", "*2\r\n$1\r\nl\r\n$1\r\nb\r\n")
	p.expect("SCAN -1", "*2\r\n$1\r\n0\r\n*0\r\n")
	p.expect(`SCAN ""`, "*2\r\n$1\r\n0\r\n*0\r\n")
}

func TestSortPatternsInCluster(t *testing.T) {
	const slots = " option of SORT denied in Cluster mode when keys formed by the pattern may be in different slots.\r\n"
	for _, v := range []version.Version{version.All, version.Redis74, version.Valkey80} {
		p := newPeerOf(t, v, 2)
		p.setDirective("cluster-enabled", "yes")
		p.run("RPUSH {a}l 1 2")
		p.run("MSET {a}w1 5 {a}w2 3")
		p.expect("SORT {a}l BY {a}w* GET {a}w* LIMIT 0 1", "*1\r\n$1\r\n3\r\n")
		p.expect("SORT {a}l GET a LIMIT 0 1", "*1\r\n$-1\r\n")
		for _, option := range []string{"GET #", "GET {b}*", "GET {a*}", "BY *{a}", "BY {}{a}*", "BY a*"} {
			p.expect("SORT {a}l "+option, "-ERR "+strings.Fields(option)[0]+slots)
		}
	}
	p := newPeerOf(t, version.Redis72, 2)
	p.setDirective("cluster-enabled", "yes")
	p.expect("SORT {a}l BY {a}w*", "-ERR BY option of SORT denied in Cluster mode.\r\n")
}

// A script's writes may depend on the order, which a replica's set need not have.
func TestScriptGetsSetSorted(t *testing.T) {
	p := newPeerOf(t, version.All, 2)
	p.run("SADD s b a")
	p.expect("SORT s BY nosort", "*2\r\n$1\r\nb\r\n$1\r\na\r\n")
	p.scripted = true
	p.expect("SORT s BY nosort", "*2\r\n$1\r\na\r\n$1\r\nb\r\n")
}
