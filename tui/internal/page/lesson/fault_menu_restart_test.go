package lesson_test

import (
	"testing"
	"time"
)

func TestRestartMenuBeginsAtTheDeadNode(t *testing.T) {
	inPlayground(t, "one-to-many", func(_ *testing.T, p *playgroundDriver) {
		p.do("kill node-2")
		p.passTime(time.Second)
		p.press("/f", "r").wantText("▸ 2 node-2  killed")
	})
}
