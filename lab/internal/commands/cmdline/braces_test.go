package cmdline_test

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"redislab/lab/internal/commands/cmdline"
	"redislab/node/testkit/testset"
)

func TestRangesKeepTheirZeros(t *testing.T) {
	for line, want := range map[string]string{
		"cat 70{01..03}":                    "[cat 7001 7002 7003]",
		"cat {08..10} {9..010} {0..1}":      "[cat 08 09 10 009 010 0 1]",
		"for i in {01..02}; do ls $i; done": "[ls 01 ls 02]",
	} {
		if calls, err := cmdline.Parse(line); err != nil || fmt.Sprint(calls) != want {
			t.Errorf("Parse(%q) = %v, %v; want %s", line, calls, err, want)
		}
	}
}

func TestOtherBracesStayOneWordAndGetQuotes(t *testing.T) {
	for _, word := range []string{"{7001,7002}", "{1..100000}", "{a..c}", "{1..9..2}", "{-1..1}", "x{,y}", "{a,{b}}"} {
		calls, err := cmdline.Parse("cat " + word)
		if want := "[cat '" + word + "']"; err != nil || fmt.Sprint(calls) != want {
			t.Errorf("Parse(cat %s) = %v, %v; want %s", word, calls, err, want)
		}
	}
}

func TestCheckBraces(t *testing.T) {
	for line, want := range map[string]string{
		"cat 70{01..06} {user}:1 {0...5} {} '{a,b}' \\{a,b}": "",
		`redis-cli set k "{1,2}" # {a,b}`:                    "",
		"for i in {1..3}; do cat node-${i}/x; done":          "",
		"cat {7001,7002}":                    "{7001,7002}",
		"cat {1..100000}":                    "{1..100000}",
		"cat {1..2}{1..2}":                   "{1..2}{1..2}",
		`cat "a"{1..2}`:                      `"a"{1..2}`,
		`redis-cli set k {"a":1,"b":2}`:      `{"a":1,"b":2}`,
		"cat log | grep {a,b}":               "{a,b}",
		"echo x >> node-{1..2}/redis.conf":   "node-{1..2}/redis.conf",
		"for i in {a..c}; do ls $i; done":    "{a..c}",
		"for i in 2 3; do cat {1..$i}; done": "{1..$i}",
	} {
		err := cmdline.CheckBraces(line)
		if (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("CheckBraces(%s) = %v, want it to name %q", line, err, want)
		}
	}
}

// Each word that the prompt accepts must yield what it yields in bash.
func TestAcceptedBracesMatchBash(t *testing.T) {
	testset.All.Only(t)
	bash := exec.CommandContext(t.Context(), testset.Peer(t, "bash"))
	var script strings.Builder
	var words, ours []string
	for _, word := range wordsOf([]string{"{", "}", ",", "..", "1", "02", "a", "'x'", "{1..2}"}, 5) {
		calls, err := cmdline.Parse("cat " + word)
		if err == nil && cmdline.CheckBraces("cat "+word) == nil {
			words, ours = append(words, word), append(ours, strings.Join(calls[0].Args, " "))
			script.WriteString("echo " + word + "\n")
		}
	}
	bash.Stdin = strings.NewReader(script.String())
	out, err := bash.Output()
	theirs := strings.Split(strings.TrimSpace(string(out)), "\n")
	if err != nil || len(theirs) != len(words) {
		t.Fatalf("bash printed %d lines, %v; want %d", len(theirs), err, len(words))
	}
	for i, word := range words {
		if ours[i] != theirs[i] {
			t.Errorf("%s yields %q, but %q in bash", word, ours[i], theirs[i])
		}
	}
}

// wordsOf returns all words of up to n parts.
func wordsOf(parts []string, n int) (words []string) {
	if n == 0 {
		return nil
	}
	for _, start := range append(wordsOf(parts, n-1), "") {
		for _, part := range parts {
			words = append(words, start+part)
		}
	}
	return words
}
