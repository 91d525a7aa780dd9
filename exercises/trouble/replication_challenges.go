package trouble

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/exercises/kit/wire"
	"redislab/lab"
)

// noReplicasChallenge: the master refuses writes, because its replicas log in with an old password.
func noReplicasChallenge() kit.Exercise {
	const protection = "min-replicas-to-write"
	return newChallenge("no-replicas", lab.OneToMany(2),
		kit.Lines(
			kit.At(node1, "CONFIG SET "+protection+" 1"),
			kit.At(node2, "CONFIG SET masterauth old"), kit.At(node3, "CONFIG SET masterauth old"),
			kit.At(node1, "CLIENT KILL TYPE replica"),
		),
		kit.Step{
			Look:     []kit.Cmd{kit.At(node1, "SET order:1 paid"), kit.At(node1, "INFO replication"), kit.At(node2, "INFO replication")},
			Commands: commandOnAllNodes(`CONFIG SET masterauth ""`, node2, node3),
			Checks: []kit.Check{
				expectAcceptsWrites(node1),
				expect.Replicas(node1, 2).In(expect.SyncWithin),
				expect.Config(node1, protection, "1"),
			},
			Pitfalls: []kit.Pitfall{{Name: "without-protection", Commands: commandOnAllNodes("CONFIG SET "+protection+" 0", node1)}},
		})
}

// The data that fills the memory in noMemoryChallenge. Cached values can be restored, and orders can't.
const (
	cacheKeyCount  = 2_000
	cacheValueSize = 1_000
	orderCount     = 50
)

// noMemoryChallenge: the master's memory is full, and no setting says what it may delete.
func noMemoryChallenge() kit.Exercise {
	return newChallenge("no-memory", lab.Single(), fillMemory, kit.Step{
		Look:     []kit.Cmd{kit.At(node1, "SET order:new paid"), kit.At(node1, "INFO memory"), kit.At(node1, "RANDOMKEY"), kit.At(node1, "TTL cache:1"), kit.At(node1, "TTL order:1")},
		Commands: commandOnAllNodes("CONFIG SET maxmemory-policy volatile-ttl", node1),
		Checks:   []kit.Check{expectAcceptsWrites(node1), expectAllOrders(), expectMaxMemoryNotRaised(), expectOnlyVolatileKeysEvicted()},
		Pitfalls: []kit.Pitfall{
			{Name: "no-limit", Commands: commandOnAllNodes("CONFIG SET maxmemory 0", node1)},
			{Name: "empty", Commands: commandOnAllNodes("FLUSHALL", node1)},
			{Name: "any-key", Commands: commandOnAllNodes("CONFIG SET maxmemory-policy allkeys-lru", node1)},
		},
	})
}

// memoryLimitVal is the maxmemory that the step sets.
const memoryLimitVal kit.Key[int64] = "memory-limit"

func fillMemory(ctx context.Context, r *kit.Run) error {
	n, err := r.Node(node1)
	if err != nil {
		return err
	}
	p := n.Client().Pipeline()
	for i := range cacheKeyCount {
		p.Set(ctx, fmt.Sprintf("cache:%d", i), fmt.Sprintf("%0*d", cacheValueSize, i), 24*time.Hour)
	}
	if _, err := p.Exec(ctx); err != nil {
		return err
	}
	if err := r.Fill(ctx, node1, "order", orderCount, "paid"); err != nil {
		return err
	}
	used, err := expect.Number(ctx, r, node1, "memory", "used_memory")
	if err != nil {
		return err
	}
	limit := used - cacheKeyCount*cacheValueSize/4
	memoryLimitVal.Set(r, limit)
	return n.Client().ConfigSet(ctx, "maxmemory", fmt.Sprint(limit)).Err()
}

func expectAllOrders() kit.Check {
	words := []string{"EXISTS"}
	for i := range orderCount {
		words = append(words, fmt.Sprintf("order:%d", i))
	}
	return expect.Reply(node1, fmt.Sprint(orderCount), words...).Named("no order is lost", "没有订单丢失")
}

// expectOnlyVolatileKeysEvicted expects that the node can make room in future too, and only deletes keys that expire.
func expectOnlyVolatileKeysEvicted() kit.Check {
	return expect.That("the node can free memory later without deleting orders", "以后也能腾出内存，而且不删除订单", func(ctx context.Context, r *kit.Run) (string, error) {
		seen, err := expect.ConfigValue(ctx, r, node1, "maxmemory-policy")
		if err == nil && !strings.HasPrefix(seen, "volatile-") { // the policy's name would give away too much
			return "", r.Errorf("writes fail when the memory is full, or orders are deleted", "内存满时写入会失败，或者会删除订单")
		}
		r.Cite(ctx, "", r.Say("it evicts only keys with a TTL", "只淘汰设有 TTL 的键"))
		return seen, err
	})
}

func expectMaxMemoryNotRaised() kit.Check {
	return expect.That("maxmemory is no more than the machine allows", "maxmemory 没有超过机器允许的值", func(ctx context.Context, r *kit.Run) (string, error) {
		now, err := expect.Number(ctx, r, node1, "memory", "maxmemory")
		if err != nil {
			return "", err
		}
		limit := memoryLimitVal.Or(r, 0)
		r.Cite(ctx, fmt.Sprint("maxmemory:", now), r.Say("the machine has %d", "机器有 %d", limit))
		if now == 0 || now > limit {
			err = r.Errorf("the machine has only %d bytes", "机器只有 %d 字节", limit)
		}
		return fmt.Sprint(now), err
	})
}

// noMasterChallenge: two nodes replicate each other, and only one has the last order.
func noMasterChallenge() kit.Exercise {
	return newChallenge("no-master", lab.OneToOne(),
		kit.Lines(
			kit.At(node2, "REPLICAOF {host:node-1} {port:nobody}"),
			kit.At(node1, "SET order:9 paid"),
			kit.At(node1, "REPLICAOF {host:node-2} {port:node-2}"),
			kit.At(node2, "REPLICAOF {host:node-1} {port:node-1}"),
		),
		kit.Step{
			Look:     append(commandOnAllNodes("INFO replication", node1, node2), commandOnAllNodes("GET order:9", node1, node2)...),
			Commands: commandOnAllNodes("REPLICAOF NO ONE", node1),
			Checks:   []kit.Check{expectAcceptsWrites(node1, node2), expect.Get(node1, "order:9", "paid").In(expect.SyncWithin), expect.Get(node2, "order:9", "paid").In(expect.SyncWithin)},
			Pitfalls: []kit.Pitfall{{Name: "the-other", Commands: append(commandOnAllNodes("REPLICAOF NO ONE", node2), kit.AtLab("wait 3s"))}},
		})
}

// afterPriceReplicated runs commands once both nodes have a price.
func afterPriceReplicated(cmds ...kit.Cmd) expect.Action {
	return expect.Sequence(
		kit.Lines(kit.At(node1, "SET price 10")),
		awaitChecks(expect.Get(node2, "price", "10")),
		kit.Lines(cmds...),
	)
}

// divergedReplicaChallenge: somebody wrote to a replica.
func divergedReplicaChallenge() kit.Exercise {
	return newChallenge("own-data", lab.OneToOne(),
		afterPriceReplicated(
			kit.At(node2, "CONFIG SET replica-read-only no"), kit.At(node2, "SET price 12"),
		),
		kit.Step{
			Look: append(commandOnAllNodes("GET price", node1, node2), kit.At(node2, "CONFIG GET replica-read-only")),
			Commands: []kit.Cmd{
				kit.At(node2, "CONFIG SET replica-read-only yes"),
				kit.At(node2, "REPLICAOF NO ONE"), kit.At(node2, "REPLICAOF {host:node-1} {port:node-1}"),
			},
			Checks: []kit.Check{
				expect.Get(node1, "price", "10"), expect.Get(node2, "price", "10").In(expect.SyncWithin),
				expect.Config(node2, "replica-read-only", "yes"), expect.Follows(node2, node1),
			},
			Pitfalls: []kit.Pitfall{{Name: "lock-only", Commands: commandOnAllNodes("CONFIG SET replica-read-only yes", node2)}},
		})
}

// noReadsChallenge: a replica refuses reads while its master is down.
func noReadsChallenge() kit.Exercise {
	fault := expect.Sequence(
		afterPriceReplicated(kit.At(node2, "CONFIG SET replica-serve-stale-data no"), kit.AtLab("kill node-1")),
		awaitChecks(expect.Fails(node2, "MASTERDOWN", "GET", "price")),
	)
	return newChallenge("no-reads", lab.OneToOne(), fault,
		kit.Step{
			Look:     []kit.Cmd{kit.At(node2, "GET price"), kit.At(node2, "INFO replication")},
			Commands: commandOnAllNodes("CONFIG SET replica-serve-stale-data yes", node2),
			Checks:   []kit.Check{expect.Get(node2, "price", "10"), expect.Role(node2, "slave")},
			Pitfalls: []kit.Pitfall{
				{Name: "writable", Commands: commandOnAllNodes("CONFIG SET replica-read-only no", node2)},
				{Name: "promoted", Commands: commandOnAllNodes("REPLICAOF NO ONE", node2)},
			},
		})
}

// brokenReplicaChainChallenge: a replica follows another replica, which is down.
func brokenReplicaChainChallenge() kit.Exercise {
	fault := expect.Sequence(
		afterPriceReplicated(kit.At(node3, "REPLICAOF {host:node-2} {port:node-2}")),
		awaitChecks(expect.Get(node3, "price", "10"), expect.Follows(node3, node2)),
		kit.Lines(kit.AtLab("kill node-2"), kit.At(node1, "SET price 12")),
	)
	return newChallenge("chain", lab.OneToMany(2), fault, kit.Step{
		Look:     append(commandOnAllNodes("GET price", node1, node3), kit.At(node3, "INFO replication")),
		Commands: commandOnAllNodes("REPLICAOF {host:node-1} {port:node-1}", node3),
		Checks:   []kit.Check{expect.Get(node3, "price", "12").In(expect.SyncWithin), expect.Follows(node3, node1)},
		Pitfalls: []kit.Pitfall{{Name: "promoted", Commands: append(commandOnAllNodes("REPLICAOF NO ONE", node3), kit.At(node3, "SET price 12"))}},
	})
}

// noPermissionChallenge: the user with which replicas log in may not run the commands that replicas need.
func noPermissionChallenge() kit.Exercise {
	const user = "copy"
	return newChallenge("no-permission", lab.OneToOne(),
		afterPriceReplicated(
			kit.At(node1, "ACL SETUSER "+user+" on >s3cret ~* &* +@read +ping"),
			kit.At(node2, "CONFIG SET masteruser "+user+" masterauth s3cret"),
			kit.At(node1, "CLIENT KILL TYPE replica"), kit.At(node1, "SET price 12"),
		),
		kit.Step{
			Look:     []kit.Cmd{kit.At(node2, "INFO replication"), kit.At(node1, "ACL LOG"), kit.At(node1, "ACL LIST")},
			Commands: commandOnAllNodes("ACL SETUSER "+user+" +psync +replconf", node1),
			Checks: []kit.Check{
				expect.Follows(node2, node1), expect.Get(node2, "price", "12").In(expect.SyncWithin),
				expect.Config(node2, "masteruser", user), expectWriteDenied(user),
			},
			Pitfalls: []kit.Pitfall{
				{Name: "everything", Commands: commandOnAllNodes("ACL SETUSER "+user+" +@all", node1)},
				{Name: "anybody", Commands: commandOnAllNodes(`CONFIG SET masteruser "" masterauth ""`, node2)},
			},
		})
}

func expectWriteDenied(user string) kit.Check {
	return expect.That(user+" may not use SET", user+" 不能执行 SET", func(ctx context.Context, r *kit.Run) (string, error) {
		seen, err := expect.Ask(ctx, r, node1, "ACL", "DRYRUN", user, "SET", "price", "0")
		if err == nil && seen == "OK" {
			err = r.Errorf("%s may write", "%s 可以写入", user)
		}
		return seen, err
	})
}

// idleClientsChallenge: the node closes connections that are idle for a second.
func idleClientsChallenge() kit.Exercise {
	return newChallenge("idle-clients", lab.Single(), kit.Lines(kit.At(node1, "CONFIG SET timeout 1")), kit.Step{
		Look:     []kit.Cmd{kit.At(node1, "CLIENT LIST"), kit.At(node1, "CONFIG GET t*")},
		Commands: commandOnAllNodes("CONFIG SET timeout 0", node1),
		Checks:   []kit.Check{expectConnectionSurvives()},
		Pitfalls: []kit.Pitfall{{Name: "keepalive", Commands: commandOnAllNodes("CONFIG SET tcp-keepalive 1", node1)}},
	})
}

// idleConn is a connection and the time of its last command.
type idleConn struct {
	conn          *wire.Conn
	id            string // in CLIENT LIST
	lastCommandAt time.Time
}

// expectConnectionSurvives expects a connection to survive some seconds without a command. Each look is short, so the next look continues
// with the same connection.
func expectConnectionSurvives() kit.Check {
	const pause = 4 * time.Second
	const current kit.Key[*idleConn] = "idle-connection"
	return expect.That("a connection survives 4 seconds without a command", "4 秒没有命令，连接仍然可用", func(ctx context.Context, r *kit.Run) (string, error) {
		now := r.Lab.Clock().Now()
		c := current.Or(r, nil)
		if c == nil {
			conn, err := r.Wire(context.WithoutCancel(ctx), node1)
			if err != nil {
				return "", err
			}
			id, err := conn.Do("CLIENT", "ID")
			if err != nil {
				return "", errors.Join(err, conn.Close())
			}
			c = &idleConn{conn, id.Raw(), now}
			current.Set(r, c)
		}
		listed, err := expect.Send(ctx, r, node1, "CLIENT", "LIST", "ID", c.id)
		if err != nil {
			return "", err
		}
		if now.Sub(c.lastCommandAt) < pause {
			return "", r.Errorf("the 4 seconds are not over yet", "还不到 4 秒")
		}
		current.Set(r, nil)
		defer func() { _ = c.conn.Close() }()
		if listed.Text == "" {
			return "", r.Errorf("%s has closed the connection", "%s 关闭了连接", node1)
		}
		_, err = r.AskOn(ctx, c.conn, node1, "PING")
		r.Cite(ctx, "", r.Say("after %s without a command", "%s 没有发命令之后", kit.Seconds(now.Sub(c.lastCommandAt))))
		return "id=" + c.id, err
	}).In(5 * pause)
}

// noAnswerChallenge: writes get no reply at all.
func noAnswerChallenge() kit.Exercise {
	const timeout = 2500 * time.Millisecond // shorter than the time limit of one look
	check := expect.That("a write is answered", "写入得到响应", func(ctx context.Context, r *kit.Run) (string, error) {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		v, err := expect.Send(ctx, r, node1, "SET", "order:10", "paid")
		return v.Text, err
	})
	return newChallenge("no-answer", lab.Single(), kit.Lines(kit.At(node1, "CLIENT PAUSE 86400000 WRITE")), kit.Step{
		Look:     []kit.Cmd{kit.At(node1, "GET order:9"), kit.At(node1, "CLIENT LIST"), kit.At(node1, "INFO commandstats")},
		Commands: commandOnAllNodes("CLIENT UNPAUSE", node1),
		Checks:   []kit.Check{check},
		Pitfalls: []kit.Pitfall{{Name: "kill-clients", Commands: commandOnAllNodes("CLIENT KILL TYPE normal SKIPME yes", node1)}},
	})
}

// wrongDatabaseChallenge: earlier orders are in another database than new ones.
func wrongDatabaseChallenge() kit.Exercise {
	return newChallenge("elsewhere", lab.Single(),
		kit.Lines(kit.At(node1, "SET order:1 paid"), kit.At(node1, "SWAPDB 0 1"), kit.At(node1, "SET order:2 paid")),
		kit.Step{
			Look:     []kit.Cmd{kit.At(node1, "GET order:1"), kit.At(node1, "INFO keyspace"), kit.At(node1, "INFO commandstats")},
			Commands: []kit.Cmd{kit.At(node1, "SELECT 1"), kit.At(node1, "MOVE order:1 0"), kit.At(node1, "SELECT 0")},
			Checks:   []kit.Check{expect.Get(node1, "order:1", "paid"), expect.Get(node1, "order:2", "paid")},
			Pitfalls: []kit.Pitfall{{Name: "swap-back", Commands: commandOnAllNodes("SWAPDB 0 1", node1)}},
		})
}
