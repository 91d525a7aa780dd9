package proc_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/proc"
	"redislab/node/base/product"
	"redislab/node/redis/version"
)

// fakeProgram writes a program that prints a line, and returns its path.
func fakeProgram(t *testing.T, dir, name, line string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := os.WriteFile(path, []byte("#!/bin/sh\necho '"+line+"'\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestChoiceOfTheServer(t *testing.T) {
	onPath, elsewhere := t.TempDir(), t.TempDir()
	t.Setenv("PATH", onPath)
	t.Setenv(proc.ServerVariable, "")
	runs := func(name string, v version.Version, cli string) {
		t.Helper()
		b, err := proc.Redis()
		if err != nil {
			t.Fatal(err)
		}
		defer b.Close()
		tool, _ := b.Tool("cli")
		if c := b.Capabilities(); c.Server != name || c.Version != v || tool != cli {
			t.Errorf("the server is %q, %s, with %q; want %q with %q", c.Server, c.Version, tool, name, cli)
		}
	}
	fakeProgram(t, onPath, "valkey-server", "Valkey server v=9.0.0 sha=00000000:1 malloc=libc bits=64 build=dfbf9581083fc0c8")
	runs("Valkey 9.0.0", version.Valkey90, fakeProgram(t, onPath, "valkey-cli", ""))
	fakeProgram(t, onPath, "redis-server", "Redis server v=8.2.1 sha=00000000:1 malloc=libc bits=64 build=1f9fcc3d9495a09f")
	runs("Redis 8.2.1", version.Redis82, fakeProgram(t, onPath, "redis-cli", ""))
	t.Setenv(proc.ServerVariable, fakeProgram(t, elsewhere, "old", "Redis server v=6.2.16 sha=00000000:0"))
	runs("Redis 6.2.16", version.Redis62, fakeProgram(t, elsewhere, "redis-cli", ""))

	for program, want := range map[string]string{
		fakeProgram(t, elsewhere, "older", "Redis server v=6.0.20 sha=00000000:0"): "Redis 6.0.20 is too old",
		filepath.Join(elsewhere, "missing"):                                        "REDISLAB_SERVER names no program",
	} {
		t.Setenv(proc.ServerVariable, program)
		if _, err := proc.Redis(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error: %v, want %q", err, want)
		}
	}
}

func TestOurProgramsAreNotRealRedis(t *testing.T) {
	ours, later := t.TempDir(), t.TempDir()
	for _, name := range []string{"redis-server", "valkey-server", "redis-cli"} {
		script := "#!/bin/sh\nexit" + product.Mark{Name: name, Speaks: "7.2"}.String()
		if err := os.WriteFile(filepath.Join(ours, name), []byte(script), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", ours+string(os.PathListSeparator)+later)
	ourServer := filepath.Join(ours, "redis-server")
	refused := func(how string, err error) {
		t.Helper()
		if want := "found only " + ourServer; err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: error = %v, want %q", how, err, want)
		}
	}
	_, err := proc.RedisAt(ourServer)
	refused("by its path", err)
	for _, named := range []string{ourServer, ""} {
		t.Setenv(proc.ServerVariable, named)
		_, err = proc.FindServer()
		refused(proc.ServerVariable+"="+named, err)
	}

	for _, name := range []string{"valkey-server", "redis-server"} {
		want := fakeProgram(t, later, name, "Redis server v=7.0.15 sha=00000000:0")
		if got, err := proc.FindServer(); got != want {
			t.Errorf("FindServer() = %q, %v; want %q", got, err, want)
		}
	}
	b, err := proc.RedisAt(fakeProgram(t, ours, "real-server", "Redis server v=7.0.15 sha=00000000:0"))
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	want := fakeProgram(t, later, "redis-cli", "")
	if got, err := b.Tool("cli"); got != want {
		t.Errorf("Tool(cli) = %q, %v; want %q", got, err, want)
	}
}

func TestDirectivesOfAnOldServer(t *testing.T) {
	b, err := proc.RedisAt(fakeProgram(t, t.TempDir(), "redis-server", "Redis server v=6.2.16 sha=00000000:0"))
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	topology := lab.Single().With(lab.Set("enable-debug-command", "yes"), lab.Set("appendonly", "yes"))
	if _, err := lab.Start(t.Context(), topology, b, lab.Dir(dir)); err == nil {
		t.Fatal("a script has become a node")
	}
	file, err := os.ReadFile(filepath.Join(dir, "node-1", "redis.conf"))
	if text := string(file); !strings.Contains(text, "appendonly") || strings.Contains(text, "enable-debug") || strings.Contains(text, "bind-source") {
		t.Errorf("got %v\n%s\nwant appendonly, and neither enable-debug nor bind-source", err, text)
	}
}

func TestSpeaksOnARealServer(t *testing.T) {
	b := realBackend(t)
	own, other := b.Capabilities().Version, "7.2"
	if own == version.Redis72 {
		other = "7.4"
	}
	if _, err := lab.Start(t.Context(), lab.Single().With(lab.Speaks(other)), b); !errors.Is(err, lab.ErrUnsupported) {
		t.Errorf("error: %v, want %v", err, lab.ErrUnsupported)
	}
	if _, err := version.Parse(own.String()); err != nil {
		t.Skip(err)
	}
	l := lab.Run(t, lab.Sentinel(1, 0, lab.Speaks(own.String())), realBackend(t))
	for _, n := range l.Nodes() {
		if info, err := n.Do(t.Context(), "INFO", "server").Text(); err != nil {
			t.Error(err)
		} else if says, _ := version.Of(info); says != n.Version() {
			t.Errorf("%s says %s, the lab %s; want the same", n.ID(), says, n.Version())
		}
	}
	if _, err := l.AddNode(t.Context(), backend.NodeSpec{ID: "added", Directives: []backend.Directive{lab.Speaks(other)}}); !errors.Is(err, lab.ErrUnsupported) {
		t.Errorf("adding a node: %v, want %v", err, lab.ErrUnsupported)
	}
}
