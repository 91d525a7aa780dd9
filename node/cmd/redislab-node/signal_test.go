package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/redis/go-redis/v9"

	"redislab/node/testkit/recording"
)

// A stop is a way to end a server that has a replica which acknowledges nothing. Its steps are signals, commands, and log lines to wait
// for.
var shutdownCases = []struct {
	name  string
	args  []string
	steps []string
}{
	{"SIGTERM, taken back", nil, []string{"SIGTERM", "log Waiting for replicas", "SHUTDOWN ABORT", "PING", "SHUTDOWN NOW"}},
	{"SIGTERM, in vain", []string{"--shutdown-timeout", "1"}, []string{"SIGTERM"}},
	{"SIGINT twice", nil, []string{"SIGINT", "log Waiting for replicas", "SIGINT"}},
	{"SIGTERM at once, without saving", []string{"--save", "3600 1", "--shutdown-on-sigterm", "now nosave"}, []string{"SIGTERM"}},
	{"SIGINT with saving", []string{"--shutdown-on-sigint", "save now"}, []string{"SIGINT"}},
	{"the file cannot be written", []string{"--save", "3600 1", "--dbfilename", "folder", "--shutdown-timeout", "0", "--shutdown-on-sigint", "force"},
		[]string{"SIGTERM", "log Errors trying to shut down", "SAVE", "PING", "SIGINT"}},
}

func TestSignalsLikeRedis(t *testing.T) {
	for _, s := range shutdownCases {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			want := recording.Open(t).Answer("stop", func() string {
				dir := t.TempDir()
				cmd := exec.Command(recording.RequireServer(t), append([]string{"--port", freePort(t)}, s.args...)...)
				cmd.Dir = dir
				return runShutdownSteps(t, cmd, s.steps)
			})
			cmd, _ := serverCommand(t, t.TempDir(), append([]string{"--port", freePort(t)}, s.args...)...)
			if got := runShutdownSteps(t, cmd, s.steps); !recording.Equal(want, got) {
				t.Errorf("(- redis-server, + node)\n%s", cmp.Diff(want, got))
			}
		})
	}
}

// runShutdownSteps starts a server and runs the steps. It returns the replies, and the log from the first step on.
func runShutdownSteps(t *testing.T, cmd *exec.Cmd, steps []string) string {
	t.Helper()
	port, log := cmd.Args[2], filepath.Join(cmd.Dir, "log")
	cmd.Args = append(cmd.Args, "--bind", "127.0.0.1", "--logfile", "log", "--repl-diskless-sync-delay", "0")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	defer cmd.Process.Kill()
	c := awaitPong(t, port)
	lagging, err := net.Dial("tcp", "127.0.0.1:"+port)
	if err != nil {
		t.Fatal(err)
	}
	defer lagging.Close()
	fmt.Fprintf(lagging, "SYNC\r\n")
	awaitLog(t, log, "Synchronization with replica")
	sendCommandLine(c, "SET k v")
	_ = os.Remove(filepath.Join(cmd.Dir, "dump.rdb")) // it was for the replica
	_ = os.Remove(filepath.Join(cmd.Dir, "folder"))
	if err := os.Mkdir(filepath.Join(cmd.Dir, "folder"), 0o755); err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	for _, step := range steps {
		text, isLog := strings.CutPrefix(step, "log ")
		switch {
		case isLog:
			awaitLog(t, log, text)
		case step == "SIGTERM":
			_ = cmd.Process.Signal(syscall.SIGTERM)
		case step == "SIGINT":
			_ = cmd.Process.Signal(syscall.SIGINT)
		default:
			fmt.Fprintf(&b, "%s: %s\n", step, sendCommandLine(c, step))
		}
	}
	select {
	case err := <-ended:
		var exit *exec.ExitError
		if err != nil && !errors.As(err, &exit) {
			t.Fatal(err)
		}
		fmt.Fprintf(&b, "ended: %v\n", err)
	case <-time.After(testTimeout):
		t.Fatalf("it goes on\n%s", b.String())
	}
	_, err = os.Stat(filepath.Join(cmd.Dir, "dump.rdb"))
	fmt.Fprintf(&b, "saved: %v\n%s", err == nil, normalizedShutdownLog(t, log))
	return b.String()
}

func sendCommandLine(c *redis.Client, line string) string {
	var words []any
	for _, w := range strings.Fields(line) {
		words = append(words, w)
	}
	reply, err := c.Do(context.Background(), words...).Result()
	if err != nil && !strings.HasPrefix(err.Error(), "ERR") {
		return "closed"
	}
	return fmt.Sprint(reply, err)
}

func awaitLog(t *testing.T, name, text string) {
	t.Helper()
	for deadline := time.Now().Add(testTimeout); ; time.Sleep(time.Millisecond) {
		if have, _ := os.ReadFile(name); strings.Contains(string(have), text) {
			return
		}
		if time.Now().After(deadline) {
			have, _ := os.ReadFile(name)
			t.Fatalf("the log lacks %q\n%s", text, have)
		}
	}
}

var (
	logPrefixPattern  = regexp.MustCompile(`(?m)^\d+:(?:signal-handler \(\d+\)|\w \d+ \w+ \d+ [\d:.]+ [-.*#]) `)
	replicaLagPattern = regexp.MustCompile(`offset \d+ behind|lag=\d+`)
	writeErrorPattern = regexp.MustCompile(`(?m)^(?:Error moving|Write error|There is a child|Background RDB|Killing).*\n`) // why a file could not be written
)

// normalizedShutdownLog returns the log from the first line about the end on, without what differs from run to run.
func normalizedShutdownLog(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	plain := logPrefixPattern.ReplaceAllString(string(text), "")
	at := strings.Index(plain, "Received SIG")
	return writeErrorPattern.ReplaceAllString(replicaLagPattern.ReplaceAllString(plain[max(at, 0):], "N"), "")
}
