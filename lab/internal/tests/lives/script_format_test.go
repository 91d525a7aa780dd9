package lives

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"redislab/node/resp"
)

// scriptStep is a line of a script: commands with ";" between them, which are sent together, or an event, whose name begins with "!". Lines
// look as in redis-cli, except that two kinds of words are expanded:
//
//	{3*ab}            ababab
//	{1..3,f:#,v#}     f:1 v1 f:2 v2 f:3 v3
type scriptStep []string

func (s scriptStep) String() string {
	words := make([]string, len(s))
	for i, w := range s {
		words[i] = resp.Word(w)
	}
	return strings.Join(words, " ")
}

// event returns the event's name and its arguments; the name is "" for commands.
func (s scriptStep) event() (name string, args []string) {
	if name, ok := strings.CutPrefix(s[0], "!"); ok {
		return name, s[1:]
	}
	return "", nil
}

// commands returns the step's commands as they are sent.
func (s scriptStep) commands() [][]string {
	all := [][]string{nil}
	for _, w := range s {
		if w == ";" {
			all = append(all, nil)
			continue
		}
		last := &all[len(all)-1]
		*last = append(*last, expandWord(w)...)
	}
	return all
}

var (
	rangeWordPattern  = regexp.MustCompile(`^\{(\d+)\.\.(\d+),(.*)\}$`)
	repeatWordPattern = regexp.MustCompile(`^\{(\d+)\*(.*)\}$`)
)

func expandWord(word string) []string {
	if !strings.HasPrefix(word, "{") {
		return []string{word}
	}
	if m := rangeWordPattern.FindStringSubmatch(word); m != nil {
		first, last := atoiOrZero(m[1]), atoiOrZero(m[2])
		var words []string
		for i := first; i <= last; i++ {
			for part := range strings.SplitSeq(m[3], ",") {
				words = append(words, expandWord(strings.ReplaceAll(part, "#", strconv.Itoa(i)))...)
			}
		}
		return words
	}
	if m := repeatWordPattern.FindStringSubmatch(word); m != nil {
		return []string{strings.Repeat(m[2], atoiOrZero(m[1]))}
	}
	return []string{word}
}

// atoiOrZero returns 0 for text that is not a number, since scripts are also written by hand.
func atoiOrZero(s string) int {
	n, _ := strconv.Atoi(s)
	return n
}

// parseScript parses what script.String wrote. It skips empty lines and those that begin with "#".
func parseScript(text string) (soakScript, error) {
	var s soakScript
	for i, line := range strings.Split(text, "\n") {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		words, ok := resp.SplitArgs(line)
		if !ok || len(words) == 0 {
			return nil, fmt.Errorf("line %d: unbalanced quotes", i+1)
		}
		s = append(s, words)
	}
	return s, nil
}

// soakScript is a whole life.
type soakScript []scriptStep

func (s soakScript) String() string {
	var b strings.Builder
	for _, line := range s {
		fmt.Fprintln(&b, line)
	}
	return b.String()
}
