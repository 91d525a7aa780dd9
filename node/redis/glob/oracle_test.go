package glob

import (
	"bufio"
	"fmt"
	"math/rand/v2"
	"net"
	"os/exec"
	"slices"
	"testing"
	"time"

	"redislab/node/resp"
	"redislab/node/testkit/freeport"
	"redislab/node/testkit/testset"
)

// TestMatchesAsRedis compares random patterns with a real server: the case of letters matters for KEYS, and not for COMMAND LIST.
func TestMatchesAsRedis(t *testing.T) {
	ask := realRedis(t)
	r := rand.New(rand.NewPCG(1, 2))
	random := func(letters string, most int) string {
		b := make([]byte, 1+r.IntN(most))
		for i := range b {
			b[i] = letters[r.IntN(len(letters))]
		}
		return string(b)
	}
	for range 500 {
		ask("SET", random("aabbcAB-]^[\\*?", 6), "")
	}
	keys, commands := ask("KEYS", "*"), ask("COMMAND", "LIST")
	for range 4000 {
		pattern := random("aabcAB**??[[]]^-\\\\", 10)
		compare(t, pattern, ask("KEYS", pattern), keys, false)
		pattern = random("sSeEtTgGaAdDmMzZ*****??[[]]^-\\", 6)
		compare(t, pattern, ask("COMMAND", "LIST", "FILTERBY", "PATTERN", pattern), commands, true)
	}
}

func compare(t *testing.T, pattern string, want, all []string, fold bool) {
	t.Helper()
	slices.Sort(want)
	got := slices.DeleteFunc(slices.Sorted(slices.Values(all)), func(name string) bool { return !Match(pattern, name, fold) })
	if !slices.Equal(got, want) {
		t.Errorf("%q, fold %v: got %q, want %q", pattern, fold, got, want)
	}
}

// realRedis starts a server and returns a function that sends it a command.
func realRedis(t *testing.T) func(args ...string) []string {
	server := testset.Peer(t, "redis-server")
	port := fmt.Sprint(freeport.For(t))
	cmd := exec.Command(server, "--port", port, "--bind", "127.0.0.1", "--save", "", "--dir", t.TempDir())
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Process.Kill(); _ = cmd.Wait() })
	deadline := time.Now().Add(20 * time.Second)
	conn, err := net.Dial("tcp", "127.0.0.1:"+port)
	for ; err != nil; conn, err = net.Dial("tcp", "127.0.0.1:"+port) {
		if time.Now().After(deadline) {
			t.Fatal(err)
		}
	}
	t.Cleanup(func() { conn.Close() })
	in := bufio.NewReader(conn)
	return func(args ...string) []string {
		_, _ = conn.Write(resp.AppendCommand(nil, args...))
		v, err := resp.ReadValue(in)
		if err == nil {
			err = v.Err()
		}
		if err != nil {
			t.Fatalf("%q: %v", args, err)
		}
		return v.Strings()
	}
}
