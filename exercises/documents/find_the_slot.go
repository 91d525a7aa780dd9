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
	"redislab/lab/view"
)

// findTheSlotLesson: the learner plays a client of a cluster, and sees how its nodes keep in touch.
func findTheSlotLesson() kit.Exercise {
	slot := view.SlotOf("name")
	owner := clusterkit.OwnerRole("owner", node2, slot)
	entry := clusterkit.OtherMasterRole("entry", node1, owner)
	roles, at, via := []kit.Role{owner, entry}, owner.String(), entry.String()
	notSuspected := expect.ClusterInfo(via, "cluster_slots_ok", fmt.Sprint(view.SlotCount))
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
				Checks:   []kit.Check{expectStoredBySlot("name", via)},
			},
			{
				Name:     "redirect",
				Roles:    []kit.Role{owner, entry, read.Role},
				Needs:    healthyCluster(clusterkit.HasKey("name", "king")),
				Commands: []kit.Cmd{cli(via, "get name"), clusterCLI(via, "get name")},
				Checks:   []kit.Check{expectMovedTo(expect.RefusedByAny("MOVED"), via, at, "name"), read.Check},
			},
			{
				Name:     "gossip",
				Roles:    roles,
				Needs:    healthyCluster(),
				Look:     []kit.Cmd{cli(via, "cluster info | grep ping_sent"), cli(via, "cluster nodes | grep master")},
				Messages: pingAndPong(via),
				Checks:   []kit.Check{expectGossipingPings(via)},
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
				Checks: []kit.Check{expectHarmlessSilence(at)},
			},
		},
	}
}

// expectHarmlessSilence expects a master to sleep during the step, and nobody to suspect it for that.
func expectHarmlessSilence(master string) kit.Check {
	isUnsuspected := kit.Check{Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		suspicions := ownSuspicions(r, master)
		if len(suspicions) == 0 || !isCalmTurn(r) {
			return "", nil
		}
		_, slept, err := readDebugCalls(ctx, r, master)
		if err != nil {
			return "", err
		}
		by := suspicions[0].Node
		return "", expect.ErrorIf(r, slept < quickTimeout-time.Second && hasNodeTimeout(ctx, r, by, quickTimeout),
			"%s has suspected it before the timeout", "还没超时，%s 就怀疑了它", by)
	}}
	slept := expect.Provided(expect.Both(expect.Role(master, "master"), expectDebugSleep(master)), isUnsuspected)
	return withBusRules(slept, sleepsInSilence(master)).
		Named(master+" was silent in DEBUG for 1 s or more, and is an unsuspected master",
			master+" 在 DEBUG 中停顿了至少 1 秒，未被怀疑，仍是主节点")
}

// sleepsInSilence returns the rule that a node sends nothing for most of its only DEBUG SLEEP.
func sleepsInSilence(node string) busRule {
	return func(ctx context.Context, r *kit.Run, h busHistory) error {
		calls, slept, err := readDebugCalls(ctx, r, node)
		if err != nil || calls != 1 || !isCalmTurn(r) {
			return err
		}
		id, last, longest := r.Expand(node), h.since, time.Duration(0)
		for _, p := range h.where(func(p lab.BusPacket) bool { return p.From == id }) {
			longest, last = max(longest, p.At.Sub(last)), p.At
		}
		longest = max(longest, r.Lab.Clock().Now().Sub(last))
		return expect.ErrorIf(r, longest < slept*3/4, "it has kept sending packets", "它一直在发送消息")
	}
}

// readDebugCalls returns how often a node has run DEBUG, and for how long in all.
func readDebugCalls(ctx context.Context, r *kit.Run, node string) (calls int64, took time.Duration, err error) {
	stats, err := expect.Section(ctx, r, node, "commandstats")
	if err != nil || stats["cmdstat_debug"] == "" {
		return 0, 0, err
	}
	var micros int64
	_, err = fmt.Sscanf(stats["cmdstat_debug"], "calls=%d,usec=%d", &calls, &micros)
	r.Cite(ctx, fmt.Sprintf("cmdstat_debug:calls=%d,usec=%d", calls, micros), "")
	return calls, time.Duration(micros) * time.Microsecond, err
}

// expectDebugSleep expects DEBUG to keep a node busy for a second or more during the step.
func expectDebugSleep(node string) kit.Check {
	const minSleep = 950 * time.Millisecond // a clock may measure a second as a little less
	read := func(ctx context.Context, r *kit.Run) (time.Duration, error) {
		_, took, err := readDebugCalls(ctx, r, node)
		return took, err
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
