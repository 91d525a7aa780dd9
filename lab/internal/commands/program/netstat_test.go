package program_test

import (
	"os"
	"testing"

	"redislab/lab/internal/commands/cmdline"
	"redislab/lab/internal/commands/program"
	"redislab/lab/internal/tests/testkit"
)

type nodeWithPID struct {
	program.Node
	pid int
}

func (n nodeWithPID) PID() int { return n.pid }

func (l *fakeLab) BusAddr(id string) string {
	return map[string]string{"node-1": "127.0.0.1:21", "node-2": "127.0.0.1:22"}[id]
}

func TestNetstat(t *testing.T) {
	shell, l := newShell(t)
	const notRunning = 0
	for i, pid := range []int{os.Getpid(), notRunning, 99999999} {
		l.nodes[i] = nodeWithPID{l.nodes[i], pid}
	}
	const rows = `tcp    127.0.0.1:11   LISTEN  -/redis-server           node-1
tcp    127.0.0.1:21   LISTEN  -/redis-server           node-1 (bus)
tcp    127.0.0.1:13   LISTEN  99999999/redis-sentinel  s`
	const refusal = "error: netstat lists only…"
	for line, want := range map[string]string{
		"$ netstat -anop | grep redis": rows,
		"netstat -tlnp | grep redis":   rows,
		"netstat -tunl -p":             "Proto  Local Address  State   PID/Program name         Node\n" + rows,
		"netstat -an | grep :12":       "error: netstat: exit status 1: ",
		"netstat":                      refusal,
		"netstat -ulnp":                refusal,
		"netstat -rn":                  refusal,
	} {
		calls, err := cmdline.Parse(line)
		testkit.Must(t, err)
		got, err := shell.Run(t.Context(), calls, program.Terminal{Home: l.nodes[0]})
		if err != nil {
			got = "error: " + err.Error()
		}
		testkit.Match(t, line, got, want)
	}
}
