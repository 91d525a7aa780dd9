package console

import (
	"net"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"

	"redislab/node/testkit/testset"
	"redislab/tui/internal/ui/i18n"
)

// redirectingPair is a pair of nodes that redirect clients to each other. It records the commands they receive.
type redirectingPair struct {
	addrs    [2]string
	mu       sync.Mutex
	received []string
}

func newRedirectingPair(t *testing.T) *redirectingPair {
	t.Helper()
	s := &redirectingPair{}
	var listeners [2]net.Listener
	for i := range listeners {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = l.Close() })
		listeners[i], s.addrs[i] = l, l.Addr().String()
	}
	a, b := s.addrs[0], s.addrs[1]
	for i, node := range []fakeNode{
		{"GET there": "-MOVED 12182 " + b + "\r\n", "GET here": "$1\r\na\r\n", "GET half": "-ASK 99 " + b + "\r\n", "MULTI": "+OK\r\n", "GET circle": "-MOVED 1 " + b + "\r\n"},
		{"GET there": "$1\r\nb\r\n", "GET here": "-MOVED 5061 " + a + "\r\n", "GET half": "$1\r\nb\r\n", "ASKING": "+OK\r\n", "GET circle": "-MOVED 1 " + a + "\r\n"},
	} {
		go func() {
			for {
				conn, err := listeners[i].Accept()
				if err != nil {
					return
				}
				go node.serve(conn, "the node", func(line string) { s.recordCommand("AB"[i:i+1] + " " + line) })
			}
		}()
	}
	return s
}

func (s *redirectingPair) recordCommand(line string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !strings.Contains(line, " COMMAND") && !strings.Contains(line, " INFO") { // redis-cli sends these on its own
		s.received = append(s.received, line)
	}
}

// drainReceived returns the commands received since the last call.
func (s *redirectingPair) drainReceived() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := s.received
	s.received = nil
	return out
}

// console returns a console at the first node.
func (s *redirectingPair) console() Model {
	m := testModel(nil)
	m.dial = dialTCP
	m.SetTargets([]Target{{ID: "node-1", Addr: s.addrs[0]}, {ID: "node-2", Addr: s.addrs[1]}})
	return m
}

// With -c, the console prints and sends the same as redis-cli -c, and stays at the node to which it was
// redirected.
func TestFollowsRedirectsLikeRedisCLI(t *testing.T) {
	testset.Peer(t, "redis-cli")
	s := newRedirectingPair(t)
	_, port, _ := net.SplitHostPort(s.addrs[0])
	for _, script := range []string{"GET there\nGET there\nGET here", "GET half\nGET half\nGET here", "MULTI\nGET there\nEXEC\nGET here", "GET here"} {
		cmd := exec.Command(testset.Peer(t, "redis-cli"), "-c", "-p", port, "--no-raw")
		cmd.Stdin = strings.NewReader(script + "\n")
		out, err := cmd.Output()
		if err != nil {
			t.Fatal(err)
		}
		sent := s.drainReceived()

		m := submitLine(t, s.console(), "redis-cli -c")
		for line := range strings.SplitSeq(script, "\n") {
			m = submitLine(t, m, line)
		}
		m.Close()
		printed := slices.DeleteFunc(m.outputLines(), func(l string) bool {
			return strings.HasPrefix(l, "node-") || l == "$ redis-cli -c" || l == i18n.ConsoleFollowsRedirects.En
		})
		if got, want := strings.Join(printed, "\n")+"\n", string(out); got != want {
			t.Errorf("%q prints\n%swith redis-cli\n%s", script, got, want)
		}
		if got := s.drainReceived(); !slices.Equal(got, sent) {
			t.Errorf("%q sends\n%q, redis-cli\n%q\nwant %v", script, got, sent, sent)
		}
	}
}

func TestRedisCLIOnTheLine(t *testing.T) {
	s := newRedirectingPair(t)
	a, b := s.addrs[0], s.addrs[1]
	_, portB, _ := net.SplitHostPort(b)
	m := s.console()
	defer func() { m.Close() }()
	for _, c := range []struct{ line, last, prompt string }{
		{"GET there", "(error) MOVED 12182 " + b, "node-1"},
		{"redis-cli -c GET there", `"b"`, "node-1"}, // as in a shell: -c and the node are for this command only
		{"GET there", "(error) MOVED 12182 " + b, "node-1"},
		{"GET here", `"a"`, "node-1"},
		{"redis-cli -p " + portB, i18n.ConsoleRedirectsNotFollowed.En, "node-2"},
		{"GET here", "(error) MOVED 5061 " + a, "node-2"},
		{"redis-cli -c -h localhost -p " + portB + " GET circle", "(error) MOVED 1 " + a, "node-2"},
	} {
		m = submitLine(t, m, c.line)
		if got := m.lastOutputLine(); got != c.last || m.Prompt() != c.prompt+"> " {
			t.Errorf("%s: %q at %q, want %q at %s", c.line, got, m.Prompt(), c.last, c.prompt)
		}
	}
}

func TestASingleCommandGetsTheLabsRemarkOnARedirect(t *testing.T) {
	m := submitLine(t, newRedirectingPair(t).console(), "redis-cli -c GET there")
	defer m.Close()
	want := []string{"$ redis-cli -c GET there", "(-c follows MOVED to node-2)", `"b"`}
	if got := m.outputLines(); !slices.Equal(got, want) {
		t.Errorf("output = %q, want %q", got, want)
	}
}
