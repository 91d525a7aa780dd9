package replication

import (
	"context"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/wire"
)

// psyncOnce is like DialAsReplica, but only returns the reply and closes the connection.
func psyncOnce(ctx context.Context, r *kit.Run, node, id string, offset int64) (wire.PSyncReply, error) {
	c, rep, err := replkit.DialAsReplica(ctx, r, node, id, offset)
	if err != nil {
		return rep, err
	}
	return rep, c.Close()
}
