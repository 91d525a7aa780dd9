package wiretest

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"redislab/node/resp"
	"redislab/node/testkit/recording"
)

// A party is several connections to one server. Nobody knows in advance what each connection will get, so after each step everything
// that came is collected. A script has one line for each step:
//
//	get k ; set k 1     a pipeline, sent at once
//	b| get k            the same on another connection, opened at the start
//	b> blpop q 0        b waits after this one, until somebody gives it what it waits for
//	gone k              wait until a key's time is over
//	close b
type clientGroup struct {
	t       *testing.T
	addr    string
	control *compatConn // not part of the party: finds out whether everything is done
	conns   map[byte]*compatConn
	waiting map[byte]bool

	anyOrder bool // sorts messages that follow each other: in Redis, their order depends on memory addresses
}

const (
	groupConnNames = "abcd"
	firstID        = 50 // ID of a; the others follow
	endMarker      = "that is all"
)

func newClientGroup(t *testing.T, addr string) *clientGroup {
	p := &clientGroup{t: t, addr: addr, conns: map[byte]*compatConn{}, waiting: map[byte]bool{}}
	for i := range len(groupConnNames) {
		c := dialCompat(t, addr)
		for c.step(t, "client id", nil) < fmt.Sprintf(": %d\n", firstID+i) {
			c.Close()
			c = dialCompat(t, addr)
		}
		p.conns[groupConnNames[i]] = c
	}
	p.control = dialCompat(t, addr)
	return p
}

// step runs one line and returns what each connection got.
func (p *clientGroup) step(line string) string {
	who, rest := byte('a'), line
	if len(line) > 2 && (line[1] == '|' || line[1] == '>') {
		who, rest = line[0], strings.TrimSpace(line[2:])
	}
	c := p.conns[who]
	switch {
	case strings.HasPrefix(line, "gone "):
		p.control.repeatUntil(p.t, "exists "+line[5:], ": 0\n")
	case strings.HasPrefix(line, "close "):
		p.conns[line[6]].Close()
		delete(p.conns, line[6])
		left := fmt.Sprintf("connected_clients:%d\r", len(p.conns)+1)
		p.control.repeatUntil(p.t, "info clients", left)
	default:
		p.waiting[who] = line[1] == '>'
		var pipeline []byte
		for command := range strings.SplitSeq(rest, ";") {
			argv, ok := resp.SplitArgs([]byte(strings.TrimSpace(command)))
			if !ok {
				p.t.Fatalf("bad line in the script: %q", line)
			}
			pipeline = resp.AppendCommand(pipeline, texts(argv)...)
		}
		if _, err := c.Write(pipeline); err != nil {
			p.t.Fatal(err)
		}
		if p.waiting[who] {
			waitBlocked(p.t, p.addr, "1")
		}
	}
	for range 2 { // what the server sends at the end of an event loop round must come before the reply to the next PING
		p.control.step(p.t, "ping", nil)
	}
	return p.collectAll(who)
}

// collectAll returns a line for each connection that has got something, beginning with the sender's.
func (p *clientGroup) collectAll(sender byte) string {
	// The sender is asked twice. A busy server may read the first PING in one batch with the command, and then answers
	// it before the messages of that round.
	got := map[byte][]string{}
	for _, name := range []byte(string(sender) + groupConnNames) {
		if p.conns[name] != nil && !p.waiting[name] {
			got[name] = append(got[name], p.collect(name)...)
		}
	}
	var b strings.Builder
	for _, name := range []byte(string(sender) + strings.ReplaceAll(groupConnNames, string(sender), "")) {
		if p.anyOrder {
			sortPushes(got[name])
		}
		if len(got[name]) > 0 {
			fmt.Fprintf(&b, "%c: %s\n", name, strings.Join(got[name], " "))
		}
	}
	return b.String()
}

func texts(argv [][]byte) (all []string) {
	for _, a := range argv {
		all = append(all, string(a))
	}
	return all
}

// trackingFieldsPattern matches what INFO and CLIENT INFO say about tracking.
var trackingFieldsPattern = regexp.MustCompile(`tracking_\w+:\d+|\bflags=\w+|\bredir=\S+`)

// collect returns what a connection gets before the reply to a PING.
func (p *clientGroup) collect(name byte) []string {
	c := p.conns[name]
	if _, err := c.Write(resp.AppendCommand(nil, "ping", endMarker)); err != nil {
		p.t.Fatal(err)
	}
	var got []string
	for {
		v, err := resp.ReadValue(c.r)
		if err != nil {
			p.t.Fatalf("%c: after %q: %v", name, got, err)
		}
		if v.Text == endMarker || len(v.Items) == 2 && v.Items[1].Text == endMarker {
			break
		}
		line := oneLine(v)
		if found := trackingFieldsPattern.FindAllString(line, -1); found != nil {
			line = strings.Join(found, " ")
		}
		got = append(got, line)
	}
	return got
}

// oneLine returns a reply in a form similar to that of the protocol.
func oneLine(v resp.Value) string {
	r := replyOf(v)
	hideMissingFeatures(nil, r)
	return r.oneLine()
}

func (r *reply) oneLine() string {
	if len(r.items) == 0 {
		return string(r.kind) + r.text
	}
	var items []string
	for _, item := range r.items {
		items = append(items, item.oneLine())
	}
	return string(r.kind) + "[" + strings.Join(items, " ") + "]"
}

func TestCachingLikeRedis(t *testing.T) {
	for name, script := range cachingScripts {
		t.Run(name, func(t *testing.T) {
			hold := func(addr string) (log []exchange) {
				p := newClientGroup(t, addr)
				for line := range strings.Lines(script) {
					if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
						log = append(log, exchange{line, p.step(line)})
					}
				}
				return log
			}
			sameAnswers(t, hold(testNode(t).Addr().String()), func() []exchange { return hold(redisPeer(t, t.TempDir())) })
		})
	}
}

// TestRandomCachingLikeRedis lets four clients track, read and write at random.
func TestRandomCachingLikeRedis(t *testing.T) {
	recording.RequireServer(t)
	for seed := range uint64(6) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			r := rand.New(rand.NewPCG(seed, 11))
			ours, real := newClientGroup(t, testNode(t).Addr().String()), newClientGroup(t, redisPeer(t, t.TempDir()))
			ours.anyOrder, real.anyOrder = true, true
			var steps []string
			for range 1500 {
				step := randomCachingStep(r)
				steps = append(steps, step)
				if want, got := real.step(step), ours.step(step); want != got {
					t.Fatalf("after\n%s\n(- redis-server, + node)\n%s", strings.Join(steps[max(0, len(steps)-25):], "\n"), cmp.Diff(want, got))
				}
			}
		})
	}
}

func sortPushes(got []string) {
	for from := 0; from < len(got); from++ {
		to := from
		for to < len(got) && got[to][0] == '>' {
			to++
		}
		slices.Sort(got[from:to])
		from = to
	}
}

// randomCachingStep returns one step: a pipeline of up to four commands.
func randomCachingStep(r *rand.Rand) string {
	pick := func(words string) string { all := strings.Split(words, "|"); return all[r.IntN(len(all))] }
	key := func() string { return pick("a1|a2|ab1|b1|b2|c") }
	one := func() string {
		switch r.IntN(14) {
		case 0, 1, 2:
			return "get " + key()
		case 3:
			return "mget " + key() + " " + key()
		case 4, 5, 6:
			return "set " + key() + " v"
		case 7:
			return "mset " + key() + " 1 " + key() + " 2"
		case 8:
			return pick("del|incr|append|strlen|getdel|exists|getset") + " " + key() + " x"
		case 9:
			return "client caching " + pick("yes|no|x")
		case 10:
			return pick("client trackinginfo|client getredir|ping|flushall|flushdb|select 0|select 1|hello 3|hello 2|reset")
		case 11:
			return "client tracking " + pick("on|on|off") + pick("| optin| optout| noloop| bcast| bcast noloop| bcast prefix a| bcast prefix b prefix ab| prefix a") +
				pick("||| redirect "+fmt.Sprint(firstID+r.IntN(4)))
		}
		return "client tracking " + pick("on|off")
	}
	var commands []string
	for range 1 + r.IntN(4) {
		commands = append(commands, one())
	}
	if r.IntN(6) == 0 {
		commands = append(append([]string{"multi"}, commands...), pick("exec|exec|exec|discard"))
	}
	return pick("a|b|c|d") + "| " + strings.Join(commands, " ; ")
}
