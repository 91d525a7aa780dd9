package cli

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"redislab/exercises/documents"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/proc"
	"redislab/lab/view"
	"redislab/node/base/syserr"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/saved/kept"
)

// releasedShard is a master and its replica, as CLUSTER NODES and DBSIZE showed them before the release saved them.
type releasedShard struct {
	master, replica, slots string
	keys                   int
}

// threeShards returns the cluster that redis-cli creates of six nodes, with some number of keys on node-1.
func threeShards(keys int) []releasedShard {
	return []releasedShard{
		{"node-1", "node-5", "0-5460", keys},
		{"node-2", "node-6", "5461-10922", 1},
		{"node-3", "node-4", "10923-16383", 2},
	}
}

// checkShards asks the shards' nodes for their roles, slots and keys.
func checkShards(t *testing.T, l *lab.Lab, shards []releasedShard) {
	t.Helper()
	for _, s := range shards {
		const ownLine = `.*myself,master - \d+ \d+ \d+ connected %s($| \w{40} .*| \[.*)`
		wantReply(t, l, s.master, "cluster nodes", fmt.Sprintf(ownLine, s.slots))
		wantReply(t, l, s.master, "dbsize", fmt.Sprint(s.keys))
		if s.replica != "" {
			wantReply(t, l, s.replica, "role", fmt.Sprintf(`slave \S+ %d .*`, l.MustNode(s.master).Port()))
			wantReply(t, l, s.replica, "dbsize", fmt.Sprint(s.keys))
		}
	}
	checkOwnKeys(t, l, shards[0].master)
}

func releasedHistory(t *testing.T, folder, backend, lessonID string) *kept.History {
	return kept.In(copyReleasedDir(t, releasedRoutes+folder), backend).Of(lessonID)
}

func openCheckpoint(t *testing.T, h *kept.History, c kept.Checkpoint) (*lab.Moment, *kept.Keeper) {
	t.Helper()
	ex, keeper, err := h.Open(h.Lesson, c.Start())
	if err != nil || ex.From == nil {
		t.Fatalf("the checkpoint %q has no nodes: %v", c.ID, err)
	}
	return ex.From, keeper
}

// simulateFrom starts saved nodes on a simulated network, where their ports are free.
func simulateFrom(t *testing.T, m *lab.Moment, body func(*testing.T, *lab.Lab)) {
	inproc.Bubble(t, func(t *testing.T) {
		l, err := lab.Start(t.Context(), m.Topology(), inproc.Sim(), lab.From(m))
		if err != nil {
			t.Fatal(err)
		}
		defer closeLab(t, l)
		body(t, l)
	})
}

func TestReleasedClusterCheckpointsOpen(t *testing.T) {
	failedOver := threeShards(6)
	failedOver[0].master, failedOver[0].replica = "node-5", ""
	for _, c := range []struct {
		folder, lessonID string
		shards           []releasedShard
	}{
		{"1-cluster", documents.ClusterID, threeShards(6)},
		{"1-inside-a-cluster", documents.ClusterID, failedOver},
		{"2-grown-cluster", documents.ResizeID, []releasedShard{
			{"node-1", "node-5", "1000-5460", 817},
			{"node-2", "node-6", "5461-10922", 1008},
			{"node-3", "node-4", "10923-16383", 995},
			{"node-7", "node-8", "0-999", 189},
		}},
	} {
		t.Run(c.folder, func(t *testing.T) {
			h := releasedHistory(t, c.folder, "inproc", c.lessonID)
			m, _ := openCheckpoint(t, h, h.Current())
			simulateFrom(t, m, func(t *testing.T, l *lab.Lab) { checkShards(t, l, c.shards) })
		})
	}
}

// A checkpoint's name has its step, so renaming a step or a lesson could hide it.
func TestReleasedCheckpointsAreAllOffered(t *testing.T) {
	for folder, want := range map[string]int{"1-cluster": 12, "1-inside-a-cluster": 4, "3-promotion": 26} {
		t.Run(folder, func(t *testing.T) { checkAllOffered(t, releasedRoutes+folder, want) })
	}
}

// checkAllOffered counts and opens the checkpoints of a state folder.
func checkAllOffered(t *testing.T, folder string, want int) {
	t.Helper()
	got := 0
	for _, h := range kept.In(copyReleasedDir(t, folder), "inproc").All() {
		for _, c := range h.List() {
			got++
			if m, _ := openCheckpoint(t, h, c); testset.All.Runs() {
				simulateFrom(t, m, func(*testing.T, *lab.Lab) {})
			}
		}
	}
	if got != want {
		t.Errorf("%d checkpoints, want %d", got, want)
	}
}

// The learner added their keys before the step tags. In the next step, they set the key undone, and went back.
func TestReleasedCheckpointsLeadBack(t *testing.T) {
	h := releasedHistory(t, "1-cluster", "inproc", documents.ClusterID)
	_, keeper := openCheckpoint(t, h, h.Current())

	undone, _ := openCheckpoint(t, h, keeper.Undo())
	simulateFrom(t, undone, func(t *testing.T, l *lab.Lab) { wantReply(t, l, "node-1", "-c get undone", "yes") })

	tags := h.Current().Step - 1
	ancestor, _ := openCheckpoint(t, h, keeper.StepStarts(tags)[tags].From)
	simulateFrom(t, ancestor, func(t *testing.T, l *lab.Lab) { checkShards(t, l, threeShards(4)) })
}

// This learner began at section 4.1 with --backend proc --ports 11731, which no lab takes as free ports.
func TestReleasedCheckpointOfProcessesOpens(t *testing.T) {
	testset.All.Only(t)
	testset.NeedAddress(t, "127.0.1.1")
	h := releasedHistory(t, "1-cluster-on-proc", "proc", documents.ClusterID)
	m, _ := openCheckpoint(t, h, h.Current())
	program := filepath.Join(t.TempDir(), nodeProgramName)
	build := exec.CommandContext(t.Context(), "go", "build", "-o", program, "redislab/node/cmd/redislab-node")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("building the node: %v\n%s", err, out)
	}
	b, err := proc.NodeAt(program)
	if err != nil {
		t.Fatal(err)
	}
	l, err := lab.Start(t.Context(), m.Topology(), b, lab.From(m))
	if syserr.Is(err, syscall.EADDRINUSE) {
		t.Skipf("saved nodes can't move to other ports: %v", err)
	}
	if err != nil {
		t.Fatal(err)
	}
	defer closeLab(t, l)
	if err := l.WaitReady(t.Context()); err != nil {
		t.Fatal(err)
	}
	checkShards(t, l, threeShards(6))
}

// A Go program got this file from Lab.Checkpoint, while a slot was moving and a link was cut.
func TestReleasedLabCheckpointOpens(t *testing.T) {
	m, err := lab.ReadCheckpoint([]byte(textOf(t, "testdata/released/checkpoint-e507c643.json")))
	if err != nil {
		t.Fatal(err)
	}
	simulateFrom(t, m, func(t *testing.T, l *lab.Lab) {
		checkShards(t, l, threeShards(4))
		wantReply(t, l, "node-1", "cluster nodes", `.* \[100->-482806b0\w+\].*`)
		wantReply(t, l, "node-2", "cluster nodes", `.* \[100-<-4148e4aa\w+\].*`)
		wantReply(t, l, "node-1", "config get maxmemory-policy", "maxmemory-policy allkeys-lfu")
		wantReply(t, l, "node-1", "acl users", "ann default")
		if got, want := l.Faults(), []view.Fault{{Kind: "cut", From: "node-5", To: "node-6"}}; !slices.Equal(got, want) {
			t.Errorf("faults = %v, want %v", got, want)
		}
	})
}

func closeLab(t *testing.T, l *lab.Lab) {
	if err := l.Close(); err != nil {
		t.Error(err)
	}
}
