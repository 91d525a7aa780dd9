package sentinel

import (
	"context"
	"fmt"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
)

// parallelSyncsLesson: how many replicas switch to the new master at the same time.
func parallelSyncsLesson() kit.Exercise {
	return withLessonDefaults(kit.Exercise{
		ID: "sentinel/parallel-syncs", Items: []int{291},
		After:    []string{"sentinel/failover"},
		Topology: func() lab.Topology { return watchedTopology(1, 4) },
		Steps: []kit.Step{
			{
				Name:     "one",
				Answer:   answerHowManyAtOnce,
				Commands: []kit.Cmd{kit.At(sentinel1, "SENTINEL FAILOVER mymaster")},
				Checks: []kit.Check{
					expectEventReported(sentinel1, "+switch-master").For(291),
					expectParallelResyncs(1, 1).For(291),
					expectNewMasterAgreed(node1),
				},
			},
			{
				Name:     "four",
				Do:       func(ctx context.Context, r *kit.Run) error { return awaitReplicaInfo(ctx, r, sentinel1) },
				Commands: []kit.Cmd{kit.At(sentinel1, "SENTINEL SET mymaster parallel-syncs 4"), kit.At(sentinel1, "SENTINEL FAILOVER mymaster")},
				Checks: []kit.Check{
					expectMasterField(sentinel1, "parallel-syncs", "4").For(291),
					expectEventReported(sentinel1, "+switch-master").For(291),
					expectParallelResyncs(2, 4).For(291),
				},
			},
		},
	})
}

// resyncStats describes how the other replicas switched to the new master in this step.
type resyncStats struct {
	replicaCount, maxParallel int           // number of replicas, and the most at the same time
	took                      time.Duration // from the first command until the last replica follows
}

// readResyncStats reads this from the events of sentinel-1. A replica counts from +slave-reconf-sent to
// +slave-reconf-done.
func readResyncStats(r *kit.Run) resyncStats {
	var out resyncStats
	var first time.Time
	under := map[string]bool{}
	for _, e := range expect.Events(r, func(e view.Event) bool { return e.Node == sentinel1 }) {
		switch e.Fields["name"] {
		case "+slave-reconf-sent":
			if first.IsZero() {
				first = e.At
			}
			under[e.Fields["instance"]] = true
			out.replicaCount++
			out.maxParallel = max(out.maxParallel, len(under))
		case "+slave-reconf-done", "-slave-reconf-sent-timeout":
			delete(under, e.Fields["instance"])
			out.took = e.At.Sub(first)
		}
	}
	return out
}

// expectParallelResyncs expects at least three replicas to have switched to the new master. The largest number that switched at the
// same time must be between least and most.
func expectParallelResyncs(minimum, maximum int) kit.Check {
	en, zh := fmt.Sprintf("at most %d of the replicas resynced at once", maximum), fmt.Sprintf("同时重新同步的从节点不超过 %d 个", maximum)
	if minimum > 1 {
		en, zh = "several replicas resynced at once", "多个从节点同时重新同步"
	}
	return expect.That(en, zh, func(_ context.Context, r *kit.Run) (string, error) {
		got := readResyncStats(r)
		kit.Key[int]("at-once").Set(r, got.maxParallel)
		r.Measure("replicas that resynced at once", "同时重新同步的从节点数", got.maxParallel)
		r.Measure("from the first order until the last replica follows", "从第一条命令到最后一个从节点改为复制新主节点", got.took)
		seen := r.Say("%s, %d at once, in %s", "%s 个从节点，同时 %d 个，用时 %s",
			kit.Count(got.replicaCount, "replica", "replicas"), got.maxParallel, kit.Seconds(got.took))
		if got.replicaCount < 3 {
			return seen, r.Errorf("at least 3 replicas have to resync", "至少要有 3 个从节点重新同步")
		}
		return seen, expect.ErrorIf(r, got.maxParallel < minimum || got.maxParallel > maximum, "not between %d and %d at once", "同时进行的不在 %d 与 %d 之间", minimum, maximum)
	})
}

func answerHowManyAtOnce(_ context.Context, r *kit.Run) (string, error) {
	switch got := readResyncStats(r); {
	case got.replicaCount <= 1:
		return "one-only", nil
	case got.maxParallel > 1:
		return "all-at-once", nil
	}
	return "one-by-one", nil
}
