package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/node/testkit/testset"
)

// TestLogo starts our server and the real one with various logs. Both must print the logo in the same cases.
func TestLogo(t *testing.T) {
	for _, c := range []struct {
		name    string
		args    []string
		picture bool
	}{
		{"not for programs", nil, false},
		{"always", []string{"--always-show-logo", "yes"}, true},
		{"in a file", []string{"--always-show-logo", "yes", "--logfile", "log"}, true},
		{"not for warnings only", []string{"--always-show-logo", "yes", "--loglevel", "warning"}, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Run("node", func(t *testing.T) { checkLogo(t, "", c.args, c.picture) })
			t.Run("redis-server", func(t *testing.T) { checkLogo(t, testset.Peer(t, "redis-server"), c.args, c.picture) })
		})
	}
}

func checkLogo(t *testing.T, server string, args []string, picture bool) {
	port, dir := freePort(t), t.TempDir()
	cmd, out := serverCommand(t, dir, append([]string{"--port", port, "--bind", "127.0.0.1"}, args...)...)
	if server != "" {
		cmd.Path = server
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	awaitPong(t, port)
	_ = cmd.Process.Kill()
	_ = cmd.Wait()
	text := out.String()
	if file, err := os.ReadFile(filepath.Join(dir, "log")); err == nil {
		text += string(file)
	}
	for _, words := range []string{fmt.Sprintf(" PID: %d\n", cmd.Process.Pid), " Port: " + port + "\n", " Running in standalone mode\n"} {
		if strings.Contains(text, words) != picture {
			t.Errorf("%q is in the log: %v, want %v\n%s", words, !picture, picture, text)
		}
	}
}
