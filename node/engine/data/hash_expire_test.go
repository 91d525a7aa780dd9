package data

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"redislab/node/engine/store"
	"redislab/node/redis/rdb"
	"redislab/node/redis/version"
)

func splitSteps(text string) []string {
	return strings.FieldsFunc(strings.NewReplacer("\t", "", "; ", "\n").Replace(text), func(r rune) bool { return r == '\n' })
}

func TestFieldExpiry(t *testing.T) {
	compareLater(t, version.Redis74, []script{
		{"errors", splitSteps(`HSET h a 1 b 2; SET s x
			HEXPIRE s x FIELDS 1 a; HEXPIRE none x FIELDS 1 a; HEXPIRE none 1 FIELDS 2 a b; HEXPIRE h -1 FIELDS 1 a; HEXPIRE h 1 y z w
			HEXPIRE h 9 NX XX FIELDS 1 a; HEXPIRE h 9 NX FIELDS 1; HEXPIRE h 9 FIELDS 0 a; HEXPIRE h 9 FIELDS x a; HEXPIRE h 9 FIELDS 2 a
			HEXPIRE h 9 FIELDS 1 a b; OBJECT ENCODING h; HEXPIRE h 9223372036854775807 FIELDS 1 a; HPEXPIRE h 70368744177663 FIELDS 1 a
			HPEXPIREAT h 70368744177664 FIELDS 1 a; HPEXPIREAT h 70368744177663 FIELDS 1 a
			HEXPIREAT h 70368744178 FIELDS 1 a; HEXPIREAT h 70368744177 FIELDS 1 a
			HTTL s x y z; HTTL none x y z; HTTL h FIELDS 0 a; HTTL h FIELDS 2 a; HTTL none FIELDS 2 a b
			HPERSIST s x y z; HPERSIST none x y z; HPERSIST h FIELDS x a; HPERSIST h FIELDS 1 a b; HPERSIST none FIELDS 2 a b`)},
		{"small", splitSteps(`HSET h a 1 b 2 c 3 d 4 e 5; HEXPIRE h 100 FIELDS 1 none; OBJECT ENCODING h; DUMP h
			hpexpireat h 4000000000400 nx fields 3 c none c; HEXPIRETIME h FIELDS 3 c a none; HGETALL h; DUMP h
			HEXPIREAT h 4000000001 GT FIELDS 2 a c; HEXPIREAT h 4000000001 LT FIELDS 2 c b; HEXPIREAT h 4000000001 FIELDS 2 e c; HGETALL h
			moment> HPEXPIRE h 100400 FIELDS 1 d / HTTL h FIELDS 1 d / HPTTL h FIELDS 1 d
			HPERSIST h FIELDS 3 d d none; HSET h e 6; HINCRBY h b 1; HINCRBYFLOAT h c 1.5; HGETALL h; HPEXPIRETIME h FIELDS 5 a b c d e
			COPY h g; MOVE g 1; RENAME h f; HPEXPIRETIME f FIELDS 2 a b; SELECT 1; HPEXPIRETIME g FIELDS 2 a b
			HSET g long ` + strings.Repeat("v", 65) + `; OBJECT ENCODING g; HPEXPIRETIME g FIELDS 5 a b c d e
			HEXPIRE g 0 NX FIELDS 3 b a none; HPEXPIREAT g 0 FIELDS 6 b c d e long b; EXISTS g`)},
		{"large", splitSteps(`config> hash-max-listpack-entries 0; HSET h a 1; HEXPIRE h 100 FIELDS 1 none; DUMP h
			HEXPIREAT h 4000000000 FIELDS 1 a; DUMP h; HEXPIREAT h 4000000009 XX FIELDS 1 a; DUMP h; HPERSIST h FIELDS 1 a; DUMP h`)},
		{"expired small", expiredSteps(128)},
		{"expired large", expiredSteps(0)},
		{"all expired", splitSteps(`HSET h a 1 b 2; HPEXPIRE h 1 FIELDS 2 a b; sleep> 2; HMGET h a b; EXISTS h`)},
		{"random small", randomFieldSteps(128)},
		{"random growing", randomFieldSteps(4)},
	})
}

// expiredSteps sends each command to a hash with an expired field, which is its only one or not.
func expiredSteps(entries int) []string {
	all := []string{fmt.Sprint("config> hash-max-listpack-entries ", entries), "RPUSH l h"}
	for _, fields := range []string{"a 1", "a 1 b 2"} {
		for _, step := range splitSteps(`HGET h a; HMGET h a b a; HEXISTS h a; HSTRLEN h a; HGETALL h; HKEYS h; HSCAN h 0; HRANDFIELD h; HRANDFIELD h -2
			HDEL h a; HSET h a 5; HSETNX h a 5; HINCRBY h a 5; HINCRBYFLOAT h a 5; HPERSIST h FIELDS 1 a; HEXPIREAT h 4000000000 FIELDS 1 a
			HEXPIRE h 9 NX FIELDS 1 a; HEXPIRE h 0 FIELDS 1 a; SORT l BY nosort GET *->a GET *->a; SORT l BY *->a`) {
			all = append(all, "HSET h "+fields, "HPEXPIRE h 1 FIELDS 1 a", "sleep> 2", step, "HLEN h", "HEXPIRETIME h FIELDS 1 a", "DEL h")
		}
	}
	return all
}

func randomFieldSteps(entries int) []string {
	r := rand.New(rand.NewPCG(7, uint64(entries)))
	all := []string{fmt.Sprint("config> hash-max-listpack-entries ", entries)}
	forms := splitSteps(`HSET h F 1; HSET h F 22 F 333; HINCRBY h F 99; HDEL h F; HPERSIST h FIELDS 2 F F; HEXPIREAT h 1 C FIELDS 1 F
		HEXPIREAT h T C FIELDS 2 F F; HEXPIREAT h T FIELDS 3 F F F; HEXPIRETIME h FIELDS 6 a b c d e f; OBJECT ENCODING h; HGETALL h`)
	choices := map[string][]string{"F": {"a", "b", "c", "d", "e", "f"}, "C": {"NX", "XX", "GT", "LT"}, "T": {"4000000001", "4000000002", "4000000003"}}
	for range 150 {
		words := strings.Fields(forms[r.IntN(len(forms))])
		for i, w := range words {
			if c := choices[w]; c != nil {
				words[i] = c[r.IntN(len(c))]
			}
		}
		if words[0] == "HGETALL" && entries < 6 {
			words[0] = "pairs> HGETALL"
		}
		all = append(all, strings.Join(words, " "))
	}
	return all
}

func TestHashesOfLaterVersions(t *testing.T) {
	compareLater(t, version.All, []script{
		{"bare scans", splitSteps(`HSET h a 1 b 2; ZADD z 1 a 2 b; SADD s 1
			HSCAN h 0 NOVALUES; HSCAN h 0 novalues MATCH b NOVALUES; HSCAN none 0 NOVALUES; HSCAN h 0 MATCH novalues; HSCAN h 0 NOSCORES
			ZSCAN z 0 NOSCORES; ZSCAN z 0 COUNT 5 NOSCORES MATCH a; ZSCAN z 0 NOVALUES; SSCAN s 0 NOVALUES; SCAN 0 NOVALUES; SCAN 0 NOSCORES`)},
		{"many fields at once", splitSteps(`config> hash-max-listpack-entries 2; HSET h a 1 a 2; OBJECT ENCODING h; HSET h a 1 a 2 a 3; OBJECT ENCODING h`)},
		{"replaced by an expired value", splitSteps(`config> lazyfree-lazy-server-del yes; SET k v
			RESTORE k 1 "\x00\x05hello\n\x00cr\xdfve4 \n" REPLACE ABSTTL; EXISTS k`)},
		{"packed payloads", splitSteps(`ZADD z 0.1 a 1e17 b 1e30 c -0 d 1.5e-7 e inf f; DUMP z; SADD s b 7 a; DUMP s
			RESTORE r 0 "` + integersAsListpack() + `"; OBJECT ENCODING r; SMEMBERS r; unpropagated>`)},
		{"payloads", append(splitSteps(`SET k v; DUMP k; HSET h a 1; DUMP h`), restoreSteps()...)},
	})
}

func escapedPayload(value string, format int) (text string) {
	for _, b := range rdb.AppendDumpFooterOf([]byte(value), 0, format) {
		text += fmt.Sprintf(`\x%02x`, b)
	}
	return text
}

// integersAsListpack returns a set of 2 and 1 that is not an intset.
func integersAsListpack() string {
	return escapedPayload("\x14\x0b\x0b\x00\x00\x00\x02\x00\x02\x01\x01\x01\xff", rdb.Version11)
}

// restoreSteps restores values of the newer types, under each version number.
func restoreSteps() (all []string) {
	const pairs = "\x1d\x1d\x00\x00\x00\x06\x00\x81a\x02\x01\x01\xf4\x00@\x94R\xa3\x03\x00\x00\t\x81c\x02\x03\x01\x00\x01\xff"
	const first = "\x00@\x94R\xa3\x03\x00\x00"
	restore := func(value string, format int) {
		all = append(all, "DEL r", `RESTORE r 0 "`+escapedPayload(value, format)+`"`, "TYPE r")
	}
	for format := 10; format <= 13; format++ {
		restore("\x14\x0a\x0a\x00\x00\x00\x01\x00\x81a\x02\xff", format)
	}
	for _, value := range []string{
		"\x16\x02\x81\x00\x00\x03\xa3R\x94@\x00\x01a\x01x\x00\x01c\x01y", "\x17" + pairs,
		"\x18" + first + "\x02\x01\x01a\x01x\x00\x01c\x01y", "\x19" + first + pairs,
	} {
		restore(value, rdb.Version11)
		all = append(all, "OBJECT ENCODING r", "HGETALL r", "DUMP r")
	}
	return append(all, "unpropagated>")
}

// fixedClockPeerOf is fixedClockPeer for any version.
func fixedClockPeerOf(t *testing.T, v version.Version) *peer {
	p := newPeerOf(t, v, 2)
	p.now = func() int64 { return 1_000_000 }
	return p
}

// runAndDescribe runs commands, and returns their replies, what they propagate and their events.
func (p *peer) runAndDescribe(commands string) string {
	p.propagated, p.events = nil, nil
	var replies []string
	for _, line := range splitSteps(commands) {
		replies = append(replies, strings.Join(strings.Fields(p.run(line)), " "))
	}
	text := strings.Join(slices.Concat(replies, p.propagated, p.events), "; ")
	return strings.NewReplacer("; 0|", "; ", "; 0 ", "; ", "|", " ", "$1 ", "").Replace(text)
}

// The default version replies like Redis 8.8, and propagates what Redis 7.4 understands.
func TestGetAndSetWithExpiry(t *testing.T) {
	for _, c := range []struct{ commands, want string }{
		{"HGETDEL h FIELDS 3 a none a", "*3 1 $-1 $-1; HDEL h a none a; hdel h"},
		{"HGETDEL h FIELDS 3 a b old; EXISTS h", "*3 1 2 $-1; :0; HDEL h old; HDEL h a b old; hexpired h; hdel h; del h"},
		{"HGETDEL none FIELDS 1 a; HGETEX none EX 1 FIELDS 1 a; HGETEX h FIELDS 1 a", "*1 $-1; *1 $-1; *1 1"},
		{"HGETEX h EX 7 FIELDS 2 a none; HTTL h FIELDS 1 a", "*2 1 $-1; *1 :7; HPEXPIREAT h 1007000 FIELDS 2 a none; hexpire h"},
		{"HGETEX h PERSIST FIELDS 2 a b; HTTL h FIELDS 1 b", "*2 1 2; *1 :-1; HPERSIST h FIELDS 2 a b; hpersist h"},
		{"HGETEX h PXAT 0 FIELDS 1 a", "*1 1; HDEL h a; hdel h"},
		{"HSETEX h FIELDS 1 b 3; HTTL h FIELDS 1 b", ":1; *1 :-1; HSET h b 3; hset h"},
		{"HSETEX h KEEPTTL FIELDS 2 a 3 b 4; HTTL h FIELDS 1 b", ":1; *1 :5; HSET h a 3 b 4; HPEXPIREAT h 1005000 FIELDS 1 b; hset h"},
		{"HSETEX n PX 9 FNX FIELDS 1 a 1; HPTTL n FIELDS 1 a", ":1; *1 :9; HSET n a 1; HPEXPIREAT n 1000009 FIELDS 1 a; hset n; hexpire n"},
		{"HSETEX h FNX FIELDS 2 n 1 a 1; HSETEX h FXX FIELDS 2 a 1 n 1; HSETEX n FXX FIELDS 1 a 1; EXISTS n", ":0; :0; :0; :0"},
		{"HSETEX h FNX FIELDS 1 old 1", ":1; HDEL h old; HSET h old 1; hexpired h; hset h"},
		{"HSETEX n EXAT 1 FIELDS 2 a 1 a 2; EXISTS n", ":1; :0; HDEL n a; HDEL n a; hset n; hdel n; del n"},
		{"HSETEX h EX 1 KEEPTTL FIELDS 1 a 1", "-ERR Only one of EX, PX, EXAT, PXAT or KEEPTTL arguments can be specified"},
		{"HSETEX h FIELDS 1 a 1 b", "-ERR unknown argument: b"},
		{"HSETEX h FIELDS 1 a 1 EX 100", ":1; HSET h a 1; HPEXPIREAT h 1100000 FIELDS 1 a; hset h; hexpire h"},
		{"HSETEX h NX FIELDS 1 a 1; HSETEX n XX FIELDS 1 a 1; HSETEX n NX FIELDS 1 a 1", ":0; :0; :1; HSET n a 1; hset n"},

		{"HSETEX h FNX EX 1 FIELDS", "-ERR wrong number of arguments for 'hsetex' command"},
		{"HINCRBYFLOAT h b 1", "3; HSET h b 3; HPEXPIREAT h 1005000 FIELDS 1 b; hincrbyfloat h"},
		{"HPERSIST h FIELDS 2 old b", "*2 :-2 :1; HPERSIST h FIELDS 1 b; hpersist h"},
	} {
		p := fixedClockPeerOf(t, version.All)
		p.clockOffsetMs = -10
		p.runAndDescribe("HSET h a 1 b 2 old 3; HEXPIREAT h 1005 FIELDS 1 b; HPEXPIRE h 1 FIELDS 1 old")
		p.clockOffsetMs = 0
		if got := p.runAndDescribe(c.commands); got != c.want {
			t.Errorf("%s\n got %s\nwant %s", c.commands, got, c.want)
		}
		if p.runAndDescribe("DEL h n"); p.ks.Used() != 0 {
			t.Errorf("%s: %d bytes are counted without a key; want 0", c.commands, p.ks.Used())
		}
	}
	const want = ":1; HSETEX h FNX PXAT 1001000 FIELDS 1 a 1; hset h; hexpire h"
	if got := fixedClockPeerOf(t, version.Redis80).runAndDescribe("HSETEX h FNX EX 1 FIELDS 1 a 1"); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestFieldExpiryOnReplica(t *testing.T) {
	p := fixedClockPeerOf(t, version.All)
	p.ks.Expiry, p.fromMaster = store.ExpiryIgnore, true
	p.runAndDescribe("HSET h a 1; HPEXPIREAT h 5 FIELDS 1 a")
	p.expect("HINCRBY h a 1", ":2\r\n")
	p.ks.Expiry, p.fromMaster = store.ExpiryHide, false
	const want = "$-1; *0; *1 :-2; a; :1"
	if got := p.runAndDescribe("HGET h a; HGETALL h; HTTL h FIELDS 1 a; HRANDFIELD h; HLEN h"); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// TestDamagedPayloadsOfLaterTypes changes each byte of a payload. Whatever RESTORE accepts must be usable.
func TestDamagedPayloadsOfLaterTypes(t *testing.T) {
	p := fixedClockPeerOf(t, version.Redis74)
	p.runAndDescribe(`HSET small a 1 b 2 c 3; HEXPIRE small 9 FIELDS 2 a c; HSET large a 1 b 2 c ` + strings.Repeat("v", 65) + `; HEXPIRE large 9 FIELDS 2 a c
		SADD set a b; XADD x 1-1 a b; XGROUP CREATE x g 0; XREADGROUP GROUP g c STREAMS x >`)
	for _, key := range []string{"small", "large", "set", "x"} {
		sound := AppendPayload(nil, p.db.Peek([]byte(key)), rdb.NewSerializer(false), version.Redis74)
		sound = sound[:len(sound)-10]
		for i := range len(sound) * 9 {
			value := slices.Clone(sound)
			if i%9 == 8 {
				value = value[:i/9]
			} else {
				value[i/9] ^= 1 << (i % 9)
			}
			p.do([][]byte{[]byte("RESTORE"), []byte("r"), []byte("0"), rdb.AppendDumpFooterOf(value, 0, rdb.Version12)})
			if o := p.db.Peek([]byte("r")); o != nil {
				if _, err := rdb.DecodeDump(AppendPayload(nil, o, rdb.NewSerializer(false), version.Redis74)); err != nil {
					t.Fatalf("%q is restored, but its dump can't be: %v", value, err)
				}
				p.runAndDescribe("HGETALL r; HRANDFIELD r; HPERSIST r FIELDS 2 a b; DEL r")
			}
		}
	}
}

// In its last millisecond, Redis 7.4.1 says that a field has no time left if its hash is large, and that it is missing if its hash is small.
func TestLastMillisecondOfAField(t *testing.T) {
	for entries, want := range map[string]string{"0": "*1\r\n:0\r\n", "128": "*1\r\n:-2\r\n"} {
		p := newPeerOf(t, version.Redis74, 2)
		p.now = func() int64 { return 1000 }
		p.setDirective("hash-max-listpack-entries", entries)
		p.run("HSET h a 1")
		p.run("HPEXPIRE h 5 FIELDS 1 a")
		p.clockOffsetMs = 5
		if left, value := p.run("HPTTL h FIELDS 1 a"), p.run("HGET h a"); left != want || value != "$1\r\n1\r\n" {
			t.Errorf("with at most %s entries: HPTTL %q, want %q; HGET %q", entries, left, want, value)
		}
	}
}
