package transcript

import (
	"regexp"
	"slices"
	"strings"
)

var (
	// errorPattern matches a line that is an error by itself.
	errorPattern = regexp.MustCompile(`^[ \d)]*\(error\) |^(\[ERR\]|ERR|Could not connect) |already in use|aborting`)
	// errorHeadPattern matches a program's error whose reason may follow on the next lines.
	errorHeadPattern = regexp.MustCompile(`^\*\*\* `)
	// sectionPattern matches a line with which redis-cli --cluster goes on to something else.
	sectionPattern = regexp.MustCompile(`^(>>> [A-Z]|\[OK\]|[MS]: )`)
	// logLinePattern matches a line of a server's log, and captures its level.
	logLinePattern = regexp.MustCompile(`^\d+:[A-Z] \d+ \w+ \d+ [\d:.]+ ([-.*#]) `)
	// createPlanPattern matches the slots and the replicas that --cluster create assigns.
	createPlanPattern = regexp.MustCompile(`^(Master\[\d+\] -> |Adding replica )`)
)

const (
	maxReasonLines    = 4  // of one error
	maxEssentialLines = 12 // a program may report thousands of errors
	maxEssentialRows  = 4  // of one line
)

// essentialLines returns the ascending indices of the lines that folding keeps, however few rows there are: the errors
// with their reasons, and then the plan of a new cluster. A line that repeats another is left out.
func (r reply) essentialLines() (indices []int) {
	keep := func(from, to int) {
		for i := from; i < to && len(indices) < maxEssentialLines; i++ {
			if !slices.ContainsFunc(indices, func(kept int) bool { return r.lines[kept] == r.lines[i] }) {
				indices = append(indices, i)
			}
		}
	}
	for i, line := range r.lines {
		switch {
		case strings.TrimSpace(line) == "":
		case errorHeadPattern.MatchString(line):
			keep(r.warningsBefore(i), r.endOfReason(i))
		case errorPattern.MatchString(line), logLevel(line) == "" && r.warningsBefore(i) < i:
			keep(r.warningsBefore(i), i+1)
		}
	}
	for i, line := range r.lines {
		if createPlanPattern.MatchString(line) {
			keep(i, i+1)
		}
	}
	slices.Sort(indices)
	return indices
}

// endOfReason returns the index after the last line that belongs to the error at head.
func (r reply) endOfReason(head int) int {
	end := head + 1
	for ; end < min(len(r.lines), head+1+maxReasonLines); end++ {
		line := r.lines[end]
		if strings.TrimSpace(line) == "" || logLevel(line) != "" || sectionPattern.MatchString(line) {
			break
		}
	}
	return end
}

// warningsBefore returns the index of the first of the warnings that a server has logged just before a line, or else
// that line's index. A server that fails to start logs the reason last, and the lab's error follows.
func (r reply) warningsBefore(line int) int {
	first := line
	for first > max(0, line-maxReasonLines) && logLevel(r.lines[first-1]) == "#" {
		first--
	}
	return first
}

// logLevel returns the sign of a log line's level, or "" for any other line.
func logLevel(line string) string {
	if match := logLinePattern.FindStringSubmatch(line); match != nil {
		return match[1]
	}
	return ""
}
