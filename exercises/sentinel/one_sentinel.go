package sentinel

import (
	"context"
	"time"

	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
)

// oneSentinelLesson: the smallest setup. It works until its only sentinel fails.
func oneSentinelLesson() kit.Exercise {
	return withLessonDefaults(kit.Exercise{
		ID: "sentinel/one-sentinel", Items: []int{47},
		After:    []string{"sentinel/failover"},
		Topology: func() lab.Topology { return quorumTopology(1, 1, 1) },
		Steps: []kit.Step{
			{
				Name:     "alone",
				Answer:   answerAnyMaster("first", "nobody", node2),
				Commands: []kit.Cmd{kit.AtLab("kill " + sentinel1), kit.AtLab("kill " + node1)},
				Look:     []kit.Cmd{kit.At(node2, "ROLE"), kit.At(node2, "SET k v")},
				Checks: []kit.Check{
					expect.Down(sentinel1), expect.Down(node1), expect.LinkDown(node2),
					expectRoleUnchanged(node2, "slave", node1).For(47),
					expect.Fails(node2, "READONLY", "SET", "k", "v").For(47),
				},
			},
			{
				Name:     "back",
				Commands: []kit.Cmd{program.Server(node1), program.Sentinel(sentinel1)},
				Look:     []kit.Cmd{kit.At(sentinel1, "SENTINEL MASTER mymaster"), ckquorumCmd(sentinel1)},
				Checks: []kit.Check{
					expect.Follows(node2, node1),
					expectMasterField(sentinel1, "quorum", "1"), expectMasterField(sentinel1, "num-other-sentinels", "0"),
					expectCkquorumOK(sentinel1, lab.MyMaster, 1).For(47),
					expectReadyToFailOver(sentinel1),
				},
			},
			{
				Name:     "works",
				Commands: []kit.Cmd{kit.AtLab("kill " + node1)},
				Checks: []kit.Check{
					expect.Down(node1), expectNewMasterAgreed(node1).For(47),
					expectODownReached(sentinel1, node1, "#quorum 1/1").For(47),
					expect.Role(node2, "master").For(47),
				},
			},
		},
	})
}

// expectRoleUnchanged expects a node to keep its role for a long time after another node has died.
func expectRoleUnchanged(node, role, after string) kit.Check {
	c := expect.NoEvent(node+" stays "+role+", long after "+after+" died", after+" 宕机很久之后，"+node+" 仍是 "+role,
		4*time.Minute, 4*time.Second, expect.Kind(view.EventKilled, after), matchEvent("", "+switch-master"))
	quiet := withWatchedEvents("+switch-master", c)
	return andThen(quiet, func(ctx context.Context, r *kit.Run, seen string) (string, error) {
		is, err := expect.Role(node, role).Probe(ctx, r)
		return is + ", " + seen, err
	})
}
