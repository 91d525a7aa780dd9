package replication

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

const (
	lagMedianVal        kit.Key[time.Duration] = "lag-median"
	lagMaxVal           kit.Key[time.Duration] = "lag-max"
	lagFirstQuartileVal kit.Key[time.Duration] = "lag-best" // the longest among the fastest quarter

	unackedBytesVal kit.Key[int64] = "unconfirmed" // how many bytes a replica had not confirmed when the master said OK to the last of them
)

// firstWriteLesson: a write on the master appears on every replica.
func firstWriteLesson() kit.Exercise {
	return kit.Exercise{
		ID: "replication/first-write", Chapter: chapterID, Items: []int{11, 12, 172},
		After:    []string{"replication/start-all"},
		Topology: func() lab.Topology { return lab.OneToMany(2) },
		Steps: []kit.Step{
			{
				Name: "before",
				Look: []kit.Cmd{kit.At(node1, "GET name"), kit.At(node2, "GET name"), kit.At(node3, "GET name")},
				Checks: []kit.Check{
					expect.NoKey(node1, "name").For(11),
					expect.NoKey(node2, "name").For(11),
					expect.NoKey(node3, "name").For(11),
				},
			},
			{
				Name:     "write",
				Commands: []kit.Cmd{kit.At(node1, "SET name king")},
				Look:     []kit.Cmd{kit.At(node2, "GET name"), kit.At(node3, "GET name")},
				Checks: []kit.Check{
					expect.Get(node1, "name", "king").For(172),
					expect.Get(node2, "name", "king").For(12, 172),
					expect.Get(node3, "name", "king").For(12, 172),
				},
			},
			{
				Name:   "lag",
				Answer: answerHowMuchLag,
				Do:     expect.Sequence(measureLag, writeWithSilentReplica),
				Checks: []kit.Check{expectLagMeasured().For(12)},
			},
			{
				Name:     "delete",
				Commands: []kit.Cmd{kit.At(node1, "DEL name")},
				Checks: []kit.Check{
					expect.NoKey(node1, "name"),
					expect.NoKey(node2, "name").For(172),
					expect.NoKey(node3, "name").For(172),
				},
			},
		},
	}
}

// measureLag writes one key many times. Each time it waits until a replica has the new value.
func measureLag(ctx context.Context, r *kit.Run) error {
	const rounds = 40
	lags := make([]time.Duration, rounds)
	for i := range rounds {
		want := fmt.Sprint(i)
		if _, err := expect.Ask(ctx, r, node1, "SET", "stamp", want); err != nil {
			return err
		}
		from, wall := r.Lab.Clock().Now(), time.Now()
		for {
			got, err := expect.Ask(ctx, r, node2, "GET", "stamp")
			if err == nil && got == want {
				break
			}
			if time.Since(wall) > expect.SyncWithin {
				return cmp.Or(err, r.Errorf("%s still has the value %s, not %s", "%s 的值仍是 %s，不是 %s", node2, got, want))
			}
			// Give the nodes time to work, and let simulated time pass.
			if err := r.Sleep(ctx, 50*time.Microsecond); err != nil {
				return err
			}
		}
		lags[i] = r.Lab.Clock().Now().Sub(from)
	}
	slices.Sort(lags)
	lagMedianVal.Set(r, lags[rounds/2].Round(time.Microsecond))
	lagMaxVal.Set(r, lags[rounds-1].Round(time.Microsecond))
	lagFirstQuartileVal.Set(r, lags[rounds/4])
	r.Measure("lag, median of 40 writes", "延迟，40 次写入的中位数", lagMedianVal.Or(r, 0).String())
	r.Measure("lag, the worst", "延迟，最慢的一次", lagMaxVal.Or(r, 0).String())
	return nil
}

// writeWithSilentReplica acts as a replica that follows the stream and confirms nothing. If OK meant that the replicas have a write, the master
// would not answer this one.
func writeWithSilentReplica(ctx context.Context, r *kit.Run) error {
	id, offset, err := replkit.ReplIDAndOffset(ctx, r, node1)
	if err != nil {
		return err
	}
	c, rep, err := replkit.DialAsReplica(ctx, r, node1, id, offset+1)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	if rep.Full || rep.Err != nil {
		return r.Errorf("PSYNC %s %d was answered with %s", "PSYNC %s %d 的回复是 %s", id, offset+1, rep.Line)
	}
	if _, err := expect.Ask(ctx, r, node1, "SET", "nobody", "confirms"); err != nil {
		return err
	}
	info, err := expect.Section(ctx, r, node1, "replication")
	if err != nil {
		return err
	}
	for name, line := range info {
		if strings.HasPrefix(name, "slave") && replkit.InfoLineValue(line, "port") == fmt.Sprint(replkit.FakeReplicaPort) {
			confirmed, err := strconv.ParseInt(replkit.InfoLineValue(line, "offset"), 10, 64)
			if err != nil {
				return err
			}
			end, err := strconv.ParseInt(info["master_repl_offset"], 10, 64)
			unackedBytesVal.Set(r, end-confirmed)
			return err
		}
	}
	return r.Errorf("%s does not list the pretend replica", "%s 没有列出模拟从节点", node1)
}

func expectLagMeasured() kit.Check {
	return expect.That("40 writes were seen on the replica, each timed", "从节点上看到了 40 次写入，每次都计了时",
		expect.Using(lagMedianVal, func(ctx context.Context, r *kit.Run, median time.Duration) (string, error) {
			v, err := expect.Ask(ctx, r, node2, "GET", "stamp")
			if err == nil && v != "39" {
				err = r.Errorf("node-2 does not have the last write", "node-2 上没有最后一次写入")
			}
			return r.Say("median %v, worst %v", "中位数 %v，最慢 %v", median, lagMaxVal.Or(r, 0)), err
		}))
}

func answerHowMuchLag(_ context.Context, r *kit.Run) (string, error) {
	// A lag of zero is only possible where time is simulated, and does not mean that OK waits for the replica.
	open, err := unackedBytesVal.Get(r)
	if err != nil || open <= 0 {
		return "none", err
	}

	// Each round begins when the previous value has arrived. If a master sent its changes once a second, nearly every round would take
	// nearly a second. A busy machine only slows some rounds, and not the fastest quarter.
	best, err := lagFirstQuartileVal.Get(r)
	return expect.Either(best < time.Second/2, "milliseconds", "second"), err
}
