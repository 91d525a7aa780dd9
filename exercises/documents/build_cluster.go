package documents

import (
	"slices"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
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
	owner := clusterkit.OwnerRole("owner", node1, view.SlotOf(taggedKey1))
	victim := clusterkit.VictimRole(node1, view.SlotOf(taggedKey1))
	entry := clusterkit.OtherMasterRole("entry", node2, owner)
	observer := clusterkit.OtherMasterRole("observer", node2, victim)
	via := entry.String()
	keepsRunning := expect.Provided(isOnline(node1), triedBefore("again", tryCreatingAgain)).
		Named("a second create is refused, and node-1 still serves", "第二次 create 被拒绝，node-1 仍在服务")
	tagDecides := expectHashed("100", taggedKey1, taggedKey2).
		Named("only the hash tag 100 decides the slot of both keys", "两个键的槽只由哈希标签 100 决定")
	isElected := expect.Provided(expectReplaced(victim, taggedKey1),
		afterPlainKill(victim, defaultIs15Seconds, suspectedAfterTimeout, electedByMajority(taggedKey1)))
	return []kit.Step{
		startSixNodesStep(),
		createStep(),
		{
			Name:    "again",
			Needs:   healthyCluster(needMembers(sixNodes()...)),
			Allowed: kit.Allow("refuses"),
			Answer:  expect.AnswerWhen("refuses", "creates", isCreateRefused),
			Look:    []kit.Cmd{createCommand()},
			Checks:  []kit.Check{keepsRunning},
		},
		{
			Name:     "tags",
			Roles:    []kit.Role{owner, entry},
			Needs:    healthyCluster(),
			Commands: []kit.Cmd{clusterCLI(via, "set "+taggedKey1+" a"), clusterCLI(via, "set "+taggedKey2+" b")},
			Look:     []kit.Cmd{cli(via, "cluster keyslot "+taggedKey1), cli(via, "cluster keyslot "+taggedKey2)},
			Checks:   []kit.Check{tagDecides, expectStoredTogether(taggedKey1, taggedKey2)},
		},
		{
			Name:     "kill",
			Roles:    []kit.Role{victim, observer},
			Needs:    clusterkit.Needs(clusterkit.HealthyExcept(victim), clusterkit.HasKey(taggedKey1, "a")),
			Do:       awaitReplicasInSync,
			Commands: []kit.Cmd{kit.AtLab("kill " + victim.String())},
			Look:     []kit.Cmd{cli(observer.String(), "cluster nodes"), clusterCLI(observer.String(), "get "+taggedKey1)},
			Checks: []kit.Check{
				expect.Down(victim.String()), remarking(isElected, "that takes a timeout and votes", "需要超时和投票"),
				clusterkit.Stored(taggedKey1),
			},
		},
	}
}
