package sweep

import (
	"flag"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"redislab/lab/base/lists"
	"redislab/lab/internal/runtime/simtime"
)

// wantedCases compares what go test -run asks for with what all sweeps of one test have, also in its sub-tests.
type wantedCases struct {
	mu       sync.Mutex
	required []string // the whole names that -run gives for exactly one of these sweeps
	asked    []string // all that looks like a part of a name
	offered  []string
	selected []string // the sub-tests that -run has let through
}

// wantedByTest has the wantedCases of each top-level test, since its sweeps share nothing else.
var wantedByTest sync.Map

// checkSelection makes the top-level test fail at its end if go test -run has asked for a case in vain.
func (s *sweeper) checkSelection(t *testing.T, strikes []strike) {
	asked := lists.Filter(lists.Map(s.selection, topLevel), looksLikeCase)
	if len(asked) == 0 {
		return
	}
	top := simtime.TopLevelTest(t)
	found, isKnown := wantedByTest.LoadOrStore(top, &wantedCases{})
	w := found.(*wantedCases)
	if !isKnown {
		top.Cleanup(func() {
			wantedByTest.Delete(top)
			if name := w.missing(); name != "" && !top.Failed() {
				top.Errorf("%sthe operation has no case %s here. Its cases are:\n%s",
					notJudged, name, strings.Join(w.offered, "\n"))
			}
		})
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	pattern := flagValue("test.run")
	w.asked, w.required = append(w.asked, asked...), append(w.required, namesGivenFor(t.Name(), pattern)...)
	w.selected = append(w.selected, s.begun...)
	for _, at := range strikes {
		w.offered = lists.AppendNew(w.offered, at.name)
		mayMatch := func(part string) bool { return strings.Contains(at.name, part) }
		if flagValue("test.skip") != "" && slices.ContainsFunc(asked, mayMatch) {
			w.selected = append(w.selected, at.name)
		}
	}
}

// missing returns a name that has selected nothing, or "".
func (w *wantedCases) missing() string {
	if len(w.selected) == 0 {
		return w.asked[0]
	}
	return lists.First(w.required, func(name string) bool {
		return !slices.ContainsFunc(w.selected, func(subTest string) bool { return strings.Contains(subTest, name) })
	})
}

// commandPattern matches a command as a case's name has it.
var commandPattern = regexp.MustCompile(`^[A-Z]{3,}(_.*)?$`)

// looksLikeCase tells a part of a case's name from the name of another sub-test.
func looksLikeCase(text string) bool {
	hasFault := slices.ContainsFunc(allFaults(), func(f Fault) bool { return strings.Contains(text, string(f)) })
	return hasFault || strings.Contains(text, ",") || commandPattern.MatchString(text)
}

// namesGivenFor returns the whole names of cases that a pattern without wildcards gives for a test.
func namesGivenFor(test, pattern string) (names []string) {
	if strings.ContainsAny(pattern, `.[*+?{\`) {
		return nil
	}
	for _, example := range examplesOfPattern(pattern) {
		below, ok := strings.CutPrefix(example, test+"/")
		if ok && caseNamePattern.MatchString(topLevel(below)) {
			names = append(names, topLevel(below))
		}
	}
	return names
}

func flagValue(name string) string { return flag.Lookup(name).Value.String() }
