package program_test

import (
	"strings"
	"testing"

	"redislab/lab/internal/commands/program"
)

type processNode struct {
	program.Node
	id  string
	pid int
}

func (n processNode) ID() string { return n.id }
func (n processNode) PID() int   { return n.pid }

type processHost struct{ program.Host }

func (processHost) Nodes() []program.Node {
	return []program.Node{processNode{nil, "down", 0}, processNode{nil, "a", 2464}, processNode{nil, "b", 2465}, processNode{nil, "c", 9}, processNode{nil, "7", 9}}
}

func TestResolveKill(t *testing.T) {
	for line, want := range map[string]string{
		"kill 2464": "stop a", "kill -9 2464 2465": "kill a b", "kill -s SIGKILL 2465": "kill b", "kill -STOP 2464": "pause a",
		"kill a": "kill a", "kill 7": "kill 7", "heal": "heal",
		"kill 1":         "no node has the process ID 1. Name the node instead: @lab kill NODE",
		"kill 0":         "no node has the process ID 0",
		"kill 2464 1":    "no node has the process ID 1",
		"kill 9":         "several nodes share the process 9",
		"kill -HUP 2464": "kill takes -TERM",
	} {
		got, err := program.NewShell(processHost{}, "").ResolveKill(line)
		if err == nil && got != want || err != nil && !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%s = %q, %v; want %q", line, got, err, want)
		}
	}
}
