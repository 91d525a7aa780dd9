package rules

import (
	"slices"

	"redislab/lab/evidence/internal/health"
	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Writes says whether writes work. The worst finding must come first.
func (j Judgement) Writes(st *state.State, symptoms []health.Symptom) say.Text {
	now := WithTense(j.Findings, Now)
	if f, ok := WithEffect(now, StopsWrites); ok {
		return say.Textf("They fail, as last seen (%s).", "就最后的情况看，写入失败（%s）。", f.Where())
	} else if f, ok := WithEffect(now, FailsWrites); ok {
		return say.Textf("Some clients fail now (%s).", "现在有客户端正在失败（%s）。", f.Where())
	} else if i := slices.IndexFunc(symptoms, health.Symptom.FailsWrites); i >= 0 && st.IsCollected() {
		return say.Textf("Some or all fail. %s", "部分或全部写入会失败。%s", symptoms[i].Text)
	} else if f, ok := WithEffect(WithTense(j.Findings, Now, Latent), FailedWrites); ok {
		return say.Textf("Some commands failed (%s). Whether they still do is unknown.", "有命令失败（%s），现在是否仍然如此未知。", f.Where())
	}
	masters := st.Masters()
	areCollected := len(masters) > 0 &&
		!slices.ContainsFunc(masters, func(n *state.Node) bool { return n.Now().Reply == nil || !n.Now().Reply.IsCollected })
	isIdle := func(n *state.Node) bool {
		written, _ := n.Now().Reply.Growth((*state.Source).Writes)
		return written <= 0
	}
	mayConcernMaster := func(f Finding) bool { return len(f.Nodes) == 0 || f.Nodes[0].Role != view.Replica }
	switch {
	case areCollected && !slices.ContainsFunc(masters, isIdle):
		return say.Textf("They work: writes succeeded while collect watched.", "写入正常：collect 采样期间有写入成功。")
	case areCollected && !slices.ContainsFunc(WithTense(OpenAmong(j.Unknowns), Now), mayConcernMaster):
		return say.Textf("The replies show nothing that refuses them. No write was tried.", "回复里没有会拒绝写入的情况，但没有实际尝试写入。")
	case !st.IsCollected() && len(st.Failovers) > 0 && st.Failovers[len(st.Failovers)-1].Outcome == state.Replaced:
		return say.Textf("A new master took over. Whether clients found it is unknown.", "新的主节点已接替，客户端是否找到了它未知。")
	}
	return say.Textf("Unknown: the evidence doesn't show it.", "未知：材料里看不出来。")
}

// Master says who the masters are.
func (j Judgement) Master(st *state.State) say.Text {
	masters := st.Masters()
	switch {
	case found(kinds.NoMaster)(j.Findings):
		return say.Textf("None.", "没有。")
	case len(masters) == 0:
		return say.Textf("Unknown.", "未知。")
	}
	return DescribeMasters(masters)
}

// DescribeMasters names some masters, and says which of them are down.
func DescribeMasters(masters []*state.Node) say.Text {
	var names []say.Text
	for _, n := range masters {
		name := say.Text{En: n.String(), Zh: n.String()}
		if n.IsAnonymous() {
			name = say.Textf("a server whose address isn't in the evidence", "材料里没有给出地址的服务器")
		}
		if n.Now().IsGone() {
			name = say.Textf("%s (reported down)", "%s（被报告为下线）", name)
		}
		names = append(names, name)
	}
	return sentence.List(slices.Compact(names))
}
