package sentinel

import (
	"context"
	"fmt"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
)

// minReplicasMaxLagSeconds is the value of min-replicas-max-lag in the lessons that set it, in seconds.
const minReplicasMaxLagSeconds = 3

// minReplicasTopology returns the usual topology with a master that only accepts writes while a replica keeps up.
func minReplicasTopology() lab.Topology {
	return threeWithFastRetryTopology().With(
		backend.Directive{Name: "min-replicas-to-write", Value: "1"}, backend.Directive{Name: "min-replicas-max-lag", Value: fmt.Sprint(minReplicasMaxLagSeconds)})
}

// boundedLossLesson: a master that is cut off stops accepting writes in time, and the writer can tell which writes are at risk.
func boundedLossLesson() kit.Exercise {
	return withLessonDefaults(kit.Exercise{
		ID:       "sentinel/bounded-loss",
		After:    []string{"sentinel/lost-writes", "operations/min-replicas"},
		Needs:    []backend.Capability{backend.CanFault},
		Topology: minReplicasTopology,
		Steps: []kit.Step{
			{
				Name:     "stops",
				Answer:   expect.Using(minorityWriterVal, answerHowLongDoesItAccept),
				Do:       startMinorityWriter(true),
				Commands: []kit.Cmd{partitionCommand(minReplicasTopology(), node1)},
				Look:     []kit.Cmd{kit.At(node1, "INFO replication"), kit.At(node1, "SET k v")},
				Checks: []kit.Check{
					expect.Fails(node1, "NOREPLICAS", "SET", "k", "v").In(downDetectionTimeout).For(338),
					expectWritesStoppedInTime().For(338),
					expectNewMasterAgreed(node1),
				},
			},
			{
				Name:   "account",
				Look:   []kit.Cmd{kit.At(node1, "LLEN "+writerListKey), kit.At(sentinel1, "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster")},
				Checks: []kit.Check{expectOnlyUnconfirmedLost().For(338)},
			},
		},
	})
}

// expectWritesStoppedInTime expects that the master refused all writes from some moment after the cut, because it had no replicas. It may
// notice later than the allowed lag: replicas acknowledge once a second, and a master checks them once a second.
func expectWritesStoppedInTime() kit.Check {
	const maximum = minReplicasMaxLagSeconds*time.Second + 4*time.Second
	return expect.That("the master accepted writes for a while after the cut, then refused them all",
		"网络分区后，主节点还接受了一段时间写入，之后全部拒绝",
		expect.Using(minorityWriterVal, func(_ context.Context, r *kit.Run, b *minorityWriter) (string, error) {
			d, err := timeToLastAckedWrite(r, b)
			if err != nil {
				return "", err
			}
			seen := b.observer.Seen()
			if n := len(seen.Outages); seen.Errors["NOREPLICAS"] == 0 || n == 0 || !seen.Outages[n-1].To.IsZero() {
				return kit.Seconds(d), r.Errorf("the master still accepts writes", "主节点仍在接受写入")
			}
			r.CiteSource(kit.FromProgram)
			lastAck, err := measureDuration(r, "last-ack", "writes accepted after the cut for", "网络分区后仍接受写入的时间", d, 1, maximum)
			return r.Say("the last OK came %s after the cut, then NOREPLICAS (%d×)", "断开 %s 后得到最后一个 OK，之后是 NOREPLICAS（%d 次）",
				lastAck, seen.Errors["NOREPLICAS"]), err
		})).In(expect.SyncWithin)
}

// timeToLastAckedWrite returns the time from this step's partition to the last write that the master acknowledged to the writer.
func timeToLastAckedWrite(r *kit.Run, b *minorityWriter) (time.Duration, error) {
	cut, ok := expect.FirstEvent(r, func(e view.Event) bool { return e.Kind == lab.EventFault })
	if !ok {
		return 0, r.Errorf("the network is not partitioned", "还没有网络分区")
	}
	_, _, last := b.acked()
	return last.Sub(cut.At), nil
}

func expectOnlyUnconfirmedLost() kit.Check {
	return expect.That("only writes for which WAIT returned 0 are lost", "丢失的写入都是 WAIT 返回 0 的",
		probeLostWrites(func(_ context.Context, r *kit.Run, b *minorityWriter, lost []lab.Stamp) (string, error) {
			waited, alone, _ := b.acked()
			lostWaited, lostAlone := countCommonStamps(waited, lost), countCommonStamps(alone, lost)
			r.Measure("lost, of those with WAIT 0", "丢失的写入（WAIT 返回 0 的）", lostAlone)
			r.Measure("lost, of those with WAIT 1 or more", "丢失的写入（WAIT 返回 1 以上的）", lostWaited)
			seen := r.Say("%d with WAIT ≥ 1, %d of them lost; %d with WAIT 0, %d of them lost",
				"WAIT ≥ 1 的 %d 次，丢失 %d 次；WAIT 0 的 %d 次，丢失 %d 次", len(waited), lostWaited, len(alone), lostAlone)
			switch {
			case len(waited) == 0:
				return seen, r.Errorf("no replica has acknowledged a write", "从节点还没有确认过写入")
			case lostWaited > 0:
				return seen, r.Errorf("a replica had acknowledged some lost writes", "丢失的写入中有从节点确认过的")
			}
			return seen, expect.ErrorIf(r, lostAlone == 0, "no acknowledged write is lost", "已确认的写入都没有丢失")
		}))
}

func answerHowLongDoesItAccept(_ context.Context, r *kit.Run, b *minorityWriter) (string, error) {
	d, err := timeToLastAckedWrite(r, b)
	switch {
	case b.observer.Seen().Errors["NOREPLICAS"] == 0:
		return "demoted", err
	case d < time.Second:
		return "none", err
	}
	return "seconds", err
}
