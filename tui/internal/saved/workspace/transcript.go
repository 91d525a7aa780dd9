package workspace

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"sync/atomic"
)

// eventMarker begins each line in which a test program with -test.v=test2json reports an event, also after a print
// that lacks its newline. go test -json reads the same lines, but would link the program again for each exercise.
const eventMarker = 0x16

// maxOutputBytes is how much of the end of a section is kept at least, since a learner's loop may print forever.
const maxOutputBytes = 1 << 20

// section is what a test has printed between two events.
type section struct{ test, text string }

// transcript sorts a test program's output by test. It forgets the cases that pass, since a sweep has hundreds.
type transcript struct {
	root    string       // the exercise's test
	ownFile string       // the learner's file
	events  atomic.Int64 // how many so far; only this field may be read while the program runs

	unread  []byte // since the last event
	current string // the test that is printing

	sections    []section
	firstPrints []string // of the first run that printed
	notes       []string // what the sweeps say that they have covered
	firstCases  []string // for each sub-test of root, its first innermost test
	failed      string   // the first test that failed, which is the innermost

	hasStarted, hasPassed bool // root
	hasEnded              bool // the program, without a crash
}

func (t *transcript) Write(p []byte) (int, error) {
	for line := range bytes.Lines(p) {
		t.unread = append(t.unread, line...)
		if line[len(line)-1] == '\n' {
			t.readLastLine()
		}
	}
	if len(t.unread) > 2*maxOutputBytes {
		t.unread = slices.Clone(t.unread[len(t.unread)-maxOutputBytes:])
	}
	return len(p), nil
}

func (t *transcript) readLastLine() {
	start := bytes.LastIndexAny(t.unread[:len(t.unread)-1], "\n"+string(rune(eventMarker)))
	if start < 0 || t.unread[start] != eventMarker {
		return
	}
	words := append(strings.Fields(string(t.unread[start+1:])), "", "", "")
	isLast := words[0] == "PASS" || words[0] == "FAIL"
	if !isLast && words[0] != "===" && words[0] != "---" {
		return // the learner has printed that byte
	}
	t.unread = t.unread[:start]
	t.endSection()
	t.events.Add(1)
	t.hasEnded = isLast
	t.apply(words[1], words[2])
}

func (t *transcript) apply(action, test string) {
	switch action {
	case "RUN":
		t.current, t.hasStarted = test, true
		t.noteCase(test)
	case "NAME", "CONT":
		t.current = test
	case "FAIL:":
		t.failed = cmp.Or(t.failed, test)
	case "PASS:", "SKIP:":
		if test == t.root {
			t.hasPassed = action == "PASS:"
			return
		}
		t.sections = slices.DeleteFunc(t.sections, func(s section) bool { return s.test == test })
	}
}

func (t *transcript) noteCase(test string) {
	last := len(t.firstCases) - 1
	switch {
	case test == t.root:
	case last >= 0 && strings.HasPrefix(test, t.firstCases[last]+"/"):
		t.firstCases[last] = test
	case last < 0 || strings.Count(test, "/") == 1:
		t.firstCases = append(t.firstCases, test)
	}
}

func (t *transcript) endSection() {
	text := string(t.unread)
	t.unread = t.unread[:0]
	if text == "" {
		return
	}
	t.sections = append(t.sections, section{t.current, text})
	var prints []string
	for _, line := range parseOutput(text) {
		switch {
		case line.isNote():
			t.notes = append(t.notes, line.text)
		case line.file == "" || line.file == t.ownFile:
			prints = append(prints, line.position+line.text)
		}
	}
	if t.firstPrints == nil && t.hasStarted {
		t.firstPrints = prints
	}
}

// close reads the rest of the output. It returns the runtime's report if the program has crashed.
func (t *transcript) close() (crash string) {
	if !t.hasEnded {
		start := crashStart(string(t.unread))
		crash, t.unread = string(t.unread[start:]), t.unread[:start]
		t.failed = cmp.Or(t.failed, t.current)
	}
	t.endSection()
	return crash
}

// failure returns the messages of the tests that didn't pass, and the prints of the one that failed first.
func (t *transcript) failure(dir string) (messages, prints []string) {
	for _, s := range t.sections {
		for _, line := range parseOutput(s.text) {
			switch {
			case line.isNote():
			case line.file == "" && s.test == t.failed:
				prints = append(prints, line.text)
			case line.file == "":
			case isInFolder(dir, line.file):
				messages = append(messages, line.position+line.text)
			default:
				messages = append(messages, line.text) // a line of the lab
			}
		}
	}
	return messages, prints
}
