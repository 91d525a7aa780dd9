package sentinel

import (
	"context"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
)

// failoverLesson: the master dies, and the sentinels replace it without an operator.
func failoverLesson() kit.Exercise {
	return withLessonDefaults(kit.Exercise{
		ID: "sentinel/failover", Items: []int{39, 40, 41, 45, 50, 194, 278},
		After:    []string{"replication/master-dies"},
		Topology: classicTopology,
		Steps: []kit.Step{
			{
				Name:     "kill",
				Answer:   answerHowLongUntilThereIsAMaster,
				Do:       startWriter,
				Commands: []kit.Cmd{kit.AtLab("kill " + node1)},
				Checks: []kit.Check{
					expect.Down(node1),
					expectNewMasterAgreed(node1).For(39, 45, 278),
					expectOtherRunID().For(40),
					expectNotBeforeDownAfter().For(41),
				},
			},
			{
				Name: "after",
				Look: []kit.Cmd{kit.At(sentinel1, "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster"), kit.At(sentinel1, "SENTINEL REPLICAS mymaster")},
				Checks: []kit.Check{
					expectOtherReplicaFollows().For(45, 50),
					expectWritesContinue().For(194),
					expectOutageUntilPromotion().For(194),
				},
			},
		},
	})
}

func expectOtherRunID() kit.Check {
	runID := func(ctx context.Context, r *kit.Run) (string, error) {
		f, err := sentinelMasterFields(ctx, r, sentinel1)
		return f["runid"], err
	}
	return expect.Compare("the watched master has a different run id", "被监控主节点的 run id 与之前不同", runID,
		func(r *kit.Run, before, now string) (string, error) {
			return r.Say("runid %.8s… before, %.8s… now", "runid 之前 %.8s…，现在 %.8s…", before, now),
				expect.ErrorIf(r, len(now) != 40 || now == before, "it is not a new one", "不是新的")
		}).In(newMasterTimeout)
}

// failoverDuration returns the time from the master's death to the announcement of a new one.
func failoverDuration(r *kit.Run) (time.Duration, error) {
	f, err := latestFailover(r)
	if err != nil {
		return 0, err
	}
	took, ok := f.Between(view.StageFault, view.StageSwitch)
	return took, expect.ErrorIf(r, !ok, "no sentinel has announced a new master", "还没有哨兵公布新的主节点")
}

func expectNotBeforeDownAfter() kit.Check {
	return expect.That("the switch came later than down-after-milliseconds", "故障转移发生在 down-after-milliseconds 之后",
		func(_ context.Context, r *kit.Run) (string, error) {
			took, err := failoverDuration(r)
			if err != nil {
				return "", err
			}
			seen, err := measureDuration(r, "switch-after", "from kill to the new address", "从杀死到公布新地址",
				took, minDetectionTime(r), 0)
			return r.Say("the switch came %s after the kill; down-after-milliseconds is %s",
				"杀死后 %s 完成切换；down-after-milliseconds 是 %s", seen, kit.Seconds(downAfterVal.Or(r, 0))), err
		}).In(newMasterTimeout)
}

const pingPeriod = time.Second

func expectOtherReplicaFollows() kit.Check {
	return expect.That("the remaining replica follows the new master", "剩下的从节点复制新的主节点",
		expect.Using(newMasterVal, func(ctx context.Context, r *kit.Run, to string) (string, error) {
			return expect.Follows(expect.Either(to == node2, node3, node2), to).Probe(ctx, r)
		})).In(newMasterTimeout)
}

// failedElectionTime returns the time between the first and the last election. It is zero unless votes were split and nobody won.
func failedElectionTime(f view.Failover) time.Duration {
	var tries []time.Time
	for _, s := range f.Stages {
		if s.Name == view.StageTry {
			tries = append(tries, s.At)
		}
	}
	if len(tries) == 0 {
		return 0
	}
	return tries[len(tries)-1].Sub(tries[0])
}

func expectOutageUntilPromotion() kit.Check {
	return expect.That("writes failed until a replica was promoted, and worked after that", "写入一直失败，直到有从节点被提升，之后恢复正常",
		expect.Using(writerObserverVal, func(_ context.Context, r *kit.Run, o *lab.Observer) (string, error) {
			d := o.Unwritable()
			r.Measure("no writes for", "无法写入的时间", d)
			f, err := latestFailover(r)
			if err != nil {
				return "", err
			}
			killed, _ := f.First(view.StageFault)
			promoted, ok := f.First(view.StagePromoted)
			for _, out := range o.Seen().Outages {
				switch {
				case !ok || out.To.IsZero():
					return kit.Seconds(d), r.Errorf("writes still fail", "写入仍然失败")
				case out.To.Before(killed.At): // an earlier outage, because a busy machine answered late
					continue
				case out.To.Before(promoted.At):
					return kit.Seconds(d), r.Errorf("writes worked before the promotion", "提升之前写入就恢复了")
				}
				maximum := downAfterVal.Or(r, 0) + failedElectionTime(f) + 15*time.Second
				seen := r.Say("promoted after %s, writes again after %s", "%s 后完成提升，%s 后恢复写入",
					kit.Seconds(promoted.At.Sub(killed.At)), kit.Seconds(out.To.Sub(killed.At)))
				return seen, expect.ErrorIf(r, !r.AtMost(d, maximum), "longer than %s", "超过了 %s", maximum)
			}
			return r.Say("no outage", "没有中断"), r.Errorf("writes should have failed for a while", "写入应该中断过一段时间")
		}))
}

func answerHowLongUntilThereIsAMaster(_ context.Context, r *kit.Run) (string, error) {
	took, err := failoverDuration(r)
	if err != nil {
		return "", err
	}
	waited, err := failoverWasDelayed(r, lab.MyMaster)
	switch {
	case took < minDetectionTime(r):
		return "at-once", nil
	case waited:
		return "failover-timeout", nil
	}
	return "down-after", err
}
