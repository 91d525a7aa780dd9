package data

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/node/redis/version"
	"redislab/node/resp"
	"redislab/node/testkit/recording"
)

// A script is run, command by command, by our handlers and by a real redis-server, once
// in RESP2 and once in RESP3, each time from an empty server. Replies must be equal byte for byte;
// so must the commands propagated to replicas, the keyspace events, in order, and the number of
// changes (rdb_changes_since_last_save).
//
// A step is a command line as for redis-cli ("…" takes \n and \x00 escapes). Words with ">"
// in front change how it is run or compared:
//
//	sort> SMEMBERS s      elements of the reply in any order
//	pairs> HGETALL h      likewise, in pairs (RESP2 maps)
//	any> RANDOMKEY        only the kind of the reply (its first byte)
//	near> PTTL k          integers may differ by 2000 and the milliseconds that the script has taken
//	ages> XPENDING s g    times, and how long ago something was, are of no interest
//	nb> BLPOP l 0         blocking command that must not block: the real server gets it in MULTI/EXEC
//	moment> SET k v / TTL k    all these at one moment: the real server gets them in MULTI/EXEC; their replies are compared together
//	config> name value    CONFIG SET on both sides, undone after the script
//	sleep> 5              let 5 ms pass on both sides
//	unpropagated>         (alone) do not compare propagation and events of this script
//	live>                 (alone, first) one more of a kind that is recorded: compare with a live server only
//
// SELECT works. Times (integers of 13 digits and more) in propagated commands may differ as with near>.
//
// Where there is no redis-server, ours is compared with what it answered when it was last asked.
type script struct {
	name  string
	steps []string
}

// compare runs the scripts under Redis 7.0. Later real servers that are at hand are compared too, without a recording.
func compare(t *testing.T, scripts []script) {
	t.Helper()
	compareWith(t, version.Redis70, true, scripts)
	for _, v := range recording.AllLater() {
		compareWith(t, v, false, scripts)
	}
}

// compareLater runs the scripts under each version after 7.0 that offers something, real or recorded. With version.All, that is each one.
func compareLater(t *testing.T, since version.Version, scripts []script) {
	t.Helper()
	for _, v := range recording.AllLater() {
		if v.Offers(since) {
			compareWith(t, v, true, scripts)
		}
	}
}

func compareWith(t *testing.T, v version.Version, recorded bool, scripts []script) {
	t.Helper()
	real := startOracle(t, v)
	suffix := "@" + v.String()
	if v == version.Redis70 {
		suffix = ""
	}
	for _, s := range scripts {
		live := s.steps[0] == "live>" || !recorded
		if live && real == nil {
			continue
		}
		for proto := 2; proto <= 3; proto++ {
			t.Run(fmt.Sprintf("%s%s/resp%d", s.name, suffix, proto), func(t *testing.T) {
				c := comparison{t: t, real: real, ours: newPeerOf(t, v, proto), words: strings.Join(s.steps, "\n"), startedAtMs: time.Now().UnixMilli()}
				if !live {
					c.recording = openRecording(t, v)
				}
				c.run(s)
			})
		}
	}
}

// openRecording lets times differ as the comparison does.
func openRecording(t *testing.T, v version.Version) *recording.Recording {
	r, began := recording.OpenOf(t, v), time.Now().UnixMilli()
	r.Same = func(question, a, b string) bool {
		return strings.HasPrefix(question, "near> ") && (timesAreClose(a, b, began) || isDistantTime(a) && isDistantTime(b)) || sameButTimes(a, b, began)
	}
	return r
}

type comparison struct {
	t           *testing.T
	real        *oracle
	ours        *peer
	recording   *recording.Recording // by the real server
	words       string               // of the script
	startedAtMs int64                // in milliseconds
}

func (c comparison) run(s script) {
	c.real.reset(c.t, c.ours.proto)
	streams := true
	for i, step := range s.steps {
		switch step {
		case "unpropagated>":
			streams = false
			continue
		case "live>":
			continue
		}
		mode, line := "", step
		if before, after, ok := strings.Cut(step, "> "); ok && !strings.ContainsAny(before, " \"'") {
			mode, line = before, after
		}
		argv, ok := resp.SplitArgs([]byte(line))
		if !ok {
			c.t.Fatalf("step %d: not a command line: %s", i, line)
		}
		switch mode {
		case "config":
			name, value := string(argv[0]), string(bytes.Join(argv[1:], nil))
			c.real.setDirective(c.t, name, value)
			c.ours.setDirective(name, value)
		case "sleep":
			ms, _ := strconv.Atoi(line)
			c.real.sleep(c.t, ms)
			c.ours.clockOffsetMs += int64(ms)
		default:
			c.step(i, mode, step, argv)
		}
	}
	c.real.restoreDirectives(c.t)
	if streams {
		c.compareSideEffects()
	}
}

func (c comparison) step(i int, mode, step string, argv [][]byte) {
	if mode == "moment" {
		c.compareAtomically(i, step, argv)
		return
	}
	want := c.recording.Answer(step, func() string { return normalizeReply(mode, c.real.do(c.t, argv, mode == "nb")) })
	reply := c.ours.do(argv)
	if c.ours.blocked != nil {
		c.t.Fatalf("step %d: %s: blocked", i, step)
	}
	if rest := len(reply) - replyLen(reply); rest != 0 {
		c.t.Fatalf("step %d: %s: not exactly one reply: %q", i, step, reply)
	}
	if got := normalizeReply(mode, reply); !recording.Equal(want, got) && !(mode == "near" && (timesAreClose(got, want, c.startedAtMs) || c.real == nil && isDistantTime(got) && isDistantTime(want))) {
		c.t.Errorf("step %d: %s\n got %q\nwant %q", i, step, got, want)
	}
}

// compareAtomically compares the replies to commands between which no time passes. What a command says about time depends on how long ago
// the one before it was, and a busy machine can make that seconds.
func (c comparison) compareAtomically(i int, step string, words [][]byte) {
	var commands [][][]byte
	for len(words) > 0 {
		end := slices.IndexFunc(words, func(w []byte) bool { return string(w) == "/" })
		if end < 0 {
			end = len(words)
		}
		commands = append(commands, words[:end])
		words = words[min(end+1, len(words)):]
	}
	want := c.recording.Answer(step, func() string { return strings.Join(c.real.doInTransaction(c.t, commands), "") })
	now, clock := c.ours.now(), c.ours.now
	c.ours.now = func() int64 { return now }
	defer func() { c.ours.now = clock }()
	var got strings.Builder
	for _, argv := range commands {
		got.Write(c.ours.do(argv))
	}
	if !recording.Equal(want, got.String()) {
		c.t.Errorf("step %d: %s\n got %q\nwant %q", i, step, got.String(), want)
	}
}

// compareSideEffects compares what the script changed, propagated and published.
func (c comparison) compareSideEffects() {
	dirty := c.recording.Answer("changes", func() string { return strconv.Itoa(c.real.dirtyCount(c.t)) })
	if got := strconv.Itoa(c.ours.dirty); got != dirty {
		c.t.Errorf("changes: got %s want %s", got, dirty)
	}
	commands, events := c.real.drain(c.t)
	c.checkEqual("propagated", c.relativeTimes(c.ours.propagated), c.recording.List("propagated", func() []string { return c.relativeTimes(commands) }))
	c.checkEqual("events", c.ours.events, c.recording.List("events", func() []string { return events }))
	c.checkClasses()
}

// unixTimePattern are in seconds or milliseconds, not before this year.
var unixTimePattern = regexp.MustCompile(`\b[1-9]\d{9,10}(\d{3})?\b`)

// relativeTimes replaces times by what they are after the beginning, so that they are alike in every run. Those that the
// script names are left alone. XCLAIM says some that are a little before it.
func (c comparison) relativeTimes(texts []string) []string {
	var out []string
	for _, text := range texts {
		out = append(out, unixTimePattern.ReplaceAllStringFunc(text, func(word string) string {
			at, _ := strconv.ParseInt(word, 10, 64)
			began, recent := c.startedAtMs, int64(10_000)
			if len(word) < 13 {
				began, recent = began/1000, recent/1000
			}
			if at < began-recent || strings.Contains(c.words, strings.TrimSuffix(word, "000")) {
				return word
			}
			return fmt.Sprintf("now%+d", at-began)
		}))
	}
	return out
}

func (c comparison) checkEqual(what string, got, want []string) {
	c.t.Helper()
	at := 0
	for at < min(len(got), len(want)) && (recording.Equal(want[at], got[at]) || sameButTimes(got[at], want[at], c.startedAtMs)) {
		at++
	}
	if at < len(got) || at < len(want) {
		from := max(at-3, 0)
		c.t.Errorf("%s, from number %d on:\n got %q\nwant %q", what, from, got[from:min(at+3, len(got))], want[from:min(at+3, len(want))])
	}
}

// sameButTimes compares two propagated commands word for word; times may differ a little.
func sameButTimes(a, b string, began int64) bool {
	return slices.EqualFunc(strings.Split(a, "|"), strings.Split(b, "|"), func(p, q string) bool {
		return p == q || strings.HasPrefix(p, "now") && timesAreClose(p, q, began)
	})
}

// timesAreClose reports whether two times differ by less than two seconds more than the script has taken since it began.
func timesAreClose(a, b string, began int64) bool {
	x, err1 := strconv.ParseInt(strings.Trim(strings.TrimSuffix(a, "-0"), "now:\r\n"), 10, 64) // -0 ends the ID of an entry
	y, err2 := strconv.ParseInt(strings.Trim(strings.TrimSuffix(b, "-0"), "now:\r\n"), 10, 64)
	most := 2000 + time.Now().UnixMilli() - began
	return err1 == nil && err2 == nil && x-y < most && y-x < most
}

// isDistantTime reports whether an integer is a time, or how long it is until one that a script names: those change from day to day.
func isDistantTime(reply string) bool { return len(reply) >= len(":1000000000\r\n") }

// checkClasses looks at what the real server's messages do not tell: the class letter.
func (c comparison) checkClasses() {
	for i, e := range c.ours.events {
		name := strings.Fields(e)[1]
		if want, ok := eventClasses()[name]; ok && !strings.Contains(want, c.ours.eventClasses[i]) {
			c.t.Errorf("event %s has class %q, want one of %q", name, c.ours.eventClasses[i], want)
		}
	}
}

// eventClasses are the classes of events as Redis's page on keyspace notifications lists them.
func eventClasses() map[string]string {
	classes := map[string]string{
		"g": "del expire rename_from rename_to move_from move_to copy_to restore persist",
		"$": "set setrange incrby incrbyfloat append setbit",
		"l": "lpush rpush rpop lpop linsert lset lrem ltrim sortstore",
		"h": "hset hincrby hincrbyfloat hdel",
		"s": "sadd srem spop sinterstore sunionstore sdiffstore",
		"z": "zadd zincr zrem zrembyscore zrembyrank zremrangebylex zdiffstore zinterstore zunionstore zrangestore",
		"x": "expired",
		"e": "evicted",
		"t": "xadd xtrim xdel xsetid xgroup-create xgroup-setid xgroup-destroy xgroup-createconsumer xgroup-delconsumer",
	}
	out := map[string]string{}
	for class, names := range classes {
		for _, n := range strings.Fields(names) {
			out[n] += class
		}
	}
	return out
}

// agePattern are milliseconds since 2001 at least, what XPENDING tells behind an entry's consumer, and what XINFO calls idle or inactive.
var agePattern = regexp.MustCompile(`(\*4\r\n\$\d+\r\n\d+-\d+\r\n\$\d+\r\n[^\r]*\r\n|(?:idle|inactive)\r\n):\d+|():\d{13}`)

// normalizeReply makes replies comparable under a step's mode.
func normalizeReply(mode string, reply []byte) string {
	size := 1
	switch mode {
	case "any":
		return string(reply[:1])
	case "ages":
		return agePattern.ReplaceAllString(string(reply), "$1:age")
	case "pairs":
		size = 2
	case "sort":
	default:
		return string(reply)
	}
	if strings.IndexByte("*~%>", reply[0]) < 0 {
		return string(reply)
	}
	head, elems := splitAggregate(reply)
	if reply[0] == '%' {
		size = 2
	}
	var groups []string
	for i := 0; i+size <= len(elems); i += size {
		groups = append(groups, strings.Join(elems[i:i+size], ""))
	}
	slices.Sort(groups)
	return head + strings.Join(groups, "")
}

// splitAggregate splits an aggregate reply into its header line and its elements.
func splitAggregate(reply []byte) (head string, elems []string) {
	end := strings.Index(string(reply), "\r\n") + 2
	for rest := reply[end:]; len(rest) > 0; {
		n := replyLen(rest)
		elems = append(elems, string(rest[:n]))
		rest = rest[n:]
	}
	return string(reply[:end]), elems
}

// replyLen is the length of the first reply in b, -1 when b does not hold all of it.
func replyLen(b []byte) int {
	_, used, err := resp.Parse(b)
	if err != nil || used == 0 {
		return -1
	}
	return used
}

const testTimeout = 20 * time.Second
