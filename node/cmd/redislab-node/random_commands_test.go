//go:build unix

package main

import (
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	table "redislab/node/engine/command"
	"redislab/node/resp"
	"redislab/node/testkit/recording"
)

var randomCommands = flag.Int("random-commands", 4000, "how many commands TestRandomCommands sends, one million for instance")

// randomGroups are the groups of commands that TestRandomCommands sends: all that work on data.
var randomGroups = strings.Fields("string bitmap hyperloglog list hash set sorted-set geo stream generic")

// excludedRandomCommands are commands that it does not send, with the reason.
var excludedRandomCommands = map[string]string{
	"pfselftest": "takes seconds",
	"randomkey":  "removes those keys that it finds whose time is over",
	"scan":       "likewise",
}

// TestRandomCommands sends the same commands, in pipelines, to our server and to a real one: alone, in transactions and from scripts.
// Replies, data and what replicas receive must be the same.
func TestRandomCommands(t *testing.T) {
	recording.RequireServer(t)
	sides := startSides(t, func(dir, port string) []string { return append(nodeArgs(dir, port), "--appendonly", "no") })
	a := newCommandGenerator(t, *hostileSeed, sides[0].ask(t, "COMMAND", "LIST").Strings(), table.NewTable)
	a.specs = slices.DeleteFunc(a.specs, func(s *table.Spec) bool {
		return !slices.Contains(randomGroups, s.Group) || excludedRandomCommands[s.Name] != ""
	})
	r := &randomRun{t: t, generator: &templateGenerator{commandGenerator: a}}
	for _, s := range sides {
		s.ask(t, "DEBUG", "SET-ACTIVE-EXPIRE", "0")
		r.sides = append(r.sides, &randomSide{comparedServer: s, commandConn: dialRESP(t, s), replicaConn: dialRESP(t, s)})
	}
	for _, s := range r.sides {
		s.syncAsReplica(t)
	}
	found := 0
	for sent, batch := 0, 0; sent < *randomCommands; batch++ {
		if batch%200 == 0 || r.dirty {
			r.begin()
		}
		if batch%20 == 0 {
			r.configure()
		}
		lines := r.batch()
		sent += len(lines)
		if what := r.play(lines); what != "" {
			t.Errorf("after %d commands: %s", sent, what)
			for _, s := range r.sides {
				s.propagatedSinceMark(t, "rest")
			}
			if found++; found == 20 {
				break
			}
			r.dirty = true
		}
	}
}

// randomLine is a command, with the rule for its reply. The reply to EXEC has the rules of the commands in the transaction.
type randomLine struct {
	words []string
	rule  matchRule
	exec  []matchRule
}

type randomRun struct {
	t         *testing.T
	generator *templateGenerator
	sides     []*randomSide
	history   []randomLine // since the servers were empty
	markCount int
	dirty     bool // the data differ and must be deleted
}

// encodingThresholds are the directives that decide when collections change their encoding, with their values.
var encodingThresholds = [][]string{
	{
		"list-max-listpack-size",
		"-2",
		"3",
		"1",
	}, {"hash-max-listpack-entries", "512", "4"}, {"hash-max-listpack-value", "64", "5"}, {"set-max-intset-entries", "512", "3"},
	{"zset-max-listpack-entries", "128", "4"}, {"zset-max-listpack-value", "64", "5"}, {"stream-node-max-entries", "100", "3"}, {"hll-sparse-max-bytes", "3000", "40"},
}

// begin deletes all data.
func (r *randomRun) begin() {
	r.dirty, r.history = false, nil
	r.clusterCommand("SELECT", "0")
	r.clusterCommand("FLUSHALL")
}

// configure saves the data and loads them again. It also chooses other thresholds and one of the protocols.
func (r *randomRun) configure() {
	set := []string{"CONFIG", "SET"}
	for _, of := range encodingThresholds {
		set = append(set, of[0], of[1+r.generator.r.IntN(len(of)-1)])
	}
	r.clusterCommand("DEBUG", "RELOAD")
	r.clusterCommand(set...)
	r.history = append(r.history, randomLine{words: set})
	r.clusterCommand("HELLO", strconv.Itoa(2+r.generator.r.IntN(2)))
}

// clusterCommand sends both servers a command that must succeed.
func (r *randomRun) clusterCommand(argv ...string) {
	r.t.Helper()
	for _, s := range r.sides {
		if got := s.commandConn.ask(r.t, argv...); got.Err() != nil {
			r.t.Fatalf("%s: %q: %v", s.name, argv, got)
		}
	}
}

// batch returns some hundred commands.
func (r *randomRun) batch() (lines []randomLine) {
	for len(lines) < 200 {
		switch {
		case r.generator.oneIn(20):
			lines = append(lines, r.transaction(1+r.generator.r.IntN(8))...)
		default:
			lines = append(lines, r.line()...)
		}
	}
	return lines
}

// line returns a command, which a script sometimes calls. A command that can block is put into a transaction.
func (r *randomRun) line() []randomLine {
	line := r.command()
	words := line.words
	if r.generator.oneIn(10) {
		line.words = append([]string{"EVAL", "return redis." + pick(r.generator.commandGenerator, []string{"call", "pcall"}) + "(unpack(ARGV))", "0"}, words...)
		return []randomLine{line}
	}
	if mayBlock(words) {
		return r.wrapInTransaction([]randomLine{line})
	}
	return []randomLine{line}
}

func (r *randomRun) command() randomLine {
	words := r.generator.command()
	for isNondeterministic(words) {
		words = r.generator.command()
	}
	if at := slices.Index(words, "1e400"); at >= 0 { // after this one, SORT accepts no number, because errno is still set
		words[at] = "1e300"
	}
	return randomLine{words: words, rule: ruleOf(words)}
}

// isNondeterministic reports whether the effect of a command may differ each time.
func isNondeterministic(words []string) bool {
	has := func(options ...string) bool {
		return slices.ContainsFunc(words, func(w string) bool { return slices.Contains(options, strings.ToUpper(w)) })
	}
	return has("STOREDIST") || // the last digit depends on the C library's sine
		has("EXPIRE", "PEXPIRE") && has("GT", "LT") // it depends on the millisecond which of two times is later
}

// mayBlock reports whether a command may wait. In a transaction it never does.
func mayBlock(words []string) bool {
	return blockingCommandPattern.MatchString(words[0]) || slices.ContainsFunc(words, func(w string) bool { return strings.EqualFold(w, "block") })
}

var blockingCommandPattern = regexp.MustCompile(`(?i)^(b.*(pop|move)|wait$)`)

func (r *randomRun) transaction(size int) []randomLine {
	var lines []randomLine
	for range size {
		lines = append(lines, r.command())
	}
	return r.wrapInTransaction(lines)
}

func (r *randomRun) wrapInTransaction(lines []randomLine) []randomLine {
	end := randomLine{words: []string{"EXEC"}}
	for i := range lines {
		end.exec = append(end.exec, lines[i].rule)
		lines[i].rule = matchExactly // QUEUED
	}
	if r.generator.oneIn(20) {
		end = randomLine{words: []string{"DISCARD"}}
	}
	return append(append([]randomLine{{words: []string{"MULTI"}}}, lines...), end)
}

// play runs the commands on both servers, and returns a description of the first difference.
func (r *randomRun) play(lines []randomLine) string {
	var data []byte
	for _, l := range lines {
		data = resp.AppendCommand(data, l.words...)
	}
	replies := make([][]resp.Value, len(r.sides))
	for i, s := range r.sides {
		sent := make(chan error, 1)
		go func() { _, err := s.commandConn.Write(data); sent <- err }()
		for range lines {
			replies[i] = append(replies[i], s.commandConn.reply(r.t))
		}
		if err := <-sent; err != nil {
			r.t.Fatal(err)
		}
	}
	for i, l := range lines {
		if ours, real := replies[0][i], replies[1][i]; !l.repliesMatch(ours, real) {
			return fmt.Sprintf("%q\nours %s\nreal %s\nbefore it\n%s", l.words, abbreviatedReply(ours), abbreviatedReply(real), related(append(r.history, lines[:i]...), l.words))
		}
	}
	r.history = append(r.history, lines...)
	return r.compareEffects()
}

func (l *randomLine) repliesMatch(a, b resp.Value) bool {
	if len(l.exec) == 0 || len(a.Items) != len(l.exec) || len(b.Items) != len(l.exec) {
		return l.rule.matches(a, b)
	}
	for i, rule := range l.exec {
		if !rule.matches(a.Items[i], b.Items[i]) {
			return false
		}
	}
	return true
}

// compareEffects compares what the replicas received and, sometimes, the data.
func (r *randomRun) compareEffects() string {
	r.markCount++
	mark := strconv.Itoa(r.markCount)
	ours, real := r.sides[0].propagatedSinceMark(r.t, mark), r.sides[1].propagatedSinceMark(r.t, mark)
	for i := range max(len(ours), len(real)) {
		if i >= len(ours) || i >= len(real) || !samePropagated(ours[i], real[i]) {
			return fmt.Sprintf("replicas are told\nours %q\nreal %q", ours[max(0, min(i-2, len(ours))):min(i+2, len(ours))], real[max(0, min(i-2, len(real))):min(i+2, len(real))])
		}
	}
	if r.markCount%5 != 0 || r.sides[0].digest(r.t) == r.sides[1].digest(r.t) {
		return ""
	}
	found := differingKeys(r.t, []*comparedServer{r.sides[0].comparedServer, r.sides[1].comparedServer})
	return fmt.Sprintf("the data differ:\n%s\nafter\n%s", found, related(r.history, strings.Split(found, `"`)))
}

// samePropagated compares word by word. Times that were computed from the current time may differ a little.
func samePropagated(a, b string) bool {
	return a == b || slices.EqualFunc(strings.Split(a, "\x00"), strings.Split(b, "\x00"), func(v, w string) bool {
		x, err1 := strconv.ParseInt(v, 10, 64)
		y, err2 := strconv.ParseInt(w, 10, 64)
		return v == w || err1 == nil && err2 == nil && len(v) > 12 && max(x, y)-min(x, y) < testTimeout.Milliseconds()
	})
}

// related returns the last commands that have a key in common with a command, for the report.
func related(lines []randomLine, words []string) string {
	var found []string
	for _, l := range slices.Backward(lines) {
		named := slices.ContainsFunc(l.words[1:], func(w string) bool { return keyNamePattern.MatchString(w) && slices.Contains(words, w) })
		if (named || l.words[0] == "CONFIG") && len(found) < 40 {
			found = append(found, fmt.Sprintf("%.400q", l.words))
		}
	}
	slices.Reverse(found)
	return strings.Join(found, "\n")
}

var keyNamePattern = regexp.MustCompile(`^[a-z-]+\d$`)
