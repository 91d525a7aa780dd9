package sentinel

import (
	"context"
	"strings"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/redis/version"
)

// wrongAddressLesson: a sentinel's file names a replica as the master.
func wrongAddressLesson() kit.Exercise {
	return withLessonDefaults(kit.Exercise{
		ID: "sentinel/wrong-address", Items: []int{31},
		Since:    version.Redis70,
		After:    []string{"sentinel/discovery"},
		Topology: classicTopology,
		Begin:    storeRoleTimeout,
		Steps: []kit.Step{
			{
				Name:     "wrong",
				Answer:   answerDoesItFollowTheReplica,
				Commands: remonitorCommands(node2),
				Look:     []kit.Cmd{kit.At(sentinel1, "SENTINEL MASTER mymaster"), kit.At(sentinel2, "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster")},
				Checks: []kit.Check{
					expectMasterField(sentinel1, "role-reported", "slave").For(31),
					expectReportsMaster(sentinel1, lab.MyMaster, node2).For(31), expectReportsMaster(sentinel2, lab.MyMaster, node1).For(31), expectReportsMaster(sentinel3, lab.MyMaster, node1).For(31),
					expect.Fails(node2, "READONLY", "SET", "name", "king"),
					expectMasterFlagged(sentinel1, "s_down").For(31),
					expectAfterRoleTimeout().For(31),
					expectMasterNotFlagged(sentinel1, "o_down").For(31),
				},
			},
			{
				Name:     "fix",
				Commands: remonitorCommands(node1),
				Look:     []kit.Cmd{kit.At(sentinel1, "SENTINEL MASTER mymaster")},
				Checks: []kit.Check{
					expectAllReportMaster(node1).For(31),
					expectMasterField(sentinel1, "role-reported", "master").For(31),
					expectMasterField(sentinel1, "num-slaves", "2"), expectMasterField(sentinel1, "num-other-sentinels", "2"),
					expectMasterNotFlagged(sentinel1, "s_down").For(31),
				},
			},
		},
	})
}

// remonitorCommands returns the commands that make sentinel-1 watch another address instead of its current one.
func remonitorCommands(node string) []kit.Cmd {
	return []kit.Cmd{
		kit.At(sentinel1, "SENTINEL REMOVE mymaster"),
		kit.At(sentinel1, "SENTINEL MONITOR mymaster {host:"+node+"} {port:"+node+"} 2"),
		kit.At(sentinel1, "SENTINEL SET mymaster down-after-milliseconds {val:down-after-ms}"),
	}
}

// logReadTolerance is a tolerance: the lab reads events of processes from their logs.
const logReadTolerance = 600 * time.Millisecond

// wrongRoleTimeoutVal is how long a watched master may report the role of a replica: down-after plus two INFO
// periods.
const wrongRoleTimeoutVal kit.Key[time.Duration] = "role-limit"

// storeRoleTimeout stores the limit for the prose. In real time, it also makes sentinel-1 ask for INFO
// more often.
func storeRoleTimeout(ctx context.Context, r *kit.Run) error {
	period := infoPeriod
	if !r.Simulated() {
		period = time.Second
	}
	wrongRoleTimeoutVal.Set(r, downAfterVal.Or(r, 0)+2*period)
	kit.Key[time.Duration]("info-period").Set(r, period)
	return shortenInfoPeriodInRealTime(ctx, r)
}

// expectAfterRoleTimeout expects +sdown to come when the limit for a wrong role has passed since SENTINEL
// MONITOR.
func expectAfterRoleTimeout() kit.Check {
	return expect.That("s_down came after down-after and two INFO periods", "s_down 出现在 down-after 加两个 INFO 周期之后",
		func(_ context.Context, r *kit.Run) (string, error) {
			var began time.Time
			for _, e := range expect.Events(r, matchEvent(sentinel1, "+monitor").Or(matchMasterEvent(sentinel1, "+sdown"))) {
				if e.Fields["name"] == "+monitor" {
					began = e.At
				} else if !began.IsZero() {
					limit, downAfter := wrongRoleTimeoutVal.Or(r, 0), downAfterVal.Or(r, 0)
					seen, err := measureDuration(r, "wrong-role", "from SENTINEL MONITOR to s_down",
						"从 SENTINEL MONITOR 到 s_down", e.At.Sub(began), limit-logReadTolerance, 0)
					return r.Say("+sdown came %s after +monitor; down-after is %s, two INFO periods are %s",
						"+monitor 之后 %s 出现 +sdown；down-after 是 %s，两个 INFO 周期是 %s",
						seen, kit.Seconds(downAfter), kit.Seconds(limit-downAfter)), err
				}
			}
			return "", r.Errorf("%s has not reported +sdown", "%s 还没有发出 +sdown", sentinel1)
		}).In(downDetectionTimeout)
}

func answerDoesItFollowTheReplica(ctx context.Context, r *kit.Run) (string, error) {
	f, err := sentinelMasterFields(ctx, r, sentinel1)
	switch {
	case err != nil:
		return "", err
	case expect.NodeAt(r, f["ip"]+":"+f["port"]) != node2:
		return "follows", nil
	case !strings.Contains(f["flags"], "s_down"):
		return "content", nil
	}
	return "down", nil
}
