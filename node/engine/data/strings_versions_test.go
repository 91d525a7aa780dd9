package data

import (
	"strings"
	"testing"

	"redislab/node/redis/version"
)

// scriptOf makes a script with a step for each line of text.
func scriptOf(name, text string) script {
	s := script{name: name}
	for line := range strings.Lines(strings.TrimSpace(text)) {
		s.steps = append(s.steps, strings.TrimSpace(line))
	}
	return s
}

func TestStringsLater(t *testing.T) {
	compareLater(t, version.All, []script{
		scriptOf("set with a time", `
			config> lazyfree-lazy-expire no
			set k v pxat 33177117420000 get nx
			set k w exat 33177117420 get xx
			SET k x PXAT 5 GET
			EXISTS k
			SET k v EXAT 5
			SET k v PXAT 5 XX
			SET k v
			GETEX k PXAT 5
			RPUSH k a
			SET k v PXAT 5 NX
			SET k v PXAT 5
			EXISTS k`),
		scriptOf("bit ranges", `
			SET k foobar
			RPUSH l a
			BITCOUNT k 1
			BITCOUNT k -2
			BITCOUNT k 9
			BITCOUNT k x
			BITCOUNT k 0 x y
			BITCOUNT k -1 -3 x
			BITCOUNT k -1 -3 BIT
			BITCOUNT none 1
			BITCOUNT none x 0
			BITCOUNT none 0 0 x
			BITCOUNT l 1
			BITCOUNT l x 1
			BITCOUNT l -1 -3
			BITCOUNT l 1 2 3 4
			BITPOS k 1 0 x y
			BITPOS l 1 0 x
			BITPOS none 1 x
			BITPOS none 0 3 1
			BITPOS none 1 0 1 BIT x`),
		scriptOf("options that came later", `
			SET k v
			SET k w IFEQ v
			SET k w IFNE x
			BITOP DIFF d k k
			BITOP ONE d k
			XADD s KEEPREF 1-1 a b
			XGROUP CREATE s g 0 MKSTREAM
			XTRIM s MAXLEN 0 ACKED
			XREADGROUP GROUP g c CLAIM 0 STREAMS s >`),
	})
}

// The default version accepts what Redis 7.0 accepted, although 7.4 refuses it.
func TestStringsAndStreamsStayLenient(t *testing.T) {
	old, all := newPeer(t, 2), newPeerOf(t, version.All, 2)
	for _, step := range scriptOf("", `
		BITCOUNT none x 0
		BITPOS none 1 x
		XADD s 5-1 a b
		XREAD BLOCK 9223372036854775807 STREAMS s 0
		XDEL s 5-1
		XSETID s 1-1`).steps {
		if got, want := all.run(step), old.run(step); got != want {
			t.Errorf("%s: got %q want %q", step, got, want)
		}
	}
}
