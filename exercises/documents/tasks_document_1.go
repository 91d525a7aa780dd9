package documents

import (
	"context"
	"strings"

	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
)

func tasks1() taskTable {
	return taskTable{
		SingleID:    {survivingKeyTask()},
		ReplicasID:  staleReplicaTask(),
		SentinelsID: {preferredReplicaTask()},
		ClusterID:   {slotMasterTask()},
		ProtectID:   {protectedGroupTask()},
	}
}

// survivingKeyTask: the learner takes a key through a restart.
func survivingKeyTask() kit.Step {
	write, start, kill := cli(node1, "set city paris"), program.Server(node1), kit.AtLab("kill "+node1)
	stop := kit.AtLab("stop " + node1)
	runID := func(ctx context.Context, r *kit.Run) (string, error) {
		return expect.Field(ctx, r, node1, "server", "run_id")
	}
	restarted := expect.Compare("node-1 has restarted", "node-1 已经重启", runID,
		func(r *kit.Run, before, now string) (string, error) {
			return "", expect.ErrorIf(r, now == before, "it is still the same process", "还是原来的进程")
		})
	survived := expect.Both(expect.Both(expect.Get(node1, "city", "paris"), restarted), expectNoStringWritten(node1)).
		Named("city is still paris, without a new write", "没有重新写入，city 的值仍是 paris")
	return safeEnd{}.of(kit.Step{
		Name:        "task",
		Needs:       []kit.Need{expect.NoFaults, expect.Running(node1)},
		Commands:    []kit.Cmd{write, stop, start},
		Checks:      []kit.Check{restarted, survived},
		OtherRoutes: []kit.Route{{Name: "save", Commands: []kit.Cmd{write, cli(node1, "save"), kill, start}}},
		Pitfalls: []kit.Pitfall{
			{Name: "no-restart", Commands: []kit.Cmd{write}},
			{Name: "unsaved", Commands: []kit.Cmd{write, kill, start}},
			{Name: "counters-reset", Commands: []kit.Cmd{stop, start, write, cli(node1, "config resetstat")}},
			{Name: "written-afterwards", Commands: []kit.Cmd{stop, start, write, cli(node1, "save")}},
		},
	})
}

// expectNoStringWritten expects that a node has set no string since its start. Redis doesn't count writes by key.
func expectNoStringWritten(node string) kit.Check {
	const writes = "set setnx setex psetex mset msetnx getset append setrange rename renamenx copy restore move " +
		"msetex swapdb config|resetstat" // the last would hide the others
	return expect.That(node+" has had no write", node+" 没有收到写入", func(ctx context.Context, r *kit.Run) (string, error) {
		stats, err := expect.Section(ctx, r, node, "commandstats")
		for command := range strings.FieldsSeq(writes) {
			calls := stats["cmdstat_"+command]
			if calls != "" && !strings.HasPrefix(calls, "calls=0,") {
				return "", r.Errorf("%s has run %s since it started: restart it again", "%s 启动后执行过 %s：请再重启一次",
					node, command)
			}
		}
		return "", err
	})
}

// stockKey is the key on which node-3 and its master disagree.
const stockKey = "lab:stock"

// staleReplicaTask: one replica no longer has the master's data.
func staleReplicaTask() []kit.Step {
	isReplica := expect.Both(expect.Follows(node3, node1), expect.Config(node3, "replica-read-only", "yes")).
		Named("node-3 is a connected, read-only replica of node-1", "node-3 是 node-1 的只读从节点，且连接正常")
	return diagnosis(safeEnd{isDiagnosis: true}.of(kit.Step{
		Needs: masterAndReplicas(expect.Running(threeNodes()...), needTrueCopies),
		Do: expect.Sequence(
			kit.Lines(kit.At(node1, "set "+stockKey+" 10")), expect.Await(expect.Get(node3, stockKey, "10")),
		),
		Checks: []kit.Check{
			isReplica, expectCopy(node3, node1),
			expectLastingRepair(isReplica, expectLastingLink(node3, node1), expectDefault(node3, "replica-read-only", "yes")),
			ruleKeepValues(node1),
		},
	}), staleReplicaFaults()...)
}

func staleReplicaFaults() []fault {
	follow, detach := attach(node3, node1), cli(node3, "replicaof no one")
	sell, save := kit.At(node1, "decr "+stockKey), cli(node3, "config rewrite")
	readOnly, rewrite := cli(node3, "config set replica-read-only yes"), cli(node1, "set "+stockKey+" 10")
	forget := cli(node3, `config set masterauth ""`)
	inFile := func(edit kit.Cmd) []kit.Route {
		return []kit.Route{{Name: "file", Commands: []kit.Cmd{edit, kit.AtLab("stop " + node3), program.Server(node3)}}}
	}
	followInFile := inFile(program.Append("node-3/redis.conf", slaveOf(node1)))
	unsaved := func(repair ...kit.Cmd) kit.Pitfall { return kit.Pitfall{Name: "unsaved", Commands: repair} }
	byHand := kit.Pitfall{Name: "copy-by-hand", Commands: []kit.Cmd{detach, cli(node3, "set "+stockKey+" 9")}}
	flush := kit.Pitfall{Name: "flush", Commands: []kit.Cmd{follow, readOnly, save, cli(node1, "flushall")}}
	return []fault{
		{
			name:    "wrong-port",
			breaks:  append(lasting(node3, "replicaof {host:node-1} {port:nobody}"), sell),
			symptom: expect.LinkDown(node3),
			clue:    clue{node3, "info replication", `^master_port:`},
			cure:    expectMasterPort(node3, node1),
			repair:  []kit.Cmd{follow, save},
			others:  followInFile,
			pitfalls: []kit.Pitfall{
				byHand, flush, unsaved(follow), {Name: "chain", Commands: []kit.Cmd{attach(node3, node2), save}},
				{Name: "master-locks-it-out", Commands: []kit.Cmd{
					follow, save, program.Append("node-1/redis.conf", "requirepass secret"),
				}},
			},
		},
		{
			name:    "writable-replica",
			breaks:  append(lasting(node3, "config set replica-read-only no"), kit.At(node3, "decr "+stockKey)),
			symptom: expect.Get(node3, stockKey, "9"),
			clue:    clue{node3, "info replication", `^(slave|replica)_read_only:0`},
			cure:    expect.Config(node3, "replica-read-only", "yes"),
			repair:  []kit.Cmd{readOnly, save, rewrite},
			others:  []kit.Route{{Name: "full-resync", Commands: []kit.Cmd{readOnly, detach, follow, save}}},
			pitfalls: []kit.Pitfall{
				flush, unsaved(readOnly, rewrite),
				{Name: "only-the-setting", Commands: []kit.Cmd{readOnly, save}},
				{Name: "with-a-ttl", Commands: []kit.Cmd{readOnly, save, cli(node1, "set "+stockKey+" 10 ex 1000")}},
				{Name: "only-the-value", Commands: []kit.Cmd{rewrite}},
				{Name: "spoil-the-master", Commands: []kit.Cmd{readOnly, save, cli(node1, "set "+stockKey+" 9")}},
			},
		},
		{
			name: "needless-password",
			breaks: append(lasting(node3, "config set masterauth old-secret"),
				kit.At(node3, "client kill type master"), sell),
			symptom:  expect.LinkDown(node3),
			clue:     clue{node: node3, pattern: `Unable to AUTH`},
			cure:     showingSetting("masterauth")(node3),
			repair:   []kit.Cmd{forget, save},
			others:   inFile(kit.AtLab(`echo 'masterauth ""' >> node-3/redis.conf`)),
			pitfalls: []kit.Pitfall{byHand, unsaved(forget), {Name: "attach-again", Commands: []kit.Cmd{detach, follow, save}}},
		},
		{
			name:    "detached-replica",
			breaks:  append(lasting(node3, "replicaof no one"), sell),
			symptom: expect.Role(node3, "master"),
			clue:    clue{node3, "info replication", `^role:master`},
			cure:    expect.Role(node3, "slave"),
			repair:  []kit.Cmd{follow, save},
			others:  followInFile,
			pitfalls: []kit.Pitfall{
				byHand, unsaved(follow), {Name: "wrong-way-round", Commands: []kit.Cmd{attach(node1, node3)}},
			},
		},
	}
}

func expectMasterPort(replica, master string) kit.Check {
	return kit.Check{Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		port := r.Expand("{port:" + master + "}")
		seen, err := expect.Info(replica, "replication", "master_port", port).Probe(ctx, r)
		r.Cite(ctx, seen, r.Say("the port of %s", "%s 的端口", master))
		return seen, err
	}}
}
