package commands_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/view"
)

func mustExec(t *testing.T, l *lab.Lab, lines ...string) (answer string) {
	t.Helper()
	for _, line := range lines {
		var err error
		if answer, err = l.Exec(t.Context(), line); err != nil {
			t.Fatalf("%s: %v", line, err)
		}
	}
	return answer
}

func TestWaitFailoverFollowsEachFailover(t *testing.T) {
	for _, topology := range []lab.Topology{lab.Sentinel(3, 2), lab.Cluster(3, 1)} {
		inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
			for range 2 {
				if _, err := l.Exec(t.Context(), "wait-failover 3s"); !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), "still") {
					t.Errorf("%s: wait-failover without a fault = %v, want a timeout with its reason", topology.Name, err)
				}
				old := mustExec(t, l, "find master-of k")
				next := mustExec(t, l, "kill "+old, "wait-failover")
				if found := mustExec(t, l, "find master-of k"); next == old || next != found {
					t.Errorf("%s: after %s died, wait-failover = %s and find = %s; want the same new master", topology.Name, old, next, found)
				}
				if mustExec(t, l, "settle"); l.MustNode(old).State() != view.StateUp {
					t.Errorf("%s: %s is %s after settle, want up", topology.Name, old, l.MustNode(old).State())
				}
			}
		})
	}
}

func TestWaitFailoverIgnoresARemovedNode(t *testing.T) {
	inproc.Simulate(t, lab.Cluster(3, 1), func(t *testing.T, l *lab.Lab) {
		if next := mustExec(t, l, "del-node node-6", "kill node-1", "wait-failover 1m"); next != "node-5" {
			t.Errorf("wait-failover = %s, want node-5", next)
		}
	})
}

func TestSettleInAScenarioDoesNotWaitForItself(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		s, err := lab.ParseScenario("topology single\n1s kill node-1\n2s settle\n3s @node-1 SET after settle")
		if err != nil {
			t.Fatal(err)
		}
		l.Meanwhile(func(ctx context.Context) error { return s.Play(ctx, l) })
		l.Settle(t)
		l.Master(t).Check(t, "after", "settle")
	})
}

func TestResetEndsLoadsAndAdvance(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(3, 2), func(t *testing.T, l *lab.Lab) {
		mustExec(t, l, "load writes 10", "advance 24h", "wait 1s", "kill master", "wait-failover", "reset", "wait 5s")
		now := l.Master(t).Client().Time(t.Context()).Val()
		if ahead, written := now.Sub(l.Clock().Now()), l.Ledger().Report().Written; ahead.Abs().Milliseconds() > 1 || written > 0 || len(l.Master(t).Keys()) > 0 {
			t.Errorf("TIME is %s ahead, the ledger has %d writes, the keys are %v; want none of that", ahead, written, l.Master(t).Keys())
		}
		if _, err := l.Exec(t.Context(), "wait-failover 3s"); err == nil {
			t.Error("wait-failover took the reset for a failover, want a timeout")
		}
	})
}

func TestResetKeepsTheUsersFolder(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		l.Master(t).Do(t.Context(), "SET", "k", "v")
		if err := l.Do(t.Context(), "reset"); err == nil {
			t.Error("reset = nil, want a refusal")
		}
		l.Master(t).Check(t, "k", "v")
	}, lab.Dir(t.TempDir()))
}
