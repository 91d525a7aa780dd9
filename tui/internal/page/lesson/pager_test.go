package lesson_test

import (
	"fmt"
	"strings"
	"testing"

	"redislab/exercises/kit"
)

// A long reply is folded, and unfolds in a pager. One key leaves the pager, and so does the next command.
func TestLongRepliesUnfoldInAPager(t *testing.T) {
	for _, size := range append(sizes, [2]int{120, 40}) {
		d := newDriver(t, kit.Do, kit.En, size[0], size[1])
		d.s.Reply = func(string) string {
			reply := "*80\r\n"
			for i := range 80 {
				reply += fmt.Sprintf("$7\r\nline-%02d\r\n", i)
			}
			return reply
		}
		d.start().press("2", "x", "enter")
		d.wantText("node-3", "node-1> x", `1) "line-00"`, "of 80 lines; ctrl+o shows all")
		d.wantHidden("line-79", "next page")
		d.press("ctrl+o")
		d.wantText("node-1> x", `1) "line-00"`, fmt.Sprintf("1–%d / 80", size[1]-5), "[space] next page", "esc back")
		for range 80 / (size[1] - 5) {
			d.press(" ")
		}
		d.wantText(`80) "line-79"`, "[enter] back")
		d.press("esc").wantText("ctrl+o shows all", "node-1> ▏")
		d.press("/l").wantText("1–")
		if d.press("g"); strings.Contains(d.m.View(), "1–") || !strings.Contains(d.m.View(), "> g") {
			t.Errorf("the next command does not go to the console:\n%s", d.m.View())
		}
		d.run(d.m.Interrupt())
		d.press("/l").wantText("1–")
		if d.run(d.m.Interrupt()); strings.Contains(d.m.View(), "1–") {
			t.Error("ctrl+c does not close the pager")
		}
		d = newDriver(t, kit.Do, kit.En, size[0], size[1]).start()
		d.press("2", "x", "enter").wantHidden("ctrl+o", "next page")
	}
}
