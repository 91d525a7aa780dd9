package serve

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	tea "github.com/charmbracelet/bubbletea"
	gossh "golang.org/x/crypto/ssh"

	"redislab/exercises/kit"
	"redislab/tui/internal/ui/widget"
)

// echoModel is a program that shows the typed text. The key q ends it.
type echoModel struct {
	student, typed string
	size           tea.WindowSizeMsg
}

func (n *echoModel) Init() tea.Cmd { return nil }

func (n *echoModel) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	switch msg := msg.(type) {
	case tea.WindowSizeMsg:
		n.size = msg
	case tea.KeyMsg:
		if msg.String() == "q" {
			return n, tea.Quit
		}
		n.typed += msg.String()
	}
	return n, nil
}

func (n *echoModel) View() string {
	return fmt.Sprintf("%s typed [%s] on %dx%d", n.student, n.typed, n.size.Width, n.size.Height)
}

const password = "open sesame"

// classroom is a class on a loopback address whose programs are notepads.
type classroom struct {
	*Class
	t             *testing.T
	addr          string
	teacherEvents chan string // for the teacher
	end           func()      // ends the class and waits for that
}

func newClass(t *testing.T, change func(*Config)) *classroom {
	t.Helper()
	news := make(chan string, 1000)
	cfg := Config{
		NotifyTeacher: func(text string) { news <- text },
		HostKeyFile:   filepath.Join(t.TempDir(), "host_key"), Login: Credentials{Password: password}, MaxStudents: 3, IdleTimeout: time.Hour, DisconnectTimeout: time.Hour, Lang: kit.En,
		OpenProgram: func(student string, _ *widget.Theme) (Program, error) {
			return Program{Model: &echoModel{student: student}, Close: func() error { return nil }}, nil
		},
	}
	if change != nil {
		change(&cfg)
	}
	class, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	over := make(chan error, 1)
	go func() { over <- class.Serve(ctx, l) }()
	r := &classroom{Class: class, t: t, teacherEvents: news, addr: l.Addr().String(), end: sync.OnceFunc(func() {
		cancel()
		if err := <-over; err != nil {
			t.Error(err)
		}
	})}
	t.Cleanup(r.end)
	return r
}

func (r *classroom) dial(user string, ways ...gossh.AuthMethod) (*gossh.Client, error) {
	c, err := gossh.Dial("tcp", r.addr, &gossh.ClientConfig{User: user, Auth: ways, HostKeyCallback: gossh.FixedHostKey(r.server.HostSigners[0].PublicKey())})
	if err == nil {
		r.t.Cleanup(func() { _ = c.Close() })
	}
	return c, err
}

// login returns a connection that has logged in with one of the keys or with the password.
func (r *classroom) login(user string, keys ...gossh.Signer) *gossh.Client {
	r.t.Helper()
	c, err := r.dial(user, gossh.PublicKeys(keys...), gossh.Password(password))
	if err != nil {
		r.t.Fatal(err)
	}
	return c
}

// screen is a terminal that shows a program.
type screen struct {
	*gossh.Session
	t     *testing.T
	conn  *gossh.Client
	keys  interface{ Write([]byte) (int, error) }
	ended chan struct{} // closed when the server has ended the session

	mu          sync.Mutex
	text        bytes.Buffer
	outputReady chan struct{}
}

func (s *screen) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	select {
	case s.outputReady <- struct{}{}:
	default:
	}
	return s.text.Write(p)
}

// openTerminal logs in and opens a terminal.
func (r *classroom) openTerminal(user string, keys ...gossh.Signer) *screen {
	r.t.Helper()
	conn := r.login(user, keys...)
	session, err := conn.NewSession()
	if err != nil {
		r.t.Fatal(err)
	}
	s := &screen{Session: session, t: r.t, conn: conn, ended: make(chan struct{}), outputReady: make(chan struct{}, 1)}
	session.Stdout, session.Stderr = s, s
	if s.keys, err = session.StdinPipe(); err != nil {
		r.t.Fatal(err)
	}
	if err := session.RequestPty("xterm-256color", 24, 80, nil); err != nil {
		r.t.Fatal(err)
	}
	if err := session.Shell(); err != nil {
		r.t.Fatal(err)
	}
	go func() {
		defer close(s.ended)
		_ = session.Wait() // the screen shows how the session ended
	}()
	return s
}

// waitForText waits for a text on the screen and forgets everything before it.
func (s *screen) waitForText(want string) {
	s.t.Helper()
	stuck := time.After(time.Minute)
	for {
		s.mu.Lock()
		text := s.text.String()
		if i := strings.Index(text, want); i >= 0 {
			s.text.Next(i + len(want))
			s.mu.Unlock()
			return
		}
		s.mu.Unlock()
		select {
		case <-s.outputReady:
		case <-stuck:
			s.t.Fatalf("%q was not shown; this was:\n%q", want, text)
		}
	}
}

func (s *screen) press(keys string) {
	s.t.Helper()
	if _, err := s.keys.Write([]byte(keys)); err != nil {
		s.t.Error(err)
	}
}

func TestEachStudentHasAProgram(t *testing.T) {
	r := newClass(t, nil)
	anna, bo := r.openTerminal("anna"), r.openTerminal("bo")
	anna.waitForText("anna typed [] on 80x24")
	bo.waitForText("bo typed [] on 80x24")
	anna.press("x")
	anna.waitForText("anna typed [x]")
	bo.press("y")
	bo.waitForText("bo typed [y]")
	if err := bo.WindowChange(50, 132); err != nil {
		t.Error(err)
	}
	bo.waitForText("bo typed [y] on 132x50")
	anna.press("q")
	<-anna.ended
	r.openTerminal("anna").waitForText("anna typed []") // a new program
	r.end()
	bo.waitForText("The class is over")
}

// The teacher learns who logs in and from where, because anybody who knows the password could take every
// seat.
func TestTeacherIsNotified(t *testing.T) {
	news := make(chan string, 2)
	r := newClass(t, func(c *Config) { c.NotifyTeacher = func(text string) { news <- text } })
	anna := r.openTerminal("anna")
	if text := <-news; !strings.HasPrefix(text, "anna has joined from 127.0.0.1:") || !strings.HasSuffix(text, ": 1 of 3 places are taken.") {
		t.Errorf("got %v; want it to start with %q, it to end with %q", text, "anna has joined from 127.0.0.1:", ": 1 of 3 places are taken.")
	}
	anna.waitForText("anna typed")
	anna.press("q")
	if text := <-news; text != "anna has left: 0 of 3 places are taken." {
		t.Errorf("got %v, want %q", text, "anna has left: 0 of 3 places are taken.")
	}
}

func TestLoginByKey(t *testing.T) {
	signer, _ := newKey(t, "anna")
	line := strings.TrimSpace(string(gossh.MarshalAuthorizedKey(signer.PublicKey())))
	keys, err := ReadKeys(writeTempFile(t, "# the class\n\n"+line+" anna@laptop\n"))
	if err != nil {
		t.Fatal(err)
	}
	r := newClass(t, func(c *Config) { c.Login = Credentials{Keys: keys} })
	if _, err := r.dial("anna", gossh.PublicKeys(signer)); err != nil {
		t.Error(err)
	}
	for name, way := range map[string]gossh.AuthMethod{"bo": gossh.PublicKeys(signer), "anna": gossh.Password("")} {
		if _, err := r.dial(name, way); err == nil {
			t.Errorf("%s came in without a key of their own", name)
		}
	}
}

// hangUp breaks the connection without a goodbye, as a network failure does.
func (s *screen) hangUp() { _ = s.conn.Close() }

// waitForDisconnect waits until the class knows that a student's connection has ended.
func (r *classroom) waitForDisconnect(student string) {
	for visits := 1; visits > 0; runtime.Gosched() {
		r.mu.Lock()
		visits = r.terminalCounts[student]
		r.mu.Unlock()
	}
}

func TestBrokenConnectionResumes(t *testing.T) {
	r := newClass(t, nil)
	anna := r.openTerminal("anna")
	anna.press("draft")
	anna.waitForText("anna typed [draft]")
	anna.hangUp()
	r.waitForDisconnect("anna")
	again := r.openTerminal("anna")
	again.waitForText("anna typed [draft] on 80x24")
	again.press("!")
	again.waitForText("[draft!]")
}

func TestSecondLoginTakesTheScreen(t *testing.T) {
	r := newClass(t, nil)
	first := r.openTerminal("anna")
	first.press("a")
	first.waitForText("[a]")
	second := r.openTerminal("Anna")
	second.waitForText("1  I am anna: move my open screen")
	second.press("1")
	second.waitForText("anna typed [a]")
	first.waitForText("your screen is there now")
	<-first.ended
	second.press("b")
	second.waitForText("[ab]")
}

func TestFullClass(t *testing.T) {
	r := newClass(t, func(c *Config) { c.MaxStudents = 1 })
	anna := r.openTerminal("anna")
	anna.waitForText("anna typed []")
	bo := r.openTerminal("bo")
	bo.waitForText("The class has 1 place, and it is taken. Please try again")
	<-bo.ended
	anna.press("q")
	<-anna.ended
	r.openTerminal("bo").waitForText("bo typed []")
}

// hugeScreenModel is a program with a picture of some megabytes. That is more than the server can send before
// somebody reads it.
type hugeScreenModel struct{}

func (p hugeScreenModel) Init() tea.Cmd                       { return nil }
func (p hugeScreenModel) Update(tea.Msg) (tea.Model, tea.Cmd) { return p, nil }
func (p hugeScreenModel) View() string {
	return "a poster" + strings.Repeat("\n"+strings.Repeat("\x1b[1m", 50_000), 20)
}

func TestSlowClientDoesNotBlockOthers(t *testing.T) {
	r := newClass(t, func(c *Config) {
		c.OpenProgram = func(string, *widget.Theme) (Program, error) {
			return Program{Model: hugeScreenModel{}, Close: func() error { return nil }}, nil
		}
	})
	anna := r.openTerminal("anna")
	anna.waitForText("a poster")
	anna.mu.Lock() // stop reading from the connection
	defer anna.mu.Unlock()
	r.end()
}

func TestProgramsOfAbsentStudentsEnd(t *testing.T) {
	r := newClass(t, func(c *Config) { c.IdleTimeout = 50 * time.Millisecond })
	anna := r.openTerminal("anna")
	anna.waitForText("No key was pressed for a long time")
	<-anna.ended

	closed := make(chan string, 1)
	r = newClass(t, func(c *Config) {
		c.DisconnectTimeout = time.Millisecond
		c.OpenProgram = func(student string, _ *widget.Theme) (Program, error) {
			return Program{Model: &echoModel{student: student}, Close: func() error { closed <- student; return nil }}, nil
		}
	})
	bo := r.openTerminal("bo")
	bo.waitForText("bo typed []")
	bo.hangUp()
	if who := <-closed; who != "bo" {
		t.Errorf("%s's program has ended, want that of %s", who, "bo")
	}
}
