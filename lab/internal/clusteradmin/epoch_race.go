package clusteradmin

import (
	"context"
	"slices"

	"redislab/lab/internal/goredis"
	"redislab/lab/say"
	"redislab/lab/view"
)

// The source of a move claims the slots in every packet until it gets SETSLOT NODE. If such a packet has a higher config epoch than the
// target, the target gives the slots back and deletes their keys. Each of the two then names the other as the owner, and gossip never
// corrects that.

// opinion is what a node says about its cluster.
type opinion struct {
	*view.ClusterView
	me view.Member
}

// askOpinion returns an empty opinion while the node loads, as a source does that has become a replica after losing its last slot.
func askOpinion(ctx context.Context, n Node) (opinion, error) {
	p := n.Client().Pipeline()
	info, nodes := p.ClusterInfo(ctx), p.ClusterNodes(ctx)
	if _, err := p.Exec(ctx); err != nil && goredis.ErrorKind(err) != "LOADING" {
		return opinion{}, nodeError(n, err)
	}
	o := opinion{ClusterView: view.ParseCluster(info.Val(), nodes.Val())}
	o.me = o.member(n)
	return o, nil
}

func (o opinion) member(n Node) view.Member {
	if i := slices.IndexFunc(o.Members, func(m view.Member) bool { return m.ID == n.ClusterID() }); i >= 0 {
		return o.Members[i]
	}
	return view.Member{}
}

// askBoth asks the source first, so that the target's answer is the newer one.
func (m Migration) askBoth(ctx context.Context) (source, target opinion, err error) {
	if source, err = askOpinion(ctx, m.From); err == nil {
		target, err = askOpinion(ctx, m.To)
	}
	return source, target, err
}

// EpochRisks returns why the source could outrank the target after AssignSlotsToTarget. Gossip ends these risks.
func (m Migration) EpochRisks(ctx context.Context) ([]say.Text, error) {
	source, target, err := m.askBoth(ctx)
	if err != nil || source.me.Role != view.Master {
		return nil, err
	}
	if target.Epoch < source.me.Epoch {
		return m.targetIsBehind(source), nil
	}
	for _, o := range slices.Concat(source.Members, target.Members) {
		// In a collision, the master with the lower ID takes a new epoch.
		if o.Role == view.Master && o.Health == view.HealthOK && o.Epoch == source.me.Epoch && source.me.ID < o.ID {
			return []say.Text{say.Textf("%s still shares config epoch %d with %s", "%s 的配置纪元 %d 仍与 %s 相同", m.From.ID(), o.Epoch, o.Addr)}, nil
		}
	}
	return nil, nil
}

func (m Migration) targetIsBehind(source opinion) []say.Text {
	return []say.Text{say.Textf("%s hasn't caught up with %s, whose config epoch is %d", "%s 还没有跟上 %s 的配置纪元 %d", m.To.ID(), m.From.ID(), source.me.Epoch)}
}

// Confirm checks that the target has the slots, and that no packet under way can take them back. Call it after the source got SETSLOT NODE,
// and again while it returns something to wait for. If the slots went back to the source, it assigns them again and returns an error.
func (m Migration) Confirm(ctx context.Context) ([]say.Text, error) {
	source, target, err := m.askBoth(ctx)
	if err != nil {
		return nil, err
	}
	if source.me.Role == view.Master && target.me.Role == view.Master && target.me.Epoch < source.me.Epoch {
		return m.targetIsBehind(source), Pipeline(ctx, m.To, []any{"CLUSTER", "BUMPEPOCH"})
	}
	lost := slices.DeleteFunc(slices.Clone(m.Slots), func(s int) bool { return hasSlot(target.me, s) })
	if len(lost) == 0 {
		return nil, nil
	}
	m.Slots = slices.DeleteFunc(slices.Clone(lost), func(s int) bool { return !hasSlot(target.member(m.From), s) })
	if m.SetSlots(ctx, m.To, "NODE", m.To.ClusterID()) == nil && len(m.Slots) == len(lost) {
		return nil, say.Errorf("%s lost slots %v to a higher config epoch; it has them again, but without their keys",
			"%s 的槽 %v 被更高的配置纪元夺走；槽已重新分配给它，但其中的键已丢失", m.To.ID(), SlotRanges(lost))
	}
	return nil, say.Errorf("%s doesn't have slots %v after the move; their keys may be lost", "迁移后 %s 并不拥有槽 %v；其中的键可能已丢失", m.To.ID(), SlotRanges(lost))
}

func hasSlot(m view.Member, s int) bool {
	return slices.ContainsFunc(m.Slots, func(r view.Slots) bool { return r.First <= s && s <= r.Last })
}
