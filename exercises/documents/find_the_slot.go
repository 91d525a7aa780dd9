package documents

import (
	"context"
	"fmt"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// findTheSlotLesson: the learner plays a client of a cluster, and sees how its nodes keep in touch.
func findTheSlotLesson() kit.Exercise {
	slot := lab.SlotOf("name")
	owner := clusterkit.OwnerRole("owner", node2, slot)
	entry := clusterkit.OtherMasterRole("entry", node1, owner)
	roles, at, via := []kit.Role{owner, entry}, owner.String(), entry.String()
	notSuspected := expect.ClusterInfo(via, "cluster_slots_ok", fmt.Sprint(lab.SlotCount))
	read := clusterkit.Read("name-read", "", "name")
	return kit.Exercise{
		ID: FindTheSlotID, Chapter: ChapterID,
		Topology: func() lab.Topology {
			return replkit.With(lab.Cluster(3, 1, quickNodeTimeout()), replkit.EnableDebug())
		},
		Steps: []kit.Step{
			{
				Name:     "slot",
				Roles:    roles,
				Needs:    healthyCluster(),
				Commands: []kit.Cmd{kit.At(via, "cluster keyslot name"), kit.At(at, "set name king")},
				Look:     []kit.Cmd{kit.At(via, "dbsize"), kit.At(at, "dbsize")},
				Checks:   []kit.Check{clusterkit.Stored("name")},
			},
			{
				Name:     "redirect",
				Roles:    []kit.Role{owner, entry, read.Role},
				Needs:    healthyCluster(clusterkit.HasKey("name", "king")),
				Commands: []kit.Cmd{cli(via, "get name"), clusterCLI(via, "get name")},
				Checks:   []kit.Check{expect.RefusedByAny("MOVED"), read.Check},
			},
			{
				Name:     "gossip",
				Roles:    roles,
				Needs:    healthyCluster(),
				Look:     []kit.Cmd{cli(via, "cluster info | grep ping_sent"), cli(via, "cluster nodes | grep master")},
				Messages: pingAndPong(via),
				Checks:   []kit.Check{expect.BusMessagesRise(via, "ping_sent")},
			},
			{
				Name:    "jitter",
				Roles:   roles,
				Needs:   healthyCluster(),
				Allowed: kit.Allow("stays"),
				Answer:  expect.Answer("replaced", expect.If(notSuspected, "stays").And(expect.Role(at, "master"))),
				Commands: []kit.Cmd{
					kit.At(at, "config get cluster-node-timeout"), kit.At(at, "debug sleep 2"), infoLines(at, "replication", "role"),
				},
				Checks: []kit.Check{
					expect.Both(expect.Role(at, "master"), expectDebugSleep(at)).
						Named(at+" has slept in DEBUG for 1 s or more, and is still a master",
							at+" 在 DEBUG 中停顿了至少 1 秒，且仍是主节点"),
				},
			},
		},
	}
}

// expectDebugSleep expects DEBUG to keep a node busy for a second or more during the step.
func expectDebugSleep(node string) kit.Check {
	const minSleep = 950 * time.Millisecond // a clock may measure a second as a little less
	read := func(ctx context.Context, r *kit.Run) (time.Duration, error) {
		stats, err := expect.Section(ctx, r, node, "commandstats")
		if err != nil || stats["cmdstat_debug"] == "" {
			return 0, err
		}
		var calls, micros int64
		_, err = fmt.Sscanf(stats["cmdstat_debug"], "calls=%d,usec=%d", &calls, &micros)
		r.Cite(ctx, fmt.Sprintf("cmdstat_debug:calls=%d,usec=%d", calls, micros), "")
		return time.Duration(micros) * time.Microsecond, err
	}
	judge := func(r *kit.Run, before, now time.Duration) (string, error) {
		if now < before { // the counters were reset
			before = 0
		}
		seen := r.Say("DEBUG took %s", "DEBUG 用了 %s", kit.Seconds(now-before))
		return seen, expect.ErrorIf(r, now-before < minSleep, "expected 1 s or more", "至少应为 1 秒")
	}
	return expect.Compare(node+" has slept", node+" 停顿过", read, judge).In(expect.SyncWithin).Once()
}
