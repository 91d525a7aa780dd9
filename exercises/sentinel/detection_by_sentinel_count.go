package sentinel

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
)

// Three masters, named after the number of sentinels that watch them.
const (
	oneSentinelMaster   = "by-one"
	oneSentinelReplica  = "by-one-2"
	threeSentinelMaster = "by-three"
	fiveSentinelMaster  = "by-five"
)

// detectionLesson: more sentinels make failure detection more reliable, but not faster.
func detectionLesson() kit.Exercise {
	return withLessonDefaults(kit.Exercise{
		ID: "sentinel/detection", Items: []int{282},
		After:    []string{"sentinel/majority"},
		Needs:    []backend.Capability{backend.CanFault},
		Topology: oneThreeFiveSentinelsTopology,
		Steps: []kit.Step{
			{
				Name:   "false-alarm",
				Answer: answerWhoIsReplaced,
				Commands: []kit.Cmd{
					kit.AtLab("cut " + sentinel1 + " " + oneSentinelMaster + " sentinel"),
					kit.AtLab("cut " + sentinel1 + " " + threeSentinelMaster + " sentinel"),
					kit.AtLab("cut " + sentinel1 + " " + fiveSentinelMaster + " sentinel"),
				},
				Look: []kit.Cmd{kit.At(sentinel1, "SENTINEL MASTERS"), kit.At(sentinel2, "SENTINEL MASTERS")},
				Checks: []kit.Check{
					expectMasterFlag(sentinel1, threeSentinelMaster, "s_down", "o_down").For(282),
					expectMasterFlag(sentinel1, fiveSentinelMaster, "s_down", "o_down").For(282),
					expectReportsMaster(sentinel1, oneSentinelMaster, oneSentinelReplica).For(282),
					expect.Role(oneSentinelMaster, "master").For(282), expect.Role(oneSentinelReplica, "master").For(282),
					withWatchedEvents("+odown", expect.NoEvent("the others do not agree: neither by-three nor by-five is o_down",
						"其他哨兵不同意：by-three 和 by-five 都没有成为 o_down",
						2*time.Minute, 2500*time.Millisecond, matchDownEvent(threeSentinelMaster, "+sdown"),
						matchDownEvent(threeSentinelMaster, "+odown").Or(matchDownEvent(fiveSentinelMaster, "+odown")))).For(282),
					expectMasterFlag(sentinel2, threeSentinelMaster, "master", "s_down").For(282),
				},
			},
			{
				Name:     "speed",
				Answer:   answerIsFiveFaster,
				Do:       healAndAwaitMastersUp,
				Commands: []kit.Cmd{kit.AtLab("kill " + threeSentinelMaster), kit.AtLab("kill " + fiveSentinelMaster)},
				Checks: []kit.Check{
					expectDetectedDown(threeSentinelMaster).For(282), expectDetectedDown(fiveSentinelMaster).For(282),
					expect.Both(expectMasterFlag(sentinel1, threeSentinelMaster, "o_down", ""), expectMasterFlag(sentinel1, fiveSentinelMaster, "o_down", "")).
						Named("sentinel-1 flags both masters o_down", "sentinel-1 给两个主节点都打上 o_down 标记"),
				},
			},
		},
	})
}

// oneThreeFiveSentinelsTopology returns three masters and five sentinels. The first sentinel watches all three masters, the next two watch
// by-three and by-five, and the last two only by-five. Only by-one has a replica that can be promoted.
func oneThreeFiveSentinelsTopology() lab.Topology {
	t := lab.Topology{Name: "one, three, five", Nodes: []backend.NodeSpec{
		{ID: oneSentinelMaster}, {ID: oneSentinelReplica, Follows: oneSentinelMaster}, {ID: threeSentinelMaster}, {ID: fiveSentinelMaster},
	}}
	watch := func(name string, quorum int, more ...backend.Directive) backend.Watch {
		return backend.Watch{Name: name, Master: name, Quorum: quorum, Settings: timeoutDirectives(more...)}
	}
	one, three, five := watch(oneSentinelMaster, 1, backend.Directive{Name: "failover-timeout", Value: shortFailoverTimeout}), watch(threeSentinelMaster, 2), watch(fiveSentinelMaster, 3)
	return t.WithSentinels(1, one, three, five).WithSentinels(2, three, five).WithSentinels(2, five).
		WithSplitPorts(firstDataPort, firstSentinelPort)
}

// healAndAwaitMastersUp removes the faults and waits until the first sentinel considers no master down.
func healAndAwaitMastersUp(ctx context.Context, r *kit.Run) error {
	err := r.Lab.Heal()
	for _, name := range []string{threeSentinelMaster, fiveSentinelMaster} {
		err = cmp.Or(err, expect.Await(expectMasterFlag(sentinel1, name, "master", "s_down"))(ctx, r))
	}
	return err
}

// timeToODown returns the time from a master's death to its first +odown.
func timeToODown(r *kit.Run, name string) (time.Duration, error) {
	dead, ok := expect.FirstEvent(r, expect.Kind(view.EventKilled, name))
	if !ok {
		return 0, r.Errorf("%s is still running", "%s 仍在运行", name)
	}
	down, ok := expect.FirstEvent(r, matchDownEvent(name, "+odown"))
	return down.At.Sub(dead.At), expect.ErrorIf(r, !ok, "no sentinel has reported +odown for %s", "还没有哨兵对 %s 发出 +odown", name)
}

// minDetectionTime returns the shortest possible time from a master's death to its +odown. A sentinel counts from the last reply, which may
// be a ping period older than the death, or slightly more on a busy machine.
func minDetectionTime(r *kit.Run) time.Duration {
	return downAfterVal.Or(r, 0) - pingPeriod - 500*time.Millisecond
}

func expectDetectedDown(name string) kit.Check {
	return expect.That(name+" was not o_down before down-after-milliseconds had passed",
		"过了 down-after-milliseconds，"+name+" 才成为 o_down",
		func(_ context.Context, r *kit.Run) (string, error) {
			took, err := timeToODown(r, name)
			if err != nil {
				return "", err
			}
			seen, err := measureDuration(r, "found-"+name, "until "+name+" is o_down", name+" 成为 o_down 用时",
				took, minDetectionTime(r), downAfterVal.Or(r, 0)+8*time.Second)
			return r.Say("+odown came %s after the kill; down-after-milliseconds is %s",
				"杀死后 %s 出现 +odown；down-after-milliseconds 是 %s", seen, kit.Seconds(downAfterVal.Or(r, 0))), err
		}).In(downDetectionTimeout)
}

func answerWhoIsReplaced(_ context.Context, r *kit.Run) (string, error) {
	var found []string
	for _, name := range []string{oneSentinelMaster, threeSentinelMaster, fiveSentinelMaster} {
		if _, ok := expect.FirstEvent(r, matchDownEvent(name, "+odown")); ok {
			found = append(found, name)
		}
	}
	switch {
	case len(found) == 0:
		return "none", nil
	case slices.Equal(found, []string{oneSentinelMaster}):
		return "by-one", nil
	case len(found) == 3:
		return "all", nil
	}
	return "", r.Errorf("only these are o_down: %s", "只有这些是 o_down：%s", strings.Join(found, ", "))
}

// answerIsFiveFaster returns which of the two masters was considered down before the limit had passed, or "same" if neither was.
func answerIsFiveFaster(_ context.Context, r *kit.Run) (string, error) {
	for _, name := range []string{fiveSentinelMaster, threeSentinelMaster} {
		if took, err := timeToODown(r, name); err != nil || took < minDetectionTime(r) {
			return name, err
		}
	}
	return "same", nil
}
