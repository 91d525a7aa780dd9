package documents

import (
	"context"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/message"
	"redislab/lab/view"
)

// In a new cluster, each of these keys has another master.
const myKey1, myKey2, myKey3 = "mykey1", "mykey2", "mykey3"

func myKeyMasterRole() kit.Role {
	return clusterkit.OwnerRole("key-master", node5, view.SlotOf(myKey1))
}

// keyPlacementSteps bring the dead master back, and compare the three ways to choose a key's server.
func keyPlacementSteps() []kit.Step {
	const countMoves = "local n=0 for h=1,1200 do if h%3~=h%4 then n=n+1 end end return n"
	returning, master := returningMemberRole(), myKeyMasterRole()
	mostMove := expect.Reply(node2, "900", "EVAL", countMoves, "0").
		Named("900 of the hashes get another server", "有 900 个哈希值换了节点")
	ownsKey := func(node string) kit.Check { return expect.HasSlot(node, view.SlotOf(myKey1)) }
	return []kit.Step{
		{
			Name:     "rejoin",
			Roles:    []kit.Role{returning},
			Needs:    clusterkit.Needs(clusterkit.HealthyExcept(returning), clusterkit.Replaced(returning)),
			Commands: []kit.Cmd{program.Server(returning.String())},
			Checks:   []kit.Check{expectFollowsSuccessor(returning)},
		},
		{
			Name:    "modulo",
			Needs:   healthyCluster(needMembers(sixNodes()...)),
			Allowed: kit.Allow("most"),
			Answer:  expect.Answer("quarter", expect.If(mostMove, "most")),
			Look:    []kit.Cmd{cli(node2, `eval "`+countMoves+`" 0`)},
			Checks:  []kit.Check{mostMove},
		},
		sortedSetRingStep(),
		{
			Name:  "slots",
			Roles: []kit.Role{master},
			Needs: healthyCluster(needMembers(sixNodes()...)),
			Look:  []kit.Cmd{kit.At(node1, "cluster keyslot "+myKey1)},
			Checks: []kit.Check{
				expect.Provided(expectSlotByCRC(myKey1), expectCRCForAnyKey()), expect.OfRole(master, ownsKey),
			},
		},
	}
}

// sortedSetRingStep has the learner keep a consistent hash ring in a sorted set.
func sortedSetRingStep() kit.Step {
	master := clusterkit.OwnerRole("ring-master", node2, view.SlotOf("ring"))
	id := master.String()
	moves := kit.At(id, "zrangebyscore ring 100 +inf limit 0 1")
	stays := kit.At(id, "zrangebyscore ring 900 +inf limit 0 1")
	return kit.Step{
		Name:  "ring",
		Roles: []kit.Role{master},
		Needs: healthyCluster(),
		Commands: []kit.Cmd{
			kit.At(id, "zadd ring 400 A 800 B 1200 C"), moves, stays, kit.At(id, "zrem ring A"), moves, stays,
		},
		Checks: []kit.Check{
			expect.Reply(id, "[B]", "ZRANGEBYSCORE", "ring", "100", "+inf", "LIMIT", "0", "1").
				Named("in the sorted set ring, hash 100 belongs to B", "在有序集合 ring 中，哈希值 100 归 B"),
			expect.Reply(id, "[C]", "ZRANGEBYSCORE", "ring", "900", "+inf", "LIMIT", "0", "1").
				Named("in the sorted set ring, hash 900 belongs to C", "在有序集合 ring 中，哈希值 900 归 C"),
		},
	}
}

func severalMastersSteps() []kit.Step {
	master := myKeyMasterRole()
	replica := clusterkit.ReplicaRole("key-replica", node1, master)
	id := replica.String()
	read := kit.At(id, "get "+myKey1)
	moved, served := clusterkit.MovedReply("replica-moved", id, myKey1), clusterkit.Read("replica-read", id, myKey1)
	return []kit.Step{
		{
			Name:     "masters",
			Roles:    []kit.Role{master},
			Needs:    healthyCluster(),
			Commands: []kit.Cmd{program.Each(3, clusterCLI(master.String(), "set mykey$i v$i"))},
			Checks: []kit.Check{
				expectStoredInShard(myKey1), expectStoredInShard(myKey2), expectStoredInShard(myKey3),
			},
		},
		{
			Name:     "replica-read",
			Roles:    []kit.Role{master, replica, moved.Role, served.Role},
			Needs:    healthyCluster(clusterkit.HasKey(myKey1, "v1"), needReplicaForSlotOf(myKey1)),
			Allowed:  kit.Allow("moved"),
			Answer:   expect.Answer("value", expect.If(expect.Moved(id, master.String(), "GET", myKey1), "moved")),
			Commands: []kit.Cmd{read, kit.At(id, "readonly"), read, kit.At(id, "readwrite")},
			Checks: []kit.Check{
				expect.Provided(moved.Check, triedBefore("readonly", tryReadOnly(id, myKey1))), served.Check,
			},
		},
	}
}

func pingPongSteps() []kit.Step {
	needs := healthyCluster(needMembers(sixNodes()...))
	readCounter := cli(node2, "cluster info | grep ping_sent")
	gossips := expect.Provided(expectPong(node2), expectUsualBusPort(node2), expectGossip())
	return []kit.Step{
		{
			Name:     "gossip",
			Needs:    needs,
			Look:     []kit.Cmd{cli(node2, "cluster nodes | grep myself")},
			Messages: pingAndPong(node2),
			Checks:   []kit.Check{remarking(gossips, "packets carry gossip", "报文带有 gossip")},
		},
		{
			Name:    "ping-rate",
			Needs:   needs,
			Allowed: kit.Allow("one"),
			Answer:  expect.AnswerWhen("ten", "one", pingsOnEveryTick),
			Look:    []kit.Cmd{readCounter, kit.AtLab("wait 5s"), readCounter},
			Checks:  []kit.Check{expectPingRate()},
		},
	}
}

func redirectedReadSteps() []kit.Step {
	master := myKeyMasterRole()
	other := clusterkit.OtherMasterRole("not-key-master", node2, master)
	read := clusterkit.Read("redirected-read", master.String(), myKey1)
	return []kit.Step{{
		Name:     "redirect",
		Roles:    []kit.Role{master, other, read.Role},
		Needs:    healthyCluster(clusterkit.HasKey(myKey1, "v1")),
		Commands: []kit.Cmd{cli(other.String(), "get "+myKey1), clusterCLI(other.String(), "get "+myKey1)},
		Checks:   []kit.Check{expectRedirected(other, master, myKey1), read.Check},
	}}
}

// suspectAndElectSteps kill a replica first, so that no election hides how a failure is detected.
func suspectAndElectSteps() []kit.Step {
	slot := view.SlotOf(myKey2)
	replica := doomedMemberRole("lost-replica", node6, func(_ *kit.Run, l clusterkit.Layout) []string {
		replicas := without(l.Members, l.Masters()...)
		return firstFilled(without(replicas, l.Replicas(l.Owner(slot))...), replicas)
	})
	master := doomedMemberRole("lost-master", node3, func(_ *kit.Run, l clusterkit.Layout) []string {
		return []string{l.Owner(slot)}
	})
	observer := clusterkit.OtherMasterRole("observer", node2, replica)
	needOneDownAtMost := func(ctx context.Context, r *kit.Run, l clusterkit.Layout) error {
		if l.Runs(master.In(r)) && !l.Runs(replica.In(r)) {
			return clusterkit.HealthyExcept(replica)(ctx, r, l)
		}
		return clusterkit.HealthyExcept(master)(ctx, r, l)
	}
	isElected := expect.Provided(expectReplaced(master, myKey2),
		afterPlainKill(master, askedPromptly, electedByMajority(myKey2), onlyMastersVoted))
	return []kit.Step{
		{
			Name:     "suspect",
			Roles:    []kit.Role{replica, observer},
			Needs:    clusterkit.Needs(clusterkit.HealthyExcept(replica)),
			Commands: []kit.Cmd{kit.AtLab("kill " + replica.String())},
			Messages: suspicionsAndFail(),
			Checks: []kit.Check{
				expect.Down(replica.String()), expectDeclaredFailed(observer.String(), replica),
			},
		},
		{
			Name:     "elect",
			Roles:    []kit.Role{clusterkit.Fixed(replica), master},
			Needs:    clusterkit.Needs(needOneDownAtMost),
			Do:       awaitReplicasInSync,
			Commands: []kit.Cmd{program.Server(replica.String()), kit.AtLab("kill " + master.String())},
			Messages: []kit.Messages{kit.See(message.VoteRequest, message.Vote)},
			Checks: []kit.Check{
				expectBoth(expect.Up(replica.String()), expect.Down(master.String())),
				remarking(isElected, "only masters vote", "只有主节点投票"),
			},
		},
	}
}
