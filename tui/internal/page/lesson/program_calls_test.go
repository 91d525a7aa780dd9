package lesson_test

import (
	"testing"
	"time"
)

func TestPlaygroundShowsTheWritersCalls(t *testing.T) {
	for _, kind := range []string{"sentinel", "cluster", "one-to-many"} {
		inPlayground(t, kind, func(_ *testing.T, p *playgroundDriver) {
			p.do("kill node-1")
			p.passTime(time.Second)
			p.press("/a")
			p.wantText("The program's go-redis calls", "✓ ", `rdb.RPush(ctx, "`, " alike", "✗ ", "→ err: ")
		})
	}
}
