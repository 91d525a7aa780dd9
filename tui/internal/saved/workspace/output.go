package workspace

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"redislab/node/resp"
)

// An attempt shows this many of the last lines, and this many characters of each.
const (
	maxOutputLines = 200
	maxLineWidth   = 2000
)

// With these words, a test says what its pass covers.
const (
	sweptPrefix    = "survived "
	notSweptPrefix = "not swept"
)

var (
	// messagePattern matches the first line of a test's message, which may follow a print without a newline.
	messagePattern = regexp.MustCompile(`^(.*?)    ((\S+\.go):\d+: )(.*)$`)
	// crashPattern matches the beginning of the runtime's last words.
	crashPattern = regexp.MustCompile(`panic: |fatal error: |runtime: |runtime/cgo: |SIG[A-Z]+: `)
	// crashNoisePattern matches the lines before the stack traces that don't help a learner.
	crashNoisePattern = regexp.MustCompile(`^\s*(running tests:$|Test\S+ \(\d\w+\)$|SIGQUIT: |PC=0x|$)`)
	// notJudgedPattern matches the message of a sweep that can't judge.
	notJudgedPattern = regexp.MustCompile(`^(\S+\.go:\d+: |panic: )?not judged: `)
	// machineFaultPattern matches the errors of a system that lacks a resource, or the test's backend.
	machineFaultPattern = regexp.MustCompile(`too many open files|cannot allocate memory|runtime: out of memory|` +
		`failed to create new OS thread|pthread_create failed|fork/exec |TempDir: |: starting Redis: |run on sim or redis|` +
		`: (no space left on device|disk quota exceeded|read-only file system|permission denied)`)
	// labDialerPattern and adoptPattern match the lab's names for what a learner gets from Env.
	labDialerPattern = regexp.MustCompile(`\b[lc]\.Dialer\([^)]*\)(, or (search with \S+|l\.Dialer.*))?|\bLab\.Dialer\b`)
	adoptPattern     = regexp.MustCompile(`\b(l|Lab)\.Adopt\b`)
	// testAdvicePattern matches advice and remarks that only a test's author can use.
	testAdvicePattern = regexp.MustCompile(`\b(give|use) inproc\.(Explore|Run) |the lab has softened a fault|` +
		`sweep in real time`)
)

// outputLine is a line of a test's message, or of a print.
type outputLine struct {
	file     string // that has logged the message; "" for a print
	position string // such as "a_test.go:7: ", in a message's first line
	text     string
}

func (l outputLine) isNote() bool {
	return l.position != "" && (strings.HasPrefix(l.text, sweptPrefix) || strings.HasPrefix(l.text, notSweptPrefix))
}

// parseOutput tells the messages of package testing from prints. It drops empty lines.
func parseOutput(text string) (lines []outputLine) {
	const indent = "    "
	file := "" // of the latest message
	for _, line := range splitLines(text) {
		match := messagePattern.FindStringSubmatch(line)
		switch {
		case file != "" && strings.HasPrefix(line, indent+indent):
			lines = append(lines, outputLine{file: file, text: line[2*len(indent):]})
		case match != nil:
			file = match[3]
			lines = append(lines, outputLine{text: match[1]}, outputLine{file, match[2], match[4]})
		case file != "" && strings.HasPrefix(line, indent): // from T.Output, which adds no position
			lines = append(lines, outputLine{file: file, text: line[len(indent):]})
		default:
			lines = append(lines, outputLine{text: line})
		}
	}
	return slices.DeleteFunc(lines, func(l outputLine) bool { return strings.TrimSpace(plainText(l.text)) == "" })
}

// crashStart returns the index at which the runtime's report begins, or the length of a text without one.
func crashStart(text string) int {
	at := crashPattern.FindStringIndex(text)
	if at == nil {
		return len(text)
	}
	return at[0]
}

// crashSummary returns the reason for a crash. Of the stack traces, it keeps the lines that the learner has written.
func crashSummary(crash, dir, ownFile string) []string {
	reason, stacks, _ := strings.Cut(crash, "\n\ngoroutine ")
	reason, _, _ = strings.Cut(reason, "\n\nruntime stack:")
	lines := slices.DeleteFunc(splitLines(reason), crashNoisePattern.MatchString)
	if strings.Contains(reason, ".go:") && strings.Contains(reason, " hangs: ") {
		return lines // the lab has named the place
	}
	for _, line := range splitLines(stacks) {
		place, isInDir := strings.CutPrefix(strings.TrimSpace(line), filepath.ToSlash(dir)+"/")
		place, _, _ = strings.Cut(place, " ")
		isOurs := strings.Contains(place, "_test.go:") && !strings.HasPrefix(place, ownFile+":")
		if isInDir && !isOurs && !slices.Contains(lines, "at "+place) {
			lines = append(lines, "at "+place)
		}
	}
	return lines
}

// withEnvAdvice rewords the lab's advice for code that has an Env, and no Lab.
func withEnvAdvice(lines []string) (reworded []string) {
	for _, line := range lines {
		if testAdvicePattern.MatchString(line) {
			continue
		}
		line = labDialerPattern.ReplaceAllString(line, "env.Dialer")
		reworded = append(reworded, adoptPattern.ReplaceAllString(line, "env.CloseAtExit"))
	}
	return reworded
}

// forDisplay returns the last lines as plain text, without the folder in their paths.
func forDisplay(lines []string, dir string) (shown []string) {
	if len(lines) > maxOutputLines {
		shown, lines = []string{"…"}, lines[len(lines)-maxOutputLines:]
	}
	for _, line := range lines {
		line = strings.ReplaceAll(plainText(line), filepath.ToSlash(dir)+"/", "")
		shown = append(shown, ansi.Truncate(line, maxLineWidth, "…"))
	}
	return shown
}

// plainText removes escape codes, and all control characters but tabs.
func plainText(line string) string {
	return strings.Map(func(r rune) rune {
		if r != '\t' && resp.IsControl(r) {
			return -1
		}
		return r
	}, ansi.Strip(strings.ToValidUTF8(line, "�")))
}

func isInFolder(dir, name string) bool {
	_, err := os.Stat(filepath.Join(dir, name))
	return err == nil
}
