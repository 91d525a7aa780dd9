package simtime

import "testing"

func TestLibraryLoopIsNamedByItsOutermostCall(t *testing.T) {
	const file = "/mod/example.com/queue@v1.0.0/poll.go:7"
	for outermost, want := range map[string]string{
		"example.com/queue.poll":                                    "example.com/queue.poll at " + file,
		"github.com/redis/go-redis/v9.(*channel).initMsgChan.func1": "",
		"redislab/node/io/transport.serve":                          "",
	} {
		g := goroutine{frames: "github.com/redis/go-redis/v9.(*Client).Process(0x1)\n\t/mod/redis.go:1 +0x1\n" +
			outermost + "()\n\t" + file + " +0x1\ncreated by example.com/queue.Start in goroutine 3\n\t" + file + " +0x1"}
		got := g.libraryPlace()
		if got != want {
			t.Errorf("libraryPlace() = %q, want %q", got, want)
		}
	}
}
