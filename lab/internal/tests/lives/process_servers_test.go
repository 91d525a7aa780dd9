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
	"redislab/node/redis/version"
	"redislab/node/testkit/freeport"
	"redislab/node/testkit/recording"
)

// serverEnvVar is an environment variable that makes the test binary run as a server with its arguments.
const serverEnvVar = "REDISLAB_LIVES_SERVER"

// runAsServer runs a node until the process ends, at the latest when the test that started it is gone.
func runAsServer(args []string) int {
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

// processHost runs each server as a process with loopback TCP.
type processHost struct{}

// process is one life of a server.
type process struct {
	cmd  *exec.Cmd
	out  *outputTail
	done chan struct{}
}

// outputTail keeps the end of what a process prints.
type outputTail struct {
	mu   sync.Mutex
	text []byte
}

const maxOutputTailBytes = 16 << 10

func (t *outputTail) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.text) > maxOutputTailBytes && bytes.Contains(t.text, []byte("panic: ")) {
		return len(p), nil // the rest is about other goroutines
	}
	t.text = append(t.text, p...)
	if more := len(t.text) - maxOutputTailBytes; more > maxOutputTailBytes {
		t.text = append([]byte(nil), t.text[more:]...)
	}
	return len(p), nil
}

func (t *outputTail) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	text := t.text
	if at := bytes.Index(text, []byte("panic: ")); at >= 0 {
		text = text[at:]
	}
	return string(text)
}

func (*processHost) hasRealServer(v version.Version) bool { return recording.ServerOf(v) != "" }

func (*processHost) letTimePass() {}

func (p *processHost) start(s *server) error {
	if s.addr == "" {
		port, err := freeport.Take()
		if err != nil {
			return err
		}
		s.addr = net.JoinHostPort("127.0.0.1", strconv.Itoa(port))
	}
	_, port, _ := net.SplitHostPort(s.addr)
	args := append(sortedDirectiveArgs(s.directives), "--bind", "127.0.0.1", "--port", port, "--dir", s.dir)
	cmd := exec.Command(os.Args[0], append(args, "--speaks", s.version.String())...)
	cmd.Env = append(os.Environ(), serverEnvVar+"=1")
	if s.isRealRedis {
		cmd = exec.Command(recording.ServerOf(s.version), args...)
	}
	life := &process{cmd: cmd, out: &outputTail{}, done: make(chan struct{})}
	cmd.Stdout, cmd.Stderr = life.out, life.out
	leash, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	s.hostHandle = life
	go func() {
		defer close(life.done)
		_ = cmd.Wait() // why it ended stands in its output
		_ = leash.Close()
	}()
	return connect(p, s)
}

// sortedDirectiveArgs returns arguments in a fixed order.
func sortedDirectiveArgs(of map[string]string) []string {
	var args []string
	for name, value := range of {
		args = append(args, "--"+name+"\x00"+value)
	}
	slices.Sort(args)
	return strings.Split(strings.Join(args, "\x00"), "\x00")
}

func (p *processHost) kill(s *server) {
	s.disconnect()
	if life, ok := s.hostHandle.(*process); ok {
		_ = life.cmd.Process.Kill() // it may have ended
		<-life.done
	}
	s.hostHandle = nil
}

func (p *processHost) dial(s *server) (net.Conn, error) { return net.Dial("tcp", s.addr) }

func (p *processHost) hasEnded(s *server) (why string, ok bool) {
	life, started := s.hostHandle.(*process)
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
