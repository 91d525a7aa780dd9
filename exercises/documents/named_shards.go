package documents

import (
	"context"
	"errors"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
)

// These needs are for steps whose cuts and open slots are tied to certain nodes, and so can't follow a failover.

// despiteFaults is like clusterkit.Needs, but allows faults. It heals them before a repair, which needs the network.
func despiteFaults(rules ...clusterkit.Rule) kit.Need {
	return func(ctx context.Context, r *kit.Run) error {
		err := clusterkit.All(rules...).Check(ctx, r)
		unmet, isUnmet := errors.AsType[*kit.Unmet](err)
		if isUnmet && unmet.Repair != nil && len(r.Lab.Faults()) > 0 {
			return unmet.RepairedBy(kit.AtLab("heal"))
		}
		return err
	}
}

// needInCharge needs these nodes to be masters with slots.
func needInCharge(nodes ...string) clusterkit.Rule {
	return func(_ context.Context, _ *kit.Run, l clusterkit.Layout) error {
		for _, id := range nodes {
			unmet := kit.Unmetf("this step needs %s as a master with slots", "这一步需要 %s 是持有槽的主节点", id).
				Lasting(clusterkit.CommandTime)
			switch {
			case l.MasterOf(id) != "":
				return unmet.RepairedBy(cli(id, "cluster failover"))
			case l.Slots(id) > 0:
				continue
			case !l.Runs(id):
				return unmet.RepairedBy(program.Server(id))
			}
			return unmet
		}
		return nil
	}
}

func needReplicasOf(master string, replicas ...string) clusterkit.Rule {
	return func(_ context.Context, _ *kit.Run, l clusterkit.Layout) error {
		for _, id := range replicas {
			if l.MasterOf(id) == master {
				continue
			}
			unmet := kit.Unmetf("this step needs %s as a replica of %s", "这一步需要 %s 是 %s 的从节点", id, master).
				Lasting(clusterkit.CommandTime)
			if l.Slots(id) > 0 || !l.Has(id) {
				return unmet
			}
			return unmet.RepairedBy(program.Replicate(id, master))
		}
		return nil
	}
}

// needSameShard needs a master and its replica, which may have swapped their roles.
func needSameShard(master, replica string) clusterkit.Rule {
	return func(ctx context.Context, r *kit.Run, l clusterkit.Layout) error {
		if l.MasterOf(master) == replica {
			return nil
		}
		return clusterkit.All(needInCharge(master), needReplicasOf(master, replica))(ctx, r, l)
	}
}

func needStillDead(node string) kit.Need {
	return ifRunning(node, func(context.Context, *kit.Run) error {
		return kit.Unmetf("%s runs again, so nobody has to replace it", "%s 又在运行了，不需要其他节点接替", node).
			RepairedBy(kit.AtLab("kill " + node))
	})
}

// needKillableTogether is for a line that kills two nodes. That line fails if the first is down already.
func needKillableTogether(first, second string) kit.Need {
	return func(_ context.Context, r *kit.Run) error {
		if isRunning(r, first) || !isRunning(r, second) {
			return nil
		}
		return kit.Unmetf("%s is down, but %s still runs", "%s 已宕机，但 %s 还在运行", first, second).
			RepairedBy(kit.AtLab("kill " + second)).Lasting(clusterkit.CommandTime)
	}
}
