package clusterkit

import (
	"context"
	"fmt"
	"slices"
	"time"

	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/view"
)

// Rule is a kit.Need that is given the layout.
type Rule func(ctx context.Context, r *kit.Run, l Layout) error

const (
	// CommandTime is how long one command of redis-cli --cluster may leave the nodes in between two states.
	CommandTime = 8 * time.Second
	// recoveryTime is how long running nodes may take to serve again. A master that returns keeps its flag fail for
	// twice the node timeout.
	recoveryTime = time.Minute
	minMasters   = 3
)

// Needs returns the needs of a step on a cluster without faults. The rules share one reading of the nodes.
func Needs(rules ...Rule) []kit.Need {
	return []kit.Need{expect.NoFaults, All(rules...).Check}
}

// Check reads the layout, and applies the rule to it. It is a kit.Need.
func (rule Rule) Check(ctx context.Context, r *kit.Run) error {
	l, err := ReadLayout(ctx, r)
	if err != nil {
		return err
	}
	return rule(ctx, r, l)
}

// All returns the first error of some rules.
func All(rules ...Rule) Rule {
	return func(ctx context.Context, r *kit.Run, l Layout) error {
		for _, rule := range rules {
			if err := rule(ctx, r, l); err != nil {
				return err
			}
		}
		return nil
	}
}

// Healthy needs a cluster of at least three masters that serves, and in which all members run.
func Healthy(ctx context.Context, r *kit.Run, l Layout) error {
	return All(membersRun(""), noStrays, serves, enoughMasters, replicasAttached)(ctx, r, l)
}

// HealthyExcept is like Healthy, but the victim may be down. While it has slots, a replica must be able to replace it.
func HealthyExcept(victim kit.Role) Rule {
	return func(ctx context.Context, r *kit.Run, l Layout) error {
		id := victim.In(r)
		switch {
		case l.Runs(id):
			return All(Healthy, HasReplica(id))(ctx, r, l)
		case l.Slots(id) > 0:
			return All(membersRun(id), canBeReplaced(id))(ctx, r, l)
		}
		return All(membersRun(id), noStrays, serves)(ctx, r, l)
	}
}

func membersRun(except string) Rule {
	return func(ctx context.Context, r *kit.Run, l Layout) error {
		for _, n := range r.Lab.Nodes() {
			isNeeded := l.Has(n.ID()) || len(l.Masters()) == 0 // without any member, nobody can tell
			if !isNeeded || n.ID() == except || l.Runs(n.ID()) {
				continue
			}
			if err := expect.Running(n.ID())(ctx, r); err != nil {
				return err
			}
			if err := InClusterMode(ctx, r); err != nil {
				return err
			}
		}
		return nil
	}
}

// InClusterMode is the need that no node runs without cluster mode.
func InClusterMode(ctx context.Context, r *kit.Run) error {
	for _, id := range OtherRunningNodes(r, "") {
		enabled, err := expect.Field(ctx, r, id, "cluster", "cluster_enabled")
		if err != nil {
			return err
		}
		if enabled != "1" {
			enable := program.Append(id+"/redis.conf", "cluster-enabled yes")
			return kit.Unmetf("%s has started without cluster-enabled yes", "%s 启动时没有 cluster-enabled yes", id).
				Erasing(id).RepairedBy(enable, kit.AtLab("kill "+id), program.Server(id))
		}
	}
	return nil
}

// noStrays needs all members to forget a node that has left, and that node to claim no slots.
func noStrays(_ context.Context, _ *kit.Run, l Layout) error {
	for _, n := range l.running.Nodes {
		if len(n.Cluster.Members) > 1 {
			continue
		}
		if l.Slots(n.ID) > 0 || !l.IsCovered() {
			return kit.Unmetf("%s knows no other node", "%s 不认识任何其他节点", n.ID).Lasting(CommandTime)
		}
		var forget []kit.Cmd
		for _, id := range l.WhoKnows(n.ID) {
			if id != n.ID {
				forget = append(forget, program.CLI(id, "cluster forget "+l.running.Node(id).Cluster.Member(n.ID).ID))
			}
		}
		if len(forget) == 0 { // CLUSTER RESET leaves a replica's keys in its append-only file
			claims := kit.Unmetf("%s is outside the cluster, but claims slots, as a node does that restarts with old keys",
				"%s 不在集群中，却认领了一些槽：节点带着旧键重启时就会这样", n.ID)
			return claims.Erasing(n.ID).RepairedBy(program.CLI(n.ID, "flushall"), program.CLI(n.ID, "cluster reset"))
		}
		return kit.Unmetf("%s has left the cluster, but some nodes still know it", "%s 已离开集群，但还有节点认识它", n.ID).
			RepairedBy(forget...).Lasting(CommandTime)
	}
	return nil
}

func serves(ctx context.Context, r *kit.Run, l Layout) error {
	if !l.IsCovered() {
		return kit.Unmetf("some slots have no master", "有些槽没有主节点").Lasting(expect.GossipWithin)
	}
	for _, n := range l.running.Nodes {
		state, err := expect.ClusterField(ctx, r, n.ID, "cluster_state")
		if err != nil {
			return err
		}
		if state != "ok" {
			return kit.Unmetf("%s reports cluster_state:%s", "%s 报告 cluster_state:%s", n.ID, state).Lasting(recoveryTime)
		}
	}
	return nil
}

func enoughMasters(_ context.Context, _ *kit.Run, l Layout) error {
	if len(l.Masters()) < minMasters {
		return kit.Unmetf("fewer than three masters have slots, too few for an election", "持有槽的主节点不足三个，无法进行选举")
	}
	return nil
}

func replicasAttached(ctx context.Context, r *kit.Run, l Layout) error {
	for _, n := range l.running.Nodes {
		if n.MasterID == "" {
			continue
		}
		detached := kit.Unmetf("%s can't attach to its master", "%s 连不上它的主节点", n.ID).Lasting(recoveryTime)
		if err := expect.Needed(expect.LinkUp(n.ID), detached)(ctx, r); err != nil {
			return err
		}
	}
	return nil
}

// NoOpenSlots needs every move of a slot to end.
func NoOpenSlots(_ context.Context, _ *kit.Run, l Layout) error {
	open := l.OpenSlots()
	if len(open) == 0 {
		return nil
	}
	return kit.Unmetf("slot %d is half moved", "槽 %d 只迁移了一半", open[0]).
		RepairedBy(program.Fix(l.running.Nodes[0].ID)).Lasting(CommandTime)
}

func noReplica(master string) *kit.Unmet {
	return kit.Unmetf("%s has no replica, so nobody could replace it", "%s 没有从节点，所以没有节点能接替它", master)
}

// HasReplica needs a replica for a node that has slots.
func HasReplica(master string) Rule {
	return func(_ context.Context, _ *kit.Run, l Layout) error {
		if l.Slots(master) == 0 || len(l.Replicas(master)) > 0 {
			return nil
		}
		if l.MasterOf(master) != "" { // the others have yet to hear of its successor
			return noReplica(master).Lasting(expect.GossipWithin)
		}
		spares := l.SparesFor(master)
		if len(spares) == 0 {
			return noReplica(master)
		}
		return noReplica(master).RepairedBy(program.Replicate(spares[0], master))
	}
}

// canBeReplaced needs an election for a dead master to be possible.
func canBeReplaced(master string) Rule {
	return func(_ context.Context, r *kit.Run, l Layout) error {
		restart := program.Server(master)
		replicas := l.Replicas(master)
		if len(replicas) == 0 { // the winner of an election is a master before the others know it
			return noReplica(master).RepairedBy(restart).Lasting(CommandTime / 2)
		}
		reasons := r.Lab.WhyNoElection(master)
		var blocker view.Reason
		for _, id := range replicas {
			i := slices.IndexFunc(reasons[id], func(why view.Reason) bool {
				return why.Rule == view.RuleOldData || why.Rule == view.RuleNoReplica
			})
			if i < 0 {
				return nil
			}
			blocker = reasons[id][i]
		}
		if blocker.Rule == view.RuleOldData { // its own text has an age, which changes at every look
			return kit.Unmetf("nobody can replace %s: its replica has restarted, or has been without it for too long",
				"没有节点能接替 %s：它的从节点重启过，或与它断开得太久", master).RepairedBy(restart)
		}
		return kit.Unmetf("nobody can replace %s (%s)", "没有节点能接替 %s（%s）", master, blocker.Text()).RepairedBy(restart)
	}
}

// Replaced needs a replica to have taken the victim's slots over, and waits for that while the victim is down.
func Replaced(victim kit.Role) Rule {
	return func(_ context.Context, r *kit.Run, l Layout) error {
		id := victim.In(r)
		switch {
		case l.Slots(id) == 0:
			return nil
		case l.Runs(id):
			return kit.Unmetf("%s still has its slots: kill it, and wait for the election", "%s 仍然持有槽：请杀死它，并等待选举结束", id).
				RepairedBy(kit.AtLab("kill " + id))
		}
		return kit.Unmetf("no replica of %s was elected", "%s 的从节点都没有当选", id).
			RepairedBy(program.Server(id)).Lasting(ElectionTimeout)
	}
}

// HasKey needs a key with any value, unless a master is down. The repair writes the given value.
func HasKey(key, value string) Rule {
	return func(ctx context.Context, r *kit.Run, l Layout) error {
		isDown := func(id string) bool { return !l.Runs(id) }
		if slices.ContainsFunc(l.Masters(), isDown) { // then no master serves
			return nil
		}
		owner := l.Owner(view.SlotOf(key))
		count, err := expect.Ask(ctx, r, owner, "EXISTS", key)
		if err != nil || count != "0" {
			return err
		}
		return kit.Unmetf("your key %s is gone", "你的键 %s 不见了", key).RepairedBy(program.CLI(owner, "set "+key+" "+value))
	}
}

// Stored expects a key to have a value on its present master. It sends MGET, so that other checks can count the
// learner's GET.
func Stored(key string) kit.Check {
	return AboutOwner(view.SlotOf(key), "the master of "+key+" has that key", key+" 的主节点上有这个键",
		func(ctx context.Context, r *kit.Run, owner string) (string, error) {
			values, err := expect.Ask(ctx, r, owner, "MGET", key)
			if err == nil && values == "[<nil>]" {
				return "", r.Errorf("%s has no value for %s", "%s 上没有 %s 的值", owner, key)
			}
			r.Cite(ctx, "", r.Say("the master of its slot, %d", "它是槽 %d 的主节点", view.SlotOf(key)))
			return values, err
		}).In(expect.GossipWithin)
}

// KeyOn expects a node to have a key. It lists the slot's keys, because a GET could be redirected, and would count as
// the learner's.
func KeyOn(node, key string) kit.Check {
	const maxKeys = 1000
	return expect.That(key+" is on "+node, key+" 在 "+node+" 上", func(ctx context.Context, r *kit.Run) (string, error) {
		n, err := r.Node(node)
		if err != nil {
			return "", err
		}
		keys, err := n.Client().ClusterGetKeysInSlot(ctx, view.SlotOf(key), maxKeys).Result()
		if err != nil {
			return "", err
		}
		return fmt.Sprint(keys), expect.ErrorIf(r, !slices.Contains(keys, key), "the key isn't there", "键不在这里")
	})
}
