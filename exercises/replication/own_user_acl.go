package replication

import (
	"context"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/redis/version"
)

const (
	planKey     = "plan"
	replicaUser = "follower" // the user of the replica
)

// replicationUserLesson: a replica logs in as a user with no other permission than replication, and still gets
// all data.
func replicationUserLesson() kit.Exercise {
	return kit.Exercise{
		ID: "replication/own-user", Chapter: chapterID,
		Since:    version.Redis70,
		After:    []string{"replication/passwords"},
		Topology: lab.OneToOne,
		Steps: []kit.Step{
			{
				Name: "login",
				Commands: []kit.Cmd{
					kit.At(node1, "ACL SETUSER "+replicaUser+" on >s3cret +psync +replconf +ping"),
					kit.At(node2, "CONFIG SET masteruser "+replicaUser+" masterauth s3cret"),
					kit.At(node1, "CLIENT KILL TYPE replica"),
				},
				Look:   []kit.Cmd{kit.At(node1, "CLIENT LIST TYPE replica")},
				Checks: []kit.Check{expectLoggedInAs(replicaUser).In(expect.SyncWithin), expect.LinkUp(node2).In(expect.SyncWithin)},
			},
			{
				Name: "everything",
				Answer: expect.Shown(expect.If(expect.Get(node2, planKey, "B"), "everything"),
					expect.If(expect.LinkDown(node2), "denied"), expect.If(expect.Get(node1, planKey, "B"), "nothing").And(expect.NoKey(node2, planKey))),
				Commands: []kit.Cmd{kit.At(node1, "ACL DRYRUN "+replicaUser+" GET "+planKey), kit.At(node1, "SET "+planKey+" B")},
				Look:     []kit.Cmd{kit.At(node2, "GET "+planKey)},
				Checks:   []kit.Check{expect.Called(node1, "set", 1), expect.Get(node2, planKey, "B").In(expect.SyncWithin)},
			},
			{
				Name:     "locked-out",
				Commands: []kit.Cmd{kit.At(node1, "ACL SETUSER "+replicaUser+" off"), kit.At(node1, "CLIENT KILL TYPE replica")},
				Look:     []kit.Cmd{kit.At(node2, "INFO replication")},
				Checks: []kit.Check{
					expectUserOff(replicaUser), expect.LinkDown(node2).In(expect.SyncWithin), expect.Get(node2, planKey, "B"),
				},
			},
		},
	}
}

// expectUserOff expects that the master lets a user log in no more.
func expectUserOff(user string) kit.Check {
	return expect.That("the user "+user+" is switched off", "用户 "+user+" 已禁用",
		func(ctx context.Context, r *kit.Run) (string, error) {
			users, err := expect.Ask(ctx, r, node1, "ACL", "LIST")
			if err != nil {
				return "", err
			}
			off := "user " + user + " off"
			if !strings.Contains(users, off) {
				return "", r.Errorf("the user is still on", "该用户仍处于启用状态")
			}
			r.Cite(ctx, off, "")
			return off, nil
		})
}

// expectLoggedInAs expects the replica's connection to belong to this user.
func expectLoggedInAs(user string) kit.Check {
	return expect.That("the replica is logged in on the master as "+user, "从节点在主节点上以 "+user+" 的身份登录",
		func(ctx context.Context, r *kit.Run) (string, error) {
			list, err := expect.Ask(ctx, r, node1, "CLIENT", "LIST", "TYPE", "replica")
			if err != nil {
				return "", err
			}
			for word := range strings.FieldsSeq(list) {
				if name, ok := strings.CutPrefix(word, "user="); ok {
					r.Cite(ctx, word, "")
					return word, expect.ErrorIf(r, name != user, "the replica is logged in as another user", "从节点以另一个用户的身份登录")
				}
			}
			return "", r.Errorf("no replica is connected", "没有从节点连接")
		})
}
