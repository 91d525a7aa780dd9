package operations

import (
	"context"
	"fmt"
	"strings"

	"redislab/exercises/internal/program"
	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// manualFailoverLesson: the learner promotes a replica by hand. Then an old configuration file undoes it.
func manualFailoverLesson() kit.Exercise {
	return kit.Exercise{
		ID: "operations/manual-failover", Chapter: chapterID, Items: []int{212},
		After:    []string{"replication/master-dies", "replication/promotion"},
		Topology: func() lab.Topology { return replkit.With(lab.OneToMany(2), replkit.EnableDebug()) },
		Steps: []kit.Step{
			{
				Name:     "promote",
				Do:       expect.Sequence(replkit.WriteHundredKeys(), replkit.Kill(node1)),
				Commands: []kit.Cmd{kit.At(node2, "REPLICAOF NO ONE"), replkit.ReplicaOf(node3, node2), kit.At(node2, "SET era new")},
				Checks: []kit.Check{
					expect.Role(node2, "master").For(212),
					expect.Follows(node3, node2).For(212),
					expect.Reply(node2, "101", "DBSIZE").For(212),
					expect.Get(node3, "era", "new").In(expect.SyncWithin).For(212),
					expect.SameData(node2, node3).In(expect.SyncWithin).For(212),
				},
			},
			{
				Name: "restart",
				Answer: expect.Shown(expect.If(expectReplicaOf(node2, node1), "old-replica"),
					expect.If(expectReplicaOf(node2, node3), "replica"), expect.If(expect.Role(node2, "master"), "master")),
				Commands: []kit.Cmd{kit.AtLab("restart " + node2)},
				Checks: []kit.Check{
					expect.Role(node2, "slave").For(212),
					expectReplicaOf(node2, node1).For(212),
					expectConfigFileHas(node2, "replicaof").For(212),
				},
			},
			{
				Name: "edit",
				Commands: []kit.Cmd{
					kit.At(node2, "REPLICAOF NO ONE"), kit.At(node2, "CONFIG REWRITE"),
					replkit.ReplicaOf(node3, node2), kit.At(node3, "CONFIG REWRITE"),
					kit.AtLab("restart " + node2), kit.AtLab("restart " + node3),
				},
				Checks: []kit.Check{
					expect.Restarted(node2), expect.Restarted(node3),
					expect.Role(node2, "master").For(212),
					expect.Follows(node3, node2).For(212),
					expect.Get(node3, "era", "new").For(212),
				},
			},
			{
				Name:     "old-master",
				Commands: []kit.Cmd{program.Server(node1), replkit.ReplicaOf(node1, node2), kit.At(node1, "CONFIG REWRITE")},
				Checks: []kit.Check{
					expect.Follows(node1, node2).For(212),
					expect.Get(node1, "era", "new").In(expect.SyncWithin).For(212),
					expectConfigFileHas(node1, "replicaof").For(212),
				},
			},
		},
	}
}

// expectReplicaOf expects a node to be configured as a replica of this master, whether it is connected or not.
func expectReplicaOf(replica, of string) kit.Check {
	return expect.That(replica+" looks for "+of, replica+" 在寻找 "+of,
		func(ctx context.Context, r *kit.Run) (string, error) {
			m, err := r.Node(of)
			if err != nil {
				return "", err
			}
			port, err := expect.Field(ctx, r, replica, "replication", "master_port")
			if err == nil && port != fmt.Sprint(m.Port()) {
				err = r.Errorf("%s has port %d", "%s 的端口是 %d", of, m.Port())
			}
			return "master_port:" + port, err
		}).In(expect.SyncWithin)
}

func expectConfigFileHas(node, word string) kit.Check {
	return expect.That(fmt.Sprintf("the file of %s says %s", node, word),
		fmt.Sprintf("%s 的配置文件里写的是 %s", node, word),
		func(_ context.Context, r *kit.Run) (string, error) {
			lines, err := configLines(r, node)
			if err != nil {
				return "", err
			}
			for _, l := range lines {
				if strings.HasPrefix(l, word+" ") {
					return l, nil
				}
			}
			return strings.Join(lines, "; "), r.Errorf("no line begins with %s", "没有以 %s 开头的行", word)
		})
}
