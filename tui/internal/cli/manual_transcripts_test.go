//go:build unix

package cli

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"redislab/node/testkit/testset"
)

// omittedLines is the line that stands for any number of lines of output.
const omittedLines = "…"

// varyingValues returns the patterns of the kinds that the option "varies" takes.
func varyingValues() map[string]string {
	return map[string]string{
		"ports":     `\b\d{5}\b`,
		"ids":       `\b[0-9a-f]{8,40}\b`,
		"nodes":     `\b(?:node|sentinel)-\d+\b`,
		"durations": `\b(?:\d+(?:\.\d+)? ?(?:µs|ms|s|min|m|h))+\b`,
		"elapsed":   `\b\d+\.\ds\b`, // real time, as run prints it: 0.1s
		"numbers":   `\d+(?:[.,]\d+)*`,
	}
}

type manualPage struct {
	text        string
	transcripts []transcript
	files       map[string]string // the blocks that the reader is told to save, by name
}

// transcript is a console block. manual_test.go explains its options.
type transcript struct {
	line       int // of the opening fence
	start, end int // the place of the block's lines in the page's text
	steps      []transcriptStep

	set      testset.Set
	needs    []string
	lab, dir string
	status   int
	varies   []*regexp.Regexp
}

type transcriptStep struct {
	command string
	output  []string
}

func parseManualPage(text string) (manualPage, error) {
	page := manualPage{text: text, files: map[string]string{}}
	blocks := regexp.MustCompile("(?m)^(?:<!-- (console|file): (.*) -->\n)?(?:````.*\n(?s:.*?)^````|```(.*)\n((?s:.*?))^```)$")
	for _, m := range blocks.FindAllStringSubmatchIndex(text, -1) {
		group := func(i int) string { return text[max(m[2*i], 0):max(m[2*i+1], 0)] }
		mark, options, language, body := group(1), group(2), group(3), group(4)
		if mark == "file" {
			page.files[options] = body
		} else if language == "console" {
			tr := transcript{start: m[8], end: m[9], line: strings.Count(text[:m[8]], "\n")}
			if err := errors.Join(tr.parseOptions(options), tr.parseSteps(body)); err != nil {
				return page, fmt.Errorf("line %d: %w", tr.line, err)
			}
			page.transcripts = append(page.transcripts, tr)
		}
	}
	if strings.Count(text, "```console\n") != len(page.transcripts) {
		return page, errors.New("a console block is indented or inside another block, so no test runs it")
	}
	return page, nil
}

func (tr *transcript) parseOptions(options string) (err error) {
	for option := range strings.SplitSeq(options, "; ") {
		switch name, value, _ := strings.Cut(option, "="); {
		case option == "":
		case option == "set=all":
			tr.set = testset.All
		case option == "set=release":
			tr.set = testset.Release
		case name == "needs":
			tr.needs = append(tr.needs, value)
		case name == "lab":
			tr.lab = value
		case name == "dir":
			tr.dir = value
		case name == "status":
			tr.status, err = strconv.Atoi(value)
		case name == "varies":
			err = tr.parseVarying(value)
		default:
			err = fmt.Errorf("unknown option %q", option)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (tr *transcript) parseVarying(kinds string) error {
	for kind := range strings.FieldsSeq(kinds) {
		pattern, known := varyingValues()[kind]
		if !known && !strings.HasPrefix(kind, "/") {
			return fmt.Errorf("unknown kind of value %q", kind)
		}
		if !known {
			pattern = strings.Trim(kind, "/")
		}
		re, err := regexp.Compile(pattern)
		if err != nil {
			return err
		}
		tr.varies = append(tr.varies, re)
	}
	return nil
}

func (tr *transcript) parseSteps(body string) error {
	if !strings.HasPrefix(body, "$ ") {
		return errors.New(`a console block must begin with "$ " and a command`)
	}
	for _, line := range outputLines(body) {
		if command, ok := strings.CutPrefix(line, "$ "); ok {
			tr.steps = append(tr.steps, transcriptStep{command: command})
		} else if last := &tr.steps[len(tr.steps)-1]; strings.HasSuffix(last.command, `\`) {
			last.command += "\n" + line
		} else {
			last.output = append(last.output, line)
		}
	}
	return nil
}

// outputLines splits a text into lines, without the spaces at their ends and the empty lines at its end.
func outputLines(text string) (lines []string) {
	for line := range strings.Lines(strings.TrimRight(text, " \r\n")) {
		lines = append(lines, strings.TrimRight(line, " \r\n"))
	}
	return lines
}

// compare reports whether the block shows these outputs of its commands. It also returns the block as it should be.
func (tr transcript) compare(outputs []string) (updated string, same bool) {
	same = true
	for i, s := range tr.steps {
		shown, got := s.output, outputLines(outputs[i])
		if !tr.matches(shown, got) {
			shown, same = tr.newExcerpt(shown, got), false
		}
		updated += strings.Join(append([]string{"$ " + s.command}, shown...), "\n") + "\n"
	}
	return updated, same
}

// normalize returns lines as they are compared: with a newline after each. If values vary, they are masked, and each word gets a
// line of its own, because a longer value moves columns and line breaks.
func (tr transcript) normalize(lines ...string) string {
	if len(tr.varies) > 0 {
		text := strings.Join(strings.Fields(strings.Join(lines, " ")), " ")
		for _, value := range tr.varies {
			text = value.ReplaceAllString(text, "#")
		}
		lines = strings.Fields(text)
	}
	return strings.Join(slices.Concat(lines, []string{""}), "\n")
}

func isOmission(line string) bool { return strings.TrimSpace(line) == omittedLines }

// splitAtOmissions returns the lines before, between and after the omissions. Some of these parts may be empty.
func splitAtOmissions(shown []string) [][]string {
	parts := [][]string{nil}
	for _, line := range shown {
		if isOmission(line) {
			parts = append(parts, nil)
		} else {
			parts[len(parts)-1] = append(parts[len(parts)-1], line)
		}
	}
	return parts
}

// excerptParts is splitAtOmissions without the empty parts.
func excerptParts(shown []string) [][]string {
	return slices.DeleteFunc(splitAtOmissions(shown), func(part []string) bool { return len(part) == 0 })
}

func (tr transcript) matches(shown, got []string) bool {
	var parts []string
	for _, part := range splitAtOmissions(shown) {
		parts = append(parts, regexp.QuoteMeta(tr.normalize(part...)))
	}
	return regexp.MustCompile(`\A` + strings.Join(parts, `(?:.*\n)*`) + `\z`).MatchString(tr.normalize(got...))
}

// newExcerpt returns the lines of got that are most like each part of the old excerpt. It returns all lines if there was no
// omission, or if a part is gone.
func (tr transcript) newExcerpt(old, got []string) (excerpt []string) {
	if !slices.ContainsFunc(old, isOmission) {
		return got
	}
	next := 0
	for _, part := range excerptParts(old) {
		best, bestScore := 0, 0
		for start := next; start+len(part) <= len(got); start++ {
			score := 0
			for i, line := range part {
				score += commonWords(tr.normalize(line), tr.normalize(got[start+i]))
			}
			if score > bestScore {
				best, bestScore = start, score
			}
		}
		if bestScore == 0 {
			return got
		}
		if best > next {
			excerpt = append(excerpt, omittedLines)
		}
		next = best + len(part)
		excerpt = append(excerpt, got[best:next]...)
	}
	if next < len(got) {
		excerpt = append(excerpt, omittedLines)
	}
	return excerpt
}

func commonWords(a, b string) (n int) {
	words := strings.Fields(b)
	for word := range strings.FieldsSeq(a) {
		if slices.Contains(words, word) {
			n++
		}
	}
	return n
}

func TestTranscriptsAreCompared(t *testing.T) {
	for _, c := range []struct {
		name, options, shown, output string
		rewritten                    string // empty if the block is up to date
	}{
		{"equal", "", "a\n\nb\n", "a \n\nb\n\n", ""},
		{"new block", "", "", "a\n", "a\n"},
		{"another number", "", "took 1 s\n", "took 2 s\n", "took 2 s\n"},
		{"one more line", "", "a\n", "a\nb\n", "a\nb\n"},
		{"excerpt", "", "…\nb\n…\nd\n…\n", "a\nb\nc\nd\n", ""},
		{"part of a line", "", "…\nb c\n", "x\na b c\n", "…\na b c\n"},
		{"changed excerpt", "", "a\n…\nlost: 1\n…\n", "a\nb\nlost: 2\nc\n", "a\n…\nlost: 2\n…\n"},
		{"other order", "", "b\n…\na\n", "a\nb\n", "a\nb\n"},
		{"varying values", "varies=ports durations", "at :40001  after 900ms\nof 3\n", "at :51234 after\n1m2.5s of 3\n", ""},
		{"a value that doesn't vary", "varies=ports", "at :40001, 3 nodes\n", "at :51234, 4 nodes\n", "at :51234, 4 nodes\n"},
		{"own pattern", `varies=/yes|no/`, "yes\n", "no\n", ""},
	} {
		page, err := parseManualPage("<!-- console: " + c.options + " -->\n```console\n$ run\n" + c.shown + "```\n")
		if err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}
		got, same := page.transcripts[0].compare([]string{c.output})
		if same != (c.rewritten == "") || !same && got != "$ run\n"+c.rewritten {
			t.Errorf("%s: same = %v, block = %q, want the output %q", c.name, same, got, c.rewritten)
		}
	}
}

func TestMalformedTranscriptsAreRefused(t *testing.T) {
	for _, text := range []string{
		"```console\nno command\n```\n",
		"  ```console\n  $ indented\n  ```\n",
		"<!-- console: set=al -->\n```console\n$ true\n```\n",
		"<!-- console: varies=prots -->\n```console\n$ true\n```\n",
	} {
		if _, err := parseManualPage(text); err == nil {
			t.Errorf("no error for %q", text)
		}
	}
}

func TestTranscriptsRunInOneShell(t *testing.T) {
	page, err := parseManualPage("<!-- file: a/b.txt -->\n```\ntea\n```\n\n```console\n$ cd a\n$ cat \\\n  b.txt >&2; false\n$ echo $?\n$ pwd\n```\n")
	if err != nil {
		t.Fatal(err)
	}
	got := page.transcripts[0].run(t, page.files)
	if want := []string{"", "tea\n", "1\n", "/home/you/redislab/a\n"}; !slices.Equal(got, want) {
		t.Errorf("outputs = %q, want %q", got, want)
	}
}
