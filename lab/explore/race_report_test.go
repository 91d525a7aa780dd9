package explore

import (
	"bufio"
	"io"
	"strings"
	"testing"
)

type ignoredInput struct{ io.Writer }

func (ignoredInput) Close() error { return nil }

func TestOutputKeepsARaceReport(t *testing.T) {
	stack := strings.Repeat("  shop.count()\n      shop.go:7 +0x1\n", 20)
	race := "==================\nWARNING: DATA RACE\nRead at 0x1 by goroutine 8:\n" + stack +
		"\nPrevious write at 0x1 by goroutine 9:\n" + stack + "==================\n"
	const ended, failed = reportLinePrefix + `{"Lasted":1}` + "\n", reportLinePrefix + `{"Verdict":"failed"}` + "\n"
	log := strings.Repeat(strings.Repeat("x", maxOutputBytes/30)+"\n", 31)
	for name, output := range map[string]string{
		"before a long log": race + log + ended + failed,
		"after a long log":  log + race + ended + failed,
		"in the clean-up":   "log\n" + ended + race + failed,
		"before a panic":    race + "panic: oh\n",
	} {
		w := worker{stdin: ignoredInput{io.Discard}, stdout: bufio.NewReader(strings.NewReader(output))}
		o, _ := w.runJob(Job{})
		got := shortenOutput(o.Output)
		if !strings.HasPrefix(got, "WARNING: DATA RACE\nRead at") || !strings.Contains(got, "Previous write") {
			t.Errorf("%s: got %.80q, want the heading and both accesses", name, got)
		}
		if !w.isSpent {
			t.Errorf("%s: the worker is kept, though it won't report that race again", name)
		}
	}
}
