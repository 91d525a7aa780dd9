//go:build linux

package cli

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"redislab/node/testkit/testset"
)

// terminal is a pseudo-terminal of 80 by 24 cells. It keeps everything that was written to it.
type terminal struct {
	t      *testing.T
	master *os.File // the user's end; closing it hangs up
	slave  *os.File

	mu          sync.Mutex
	text        bytes.Buffer
	outputReady chan struct{} // holds a value when text has arrived since the last look
}

func newTerminal(t *testing.T) *terminal {
	t.Helper()
	ours, err := os.OpenFile("/dev/ptmx", os.O_RDWR, 0)
	if errors.Is(err, fs.ErrNotExist) {
		testset.Uses(t, "a pseudo-terminal", err)
	}
	if err != nil {
		t.Fatal(err)
	}
	n, err := setUpPTY(ours)
	if err != nil {
		t.Fatal(err)
	}
	other, err := os.OpenFile(fmt.Sprintf("/dev/pts/%d", n), os.O_RDWR|syscall.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	p := &terminal{t: t, master: ours, slave: other, outputReady: make(chan struct{}, 1)}
	done := make(chan struct{})
	go func() {
		defer close(done)
		p.read()
	}()
	t.Cleanup(func() { // reading ends when the other end is closed
		_ = other.Close()
		<-done
		_ = ours.Close()
	})
	return p
}

// setUpPTY sets the size of a new pseudo-terminal and returns its number. It avoids ours.Fd, because after that call Close would no
// longer end a Read.
func setUpPTY(ours *os.File) (number int, err error) {
	raw, err := ours.SyscallConn()
	if err != nil {
		return 0, err
	}
	var failed error
	err = raw.Control(func(fd uintptr) {
		var gotNumber error
		number, gotNumber = unix.IoctlGetInt(int(fd), unix.TIOCGPTN)
		failed = errors.Join(gotNumber, unix.IoctlSetPointerInt(int(fd), unix.TIOCSPTLCK, 0),
			unix.IoctlSetWinsize(int(fd), unix.TIOCSWINSZ, &unix.Winsize{Row: 24, Col: 80}))
	})
	return number, errors.Join(err, failed)
}

func (p *terminal) read() {
	buf := make([]byte, 4096)
	for {
		n, err := p.master.Read(buf)
		p.mu.Lock()
		p.text.Write(buf[:n])
		p.mu.Unlock()
		select {
		case p.outputReady <- struct{}{}:
		default:
		}
		if err != nil {
			return
		}
	}
}

// wantCleanExit fails the test if the program ended with an error.
func (p *terminal) wantCleanExit(err error) {
	p.t.Helper()
	if err != nil {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.t.Errorf("it ended with %v and wrote\n%q", err, p.text.String())
	}
}

// waitForMatch waits until text that matches the pattern has been written, and returns the match with its groups.
func (p *terminal) waitForMatch(pattern string) []string {
	p.t.Helper()
	re := regexp.MustCompile(pattern)
	for stuck := time.After(time.Minute); ; {
		p.mu.Lock()
		text := p.text.String()
		p.mu.Unlock()
		if m := re.FindStringSubmatch(text); m != nil {
			return m
		}
		select {
		case <-p.outputReady:
		case <-stuck:
			p.t.Fatalf("%q was not written; this was:\n%q", pattern, text)
		}
	}
}

func (p *terminal) press(keys string) {
	p.t.Helper()
	if _, err := p.master.WriteString(keys); err != nil {
		p.t.Error(err)
	}
}

// openFirstLesson goes from the start screen to the list, and opens the first lesson.
func (p *terminal) openFirstLesson() {
	p.t.Helper()
	p.waitForMatch("Open a playground")
	p.press("a")
	p.waitForMatch("lessons done")
	p.press("\r")
	p.waitForMatch("Before you begin")
	p.press("\r")
}

// command returns a command that runs the program with the terminal as input and output. All files that the program may leave behind
// are in tmp.
func (p *terminal) command(tmp string, args ...string) *exec.Cmd {
	p.t.Helper()
	cmd := programCmd(p.t, args...)
	cmd.Env = append(cmd.Env, "TERM=screen", "TMPDIR="+tmp)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = p.slave, p.slave, p.slave
	return cmd
}

// start runs the program as the first one in the terminal.
func (p *terminal) start(tmp string, args ...string) *exec.Cmd {
	p.t.Helper()
	cmd := p.command(tmp, args...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
	if err := cmd.Start(); err != nil {
		p.t.Fatal(err)
	}
	return cmd
}

func TestCommandKeepsTheTerminal(t *testing.T) {
	testset.All.Only(t)
	const script = `cd "$TMPDIR"; mkfifo never up; (trap '' HUP INT; echo >up; exec cat <>never) & read x <up
		trap 'n=$((n+1)); echo caught' INT
		read name </dev/tty; echo "hello $name $!."; until [ "$n" ]; do :; done; until read x; do :; done; echo "interrupts: $n."`
	p := newTerminal(t)
	cmd := p.start(t.TempDir(), "up", "single", "--", "sh", "-c", script)
	t.Cleanup(func() { _ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) })
	p.press("ann\n")
	child := p.waitForMatch(`hello ann (\d+)\.`)[1]
	p.press("\x03")
	p.waitForMatch("caught")
	p.press("\n")
	count := p.waitForMatch(`interrupts: (\d+)\.`)[1]
	p.wantCleanExit(cmd.Wait())
	if running, _ := os.ReadFile("/proc/" + child + "/cmdline"); count != "1" || len(running) > 0 {
		t.Errorf("got %s interrupts, and the child is %q; want 1, and no child", count, running)
	}
}

// Terminals that don't answer keep a program waiting for seconds, so only the full-screen program asks for the background's colour.
func TestOnlyTheScreenAsksTheTerminal(t *testing.T) {
	testset.All.Only(t)
	const question = "\x1b]11;?"
	for _, line := range []string{"--version", "--help", "list", ""} {
		p, tmp := newTerminal(t), t.TempDir()
		cmd := p.command(tmp, strings.Fields(line)...)
		cmd.Env = append(cmd.Env, "TERM=xterm-256color", "CI=", "NO_COLOR=")
		cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		stuck := time.AfterFunc(time.Minute, func() { _ = cmd.Process.Kill() })
		defer stuck.Stop()
		if line == "" {
			p.waitForMatch(regexp.QuoteMeta(question))
			p.press("\x1b]11;rgb:0000/0000/0000\x1b\\\x1b[1;1R")
			p.waitForMatch("Open a playground")
			p.press("\x03\x03")
		}
		p.wantCleanExit(cmd.Wait())
		p.waitForMatch("Redis")
		p.mu.Lock()
		if text := p.text.String(); line != "" && strings.Contains(text, question) {
			t.Errorf("redislab %s asks the terminal: %q", line, text)
		}
		p.mu.Unlock()
	}
}

// The terminal program can be ended in many ways, during a lesson or while its lab is starting. Each time it must restore the screen,
// report success, and leave no port, process or file behind.
func TestTerminalProgramEnds(t *testing.T) {
	testset.All.Only(t)
	end := map[string]func(p *terminal, cmd *exec.Cmd) error{
		"SIGTERM": func(_ *terminal, cmd *exec.Cmd) error { return cmd.Process.Signal(syscall.SIGTERM) },
		"SIGHUP":  func(_ *terminal, cmd *exec.Cmd) error { return cmd.Process.Signal(syscall.SIGHUP) },
		"ctrl-c":  func(p *terminal, _ *exec.Cmd) error { p.press("\x03"); p.press("\x03"); return nil },
	}
	for _, backend := range []string{"inproc", "redis"} {
		for name, how := range end {
			t.Run(backend+"/"+name, func(t *testing.T) {
				if backend == "redis" {
					testset.Peer(t, "redis-server")
				}
				p, tmp := newTerminal(t), t.TempDir()
				cmd := p.start(tmp, "--backend", backend, "--ports", "free")
				stuck := time.AfterFunc(time.Minute, func() { _ = cmd.Process.Kill() })
				defer stuck.Stop()
				p.openFirstLesson()
				addr := "127.0.0.1:" + p.waitForMatch(`:(\d{4,5}) `)[1]
				if err := how(p, cmd); err != nil {
					t.Error(err)
				}
				p.wantCleanExit(cmd.Wait())
				wantNoLeftovers(t, addr, tmp)
				p.waitForMatch("\x1b\\[\\?1049l") // the program has restored the screen
			})
		}
	}
}

// A program that is not the first in its terminal, for example below make lab, gets no signal when the terminal closes. It must
// notice on its own.
func TestTerminalProgramEndsWithItsTerminal(t *testing.T) {
	testset.All.Only(t)
	p, tmp := newTerminal(t), t.TempDir()
	cmd := p.command(tmp, "--ports", "free")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // in a session without a terminal, so that only its input is connected to this one
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	stuck := time.AfterFunc(time.Minute, func() { _ = cmd.Process.Kill() })
	defer stuck.Stop()
	p.openFirstLesson()
	addr := "127.0.0.1:" + p.waitForMatch(`:(\d{4,5}) `)[1]
	if err := p.master.Close(); err != nil {
		t.Error(err)
	}
	p.wantCleanExit(cmd.Wait())
	wantNoLeftovers(t, addr, tmp)
}

// A signal that arrives while the lab is starting ends the start.
func TestTerminalProgramEndsWhileStarting(t *testing.T) {
	testset.All.Only(t)
	p, tmp := newTerminal(t), t.TempDir()
	cmd := p.start(tmp, "--ports", "free")
	stuck := time.AfterFunc(time.Minute, func() { _ = cmd.Process.Kill() })
	defer stuck.Stop()
	p.openFirstLesson()
	p.waitForMatch("Starting|step 1/")
	if err := cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Error(err)
	}
	p.wantCleanExit(cmd.Wait())
	wantNoLeftovers(t, "", tmp)
}

func wantNoLeftovers(t *testing.T, addr, tmp string) {
	t.Helper()
	if c, err := net.Dial("tcp", addr); addr != "" && err == nil {
		_ = c.Close()
		t.Errorf("something still listens on %s", addr)
	}
	left, err := os.ReadDir(tmp)
	if err != nil {
		t.Error(err)
	}
	var names []string
	for _, f := range left {
		names = append(names, f.Name())
	}
	if len(names) > 0 {
		t.Errorf("it left behind: %s, want names empty", strings.Join(names, ", "))
	}
}
