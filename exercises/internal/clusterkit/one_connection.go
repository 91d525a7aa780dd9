package clusterkit

import (
	"context"

	"redislab/exercises/kit"
	"redislab/node/resp"
)

// SendOnOneConnection sends commands on one new connection and returns the last reply.
func SendOnOneConnection(ctx context.Context, r *kit.Run, node string, commands ...[]string) (v resp.Value, err error) {
	c, err := r.Wire(ctx, node)
	if err != nil {
		return v, err
	}
	defer func() { _ = c.Close() }()
	for _, args := range commands {
		if v, err = r.AskOn(ctx, c, node, args...); err != nil {
			return v, err
		}
	}
	return v, nil
}
