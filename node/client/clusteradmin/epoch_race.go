package clusteradmin

import (
	"context"
	"fmt"
	"slices"

	"redislab/node/base/bilingual"
)

// The source of a move claims the slots in every packet until it gets SETSLOT NODE. If such a packet has a higher config epoch than the
// target, the target gives the slots back and deletes their keys. Each of the two then names the other as the owner, and gossip never
// corrects that.

// opinion is what a node says about its cluster.
type opinion struct {
	Members Members
	Epoch   int64 // the current epoch
	me      *Member
}

// askOpinion returns an empty opinion while the node loads, as a source does that has become a replica after losing its last slot.
func askOpinion(ctx context.Context, n Node) (opinion, error) {
	replies, err := n.Send(ctx, cluster("INFO"), cluster("NODES"))
	if Refused(err, "LOADING") {
		return opinion{me: &Member{}}, nil
	} else if err != nil {
		return opinion{}, err
	}
	members, err := ParseMembers(replies[1].Raw())
	return opinion{members, infoNumber(replies[0], "cluster_current_epoch"), members.Find(n.ID)}, err
}

// askBoth asks the source first, so that the target's answer is the newer one.
func (m Migration) askBoth(ctx context.Context) (source, target opinion, err error) {
	if source, err = askOpinion(ctx, m.From); err == nil {
		target, err = askOpinion(ctx, m.To)
	}
	return source, target, err
}

// epochRisks returns why the source could outrank the target after assignToTarget. Gossip ends these risks.
func (m Migration) epochRisks(ctx context.Context) ([]bilingual.Text, error) {
	source, target, err := m.askBoth(ctx)
	if err != nil || !source.me.Is("master") {
		return nil, err
	}
	if target.Epoch < source.me.Epoch {
		return m.targetIsBehind(source), nil
	}
	for _, o := range slices.Concat(source.Members, target.Members) {
		// In a collision, the master with the lower ID takes a new epoch.
		if o.Is("master") && !o.Is("fail", "fail?") && o.Epoch == source.me.Epoch && source.me.ID < o.ID {
			return []bilingual.Text{textf("%s still shares config epoch %d with %s", "%s 的配置纪元 %d 仍与 %s 相同", m.From.Name, o.Epoch, o.Addr)}, nil
		}
	}
	return nil, nil
}

func (m Migration) targetIsBehind(source opinion) []bilingual.Text {
	return []bilingual.Text{textf("%s hasn't caught up with %s, whose config epoch is %d", "%s 还没有跟上 %s 的配置纪元 %d", m.To.Name, m.From.Name, source.me.Epoch)}
}

// confirm checks that the target has the slots, and that no packet under way can take them back. Call it after the source got SETSLOT NODE,
// and again while it returns something to wait for. If the slots went back to the source, it assigns them again and returns an error.
func (m Migration) confirm(ctx context.Context) ([]bilingual.Text, error) {
	source, target, err := m.askBoth(ctx)
	if err != nil {
		return nil, err
	}
	if source.me.Is("master") && target.me.Is("master") && target.me.Epoch < source.me.Epoch {
		return m.targetIsBehind(source), m.To.run(ctx, cluster("BUMPEPOCH"))
	}
	lost := slices.DeleteFunc(slices.Clone(m.Slots), target.me.Slots.Has)
	if len(lost) == 0 {
		return nil, nil
	}
	m.Slots = slices.DeleteFunc(slices.Clone(lost), func(s int) bool { return !target.Members.Find(m.From.ID).Slots.Has(s) })
	restored := m.To.SetSlots(ctx, m.Slots, "NODE", m.To.ID) == nil && len(m.Slots) == len(lost)
	if restored {
		return nil, LostSlotsError{textf("%s lost slots %v to a higher config epoch; it has them again, but without their keys",
			"%s 的槽 %v 被更高的配置纪元夺走；槽已重新分配给它，但其中的键已丢失", m.To.Name, SlotRanges(lost))}
	}
	return nil, LostSlotsError{textf("%s doesn't have slots %v after the move; their keys may be lost",
		"迁移后 %s 并不拥有槽 %v；其中的键可能已丢失", m.To.Name, SlotRanges(lost))}
}

// LostSlotsError says that the target of a move did not keep the slots.
type LostSlotsError struct{ Text bilingual.Text }

func (e LostSlotsError) Error() string { return e.Text.En }

func textf(en, zh string, args ...any) bilingual.Text {
	return bilingual.Text{En: fmt.Sprintf(en, args...), Zh: fmt.Sprintf(zh, args...)}
}
