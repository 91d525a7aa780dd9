package textfile

import (
	"regexp"
	"strings"
)

// quotedOrHashPattern matches quoted text, or a # that begins a word.
var quotedOrHashPattern = regexp.MustCompile(`"(?:\\.|[^"\\])*"|'(?:\\'|[^'])*'|(?:^|[ \t])[#＃]`)

// CutComment returns a line of keywords and names without its trailing comment, which begins at the first unquoted word that starts with #.
func CutComment(line string) string {
	for _, m := range quotedOrHashPattern.FindAllStringIndex(line, -1) {
		if !isQuote(line[m[0]]) {
			return strings.TrimSpace(line[:m[0]])
		}
	}
	return line
}

// CutDataComment is like [CutComment] for a Redis command, whose arguments may contain #. A comment begins with a # that is a word of its
// own and has text after it. So the # is data in "SET color #fff" and in "RPUSH marks #". It is also data where the command needs an
// argument, as in "SET mark # EX 10" and "SORT list GET # GET name:*".
func CutDataComment(line string) string {
	for _, m := range quotedOrHashPattern.FindAllStringIndex(line, -1) {
		before, after := line[:m[0]], line[m[1]:]
		alone := strings.TrimSpace(after) != "" && strings.TrimSpace(after[:1]) == "" || strings.HasPrefix(after, "\u3000")
		if !isQuote(line[m[0]]) && alone && !incompleteCommandPattern.MatchString(before) {
			return strings.TrimRight(before, " \t")
		}
	}
	return line
}

func isQuote(c byte) bool { return c == '"' || c == '\'' }

// incompleteCommandPattern matches the beginnings of common commands that can't end there.
var incompleteCommandPattern = regexp.MustCompile(`(?i)^\s*(` +
	`sort(_ro)?\s.*\s(get|by)|` +
	`(del|exists|mget|expire|incrby|zadd|xadd)|` +
	`(set|mset|[lr]push|sadd|srem|hdel|hmget|publish)(\s+\S+)?|` +
	`(hm?set|p?setex|zadd)(\s+\S+){0,2}` +
	`)\s*$`)

// QuoteMarks returns a Redis command with quotes around each # that [CutDataComment] would take for a comment.
func QuoteMarks(line string) string {
	for {
		before := CutDataComment(line)
		if before == line {
			return line
		}
		at := len(before) + strings.IndexAny(line[len(before):], "#＃")
		end := at + strings.IndexAny(line[at:]+" ", " \t")
		line = line[:at] + `"` + line[at:end] + `"` + line[end:]
	}
}
