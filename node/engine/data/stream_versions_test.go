package data

import (
	"strings"
	"testing"

	"redislab/node/redis/version"
)

func TestStreamsLater(t *testing.T) {
	compareLater(t, version.All, []script{
		scriptOf("errors", `
			XREAD STREAMS a b c
			XREADGROUP GROUP g c STREAMS a b c
			XADD s 5-18446744073709551615 a b
			XADD s 5-* a b
			XREAD BLOCK 9223372036854775807 STREAMS s 0
			XDEL s 5-18446744073709551615
			XSETID s 1-1
			XSETID s 6-1`),
		scriptOf("last entry", `
			XREAD STREAMS s +
			XGROUP CREATE s g 0 MKSTREAM
			XREAD STREAMS s +
			XREADGROUP GROUP g c STREAMS s +
			XADD s 1-1 a b
			XADD s 2-0 c d
			XADD t 7-1 e f
			XREAD COUNT 5 STREAMS s none t + + 0
			XDEL s 2-0
			XREAD STREAMS s +`),
		scriptOf("consumers", `
			XGROUP CREATE s g 0 MKSTREAM
			XREADGROUP GROUP g early STREAMS s >
			XREADGROUP GROUP g quiet NOACK STREAMS s >
			XADD s 1-1 a b
			XADD s 2-1 a b
			XADD s 3-1 a b
			XREADGROUP GROUP g quiet NOACK COUNT 1 STREAMS s >
			XREADGROUP GROUP g reader STREAMS s >
			XREADGROUP GROUP g reader STREAMS s 0
			XREADGROUP GROUP g historian STREAMS s 0
			XCLAIM s g unlucky 0 9-9
			XCLAIM s g wrong 0 2-1 FOO
			XCLAIM s g claimer 0 2-1
			XAUTOCLAIM s g patient 100000 0
			XAUTOCLAIM s g sweeper 0 3-1
			COPY s t
			ages> XINFO CONSUMERS t g
			ages> XINFO STREAM s FULL`),
		randomStreams(1, strings.Replace(streamTemplates, "DUMP p|DUMP q", "XREAD STREAMS <sk> +", 1)),
	})
}

func TestStreamConsumerTimes(t *testing.T) {
	p := newPeerOf(t, version.Redis72, 2)
	p.now = func() int64 { return 1000 }
	p.run("XGROUP CREATE s g 0 MKSTREAM")
	p.run("XADD s 1-1 a b")
	p.run("XREADGROUP GROUP g c STREAMS s >")
	p.clockOffsetMs = 30
	p.run("XREADGROUP GROUP g c STREAMS s >")
	p.clockOffsetMs = 35
	for line, want := range map[string]string{
		"XINFO CONSUMERS s g": "idle :5 $8 inactive :35 ",
		"XINFO STREAM s FULL": "seen-time :1030 $11 active-time :1000 ",
	} {
		if got := strings.ReplaceAll(p.run(line), "\r\n", " "); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q in it", line, got, want)
		}
	}
}

func TestTrimAcked(t *testing.T) {
	const filled = `config> stream-node-max-entries 2; XADD x 1-1 a b; XADD x 2-1 a b; XADD x 3-1 a b; XADD x 4-1 a b; XADD x 5-1 a b
		XGROUP CREATE x g 0; XREADGROUP GROUP g c STREAMS x >; `
	compareLater(t, version.Redis82, []script{
		{"ends with a block", splitSteps(filled + `XACK x g 3-1 4-1 5-1; XTRIM x MAXLEN 4 ACKED; XTRIM x MAXLEN 3 ACKED; XINFO STREAM x`)},
		{"leaves an empty block", splitSteps(filled + `XACK x g 1-1; XDEL x 2-1; XTRIM x MINID ~ 2-0 ACKED; XINFO STREAM x; XTRIM x MAXLEN 0 ACKED; XINFO STREAM x`)},
	})
}

// Redis 8.8 propagates a new entry of an idempotent producer with its ID, and a duplicate as it came.
func TestIdempotentEntriesFromMaster(t *testing.T) {
	p := fixedClockPeerOf(t, version.All)
	p.fromMaster = true
	p.runAndDescribe("XADD s IDMP p i 1-1 a b; XADD s MAXLEN 0 IDMP p i * a c; XADD s IDMPAUTO p 2-1 a d; XADD s IDMPAUTO p * a d")
	const want = "*2 *2 $3 1-1 *2 a b *2 $3 2-1 *2 a d"
	if got := p.runAndDescribe("XRANGE s - +"); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
