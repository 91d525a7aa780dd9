package main

import (
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

// TestProtectedModeInImages checks who has the last word on protected mode.
func TestProtectedModeInImages(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{"on.conf": "protected-mode yes", "plain.conf": "port 1", "includes.conf": "include on.conf\ninclude plain.conf"} {
		if err := os.WriteFile(name, []byte(text+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		command, stdin, variable string
		want                     bool
	}{
		{command: "redis-server"},
		{command: "redis-server --port 1"},
		{command: "redis-server plain.conf"},
		{command: "redis-server -", stdin: "plain.conf"},
		{command: "redis-server on.conf", want: true},
		{command: "redis-server includes.conf", want: true},
		{command: "redis-server -", stdin: "on.conf", want: true},
		{command: "redis-server plain.conf -", stdin: "on.conf", want: true},
		{command: "redis-server --protected-mode yes", want: true},
		{command: "redis-server on.conf", variable: "no"},
		{command: "/redislab-node on.conf"},
		{command: "/redislab-node --protected-mode yes", want: true},
		{command: "/redislab-node", variable: "yes", want: true},
	} {
		t.Run(c.command, func(t *testing.T) {
			t.Setenv(inImageEnv, "yes")
			if t.Setenv(protectedModeEnv, c.variable); c.variable == "" {
				os.Unsetenv(protectedModeEnv)
			}
			if c.stdin != "" {
				setStdin(t, c.stdin)
			}
			words := strings.Fields(c.command)
			if status, done := runTool(words[0], words[1:]); done {
				t.Fatalf("no server, but status %d", status)
			}
			args, err := withEnvironment(words[1:], os.Environ())
			if err != nil {
				t.Fatal(err)
			}
			set, stdin, err := parseConfig(args)
			if err != nil || set.Bool("protected-mode") != c.want || (len(stdin) > 0) != (c.stdin != "") {
				t.Errorf("%+v: the server gets %q and %q: %v", c, args, stdin, err)
			}
		})
	}
}

func setStdin(t *testing.T, name string) {
	file, err := os.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	old := os.Stdin
	os.Stdin = file
	t.Cleanup(func() {
		for _, f := range []io.Closer{file, os.Stdin} {
			f.Close()
		}
		os.Stdin = old
	})
}

// TestConfigurationIsNotAProgram checks that a file that was a configuration in the first release still is one.
func TestConfigurationIsNotAProgram(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("images run on Linux")
	}
	bin := t.TempDir()
	t.Chdir(t.TempDir())
	t.Setenv("PATH", bin)
	for path, text := range map[string]string{filepath.Join(bin, "sh"): "\x7fELF", filepath.Join(bin, "test"): "\x7fELF",
		"test": "port 1", "start": "#!/bin/sh", "odd.conf": "#!/usr/bin/redis-server"} {
		if err := os.WriteFile(path, []byte(text), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	for word, want := range map[string]bool{"sh": true, "./start": true, "test": false, "./test": false, "./odd.conf": false, "missing": false, "--port": false} {
		if isProgram(word) != want {
			t.Errorf("isProgram(%q) is not %v", word, want)
		}
	}
}

func TestNeedsInit(t *testing.T) {
	for script, want := range map[string]bool{
		"redis-server --port $PORT": true, "exec 2>&1; redis-cli exec x; redis-server": true,
		"exec redis-server": false, "mkdir x && exec redis-server": false, "if true; then exec $0; fi": false, "true\n  exec redis-server": false,
	} {
		file := filepath.Join(t.TempDir(), "start")
		if err := os.WriteFile(file, []byte(script), 0o755); err != nil {
			t.Fatal(err)
		}
		for _, command := range [][]string{{"/bin/sh", "-ec", script}, {"/bin/bash", file}, {file, "x"}} {
			if got := needsInit(command[0], command[1:]); got != want {
				t.Errorf("needsInit(%q) = %t for %q, want %t", command, got, script, want)
			}
		}
	}
}

func TestClusterOptionRunsRedisCLI(t *testing.T) {
	if status, done := runTool("redislab-node", []string{"--cluster", "fix"}); status != 1 || !done {
		t.Errorf("status = %d, done = %t; want redis-cli's status 1 for the missing address", status, done)
	}
}
