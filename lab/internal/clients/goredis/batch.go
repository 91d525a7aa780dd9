package goredis

import (
	"context"

	"github.com/redis/go-redis/v9"

	"redislab/lab/base/lists"
)

// Batch sends commands in one pipeline. If they stand between MULTI and EXEC, it returns the results of those between.
func Batch(ctx context.Context, c *redis.Client, commands [][]string) ([]redis.Cmder, error) {
	p := c.Pipeline()
	if len(commands) > 1 && commands[0][0] == "MULTI" {
		// go-redis adds MULTI and EXEC, and finds the errors in EXEC's reply.
		p, commands = c.TxPipeline(), commands[1:len(commands)-1]
	}
	for _, words := range commands {
		p.Do(ctx, lists.Map(words, func(w string) any { return w })...)
	}
	return p.Exec(ctx)
}
