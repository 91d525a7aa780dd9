package documents

import (
	"context"
	"slices"
	"strings"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/internal/program"
	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/message"
)

// replicasLesson: the learner starts a master with two replicas, and stops one of each.
func replicasLesson() kit.Exercise {
	return kit.Exercise{
		ID: ReplicasID, Chapter: ChapterID,
		Topology: func() lab.Topology { return lab.OneToMany(2) },
		Begin:    program.Unstarted("replicaof", node1, node2, node3),
		Steps: slices.Concat(replicationSteps(), replicaFailureSteps(), []kit.Step{passwordStep()},
			masterFailureSteps()),
	}
}

// masterAndReplicas returns the needs of a step in which node-1 is the master.
func masterAndReplicas(more ...kit.Need) []kit.Need {
	linked := []kit.Need{ifRunning(node2, copiesNode1(node2)), ifRunning(node3, copiesNode1(node3))}
	return slices.Concat([]kit.Need{expect.NoFaults, needOneMaster(node1, 0)}, more, linked)
}

func replicationSteps() []kit.Step {
	const slaveOf = "slaveof {host:node-1} {port:node-1}"
	allRun, refused := expect.Running(threeNodes()...), expect.RefusedByAny("READONLY")
	isWritable := kit.Unmetf("node-2 has replica-read-only no", "node-2 设置了 replica-read-only no").
		RepairedBy(cli(node2, "config set replica-read-only yes"))
	return []kit.Step{
		{
			Name:    "start",
			Needs:   masterAndReplicas(),
			Allowed: kit.Allow("works"),
			Answer:  expect.Answer("refuses", expect.If(expect.Follows(node2, node1), "works")),
			Commands: []kit.Cmd{
				program.Append("node-2/redis.conf", slaveOf),
				program.Append("node-3/redis.conf", slaveOf),
				program.Each(3, program.Server("node-$i")),
			},
			Look:   []kit.Cmd{cli(node1, "info replication")},
			Checks: []kit.Check{expectListedReplica(node2), expectListedReplica(node3)},
		},
		{
			Name:     "write",
			Needs:    masterAndReplicas(allRun),
			Commands: []kit.Cmd{cli(node1, "set name king"), cli(node2, "get name"), cli(node3, "get name")},
			Checks:   []kit.Check{expectAnyKey(node1), expectReadableCopy(node2), expectReadableCopy(node3)},
		},
		{
			Name: "read-only",
			Needs: masterAndReplicas(allRun, expect.Needed(expect.Config(node2, "replica-read-only", "yes"), isWritable),
				needTrueCopies),
			Allowed:  kit.Allow("refuses"),
			Answer:   expect.Shown(expect.If(refused, "refuses")),
			Commands: []kit.Cmd{cli(node2, "set name queen")},
			Checks: []kit.Check{
				expect.Provided(refused, writeOnReplica().beforeTurn()).
					Named("a node has refused your write with READONLY, and no other node gets it",
						"有节点用 READONLY 拒绝了你的写入，其他节点也收不到它"),
				expectCopy(node2, node1),
			},
		},
	}
}

// expectListedReplica expects both ends to report a replica's link to node-1.
func expectListedReplica(replica string) kit.Check {
	return expect.Provided(expect.Follows(replica, node1), expectAcknowledged(replica))
}

func expectReadableCopy(replica string) kit.Check {
	return expect.Provided(expectCopy(replica, node1), expectServesGet(replica))
}

// needTrueCopies needs the running replicas to have the data of node-1.
func needTrueCopies(ctx context.Context, r *kit.Run) error {
	for _, id := range runningOf(r, node2, node3) {
		differs := kit.Unmetf("%s has other data than its master", "%s 的数据与主节点不同", id).Lasting(expect.GossipWithin)
		if err := expect.Needed(expectCopy(id, node1), differs)(ctx, r); err != nil {
			return err
		}
	}
	return nil
}

func replicaFailureSteps() []kit.Step {
	dead := kit.Role{Name: "dead-replica", Default: node3, Follows: true}
	dead.Candidates = func(_ context.Context, r *kit.Run) ([]string, error) {
		return without([]string{node2, node3}, runningOf(r, node2, node3)...), nil
	}
	other := kit.Role{Name: "other-replica", Default: node2, Follows: true}
	other.Candidates = func(_ context.Context, r *kit.Run) ([]string, error) {
		return without([]string{node2, node3}, dead.In(r)), nil
	}
	write := newWriteOf("replica-dies", node1, "paris")
	return []kit.Step{
		{
			Name:     "replica-dies",
			Roles:    []kit.Role{dead, other, write.before, write.city},
			Needs:    masterAndReplicas(needOthersRunning(dead.String()), needTrueCopies),
			Commands: []kit.Cmd{kit.AtLab("kill " + dead.String()), write.command()},
			Checks:   []kit.Check{expect.Down(dead.String()), write.check(), expectCopy(other.String(), node1)},
		},
		{
			Name:     "replica-back",
			Roles:    []kit.Role{dead},
			Needs:    masterAndReplicas(needOthersRunning(dead.String()), needData(node1), needTrueCopies),
			Allowed:  kit.Allow("copied"),
			Answer:   expect.Answer("missing", expect.If(expectCopy(dead.String(), node1), "copied")),
			Commands: []kit.Cmd{program.Server(dead.String()), waitForSync(), cli(dead.String(), "get city")},
			Messages: []kit.Messages{kit.See(message.PSync).Of(dead.String())},
			Checks: []kit.Check{
				expect.Follows(dead.String(), node1),
				expect.Provided(expectCopy(dead.String(), node1), expectOnlyMissingWrites(dead.String())).
					Named(dead.String()+" has got what it missed from node-1", dead.String()+" 从 node-1 补齐了错过的数据"),
			},
		},
	}
}

// passwordStep: one replica has the master's password and one hasn't. Later steps need both passwords cleared.
func passwordStep() kit.Step {
	linked := []kit.Need{replkit.NeedLogins, needOneMaster(node1, 0), copiesNode1(node2), copiesNode1(node3)}
	return kit.Step{
		Name:       "password",
		ResumeNeed: needOpenMaster,
		Needs:      []kit.Need{expect.NoFaults, expect.Running(threeNodes()...), unlessPasswordsAreSet(linked)},
		Commands: []kit.Cmd{
			cli(node1, "config set requirepass secret"),
			cli(node3, "config set masterauth secret"),
			cli(node1, "-a secret client kill type replica"),
			waitForSync(),
			kit.AtLab("cat node-2/redis.log | grep NOAUTH | tail -n 1"),
			cli(node1, `-a secret config set requirepass ""`),
			cli(node3, `config set masterauth ""`),
		},
		Checks: []kit.Check{
			expect.Provided(expect.Refused(node1, "NOAUTH"), expectLoggedRefusal(node2)).
				Named("node-1 has refused node-2, whose log says NOAUTH", "node-1 拒绝过 node-2，后者的日志里有 NOAUTH"),
			expectAtSomeTime(expectOnlyNode3LoggedIn()),
			expect.Both(expect.Config(node1, "requirepass", ""), expect.Config(node3, "masterauth", "")).
				Named("node-1 and node-3 have no passwords any more", "node-1 和 node-3 的密码都已清除"),
			expect.Both(expect.Follows(node2, node1), expect.Follows(node3, node1)).
				Named("node-2 and node-3 replicate node-1", "node-2 和 node-3 都在复制 node-1"),
		},
	}
}

// loggedRefusal returns the last line of a replica's log in which its master refuses a sync. Replicas also log that
// error for REPLCONF, but go on after it.
func loggedRefusal(r *kit.Run, replica string) string {
	for _, line := range slices.Backward(r.Lab.MustNode(replica).Logs()) {
		if strings.Contains(line, "NOAUTH") && !strings.Contains(line, "Non critical") {
			return line
		}
	}
	return ""
}

func expectLoggedRefusal(replica string) kit.Check {
	read := func(_ context.Context, r *kit.Run) (string, error) { return loggedRefusal(r, replica), nil }
	judge := func(r *kit.Run, before, now string) (string, error) {
		return "", expect.ErrorIf(r, now == "" || now == before,
			"the log of %s has no new refusal", "%s 的日志里没有新的拒绝记录", replica)
	}
	return expect.Compare(replica+" has logged a refusal", replica+" 的日志记下了拒绝", read, judge)
}

// expectOnlyNode3LoggedIn expects the state between setting the passwords and clearing them.
func expectOnlyNode3LoggedIn() kit.Check {
	const en, zh = "only node-3, with the password, could replicate node-1", "只有带着密码的 node-3 能复制 node-1"
	return expect.That(en, zh, func(ctx context.Context, r *kit.Run) (string, error) {
		password, err := expect.ConfigValue(ctx, r, node3, "masterauth")
		if err != nil {
			return "", err
		}
		required, err := expect.ConfigValue(ctx, r, node1, "requirepass")
		isLockedOut := redis.HasErrorPrefix(err, "NOAUTH") // then the lab can't compare the two
		isRight := password != "" && (password == required || isLockedOut)
		if !isRight {
			return "", r.Errorf("its masterauth isn't that password", "它的 masterauth 不是这个密码")
		}
		if seen, err := allOf(expect.LinkDown(node2), expect.LinkUp(node3)).Probe(ctx, r); err != nil {
			return seen, err
		}
		if loggedRefusal(r, node2) == "" { // so far, it may only be reconnecting
			return "", r.Errorf("node-2 hasn't been refused", "node-2 还没有被拒绝")
		}
		_, err = expect.Ask(ctx, r, node1, "AUTH", "not-"+password)
		return "", expect.ErrorIf(r, err == nil, "node-1 accepts a wrong password", "node-1 接受错误的密码")
	})
}

// needOpenMaster is for restored nodes: the lab's connections from before the password are gone, and new ones fail.
func needOpenMaster(ctx context.Context, r *kit.Run) error {
	if !isRunning(r, node1) || expect.Holds(ctx, r, expect.Config(node1, "requirepass", "")) {
		return nil
	}
	return kit.Unmetf("node-1 still asks for a password", "node-1 仍然要求密码").
		RepairedBy(cli(node1, `-a secret config set requirepass ""`))
}

// unlessPasswordsAreSet suspends needs while the passwords of passwordStep keep a replica or the lab out.
func unlessPasswordsAreSet(needs []kit.Need) kit.Need {
	return func(ctx context.Context, r *kit.Run) error {
		areClear := expect.Both(expect.Config(node1, "requirepass", ""), expect.Config(node3, "masterauth", ""))
		for _, need := range needs {
			if err := need(ctx, r); err != nil && expect.Holds(ctx, r, areClear) {
				return err
			}
		}
		return nil
	}
}

func masterFailureSteps() []kit.Step {
	write := newWriteOf("master-back", node2, "rome")
	orphans := allOf(expect.LinkDown(node2), expect.LinkDown(node3))
	return []kit.Step{
		{
			Name:     "master-stops",
			Needs:    masterAndReplicas(needOthersRunning(node1), needData(node1), needDataToRead),
			Allowed:  kit.Allow("nobody"),
			Answer:   expect.Answer("nobody", expect.If(expect.OneIsMaster(node2, node3), "replica")),
			Commands: []kit.Cmd{kit.AtLab("stop " + node1), cli(node2, "get name"), cli(node2, "set name queen")},
			Checks: []kit.Check{
				expect.Provided(expect.Down(node1), expectSavedByStop(node1, node2)).
					Named("node-1 is down, and a stop has saved its keys", "node-1 已不在运行，stop 保存了它的键"),
				expect.Provided(orphans, refusalBy(node2, node3).once(afterEndOf(node1, orphans)), expectLongAfterEnd(node1)).
					Named("node-2 and node-3 stay replicas, and take no writes", "node-2 和 node-3 仍是从节点，不接受写入"),
				expect.Provided(expectAnyKey(node2), expectServesGet(node2)),
			},
		},
		replicaRoutineStep(),
		{
			Name:     "master-back",
			Roles:    []kit.Role{write.before, write.city},
			Needs:    masterAndReplicas(needOthersRunning(node1)),
			Commands: []kit.Cmd{program.Server(node1), write.command()},
			Look:     []kit.Cmd{cli(node3, "get name")},
			Checks: []kit.Check{
				expect.Provided(write.check(), expectLoadedKeys(node1)).
					Named("node-1 has the keys of its snapshot, and a new key or value", "node-1 上有快照里的键，还有新的键或值"),
				expectCopy(node2, node1), expectCopy(node3, node1),
			},
		},
	}
}

// needDataToRead needs a key on node-2, which only its master can give it.
func needDataToRead(ctx context.Context, r *kit.Run) error {
	isEmpty := kit.Unmetf("node-2 has no keys to read, and needs its master to get some", "node-2 上没有键可读，需要先从主节点同步")
	if isRunning(r, node1) {
		return expect.Needed(expectAnyKey(node2), isEmpty.Lasting(expect.GossipWithin))(ctx, r)
	}
	return expect.Needed(expectAnyKey(node2), isEmpty.RepairedBy(program.Server(node1)))(ctx, r)
}
