package lives

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"

	"redislab/node"
	"redislab/node/freeport"
	"redislab/node/recording"
	"redislab/node/version"
)

// serverVariable is an environment variable that makes the test binary run as a server with its arguments.
const serverVariable = "REDISLAB_LIVES_SERVER"

// serve runs a node until the process ends, at the latest when the test that started it is gone.
func serve(args []string) int {
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		os.Exit(0)
	}()
	n, err := node.Start(context.Background(), node.Config{Args: args, OwnProcess: true})
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	<-n.Done()
	return 0
}

// processes runs each server as a process with loopback TCP.
type processes struct{}

// process is one life of a server.
type process struct {
	cmd  *exec.Cmd
	out  *tail
	done chan struct{}
}

// tail keeps the end of what a process prints.
type tail struct {
	mu   sync.Mutex
	text []byte
}

const tailSize = 16 << 10

func (t *tail) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.text) > tailSize && bytes.Contains(t.text, []byte("panic: ")) {
		return len(p), nil // the rest is about other goroutines
	}
	t.text = append(t.text, p...)
	if more := len(t.text) - tailSize; more > tailSize {
		t.text = append([]byte(nil), t.text[more:]...)
	}
	return len(p), nil
}

func (t *tail) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	text := t.text
	if at := bytes.Index(text, []byte("panic: ")); at >= 0 {
		text = text[at:]
	}
	return string(text)
}

func (*processes) real(v version.Version) bool { return recording.ServerOf(v) != "" }

func (*processes) rest() {}

func (p *processes) start(s *server) error {
	if s.addr == "" {
		port, err := freeport.Take()
		if err != nil {
			return err
		}
		s.addr = net.JoinHostPort("127.0.0.1", strconv.Itoa(port))
	}
	_, port, _ := net.SplitHostPort(s.addr)
	args := append(directives(s.args), "--bind", "127.0.0.1", "--port", port, "--dir", s.dir)
	cmd := exec.Command(os.Args[0], append(args, "--speaks", s.speaks.String())...)
	cmd.Env = append(os.Environ(), serverVariable+"=1")
	if s.real {
		cmd = exec.Command(recording.ServerOf(s.speaks), args...)
	}
	life := &process{cmd: cmd, out: &tail{}, done: make(chan struct{})}
	cmd.Stdout, cmd.Stderr = life.out, life.out
	leash, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	s.running = life
	go func() {
		defer close(life.done)
		_ = cmd.Wait() // why it ended stands in its output
		_ = leash.Close()
	}()
	return connect(p, s)
}

// directives returns arguments in a fixed order.
func directives(of map[string]string) []string {
	var args []string
	for name, value := range of {
		args = append(args, "--"+name+"\x00"+value)
	}
	slices.Sort(args)
	return strings.Split(strings.Join(args, "\x00"), "\x00")
}

func (p *processes) kill(s *server) {
	s.disconnect()
	if life, ok := s.running.(*process); ok {
		_ = life.cmd.Process.Kill() // it may have ended
		<-life.done
	}
	s.running = nil
}

func (p *processes) dial(s *server) (net.Conn, error) { return net.Dial("tcp", s.addr) }

func (p *processes) ended(s *server) (why string, ok bool) {
	life, started := s.running.(*process)
	if !started {
		return "it was not started", true
	}
	select {
	case <-life.done:
		return life.out.String(), true
	default:
		return "", false
	}
}
