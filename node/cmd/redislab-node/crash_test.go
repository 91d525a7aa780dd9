package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"redislab/node/testkit/recording"
)

// A crash must end the process by the same signal as Redis, with a report that has the same headings.
func TestCrashLikeRedis(t *testing.T) {
	for _, c := range []struct {
		name, how string
		args      []string
	}{
		{"panic", "DEBUG PANIC", nil},
		{"segfault", "DEBUG SEGFAULT", nil},
		{"in a transaction", "MULTI;SET k v;DEBUG OOM;EXEC", nil},
		{"panic, exits", "DEBUG PANIC", []string{"--use-exit-on-panic", "yes"}},
		{"segfault, does not exit", "DEBUG SEGFAULT", []string{"--use-exit-on-panic", "yes"}},
		{"SIGABRT", "SIGABRT", nil},
		{"SIGSEGV", "SIGSEGV", nil},
		{"SIGABRT without a report", "SIGABRT", []string{"--crash-log-enabled", "no"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			want := recording.Open(t).Answer(c.how, func() string {
				cmd := exec.Command(recording.RequireServer(t))
				cmd.Dir = t.TempDir()
				return startAndCrash(t, cmd, c.how, c.args)
			})
			cmd, _ := serverCommand(t, t.TempDir())
			if got := startAndCrash(t, cmd, c.how, c.args); !recording.Equal(want, got) {
				t.Errorf("it ends with\n%s\nand Redis with\n%s", got, want)
			}
		})
	}
}

var crashLinePattern = regexp.MustCompile(`(?m)^(===.*|------ (STACK TRACE|INFO OUTPUT|CLIENT LIST OUTPUT|CURRENT CLIENT INFO) ------|argv.*)$|crashed by signal: \d+|Guru Meditation`)

// startAndCrash starts a server and crashes it. It returns how the process ended, and the headings of the report in its log.
func startAndCrash(t *testing.T, cmd *exec.Cmd, how string, args []string) string {
	t.Helper()
	port := freePort(t)
	cmd.Args = append(append(cmd.Args,
		"--port",
		port,
		"--bind",
		"127.0.0.1",
		"--logfile",
		"log",
		"--enable-debug-command",
		"yes",
		"--crash-memcheck-enabled",
		"no",
	), args...)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	c := awaitPong(t, port).Conn()
	defer c.Close()
	switch how {
	case "SIGABRT":
		_ = cmd.Process.Signal(syscall.SIGABRT)
	case "SIGSEGV":
		_ = cmd.Process.Signal(syscall.SIGSEGV)
	default:
		for command := range strings.SplitSeq(how, ";") {
			var words []any
			for _, w := range strings.Fields(command) {
				words = append(words, w)
			}
			_ = c.Do(t.Context(), words...).Err() // the last command gets no reply
		}
	}
	end := strings.TrimSuffix(fmt.Sprint(cmd.Wait()), " (core dumped)")
	log, err := os.ReadFile(filepath.Join(cmd.Dir, "log"))
	if err != nil {
		t.Fatal(err)
	}
	return end + "\n" + strings.Join(crashLinePattern.FindAllString(string(log), -1), "\n")
}
