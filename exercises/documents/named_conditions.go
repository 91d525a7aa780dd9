package documents

import (
	"context"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/view"
)

// In goal mode, the names of a step's checks are its goal. So a check of two conditions has a name that states both.

// expectBoth is like expect.Both, and joins the two names. The proof is that of the first check.
func expectBoth(first, second kit.Check) kit.Check {
	return expect.Both(first, second).Named(first.Name.En+", and "+second.Name.En, first.Name.Zh+"，且 "+second.Name.Zh)
}

// probeEach probes a check on each node. It returns what the last one saw, or names the first node that fails.
func probeEach(ctx context.Context, r *kit.Run, ids []string, check func(string) kit.Check) (seen string, err error) {
	for _, id := range ids {
		if seen, err = check(id).Probe(ctx, r); err != nil {
			return r.Say("%s: %s", "%s：%s", id, seen), err
		}
	}
	return seen, nil
}

// allOf returns a check without a name that probes others in order, up to the first that fails.
func allOf(checks ...kit.Check) kit.Check {
	return kit.Check{Probe: func(ctx context.Context, r *kit.Run) (seen string, err error) {
		for _, c := range checks {
			if seen, err = c.Probe(ctx, r); err != nil {
				break
			}
		}
		return seen, err
	}}
}

// onRunning returns a check without a name that probes those of the nodes that run.
func onRunning(ids []string, check func(string) kit.Check) kit.Check {
	return kit.Check{Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		return probeEach(ctx, r, runningOf(r, ids...), check)
	}}
}

// isOnline expects a member of a cluster to serve clients. Each member decides that for itself.
func isOnline(node string) kit.Check { return expect.ClusterInfo(node, "cluster_state", "ok") }

func expectBothDown(a, b string) kit.Check {
	return expect.Both(expect.Down(a), expect.Down(b)).Named(a+" and "+b+" are down", a+" 和 "+b+" 都已不在运行")
}

// expectFailed expects an observer to mark the node with this role as failed.
func expectFailed(observer string, role kit.Role) kit.Check {
	hasFailed := func(node string) kit.Check { return expect.Considers(observer, node, view.HealthFail) }
	return expect.OfRole(role, hasFailed).In(clusterkit.ElectionTimeout)
}

func expectMaster(node string) kit.Check {
	return expect.Role(node, "master").Named(node+" is a master", node+" 是主节点")
}

// expectNewWriteOn expects node-1 to take a write during the step, and a replica to catch up with it.
func expectNewWriteOn(replica string) kit.Check {
	return expect.Both(offsetGrows(), expect.InSync(replica, node1)).
		Named("node-1 has a new write, and "+replica+" has caught up", "node-1 有新的写入，且 "+replica+" 已追上")
}

// expectResync expects a replica to get a resync of this kind during the step.
func expectResync(replica, master string, kind expect.Resync) kit.Check {
	c := expect.ReplicaResynced(replica, master, kind)
	c.Begin = expect.StoreSyncs(master)
	return c
}

// expectReconnect expects a replica of node-1 to get a partial resync during the step, whatever it got before.
func expectReconnect(replica string) kit.Check {
	c := expect.ReplicaReconnected(replica, node1, expect.PartialResync)
	c.Begin = expect.StoreSyncs(node1)
	return c
}
