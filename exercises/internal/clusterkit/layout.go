package clusterkit

import (
	"context"
	"slices"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Layout is who belongs to a learner's cluster now, and as what. Its lists are in the lab's order.
type Layout struct {
	Members []string // the nodes that the cluster knows, also those that are down

	running view.View // the members that answer
	owners  []view.Owned
}

// ReadLayout asks all running nodes.
func ReadLayout(ctx context.Context, r *kit.Run) (Layout, error) {
	v, err := expect.ClusterNodes(ctx, r)
	l := Layout{running: v.WithoutOutsiders()}
	l.owners = l.running.SlotMap()
	for _, n := range r.Lab.Nodes() {
		if len(l.WhoKnows(n.ID())) > 0 {
			l.Members = append(l.Members, n.ID())
		}
	}
	return l, err
}

// WhoKnows returns the running members that know a node.
func (l Layout) WhoKnows(node string) (ids []string) {
	for _, n := range l.running.Nodes {
		if n.Cluster.Member(node) != nil {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// Has reports whether a node is a member.
func (l Layout) Has(node string) bool { return slices.Contains(l.Members, node) }

// Runs reports whether a node is a member that answers.
func (l Layout) Runs(node string) bool { return l.running.Node(node).Cluster != nil }

// Where returns the members that match.
func (l Layout) Where(match func(node string) bool) []string {
	return slices.DeleteFunc(slices.Clone(l.Members), func(id string) bool { return !match(id) })
}

// Slots returns how many slots a node has, according to most members.
func (l Layout) Slots(node string) (count int) {
	for _, o := range l.owners {
		if o.Node == node {
			count += o.Last - o.First + 1
		}
	}
	return count
}

// Owner returns the master of a slot according to most members, or "".
func (l Layout) Owner(slot int) string {
	for _, o := range l.owners {
		if o.First <= slot && slot <= o.Last {
			return o.Node
		}
	}
	return ""
}

// IsCovered reports whether every slot has a master.
func (l Layout) IsCovered() bool { return len(l.owners) > 0 && l.Slots("") == 0 }

// Masters returns the members that have slots.
func (l Layout) Masters() []string { return l.Where(func(id string) bool { return l.Slots(id) > 0 }) }

// MasterOf returns the node that a running member replicates, or "".
func (l Layout) MasterOf(node string) string { return l.running.Node(node).MasterID }

// Replicas returns the running replicas of a master.
func (l Layout) Replicas(master string) []string {
	return l.Where(func(id string) bool { return l.MasterOf(id) == master })
}

// SparesFor returns the nodes that could become replicas of a master. If some can move without leaving another master
// alone, it returns only those.
func (l Layout) SparesFor(master string) []string {
	canMove := func(id string) bool { return l.Runs(id) && l.Slots(id) == 0 && l.MasterOf(id) != master }
	spares := l.Where(func(id string) bool {
		own := l.MasterOf(id)
		return canMove(id) && (own == "" || len(l.Replicas(own)) > 1)
	})
	if len(spares) == 0 {
		return l.Where(canMove)
	}
	// The first masters give first, so that a master that the learner has added keeps its replicas.
	slices.SortStableFunc(spares, func(a, b string) int {
		return slices.Index(l.Members, l.MasterOf(a)) - slices.Index(l.Members, l.MasterOf(b))
	})
	return spares
}

// OpenSlots returns the slots that are half moved.
func (l Layout) OpenSlots() (slots []int) {
	for _, n := range l.running.Nodes {
		for _, open := range n.Cluster.Open {
			slots = append(slots, open.Slot)
		}
	}
	return slots
}

// HasOpen reports whether a node is importing or migrating a slot.
func (l Layout) HasOpen(node string, slot int) bool {
	isSlot := func(open view.OpenSlot) bool { return open.Slot == slot }
	return l.Runs(node) && slices.ContainsFunc(l.running.Node(node).Cluster.Open, isSlot)
}

// Role returns a role that follows the cluster. It stays as it is while a slot has no master.
func Role(name, usual string, candidates func(r *kit.Run, l Layout) []string) kit.Role {
	read := func(ctx context.Context, r *kit.Run) ([]string, error) {
		l, err := ReadLayout(ctx, r)
		if err != nil || !l.IsCovered() {
			return nil, err
		}
		return candidates(r, l), nil
	}
	return kit.Role{Name: name, Default: usual, Candidates: read, Follows: true}
}

// Fixed returns a copy of a role that keeps its first value.
func Fixed(role kit.Role) kit.Role {
	role.Follows = false
	return role
}

// OwnerRole is the master of a slot.
func OwnerRole(name, usual string, slot int) kit.Role {
	return Role(name, usual, func(_ *kit.Run, l Layout) []string { return []string{l.Owner(slot)} })
}

// OtherMasterRole is a running master that doesn't have another role.
func OtherMasterRole(name, usual string, other kit.Role) kit.Role {
	return Role(name, usual, func(r *kit.Run, l Layout) []string {
		return l.Where(func(id string) bool { return l.Runs(id) && l.Slots(id) > 0 && id != other.In(r) })
	})
}

// ReplicaRole is a replica of the master that has another role.
func ReplicaRole(name, usual string, master kit.Role) kit.Role {
	return Role(name, usual, func(r *kit.Run, l Layout) []string { return l.Replicas(master.In(r)) })
}

// VictimRole is the master of a slot, for the learner to kill. Once it is down, it keeps the role.
func VictimRole(usual string, slot int) kit.Role {
	const name kit.Key[string] = "victim"
	return Role(string(name), usual, func(r *kit.Run, l Layout) []string {
		victim := name.Or(r, usual)
		if l.Has(victim) && !l.Runs(victim) {
			return []string{victim}
		}
		return []string{l.Owner(slot)}
	})
}

// Expect returns a check of the layout. judge returns the nodes whose own lines of CLUSTER NODES prove it.
func Expect(en, zh string, judge Judge) kit.Check {
	return expectCiting(en, zh, judge, Layout.citeEach)
}

// ExpectGroup is like Expect for a sentence about several masters, or several replicas. They share one line of proof.
func ExpectGroup(en, zh string, judge Judge) kit.Check {
	return expectCiting(en, zh, judge, Layout.citeGroup)
}

// AboutLayout returns a check of the layout that cites its own proof. It waits as long as gossip may take.
func AboutLayout(en, zh string, judge func(context.Context, *kit.Run, Layout) (string, error)) kit.Check {
	return expect.That(en, zh, func(ctx context.Context, r *kit.Run) (string, error) {
		l, err := ReadLayout(ctx, r)
		if err != nil {
			return "", err
		}
		return judge(ctx, r, l)
	}).In(expect.GossipWithin)
}

// AboutOwner returns a check of a slot's master according to most nodes. judge gets "" if the slot has none.
func AboutOwner(slot int, en, zh string, judge func(context.Context, *kit.Run, string) (string, error)) kit.Check {
	return expect.That(en, zh, func(ctx context.Context, r *kit.Run) (string, error) {
		owner, err := expect.SlotOwner(ctx, r, slot)
		if err != nil {
			return "", err
		}
		return judge(ctx, r, owner.Node)
	})
}

// Judge decides a check, and returns the nodes that prove it.
type Judge func(r *kit.Run, l Layout) (proof []string, err error)

func expectCiting(en, zh string, judge Judge, cite func(Layout, context.Context, *kit.Run, []string)) kit.Check {
	return AboutLayout(en, zh, func(ctx context.Context, r *kit.Run, l Layout) (string, error) {
		proof, err := judge(r, l)
		var seen []kit.Text
		var running []string
		for _, id := range proof {
			if l.Runs(id) {
				running = append(running, id)
			}
			seen = append(seen, l.describe(id))
		}
		cite(l, ctx, r, running)
		return r.In(say.Join(seen, ", ", "，")), err
	})
}

// cite cites a running member's own line of CLUSTER NODES, and counts its slots for the reader.
func (l Layout) cite(ctx context.Context, r *kit.Run, node string) {
	me := l.running.Node(node).Cluster.Me()
	if len(me.Slots) == 0 {
		expect.CiteMember(ctx, r, node, me)
		return
	}
	part, count := strings.Join(me.Flags, ","), 0
	for _, s := range me.Slots {
		part += " " + s.String()
		count += s.Last - s.First + 1
	}
	r.CiteFrom(ctx, node, part, r.Say("%s", "%s 个槽", kit.Count(count, "slot", "slots")))
}

func (l Layout) describe(node string) kit.Text {
	if master := l.MasterOf(node); master != "" {
		return kit.Textf("%s replicates %s", "%s 复制 %s", node, master)
	}
	return say.Textf("%s has %s", "%s 有 %s 个槽", node, kit.Count(l.Slots(node), "slot", "slots"))
}
