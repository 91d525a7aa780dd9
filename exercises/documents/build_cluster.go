package documents

import (
	"context"
	"slices"
	"strings"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// The first document's keys. Their hash tag puts both into a slot of node-1.
const taggedKey1, taggedKey2 = "mykey1:{100}", "mykey2:{100}"

// clusterLesson: the learner creates a cluster of six nodes, and then studies how it works.
func clusterLesson() kit.Exercise {
	return kit.Exercise{
		ID: ClusterID, Chapter: ChapterID,
		Topology:  func() lab.Topology { return lab.Cluster(6, 0).Unassembled() },
		ExtraTime: 2 * time.Minute, // three nodes die, each with the default node timeout
		Begin:     program.Unstarted("cluster-enabled", sixNodes()...),
		Steps: slices.Concat(buildClusterSteps(), keyPlacementSteps(), severalMastersSteps(), pingPongSteps(),
			redirectedReadSteps(), suspectAndElectSteps()),
	}
}

func buildClusterSteps() []kit.Step {
	owner := clusterkit.OwnerRole("owner", node1, lab.SlotOf(taggedKey1))
	victim := clusterkit.VictimRole(node1, lab.SlotOf(taggedKey1))
	entry := clusterkit.OtherMasterRole("entry", node2, owner)
	observer := clusterkit.OtherMasterRole("observer", node2, victim)
	via := entry.String()
	return []kit.Step{
		startSixNodesStep(),
		createStep(),
		{
			Name:    "again",
			Needs:   healthyCluster(needMembers(sixNodes()...)),
			Allowed: kit.Allow("refuses"),
			Answer:  expect.AnswerWhen("refuses", "creates", isCreateRefused),
			Look:    []kit.Cmd{createCommand()},
			Checks:  []kit.Check{expect.ClusterInfo(node1, "cluster_state", "ok")},
		},
		{
			Name:     "tags",
			Roles:    []kit.Role{owner, entry},
			Needs:    healthyCluster(),
			Commands: []kit.Cmd{clusterCLI(via, "set "+taggedKey1+" a"), clusterCLI(via, "set "+taggedKey2+" b")},
			Look:     []kit.Cmd{cli(via, "cluster keyslot "+taggedKey1), cli(via, "cluster keyslot "+taggedKey2)},
			Checks:   []kit.Check{clusterkit.Stored(taggedKey1), clusterkit.Stored(taggedKey2)},
		},
		{
			Name:     "kill",
			Roles:    []kit.Role{victim, observer},
			Needs:    clusterkit.Needs(clusterkit.HealthyExcept(victim), clusterkit.HasKey(taggedKey1, "a")),
			Do:       awaitReplicasInSync,
			Commands: []kit.Cmd{kit.AtLab("kill " + victim.String())},
			Look:     []kit.Cmd{cli(observer.String(), "cluster nodes"), clusterCLI(observer.String(), "get "+taggedKey1)},
			Checks: []kit.Check{
				expect.Down(victim.String()), expectReplaced(victim, taggedKey1), clusterkit.Stored(taggedKey1),
			},
		},
	}
}

func isCreateRefused(ctx context.Context, r *kit.Run) (bool, error) {
	output, err := r.Lab.Exec(ctx, r.Expand(createCommand().Line))
	if strings.Contains(output, "is not empty") {
		return true, nil
	}
	return false, err
}
