package scenario

import (
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/internal/commands/cmdline"
	"redislab/node/resp"
)

// EscapeWords returns a Redis command as one line with the same words, and without raw control bytes or invalid UTF-8.
// A line that has none stays as it was typed.
func EscapeWords(line string) string {
	if !hasControls(line) && !strings.Contains(line, "\n") {
		return line
	}
	words, ok := resp.SplitArgs(line)
	if !ok { // it can't be played either way
		return resp.EscapeControls(line)
	}
	return strings.Join(lists.Map(words, resp.Word), " ")
}

// EscapeLabLine is like EscapeWords for a program's command line, a command of the lab or an expect line.
func EscapeLabLine(line string) string {
	if cmdline.Is(line) {
		return cmdline.EscapeControls(line)
	}
	if !hasControls(line) {
		return line
	}
	return mapFields(line, func(field string) string {
		if hasControls(field) {
			return resp.Quote(field)
		}
		return field
	})
}

// unescapeLabLine reverses EscapeLabLine for a command of the lab or an expect line. These lines know no quoting, so
// quotes that hide no control byte remain part of their word, such as the key after master-of.
func unescapeLabLine(line string) string {
	isEscaped := false
	raw := mapFields(line, func(field string) string {
		words, _ := resp.SplitArgs(field) // unbalanced quotes give no words
		if len(words) != 1 || !hasControls(words[0]) || resp.Quote(words[0]) != field {
			return field
		}
		isEscaped = true
		return words[0]
	})
	if isEscaped {
		return raw
	}
	return line
}

func mapFields(line string, f func(string) string) string {
	return strings.Join(lists.Map(strings.Fields(line), f), " ")
}

func hasControls(text string) bool { return resp.EscapeControls(text) != text }

// EscapeTopology is like EscapeWords for the lines of a topology.
func EscapeTopology(text string) string {
	return strings.Join(lists.Map(strings.Split(text, "\n"), EscapeWords), "\n")
}
