package data

import (
	"bufio"
	"bytes"
	"fmt"
	"net"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/node/redis/version"
	"redislab/node/resp"
	"redislab/node/testkit/freeport"
	"redislab/node/testkit/recording"
)

// oracle is a real redis-server with four connections: one each for commands in RESP2 and
// RESP3, one that receives its replication stream, one that receives its keyspace events.
// It is nil where there is no redis-server: then what prepares it does nothing.
type oracle struct {
	conns           map[int]*respConn
	proto           int
	replicaConn     *respConn
	eventConn       *respConn
	markCount       int
	feedDB          int
	initialDirty    int               // changes before the script
	savedDirectives map[string]string // directives before the script
}

// respConn is one connection; it is read reply by reply.
type respConn struct {
	conn net.Conn
	buf  []byte
}

func startOracle(t *testing.T, v version.Version) *oracle {
	t.Helper()
	path := recording.ServerOf(v)
	if path == "" {
		return nil
	}
	addr := launch(t, path)
	o := &oracle{savedDirectives: map[string]string{}, conns: map[int]*respConn{2: dial(t, addr), 3: dial(t, addr)}, proto: 2}
	o.conns[3].send(t, "HELLO", "3")
	o.conns[3].readReply(t)
	for _, argv := range [][]string{
		{"DEBUG", "SET-ACTIVE-EXPIRE", "0"},
		{"CONFIG", "SET", "notify-keyspace-events", "KEA"},
	} {
		o.mustDo(t, argv...)
	}
	o.replicaConn = dial(t, addr)
	o.replicaConn.syncAsReplica(t)
	o.eventConn = dial(t, addr)
	o.eventConn.send(t, "PSUBSCRIBE", "__keyevent@*__:*")
	o.eventConn.readReply(t)
	return o
}

// launch starts the server on a free loopback port and waits until it is ready.
func launch(t *testing.T, path string) string {
	t.Helper()
	port := strconv.Itoa(freeport.For(t))
	cmd := exec.Command(path, "--port", port, "--bind", "127.0.0.1", "--dir", t.TempDir(), "--save", "",
		"--enable-debug-command", "yes", "--repl-diskless-sync", "no", "--hz", "500",
		"--repl-ping-replica-period", "3600", "--repl-timeout", "7200")
	cmd.SysProcAttr = killOnParentExit()
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	var log strings.Builder
	lines := bufio.NewScanner(out)
	for lines.Scan() {
		log.WriteString(lines.Text() + "\n")
		if strings.Contains(lines.Text(), "Ready to accept connections") {
			go func() {
				for lines.Scan() {
				}
			}()
			return "127.0.0.1:" + port
		}
	}
	t.Fatalf("redis-server did not start:\n%s", log.String())
	return ""
}

func dial(t *testing.T, addr string) *respConn {
	t.Helper()
	c, err := net.DialTimeout("tcp", addr, testTimeout)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return &respConn{conn: c}
}

func (l *respConn) send(t *testing.T, argv ...string) {
	t.Helper()
	if _, err := l.conn.Write(resp.AppendCommand(nil, argv...)); err != nil {
		t.Fatal(err)
	}
}

// readReply reads exactly one reply.
func (l *respConn) readReply(t *testing.T) []byte {
	t.Helper()
	for {
		if n := replyLen(l.buf); n > 0 {
			r := l.buf[:n:n]
			l.buf = l.buf[n:]
			return r
		}
		l.readMore(t)
	}
}

func (l *respConn) readMore(t *testing.T) {
	t.Helper()
	_ = l.conn.SetReadDeadline(time.Now().Add(testTimeout))
	chunk := make([]byte, 64<<10)
	n, err := l.conn.Read(chunk)
	if err != nil {
		t.Fatalf("redis-server: %v", err)
	}
	l.buf = append(l.buf, chunk[:n]...)
}

// syncAsReplica becomes a replica of the old kind and passes over the RDB file.
func (l *respConn) syncAsReplica(t *testing.T) {
	t.Helper()
	l.send(t, "SYNC")
	for {
		l.buf = bytes.TrimLeft(l.buf, "\n")
		if end := bytes.Index(l.buf, []byte("\r\n")); end > 0 {
			n, _ := strconv.Atoi(string(l.buf[1:end]))
			if len(l.buf) >= end+2+n {
				l.buf = l.buf[end+2+n:]
				return
			}
		}
		l.readMore(t)
	}
}

// reset empties the server and chooses the protocol of the next script.
func (o *oracle) reset(t *testing.T, proto int) {
	t.Helper()
	if o == nil {
		return
	}
	o.proto = proto
	o.mustDo(t, "SELECT", "0")
	o.mustDo(t, "FLUSHALL")
	o.drain(t)
	o.initialDirty = 0
	o.initialDirty = o.dirtyCount(t)
}

// dirtyCount is the number of changes since reset.
func (o *oracle) dirtyCount(t *testing.T) int {
	t.Helper()
	const field = "rdb_changes_since_last_save:"
	_, info, _ := strings.Cut(string(o.mustDo(t, "INFO", "persistence")), field)
	info, _, _ = strings.Cut(info, "\r\n")
	n, err := strconv.Atoi(info)
	if err != nil {
		t.Fatal(err)
	}
	return n - o.initialDirty
}

func (o *oracle) mustDo(t *testing.T, argv ...string) []byte {
	t.Helper()
	l := o.conns[o.proto]
	l.send(t, argv...)
	r := l.readReply(t)
	if r[0] == '-' {
		t.Fatalf("redis-server: %q: %s", argv, r)
	}
	return r
}

// setDirective changes a directive until undo.
func (o *oracle) setDirective(t *testing.T, name, value string) {
	t.Helper()
	if o == nil {
		return
	}
	if _, seen := o.savedDirectives[name]; !seen {
		o.savedDirectives[name] = o.config(t, name)
	}
	o.mustDo(t, "CONFIG", "SET", name, value)
}

func (o *oracle) restoreDirectives(t *testing.T) {
	t.Helper()
	if o == nil {
		return
	}
	for name, value := range o.savedDirectives {
		o.mustDo(t, "CONFIG", "SET", name, value)
	}
	clear(o.savedDirectives)
}

func (o *oracle) sleep(t *testing.T, ms int) {
	t.Helper()
	if o != nil {
		o.mustDo(t, "DEBUG", "SLEEP", fmt.Sprintf("%g", float64(ms)/1000))
	}
}

func (o *oracle) config(t *testing.T, name string) string {
	t.Helper()
	_, elems := splitAggregate(o.mustDo(t, "CONFIG", "GET", name))
	if len(elems) != 2 {
		t.Fatalf("no directive %q", name)
	}
	value := elems[1][strings.Index(elems[1], "\r\n")+2:]
	return strings.TrimSuffix(value, "\r\n")
}

// do sends a command and returns its reply; inside MULTI and EXEC when it must not block.
func (o *oracle) do(t *testing.T, argv [][]byte, transaction bool) []byte {
	t.Helper()
	if transaction {
		return []byte(o.doInTransaction(t, [][][]byte{argv})[0])
	}
	l := o.conns[o.proto]
	l.send(t, words(argv)...)
	return l.readReply(t)
}

// doInTransaction sends commands as one transaction and returns their replies.
func (o *oracle) doInTransaction(t *testing.T, commands [][][]byte) []string {
	t.Helper()
	o.mustDo(t, "MULTI")
	for _, argv := range commands {
		o.mustDo(t, words(argv)...)
	}
	_, replies := splitAggregate(o.mustDo(t, "EXEC"))
	return replies
}

func words(argv [][]byte) []string {
	out := make([]string, len(argv))
	for i, a := range argv {
		out[i] = string(a)
	}
	return out
}

// drain returns what was propagated and published since the last drain, in the form peer keeps.
func (o *oracle) drain(t *testing.T) (commands, events []string) {
	t.Helper()
	if o == nil {
		return nil, nil
	}
	o.markCount++
	mark := fmt.Sprintf("oracle:mark:%d", o.markCount)
	o.mustDo(t, "SET", mark, "x")
	o.mustDo(t, "DEL", mark)
	for {
		words := arrayStrings(o.replicaConn.readReply(t))
		switch name := strings.ToUpper(words[0]); {
		case name == "SELECT":
			o.feedDB, _ = strconv.Atoi(words[1])
		case name == "DEL" && words[1] == mark:
			return commands, o.drainEvents(t, mark)
		case name == "MULTI", name == "EXEC", name == "PING", name == "SET" && words[1] == mark:
		default:
			commands = append(commands, strconv.Itoa(o.feedDB)+"|"+strings.Join(words, "|"))
		}
	}
}

func (o *oracle) drainEvents(t *testing.T, mark string) (events []string) {
	t.Helper()
	for {
		words := arrayStrings(o.eventConn.readReply(t)) // pmessage, pattern, channel, key
		db, event, _ := strings.Cut(strings.TrimPrefix(words[2], "__keyevent@"), "__:")
		switch {
		case words[3] == mark && event == "del":
			return events
		case words[3] != mark:
			events = append(events, db+" "+event+" "+words[3])
		}
	}
}

// arrayStrings are the bulk strings of an array.
func arrayStrings(reply []byte) (words []string) {
	_, elems := splitAggregate(reply)
	for _, e := range elems {
		e = e[strings.Index(e, "\r\n")+2:]
		words = append(words, strings.TrimSuffix(e, "\r\n"))
	}
	return words
}
