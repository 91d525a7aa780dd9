package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/lab/proc"
	"redislab/node/testkit/testset"
)

func TestWarnsOnceAboutANewServer(t *testing.T) {
	testset.All.Only(t)
	server := filepath.Join(t.TempDir(), "redis-server")
	if err := os.WriteFile(server, []byte("#!/bin/sh\necho Redis server v=12.0.1 sha=00000000:0\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv(proc.ServerVariable, server)
	for _, args := range [][]string{{"run", "single/first-node", "single/append-only"}, {"up", "single"}} {
		_, _, stderr := runProgram(t, programCmd(t, append(args, "--backend", "redis")...))
		if n := strings.Count(stderr, "warning: Redis 12.0.1 is newer than"); n != 1 {
			t.Errorf("%s warns %d times, want once:\n%s", args[0], n, stderr)
		}
	}
}
