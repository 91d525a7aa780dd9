package data

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"sort"
	"strconv"
	"strings"
	"testing"

	"redislab/node/redis/version"
	"redislab/node/resp"
	"redislab/node/testkit/recording"
	"redislab/node/testkit/testset"
)

const (
	randomBlocks = 200
	blockLength  = 1000 // commands
	lapseMs      = 3
)

// TestRandomVersions sends 200,000 random commands to each of the newest real servers. Each block of commands begins on an empty
// server, in one pipeline. The recording has a checksum of its replies, of what it propagated and of its events. Only a live server
// can tell which command differs.
func TestRandomVersions(t *testing.T) {
	blocks := randomBlocks
	if !testset.Full() {
		blocks /= 20
	}
	for _, v := range []version.Version{version.Redis74, version.Valkey80, version.Redis88, version.Valkey91} {
		t.Run(v.String(), func(t *testing.T) {
			t.Parallel()
			said, real, families := recording.OpenOf(t, v), startOracle(t, v), familiesOf(v)
			for number, failed := 0, 0; number < blocks && failed < 10; number++ {
				b := randomBlock(number, v, families)
				got := b.runOurs(t, v)
				sum := said.Answer(fmt.Sprint("block ", number), func() string { return b.runReal(t, real).checksum() })
				switch {
				case sum == got.checksum():
					continue
				case real == nil:
					t.Errorf("block %d differs from the recording: with %s among %s, this test names the command", number, v.Title(), recording.ServersVariable)
				default:
					t.Errorf("block %d, RESP%d: %s", number, b.proto, b.difference(t, v, real))
				}
				failed++
			}
		})
	}
}

// TestDefaultRepliesLikeRedis88 compares the replies to what Redis 7.4 lacks with those of "speaks 8.8", which TestRandomVersions checks.
func TestDefaultRepliesLikeRedis88(t *testing.T) {
	later := regexp.MustCompile(`^(HGETEX|HSETEX|HGETDEL|MSETEX|DELEX|DIGEST|XDELEX|XACKDEL|BITOP (DIFF|andor|ONE))|^SET .* IF|KEEPREF|DELREF|ACKED|AGGREGATE COUNT|^XREADGROUP .* CLAIM`)
	// The default takes these as Redis 7.4 or Valkey does, so the data would differ.
	skipped := regexp.MustCompile(`^XSETID|^HP?EXPIRE.* (FIELDS .*|[NXGL][XT] )[NXGL][XT]\b|^HSETEX .* [NX]X\b`)
	families, blocks, compared := familiesOf(version.Redis88), randomBlocks, 0
	if !testset.Full() {
		blocks = len(families)
	}
	for number := range blocks {
		b := randomBlock(number, version.Redis88, families)
		b.steps = slices.DeleteFunc(b.steps, func(s blockStep) bool { return skipped.MatchString(s.line) })
		got, want := b.runOurs(t, version.All), b.runOurs(t, version.Redis88)
		for i, s := range b.steps {
			if !later.MatchString(s.line) {
				continue
			}
			if compared++; got.replies[i] != want.replies[i] {
				t.Fatalf("block %d, step %d: %s\n got %q\nwant %q\nafter %s", number, i, s.line, got.replies[i], want.replies[i], b.historyOf(i))
			}
		}
	}
	if compared < 50*blocks {
		t.Errorf("compared %d replies, want at least 50 in a block", compared)
	}
}

// commandBlock is a sequence of commands for an empty server.
type commandBlock struct {
	proto int
	steps []blockStep
}

// blockStep is a step of a script: see script for the modes. Here, "near" leaves out all times that depend on the clock, and "scan" is
// the reply of a scan with its elements in any order. "idle" leaves out idle times. After a step with the mode "lapse", lapseMs pass.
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
		if s.mode == "lapse" {
			p.clockOffsetMs += lapseMs
		}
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
		case "lapse":
			pipeline = resp.AppendCommand(resp.AppendCommand(pipeline, argv...), "DEBUG", "SLEEP", fmt.Sprint(lapseMs/1000.0))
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
		switch s.mode {
		case "nb":
			l.readReply(t) // QUEUED
			reply = l.readReply(t)[len("*1\r\n"):]
		case "lapse":
			l.readReply(t)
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
	case s.mode == "idle":
		return idlePattern.ReplaceAllString(string(reply), "\n:idle\r\n:")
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

// idlePattern is the first of the two numbers that XREADGROUP CLAIM adds to an entry.
var idlePattern = regexp.MustCompile(`\n:\d+\r\n:`)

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

// difference finds the first step after which the outcomes of the block differ, and describes what that step did.
func (b *commandBlock) difference(t *testing.T, v version.Version, real *oracle) string {
	outcomes := func(steps int) (got, want blockOutcome) {
		head := commandBlock{b.proto, b.steps[:steps]}
		return head.runOurs(t, v), head.runReal(t, real)
	}
	at := sort.Search(len(b.steps)-1, func(i int) bool {
		got, want := outcomes(i + 1)
		return got.checksum() != want.checksum()
	})
	before, _ := outcomes(at)
	got, want := outcomes(at + 1)
	describe := func(o blockOutcome) string {
		return fmt.Sprintf("%.900q, propagated %.200q, events %q, %d changes", o.replies[at], o.propagated[min(len(before.propagated), len(o.propagated)):],
			o.events[min(len(before.events), len(o.events)):], o.changes-before.changes)
	}
	return fmt.Sprintf("step %d: %.200s\n got %s\nwant %s\nafter %s", at, b.steps[at].line, describe(got), describe(want), b.historyOf(at))
}

// historyOf returns the limits at the moment of a step, and the last commands with one of the same keys.
func (b *commandBlock) historyOf(at int) string {
	var before []string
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
	return strings.Join(before, " | ")
}

// sharesKey guesses that the key of a command is its first argument, or the second one after a sub-command or a number.
func sharesKey(earlier, s blockStep) bool {
	return slices.ContainsFunc(s.argv[1:min(3, len(s.argv))], func(key []byte) bool {
		return len(key) > 0 && key[0] >= 'a' && slices.Contains(words(earlier.argv), string(key))
	})
}
