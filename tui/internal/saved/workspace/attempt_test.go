package workspace

import (
	"errors"
	"slices"
	"strings"
	"testing"
)

func TestJudge(t *testing.T) {
	exit := errors.New("exit status 1")
	const (
		run       = "¶=== RUN   TestA\n"
		pass      = "¶--- PASS: TestA (0s)\n¶=== NAME  \n¶PASS\n"
		fail      = "¶--- FAIL: TestA (0s)\n¶=== NAME  \n¶FAIL\n"
		otherCase = "¶=== RUN   TestA/1\nother\n    lab.go:1: unreached\n¶--- SKIP: TestA/1 (0s)\n¶=== NAME  TestA\n"
		stack     = "\n\ngoroutine 7 [running]:\nshop.spin()\n\t/ann/a.go:12 +0x1\n\t/ann/a_test.go:3 +0x1\n"
	)
	for _, tt := range []struct {
		name, text              string
		err                     error
		verdict, output, prints string
	}{
		{"no newline", run + "here" + pass, nil, "passed", "", "here"},
		{"escape codes", run + "\x1b[31mred\x1b]0;title\a¶!\n" + pass, nil, "passed", "", "red!"},
		{"printed verdict", run + "--- PASS: TestA (0s)\n", nil,
			"not judged: the test didn't run", "", "--- PASS: TestA (0s)"},
		{"swept", run + "first" + otherCase + "    lab.go:1: survived 9 cases\n" + pass, nil,
			"passed", "survived 9 cases", "first"},
		{"not swept", run + "x    lab.go:1: not swept\n" + pass, nil, "passed, but not swept", "not swept", "x"},
		{"failed case", run + "first" + otherCase + "¶=== RUN   TestA/2\nmine    lab.go:1: wrong\n         +0 s\n" +
			"¶--- FAIL: TestA/2 (0s)\n" + fail, exit, "failed", "wrong| +0 s", "mine"},
		{"sweep can't judge", run + "    lab.go:1: not judged: why\n" + fail, exit, "not judged", "not judged: why", ""},
		{"clock stops", run + "panic: not judged: why\n", exit, "not judged", "panic: not judged: why", ""},
		{"full disk", run + "    lab.go:1: write x: no space left on device\n" + fail, exit,
			"not judged: the test couldn't run", "write x: no space left on device", ""},
		{"advice", run + "    lab.go:1: give it l.Dialer(\"client\"); call Lab.Adopt\n" +
			"        or use inproc.Run in its place\n" + fail, exit,
			"failed", "give it env.Dialer; call env.CloseAtExit", ""},
		{"panic", run + "herepanic: oops" + stack, exit, "failed", "panic: oops|at a.go:12", "here"},
		{"hang", run + "¶=== RUN   TestA/2\nSIGQUIT: quit\nPC=0x1" + stack, errStalled,
			"failed: the test doesn't end", "at a.go:12|in the case TestA/2", ""},
	} {
		out := &transcript{root: "TestA", ownFile: "a.go"}
		for chunk := range slices.Chunk([]byte(strings.ReplaceAll(tt.text, "¶", "\x16")), 7) {
			_, _ = out.Write(chunk)
		}
		a := judge(out, tt.err, "/ann")
		got := []string{a.Verdict().En, strings.Join(a.Output, "|"), strings.Join(a.Prints, "|")}
		want := []string{tt.verdict, tt.output, tt.prints}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", tt.name, got, want)
		}
	}
}
