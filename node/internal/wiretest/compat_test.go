package wiretest

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"redislab/node/redis/version"
	"redislab/node/resp"
	"redislab/node/testkit/freeport"
	"redislab/node/testkit/recording"
	"redislab/node/testkit/testset"
)

// A compatCase is a conversation in which a real redis-server and our node must give the same replies. The script has one command a
// line, written like an inline command ("quoted \x00" is allowed):
//
//	set k v          send, and read one reply
//	b| get k         the same on another connection, opened at its first use
//	> blpop q 0      send without reading
//	! "*01\r\n"      send these bytes as they are, without reading
//	< 2              read two replies
//	blocked 1        wait until so many clients are blocked
//	busy             wait until a script has run for too long
//	# …              a comment
//
// <nobody> stands for a reserved port where nobody listens. Replies are compared with their types. The rules in hide remove what
// differs from run to run. They get each command with its reply, from both servers.
type compatCase struct {
	name      string
	args      []string          // directives of both servers
	files     map[string]string // files in the folders of both servers
	script    string
	hideRules []hideRule
	only70    bool // the real servers after 7.0 differ on purpose
}

// hideRule changes r, the reply to argv, so that the replies of both servers can be compared.
type hideRule func(argv []string, r *reply)

// reply is one reply as received; kind is the type byte of RESP.
type reply struct {
	kind  byte
	text  string
	items []*reply
}

// String returns the reply with one line for each element, so that differences are easy to read.
func (r *reply) String() string {
	var b strings.Builder
	r.print(&b, "")
	return b.String()
}

func (r *reply) print(b *strings.Builder, indent string) {
	fmt.Fprintf(b, "%s%c %s\n", indent, r.kind, strings.ReplaceAll(r.text, "\n", "\n"+indent+"  "))
	for _, item := range r.items {
		item.print(b, indent+"  ")
	}
}

// each calls f for the reply and everything in it.
func (r *reply) each(f func(*reply)) {
	f(r)
	for _, item := range r.items {
		item.each(f)
	}
}

// compare runs the conversations on our node and on Redis 7.0. Later real servers that are at hand are compared too, without a recording.
func compare(t *testing.T, cases []compatCase) {
	t.Helper()
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			got := c.runScript(t, testNodeIn(t, c.makeDir(t), c.args...).Addr().String())
			sameAnswers(t, got, func() []exchange { return c.runScript(t, redisPeer(t, c.makeDir(t), c.args...)) })
		})
		for _, v := range versionsThatAgree(t.Name() + "/" + c.name) {
			if recording.ServerOf(v) != "" && !c.only70 {
				t.Run(c.name+"@"+v.String(), func(t *testing.T) { c.compareWith(t, v, nil) })
			}
		}
	}
}

// compareLater runs the conversations on each version after 7.0, real or recorded, and on a node that speaks it.
func compareLater(t *testing.T, cases []compatCase) {
	t.Helper()
	for _, c := range cases {
		for _, v := range versionsThatAgree(t.Name() + "/" + c.name) {
			t.Run(c.name+"@"+v.String(), func(t *testing.T) { c.compareWith(t, v, recording.OpenOf(t, v)) })
		}
	}
}

func (c *compatCase) compareWith(t *testing.T, v version.Version, said *recording.Recording) {
	t.Helper()
	got := c.runScript(t, startNodeOfVersion(t, v, c.makeDir(t), c.args...).Addr().String())
	sameAnswersAs(t, said, got, func() []exchange { return c.runScript(t, startPeerOfVersion(t, v, c.makeDir(t), c.args...)) })
}

// makeDir makes a folder with the files of the case.
func (c *compatCase) makeDir(t *testing.T) string {
	t.Helper()
	dir := testset.SocketDir(t)
	for name, text := range c.files {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// exchange is one line of the script and the reply to it.
type exchange struct{ command, text string }

// sameAnswers compares the replies of our node with those of a real server, live or recorded.
func sameAnswers(t *testing.T, got []exchange, ask func() []exchange) {
	t.Helper()
	sameAnswersAs(t, recording.Open(t), got, ask)
}

// sameAnswersAs is sameAnswers with the recording of any version, or with nil for none.
func sameAnswersAs(t *testing.T, said *recording.Recording, got []exchange, ask func() []exchange) {
	t.Helper()
	var real []exchange
	if said.Live() {
		real = ask()
	}
	for i, g := range got {
		want := said.Answer(g.command, func() string { return real[i].text })
		if !recording.Equal(want, g.text) {
			t.Errorf("%s\n(- redis-server, + node)\n%s", g.command, cmp.Diff(want, g.text))
		}
	}
}

// runScript runs the script on one server.
func (c *compatCase) runScript(t *testing.T, addr string) (log []exchange) {
	conns := map[string]*compatConn{}
	for line := range strings.Lines(c.script) {
		line = strings.TrimSpace(line)
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		if count, found := strings.CutPrefix(line, "blocked "); found {
			waitBlocked(t, addr, count)
			continue
		}
		if line == "busy" {
			for c := dialCompat(t, addr); c.step(t, "ping", nil) == "+ PONG\n"; {
			}
			continue
		}
		name, rest := "a", line
		if before, after, found := strings.Cut(line, "| "); found && len(before) == 1 {
			name, rest = before, after
		}
		conn := conns[name]
		if conn == nil {
			conn = dialCompat(t, addr)
			conns[name] = conn
		}
		log = append(log, exchange{line, conn.step(t, expandUnusedPort(rest), c.hideRules)})
	}
	return log
}

// unusedPort returns a reserved port where nobody listens.
func unusedPort() string { return freeport.Unused(1) }

// expandUnusedPort replaces <nobody> with that port.
func expandUnusedPort(text string) string { return strings.ReplaceAll(text, "<nobody>", unusedPort()) }

// hideUnusedPort puts <nobody> back into a reply.
func hideUnusedPort(argv []string, r *reply) { hideMatch(`^`+unusedPort()+`$`, "<nobody>")(argv, r) }

// waitBlocked waits until the server reports this number of blocked clients.
func waitBlocked(t *testing.T, addr, count string) {
	t.Helper()
	c := dialCompat(t, addr)
	defer c.closeAndWait()
	for {
		info := c.step(t, "info clients", nil)
		if strings.Contains(info, "blocked_clients:"+count+"\r") {
			return
		}
		if info == "closed\n" {
			t.Fatalf("%s is gone", addr)
		}
	}
}

type compatConn struct {
	net.Conn
	r           *bufio.Reader
	lastCommand []string // the command whose replies are read
}

func dialCompat(t testing.TB, addr string) *compatConn {
	t.Helper()
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	conn = readDeadlineConn{conn}
	return &compatConn{Conn: conn, r: bufio.NewReader(conn)}
}

// closeAndWait closes a connection of dialCompat, and returns when the server has dropped the client.
func (c *compatConn) closeAndWait() {
	_ = c.Conn.(readDeadlineConn).Conn.(*net.TCPConn).CloseWrite()
	_, _ = io.Copy(io.Discard, c.r)
	_ = c.Close()
}

// readDeadlineConn applies the time limit of the tests to each read. A limit for the whole connection would end long
// conversations on a busy machine.
type readDeadlineConn struct{ net.Conn }

func (c readDeadlineConn) Read(p []byte) (int, error) {
	if err := c.SetReadDeadline(time.Now().Add(testTimeout)); err != nil {
		return 0, err
	}
	return c.Conn.Read(p)
}

func (c readDeadlineConn) Write(p []byte) (int, error) {
	if err := c.SetWriteDeadline(time.Now().Add(testTimeout)); err != nil {
		return 0, err
	}
	return c.Conn.Write(p)
}

// step runs one line and returns the replies as text.
func (c *compatConn) step(t testing.TB, line string, hide []hideRule) string {
	t.Helper()
	count := 1
	switch {
	case strings.HasPrefix(line, "< "):
		n, err := strconv.Atoi(line[2:])
		if err != nil {
			t.Fatalf("bad line in the script: %q", line)
		}
		count = n
	case strings.HasPrefix(line, "! "):
		raw, ok := resp.SplitArgs([]byte(line[2:]))
		if !ok || len(raw) != 1 {
			t.Fatalf("bad line in the script: %q", line)
		}
		_, _ = c.Write(raw[0])
		count = 0
	case strings.HasPrefix(line, "> "):
		count, line = 0, line[2:]
		fallthrough
	default:
		argv, ok := resp.SplitArgs([]byte(line))
		if !ok {
			t.Fatalf("bad line in the script: %q", line)
		}
		c.lastCommand = nil
		for _, a := range argv {
			c.lastCommand = append(c.lastCommand, string(a))
		}
		if _, err := c.Write(resp.AppendCommand(nil, c.lastCommand...)); err != nil {
			return "closed\n"
		}
	}
	var b strings.Builder
	for range count {
		r, err := readReply(c.r)
		if errors.Is(err, os.ErrDeadlineExceeded) {
			t.Fatalf("%s: after %q no reply from %s", line, b.String(), c.RemoteAddr())
		}
		if err != nil {
			b.WriteString("closed\n")
			break
		}
		hideMissingFeatures(c.lastCommand, r)
		for _, rule := range hide {
			rule(c.lastCommand, r)
		}
		if r.kind == '*' && len(c.lastCommand) > 1 && strings.EqualFold(c.lastCommand[1], "help") { // the explanations of the subcommands are our own
			r.items = slices.DeleteFunc(r.items, func(line *reply) bool { return strings.HasPrefix(line.text, " ") })
			r.text = "lines"
		}
		b.WriteString(r.String())
	}
	return b.String()
}

func readReply(r *bufio.Reader) (*reply, error) {
	v, err := resp.ReadValue(r)
	return replyOf(v), err
}

func replyOf(v resp.Value) *reply {
	out := &reply{kind: byte(v.Kind), text: v.Text}
	switch {
	case v.Null && v.Kind != resp.Null:
		out.text = "-1"
	case v.Kind == resp.Integer:
		out.text = strconv.FormatInt(v.Int, 10)
	case v.Kind == resp.Boolean:
		out.text = map[int64]string{0: "f", 1: "t"}[v.Int]
	case v.Kind == resp.Map:
		out.text = strconv.Itoa(len(v.Items) / 2)
	case v.Kind == resp.Array || v.Kind == resp.Set || v.Kind == resp.Push:
		out.text = strconv.Itoa(len(v.Items))
	}
	for _, item := range v.Items {
		out.items = append(out.items, replyOf(item))
	}
	return out
}

// Rules for cases to use.

// forCommand limits a rule to commands that begin with these words.
func forCommand(words string, rule hideRule) hideRule {
	want := strings.Fields(words)
	return func(argv []string, r *reply) {
		if len(argv) < len(want) {
			return
		}
		for i, w := range want {
			if !strings.EqualFold(w, argv[i]) {
				return
			}
		}
		rule(argv, r)
	}
}

// hideMatch replaces what matches a pattern in all texts of the reply.
func hideMatch(pattern, with string) hideRule {
	re := regexp.MustCompile(pattern)
	return func(_ []string, r *reply) {
		r.each(func(r *reply) { r.text = re.ReplaceAllString(r.text, with) })
	}
}

// hideInts replaces all integers with 0.
func hideInts(_ []string, r *reply) {
	r.each(func(r *reply) {
		if r.kind == ':' {
			r.text = "0"
		}
	})
}

// hideItems hides the elements of an array, but not their number.
func hideItems(_ []string, r *reply) {
	for _, item := range r.items {
		item.text = "X"
	}
}

// sortItems sorts the elements of the reply in groups: a group of 2 is a pair in a map.
func sortItems(group int) hideRule {
	return func(_ []string, r *reply) {
		var groups [][]*reply
		for i := 0; i+group <= len(r.items); i += group {
			groups = append(groups, r.items[i:i+group])
		}
		slices.SortStableFunc(groups, func(a, b []*reply) int { return strings.Compare(a[0].String(), b[0].String()) })
		r.items = slices.Concat(groups...)
	}
}

// sortLines sorts the lines of a text.
func sortLines(_ []string, r *reply) {
	lines := strings.Split(r.text, "\r\n")
	slices.Sort(lines)
	r.text = strings.Join(lines, "\r\n")
}

// keepLines returns those lines of an INFO text that begin with one of the names.
func keepLines(text string, names ...string) string {
	var kept []string
	for line := range strings.Lines(text) {
		if name, _, _ := strings.Cut(line, ":"); slices.Contains(names, name) {
			kept = append(kept, line)
		}
	}
	return strings.Join(kept, "")
}
