// Runtests runs go test for the Makefile. It prints a line for each package, with its failures, and then the counts:
//
//	$ go run ./.ci/runtests ./lab/view/... -vet=off
//	[1/2] ok    lab/view/rule  0.0s
//	[2/2] ok    lab/view  0.1s
//	412 passed, 0 failed, 0 skipped
//
// The packages come first, and the flags of go test follow them. Subtests count as tests. With -v or -bench, it prints
// what go test prints, and then the counts.
//
// A test that failed against a real peer runs once more, and is listed as flaky if it passes then. No other test does,
// and none after a data race or a panic. If the variable CI is set, a test that misses its peer fails the run.
//
// It uses no library, so that make test needs nothing but the modules in go.mod, also without a network.
package main

import (
	"bufio"
	"cmp"
	"errors"
	"io"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
)

func main() {
	r := runner{goProgram: cmp.Or(os.Getenv("GO"), "go"), out: os.Stdout, needsPeers: os.Getenv("CI") != ""}
	if !r.run(os.Args[1:]) {
		os.Exit(1)
	}
}

type runner struct {
	goProgram  string
	out        io.Writer
	needsPeers bool
}

// run runs go test with args, and reports whether all went well.
func (r runner) run(args []string) bool {
	firstFlag := slices.IndexFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "-") })
	if firstFlag < 0 {
		firstFlag = len(args)
	}
	packages, flags := args[:firstFlag], args[firstFlag:]

	all := newResults(r.out, r.countPackages(packages), slices.ContainsFunc(flags, asksForOutput.MatchString))
	err := r.goTest(all, args)
	if err != nil && len(all.failures()) == 0 {
		all.fail("go test: " + err.Error())
	}
	r.retry(all, flags)
	r.checkPeers(all)

	for _, f := range all.failures() {
		all.printf("FAILED: %s\n", f)
	}
	passed, failed, skipped := all.counts()
	all.printf("%d passed, %d failed, %d skipped\n", passed, failed, skipped)
	return failed == 0
}

// asksForOutput matches the flags of somebody who wants to read the output of tests that pass.
var asksForOutput = regexp.MustCompile(`^--?(test\.)?(v|bench|fuzz|list|cover\w*)(=|$)`)

// countPackages returns how many packages with tests match the patterns. If one is wrong, go test will say so.
func (r runner) countPackages(patterns []string) int {
	args := append([]string{"list", "-e", "-find", "-f", "{{if or .TestGoFiles .XTestGoFiles}}x{{end}}"}, patterns...)
	out, _ := exec.Command(r.goProgram, args...).Output()
	return strings.Count(string(out), "x")
}

// goTest runs go test, and adds its events to all.
func (r runner) goTest(all *results, args []string) error {
	cmd := exec.Command(r.goProgram, append([]string{"test", "-json"}, args...)...)
	cmd.Stderr = os.Stderr
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	for lines := bufio.NewReader(stdout); ; {
		line, err := lines.ReadBytes('\n')
		all.read(line)
		if errors.Is(err, io.EOF) {
			return cmd.Wait()
		}
		if err != nil {
			return errors.Join(err, cmd.Process.Kill(), cmd.Wait())
		}
	}
}
