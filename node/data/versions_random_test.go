package data

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"redislab/node/recording"
	"redislab/node/resp"
	"redislab/node/testset"
	"redislab/node/version"
)

const (
	randomBlocks = 200
	blockLength  = 1000 // commands
)

// TestRandomVersions sends 200,000 random commands to each of the newest real servers. Each block of commands begins on an empty
// server, in one pipeline. The recording has a checksum of its replies, of what it propagated and of its events. Only a live server
// can tell which command differs.
func TestRandomVersions(t *testing.T) {
	blocks := randomBlocks
	if !testset.Full() {
		blocks /= 20
	}
	for _, v := range []version.Version{version.Redis74, version.Valkey80} {
		t.Run(v.String(), func(t *testing.T) {
			t.Parallel()
			said, real, families := recording.OpenOf(t, v), startOracle(t, v), familiesOf(v)
			for number, failed := 0, 0; number < blocks && failed < 10; number++ {
				b := randomBlock(number, families)
				got := b.runOurs(t, v)
				var want blockOutcome
				sum := said.Answer(fmt.Sprint("block ", number), func() string {
					want = b.runReal(t, real)
					return want.checksum()
				})
				switch {
				case sum == got.checksum():
					continue
				case real == nil:
					t.Errorf("block %d differs from the recording: with %s among %s, this test names the command", number, v.Title(), recording.ServersVariable)
				default:
					t.Errorf("block %d, RESP%d: %s", number, b.proto, b.difference(got, want))
				}
				failed++
			}
		})
	}
}

// commandBlock is a sequence of commands for an empty server.
type commandBlock struct {
	proto int
	steps []blockStep
}

// blockStep is a step of a script: see script for the modes. Here, "near" leaves out all times that depend on the clock, and "scan" is
// the reply of a scan with its elements in any order.
type blockStep struct {
	mode, line string
	argv       [][]byte
}

func (b *commandBlock) add(step string) {
	s := blockStep{line: step}
	if before, after, ok := strings.Cut(step, "> "); ok && !strings.Contains(before, " ") {
		s.mode, s.line = before, after
	}
	s.argv, _ = resp.SplitArgs([]byte(s.line))
	b.steps = append(b.steps, s)
}

// blockOutcome is all that a block has done, in a form that doesn't depend on the clock or on the order of a hash table.
type blockOutcome struct {
	replies, propagated, events []string
	changes                     int
}

func (o blockOutcome) checksum() string {
	h := sha256.New()
	for _, texts := range [][]string{o.replies, o.propagated, o.events, {strconv.Itoa(o.changes)}} {
		h.Write([]byte(strings.Join(texts, "\n") + "\x00"))
	}
	return fmt.Sprintf("%.8x", h.Sum(nil))
}

func (b *commandBlock) runOurs(t *testing.T, v version.Version) (o blockOutcome) {
	p := newPeerOf(t, v, b.proto)
	for _, s := range b.steps {
		if s.mode == "config" {
			p.setDirective(string(s.argv[0]), string(s.argv[1]))
			o.replies = append(o.replies, "+OK\r\n")
			continue
		}
		o.replies = append(o.replies, s.comparable(p.do(s.argv)))
	}
	o.propagated, o.events, o.changes = withoutClock(p.propagated), p.events, p.dirty
	return o
}

func (b *commandBlock) runReal(t *testing.T, real *oracle) (o blockOutcome) {
	real.reset(t, b.proto)
	var pipeline []byte
	for _, s := range b.steps {
		switch argv := words(s.argv); s.mode {
		case "config":
			pipeline = resp.AppendCommand(pipeline, "CONFIG", "SET", argv[0], argv[1])
		case "nb":
			pipeline = resp.AppendCommand(resp.AppendCommand(resp.AppendCommand(pipeline, "MULTI"), argv...), "EXEC")
		default:
			pipeline = resp.AppendCommand(pipeline, argv...)
		}
	}
	l := real.conns[b.proto]
	if _, err := l.conn.Write(pipeline); err != nil {
		t.Fatal(err)
	}
	for _, s := range b.steps {
		reply := l.readReply(t)
		if s.mode == "nb" {
			l.readReply(t) // QUEUED
			reply = l.readReply(t)[len("*1\r\n"):]
		}
		o.replies = append(o.replies, s.comparable(reply))
	}
	o.changes = real.dirtyCount(t)
	o.propagated, o.events = real.drain(t)
	o.propagated = withoutClock(o.propagated)
	return o
}

func (s blockStep) comparable(reply []byte) string {
	switch {
	case s.mode == "near":
		lines := strings.Split(string(reply), "\r\n")
		for i, line := range lines {
			if len(line) > 1 && line[0] == ':' && line[1] != '-' {
				lines[i] = ":" + timeWithoutClock(line[1:])
			}
		}
		return strings.Join(lines, "\r\n")
	case s.mode == "scan" && reply[0] == '*':
		_, parts := splitAggregate(reply)
		mode := "pairs"
		if name := string(s.argv[0]); name == "SCAN" || name == "SSCAN" || strings.HasSuffix(s.line, "NOVALUES") {
			mode = "sort"
		}
		return parts[0] + normalizeReply(mode, []byte(parts[1]))
	}
	return normalizeReply(s.mode, reply)
}

// farFuture begins each absolute time of the templates that is not in the past. It is in the year 3021.
const farFuture = "33177117"

func timeWithoutClock(number string) string {
	if strings.HasPrefix(number, farFuture) {
		return number
	}
	return "time"
}

// withoutClock replaces the times in propagated commands that depend on when they ran.
func withoutClock(commands []string) []string {
	for i, command := range commands {
		if !strings.Contains(command, "AT|") && !strings.Contains(command, "|TIME|") {
			continue
		}
		word := strings.Split(command, "|")
		for j := 3; j < len(word); j++ {
			if len(word[j]) >= 13 && (word[j-1] == "PXAT" || word[j-1] == "TIME" || strings.HasSuffix(word[j-2], "PEXPIREAT")) {
				word[j] = timeWithoutClock(word[j])
			}
		}
		commands[i] = strings.Join(word, "|")
	}
	return commands
}

// difference describes the first thing in which two outcomes of the block differ.
func (b *commandBlock) difference(got, want blockOutcome) string {
	if at := firstUnequal(got.replies, want.replies); at >= 0 {
		var before []string // the limits of that moment, and the last commands with one of the same keys
		limits, commands := map[string]bool{}, 0
		for _, s := range slices.Backward(b.steps[:at]) {
			switch name := string(s.argv[0]); {
			case s.mode == "config" && !limits[name]:
				limits[name] = true
			case s.mode != "config" && commands < 8 && sharesKey(s, b.steps[at]):
				commands++
			default:
				continue
			}
			before = append(before, fmt.Sprintf("%.100s", s.line))
		}
		slices.Reverse(before)
		return fmt.Sprintf("step %d: %.200s\n got %.600q\nwant %.600q\nafter %s", at, b.steps[at].line, got.replies[at], want.replies[at], strings.Join(before, " | "))
	}
	for _, part := range []struct {
		name      string
		got, want []string
	}{{"propagated", got.propagated, want.propagated}, {"events", got.events, want.events}} {
		if at := firstUnequal(part.got, part.want); at >= 0 {
			near := func(all []string) []string { return all[max(at-2, 0):min(at+2, len(all))] }
			return fmt.Sprintf("%s, number %d:\n got %.200q\nwant %.200q", part.name, at, near(part.got), near(part.want))
		}
	}
	return fmt.Sprintf("changes: got %d want %d", got.changes, want.changes)
}

// sharesKey guesses that the key of a command is its first argument, or the second one after a sub-command or a number.
func sharesKey(earlier, s blockStep) bool {
	return slices.ContainsFunc(s.argv[1:min(3, len(s.argv))], func(key []byte) bool {
		return len(key) > 0 && key[0] >= 'a' && slices.Contains(words(earlier.argv), string(key))
	})
}

// firstUnequal returns the first index at which two lists differ, or -1.
func firstUnequal(a, b []string) int {
	at := 0
	for at < min(len(a), len(b)) && a[at] == b[at] {
		at++
	}
	if at == len(a) && at == len(b) {
		return -1
	}
	return at
}
