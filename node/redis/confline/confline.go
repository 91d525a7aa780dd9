// Package confline splits the lines of redis.conf and sentinel.conf. The server reads its files with it, and so does
// everything else that looks into such a file. It needs no other part of the server, and doesn't judge values.
//
//	for line := range confline.All(`"Replica-Priority" '0'`) {
//		fmt.Println(line.Name(), line.Args()) // replica-priority [0]
//	}
//
// The manual doesn't show this package's names, so it promises nothing.
package confline

import (
	"iter"
	"slices"
	"strings"

	"redislab/node/resp"
)

// Line is a line of a configuration file.
type Line struct {
	Num    int      // from 1; only All sets it
	Text   string   // trimmed
	Words  []string // unquoted, the first in lower case; none for a comment or a blank line
	Quotes Quotes
}

// Quotes says which servers accept the quotes of a line.
type Quotes int

// The states of a line's quotes.
const (
	Balanced   Quotes = iota
	Joined            // a word goes on after its closing quote, which only Valkey 9.1 accepts
	Unbalanced        // no server accepts the line. Its words are a guess, so that a password can be hidden
)

// Parse splits one line. As in Redis, a byte order mark is part of a word, and a comment needs a line of its own.
func Parse(text string) Line {
	l := Line{Text: strings.Trim(text, " \t\r\n")}
	if strings.HasPrefix(l.Text, "#") {
		return l
	}
	l.Words, l.Quotes = split(l.Text)
	if len(l.Words) > 0 {
		l.Words[0] = lowerASCII(l.Words[0])
	}
	return l
}

func split(text string) ([]string, Quotes) {
	if words, ok := resp.SplitArgs(text); ok {
		return words, Balanced
	}
	if words, ok := splitJoinedWords(text); ok {
		return words, Joined
	}
	words := strings.Fields(text)
	for i, word := range words {
		words[i] = strings.Trim(word, `"'`)
	}
	return words, Unbalanced
}

func lowerASCII(word string) string {
	lower := []byte(word)
	for i, c := range lower {
		if 'A' <= c && c <= 'Z' {
			lower[i] += 'a' - 'A'
		}
	}
	return string(lower)
}

// All returns the lines of a file, except comments and blank lines.
func All(text string) iter.Seq[Line] {
	return func(yield func(Line) bool) {
		for i, raw := range strings.Split(text, "\n") {
			l := Parse(raw)
			l.Num = i + 1
			if len(l.Words) > 0 && !yield(l) {
				return
			}
		}
	}
}

// nameLength returns how many words the directive's name has.
func (l Line) nameLength() int {
	if len(l.Words) > 1 && l.Words[0] == "sentinel" {
		return 2
	}
	return min(1, len(l.Words))
}

// Name returns the directive's name in lower case, or "". A sentinel's has two words, such as "sentinel monitor".
func (l Line) Name() string { return lowerASCII(strings.Join(l.Words[:l.nameLength()], " ")) }

// listDirectives may have all their arguments in one pair of quotes.
var listDirectives = []string{"bind", "client-output-buffer-limit", "latency-tracking-info-percentiles",
	"oom-score-adj-values", "replicaof", "save", "shutdown-on-sigint", "shutdown-on-sigterm", "slaveof"}

// Args returns the arguments after the name. For `save "60 1"`, there are two.
func (l Line) Args() []string {
	args := slices.Clone(l.Words[l.nameLength():])
	if len(args) == 1 && slices.Contains(listDirectives, l.Name()) {
		if list, ok := resp.SplitArgs(args[0]); ok && len(list) > 0 {
			return list
		}
	}
	return args
}

// Fields returns the words of Name, followed by Args. They are the same for every spelling of a line.
func (l Line) Fields() []string {
	return append(strings.SplitN(l.Name(), " ", l.nameLength()), l.Args()...)
}

// HasPrefix reports whether the line begins with the words of prefix, such as "sentinel monitor mymaster".
// It reports false for an empty prefix.
func (l Line) HasPrefix(prefix string) bool {
	own, wanted := l.Fields(), Parse(prefix).Fields()
	return len(wanted) > 0 && len(own) >= len(wanted) && slices.Equal(own[:len(wanted)], wanted)
}

// String returns Words as a line, with quotes only where they are needed. Bad quotes stay bad.
func (l Line) String() string {
	words := make([]string, len(l.Words))
	for i, word := range l.Words {
		words[i] = resp.Word(word)
		if i == 0 && strings.HasPrefix(word, "#") { // it isn't a comment
			words[i] = resp.Quote(word)
		}
	}
	text := strings.Join(words, " ")
	switch l.Quotes {
	case Joined:
		return text + `""''`
	case Unbalanced:
		return text + ` "`
	}
	return text
}
