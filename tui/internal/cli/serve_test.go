package cli

import (
	"bufio"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/crypto/ssh"

	"redislab/node/testkit/testset"
	"redislab/tui/internal/ui/i18n"
)

// startClass runs redislab serve. It returns the address and the state folder.
func startClass(t *testing.T, args ...string) (addr, dir string) {
	t.Helper()
	dir = t.TempDir()
	word := filepath.Join(dir, "password")
	if err := os.WriteFile(word, []byte("sesame\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := programCmd(t, append([]string{"serve", "--addr", "127.0.0.1:0", "--password-file", word, "--state-dir", dir}, args...)...)
	cmd.Env = append(cmd.Env, "TMPDIR="+dir)
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Signal(os.Interrupt)
		if err := cmd.Wait(); err != nil {
			t.Errorf("the class ended with %v", err)
		}
	})
	lines := bufio.NewScanner(out)
	for lines.Scan() {
		if f := strings.Fields(lines.Text()); len(f) == 4 && f[0] == "ssh" {
			addr = net.JoinHostPort("127.0.0.1", f[2])
		}
		if strings.Contains(lines.Text(), "ctrl-c") {
			return addr, dir
		}
	}
	t.Fatal("it does not say where it is")
	return "", ""
}

// student is a student at a terminal.
type student struct {
	t    *testing.T
	conn *ssh.Client
	keys interface{ Write([]byte) (int, error) }

	mu          sync.Mutex
	text        strings.Builder
	outputReady chan struct{}
}

func (s *student) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	select {
	case s.outputReady <- struct{}{}:
	default:
	}
	return s.text.Write(p)
}

func loginStudent(t *testing.T, addr, name string) *student {
	t.Helper()
	conn, err := ssh.Dial("tcp", addr, &ssh.ClientConfig{User: name, Auth: []ssh.AuthMethod{ssh.Password("sesame")}, HostKeyCallback: ssh.InsecureIgnoreHostKey()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	session, err := conn.NewSession()
	if err != nil {
		t.Fatal(err)
	}
	s := &student{t: t, conn: conn, outputReady: make(chan struct{}, 1)}
	session.Stdout = s
	if s.keys, err = session.StdinPipe(); err != nil {
		t.Fatal(err)
	}
	if err := session.RequestPty("xterm", 24, 80, nil); err != nil {
		t.Fatal(err)
	}
	if err := session.Shell(); err != nil {
		t.Fatal(err)
	}
	return s
}

// waitForText waits for a text on the screen and forgets everything before it.
func (s *student) waitForText(want string) {
	s.t.Helper()
	if text, ok := s.tryWaitForText(want); !ok {
		s.t.Fatalf("%q was not shown; this was:\n%q", want, text)
	}
}

// tryWaitForText is like waitForText but reports a missing text instead of failing the test.
func (s *student) tryWaitForText(want string) (text string, ok bool) {
	stuck := time.After(30 * time.Second)
	for {
		s.mu.Lock()
		text := s.text.String()
		if i := strings.Index(text, want); i >= 0 {
			s.text.Reset()
			s.text.WriteString(text[i+len(want):])
			s.mu.Unlock()
			return text, true
		}
		s.mu.Unlock()
		select {
		case <-s.outputReady:
		case <-stuck:
			return text, false
		}
	}
}

func (s *student) press(keys string) {
	s.t.Helper()
	if _, err := s.keys.Write([]byte(keys)); err != nil {
		s.t.Error(err)
	}
}

// Two students take the same lesson. Each has nodes and a progress folder of their own.
func TestServe(t *testing.T) {
	testset.All.Only(t)
	addr, dir := startClass(t)
	var both []*student
	for _, name := range []string{"anna", "bo"} {
		s := loginStudent(t, addr, name)
		s.waitForText("Open a playground")
		s.press("a")
		s.waitForText("lessons done")
		s.press("\r")
		s.waitForText("Before you begin")
		s.press("\r")
		s.waitForText(i18n.TypeItHint.En)
		both = append(both, s)
	}
	both[0].press("set who anna\r")
	both[0].waitForText("OK")
	both[1].press("get who\r")
	both[1].waitForText("(nil)")
	for _, name := range []string{"anna", "bo"} {
		if _, err := os.Stat(filepath.Join(dir, "students", name, "progress.json")); err != nil {
			t.Error(err)
		}
	}
}

// A student's summary goes to the student's own folder.
func TestStudentSavesTheSummary(t *testing.T) {
	testset.All.Only(t)
	addr, dir := startClass(t)
	s := loginStudent(t, addr, "anna")
	for _, c := range [][2]string{{"Open a playground", "a"}, {"lessons done", "p"}, {"What you saw", "w"}} {
		s.waitForText(c[0])
		s.press(c[1])
	}
	s.waitForText("Saved as redislab-summary-1.md")
	if _, err := os.Stat(filepath.Join(dir, "students", "anna", "redislab-summary-1.md")); err != nil {
		t.Error(err)
	}
}
