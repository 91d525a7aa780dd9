package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/node/base/product"
	"redislab/node/redis/version"
)

func TestNameAndEnvironmentChooseTheVersion(t *testing.T) {
	for _, c := range []struct{ name, speaks, arg, want string }{
		{"redis-server", "", "--version", "Redis server v=7.4.1 "},
		{"valkey-server", "", "--version", "Valkey server v=8.0.1 "},
		{"valkey-server", "7.2", "--version", "Redis server v=7.2.6 "},
		{"valkey-server", "", "--foo", "FATAL CONFIG FILE ERROR (Version 8.0.1)"},
		{"redis-server", "7.0", "--foo", "FATAL CONFIG FILE ERROR (Redis 7.0.15)"},
		{"valkey-check-rdb", "", "--version", "redis-check-rdb 7.2.4"},
		{"redis-server", "9", "--foo", "REDISLAB_SPEAKS: a node can't speak"},
	} {
		cmd, out := serverCommand(t, t.TempDir(), c.arg)
		cmd.Args[0] = filepath.Join("bin", c.name)
		cmd.Env = append(cmd.Env, version.Variable+"="+c.speaks)
		_ = cmd.Run()
		if !strings.Contains(out.String(), c.want) {
			t.Errorf("%s %s with %q: got %q, want %q in it", c.name, c.arg, c.speaks, out, c.want)
		}
	}
}

func TestMarkChoosesTheVersionAndTheProgram(t *testing.T) {
	for _, c := range []struct{ file, markedName, markedVersion, variable, arg, want string }{
		{"redis-server", "redis-server", "7.2", "", "--foo", "FATAL CONFIG FILE ERROR (Redis 7.2.6)"},
		{"redis-server", "redis-server", "7.2", "7.0", "--version", "Redis server v=7.0.15 "},
		{"valkey-server", "valkey-server", "valkey-9.1", "", "--version", "Valkey server v=9.1.0 "},
		{"renamed", "redis-cli", "7.0", "", "--version", "redis-cli 7.0.15"},
		{"redis-check-rdb", "redis-server", "7.0", "", "--version", "redis-check-rdb 7.0.15"},
	} {
		cmd, out := serverCommand(t, t.TempDir(), c.arg)
		code, err := os.ReadFile(cmd.Path)
		if err != nil {
			t.Fatal(err)
		}
		cmd.Path, cmd.Args[0] = filepath.Join(cmd.Dir, c.file), c.file
		mark := product.Mark{Name: c.markedName, Speaks: c.markedVersion}
		if err := os.WriteFile(cmd.Path, append(code, mark.String()...), 0o755); err != nil {
			t.Fatal(err)
		}
		cmd.Env = append(cmd.Env, version.Variable+"="+c.variable)
		if err := cmd.Run(); !strings.Contains(out.String(), c.want) {
			t.Errorf("%+v: got %q (%v)", c, out, err)
		}
	}
}

// Valkey has another name for the field of INFO that tells the mode.
func TestReadyKnowsTheModeOfEachVersion(t *testing.T) {
	for _, v := range []version.Version{version.All, version.Valkey80} {
		_, check := startWithReadyCheck(t, "--speaks", v.String(), "--cluster-enabled", "yes", "--cluster-port", freePort(t))
		if err := check(readyTarget{}); err == nil || !strings.Contains(err.Error(), "cluster") {
			t.Errorf("%v: a node without slots: %v", v, err)
		}
	}
}
