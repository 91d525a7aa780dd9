package documents

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
)

func expectKnownToAll(node kit.Role) kit.Check {
	return clusterkit.AboutLayout("every member knows "+node.String(), "每个成员都认识 "+node.String(),
		func(ctx context.Context, r *kit.Run, l clusterkit.Layout) (string, error) {
			id := node.In(r)
			unaware := without(l.Members, l.WhoKnows(id)...)
			if len(unaware) > 0 {
				return "", r.Errorf("%s does not know %s", "%s 不认识 %s", unaware[0], node)
			}
			for _, member := range l.Members {
				r.CiteFrom(ctx, member, r.Lab.MustNode(id).Addr(), r.Say("%s's line", "%s 那一行", id))
			}
			return strings.Join(l.Members, ", "), nil
		})
}

func expectForgotten(node string) kit.Check { return clusterkit.KnownToOthers(node, false) }

// expectLeft expects the cluster to have forgotten a node, and the node to have forgotten the cluster.
func expectLeft(node kit.Role) kit.Check {
	isAlone := expect.ClusterInfo(node.String(), "cluster_known_nodes", "1")
	return remarking(expect.Provided(expect.OfRole(node, expectForgotten), isAlone), "it is reset", "它已被重置")
}

func expectSomeSlots(node kit.Role) kit.Check {
	return clusterkit.Expect(node.String()+" has slots", node.String()+" 持有槽",
		func(r *kit.Run, l clusterkit.Layout) ([]string, error) {
			return []string{node.In(r)}, expect.ErrorIf(r, l.Slots(node.In(r)) == 0, "expected at least 1", "至少应有 1 个")
		})
}

func expectFewerSlots(node, before kit.Role) kit.Check {
	name := kit.Textf("%s has given slots away (it had %s)", "%s 迁出了槽（原有 %s 个）", node.String(), before.String())
	return clusterkit.Expect(name.En, name.Zh,
		func(r *kit.Run, l clusterkit.Layout) ([]string, error) {
			had, err := strconv.Atoi(before.In(r))
			has := l.Slots(node.In(r))
			if has > 0 && has >= had {
				err = r.Errorf("expected fewer than %d", "应少于 %d 个", had)
			}
			return []string{node.In(r)}, err
		})
}

func expectNoSlots(node kit.Role) kit.Check {
	return clusterkit.Expect(node.String()+" has no slots", node.String()+" 不再持有槽",
		func(r *kit.Run, l clusterkit.Layout) ([]string, error) {
			return []string{node.In(r)}, expect.ErrorIf(r, l.Slots(node.In(r)) > 0, "expected none", "应该一个也没有")
		})
}

// expectMoveEnded is like program.CheckPasses, which also holds for a moment between two slots of a reshard.
func expectMoveEnded(member string) kit.Check {
	const quietTime = 200 * time.Millisecond
	c := program.CheckPasses(member)
	passes := c.Probe
	c.Probe = func(ctx context.Context, r *kit.Run) (string, error) {
		before, err := clusterkit.ReadLayout(ctx, r)
		if err != nil {
			return "", err
		}
		if err := r.Sleep(ctx, quietTime); err != nil {
			return "", err
		}
		now, err := clusterkit.ReadLayout(ctx, r)
		if err != nil {
			return "", err
		}
		if slices.ContainsFunc(now.Members, func(id string) bool { return now.Slots(id) != before.Slots(id) }) {
			return "", r.Errorf("slots are still moving", "槽还在迁移")
		}
		return passes(ctx, r)
	}
	return c
}

func expectTwoReplicas(master kit.Role) kit.Check {
	return clusterkit.ExpectGroup(master.String()+" has a second replica", master.String()+" 有了第二个从节点",
		func(r *kit.Run, l clusterkit.Layout) ([]string, error) {
			replicas := l.Replicas(master.In(r))
			return replicas, expect.ErrorIf(r, len(replicas) < 2, "expected two replicas", "应有两个从节点")
		})
}

func expectSwappedRoles() kit.Check {
	return clusterkit.Expect("a replica and its master have swapped roles", "一个从节点与它的主节点互换了角色",
		func(r *kit.Run, l clusterkit.Layout) ([]string, error) {
			for old := range strings.FieldsSeq(formerMastersRole().In(r)) {
				if slices.Contains(promotedSince(r, l), l.MasterOf(old)) {
					return []string{old, l.MasterOf(old)}, nil
				}
			}
			return nil, r.Errorf("no swap during this step. If the replica has just lost an election, retry in a minute",
				"这一步里还没有互换。如果这个从节点刚刚落选，请过一分钟再试")
		})
}

// fact is what expect.AnswerWhen asks.
type fact = func(context.Context, *kit.Run) (bool, error)

func areSlotsEven(ctx context.Context, r *kit.Run) (bool, error) {
	l, err := clusterkit.ReadLayout(ctx, r)
	return !slices.ContainsFunc(l.Masters(), func(id string) bool { return l.Slots(id) != l.Slots(l.Owner(0)) }), err
}

func isMemberAndMaster(node kit.Role) fact {
	return func(ctx context.Context, r *kit.Run) (bool, error) {
		l, err := clusterkit.ReadLayout(ctx, r)
		return l.Has(node.In(r)) && l.MasterOf(node.In(r)) == "", err
	}
}
