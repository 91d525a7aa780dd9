package lives

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"redislab/lab/backend/netfault"
	"redislab/lab/base/clock"
	"redislab/lab/inproc"
	"redislab/node"
	"redislab/node/redis/version"
)

// simulatedHost runs nodes of ours in this process, inside a testing/synctest bubble and on a network in memory. Waiting costs nothing there.
type simulatedHost struct {
	net        *netfault.Fabric
	startCount uint64 // seeds the nodes
}

func (*simulatedHost) hasRealServer(version.Version) bool { return false }

func (*simulatedHost) letTimePass() { time.Sleep(pauseDuration) }

func (w *simulatedHost) start(s *server) error {
	if s.addr == "" {
		addr, err := w.net.Reserve(s.dir, 0)
		if err != nil {
			return err
		}
		s.addr = addr
	}
	w.startCount++
	_, port, _ := net.SplitHostPort(s.addr)
	n, err := node.Start(context.Background(), node.Config{
		Args: append(sortedDirectiveArgs(s.directives), "--speaks", s.version.String(), "--bind", "127.0.0.1", "--port", port, "--dir", s.dir),
		Net:  w.net.Node(s.dir), Seed: w.startCount, WorkDir: s.dir, NoSync: true, Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		return fmt.Errorf("%s %w: %w", s.name, errServerEnded, err)
	}
	s.hostHandle = n
	return connect(w, s)
}

func (w *simulatedHost) kill(s *server) {
	s.disconnect()
	if n, ok := s.hostHandle.(*node.Node); ok {
		n.Kill()
	}
	s.hostHandle = nil
}

func (w *simulatedHost) dial(s *server) (net.Conn, error) {
	return w.net.Dial(context.Background(), netfault.LabEnd, s.addr)
}

func (w *simulatedHost) hasEnded(s *server) (why string, ok bool) {
	n, started := s.hostHandle.(*node.Node)
	if !started {
		return "it was not started", true
	}
	select {
	case <-n.Done():
		return fmt.Sprint(n.Err()), true
	default:
		return "", false
	}
}

// failurePrefix begins the line with which the process of a simulated life reports what went wrong.
const failurePrefix = "lives: "

// TestSimulatedLife runs a single life, in a process that simulate has started.
func TestSimulatedLife(t *testing.T) {
	if os.Getenv(simulatedEnvVar) == "" {
		t.Skip("it is part of TestSimulatedLives")
	}
	s := readScript(t)
	dir := t.TempDir()
	inproc.Bubble(t, func(t *testing.T) {
		var err error
		if name, _ := s[0].event(); name == "cluster" {
			err = runClusterSoak(t, dir, s)
		} else {
			err = runSoakScript(&simulatedHost{net: netfault.NewMemory(clock.Wall{}, 1)}, dir, s)
		}
		if err != nil {
			steps := len(s)
			if end := new(stepError); errors.As(err, &end) {
				steps = end.stepsRun
			}
			t.Errorf("%s%q %d\n%v", failurePrefix, failureKindOf(err), steps, err)
		}
	})
}

// simulatedEnvVar is an environment variable that lets TestSimulatedLife run.
const simulatedEnvVar = "REDISLAB_LIVES_SIMULATED"

// runSimulatedInSubprocess runs a life in simulated time, in a process of its own, since it may crash.
func runSimulatedInSubprocess(dir string, s soakScript) error {
	file := filepath.Join(dir, "script")
	if err := os.WriteFile(file, []byte(s.String()), 0o600); err != nil {
		return err
	}
	cmd := exec.Command(os.Args[0], "-test.run", "^TestSimulatedLife$", "-lives.script", file)
	cmd.Env = append(os.Environ(), simulatedEnvVar+"=1")
	out, err := cmd.CombinedOutput()
	var failed *exec.ExitError
	if !errors.As(err, &failed) {
		return err
	}
	text := string(out)
	if _, told, ok := strings.Cut(text, failurePrefix); ok {
		var kind string
		var steps int
		if _, err := fmt.Sscanf(told, "%q %d\n", &kind, &steps); err == nil {
			_, told, _ = strings.Cut(told, "\n")
			return &stepError{steps, s[steps-1], failf(kind, "%s", told)}
		}
	}
	if at := strings.Index(text, "panic: "); at >= 0 {
		text = text[at:]
	}
	return failf(crashKind(text), "%s", text)
}

// RDB 10 has no type for a set in a listpack. This one comes back as a hashtable, while the twin's stays as it is.
func TestARestartMayChangeAnEncoding(t *testing.T) {
	s, err := parseScript("!born appendonly yes speaks all peer 7.4 aof-use-rdb-preamble yes set-max-intset-entries 2\n" +
		"sadd s 1 2 3\nobject encoding s\n!rewrite\n!idle\n!kill\nobject encoding s")
	if err == nil {
		err = runSimulatedInSubprocess(t.TempDir(), s)
	}
	if err != nil {
		t.Error(err)
	}
}
