package serve

import (
	"net"
	"path/filepath"
	"strings"
	"testing"
	"time"

	gossh "golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/agent"
)

// A student gets a program in a terminal. Everything else that SSH offers is refused.
func TestOnlyTerminalRequestsAllowed(t *testing.T) {
	r := newClass(t, nil)
	for name, ask := range map[string]func(*gossh.Client, *gossh.Session) error{
		"exec":        func(_ *gossh.Client, s *gossh.Session) error { return s.Start("id") },
		"sftp":        func(_ *gossh.Client, s *gossh.Session) error { return s.RequestSubsystem("sftp") },
		"environment": func(_ *gossh.Client, s *gossh.Session) error { return s.Setenv("LD_PRELOAD", "x.so") },
		"agent":       func(_ *gossh.Client, s *gossh.Session) error { return agent.RequestAgentForwarding(s) },
		"x11": func(_ *gossh.Client, s *gossh.Session) error {
			return requestError(s.SendRequest("x11-req", true, nil))
		},
		"another terminal": func(c *gossh.Client, _ *gossh.Session) error { _, err := c.NewSession(); return err },
		"direct-tcpip":     func(c *gossh.Client, _ *gossh.Session) error { _, err := c.Dial("tcp", r.addr); return err },
		"direct-streamlocal": func(c *gossh.Client, _ *gossh.Session) error {
			_, err := c.Dial("unix", filepath.Join(t.TempDir(), "socket"))
			return err
		},
		"tcpip-forward":       func(c *gossh.Client, _ *gossh.Session) error { _, err := c.Listen("tcp", "127.0.0.1:0"); return err },
		"streamlocal-forward": func(c *gossh.Client, _ *gossh.Session) error { _, err := c.ListenUnix("/tmp/s"); return err },
	} {
		c := r.login("anna")
		s, err := c.NewSession()
		if err != nil {
			t.Fatal(err)
		}
		if err := ask(c, s); err == nil {
			t.Errorf("%s is not refused", name)
		}
		_ = c.Close()
	}
	r.openTerminal("anna").waitForText("anna typed []") // the refused requests did no harm

	s, err := r.login("bo").NewSession()
	if err != nil {
		t.Fatal(err)
	}
	if text, err := s.Output(""); err == nil { // Output also sends an exec request
		t.Errorf("without a terminal: %q", text)
	}
}

func requestError(ok bool, err error) error {
	if err == nil && !ok {
		return net.ErrClosed
	}
	return err
}

// An address that only opens connections is refused after a while. Other addresses are not affected.
func TestFloodOfConnections(t *testing.T) {
	d := newLoginLimiter(2)
	now := time.Now()
	knock := func(from string, at time.Time) bool {
		return d.register(addrOnlyConn{from: from}, at) != nil
	}
	for i := range d.limit {
		if !knock("10.0.0.1:5", now) {
			t.Fatalf("connection %d is refused, want knock(\"10.0.0.1:5\", now) = true", i)
		}
	}
	if knock("10.0.0.1:6", now) {
		t.Error("one address makes as many connections as it likes")
	}
	if !knock("10.0.0.2:6", now) {
		t.Error("others are kept out as well")
	}
	again := 0
	for range 5 {
		if knock("10.0.0.1:7", now.Add(time.Second)) {
			again++
		}
	}
	if again != triesRefilledPerSecond {
		t.Errorf("%d more a second later, want %v", again, triesRefilledPerSecond)
	}
	if len(d.pending) > d.limit {
		t.Errorf("%d wait at a door for %d, want at most %v", len(d.pending), d.limit, d.limit)
	}
	for _, c := range d.pending {
		c.loginTimer.Stop()
	}
}

// A connection that has logged in but opens no terminal stays pending, and the limiter closes it after a while.
func TestConnectionWithoutChannelStaysPending(t *testing.T) {
	r := newClass(t, nil)
	if _, err := r.login("anna").NewSession(); err != nil {
		t.Fatal(err)
	}
	r.limiter.mu.Lock()
	defer r.limiter.mu.Unlock()
	if len(r.limiter.pending) != 1 {
		t.Errorf("%d wait, want 1", len(r.limiter.pending))
	}
}

// addrOnlyConn is a connection that only has an address.
type addrOnlyConn struct {
	net.Conn
	from string
}

func (s addrOnlyConn) RemoteAddr() net.Addr {
	a, _ := net.ResolveTCPAddr("tcp", s.from)
	return a
}

func (addrOnlyConn) Close() error { return nil }

// An address that has made too many connections is refused. Students who are already logged in don't notice.
func TestLoginLimiterRefuses(t *testing.T) {
	r := newClass(t, nil)
	anna := r.openTerminal("anna")
	anna.waitForText("anna typed []")
	r.limiter.mu.Lock()
	for from := range r.limiter.bucketByAddr {
		r.limiter.bucketByAddr[from] = tokenBucket{-1e6, time.Now()} // no tries left for days
	}
	r.limiter.mu.Unlock()
	if _, err := r.dial("bo", gossh.Password(password)); err == nil || !strings.Contains(err.Error(), "handshake") {
		t.Errorf("after a flood: %v; want an error containing %q", err, "handshake")
	}
	anna.press("x")
	anna.waitForText("anna typed [x]")
}
