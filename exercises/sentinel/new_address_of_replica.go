package sentinel

import (
	"context"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/node/redis/version"
)

// movedReplica is the replica that comes back at another address.
const movedReplica = "node-3-moved"

// newAddressLesson: sentinels never forget a node on their own.
func newAddressLesson() kit.Exercise {
	reset := func(sentinel string) kit.Cmd { return kit.At(sentinel, "SENTINEL RESET mymaster") }
	return withLessonDefaults(kit.Exercise{
		ID: "sentinel/new-address", Items: []int{336},
		Since:    version.Redis70,
		After:    []string{"sentinel/known-sentinels"},
		Topology: func() lab.Topology { return quorumTopology(4, 2, 2) },
		Begin:    shortenInfoPeriod,
		Steps: []kit.Step{
			{
				Name: "moved",
				Do:   moveReplica,
				Look: []kit.Cmd{kit.At(node1, "INFO replication"), kit.At(sentinel1, "SENTINEL REPLICAS mymaster"), kit.At(sentinel1, "SENTINEL MASTER mymaster")},
				Checks: []kit.Check{
					expect.Replicas(node1, 2),
					expectMasterField(sentinel1, "num-slaves", "3").For(336), expectMasterField(sentinel2, "num-slaves", "3").For(336),
					expectListsReplica(sentinel1, node3, "s_down").For(336), expectListsReplica(sentinel1, movedReplica, "slave").For(336),
				},
			},
			{
				Name:     "gone",
				Answer:   answerCanTheTwoLeftElect,
				Commands: []kit.Cmd{kit.AtLab("kill " + sentinel3), kit.AtLab("kill " + sentinel4)},
				Look:     []kit.Cmd{ckquorumCmd(sentinel1), kit.At(sentinel1, "SENTINEL SENTINELS mymaster")},
				Checks: []kit.Check{
					expect.Down(sentinel3), expect.Down(sentinel4),
					expectCkquorumFails(sentinel1, lab.MyMaster, 2, noMajorityReply).For(336),
					expectMasterField(sentinel1, "num-other-sentinels", "3").For(336), expectMasterField(sentinel2, "num-other-sentinels", "3").For(336),
				},
			},
			{
				Name:     "reset",
				Answer:   answerWhoForgets,
				Commands: []kit.Cmd{reset(sentinel1), kit.AtLab("wait 2500ms"), reset(sentinel2)},
				Look:     []kit.Cmd{ckquorumCmd(sentinel1), kit.At(sentinel1, "SENTINEL MASTER mymaster"), kit.At(sentinel2, "SENTINEL MASTER mymaster")},
				Checks: []kit.Check{
					expectMasterField(sentinel1, "num-slaves", "2").For(336), expectMasterField(sentinel2, "num-slaves", "2").For(336),
					expectListsReplica(sentinel1, movedReplica, "slave").For(336), expectListsReplica(sentinel2, node2, "slave"),
					expectMasterField(sentinel1, "num-other-sentinels", "1").For(336), expectMasterField(sentinel2, "num-other-sentinels", "1").For(336),
					expectCkquorumOK(sentinel1, lab.MyMaster, 2).For(336),
				},
			},
		},
	})
}

// moveReplica kills a replica and starts another in its place, at another address.
func moveReplica(ctx context.Context, r *kit.Run) error {
	if err := r.Lab.MustNode(node3).Kill(); err != nil {
		return err
	}
	_, err := r.Lab.AddNode(ctx, backend.NodeSpec{ID: movedReplica, Follows: node1})
	return err
}

func answerCanTheTwoLeftElect(ctx context.Context, r *kit.Run) (string, error) {
	reply, err := expect.Ask(ctx, r, sentinel1, "SENTINEL", "CKQUORUM", lab.MyMaster)
	switch {
	case strings.HasPrefix(reply, "OK "):
		return "yes", nil
	case err != nil && strings.Contains(err.Error(), "NOQUORUM"):
		return "no", nil
	}
	return "", err
}

// answerWhoForgets counts the resets that sentinel-2 reports. If the first sentinel's reset spread to it, it would report one more than its own.
func answerWhoForgets(_ context.Context, r *kit.Run) (string, error) {
	switch len(expect.Events(r, matchEvent(sentinel2, "+reset-master"))) {
	case 0:
		return "", r.Errorf("%s has not reported a reset", "%s 还没有报告重置", sentinel2)
	case 1:
		return "yes", nil
	}
	return "no", nil
}
