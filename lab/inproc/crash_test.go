package inproc_test

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/inproc"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// panickingBackend is a backend with a node that has a bug: once armed, the node panics when it reports an event or looks up how to answer a
// command.
type panickingBackend struct {
	*inproc.Backend
	armed                *atomic.Bool
	node, event, command string
}

func (f panickingBackend) Launch(ctx context.Context, s backend.LaunchSpec) (backend.Instance, error) {
	if s.ID != f.node {
		return f.Backend.Launch(ctx, s)
	}
	observe, answer := s.Observe, s.Answer
	s.Observe = func(o view.Observation) {
		if o.Kind == f.event && f.armed.CompareAndSwap(true, false) {
			panic("planted at " + o.Kind)
		}
		observe(o)
	}
	s.Answer = func(client, command string, hasKey func(string) bool) lab.Answer {
		if command == f.command && f.armed.CompareAndSwap(true, false) {
			panic("planted in " + command)
		}
		return answer(client, command, hasKey)
	}
	return f.Backend.Launch(ctx, s)
}

// crashCases are bugs of a node, with the texts that the report of its crash must have.
var crashCases = map[string]struct {
	node, event, command string   // as in faulty
	commands             string   // at node-1, by one client
	report               []string // has these
}{
	"in a handler":     {"node-1", "", "append", "APPEND k v", []string{"planted in append", "While carrying out: append", "node.ready"}},
	"by a command":     {"node-1", "", "", "DEBUG PANIC", []string{"DEBUG PANIC called", "While carrying out: DEBUG PANIC", "debugcmd.go"}},
	"in a transaction": {"node-1", "", "", "MULTI;SET k v;DEBUG SEGFAULT;EXEC", []string{"invalid memory address", "While carrying out: DEBUG SEGFAULT"}},
	"in a snapshot":    {"node-1", event.SaveEnd, "", "BGSAVE", []string{"planted at save.end", " bgsave (client ", "OnSaveEnded", "save.begin"}},
	"in a link":        {"node-2", event.LinkUp, "", "CLIENT KILL TYPE replica", []string{"planted at repl.link-up", "masterLink", "repl.psync-sent"}},
}

// A panic ends only its node and fails the test that owns it, unless DEBUG asked for the crash. The process, other labs and the other
// nodes of this lab go on, and the node can start again from its files.
func TestPanicEndsOneNode(t *testing.T) {
	bystander := inproc.Run(t, lab.Single())
	for name, f := range crashCases {
		t.Run(name, func(t *testing.T) {
			owner, backend := &fakeTest{TB: t}, panickingBackend{inproc.New(), new(atomic.Bool), f.node, f.event, f.command}
			l := lab.Run(owner, lab.OneToOne().With(lab.Set("enable-debug-command", "yes")), backend)
			first, crashed := l.MustNode("node-1"), l.MustNode(f.node)
			if err := errors.Join(first.Do(t.Context(), "SET", "kept", 1).Err(), l.WaitReady(t.Context()), crashed.Do(t.Context(), "SAVE").Err()); err != nil {
				t.Fatal(err)
			}
			backend.armed.Store(true)
			triggerCrash(t, l, crashed, f.commands)
			for _, n := range append(l.Nodes(), bystander.Nodes()...) {
				if err := n.Do(t.Context(), "PING").Err(); err != nil && n != crashed {
					t.Errorf("%s does not answer any more: %v, want no error", n.ID(), err)
				}
			}
			if err := crashed.Restart(t.Context()); err != nil {
				t.Error(err)
			}
			if got := crashed.Client().Get(t.Context(), "kept").Val(); got != "1" {
				t.Errorf("it starts again with %q, want %q", got, "1")
			}
			report := crashReport(l)
			for _, want := range f.report {
				if !strings.Contains(report, want) {
					t.Errorf("the report lacks %q:\n%s", want, report)
				}
			}
			wanted := strings.Contains(f.commands, "DEBUG")
			if told := owner.runCleanups(); owner.failed == wanted || !wanted && !strings.Contains(told, f.node+" crashed: "+report) {
				t.Errorf("the test that owns the node: failed %t, with\n%s\nwant failed %t, and the report unless the crash was requested", owner.failed, told, !wanted)
			}
		})
	}
}

// crashReport returns the report of a crash from the lab's events.
func crashReport(l *lab.Lab) (report string) {
	for _, e := range l.Events() {
		if e.Kind == event.Crashed {
			report = e.Fields["report"]
		}
	}
	return report
}

// triggerCrash makes a client of node-1 send commands, and returns when the node n has ended by itself. The client must lose its connection only
// if n is node-1.
func triggerCrash(t *testing.T, l *lab.Lab, n *lab.Node, commands string) {
	t.Helper()
	events, cancel := l.Parts().Fleet.Subscribe()
	defer cancel()
	client := l.MustNode("node-1").Client().Conn()
	defer client.Close()
	for command := range strings.SplitSeq(commands, ";") {
		_ = client.Process(t.Context(), redis.NewCmd(t.Context(), commandArgs(command)...)) // the last one may have no answer
	}
	for e := range events {
		if e.Kind == view.EventExited && e.Node == n.ID() {
			break
		}
	}
	if err := client.Ping(t.Context()).Err(); (err == nil) != (n.ID() != "node-1") {
		t.Errorf("the client's connection: %v, want an error from node-1 only", err)
	}
}

func commandArgs(command string) (list []any) {
	for _, w := range strings.Fields(command) {
		list = append(list, w)
	}
	return list
}
