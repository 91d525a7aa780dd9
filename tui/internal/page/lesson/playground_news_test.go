package lesson_test

import (
	"strings"
	"testing"

	"redislab/exercises/kit"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
)

func (r *resizer) enter(line string) {
	r.press(line, "enter")
	r.look(1)
}

func (r *resizer) wantNoKillOffer() {
	r.t.Helper()
	if c, _ := r.m.Suggestion(); strings.HasPrefix(c.Line, "kill") {
		r.t.Errorf("tab offers %q, want no kill", c.Line)
	}
}

func TestALargePlaygroundFollowsItsNodes(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		r := newResizer(t, "sentinel")
		r.common.SetSize(120, 40)
		r.m.SetSize()
		r.wantText("Three sentinels, a master, two replicas", "kill master")
		r.enter("@lab kill node-1")
		r.wantNoKillOffer()
		r.look(12)
		master := r.session.Lab().Master(t).ID()
		r.wantText("Latest events", "node-1 killed", "node-1 declared down", master+" promoted", " writes resume")
		if n := strings.Count(r.m.View(), "declared down"); n != 1 {
			t.Errorf("the panel says %d times that node-1 is down, want once:\n%s", n, r.m.View())
		}
		r.enter("@lab remove-node node-1")
		r.wantText("Sentinels: 3, masters: 1, replicas: 1")
		r.common.SetLang(kit.Zh)
		r.m.SetLang()
		r.wantText("3 个哨兵、1 主 1 从", master+" 已提升为主节点")
	})
}

func TestAClusterPlaygroundFollowsItsNodes(t *testing.T) {
	testset.All.Only(t)
	inproc.Bubble(t, func(t *testing.T) {
		r := newResizer(t, "cluster")
		r.common.SetSize(120, 40)
		r.m.SetSize()
		r.wantText("kill node-1")
		r.enter("@lab stop node-1")
		r.wantNoKillOffer()
		r.look(12)
		r.wantText("node-1 declared down", " promoted", "node-1's shard: writes resume")
		r.enter("@lab remove-node node-1")
		r.wantNoKillOffer()
		r.wantText("A cluster of 5 nodes")
		r.press("/r", "2")
		r.look(1)
		r.wantText("A cluster of six nodes")
	})
}
