package sentinel

import (
	"context"
	"fmt"
	"slices"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
	"redislab/node/redis/version"
)

// divergenceLesson: sentinels check nodes, never data.
func divergenceLesson() kit.Exercise {
	return withLessonDefaults(kit.Exercise{
		ID: "sentinel/divergence", Items: []int{280},
		Since: version.Redis70,
		After: []string{"sentinel/failover", "replication/read-only"},
		Topology: func() lab.Topology {
			return classicTopology().With(backend.Directive{Name: expect.DebugOn, Value: "yes"})
		},
		Begin: shortenInfoPeriod,
		Steps: []kit.Step{
			{
				Name: "diverge",
				Commands: []kit.Cmd{
					kit.At(node1, "SET color blue"),
					kit.At(node2, "CONFIG SET replica-read-only no"), kit.At(node2, "SET rogue yes"),
				},
				Look: []kit.Cmd{kit.At(node1, "DEBUG DIGEST"), kit.At(node2, "DEBUG DIGEST")},
				Checks: []kit.Check{
					expect.Get(node2, "rogue", "yes").For(280), expect.NoKey(node1, "rogue"),
					expect.Get(node3, "color", "blue").In(expect.SyncWithin),
					expectDataDiffers(node1, node2).For(280),
				},
			},
			{
				Name:   "wait",
				Answer: answerWhatDoTheyDoAboutIt,
				Do:     waitManySentinelPeriods,
				Look:   []kit.Cmd{kit.At(sentinel1, "SENTINEL REPLICAS mymaster"), kit.At(node2, "ROLE")},
				Checks: []kit.Check{
					expectDataDiffers(node1, node2).For(280),
					expect.Follows(node2, node1).For(280), expect.Role(node1, "master").For(280),
					expectNoSentinelAction().For(280),
				},
			},
			{
				Name: "repair",
				Commands: []kit.Cmd{
					kit.At(node2, "REPLICAOF NO ONE"), kit.At(node2, "REPLICAOF {host:node-1} {port:node-1}"),
					kit.At(node2, "CONFIG SET replica-read-only yes"),
				},
				Checks: []kit.Check{
					expect.NoKey(node2, "rogue").In(expect.SyncWithin).For(280),
					expect.Follows(node2, node1),
					expect.SameData(node1, node2).In(expect.SyncWithin).For(280),
					expect.Config(node2, "replica-read-only", "yes"),
				},
			},
		},
	})
}

const fullSyncsBeforeVal kit.Key[int64] = "full-before"

// waitManySentinelPeriods waits for many periods of everything that sentinels do: PING every second, hello every 2 s, and
// INFO every second in this lesson.
func waitManySentinelPeriods(ctx context.Context, r *kit.Run) error {
	full, err := expect.Number(ctx, r, node1, "stats", "sync_full")
	if err != nil {
		return err
	}
	fullSyncsBeforeVal.Set(r, full)
	d, err := r.Patience(ctx, 10*time.Minute, 6*time.Second)
	kit.Key[time.Duration]("looked-on").Set(r, d)
	r.Measure("watched for", "观察的时间", d)
	return err
}

// expectDataDiffers expects two nodes to hold different data, according to DEBUG DIGEST.
func expectDataDiffers(a, b string) kit.Check {
	same := expect.SameData(a, b).Probe
	return expect.That(fmt.Sprintf("%s and %s hold different data", a, b), fmt.Sprintf("%s 与 %s 的数据不同", a, b),
		func(ctx context.Context, r *kit.Run) (string, error) {
			seen, err := same(ctx, r)
			if err != nil && seen == "" { // a node has not replied
				return "", err
			}
			return seen, expect.ErrorIf(r, err == nil, "the data is the same", "数据相同")
		})
}

// lastSentinelAction returns the last change that the sentinels have made in this lesson, and how many full copies the master has served since the
// wait began.
func lastSentinelAction(ctx context.Context, r *kit.Run) (action string, copies int64, err error) {
	changes := []string{"+try-failover", "+switch-master", "+convert-to-slave", "+fix-slave-config", "+slave-reconf-sent", "+demote-old-slaves"}
	for _, e := range r.Events() {
		if e.Kind == view.EventSentinel && slices.Contains(changes, e.Fields["name"]) {
			action = e.Node + ": " + e.Text
		}
	}
	full, err := expect.Number(ctx, r, node1, "stats", "sync_full")
	return action, full - fullSyncsBeforeVal.Or(r, 0), err
}

func expectNoSentinelAction() kit.Check {
	return expect.That("no sentinel did anything, and nothing was copied again", "没有哨兵做过任何事，也没有重新复制",
		func(ctx context.Context, r *kit.Run) (string, error) {
			action, copies, err := lastSentinelAction(ctx, r)
			if err != nil {
				return "", err
			}
			before := fullSyncsBeforeVal.Or(r, 0)
			return r.Say("sync_full went from %d to %d; failovers or reconfigurations by sentinels: %s",
					"sync_full 从 %d 变为 %d；哨兵所做的故障转移或配置改动：%s",
					before, before+copies, expect.Either(action == "", r.Say("none", "无"), action)),
				expect.ErrorIf(r, action != "" || copies != 0, "there should be none", "不应该有")
		})
}

func answerWhatDoTheyDoAboutIt(ctx context.Context, r *kit.Run) (string, error) {
	action, copies, err := lastSentinelAction(ctx, r)
	switch {
	case err != nil:
		return "", err
	case copies > 0:
		return "copies", nil
	case action != "":
		return "tells", nil
	}
	return "nothing", nil
}
