package documents

import (
	"cmp"
	"context"
	"slices"

	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
)

// protectedGroupTask: the learner builds nodes and sentinels from bare files, and the lab kills the master.
func protectedGroupTask() kit.Step {
	all := slices.Concat(threeNodes(), threeSentinels())
	locked := expectLocked(all...).
		Named("all six refuse clients without a password, also after a restart", "六个进程都拒绝没有密码的客户端，重启后也一样")
	watched := expect.Both(expect.Both(expectSentinelsLogInToNodes(), expectSentinelsLogInToPeers()),
		expectNoFailoverObstacle()).In(expect.GossipWithin).
		Named("every sentinel logs in to the nodes and to the other sentinels", "每个哨兵都能登录各节点和其他哨兵")
	isBuilt := allOf(locked, expectSavedGroup(), watched)
	return safeEnd{}.of(kit.Step{
		Name:        "task",
		Builds:      true,
		Needs:       []kit.Need{expect.NoFaults},
		Do:          program.Bare(all...),
		Commands:    protectedGroupSolution().commands(),
		OtherRoutes: protectedGroupRoutes(),
		Pitfalls:    protectedGroupPitfalls(),
		Checks: []kit.Check{
			exceptDuringOutage(locked), exceptDuringOutage(expectSavedGroup()), exceptDuringOutage(watched),
			expectFailoverAfterKill(isBuilt), expectKilledMasterBack(isBuilt),
		},
	})
}

func expectNoFailoverObstacle() kit.Check {
	return kit.Check{Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		return "", findFailoverObstacle(ctx, r, threeSentinels())
	}}
}

// onlyMaster returns the master of the three nodes, which must all run.
func onlyMaster(ctx context.Context, r *kit.Run) (string, error) {
	if down := without(threeNodes(), runningOf(r, threeNodes()...)...); len(down) > 0 {
		return "", r.Errorf("%s isn't running", "%s 没有运行", down[0])
	}
	masters, err := leadingNodes(ctx, r)
	if err != nil {
		return "", err
	}
	if len(masters) == 0 {
		return "", r.Errorf("no node is a master", "没有主节点")
	}
	return masters[0], nil
}

// expectSavedGroup expects a master with two replicas, as their files say.
func expectSavedGroup() kit.Check {
	return expect.That("one node is the master, and two replicate it", "一个节点是主节点，另外两个复制它",
		func(ctx context.Context, r *kit.Run) (string, error) {
			master, err := onlyMaster(ctx, r)
			if err != nil {
				return "", err
			}
			replicas, inFiles := without(threeNodes(), master), []kit.Check{expectSaved(master, "replicaof", "", "")}
			for _, id := range replicas {
				inFiles = append(inFiles, expectSavedMaster(id, master), expectSavedLogin(id))
			}
			if _, err := allOf(inFiles...).Probe(ctx, r); err != nil {
				return "", err
			}
			return probeEach(ctx, r, replicas, func(id string) kit.Check { return expect.Follows(id, master) })
		}).In(expect.GossipWithin)
}

// expectSavedLogin expects a node's file to let it replicate each of the other nodes, since any may become the master.
func expectSavedLogin(node string) kit.Check {
	return kit.Check{Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		saved, err := savedSettings(r, node)
		if err != nil {
			return "", err
		}
		sent := login{saved["masteruser"], saved["masterauth"]}
		if sent.password == "" {
			return "", r.Errorf("the file of %s has no masterauth, so it can't log in to a master",
				"%s 的配置文件里没有 masterauth，所以它无法登录主节点", node)
		}
		if refusing, err := firstRefusing(ctx, r, without(threeNodes(), node), sent); refusing != "" {
			return "", cmp.Or(err, r.Errorf("%s refuses the masterauth of %s", "%s 不接受 %s 的 masterauth", refusing, node))
		}
		return "", nil
	}}
}
