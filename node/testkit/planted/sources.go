package planted

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// Check fails the test unless each bug still has its place in the sources. It builds nothing.
func Check(t *testing.T, bugs []Bug) {
	t.Helper()
	plant(t, moduleRoot(t), bugs)
}

// insertion is a text that goes into a file. Bugs only add text, so one bug may lie within another.
type insertion struct {
	at   int
	text string
	// order sorts the insertions at one place: what ends there, the inner first; then what begins, the outer first.
	order []int
}

// plant returns the text of each file that has bugs, with a switch for each.
func plant(t *testing.T, root string, bugs []Bug) map[string]string {
	t.Helper()
	texts, insertions := map[string]string{}, map[string][]insertion{}
	for i, bug := range bugs {
		if texts[bug.File] == "" {
			source, err := os.ReadFile(filepath.Join(root, filepath.FromSlash(bug.File)))
			if err != nil {
				t.Fatal(err)
			}
			texts[bug.File] = string(source)
		}
		from, ok := bug.find(texts[bug.File])
		if !ok {
			t.Errorf("%s: %s does not have %q once, after %q", bug.Name, bug.File, bug.Right, bug.After)
			continue
		}
		insertions[bug.File] = append(insertions[bug.File], bug.switchAt(from, i)...)
	}
	if t.Failed() {
		t.FailNow()
	}
	for file, all := range insertions {
		slices.SortFunc(all, func(a, b insertion) int {
			return cmp.Or(cmp.Compare(a.at, b.at), slices.Compare(a.order, b.order))
		})
		for _, in := range slices.Backward(all) {
			texts[file] = texts[file][:in.at] + in.text + texts[file][in.at:]
		}
	}
	return texts
}

// find returns where Right begins in a file's text.
func (b Bug) find(text string) (from int, ok bool) {
	landmark := cmp.Or(b.After, b.Right)
	if strings.Count(text, landmark) != 1 {
		return 0, false
	}
	start := strings.Index(text, landmark)
	offset := strings.Index(text[start:], b.Right)
	return start + offset, offset >= 0
}

// switchAt returns the insertions that make the source do the right thing or the wrong one. The bug's number keeps
// bugs with the same Right apart.
func (b Bug) switchAt(from, number int) []insertion {
	const ends, statements, begins = 0, 1, 2
	if b.Extra != "" {
		extra := fmt.Sprintf("if planted(%q, false, true) { %s }; ", b.Name, b.Extra)
		return []insertion{{from, extra, []int{statements, number}}}
	}
	before, after := fmt.Sprintf("planted(%q, ", b.Name), ", "+b.Wrong+")"
	if b.Wrong == "" {
		before, after = fmt.Sprintf("if planted(%q, true, false) { ", b.Name), " }"
	}
	isExpression := min(len(b.Wrong), 1) // a call may be both, and then the statement is outside
	return []insertion{
		{from, before, []int{begins, -len(b.Right), isExpression, number}},
		{from + len(b.Right), after, []int{ends, len(b.Right), -isExpression, -number}},
	}
}
