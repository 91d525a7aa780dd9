package operations

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/node/redis/version"
)

const (
	passwordMaster                  = "guarded"
	authReplica                     = "key-holder"
	orderedCountVal kit.Key[string] = "in-order"
)

// handshakeLesson: what a replica says to its master, from the first word on.
func handshakeLesson() kit.Exercise {
	return kit.Exercise{
		ID: "operations/handshake", Chapter: chapterID, Items: []int{203, 204, 205, 206, 207, 262},
		After: []string{"replication/first-sync", "replication/passwords"},
		Topology: func() lab.Topology {
			t := replkit.With(standaloneMasters(node1, node2, passwordMaster, authReplica), replkit.SlowLogAll(), replkit.NoReplPings())
			t = t.With(backend.Directive{Name: "repl-diskless-sync", Value: "no"})
			return t.WithNode(passwordMaster, backend.Directive{Name: "requirepass", Value: "secret"}).
				WithNode(authReplica, backend.Directive{Name: "masterauth", Value: "secret"})
		},
		Steps: []kit.Step{
			{
				Name:     "words",
				Commands: []kit.Cmd{replkit.ReplicaOf(node2, node1)},
				Look:     []kit.Cmd{kit.AtLab("redis-cli -p {port:node-1} slowlog get -1 | grep -i psync")},
				Checks: []kit.Check{
					expect.Follows(node2, node1),
					expectHandshakeCommands(node1, "PING", "REPLCONF listening-port", "REPLCONF capa", "PSYNC").For(206),
					expect.Rises(node1, "stats", "sync_full", 1).For(203),
					expect.Logged(node1, "Starting BGSAVE for SYNC with target: disk").For(203),
				},
			},
			{
				Name:     "password",
				Commands: []kit.Cmd{replkit.ReplicaOf(authReplica, passwordMaster)},
				Checks: []kit.Check{
					expect.Follows(authReplica, passwordMaster).For(262),
					expectHandshakeCommands(passwordMaster, "AUTH", "REPLCONF listening-port", "REPLCONF capa", "PSYNC").For(206, 262),
					expect.Refused(passwordMaster, "NOAUTH").For(206).Named(
						"its PING came before AUTH, and was refused", "它的 PING 在 AUTH 之前，被拒绝了"),
				},
			},
			{
				Name:   "heartbeat",
				Checks: []kit.Check{expect.Called(node1, "replconf", 2).For(207), expectHeartbeat().For(207)},
			},
			{
				Name:   "order",
				Do:     writeAndReadBackAsReplica,
				Checks: []kit.Check{expectOrderPreserved().For(205), expect.Get(node2, "seq", "500").In(expect.SyncWithin)},
			},
			{
				Name:     "reconnect",
				Do:       expect.Sequence(expect.StoreSyncs(node1), replkit.MarkLatestPSync),
				Commands: []kit.Cmd{kit.At(node1, "CLIENT KILL TYPE replica")},
				Checks: []kit.Check{
					expect.ReplicaResynced(node2, node1, expect.PartialResync).For(204),
					replkit.PSyncHasMasterID().For(204),
				},
			},
			{
				Name:     "stranger",
				Commands: []kit.Cmd{kit.At(node1, "PSYNC 0123456789012345678901234567890123456789 1")},
				Checks:   []kit.Check{expect.Rises(node1, "stats", "sync_partial_err", 1).For(204)},
			},
		},
	}
}

// expectHandshakeCommands expects these commands, in this order, on the connection of the first PSYNC.
func expectHandshakeCommands(node string, words ...string) kit.Check {
	return expect.That("the replica said: "+strings.Join(words, ", "), "从节点依次发送了："+strings.Join(words, "、"),
		func(ctx context.Context, r *kit.Run) (string, error) {
			logs, err := replkit.SlowLog(ctx, r, node)
			if err != nil {
				return "", err
			}
			slices.Reverse(logs)
			psync := slices.IndexFunc(logs, replkit.IsPSync)
			if psync < 0 {
				return "", r.Errorf("%s has received no PSYNC", "%s 还没有收到 PSYNC", node)
			}
			var got []string
			for _, l := range logs[:psync+1] {
				word := strings.Join(l.Args[:min(2, len(l.Args))], " ")
				// A replica only sends the address to announce if it is configured, and only Valkey tells its version.
				optional := word == "REPLCONF ip-address" || word == "REPLCONF version" && r.Version().Behaves(version.Valkey80)
				if l.ClientAddr == logs[psync].ClientAddr && !optional {
					got = append(got, word)
				}
			}
			if !slices.EqualFunc(got, words, func(g, w string) bool {
				return strings.HasPrefix(strings.ToUpper(g), strings.ToUpper(w))
			}) {
				err = r.Errorf("these are other commands", "这些是别的命令")
			}
			r.Cite(ctx, strings.Join(got, ", "), "")
			return strings.Join(got, ", "), err
		}).In(expect.SyncWithin)
}

// expectHeartbeat expects the master to know the replica's current offset from at most a second ago.
func expectHeartbeat() kit.Check {
	return expect.That("the master knows the replica's offset, at most one second old", "主节点知道从节点的偏移量，最多是一秒前的",
		func(ctx context.Context, r *kit.Run) (string, error) {
			line, offset, end, err := replkit.FirstReplicaInfo(ctx, r)
			if lag := replkit.InfoLineValue(line, "lag"); err == nil && (lag != "0" && lag != "1" || offset != end) {
				err = r.Errorf("the master's offset is %d", "主节点的偏移量是 %d", end)
			}
			return line, err
		}).In(expect.SyncWithin)
}

// writeAndReadBackAsReplica writes a thousand commands and reads them back as a replica.
func writeAndReadBackAsReplica(ctx context.Context, r *kit.Run) error {
	c, rep, err := replkit.DialAndSync(ctx, r)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	n, err := r.Node(node1)
	if err != nil {
		return err
	}
	p := n.Client().Pipeline()
	var sent, got []string
	for i := range 500 {
		p.Incr(ctx, "seq")
		p.RPush(ctx, "order", i+1)
		sent = append(sent, "incr seq", fmt.Sprint("rpush order ", i+1))
	}
	if _, err := p.Exec(ctx); err != nil {
		return err
	}
	if err := c.AwaitStream(rep.Offset); err != nil {
		return err
	}
	from := r.Lab.Clock().Now()
	for len(got) < len(sent) {
		args, _, err := c.ReadCommand()
		if err != nil {
			return err
		}
		if line := strings.ToLower(strings.Join(args, " ")); line != "ping" && line != "select 0" {
			got = append(got, line)
		}
	}
	if !slices.Equal(got, sent) {
		return r.Errorf("the commands arrived in another order", "命令到达的顺序不同")
	}
	orderedCountVal.Set(r, r.Say("1000 commands in the stream, in order", "复制流中的 1000 条命令，顺序不变"))
	r.Measure("1000 commands read from the stream in", "从命令流中读出 1000 条命令用时", r.Lab.Clock().Now().Sub(from))
	return nil
}

func expectOrderPreserved() kit.Check {
	return expect.That("1000 commands arrived in the order in which they were executed", "1000 条命令按执行顺序到达",
		func(_ context.Context, r *kit.Run) (string, error) { return orderedCountVal.Get(r) })
}
