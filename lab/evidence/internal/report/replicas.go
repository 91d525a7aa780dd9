package report

import (
	"maps"
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/say"
)

// describeReplicas says how many replicas each master has, the fewest first. No rule knows how many there should be,
// so the reader of a pass has to judge that.
func describeReplicas(st *state.State) (text say.Text) {
	masters := st.Masters()
	if slices.ContainsFunc(masters, state.HasAsked) { // a log can't add a master to the replies
		masters = lists.Filter(masters, func(n *state.Node) bool { return state.HasAsked(n) || len(n.Slots) > 0 })
	}
	byCount := map[int][]*state.Node{}
	var unknown []*state.Node
	for _, n := range masters {
		if count, ok := countReplicas(st, n); ok {
			byCount[count] = append(byCount[count], n)
		} else {
			unknown = append(unknown, n)
		}
	}
	for _, count := range slices.Sorted(maps.Keys(byCount)) {
		text = sentence.Join(text, haveReplicas(byCount[count], count))
	}
	deserted := lists.Filter(byCount[0], hasServedSync)
	if len(deserted) > 0 {
		text = sentence.Join(text, say.Textf("A replica or a backup tool synced from %s earlier.",
			"此前有从节点或备份工具从 %s 同步过。", sentence.List(deserted)))
	}
	if len(unknown) > 0 && !isFragment(st) {
		text = sentence.Join(text, say.Textf("Replicas weren't counted for %s: that takes a folder from collect.",
			"没有统计 %s 的从节点：这需要 collect 生成的文件夹。", sentence.List(unknown)))
	}
	return text
}

// countReplicas trusts only replies. A log or a file doesn't show that a replica has been killed.
func countReplicas(st *state.State, master *state.Node) (count int, ok bool) {
	reply := master.Reply()
	if reply.Source != nil && reply.Info["connected_slaves"] != "" {
		return int(reply.Get("connected_slaves")), true
	}
	isWholeList := func(s *state.Source) bool { return s.Kind == state.ReplySource && s.IsUnfiltered }
	running := lists.Filter(st.ReplicasOf(master), func(n *state.Node) bool { return !n.Now().IsGone() })
	return len(running), slices.ContainsFunc(st.Snapshots, isWholeList)
}

func haveReplicas(masters []*state.Node, count int) say.Text {
	replicas := say.Textf("%d replicas", "有 %d 个从节点", count)
	switch count {
	case 0:
		replicas = say.Textf("no replica", "没有从节点")
	case 1:
		replicas.En = "1 replica"
	}
	if len(masters) == 1 {
		return say.Textf("%s has %s.", "%s %s。", masters[0], replicas)
	}
	return say.Textf("%s each have %s.", "%s 都%s。", sentence.List(masters), replicas)
}

func hasServedSync(master *state.Node) bool {
	reply := master.Reply()
	return reply.Source != nil && reply.Get("sync_full")+reply.Get("sync_partial_ok") > 0
}
