package data

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"testing"

	"redislab/node/redis/rdb"
	"redislab/node/redis/version"
	"redislab/node/testkit/mutate"
	"redislab/node/testkit/recording"
)

// streamPayload is what DUMP answers for the stream s after a few commands, at a time that is always the same.
func streamPayload(t *testing.T, lines ...string) string {
	t.Helper()
	p := newPeer(t, 2)
	p.now = func() int64 { return 1_700_000_000_000 }
	for _, l := range lines {
		p.run(l)
	}
	reply := p.run("DUMP s")
	return strings.TrimSuffix(reply[strings.Index(reply, "\r\n")+2:], "\r\n")
}

// dumpFooterLen is the length of what stands behind the value in a payload.
const dumpFooterLen = 10

// toPreRedis7Payload takes out of the payload of a stream with a group what Redis 5 and 6 did not write. All numbers behind the entries,
// and the group's name, must be of one byte; nothing may be pending.
func toPreRedis7Payload(payload string) string {
	const group = len("\x01g") + 2 + 1 + 2 // name, last ID, entries read, numbers of pending entries and of consumers
	value := payload[:len(payload)-dumpFooterLen]
	at := len(value) - 1 - group
	old := []byte(value[:at-2-2-1] + value[at:at+1+4] + value[len(value)-2:]) // without first and greatest deleted ID, entries added and read
	old[0] = byte(rdb.TypeStream)
	return string(rdb.AppendDumpFooter(old, 0))
}

func TestRestoredStreams(t *testing.T) {
	plain := streamPayload(t, append(xaddCommands("s", 9)[1:], `XDEL s 1-1 4-1`, `XTRIM s MAXLEN 5`)...)
	grouped := streamPayload(t, append(xaddCommands("s", 150)[1:],
		`XDEL s 2-1`,
		`XGROUP CREATE s g 0`,
		`XREADGROUP GROUP g c COUNT 3 STREAMS s >`,
		`XREADGROUP GROUP g d COUNT 2 STREAMS s >`,
		`XACK s g 3-1`,
		`XGROUP CREATE s h $`,
	)...)
	empty := streamPayload(t, `XGROUP CREATE s g 5 MKSTREAM`)
	old := toPreRedis7Payload(streamPayload(t, `XADD s 5-1 a b`, `XADD s 6-1 a c`, `XGROUP CREATE s g 5-1 ENTRIESREAD 1`))
	compare(t, []script{
		{"entries", []string{
			`config> rdbcompression no`,
			`RESTORE s 0 ` + quoteBytes(plain),
			`XINFO STREAM s`,
			`XRANGE s - +`,
			`DUMP s`,
			`XADD s 10-1 a b`,
			`OBJECT ENCODING s`,
		}},
		{"groups", []string{
			`config> rdbcompression no`,
			`RESTORE s 0 ` + quoteBytes(grouped),
			`XINFO STREAM s FULL`,
			`XINFO GROUPS s`,
			`DUMP s`,
			`XREADGROUP GROUP g c STREAMS s 0`,
			`XACK s g 4-1`,
			`XINFO GROUPS s`,
		}},
		{"no entries", []string{`RESTORE s 0 ` + quoteBytes(empty), `XINFO STREAM s FULL`, `DUMP s`, `XADD s 1-1 a b`, `XINFO GROUPS s`}},
		{"of Redis 6", []string{`RESTORE s 0 ` + quoteBytes(old), `XINFO STREAM s FULL`, `XINFO GROUPS s`, `DUMP s`}},
	})
}

// recorded is what XINFO tells out of the payload there, and out of the entries here.
var recorded = regexp.MustCompile(`(recorded-first-entry-id|lag)\r\n(\$-1|:-?\d+|\$\d+\r\n[^\r]*)\r\n`)

// TestMutatedStreamPayloads changes each byte of a payload. What a real server that looks closely refuses is refused here with the
// same words, and what both take is the same stream.
func TestMutatedStreamPayloads(t *testing.T) {
	recording.RequireServer(t)
	real := startOracle(t, version.Redis70)
	real.reset(t, 2)
	real.mustDo(t, "CONFIG", "SET", "sanitize-dump-payload", "yes")
	payload := streamPayload(t, "XADD s 5-1 field 12", "XADD s 5-2 field b", "XADD s 7-1 b c d 999", "XADD s 8-1 field x", "XDEL s 5-2",
		"XGROUP CREATE s g 0", "XREADGROUP GROUP g c COUNT 1 STREAMS s >", "XREADGROUP GROUP g d COUNT 1 STREAMS s >", "XGROUP CREATE s h 7")
	value := []byte(payload[:len(payload)-dumpFooterLen])
	taken, refused := 0, 0
	for at := range value {
		for _, flip := range []byte{1, 2, 3, 4, 8, 0x10, 0x20, 0x40, 0x80, 0xff} {
			damaged := slices.Clone(value)
			damaged[at] ^= flip
			ours := newPeer(t, 2)
			both := func(argv ...[]byte) (got, want string) {
				return string(ours.do(argv)), string(real.do(t, argv, false))
			}
			got, want := both([]byte("RESTORE"), []byte("s"), []byte("0"), rdb.AppendDumpFooter(damaged, 0), []byte("REPLACE"))
			switch {
			case got[0] == '-' && want[0] == '+': // its length or its counts are wrong, which Redis does not mind
				refused++
			case got != want:
				t.Fatalf("byte %d changed by %#02x: got %q want %q", at, flip, got, want)
			case got[0] == '+':
				taken++
				got, want = both(bytes.Fields([]byte("XINFO STREAM s FULL"))...)
				if recorded.ReplaceAllString(got, "") != recorded.ReplaceAllString(want, "") {
					t.Fatalf("byte %d changed by %#02x: got %q want %q", at, flip, got, want)
				}
			}
		}
	}
	if refused > taken/5 {
		t.Errorf("%d payloads were refused that Redis takes; %d were taken", refused, taken)
	}
}

// FuzzRestoredStream does with any payload that is taken what there is to do with a stream.
func FuzzRestoredStream(f *testing.F) {
	f.Add([]byte("\x13\x01\x10\x00\x00\x00\x00\x00\x00\x00\x05\x00\x00\x00\x00\x00\x00\x00\x01\x1d\x1d\x00\x00\x00\n\x00\x01\x01\x00\x01\x01\x01\x81a\x02\x00\x01\x02\x01\x00\x01\x00\x01\x81b\x02\x04\x01\xff\x01\x05\x01\x05\x01\x00\x00\x01\x00"))
	peers := mutate.Reuse(1000, func(t *testing.T) *peer { return newPeer(t, 2) })
	mutate.Fuzz(f, func(t *testing.T, value []byte) {
		p := peers(t)
		p.run("DEL s t")
		restore := [][]byte{[]byte("RESTORE"), []byte("s"), []byte("0"), rdb.AppendDumpFooter(slices.Clone(value), 0)}
		if reply := p.do(restore); reply[0] == '-' || p.run("TYPE s") != "+stream\r\n" {
			return
		}
		for _, line := range []string{
			`XINFO STREAM s FULL COUNT 0`,
			`XRANGE s - +`,
			`XREVRANGE s + -`,
			`XGROUP CREATE s group 0`,
			`XREADGROUP GROUP group c COUNT 2 STREAMS s >`,
			`XREADGROUP GROUP g c STREAMS s 0`,
			`XAUTOCLAIM s g d 0 0`,
			`XPENDING s g - + 9`,
			`XADD s * a b`,
			`XDEL s 5-1 5-2 7-1`,
			`XTRIM s MAXLEN ~ 1`,
			`XTRIM s MINID 7`,
			`COPY s t`,
			`DUMP t`,
			`XGROUP DELCONSUMER s g d`,
			`XTRIM s MAXLEN 0`,
			`XADD s * a b`,
			`XINFO STREAM s`,
		} {
			p.run(line)
		}
	})
}
