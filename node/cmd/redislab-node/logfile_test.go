package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/redis/go-redis/v9"
)

// TestLogFileLikeRedis changes something about the log file, and then checks to which file the server writes its last lines.
func TestLogFileLikeRedis(t *testing.T) {
	type change func(t *testing.T, dir string, c *redis.Client) error
	rename := func(_ *testing.T, dir string, _ *redis.Client) error {
		return os.Rename(filepath.Join(dir, "log"), filepath.Join(dir, "log.1"))
	}
	for _, c := range []struct {
		name     string
		sentinel bool
		change   change
	}{
		{"renamed", false, rename},
		{"renamed under a sentinel", true, rename},
		{"a folder has its name", false, func(_ *testing.T, dir string, _ *redis.Client) error {
			return errors.Join(os.Remove(filepath.Join(dir, "log")), os.Mkdir(filepath.Join(dir, "log"), 0o755))
		}},
		{"another dir", false, func(t *testing.T, dir string, c *redis.Client) error {
			return errors.Join(os.Mkdir(filepath.Join(dir, "sub"), 0o755), c.ConfigSet(t.Context(), "dir", "sub").Err())
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			compareWithRedis(t, []string{"--enable-protected-configs", "yes"}, func(t *testing.T, cmd *exec.Cmd) string {
				port := cmd.Args[2]
				if c.sentinel {
					asSentinel(t, cmd)
				}
				if err := cmd.Start(); err != nil {
					t.Fatal(err)
				}
				defer cmd.Process.Kill()
				if err := c.change(t, cmd.Dir, awaitPong(t, port)); err != nil {
					t.Fatal(err)
				}
				if err := errors.Join(cmd.Process.Signal(syscall.SIGTERM), cmd.Wait()); err != nil {
					t.Fatal(err)
				}
				return logsContaining(t, cmd.Dir, "bye bye")
			})
		})
	}
}

// asSentinel makes the command run a sentinel, with the same port and log.
func asSentinel(t *testing.T, cmd *exec.Cmd) {
	t.Helper()
	text := fmt.Sprintf("port %s\nbind 127.0.0.1\nlogfile log\n", cmd.Args[2])
	if err := os.WriteFile(filepath.Join(cmd.Dir, "s.conf"), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	cmd.Args = []string{cmd.Args[0], "s.conf", "--sentinel"}
}

// logsContaining returns the names of all logs that contain a text.
func logsContaining(t *testing.T, dir, text string) string {
	t.Helper()
	var found []string
	for _, name := range []string{"log", "log.1", "sub/log"} {
		if have, _ := os.ReadFile(filepath.Join(dir, name)); strings.Contains(string(have), text) {
			found = append(found, name)
		}
	}
	return strings.Join(found, " ")
}
