package recorder

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"
	"unicode"

	"redislab/lab/message"
	"redislab/lab/say"
	"redislab/lab/view/rule"
	"redislab/node/redis/bus"
	"redislab/node/redis/slot"
	"redislab/node/testkit/testset"
)

// testLink is one connection that a has opened to b.
type testLink struct {
	recorder *Recorder
	class    rule.Class
	conn     connection
	lines    []string
	lang     say.Lang
}

func newLink(class rule.Class) *testLink {
	l := &testLink{recorder: newRecorder(), class: class, lang: say.En}
	l.recorder.Listen(l)
	return l
}

func (*testLink) Wants(message.Header) bool { return true }

func (l *testLink) Hear(m message.Message) {
	line := fmt.Sprint(m.Kind, ": ", message.Line{Message: m, Receivers: []string{m.To}}.In(l.lang))
	if m.IsRepeat {
		line += " again"
	}
	l.lines = append(l.lines, line)
}

// send overwrites its buffer afterwards, as a node would.
func (l *testLink) send(isReply bool, data string) {
	h := message.Header{From: "a", To: "b", Link: l.class, IsReply: isReply}
	if isReply {
		h.From, h.To = h.To, h.From
	}
	buffer := []byte(data)
	l.recorder.read(&l.conn, h, buffer)
	clear(buffer)
}

func command(words ...string) string {
	text := fmt.Sprintf("*%d\r\n", len(words))
	for _, w := range words {
		text += bulk(w)
	}
	return text
}

func bulk(text string) string { return fmt.Sprintf("$%d\r\n%s\r\n", len(text), text) }

// turn is bytes, and their line. The line's arrow says in which direction they go.
type turn struct{ data, want string }

func (t turn) isReply() bool {
	return strings.Contains(t.want, "a ← b") || strings.Contains(t.want, "b → a")
}

const idA, idB = "8f3a000000000000000000000000000000000000", "b0b0000000000000000000000000000000000000"

func replicationTurns() []turn {
	decoy := "\r\n" + command("FLUSHALL") + idB[:39] + "\n"
	return []turn{
		{command("PING"), "handshake: a → b  PING"},
		{"+PONG\r\n", "handshake: a ← b  +PONG"},
		{command("AUTH", "me", "sesame"), "handshake: a → b  AUTH (hidden)"},
		{command("PSYNC", idA, "1042"), "psync: a → b  PSYNC 8f3a… 1042"},
		{"-ERR unknown command 'AUTH', with args beginning with: 'me' 'sesame'\r\n",
			"handshake: a ← b  -ERR unknown command 'AUTH'"},
		{"\n\n+FULLRESYNC " + idB + " 7\r\n", "psync: a ← b  +FULLRESYNC b0b0… 7"},
		{"\n$60\r\n" + decoy, "snapshot: a ← b  (RDB snapshot, 60 bytes)"},
		{"$EOF:" + idB + "\r\n" + decoy + decoy + idB, "snapshot: a ← b  (RDB snapshot, 120 bytes)"},
		{command("SET", "k", command("PING")), `write: a ← b  SET k "*1\r\n$4\r\nPING\r\n"`},
		{command("SET", "数", "\x1b[2J\u009b\xff", ""), `write: a ← b  SET 数 "\x1b[2J\u009b\xff" ""`},
		{command("SET", "big", strings.Repeat("x", maxHead)+decoy),
			"write: a ← b  SET big " + strings.Repeat("x", maxValueLen) + "… (32860 bytes)"},
		{command(strings.Fields("DEL 1 2 3 4 5 6 7 8")...), "write: a ← b  DEL 1 2 3 4 5 6 …"},
		{command("ping"), "keep-alive: a ← b  ping"},
		{"\n" + command("REPLCONF", "ACK", "7"), "ack: a → b  REPLCONF ACK 7"},
		{command("REPLCONF", "ACK", "7"), "ack: a → b  REPLCONF ACK 7 again"},
		{command("REPLCONF", "ACK", "9"), "ack: a → b  REPLCONF ACK 9"},
	}
}

func sentinelTurns() []turn {
	ask := func(id string) string { return command("SENTINEL", "is-master-down-by-addr", "h", "1", "2", id) }
	info := func(offset string) string {
		return bulk("# Replication\r\nrole:master\r\nslave0:ip=h,port=2,state=online,offset=" + offset + "\r\n")
	}
	return []turn{
		{command("LOGIN", "sesame"), "other: a → b  LOGIN (hidden)"},
		{command("INFO"), "info: a → b  INFO"},
		{command("INFO"), "info: a → b  INFO again"},
		{ask("*"), "opinion: a → b  SENTINEL is-master-down-by-addr h 1 2 *"},
		{ask(idA), "leader-vote: a → b  SENTINEL is-master-down-by-addr h 1 2 8f3a…"},
		{"+OK\r\n", "other: a ← b  +OK"},
		{info("1"), "info: a ← b  … role:master slave0:ip=h,port=2 …"},
		{command("message", helloChannel, "h,"+idB), "hello-delivery: a ← b  message __sentinel__:hello h,b0b0…"},
		{info("2"), "info: a ← b  … role:master slave0:ip=h,port=2 … again"},
		{"*3\r\n:0\r\n$1\r\n*\r\n:0\r\n", "opinion: a ← b  0 * 0 (doesn't consider it down)"},
		{"*3\r\n:1\r\n" + bulk(idA) + ":2\r\n", "leader-vote: a ← b  1 8f3a… 2 (votes for a)"},
		{command("SLAVEOF", "NO", "ONE"), "promote: a → b  SLAVEOF NO ONE"},
		{"-NOPERM no\r\n", "promote: a ← b  -NOPERM no"},
	}
}

func packet(p bus.Packet) string {
	p.Slots = new(slot.Set)
	p.Slots.Add(0, 99)
	return string(bus.Append(nil, &p))
}

func busTurns() []turn {
	ping := packet(bus.Packet{Type: bus.Ping, Sender: idA})
	suspect := packet(bus.Packet{Sender: idA, Gossip: []bus.Gossip{{ID: idB, Flags: bus.Master | bus.PFail}}})
	fail := packet(bus.Packet{Type: bus.Fail, Sender: idA, Subject: idB})
	decoy := bus.Packet{Type: bus.Publish, Sender: idA, Channel: []byte("c"), Message: []byte(idA + fail)}
	return []turn{
		{packet(bus.Packet{Type: bus.Meet, Sender: idA}), "meet: a → b  MEET master, slots 0-99, epoch 0"},
		{packet(bus.Packet{Type: bus.Pong, Sender: idB, Master: idA}), "pong: b → a  PONG slave of a"},
		{ping, "ping: a → b  PING master, slots 0-99, epoch 0"},
		{ping, "ping: a → b  PING master, slots 0-99, epoch 0 again"},
		{suspect, "suspicion: a → b  PING gossip: b master,fail?"},
		{suspect, "ping: a → b  PING master, slots 0-99, epoch 0 again"},
		{packet(decoy), "publish: a → b  PUBLISH c " + idA[:maxValueLen] + "…"},
		{ping, "ping: a → b  PING master, slots 0-99, epoch 0 again"},
		{fail, "fail: a → b  FAIL b"},
		{suspect, "ping: a → b  PING master, slots 0-99, epoch 0 again"},
		{packet(bus.Packet{Sender: idA, ConfigEpoch: 7}), "ping: a → b  PING master, slots 0-99, epoch 7"},
	}
}

// forEachDialogue calls test with many seeds.
func forEachDialogue(t *testing.T, test func(*testing.T, *testLink, []turn, *rand.Rand)) {
	dialogues := map[rule.Class][]turn{
		rule.Replication: replicationTurns(), rule.Sentinel: sentinelTurns(), rule.Bus: busTurns(),
	}
	for class, turns := range dialogues {
		t.Run(string(class), func(t *testing.T) {
			for seed := range uint64(testset.Count(50, 1000)) {
				test(t, newLink(class), slices.Clone(turns), rand.New(rand.NewPCG(seed, 0)))
			}
		})
	}
}

// play joins the turns of one side, and splits them anew.
func (l *testLink) play(turns []turn, r *rand.Rand) {
	maxPiece, data := 1<<r.IntN(17), ""
	for i, t := range turns {
		data += t.data
		if i+1 < len(turns) && turns[i+1].isReply() == t.isReply() {
			continue
		}
		for data != "" {
			n := min(len(data), 1+r.IntN(maxPiece))
			l.send(t.isReply(), data[:n])
			data = data[n:]
		}
	}
}

func (l *testLink) wantFirst(t *testing.T, turns []turn) {
	t.Helper()
	for i, turn := range turns {
		if i >= len(l.lines) || l.lines[i] != turn.want {
			t.Fatalf("lines from %d on = %q, want %q first", i, l.lines[i:], turn.want)
		}
	}
}

func TestAnySplitGivesTheSameMessages(t *testing.T) {
	forEachDialogue(t, func(t *testing.T, l *testLink, turns []turn, r *rand.Rand) {
		l.play(turns, r)
		l.wantFirst(t, turns)
		if len(l.lines) > len(turns) {
			t.Fatalf("further lines %q, want none", l.lines[len(turns):])
		}
	})
}

func TestChineseSummariesKeepTheWordsOfTheWire(t *testing.T) {
	suspects := []bus.Gossip{{ID: idB, Flags: bus.Master | bus.PFail}}
	publish := bus.Packet{Type: bus.Publish, Sender: idA, Channel: []byte("epoch"), Message: []byte("master")}
	turns := []turn{
		{packet(bus.Packet{Type: bus.Meet, Sender: idA}), "meet: a → b  MEET 主节点，槽 0-99，纪元 0"},
		{packet(bus.Packet{Type: bus.Pong, Sender: idB, Master: idA}), "pong: b → a  PONG 从节点，复制 a"},
		{packet(bus.Packet{Sender: idA, Gossip: suspects}), "suspicion: a → b  PING gossip：b master,fail?"},
		{packet(bus.Packet{Type: bus.AuthAck, Sender: idA, CurrentEpoch: 7}), "vote: a → b  FAILOVER_AUTH_ACK 纪元 7"},
		{packet(publish), "publish: a → b  PUBLISH epoch master"},
	}
	l := newLink(rule.Bus)
	l.lang = say.Zh
	for _, turn := range turns {
		l.send(turn.isReply(), turn.data)
	}
	l.wantFirst(t, turns)
}

// The first two dialogues are the two connections of a full sync of Valkey 9.1.
func TestInlineCommandsAndTheDualChannel(t *testing.T) {
	for name, turns := range map[string][]turn{
		"main channel": {
			{command("PSYNC", "?", "-1"), "psync: a → b  PSYNC ? -1"},
			{"+DUALCHANNELSYNC\r\n", "psync: a ← b  +DUALCHANNELSYNC (full resync over two connections)"},
			{command("REPLCONF", "set-rdb-client-id", "5"), "handshake: a → b  REPLCONF set-rdb-client-id 5"},
			{"+OK\r\n", "handshake: a ← b  +OK"},
			{command("PSYNC", idB, "8"), "psync: a → b  PSYNC b0b0… 8"},
			{"+CONTINUE " + idB + "\r\n", "psync: a ← b  +CONTINUE b0b0…"},
			{command("set", "a", "1"), "write: a ← b  set a 1"},
		},
		"snapshot channel": {
			{command("REPLCONF", "rdb-channel", "1"), "handshake: a → b  REPLCONF rdb-channel 1"},
			{"+OK\r\n", "handshake: a ← b  +OK"},
			{"SYNC\r\n", "psync: a → b  SYNC"},
			{"$ENDOFF:7 " + idB + " -1 5\r\n",
				"psync: a ← b  $ENDOFF:7 b0b0… -1 5 (the snapshot's offset; PSYNC gets the rest)"},
			{"$EOF:" + idA + "\r\nREDIS" + idA, "snapshot: a ← b  (RDB snapshot, 5 bytes)"},
		},
		"other inline commands": {
			{"\r\n \nping\n", "handshake: a → b  ping"},
			{"AUTH me 'open sesame'\r\n", "handshake: a → b  AUTH (hidden)"},
			{`ECHO "a b"` + "\r\n", `other: a → b  ECHO "a b"`},
			{command("SYNC"), "psync: a → b  SYNC"},
			{"+PONG\r\n", "handshake: a ← b  +PONG"},
			{"+OK\r\n", "handshake: a ← b  +OK"},
			{"-ERR no\r\n", "other: a ← b  -ERR no"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(50) {
				l := newLink(rule.Replication)
				l.play(turns, rand.New(rand.NewPCG(seed, 0)))
				l.wantFirst(t, turns)
			}
		})
	}
}

func TestDamageKeepsEarlierMessagesAndPrintsNoControls(t *testing.T) {
	forEachDialogue(t, func(t *testing.T, l *testLink, turns []turn, r *rand.Rand) {
		i := r.IntN(len(turns))
		data := turns[i].data
		at := r.IntN(min(len(data), 8<<r.IntN(10)))
		junk := []string{"", "\x1b", "\r\n", "9", "-1", "*0\r\n", "*-1\r\n", "$", "\xff\xff", "99999999999999999999"}
		turns[i].data = data[:at] + junk[r.IntN(len(junk))] + data[min(len(data), at+r.IntN(4)):]
		l.play(turns, r)
		l.wantFirst(t, turns[:i])
		for _, line := range l.lines {
			if strings.ContainsFunc(line, unicode.IsControl) || len(line) > 2000 {
				t.Fatalf("line %q, want a short one without control characters", line)
			}
		}
	})
}

func TestNothingIsGuessedOnAnUnreadableLink(t *testing.T) {
	for first, why := range map[string]string{"\x16\x03\x01": "TLS", "*no such protocol\r\n": "any further"} {
		for class, next := range map[rule.Class]string{rule.Bus: busTurns()[0].data, rule.Sentinel: "+OK\r\n"} {
			l := newLink(class)
			l.send(false, first)
			l.send(false, next)
			if got := strings.Join(l.lines, "\n"); len(l.lines) != 2 || strings.Count(got, why) != 2 {
				t.Errorf("%s after %q: %s, want two notes with %q", class, first, got, why)
			}
		}
	}
}

func TestALateRecorderFindsTheNextPacket(t *testing.T) {
	l, turns := newLink(rule.Bus), busTurns()
	l.recorder.isLate = true
	l.send(false, turns[2].data[100:]+turns[0].data)
	l.wantFirst(t, turns[:1])
}

func TestMemoryIsBounded(t *testing.T) {
	const size = 100 << 20
	header := packet(bus.Packet{Type: bus.Publish, Sender: idA})
	for _, c := range []struct {
		class                  rule.Class
		begin, unit, end, want string
	}{
		{rule.Replication, fmt.Sprintf("$%d\r\n", size), "x", "", "snapshot, 104857600 bytes"},
		{rule.Replication, "$EOF:" + idA + "\r\n", "x", idA, "snapshot, 104857600 bytes"},
		{rule.Replication, fmt.Sprintf("*2\r\n$3\r\nDEL\r\n$%d\r\n", size), "x", "\r\n", "DEL xxx"},
		{rule.Replication, "", command("SET", "k", strings.Repeat("v", 100)), command("DEL", "last"), "DEL last"},
		{rule.Bus, "RCmb\x06\x40\x00\x10" + header[8:16], "x", busTurns()[0].data, "MEET"},
	} {
		var (
			r, conn, log  = newRecorder(), new(connection), new(message.Log)
			h             = message.Header{From: "a", To: "b", Link: c.class, IsReply: true}
			piece         = bytes.Repeat([]byte(c.unit), 1<<16/len(c.unit))
			before, after runtime.MemStats
		)
		r.Listen(log)
		runtime.ReadMemStats(&before)
		r.read(conn, h, slices.Concat([]byte(c.begin), piece))
		for range size/len(piece) - 2 {
			r.read(conn, h, piece)
		}
		r.read(conn, h, slices.Concat(piece, []byte(c.end)))
		runtime.ReadMemStats(&after)
		if used := after.TotalAlloc - before.TotalAlloc; used > size/10 {
			t.Errorf("%s: allocated %d bytes, want at most a tenth of the stream", c.want, used)
		}
		if got := fmt.Sprint(log.Take().Lines); !strings.Contains(got, c.want) {
			t.Errorf("lines = %.300s, want %s", got, c.want)
		}
	}
}
