package cmdline

import (
	"bytes"
	"io"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/say"
)

// Grep is a grep in a pipeline.
type Grep struct {
	pattern *regexp.Regexp
	invert  bool
}

func parseGrep(words []string) (Grep, error) {
	if words[0] != "grep" {
		return Grep{}, errNotAShell("| " + words[0])
	}
	flags, args := "", words[1:]
	for ; len(args) > 0 && strings.HasPrefix(args[0], "-"); args = args[1:] {
		flags += args[0][1:]
	}
	text := strings.Join(args, " ")
	if !strings.Contains(flags, "E") { // in a basic expression, the backslash makes these characters special
		swaps := []string{`\\`, `\\`}
		for _, c := range strings.Split("|+?(){}", "") {
			swaps = append(swaps, `\`+c, c, c, `\`+c)
		}
		text = strings.NewReplacer(swaps...).Replace(text)
	}
	if strings.Contains(flags, "i") {
		text = "(?i)" + text
	}
	pattern, err := regexp.Compile(text)
	if err != nil || len(args) != 1 || strings.Trim(flags, "ivE") != "" {
		return Grep{}, say.Errorf("grep takes -i, -v, -E and one valid pattern here", "这里的 grep 只接受 -i、-v、-E 和一个有效的模式")
	}
	return Grep{pattern, strings.Contains(flags, "v")}, nil
}

// maxLineBytes is where a Filter breaks a line that doesn't end.
const maxLineBytes = 1 << 20

// Filter is a writer that passes on the lines that all of its Greps select.
type Filter struct {
	Greps   []Grep
	Out     io.Writer
	Matched bool
	line    []byte
}

func (f *Filter) Write(p []byte) (int, error) {
	for part := range bytes.Lines(p) {
		if f.line = append(f.line, part...); part[len(part)-1] == '\n' || len(f.line) > maxLineBytes {
			f.Flush()
		}
	}
	return len(p), nil
}

// Flush ends the current line.
func (f *Filter) Flush() {
	text := bytes.TrimSuffix(f.line, []byte("\n"))
	if len(f.line) > 0 && !slices.ContainsFunc(f.Greps, func(g Grep) bool { return g.pattern.Match(text) == g.invert }) {
		f.Matched = true
		_, _ = f.Out.Write(append(text, '\n')) // a screen that is gone cancels the program
	}
	f.line = f.line[:0]
}

// CutGreps splits a command for Redis at its first unquoted "| grep". greps is nil if there is none.
func CutGreps(line string) (command string, greps []Grep, err error) {
	spans := tokenPattern.FindAllStringIndex(line, -1)
	token := func(i int) string { return line[spans[i][0]:spans[i][1]] }
	for i := 1; i+1 < len(spans); i++ {
		if token(i) == "|" && token(i+1) == "grep" {
			piped, err := parseCall("cat " + line[spans[i][0]:])
			return strings.TrimSpace(line[:spans[i][0]]), piped.Filters, err
		}
	}
	return line, nil, nil
}
