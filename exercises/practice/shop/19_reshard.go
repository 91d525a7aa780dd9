package shop

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"
)

// Loyalty keeps each customer's points in "points:{USER}", and the credit bought with them in "credit:{USER}".
type Loyalty struct{ rdb *redis.ClusterClient }

func OpenLoyalty(env Env) *Loyalty {
	rdb := redis.NewClusterClient(&redis.ClusterOptions{
		Addrs: env.Nodes, Dialer: env.Dialer,
		MaxRedirects: -1, // never send a command twice: it might redeem twice
	})
	env.CloseAtExit(rdb)
	return &Loyalty{rdb}
}

const redeem = `redis.call("DECRBY", KEYS[1], ARGV[1]) return redis.call("INCRBY", KEYS[2], ARGV[1])`

// Redeem turns points into credit, at most once. A reshard may slow it down, but must not make it fail.
func (y *Loyalty) Redeem(ctx context.Context, user string, points int) error {
	keys := []string{"points:{" + user + "}", "credit:{" + user + "}"}
	for {
		err := y.rdb.Eval(ctx, redeem, keys, points).Err()
		if !wasTurnedAway(err) {
			return err
		}
		y.rdb.ReloadState(ctx)
		select {
		case <-ctx.Done():
			return err
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// wasTurnedAway reports whether a node has refused a command because its slot moves. Only then is a retry safe.
func wasTurnedAway(err error) bool {
	isReply := func(code string) bool { return redis.HasErrorPrefix(err, code) }
	return isReply("MOVED") || isReply("ASK") || isReply("TRYAGAIN")
}
