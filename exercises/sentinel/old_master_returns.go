package sentinel

import (
	"context"
	"time"

	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/view"
	"redislab/node/redis/event"
	"redislab/node/redis/version"
)

// keyWrittenToOldMaster is a key written to the old master while that still considers itself a master.
const keyWrittenToOldMaster = "late"

// lateWriteNoteVal is a sentence for learners who wrote too late to see a write disappear.
const lateWriteNoteVal kit.Key[string] = "late-fate"

// oldMasterLesson: the dead master comes back, is a master for a few seconds, and then becomes a replica.
func oldMasterLesson() kit.Exercise {
	return withLessonDefaults(kit.Exercise{
		ID: "sentinel/old-master", Items: []int{35, 36, 49, 225},
		Since:    version.Redis70,
		After:    []string{"sentinel/failover"},
		Topology: classicTopology,
		Begin:    shortenInfoPeriodInRealTime,
		Steps: []kit.Step{
			{
				Name: "before",
				Look: []kit.Cmd{kit.At(sentinel1, "SENTINEL MASTER mymaster")},
				Checks: []kit.Check{
					expectMasterField(sentinel1, "config-epoch", "0").For(36),
					expectMasterField(sentinel1, "role-reported", "master").For(35),
					expectRoleTimeGrows().For(35),
				},
			},
			{
				Name:     "switch",
				Commands: []kit.Cmd{kit.AtLab("kill " + node1)},
				Look:     []kit.Cmd{kit.At(sentinel1, "SENTINEL MASTER mymaster"), kit.At(sentinel1, "SENTINEL REPLICAS mymaster")},
				Checks: []kit.Check{
					expect.Down(node1), expectNewMasterAgreed(node1),
					expectEpochIncreased().For(36),
					expectRoleTimeRestarts().For(35),
				},
			},
			{
				Name:     "return",
				Answer:   answerWhatComesBack,
				Commands: []kit.Cmd{program.Server(node1), kit.At(node1, "SET "+keyWrittenToOldMaster+" yes")},
				Look:     []kit.Cmd{kit.At(sentinel1, "SENTINEL REPLICAS mymaster"), kit.At(node1, "ROLE")},
				Checks: []kit.Check{
					expectEventReported("", "+convert-to-slave").In(demotionTimeout).For(225),
					expectDemotedAfterHellos().For(225),
					expectFollowsNewMaster(node1).For(49),
					expect.NoKey(node1, keyWrittenToOldMaster).In(expect.SyncWithin).For(49),
				},
			},
		},
	})
}

// demotionDelay is how long a sentinel waits before it corrects a replica that reports the role of a master. In that time it may get newer
// information from another sentinel.
const demotionDelay = 4 * 2 * time.Second

// roleReportedTime returns how long the watched master has been reporting its role.
func roleReportedTime(ctx context.Context, r *kit.Run) (time.Duration, error) {
	f, err := sentinelMasterFields(ctx, r, sentinel1)
	if err != nil {
		return 0, err
	}
	return time.ParseDuration(f["role-reported-time"] + "ms")
}

// shortenInfoPeriodInRealTime calls shortenInfoPeriod only in real time. In simulated time, waiting costs nothing.
func shortenInfoPeriodInRealTime(ctx context.Context, r *kit.Run) error {
	if r.Simulated() {
		return nil
	}
	return shortenInfoPeriod(ctx, r)
}

func expectRoleTimeGrows() kit.Check {
	return expect.Compare("role-reported-time grows", "role-reported-time 一直在增长", roleReportedTime,
		func(r *kit.Run, before, now time.Duration) (string, error) {
			return r.Say("%d ms, then %d ms", "%d 毫秒，然后 %d 毫秒", before.Milliseconds(), now.Milliseconds()),
				expect.ErrorIf(r, now <= before, "it does not grow", "它没有增长")
		})
}

// expectRoleTimeRestarts expects role-reported-time to count from the failover, because since then another node reports.
func expectRoleTimeRestarts() kit.Check {
	type probe struct {
		at   time.Time
		role time.Duration
	}
	read := func(ctx context.Context, r *kit.Run) (probe, error) {
		d, err := roleReportedTime(ctx, r)
		return probe{at: r.Lab.Clock().Now(), role: d}, err
	}
	return expect.Compare("role-reported-time counts from the switch", "role-reported-time 从故障转移时重新计起", read,
		func(r *kit.Run, before, now probe) (string, error) {
			elapsed := now.at.Sub(before.at)
			return r.Say("%d ms; the step began %d ms ago", "%d 毫秒；这一步开始于 %d 毫秒前", now.role.Milliseconds(), elapsed.Milliseconds()),
				expect.ErrorIf(r, now.role >= elapsed-downAfterVal.Or(r, 0)/2, "it still counts from before the switch", "它仍从切换之前计起")
		})
}

// returnAndDemotionTimes returns when the old master came back, and when a sentinel told it to follow the new one.
func returnAndDemotionTimes(r *kit.Run) (back, told time.Time) {
	for _, e := range r.Events() {
		switch {
		case e.Kind == view.EventKilled && e.Node == node1:
			back, told = time.Time{}, time.Time{}
		case (e.Kind == event.Ready || e.Kind == view.EventStarted) && e.Node == node1: // the lab may notice the start late
			if back.IsZero() || e.At.Before(back) {
				back = e.At
			}
		case e.Kind == view.EventSentinel && e.Fields["name"] == "+convert-to-slave" && told.IsZero():
			told = e.At
		}
	}
	return back, told
}

func expectDemotedAfterHellos() kit.Check {
	return expect.That("the old master stayed a master for at least 8 s before it was told to follow", "旧主节点至少保持了 8 秒主节点角色，之后才被要求复制新的主节点",
		func(_ context.Context, r *kit.Run) (string, error) {
			back, told := returnAndDemotionTimes(r)
			if back.IsZero() || told.IsZero() {
				return "", r.Errorf("no sentinel has told %s to follow", "还没有哨兵让 %s 复制新的主节点", node1)
			}
			seen, err := measureDuration(r, "demotion-after", "from its return to its demotion", "从恢复到被降级",
				told.Sub(back), demotionDelay, 0)
			return r.Say("%s was told to follow %s after its return", "%s 恢复 %s 后被要求复制新的主节点", node1, seen), err
		}).In(demotionTimeout)
}

func answerWhatComesBack(ctx context.Context, r *kit.Run) (string, error) {
	back, told := returnAndDemotionTimes(r)
	role, err := expect.Field(ctx, r, node1, "replication", "role")
	refused, unread := r.Lab.Parts().Clients.Errors(ctx, r.Lab.MustNode(node1).Part(), "READONLY")
	lateWriteNoteVal.Set(r, "")
	if refused > 0 {
		lateWriteNoteVal.Set(r, r.Say(" Your own write came later than that, so the node refused it.", "你的写入来得更晚，所以被拒绝了。"))
	}
	switch {
	case unread != nil:
		return "", unread
	case err != nil:
		return "", err
	case role == "master":
		return "master", nil
	case told.Sub(back) < time.Second:
		return "replica", nil
	}
	return "master-then-replica", nil
}
