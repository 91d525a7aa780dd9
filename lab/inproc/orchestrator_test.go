package inproc_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/view"
)

// simulateText runs body in simulated time, on the topology that a text describes.
func simulateText(t *testing.T, text string, body func(t *testing.T, l *lab.Lab)) {
	t.Helper()
	topology, err := lab.ParseTopology(text)
	if err != nil {
		t.Fatal(err)
	}
	inproc.Simulate(t, topology, body)
}

// wantEvents compares the events of a kind, each as its node and one field.
func wantEvents(t *testing.T, l *lab.Lab, kind, field string, want ...string) {
	t.Helper()
	var got []string
	for _, e := range l.Events() {
		if e.Kind == kind {
			got = append(got, strings.TrimSpace(e.Node+" "+e.Fields[field]))
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("%s events = %q, want %q", kind, got, want)
	}
}

func wantState(t *testing.T, l *lab.Lab, id string, want lab.NodeState) {
	t.Helper()
	if got := l.MustNode(id).State(); got != want {
		t.Errorf("%s is %s, want %s", id, got, want)
	}
}

func TestOrchestratorRestartsWithBackOff(t *testing.T) {
	simulateText(t, "single orchestrator=yes restart-delay=1s", func(t *testing.T, l *lab.Lab) {
		mustDo(t, l, "kill node-1", "wait 900ms", "kill node-1", "resume node-1")
		wantState(t, l, "node-1", view.StateKilled)
		mustDo(t, l, "wait 400ms")
		_ = l.MustNode("node-1").Do(t.Context(), "SHUTDOWN") // it has no reply
		mustDo(t, l, "wait 1900ms")
		wantState(t, l, "node-1", view.StateStopped)
		mustDo(t, l, "wait 400ms", "restart node-1", "stop node-1", "wait 1m")
		wantState(t, l, "node-1", view.StateStopped)
		mustDo(t, l, "reset", "kill node-1", "wait 2s")
		wantState(t, l, "node-1", lab.StateUp)
		wantEvents(t, l, view.EventRestartDue, "delay", "node-1 1s", "node-1 2s", "node-1 1s")
	})
}

func TestOrchestratorRetriesAStartThatFails(t *testing.T) {
	simulateText(t, "single orchestrator=yes", func(t *testing.T, l *lab.Lab) {
		dump := filepath.Join(l.MustNode("node-1").Dir(), "dump.rdb")
		if err := os.WriteFile(dump, []byte("damaged"), 0o644); err != nil {
			t.Fatal(err)
		}
		mustDo(t, l, "kill node-1", "wait 7s", "wipe node-1", "wait 8s")
		wantEvents(t, l, view.EventRestartDue, "delay", "node-1 2s", "node-1 4s", "node-1 8s")
		wantState(t, l, "node-1", lab.StateUp)
	})
}

func TestLivenessProbe(t *testing.T) {
	simulateText(t, "one-to-one orchestrator=yes liveness=5s", func(t *testing.T, l *lab.Lab) {
		mustDo(t, l, "isolate node-2", "cut client node-2", "pause node-1", "wait 4s", "resume node-1", "wait 10s")
		wantEvents(t, l, view.EventNotLive, "")
		mustDo(t, l, "pause node-1", "wait 10s")
		wantEvents(t, l, view.EventNotLive, "error", "node-1 no answer")
		wantState(t, l, "node-1", lab.StateUp)
	})
}

func TestLostDiskBringsBackTheFirstConfiguration(t *testing.T) {
	simulateText(t, "sentinel:3,1 down-after-milliseconds=1500 orchestrator=yes restart-delay=5s disk=lost appendonly=yes", func(t *testing.T, l *lab.Lab) {
		wantWrite(t, l.Master(t), "")
		sentinelID := l.MustNode("sentinel-1").Do(t.Context(), "SENTINEL", "MYID").Val()
		mustDo(t, l, "wait 1s", "kill node-1", "wait-failover", "wait-ready", "restart node-1 sentinel-1")
		// The sentinels had made node-1 a replica, and had written that to its file.
		n := l.MustNode("node-1")
		if role, _ := n.Role(t.Context()); role != view.Master || n.Do(t.Context(), "DBSIZE").Val() != int64(0) {
			t.Errorf("node-1 is %s with %v keys, want an empty master", role, n.Do(t.Context(), "DBSIZE").Val())
		}
		if id := l.MustNode("sentinel-1").Do(t.Context(), "SENTINEL", "MYID").Val(); id == sentinelID {
			t.Errorf("the sentinel has kept its ID %v", id)
		}
	})
}

func TestLostDiskMakesAStrangerOfAClusterNode(t *testing.T) {
	simulateText(t, "cluster orchestrator=yes disk=lost", func(t *testing.T, l *lab.Lab) {
		n := l.MustNode("node-1")
		id := n.ClusterID()
		mustDo(t, l, "kill node-1", "wait 5s")
		if got, _ := n.Do(t.Context(), "CLUSTER", "NODES").Text(); strings.Count(got, "\n") != 1 || strings.Contains(got, id) {
			t.Errorf("CLUSTER NODES = %q, want only itself, with another ID than %s", got, id)
		}
	})
}

func TestRolloutReplacesTheMasterLast(t *testing.T) {
	simulateText(t, "sentinel:3,2 down-after-milliseconds=1500 orchestrator=yes restart-delay=4s readiness=synced", func(t *testing.T, l *lab.Lab) {
		wantWrite(t, l.Master(t), "")
		mustDo(t, l, "cut node-1 node-2", "rollout", "wait 20s")
		if err := l.Do(t.Context(), "wait-ready 1s"); err == nil || !strings.Contains(err.Error(), "rolling update finished (node-2 hasn't synced") {
			t.Errorf("wait-ready = %v, want it to say what the update waits for", err)
		}
		l.Settle(t)
		wantEvents(t, l, view.EventStopped, "", "node-2", "node-3", "node-1")
		wantEvents(t, l, view.EventRestartDue, "")
		l.Master(t).Check(t, "k", "1")
	})
}

// A master waits for a lagging replica when it shuts down. A command that comes meanwhile must not stop simulated time.
func TestKillDuringTheStopOfARollout(t *testing.T) {
	simulateText(t, "one-to-one orchestrator=yes", func(t *testing.T, l *lab.Lab) {
		began := time.Now()
		mustDo(t, l, "cut node-1 node-2", "write node-1 100", "rollout node-1", "wait 1s", "restart node-1", "settle")
		if took := time.Since(began); took < 10*time.Second {
			t.Errorf("it took %s, want at least the shutdown-timeout", took)
		}
	})
}

func TestDeploymentCommandsNeedTheirSettings(t *testing.T) {
	simulateText(t, "single", func(t *testing.T, l *lab.Lab) {
		for line, want := range map[string]string{
			"rollout node-9":         "no node",
			"rollout readiness=soon": "synced", "rollout disk=lost": "only the setting readiness",
			"endpoint delay=1s": "add endpoint=master", "cut endpoint node-1": "no node", "endpoint none": "cut client endpoint",
			"endpoint delay=soon": "bad value", "endpoint save=1": "unknown setting", "endpoint replica": "any-master",
		} {
			if err := l.Do(t.Context(), line); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: got %v, want an error with %q", line, err, want)
			}
		}
	})
}

func TestMomentKeepsARolloutAndTheEndpoint(t *testing.T) {
	var moment *lab.Moment
	simulateText(t, "one-to-one orchestrator=yes endpoint=master", func(t *testing.T, l *lab.Lab) {
		mustDo(t, l, "endpoint delay=7s", "rollout", "wait 1s")
		if err := l.Remember(); err != nil {
			t.Fatal(err)
		}
		moment = l.Moment(time.Hour, 2)
	})
	inproc.Simulate(t, lab.Topology{}, func(t *testing.T, l *lab.Lab) {
		wantEvents(t, l, view.EventStopped, "", "node-2", "node-1")
		if got, _ := l.Exec(t.Context(), "endpoint"); !strings.Contains(got, "node-1 (master delay=7s") {
			t.Errorf("the endpoint is %q, want it at node-1 with its changed delay", got)
		}
	}, lab.From(moment))
}

func TestOrchestratorAndEndpointRepeat(t *testing.T) {
	var runs [2][]string
	for i := range runs {
		simulateText(t, "one-to-one orchestrator=yes liveness=2s endpoint=any-master", func(t *testing.T, l *lab.Lab) {
			time.Sleep(time.Until(time.Now().Truncate(time.Second).Add(time.Second))) // the lab may notice a poll later that it is ready
			mustDo(t, l, "load writes 20", "kill *", "wait 3s", "pause node-2", "rollout", "wait 12s")
			for _, e := range l.Events() {
				if !strings.HasPrefix(e.Kind, "repl.") {
					runs[i] = append(runs[i], e.At.String()+e.Node+e.Kind)
				}
			}
		})
		slices.Sort(runs[i]) // events of one instant may come in any order
	}
	if !slices.Equal(runs[0], runs[1]) {
		t.Errorf("two runs differ:\n%s\n%s", runs[0], runs[1])
	}
}
