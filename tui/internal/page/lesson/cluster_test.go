package lesson_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/view"
	"redislab/tui/internal/lesson/console"
	"redislab/tui/internal/page/lesson/fake"
	"redislab/tui/internal/testkit/golden"
)

func clusterExercise() kit.Exercise {
	check := kit.Check{Name: kit.T("node-5 has the slots of node-1", "node-5 拥有 node-1 的槽"), Probe: func(context.Context, *kit.Run) (string, error) { return "", nil }}
	return kit.Exercise{
		ID: "clusterwork/failover", Chapter: "clusterwork", Title: kit.T("A master of a cluster dies", "集群的主节点宕机"),
		Topology: func() lab.Topology { return lab.Cluster(3, 1).WithPorts(7001) },
		Steps: []kit.Step{{
			Name: "kill", Title: kit.T("Kill a master", "杀死一个主节点"),
			Commands: []kit.Cmd{{Node: kit.LabNode, Line: "kill node-1"}}, Checks: []kit.Check{check},
		}},
	}
}

// deadMasterView returns a view in which the news of a dead master is spreading.
func deadMasterView() view.View {
	v := golden.ClusterView()
	v.Nodes[0].State, v.Nodes[0].Cluster = view.StateKilled, nil
	for i, h := range []view.Health{view.HealthPFail, view.HealthFail, view.HealthOK, view.HealthPFail, view.HealthOK} {
		v.Nodes[i+1].Cluster.Members[0].Health = h
	}
	return v
}

func newClusterDriver(t *testing.T, lang kit.Lang, w, h int, v view.View) *driver {
	t.Helper()
	return newDriverOf(t, clusterExercise(), kit.Watch, lang, w, h, func(s *fake.Session) { s.LabView = v })
}

// The screens of a cluster lesson, at both sizes.
func TestClusterScreens(t *testing.T) {
	for _, size := range sizes {
		for _, c := range []struct {
			name string
			lang kit.Lang
			view view.View
			keys []string
		}{
			{"cluster-beliefs", kit.En, deadMasterView(), []string{"/b"}},
			{"cluster-faults-class", kit.En, golden.ClusterView(), []string{"/f", "c", "1"}},
			{"cluster-slots", kit.En, golden.ClusterView(), []string{"/z"}},
			{"zh-cluster-beliefs", kit.Zh, deadMasterView(), []string{"/b"}},
		} {
			t.Run(fmt.Sprintf("%s-%dx%d", c.name, size[0], size[1]), func(t *testing.T) {
				t.Parallel()
				newClusterDriver(t, c.lang, size[0], size[1], c.view).start().press(c.keys...).compareScreen(c.name)
			})
		}
	}
}

// The keys switch between the views of the panel.
func TestBeliefsKey(t *testing.T) {
	d := newClusterDriver(t, kit.En, 80, 24, deadMasterView()).start()
	d.press("/").wantText("b cluster: who believes what")
	d.press("b").wantText("─ Who believes what", "esc close")
	d.press("/v").wantText("─ Failovers 0", "esc close")
	d.press("/b", "/b").wantText("1. Kill a master")
	newDriver(t, kit.Watch, kit.En, 80, 24).start().press("1", "/b").wantText("This lesson has no cluster")
}

// The console only follows a redirection when asked to. The topology shows the redirection in
// either case.
func TestRedirectsOfTheConsole(t *testing.T) {
	d := newClusterDriver(t, kit.En, 80, 24, golden.ClusterView())
	replies := []string{"-MOVED 12182 127.0.0.1:7003\r\n", "-ASK 12182 127.0.0.1:7002\r\n", "+OK\r\n", "$3\r\nbar\r\n"}
	d.s.Reply = func(string) string {
		reply := replies[0]
		replies = replies[1:]
		return reply
	}
	d.start().press("enter")
	d.press("GET foo", "enter").wantText("(error) MOVED 12182 127.0.0.1:7003", "MOVED  12182 127.0.0.1:7001: the slot is on 127.0.0.1:7003")
	d.wantText("To follow them, type redis-cli -c")
	d.press("redis-cli -c", "enter", "GET foo", "enter")
	d.wantText("-> Redirected to slot [12182] located at 127.0.0.1:7002", `"bar"`, "node-2> ",
		"ASK    12182 127.0.0.1:7001: try 127.0.0.1:7002")
}

// A reply may arrive after the learner has left or restarted the lesson.
func TestLateRedirect(t *testing.T) {
	d := newClusterDriver(t, kit.En, 80, 24, golden.ClusterView())
	d.m.Update(console.DoneMsg{Target: "node-1", Redirect: &view.Redirect{Slot: 1, To: "127.0.0.1:7003"}})
	d.start().wantText("step 1/1")
}

// The topology also shows redirections of lines that the lab types.
func TestRedirectsOfTheLab(t *testing.T) {
	d := newClusterDriver(t, kit.En, 80, 24, golden.ClusterView())
	d.s.LabLineReply = "(error) MOVED 12182 127.0.0.1:7003"
	d.start().press("/s", "s").wantText("MOVED  12182 lab: the slot is on 127.0.0.1:7003")
}

// In a cluster, a fault can affect the bus alone, either between two nodes or around one node.
func TestClusterFaultMenus(t *testing.T) {
	for keys, want := range map[string]string{
		"c 1 1":   "line cut node-1 node-5",
		"c 1 2":   "line cut node-1 node-5 replication",
		"c 1 3":   "line cut node-1 node-5 bus",
		"c 4 3":   "line cut * node-1 bus",
		"c 4 4":   "line cut client node-1",
		"o 2 3":   "line cut-one-way node-5 node-1 bus",
		"d 1 3 3": "line delay node-1 node-5 1s bus",
		"x 1 1 3": "line drop node-1 node-5 0.1 bus",
		"i 1 3":   "line isolate node-1 bus",
		"i 1 4":   "line cut client node-1",
		"g 1 5 x": "line partition node-1,node-5 node-2,node-3,node-4,node-6",
	} {
		d := newClusterDriver(t, kit.En, 80, 24, golden.ClusterView()).start().press("/f")
		d.press(strings.Fields(keys)...)
		calls := d.s.Calls()
		if got := calls[len(calls)-1]; got != want {
			t.Errorf("%s: %q, want %q", keys, got, want)
		}
	}
}
