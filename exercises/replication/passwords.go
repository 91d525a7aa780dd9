package replication

import (
	"context"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
)

const (
	masterPassword  = "m-secret"
	replicaPassword = "r-secret"
)

// passwordsLesson: the master's password, the replica's login and the replica's own password are three
// different things.
func passwordsLesson() kit.Exercise {
	return kit.Exercise{
		ID: "replication/passwords", Chapter: chapterID, Items: []int{27, 28},
		After: []string{"single/password", "replication/first-write"},
		Topology: func() lab.Topology {
			return lab.OneToMany(2).
				With(backend.Directive{Name: "masterauth", Value: masterPassword}).
				WithNode(node1, backend.Directive{Name: "requirepass", Value: masterPassword})
		},
		Steps: []kit.Step{
			{
				Name: "open-replica",
				Answer: expect.Shown(expect.If(expect.Stranger(node2, "secret", "GET", "plan"), "reads"),
					expect.If(expect.Stranger(node2, "NOAUTH", "GET", "plan"), "noauth")),
				Do: func(ctx context.Context, r *kit.Run) error {
					if _, err := expect.Ask(ctx, r, node1, "SET", "plan", "secret"); err != nil {
						return err
					}
					return expect.CaughtUp(node1, node2, node3)(ctx, r)
				},
				Look: []kit.Cmd{kit.At(node1, "GET plan"), kit.At(node2, "GET plan")},
				Checks: []kit.Check{
					expect.Stranger(node1, "NOAUTH", "GET", "plan").For(28),
					expect.Stranger(node2, "secret", "GET", "plan").For(28),
				},
			},
			{
				Name:     "own-password",
				Commands: []kit.Cmd{kit.At(node2, "CONFIG SET requirepass "+replicaPassword)},
				Checks: []kit.Check{
					expect.Stranger(node2, "NOAUTH", "GET", "plan").For(28),
					expectLogin("node-2 accepts "+replicaPassword, "node-2 接受密码 "+replicaPassword,
						node2, replicaPassword, "secret", "GET", "plan").For(28),
					expectLogin("node-2 does not take the master's password", "node-2 不接受主节点的密码",
						node2, masterPassword, "WRONGPASS", "PING").For(28),
					expect.Stranger(node3, "secret", "GET", "plan").For(28),
				},
			},
			{
				Name: "locked-out",
				Commands: []kit.Cmd{
					kit.At(node3, `CONFIG SET masterauth ""`),
					kit.At(node1, "AUTH "+masterPassword),
					kit.At(node1, "CLIENT KILL TYPE replica"),
				},
				Checks: []kit.Check{
					expect.LinkDown(node3).For(27),
					expect.Logged(node3, "NOAUTH").For(27),
					expectLogin("INFO replication on node-2 says master_link_status:up", "node-2 的 INFO replication 显示 master_link_status:up",
						node2, replicaPassword, "master_link_status:up", "INFO", "replication").For(27),
				},
			},
			{
				Name:     "let-in",
				Commands: []kit.Cmd{kit.At(node3, "CONFIG SET masterauth "+masterPassword)},
				Checks:   []kit.Check{expect.LinkUp(node3).For(27), expect.Replicas(node1, 2)},
			},
		},
	}
}

// expectLogin expects a client with this password to get a reply that contains part. The reply to AUTH counts if it is an error.
func expectLogin(en, zh, node, password, part string, args ...string) kit.Check {
	return expect.That(en, zh, func(ctx context.Context, r *kit.Run) (string, error) {
		c, err := r.Wire(ctx, node)
		if err != nil {
			return "", err
		}
		defer func() { _ = c.Close() }()
		v, err := r.AskOn(ctx, c, node, "AUTH", password)
		if err == nil && v.Err() == nil {
			v, err = r.AskOn(ctx, c, node, args...)
		}
		if err != nil {
			return "", err
		}
		for line := range strings.Lines(v.Raw()) {
			if strings.Contains(line, part) {
				r.Cite(ctx, strings.TrimSpace(line), "")
				return strings.TrimSpace(line), nil
			}
		}
		return "", r.Errorf("the reply does not contain %s", "回复中没有 %s", part)
	}).In(expect.SyncWithin)
}
