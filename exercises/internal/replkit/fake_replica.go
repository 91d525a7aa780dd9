package replkit

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/wire"
)

// ReadUntilSet reads the stream up to the SET of this key and returns the offset after it.
func ReadUntilSet(c *wire.Conn, key string, offset int64) (int64, error) {
	for {
		args, n, err := c.ReadCommand()
		if err != nil {
			return offset, err
		}
		offset += n
		if len(args) > 1 && strings.EqualFold(args[0], "set") && args[1] == key {
			return offset, nil
		}
	}
}

// FakeReplicaPort is the port that the fake replica claims to listen on.
const FakeReplicaPort = 7

// DialAsReplica connects to a node like a replica, introduces itself and sends PSYNC. The caller closes the connection.
func DialAsReplica(ctx context.Context, r *kit.Run, node, id string, offset int64) (c *wire.Conn, rep wire.PSyncReply, err error) {
	c, err = r.Wire(ctx, node)
	if err != nil {
		return nil, rep, err
	}
	if err = c.Introduce(FakeReplicaPort); err == nil {
		rep, err = c.PSync(id, offset)
	}
	if err != nil {
		return nil, rep, errors.Join(r.Errorf("pretend replica of %s: %w", "%s 的模拟从节点：%w", node, err), c.Close())
	}
	return c, rep, nil
}

// DialAndSync is like DialAsReplica for node-1, but also reads a full copy. Commands follow on the connection.
func DialAndSync(ctx context.Context, r *kit.Run) (*wire.Conn, wire.PSyncReply, error) {
	c, rep, err := DialAsReplica(ctx, r, node1, "?", -1)
	if err != nil {
		return nil, rep, err
	}
	if _, err := c.ReadSnapshot(); err != nil {
		return nil, rep, errors.Join(err, c.Close())
	}
	return c, rep, nil
}

// PSyncWithoutHandshake sends PSYNC without an introduction, like a replica of Redis 3. After an introduction, the master would wait for more replicas
// before it starts a snapshot.
func PSyncWithoutHandshake(ctx context.Context, r *kit.Run, node, id string, offset int64) (wire.PSyncReply, error) {
	c, err := r.Wire(ctx, node)
	if err != nil {
		return wire.PSyncReply{}, err
	}
	defer func() { _ = c.Close() }()
	rep, err := c.PSync(id, offset)
	return rep, cmp.Or(err, rep.Err)
}
