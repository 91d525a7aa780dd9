package main

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"redislab/node/testkit/testset"
)

// TestProcessTitle checks what ps shows, for our server and for the real one.
func TestProcessTitle(t *testing.T) {
	t.Run("node", func(t *testing.T) { checkTitles(t, "") })
	t.Run("redis-server", func(t *testing.T) {
		path := testset.Peer(t, "redis-server")
		checkTitles(t, path)
	})
}

func checkTitles(t *testing.T, server string) {
	port, next := freePort(t), freePort(t)
	cmd, _ := serverCommand(t, t.TempDir(), "--port", port, "--bind", "127.0.0.1", "--save", "", "--requirepass", "secret")
	if server != "" {
		cmd.Path = server
	}
	cmd.Args[0] = "my-server"
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Process.Kill(); _ = cmd.Wait() })
	shows := func(want string) {
		t.Helper()
		line, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", cmd.Process.Pid))
		if got := strings.TrimRight(string(line), "\x00"); err != nil || got != want {
			t.Errorf("ps shows %q (%v), want %q", got, err, want)
		}
	}
	c := awaitLogin(t, port, "secret")
	shows("my-server 127.0.0.1:" + port)
	long := strings.Repeat("x", 200)
	for _, step := range []struct{ directive, value, title string }{
		{"proc-title-template", long + "{title}", long + "my-server"},
		{"proc-title-template", " {port}  {tls-port} {unixsocket}{config-file} {{ {server-mode} ", port + "  0 - {"},
		{"proc-title-template", "{title} {listen-addr}", "my-server 127.0.0.1:" + port},
		{"bind", "-127.0.0.1", "my-server -127.0.0.1:" + port},
		{"port", next, "my-server -127.0.0.1:" + next},
	} {
		if err := c.ConfigSet(context.Background(), step.directive, step.value).Err(); err != nil {
			t.Fatal(err)
		}
		shows(step.title)
	}
}

// TestTitleLeavesTheRestAlone checks what shared its memory with the title: the arguments and the environment.
func TestTitleLeavesTheRestAlone(t *testing.T) {
	arguments, environment := slices.Clone(os.Args), os.Environ()
	for _, words := range [][]string{arguments, environment} {
		for i := range words {
			words[i] = strings.Clone(words[i])
		}
	}
	set := newTitleSetter()
	set(strings.Repeat("x", 1<<20)) // more than fits
	set("redislab-node.test")
	if diff := cmp.Diff(arguments, os.Args); diff != "" {
		t.Errorf("arguments (- before, + after):\n%s", diff)
	}
	if diff := cmp.Diff(environment, os.Environ()); diff != "" {
		t.Errorf("environment (- before, + after):\n%s", diff)
	}
}
