package main

import (
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"redislab/node/testkit/freeport"
	"redislab/node/testkit/recording"
)

// compareWithRedis runs a scenario with our server and with the real one, and compares the results.
func compareWithRedis(t *testing.T, args []string, scenario func(t *testing.T, cmd *exec.Cmd) string) {
	t.Helper()
	args = append([]string{"--port", freePort(t), "--bind", "127.0.0.1", "--save", "", "--logfile", "log"}, args...)
	want := recording.Open(t).Answer("scenario", func() string {
		cmd := exec.Command(recording.RequireServer(t), args...)
		cmd.Dir, cmd.Env = t.TempDir(), os.Environ()
		return scenario(t, cmd)
	})
	cmd, _ := serverCommand(t, t.TempDir(), args...)
	if got := scenario(t, cmd); !recording.Equal(want, got) {
		t.Errorf("(- redis-server, + node)\n%s", cmp.Diff(want, got))
	}
}

// TestSupervisedLikeRedis listens in the place of systemd.
func TestSupervisedLikeRedis(t *testing.T) {
	for _, c := range []struct {
		name    string
		args    []string
		environ string // in addition to the name of the socket
	}{
		{"systemd", []string{"--supervised", "systemd"}, "NOTIFY_SOCKET="},
		{"found out", []string{"--supervised", "auto"}, "NOTIFY_SOCKET="},
		{"a daemon otherwise", []string{"--supervised", "systemd", "--daemonize", "yes"}, "NOTIFY_SOCKET="},
		{"a replica", []string{"--supervised", "systemd", "--replicaof", "127.0.0.1 " + freeport.Unused(1)}, "NOTIFY_SOCKET="},
		{"nobody there", []string{"--supervised", "auto"}, "OTHER="},
		{"not asked for", nil, "NOTIFY_SOCKET="},
	} {
		t.Run(c.name, func(t *testing.T) {
			compareWithRedis(t, c.args, func(t *testing.T, cmd *exec.Cmd) string {
				name := filepath.Join(cmd.Dir, "notify")
				systemd, err := net.ListenPacket("unixgram", name)
				if err != nil {
					t.Fatal(err)
				}
				defer systemd.Close()
				cmd.Env = append(cmd.Env, c.environ+name)
				if err := cmd.Start(); err != nil {
					t.Fatal(err)
				}
				defer cmd.Process.Kill()
				r := awaitPong(t, cmd.Args[2])
				awaitLog(t, filepath.Join(cmd.Dir, "log"), "Ready to accept connections")
				told := fmt.Sprintln(strings.Contains(r.Info(t.Context(), "server").Val(), "process_supervised:systemd"))
				_ = cmd.Process.Signal(syscall.SIGTERM)
				if err := cmd.Wait(); err != nil {
					t.Fatal(err)
				}
				return told + receivedMessages(t, systemd)
			})
		})
	}
}

// receivedMessages returns all messages that have arrived.
func receivedMessages(t *testing.T, from net.PacketConn) string {
	t.Helper()
	var all strings.Builder
	buf := make([]byte, 4096)
	for {
		if err := from.SetReadDeadline(time.Now().Add(10 * time.Millisecond)); err != nil {
			t.Fatal(err)
		}
		size, _, err := from.ReadFrom(buf)
		if errors.Is(err, os.ErrDeadlineExceeded) {
			return all.String()
		}
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprintf(&all, "%q\n", buf[:size])
	}
}

// TestVictimLikeRedis compares the values that oom-score-adj sets in the kernel.
func TestVictimLikeRedis(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux has an oom_score_adj")
	}
	compareWithRedis(t, []string{"--oom-score-adj", "relative", "--oom-score-adj-values", "10 20 30"}, func(t *testing.T, cmd *exec.Cmd) string {
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		defer func() { _ = cmd.Process.Kill(); _ = cmd.Wait() }()
		r := awaitPong(t, cmd.Args[2])
		awaitLog(t, filepath.Join(cmd.Dir, "log"), "Ready to accept connections")
		var b strings.Builder
		for _, line := range []string{
			"PING", "REPLICAOF 127.0.0.1 1", "REPLICAOF NO ONE", "CONFIG SET oom-score-adj no", "CONFIG SET oom-score-adj absolute",
			"CONFIG SET oom-score-adj-values 5,6,7", "CONFIG SET oom-score-adj-values 1500,1600,1700", "CONFIG SET oom-score-adj no",
		} {
			said := sendCommandLine(r, recording.ReservePorts(line))
			if first, list, found := strings.Cut(line, "-values "); found {
				said = fmt.Sprint(r.ConfigSet(t.Context(), strings.TrimPrefix(first, "CONFIG SET ")+"-values", strings.ReplaceAll(list, ",", " ")).Err())
			}
			score, err := os.ReadFile(fmt.Sprintf("/proc/%d/oom_score_adj", cmd.Process.Pid))
			fmt.Fprintf(&b, "%s: %s, %s %v\n", line, said, strings.TrimSpace(string(score)), err)
		}
		return b.String()
	})
}
