// Package serve lets a class log in over SSH. Each student gets a program in their terminal and no other access to the machine: no shell, no
// files, no forwarded connections.
//
//	class, err := serve.New(serve.Config{HostKeyFile: "host_key", Login: serve.Credentials{Password: "open sesame"}, MaxStudents: 40, OpenProgram: open})
//	listener, err := net.Listen("tcp", "127.0.0.1:2222")
//	err = class.Serve(ctx, listener) // until ctx ends; then all programs have ended
//
// A student's program keeps running when the connection breaks. A student who logs in again within Config.DisconnectTimeout finds the same screen. Anyone who logs in
// under a name in use is asked who they are. The same student gets the screen on the new terminal, and anyone else gets a numbered name.
package serve

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"time"

	tea "github.com/charmbracelet/bubbletea"
	"github.com/charmbracelet/ssh"
	"github.com/charmbracelet/wish"
	gossh "golang.org/x/crypto/ssh"

	"redislab/lab/say"
	"redislab/tui/internal/class/roster"
	"redislab/tui/internal/saved/state"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// Config has the settings of a class.
type Config struct {
	HostKeyFile       string // the file with the host's key; New creates it if it doesn't exist
	Login             Credentials
	MaxStudents       int           // the most students at a time
	IdleTimeout       time.Duration // how long a program may run without a key press
	DisconnectTimeout time.Duration // how long a program may run without a connection
	Lang              i18n.Lang     // texts outside the programs
	// OpenProgram creates a student's program. The student's name is safe to use as a file name.
	OpenProgram   func(student string, t *widget.Theme) (Program, error)
	NotifyTeacher func(news string) // reports who comes and goes; may be nil

	Roster          *roster.Roster    // learns what the students do; may be nil
	StateDir        string            // the state folder, which has the students of earlier days; may be ""
	WriteQueue      *state.WriteQueue // writes the files there; may be nil
	MaxSeatsPerAddr int               // the most places that one address may take with the password; 0 for no limit
}

// Program is what a student sees. Close cleans up after it has ended.
type Program struct {
	Model tea.Model
	Close func() error
}

// Class is a class with the students who are logged in.
type Class struct {
	cfg     Config
	server  *ssh.Server
	limiter *loginLimiter
	names   *nameRegistry

	mu             sync.Mutex
	seats          map[string]*seat      // by student
	terminalCounts map[string]int        // how many terminals each student has
	lastAddr       map[string]netip.Addr // the latest address of each student
	closed         bool
	wg             sync.WaitGroup // the running programs
}

// New returns a class without students.
func New(cfg Config) (*Class, error) {
	names, err := readNameRegistry(cfg.Login.Keys, cfg.StateDir)
	if err != nil {
		return nil, err
	}
	cfg.WriteQueue = cmp.Or(cfg.WriteQueue, new(state.WriteQueue))
	if cfg.Roster == nil {
		cfg.Roster = roster.New(nil, roster.DefaultStuckAfter)
	}
	c := &Class{cfg: cfg, names: names, limiter: newLoginLimiter(cfg.MaxStudents), seats: map[string]*seat{}, terminalCounts: map[string]int{}, lastAddr: map[string]netip.Addr{}}
	c.limiter.onRefused = func(conn net.Conn) {
		c.warnTeacher(say.Textf("Rejected %v: too many connections in a short time", "已拒绝 %v：短时间内连接太多", addressOf(conn)))
	}
	server, err := wish.NewServer(hostKeyOption(cfg.HostKeyFile), wish.WithMiddleware(func(ssh.Handler) ssh.Handler { return c.handleSession }), c.installAuth, c.limiter.install)
	if err != nil {
		return nil, fmt.Errorf("class: %w", err)
	}
	c.server = server
	return c, nil
}

// Fingerprint returns the fingerprint of the host's key. Students see it when they connect for the first time.
func (c *Class) Fingerprint() string {
	return gossh.FingerprintSHA256(c.server.HostSigners[0].PublicKey())
}

// Serve accepts students until ctx ends. It returns when all programs have ended.
func (c *Class) Serve(ctx context.Context, l net.Listener) error {
	defer context.AfterFunc(ctx, func() { _ = l.Close() })()
	err := c.server.Serve(l)
	c.mu.Lock()
	c.closed = true
	for _, s := range c.seats {
		go s.end(i18n.ClassOver.In(c.cfg.Lang))
	}
	c.mu.Unlock()
	c.wg.Wait()
	told, stop := context.WithTimeout(context.Background(), 2*goodbyeTimeout)
	defer stop()
	if c.server.Shutdown(told) != nil { // students who had a program disconnect on their own
		_ = c.server.Close()
	}
	if ctx.Err() != nil && (errors.Is(err, net.ErrClosed) || errors.Is(err, ssh.ErrServerClosed)) {
		return nil
	}
	return err
}

// Dismiss ends a student's program in the background, which frees the place. The student can log in again.
func (c *Class) Dismiss(student string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if s := c.seats[student]; s != nil {
		go s.end(i18n.ClassClosedByTeacher.In(c.cfg.Lang))
	}
}

// warnTeacher tells the teacher about a problem with a login.
func (c *Class) warnTeacher(text say.Text) {
	c.cfg.Roster.AddLoginProblem(text)
	c.notifyTeacher("%s", text.In(c.cfg.Lang))
}

func (c *Class) notifyTeacher(format string, about ...any) {
	if c.cfg.NotifyTeacher != nil {
		c.cfg.NotifyTeacher(widget.StripControls(fmt.Sprintf(format, about...)))
	}
}

// startProgram starts the program of a new seat.
func (c *Class) startProgram(s *seat, term string) error {
	name, theme := s.name, themeFor(term, s)
	leave := func() {
		c.mu.Lock()
		delete(c.seats, name)
		taken := len(c.seats)
		c.mu.Unlock()
		c.notifyTeacher(i18n.ClassStudentLeft.In(c.cfg.Lang), name, taken, c.cfg.MaxStudents)
		close(s.done)
		c.wg.Done()
	}
	p, err := c.cfg.OpenProgram(name, theme)
	if err != nil {
		leave()
		return err
	}
	s.start(p, theme)
	go func() {
		report := s.run(p)
		leave()
		report() // only now, when the seat is free again
	}()
	return nil
}
