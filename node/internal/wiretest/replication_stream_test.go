package wiretest

import (
	"context"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"
)

// streamWorkload is what producers and consumers do. "#" becomes one of the entries' IDs, "*" stays: the master chooses.
const streamWorkload = `XADD s * n 1|XADD s * n 2 m 3|XADD s * n 4|XADD s MAXLEN ~ 30 * n 5|XADD s MINID ~ # * n 6|XADD t NOMKSTREAM MAXLEN 40 * n 7|XDEL s #|XTRIM t MAXLEN ~ 20|XTRIM s MINID #|COPY s t REPLACE
XGROUP CREATE s g 0 MKSTREAM|XGROUP CREATE s h $ MKSTREAM|XGROUP CREATE t g 0|XGROUP SETID s h #|XGROUP SETID s g # ENTRIESREAD 7|XGROUP DELCONSUMER s g c|XGROUP CREATECONSUMER s h e|XGROUP DESTROY t g
XREADGROUP GROUP g c COUNT 3 STREAMS s >|XREADGROUP GROUP g d COUNT 2 STREAMS s >|XREADGROUP GROUP h d NOACK COUNT 2 STREAMS s >|XREADGROUP GROUP g c STREAMS s t > >|XREADGROUP GROUP h c COUNT 2 STREAMS s >
XACK s g # # #|XACK s h #|XCLAIM s g d 0 # #|XCLAIM s g e 0 # FORCE LASTID #|XCLAIM s h e 0 # JUSTID|XAUTOCLAIM s g d 0 0 COUNT 2|XAUTOCLAIM s h e 0 0 JUSTID`

// TestStreamsReachReplicas has a real replica and ours follow the same master: what they make of its commands is the same to the
// last pending entry.
func TestStreamsReachReplicas(t *testing.T) {
	t.Parallel()
	for _, m := range []serverKind{ourServer, realRedis70} {
		t.Run("from-"+m.name, func(t *testing.T) {
			ctx := context.Background()
			addr := m.start(t, t.TempDir())
			master := testClient(t, addr)
			master.ConfigSet(ctx, "stream-node-max-entries", "7")
			var replicas []*redis.Client
			for _, s := range []serverKind{realRedis70, ourServer} {
				r := testClient(t, s.start(t, t.TempDir()))
				replicaOf(t, r, addr)
				awaitInSync(t, master, r)
				replicas = append(replicas, r)
			}
			random := rand.New(rand.NewPCG(4, 2))
			from := strings.FieldsFunc(streamWorkload, func(r rune) bool { return r == '|' || r == '\n' })
			for range 20 {
				workOnStreams(ctx, master, random, from)
				for _, r := range replicas {
					awaitInSync(t, master, r)
				}
				for _, key := range []string{"s", "t"} {
					want, got := wholeStream(ctx, replicas[0], key), wholeStream(ctx, replicas[1], key)
					if want != got {
						t.Fatalf("%s is\n%s\nand on the real replica\n%s", key, got, want)
					}
				}
			}
			if master.XLen(ctx, "s").Val() == 0 {
				t.Error("nothing is left in the stream: the comparison proves little")
			}
		})
	}
}

// workOnStreams sends fifty commands; many have nothing to work on.
func workOnStreams(ctx context.Context, master *redis.Client, random *rand.Rand, from []string) {
	ids := []string{"0"}
	for _, e := range master.XRange(ctx, "s", "-", "+").Val() {
		ids = append(ids, e.ID)
	}
	for range 50 {
		var words []any
		for word := range strings.FieldsSeq(from[random.IntN(len(from))]) {
			if word == "#" {
				word = ids[random.IntN(len(ids))]
			}
			words = append(words, word)
		}
		master.Do(ctx, words...)
	}
}

// seenTimePattern is when a server heard of a consumer, which is not the same on each.
var seenTimePattern = regexp.MustCompile(`seen-time\D\d+`)

func wholeStream(ctx context.Context, c *redis.Client, key string) string {
	return seenTimePattern.ReplaceAllString(fmt.Sprint(c.Do(ctx, "XINFO", "STREAM", key, "FULL", "COUNT", "0").Val(), c.Do(ctx, "XINFO", "GROUPS", key).Val()), "")
}
