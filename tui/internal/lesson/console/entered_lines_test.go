package console

import (
	"slices"
	"strings"
	"testing"

	"redislab/exercises/kit"
)

func TestResolve(t *testing.T) {
	m := testModel(nil)
	m.targets[1].Role = "replica"
	m.Know([]string{"get", "wait"}, nil)
	get, kill := kit.At("node-2", "GET k"), kit.AtLab("kill node-2")
	for line, want := range map[string]kit.Cmd{
		`GET  "k" | grep v`:         kit.At("node-1", "GET k"),
		"@node-2 GET k":             get,
		"@replica GET k":            get,
		"node-2> GET k":             get,
		"127.0.0.1:7002> GET k":     get,
		"$ redis-cli -p 7002 GET k": get,
		"@lab kill node-2":          kill,
		"kill node-2":               kill,
		"start node-2":              kit.AtLab("redis-server node-2/redis.conf"),
		"Kill node-2":               kill,
		"kill nobody":               kit.At("node-1", "kill nobody"),
		"wait 1s":                   kit.At("node-1", "wait 1s"), // Redis has this command too
		"redis-server --version":    kit.AtLab("redis-server --version"),
		`GET "k`:                    kit.At("node-1", `GET "k`),
		"@nobody GET k":             {Line: "@nobody GET k"},
	} {
		if got := m.Resolve(line); got != want {
			t.Errorf("Resolve(%q) = %+v, want %+v", line, got, want)
		}
	}
}

func TestGateHoldsALineAndAllLaterOnes(t *testing.T) {
	m := testModel(fakeNode{})
	defer m.Close()
	isOpen := false
	m.SetGate(func(c kit.Cmd) bool { return isOpen || c != kit.AtLab("kill node-2") })
	for _, line := range []string{"GET a", "@lab kill node-2", "GET b"} {
		m = submitLine(t, m, line)
	}
	held := []string{"@lab kill node-2", "GET b"}
	if m.Send() != nil || !slices.Equal(m.Waiting(), held) {
		t.Fatalf("waiting = %q, want %q", m.Waiting(), held)
	}
	isOpen = true
	for cmd := m.Send("GET c"); cmd != nil; {
		m, cmd = m.Update(cmd())
	}
	want := []string{"GET a", "kill node-2", "GET b", "GET c"}
	if got := echoedCommands(m); !slices.Equal(got, want) {
		t.Errorf("ran %q, want %q", got, want)
	}
}

func TestShellLinesWithOtherBracesAreRefused(t *testing.T) {
	for line, isRefused := range map[string]bool{
		"redis-cli -p 7001 del {a,b}":      true,
		"@lab cat node-{1,2}/redis.conf":   true,
		"$ redis-cli del key:{1..100000}":  true,
		"redis-cli -p 7001 del '{a,b}'":    false,
		"redis-cli -p 7001 del 70{01..03}": false,
		"DEL {a,b}":                        false,
	} {
		m := submitLine(t, testModel(fakeNode{}), line)
		if out := strings.Join(m.outputLines(), "\n"); strings.Contains(out, "as bash does") != isRefused {
			t.Errorf("%s: refused = %t, want %t:\n%s", line, !isRefused, isRefused, out)
		}
		m.Close()
	}
}
