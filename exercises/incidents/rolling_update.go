package incidents

import (
	"context"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// rollingUpdate: the master is stopped while its replica still loads under an IP that no sentinel knows. The link is slow enough that a
// full sync outlasts the ten seconds in which sentinels learn of a replica.
func rollingUpdate() kit.Exercise {
	const timeout = 2 * time.Minute
	aborted := func(e view.Event) bool { return e.Fields["name"] == "-failover-abort-no-good-slave" }
	return kit.Exercise{
		ID: "incidents/rolling-update", Chapter: "incidents", Challenge: true, Needs: []backend.Capability{backend.CanDataSet, backend.CanChangeIP},
		Topology: func() lab.Topology {
			return lab.Sentinel(3, 1, lab.Set("down-after-milliseconds", "2000"), lab.Set("failover-timeout", "4000")).With(
				lab.Set("ips", "changing"), lab.Set("dataset", "1gb"), lab.Set("bandwidth", "90mb"), lab.Set("appendonly", "yes"), lab.Set("save", `""`),
				lab.Set("orchestrator", "yes"), lab.Set("restart-delay", "1s"), lab.Set("readiness", "none"))
		},
		Steps: []kit.Step{{
			Name:     "cure",
			Do:       expect.Sequence(kit.Lines(kit.AtLab("rollout")), expect.Await(expect.Event("a failover aborts", "故障转移中止", aborted).In(timeout))),
			Look:     []kit.Cmd{kit.At("sentinel-1", "SENTINEL REPLICAS "+lab.MyMaster), kit.At("node-2", "INFO replication")},
			Commands: []kit.Cmd{kit.AtLab("reset"), kit.AtLab("rollout readiness=synced")},
			Checks:   []kit.Check{expectSafeRollout().In(timeout), expect.Role("node-2", "master").In(timeout)},
			Pitfalls: []kit.Pitfall{{Name: "ping", Commands: []kit.Cmd{kit.AtLab("reset"), kit.AtLab("rollout readiness=ping")}}},
		}},
	}
}

// expectSafeRollout expects that node-2 was replaced and has synced, and that after this node-1 was replaced and a failover has followed.
func expectSafeRollout() kit.Check {
	return expect.That("an update replaces both nodes, and a synced replica takes over", "更新替换了两个节点，并由已同步的从节点接管", func(_ context.Context, r *kit.Run) (string, error) {
		var replaced, synced, safe bool
		why := r.Errorf("no such update yet", "还没有这样的更新")
		for _, e := range r.Events() {
			switch {
			case e.Kind == view.EventRollout && e.Node == "node-2":
				replaced, synced, safe, why = true, false, false, r.Errorf("the update is under way", "更新正在进行")
			case e.Kind == event.LinkUp && e.Node == "node-2":
				synced = replaced
			case e.Kind == view.EventRollout && e.Node == "node-1":
				if safe, replaced, synced = synced, false, false; !safe {
					why = r.Errorf("the last update stopped node-1 before node-2 had synced", "上次更新在 node-2 完成同步之前就停止了 node-1")
				}
			case e.Fields["name"] == "+switch-master" && safe:
				return r.Say("in order: node-2 replaced, its link up, node-1 replaced, %s",
					"依次发生：替换 node-2，它完成同步，替换 node-1，%s", e.Text), nil
			}
		}
		return "", why
	})
}
