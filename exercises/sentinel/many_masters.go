package sentinel

import (
	"context"
	"fmt"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
)

// secondMaster is the name of a second master beside "mymaster". It is node-3, and node-4 is its replica.
const secondMaster = "sessions"

// manyMastersLesson: the same sentinels watch two masters, and a failure of one does not affect the other.
func manyMastersLesson() kit.Exercise {
	return withLessonDefaults(kit.Exercise{
		ID: "sentinel/many-masters", Items: []int{48, 214, 288},
		After:    []string{"sentinel/failover"},
		Topology: twoMastersTopology,
		Steps: []kit.Step{
			{
				Name: "two-names",
				Look: []kit.Cmd{kit.At(sentinel1, "SENTINEL MASTERS"), kit.At(sentinel1, "SENTINEL CKQUORUM "+secondMaster)},
				Checks: []kit.Check{
					expectWatchesBoth(sentinel1).For(48, 214, 288), expectWatchesBoth(sentinel2).For(288), expectWatchesBoth(sentinel3).For(288),
					expectCkquorumOK(sentinel1, lab.MyMaster, 3), expectCkquorumOK(sentinel1, secondMaster, 3),
				},
			},
			{
				Name:     "one-fails",
				Commands: []kit.Cmd{kit.AtLab("kill " + node1)},
				Look:     []kit.Cmd{kit.At(sentinel1, "SENTINEL MASTERS")},
				Checks: []kit.Check{
					expect.Down(node1), expectNewMasterAgreed(node1).For(48, 214),
					expectFailoverFinished(node1),
					expectMasterUnaffected(secondMaster).In(downDetectionTimeout).For(48, 214, 288),
					expectReportsMaster(sentinel1, secondMaster, node3).For(48),
					expect.Replicas(node3, 1).For(48),
					expect.Reply(node3, "OK", "SET", "user", "7").For(48),
				},
			},
			{
				Name:   "the-other",
				Answer: answerMustTheSecondWait,
				Commands: []kit.Cmd{
					kit.AtLab("kill " + node3),
				},
				Checks: []kit.Check{
					expectReportsMaster(sentinel1, secondMaster, node4).For(48, 214),
					expectReportsMaster(sentinel2, secondMaster, node4), expectReportsMaster(sentinel3, secondMaster, node4),
					expectSecondFailoverPrompt().For(288),
				},
			},
		},
	})
}

func twoMastersTopology() lab.Topology {
	t := lab.OneToMany(1)
	t.Name = "two masters"
	t.Nodes = append(t.Nodes, backend.NodeSpec{ID: node3}, backend.NodeSpec{ID: node4, Follows: node3})
	return t.WithSentinels(3,
		backend.Watch{Name: secondMaster, Master: node3, Quorum: 2,
			Settings: timeoutDirectives(backend.Directive{Name: "failover-timeout", Value: shortFailoverTimeout})},
		backend.Watch{Name: lab.MyMaster, Master: node1, Quorum: 2, Settings: timeoutDirectives()}, // the last watch sets {val:failover-timeout}
	).WithSplitPorts(firstDataPort, firstSentinelPort)
}

func expectWatchesBoth(sentinel string) kit.Check {
	return expectWatchedMasters("SENTINEL MASTERS on "+sentinel+" lists mymaster and sessions, with one replica each",
		sentinel+" 的 SENTINEL MASTERS 列出 mymaster 和 sessions，各有一个从节点",
		sentinel, []string{"name", "num-slaves"}, lab.MyMaster+" 1", secondMaster+" 1")
}

func expectMasterUnaffected(name string) kit.Check {
	state := func(ctx context.Context, r *kit.Run) (string, error) {
		f, err := expect.SentinelMaster(ctx, r, sentinel1, name)
		return fmt.Sprintf("%s:%s, config-epoch %s, flags %s", f["ip"], f["port"], f["config-epoch"], f["flags"]), err
	}
	events := matchEvent("", "+odown").Or(matchEvent("", "+try-failover")).Or(matchEvent("", "+switch-master")).And(matchEventAbout(name))
	return expect.Compare(name+" is untouched: same address and epoch, never o_down, no failover", name+" 不受影响：地址、纪元不变，没有 o_down，也没有故障转移",
		state, func(r *kit.Run, before, now string) (string, error) {
			if e, ok := expect.FirstEvent(r, events); ok {
				return e.Node + ": " + e.Text, r.Errorf("this should not have happened", "这不应该发生")
			}
			return now, expect.ErrorIf(r, now != before, "it was %s", "之前是 %s", before)
		})
}

// wasSecondFailoverDelayed reports whether the failover of the second master was delayed after the sentinels had agreed that it was down, and for how
// long. It does not count from the first failover, because the learner may read between the two. A sentinel logs such a delay. Where time
// is simulated, a failover without a delay starts at once.
func wasSecondFailoverDelayed(r *kit.Run) (bool, time.Duration, error) {
	down, found := expect.FirstEvent(r, matchDownEvent(secondMaster, "+odown"))
	try, tried := expect.FirstEvent(r, matchEvent("", "+try-failover").And(matchEventAbout(secondMaster)))
	if !found || !tried {
		return false, 0, r.Errorf("no sentinel has tried to replace the master of %s", "还没有哨兵尝试替换 %s 的主节点", secondMaster)
	}
	took := try.At.Sub(down.At)
	waited, err := failoverWasDelayed(r, secondMaster)
	return waited || !r.AtMost(took, time.Second), took, err
}

func expectSecondFailoverPrompt() kit.Check {
	return expect.That("the first failover did not delay the second", "第一次故障转移没有推迟第二次",
		func(_ context.Context, r *kit.Run) (string, error) {
			waited, took, err := wasSecondFailoverDelayed(r)
			if err != nil {
				return "", err
			}
			r.Measure("from o_down to the failover", "从 o_down 到开始故障转移", took)
			seen := r.Say("+try-failover for %s came %s after its +odown", "%s 的 +try-failover 出现在 +odown 之后 %s",
				secondMaster, kit.Seconds(took))
			if waited {
				return seen, r.Errorf("it waited", "它等待了")
			}
			return r.Say(`%s, with no "Next failover delay" in between`, `%s，其间日志里没有 "Next failover delay"`, seen), nil
		})
}

func answerMustTheSecondWait(_ context.Context, r *kit.Run) (string, error) {
	waited, _, err := wasSecondFailoverDelayed(r)
	return expect.Either(waited, "after-wait", "at-once"), err
}
