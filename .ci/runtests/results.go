package main

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
)

// event is a line of go test -json.
type event struct {
	Action  action
	Package string
	Test    string // "" for the package itself
	Output  string
	Elapsed float64
}

type action string

const (
	actionRun         action = "run"
	actionOutput      action = "output"
	actionBuildOutput action = "build-output"
	actionPass        action = "pass"
	actionBench       action = "bench" // a benchmark has passed
	actionFail        action = "fail"
	actionSkip        action = "skip"
)

type testID struct{ pkg, name string }

func (id testID) String() string { return strings.TrimSpace(id.shortPackage() + " " + id.name) }

func (id testID) shortPackage() string { return strings.TrimPrefix(id.pkg, "redislab/") }

// contains reports whether other is this test or one of its subtests.
func (id testID) contains(other testID) bool {
	return id.pkg == other.pkg && (id.name == other.name || strings.HasPrefix(other.name, id.name+"/"))
}

// result is one run of a test. Its name is "" for what a package does outside its tests.
type result struct {
	testID
	end    action // "" while it runs
	output []string
}

func (r *result) says(text string) bool {
	return slices.ContainsFunc(r.output, func(line string) bool { return strings.Contains(line, text) })
}

// results collects the events of go test, and prints its progress.
type results struct {
	out                        io.Writer
	isVerbose                  bool
	packageCount, packagesDone int

	all    []*result // in the order of their starts; -count gives a test several
	latest map[testID]*result
}

func newResults(out io.Writer, packageCount int, isVerbose bool) *results {
	return &results{out: out, packageCount: packageCount, isVerbose: isVerbose, latest: map[testID]*result{}}
}

func (rs *results) printf(format string, args ...any) { _, _ = fmt.Fprintf(rs.out, format, args...) }

// read takes one line of go test's output.
func (rs *results) read(line []byte) {
	var e event
	if json.Unmarshal(line, &e) != nil {
		rs.printf("%s", line)
		return
	}
	if e.Action == actionBuildOutput {
		rs.printf("%s", e.Output)
	}
	if e.Package == "" {
		return
	}
	id := testID{e.Package, e.Test}
	r := rs.latest[id]
	if r == nil || e.Action == actionRun {
		r = &result{testID: id}
		rs.all, rs.latest[id] = append(rs.all, r), r
	}
	switch e.Action {
	case actionOutput:
		r.output = append(r.output, e.Output)
		if rs.isVerbose {
			rs.printf("%s", e.Output)
		}
	case actionPass, actionBench, actionFail, actionSkip:
		r.end = e.Action
		if e.Test == "" {
			rs.endPackage(r, e.Elapsed)
		}
	}
}

func (rs *results) endPackage(pkg *result, seconds float64) {
	if pkg.end == actionSkip {
		return // it has no tests
	}
	for _, r := range rs.all {
		if r.pkg == pkg.pkg && r.end == "" {
			r.end = pkg.end // a timeout or an exit has cut it off, or it is a benchmark
		}
	}
	rs.packagesDone++
	if rs.isVerbose {
		return
	}
	verdict, took := "ok", fmt.Sprintf("%.1fs", seconds)
	if pkg.end == actionFail {
		verdict = "FAIL"
	}
	if pkg.says("\t(cached)") {
		took = "(cached)"
	}
	total := fmt.Sprint(max(rs.packageCount, rs.packagesDone))
	rs.printf("[%*d/%s] %-4s  %s  %s\n", len(total), rs.packagesDone, total, verdict, pkg.shortPackage(), took)
	if pkg.end == actionFail {
		rs.printOutput(pkg.pkg)
	}
}

// fail records a failure that belongs to no test.
func (rs *results) fail(what string) {
	rs.all = append(rs.all, &result{testID: testID{pkg: what}, end: actionFail})
}

// failed returns the tests and packages that have failed.
func (rs *results) failed() []*result {
	return slices.DeleteFunc(slices.Clone(rs.all), func(r *result) bool { return r.end != actionFail })
}

// failures returns the tests that have failed, and the packages that have failed although none of their tests has.
func (rs *results) failures() []*result {
	failed := rs.failed()
	return slices.DeleteFunc(slices.Clone(failed), func(r *result) bool {
		isItsTest := func(other *result) bool { return other.pkg == r.pkg && other.name != "" }
		return r.name == "" && slices.ContainsFunc(failed, isItsTest)
	})
}

// printOutput prints what the failed tests of a package have said, and what the package has said outside its tests.
func (rs *results) printOutput(pkg string) {
	for _, r := range rs.failed() {
		if r.pkg != pkg || !slices.ContainsFunc(r.output, isNews) {
			continue
		}
		rs.printf("\n=== FAIL: %s\n", r)
		for _, line := range r.output {
			if isNews(line) {
				rs.printf("%s", line)
			}
		}
	}
	rs.printf("\n")
}

// isNews reports whether a line says more than go test's frames and verdicts.
func isNews(line string) bool {
	return !strings.HasPrefix(line, "=== ") && !strings.HasPrefix(line, "FAIL")
}

func (rs *results) counts() (passed, failed, skipped int) {
	for _, r := range rs.all {
		if r.name == "" {
			continue
		}
		switch r.end {
		case actionPass, actionBench:
			passed++
		case actionSkip:
			skipped++
		}
	}
	return passed, len(rs.failures()), skipped
}
