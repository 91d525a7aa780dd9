package documents

import (
	"context"
	"strconv"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// A goal such as "it could fail over" is about the future, so its check reads the settings that decide it.

// maxTimeout is the longest timeout with which such a goal holds. Redis's defaults are all shorter.
const maxTimeout = 5 * time.Minute

// checkTimeout returns an error if a node's setting, in some unit, is above maxTimeout.
func checkTimeout(r *kit.Run, node, name, value string, unit time.Duration) error {
	count, err := strconv.ParseInt(value, 10, 64)
	if err != nil {
		return err
	}
	return expect.ErrorIf(r, count > int64(maxTimeout/unit), "%s has %s %d, which is over 5 minutes",
		"%s 的 %s 是 %d，超过了 5 分钟", node, name, count)
}

// expectTimelyLagLimit expects a master to notice in time that a replica's heartbeats have stopped.
func expectTimelyLagLimit(master string) kit.Check {
	const name = "min-replicas-max-lag"
	return kit.Check{Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		value, err := expect.ConfigValue(ctx, r, master, name)
		if err != nil {
			return "", err
		}
		return "", checkTimeout(r, master, name, value, time.Second)
	}}
}

// expectTimelyElection expects a running member to notice a dead master in time, also after a restart.
func expectTimelyElection(node string) kit.Check {
	const name = clusterkit.NodeTimeoutDirective
	return kit.Check{Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		value, err := expect.ConfigValue(ctx, r, node, name)
		if err != nil {
			return "", err
		}
		if err := checkTimeout(r, node, name, value, time.Millisecond); err != nil {
			return "", err
		}
		saved, err := savedValue(r, node, name, clusterkit.DefaultNodeTimeoutMs)
		if err != nil {
			return "", err
		}
		return "", checkTimeout(r, node+"/redis.conf", name, saved, time.Millisecond)
	}}
}

// findFailoverObstacle returns what would keep one of the sentinels from a failover, although it has a quorum.
func findFailoverObstacle(ctx context.Context, r *kit.Run, sentinels []string) error {
	for _, id := range sentinels {
		fields, err := expect.SentinelMaster(ctx, r, id, lab.MyMaster)
		if err != nil {
			return err
		}
		for _, name := range []string{"down-after-milliseconds", "failover-timeout"} {
			if err := checkTimeout(r, id, name, fields[name], time.Millisecond); err != nil {
				return err
			}
		}
		if err := checkCandidates(ctx, r, id); err != nil {
			return err
		}
	}
	return nil
}

// checkCandidates returns an error unless a sentinel reaches a replica that it may promote.
func checkCandidates(ctx context.Context, r *kit.Run, sentinel string) error {
	replicas, err := expect.SentinelReplicas(ctx, r, sentinel, lab.MyMaster)
	if err != nil {
		return err
	}
	plain, cancel := untraced(ctx)
	defer cancel()
	for id, fields := range replicas {
		isReached := !expect.HasFlag(fields, "s_down") && !expect.HasFlag(fields, "disconnected")
		priority, _ := priorityOf(plain, r, id) // the sentinel's copy may be old; 0 without an answer
		if isReached && priority > 0 {
			return nil
		}
	}
	return r.Errorf("%s reaches no replica with a replica-priority above 0",
		"%s 连不上任何 replica-priority 大于 0 的从节点", sentinel)
}
