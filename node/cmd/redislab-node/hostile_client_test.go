//go:build unix

package main

import (
	"bytes"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	table "redislab/node/engine/command"
	"redislab/node/resp"
	"redislab/node/testkit/freeport"
)

var (
	hostileDuration  = flag.Duration("hostile", 0, "how long TestHostileClient and TestHostilePeer go on, and measure; 0 for a thousand steps")
	hostileEveryFlag = flag.Int("hostile-every", 10, "after how many steps of TestHostileClient the data are compared")
	hostileSeed      = flag.Uint64("hostile-seed", 1, "the seed that they begin with")
)

// nodeStates are lists of commands that bring a connection into each state that it can have.
var nodeStates = []string{
	"", // before the login
	"AUTH secret",
	"AUTH secret",
	"AUTH secret",
	"HELLO 3 AUTH default secret",
	"AUTH secret|MULTI",
	"AUTH secret|WATCH string0 list0 hash0 set0|MULTI",
	"HELLO 3 AUTH default secret|WATCH string1|MULTI|INCR string1",
	"AUTH secret|SUBSCRIBE c1 c2",
	"HELLO 3 AUTH default secret|PSUBSCRIBE *",
	"AUTH secret|SSUBSCRIBE c1",
	"AUTH secret|MONITOR",
	"HELLO 3 AUTH default secret|MONITOR",
	"AUTH secret|BLPOP list0 list6 0",
	"AUTH secret|BLMOVE list7 list0 LEFT RIGHT 0",
	"HELLO 3 AUTH default secret|BZPOPMIN sorted-set6 0",
	"AUTH secret|XREAD BLOCK 0 STREAMS stream0 stream6 $ $",
	"HELLO 3 AUTH default secret|XGROUP CREATE stream1 g $ MKSTREAM|XREADGROUP GROUP g c BLOCK 0 STREAMS stream1 >",
	"AUTH secret|REPLCONF listening-port 1|REPLCONF capa eof capa psync2|PSYNC ? -1",
	"AUTH secret|SYNC",
	"AUTH secret|REPLCONF ACK 99999999999",
	"AUTH secret|CLIENT REPLY OFF",
	"AUTH secret|CLIENT REPLY SKIP",
	"AUTH secret|CLIENT NO-EVICT on|select 1",
	"HELLO 3 AUTH default secret|CLIENT TRACKING on",
	"HELLO 3 AUTH default secret|CLIENT TRACKING on bcast noloop prefix s prefix l",
	"HELLO 3 AUTH default secret|CLIENT TRACKING on optin",
	"AUTH secret|CONFIG SET hash-max-listpack-entries 5",
	"AUTH secret|CONFIG SET list-max-listpack-size 3",
}

// sentinelStates returns the same for a sentinel. As a variable, it would make every server that the tests start claim a range of ports.
func sentinelStates() []string {
	return []string{
		"", "AUTH secret", "AUTH secret", "AUTH secret", "HELLO 3 AUTH default secret", "AUTH secret|SUBSCRIBE +monitor -monitor +set",
		"AUTH secret|SENTINEL MONITOR mymaster 127.0.0.1 " + freeport.Unused(1) + " 1",
		"AUTH secret|SENTINEL SET mymaster quorum 4294967298 parallel-syncs 3", "AUTH secret|SENTINEL SET mymaster quorum 1 parallel-syncs 4294967297",
		"AUTH secret|CLIENT REPLY OFF", "AUTH secret|CLIENT SETNAME sentinel-01234567-cmd",
	}
}

// malformedInputs are bytes that are not a valid command.
var malformedInputs = []string{
	"*1\r\n$-1\r\n",
	"*-5\r\nPING\r\n",
	"*3\r\n$3\r\nSET\r\n$1\r\na\r\n$9999999999999\r\n",
	"*2147483648\r\n",
	"*1048577\r\n",
	"*99999999999999999999\r\n",
	"*2\r\n$3\r\nGET\r\n+a\r\n",
	"*2\r\n$3\r\nGETxx$1\r\na\r\n",
	"*x\r\n",
	"*\r\n",
	"$3\r\nGET\r\n",
	"SET \"a\r\n",
	"SET 'a'b c\r\n",
	"\"\\x\"\r\n",
	"\x00\x01\x02\r\n",
	"GET / HTTP/1.1\r\nHost: x\r\n\r\n",
	"POST / HTTP/1.1\r\n",
	"Host: x\r\n",
	"\n\n\r\n\r\n",
	"*0\r\n",
	"*1\n$4\nPING\n",
	"*1\r\n$4\r\nPINGPING\r\n",
	"\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03\r\n",
	"*3\r\n$3\r\nSET\r\n$000001\r\na\r\n$+1\r\na\r\n",
	"*1\r\n$0\r\n\r\n",
	"%1\r\n$1\r\na\r\n$1\r\nb\r\n",
	"*2\r\n$4\r\nECHO\r\n$5\r\na\r\nbc\r\n",
	"set string0 \"\\x00\\xff\\n\" \t ex 100000000\r\n",
	strings.Repeat("a", 70_000),
	strings.Repeat("*1\r\n", 100) + "$4\r\nPING\r\n",
}

// hostileClient is a client that tries to do harm. Its actions depend only on the seed.
type hostileClient struct {
	*serverComparison
	*commandGenerator
	states []string
}

// randomPipeline returns commands that are sent at once, and the rule for their replies. They fit into one read of Redis, because it serves other
// clients between two reads.
func (h *hostileClient) randomPipeline() (data []byte, r matchRule) {
	for range 1 + h.r.IntN(h.maxPipelineLen()) {
		words := h.command()
		next := resp.AppendCommand(nil, words...)
		if len(data)+len(next) > 16<<10 || strings.EqualFold(words[0], "reset") { // the limits for clients without a login would count the replies before a RESET
			continue
		}
		data, r = append(data, next...), max(r, ruleOf(words))
	}
	return data, r
}

// maxPipelineLen returns the maximal number of commands that are sent at once. A real sentinel disconnects clients without a login after one kilobyte
// of replies or after sixteen, depending on how long it has been running.
func (h *hostileClient) maxPipelineLen() int {
	if h.posesAsSentinel {
		return 5
	}
	return 60
}

// step does one of the things that the client can do.
func (h *hostileClient) step() {
	if len(h.conns) < 3 || len(h.conns) < 12 && h.oneIn(15) {
		c := h.open()
		for line := range strings.SplitSeq(pick(h.commandGenerator, h.states), "|") {
			if words := strings.Fields(line); len(words) > 0 && !c.ends[0].closed {
				h.send(c, resp.AppendCommand(nil, words...), ruleOf(words))
			}
		}
		return
	}
	c := pick(h.commandGenerator, h.conns)
	switch h.r.IntN(40) {
	case 0:
		h.closeConn(c, h.oneIn(2))
	case 1:
		h.send(c, []byte(pick(h.commandGenerator, malformedInputs)), matchExactly)
	case 2:
		h.leaveUnread(c)
	case 3, 4:
		h.sendInPieces(c)
	case 5, 6, 7:
		data, r := h.randomPipeline()
		c.loosestRule = max(c.loosestRule, r)
		h.send(c, data, r)
	default:
		words := h.command()
		h.send(c, resp.AppendCommand(nil, words...), ruleOf(words))
	}
}

// leaveUnread asks for much output and disconnects without reading it, after the servers have processed everything. What a server finds on
// a connection that was reset would depend on the moment.
func (h *hostileClient) leaveUnread(c *connPair) {
	data := bytes.Repeat([]byte("LRANGE list0 0 -1\r\nkeys *\r\nHGETALL hash0\r\nGET string0\r\nPING\r\n"), 1+h.r.IntN(100))
	h.recordStep("%d < %d bytes of questions", h.connIndex(c), len(data))
	for _, e := range c.ends {
		_ = e.SetWriteDeadline(time.Now().Add(testTimeout))
		_, _ = e.Write(data) // it may be closed already
	}
	h.awaitProcessed(2 + len(data)/(16<<10))
	h.closeConn(c, h.oneIn(2))
}

// sendInPieces sends a command in two parts, between which other clients act. Sometimes the second part is never sent.
func (h *hostileClient) sendInPieces(c *connPair) {
	words := h.command()
	data := resp.AppendCommand(nil, words...)
	at := h.r.IntN(len(data))
	h.send(c, data[:at], ruleOf(words))
	if h.oneIn(3) && h.connIndex(c) >= 0 {
		h.closeConn(c, h.oneIn(2))
	}
	for range h.r.IntN(3) {
		if len(h.conns) == 0 {
			break
		}
		if other := pick(h.commandGenerator, h.conns); other != c {
			words := h.command()
			h.send(other, resp.AppendCommand(nil, words...), ruleOf(words))
		}
	}
	if h.connIndex(c) >= 0 {
		h.send(c, data[at:], ruleOf(words))
	}
}

// play does a thousand steps, or goes on for as long as the flag says, and then disconnects. Meanwhile, well-behaved clients send asks.
func (h *hostileClient) play(asks []string, check func()) {
	h.t.Helper()
	var m *impactMeter
	if *hostileDuration > 0 {
		m = newMeter(h.t, h.sides, asks)
	}
	before := memoryOfSides(h.t, h.sides)
	steps, end := 0, time.Now().Add(*hostileDuration)
	for ; steps < 1000 || time.Now().Before(end); steps++ {
		h.step()
		if steps%*hostileEveryFlag == 0 {
			check()
		}
	}
	for len(h.conns) > 0 {
		h.closeConn(h.conns[0], false)
	}
	check()
	if m != nil {
		m.report(steps)
	}
	awaitRelease(h.t, h.sides, before)
}

// nodeArgs returns the arguments of both servers. The size of strings is limited, because the memory of the machine is not what we test.
func nodeArgs(_, port string) []string {
	return []string{"--port", port, "--bind", "127.0.0.1", "--save", "", "--appendonly", "yes", "--requirepass", password, "--enable-debug-command", "yes",
		"--proto-max-bulk-len", "1mb", "--repl-diskless-sync-delay", "0", "--rdbcompression", "yes"}
}

// sentinelArgs writes a sentinel.conf with a master that never counts as down, and returns the arguments.
func sentinelArgs(dir, port string) []string {
	text := "port " + port + "\nbind 127.0.0.1\nrequirepass " + password + "\nsentinel monitor mymaster 127.0.0.1 " + freeport.Unused(1) + " 1\nsentinel down-after-milliseconds mymaster 1000000000\n"
	if err := os.WriteFile(filepath.Join(dir, "sentinel.conf"), []byte(text), 0o644); err != nil {
		panic(err)
	}
	return []string{"sentinel.conf", "--sentinel"}
}

// TestHostileClient sends the same valid and broken commands, in all states of a connection, to our server and to a real one.
func TestHostileClient(t *testing.T) {
	sides := startSides(t, nodeArgs)
	author := newCommandGenerator(t, *hostileSeed, sides[0].ask(t, "COMMAND", "LIST").Strings(), table.NewTable)
	h := &hostileClient{&serverComparison{t: t, sides: sides}, author, nodeStates}
	h.play([]string{"PING", "GET"}, func() { checkSameData(t, sides, h.recentSteps) })
	for _, s := range sides {
		for s.ask(t, "SAVE").Err() != nil { // the snapshot for a replica that has gone may still be running
		}
	}
	if len(sides) == 2 {
		exchangeFiles(t, sides)
	}
}

// exchangeFiles starts each program with the files that the other one has written: first the append-only file, then the snapshot.
func exchangeFiles(t *testing.T, sides []*comparedServer) {
	t.Helper()
	for i, s := range sides {
		for _, log := range []string{"yes", "no"} {
			dir := t.TempDir()
			if err := os.CopyFS(dir, os.DirFS(s.dir)); err != nil {
				t.Fatal(err)
			}
			reader := startSide(t, sides[1-i].program, dir, func(dir, port string) []string { return append(nodeArgs(dir, port), "--appendonly", log) })
			checkSameData(t, []*comparedServer{s, reader}, []string{"starting with the files of " + s.name + ", appendonly " + log})
		}
	}
}

// TestHostilePeer does the same to two sentinels, and also sends what sentinels send to each other.
func TestHostilePeer(t *testing.T) {
	sides := startSides(t, sentinelArgs)
	author := newCommandGenerator(t, *hostileSeed, sides[0].ask(t, "COMMAND", "LIST").Strings(), table.NewSentinelTable)
	author.posesAsSentinel, author.avoidsOddWords = true, true
	h := &hostileClient{&serverComparison{t: t, sides: sides}, author, sentinelStates()}
	begun := time.Now()
	h.play([]string{"PING"}, func() {
		if time.Since(begun) > 10*time.Second { // before a master that the client has added can count as down
			begun = time.Now()
			for _, name := range strings.Fields(valuesByArgName["name"]) {
				h.clusterCommand("SENTINEL", "REMOVE", name)
			}
			h.clusterCommand("SENTINEL", "MONITOR", "mymaster", "127.0.0.1", freeport.Unused(1), "1")
		}
	})
	checkSameConf(t, sides)
	author.avoidsOddWords = false
	for range 1000 {
		sides[0].ask(t, author.poisonedHello()...)
	}
	checkConf(t, sides)
}

// checkConf checks that our file has only lines that come from directives, and that a real sentinel starts with it.
func checkConf(t *testing.T, sides []*comparedServer) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(sides[0].dir, "sentinel.conf"))
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		if strings.HasPrefix(line, "sentinel monitor evil") {
			t.Errorf("a line was smuggled into the file:\n%s", text)
		}
	}
	for _, s := range sides {
		startSide(t, s.program, t.TempDir(), func(dir, port string) []string {
			own := strings.ReplaceAll(strings.ReplaceAll(string(text), "port "+sides[0].port, "port "+port), sides[0].dir, dir)
			if err := os.WriteFile(filepath.Join(dir, "sentinel.conf"), []byte(own), 0o644); err != nil {
				t.Fatal(err)
			}
			return []string{"sentinel.conf", "--sentinel"}
		})
	}
}

// checkSameConf checks that both files have the same lines, except for those in which two sentinels always differ.
func checkSameConf(t *testing.T, sides []*comparedServer) {
	t.Helper()
	for _, s := range sides {
		s.ask(t, "SENTINEL", "FLUSHCONFIG") // ours does so whenever something changes
	}
	var got [2]string
	for i, s := range sides {
		text, err := os.ReadFile(filepath.Join(s.dir, "sentinel.conf"))
		if err != nil {
			t.Fatal(err)
		}
		lines := strings.Split(strings.ReplaceAll(string(text), "port "+s.port, "port PORT"), "\n")
		lines = slices.DeleteFunc(lines, func(line string) bool {
			return strings.HasPrefix(line, "dir ") || strings.HasPrefix(line, "sentinel myid ")
		})
		slices.Sort(lines)
		got[i] = strings.Join(lines, "\n")
	}
	if len(sides) == 2 && got[0] != got[1] {
		t.Errorf("the files differ:\nours\n%s\nreal\n%s", got[0], got[1])
	}
}
