package shop

import (
	"context"

	"github.com/redis/go-redis/v9"
)

// Loyalty keeps each customer's points in "points:{USER}", and the credit bought with them in "credit:{USER}".
type Loyalty struct{ rdb *redis.ClusterClient }

func OpenLoyalty(env Env) *Loyalty {
	rdb := redis.NewClusterClient(env.ClusterOptions())
	env.CloseAtExit(rdb)
	return &Loyalty{rdb}
}

// redeem first tries the credit out: if that isn't a number or overflows, the script fails before it takes points.
const redeem = `
	redis.call("INCRBY", KEYS[2], ARGV[1])
	redis.call("DECRBY", KEYS[2], ARGV[1])
	redis.call("DECRBY", KEYS[1], ARGV[1])
	return redis.call("INCRBY", KEYS[2], ARGV[1])`

// redeemCommand is a command that go-redis doesn't repeat after a lost reply. It still follows MOVED and ASK.
type redeemCommand struct{ *redis.Cmd }

func (redeemCommand) NoRetry() bool { return true }

// Redeem turns one or more points into credit in one step: once if it returns nil, and at most once otherwise.
// Their balance may become negative. If a key doesn't hold a number, it fails at once.
// A reshard never makes it fail. It waits only while no master has both keys, even if the reshard is never finished.
// When ctx ends, it returns within two seconds.
// It may fail if a connection or a master does, or if a reply takes a second, as while a large key moves.
// A caller who keeps trying succeeds within five seconds of an election.
func (y *Loyalty) Redeem(ctx context.Context, user string, points int) error {
	args := []any{"eval", redeem, 2, "points:{" + user + "}", "credit:{" + user + "}", points}
	return y.rdb.Process(ctx, redeemCommand{redis.NewCmd(ctx, args...)})
}
