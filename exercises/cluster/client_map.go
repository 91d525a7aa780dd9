package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// clientMap: a cluster client knows which node has which slots. MOVED tells it when that has changed.
func clientMap() kit.Exercise {
	return kit.Exercise{
		ID: "cluster/client-map", Chapter: chapter, Items: []int{150, 198, 199, 305},
		After:    []string{"cluster/redirects"},
		Topology: clusterkit.ThreeMasters,
		Begin:    chooseKeys,
		Steps: []kit.Step{
			{
				Name:   "knows",
				Answer: howManyMoved,
				Do:     readWithBoth,
				Look:   []kit.Cmd{kit.At(node1, "CLUSTER SLOTS"), kit.At(node1, "INFO errorstats")},
				Checks: []kit.Check{
					redirected(following, someReads/2+1, someReads,
						"the client without a map was redirected for most keys", "不缓存槽映射的客户端，大多数键都被重定向").For(150),
					redirected(mapping, 0, 0, "the client with a map was never redirected", "有槽映射的客户端从未被重定向").For(150),
					mapIsRight().For(198, 305),
				},
			},
			{
				Name:     "outdated",
				Answer:   expect.AnswerByValue(firstRead, func(first readResult) bool { return first.value == "here" }, "value", "nil"),
				Commands: []kit.Cmd{kit.AtLab("reshard 100 " + node1 + " " + node2)},
				Look:     []kit.Cmd{kit.At(node1, "GET {val:moved-key}"), kit.At(node2, "GET {val:moved-key}"), kit.At(node1, "CLUSTER SLOTS")},
				Checks: []kit.Check{
					expect.HasSlot(node2, 0),
					learnsFromMoved().For(150, 199, 305),
				},
			},
		},
	}
}

const (
	following kit.Key[int]        = "moved-while-following" // number of redirections
	mapping   kit.Key[int]        = "moved-with-a-map"
	movedKey  kit.Key[string]     = "moved-key" // in the slots that the second step moves
	besideKey kit.Key[string]     = "beside-key"
	mapClient kit.Key[client]     = "map-client"
	firstRead kit.Key[readResult] = "first-read"
)

// client is a cluster client with an observer that counts its redirections.
type client struct {
	redis *redis.ClusterClient
	seen  *lab.Observer
}

// readResult is the value that a client read, and how often it was redirected.
type readResult struct {
	value     string
	redirects int
}

func chooseKeys(_ context.Context, r *kit.Run) error {
	movedKey.Set(r, lab.KeyIn(0))
	besideKey.Set(r, lab.KeyIn(99))
	return nil
}

func someKey(i int) string { return fmt.Sprint("user:", i) }

// readWithBoth reads keys in two ways: like redis-cli -c, always starting at the same node, and with go-redis's
// cluster client.
func readWithBoth(ctx context.Context, r *kit.Run) error {
	redirects := 0
	for i := range someReads {
		_, path, err := follow(ctx, r, node1, "GET", someKey(i))
		if err != nil {
			return err
		}
		redirects += len(path) - 1
	}
	following.Set(r, redirects)

	o := r.Lab.Observe()
	c := client{seen: o, redis: o.ClusterClient(func(co *redis.ClusterOptions) {
		co.Addrs = co.Addrs[:1]
		co.ClusterStateReloadInterval = time.Hour // so that only MOVED makes the client reload its map
	})}
	for i := range someReads {
		if err := c.redis.Get(ctx, someKey(i)).Err(); err != nil && !errors.Is(err, redis.Nil) {
			return err
		}
	}
	mapping.Set(r, o.Seen().Redirects)
	mapClient.Set(r, c)
	return errors.Join(c.redis.Set(ctx, movedKey.Or(r, ""), "here", 0).Err(), c.redis.Set(ctx, besideKey.Or(r, ""), "here", 0).Err())
}

// redirected expects a client to have been redirected this often.
func redirected(count kit.Key[int], least, most int, en, zh string) kit.Check {
	return expect.Stored(count, en, zh, func(r *kit.Run, n int) (seen string, err error) {
		if n < least || n > most {
			err = r.Errorf("not %d to %d", "不在 %d 到 %d 之间", least, most)
		}
		return r.Say("%d of %d", "%d/%d", n, someReads), err
	})
}

// mapIsRight expects the client's own map to have the right node for each key.
func mapIsRight() kit.Check {
	return expect.That("the client's own map has the right node for each key", "客户端自己的槽映射里，每个键对应的节点都正确",
		func(ctx context.Context, r *kit.Run) (string, error) {
			c, err := mapClient.Get(r)
			if err != nil {
				return "", err
			}
			v := r.Lab.View(ctx)
			for i := range someReads {
				n, err := c.redis.MasterForKey(ctx, someKey(i))
				if err != nil {
					return "", err
				}
				slot := lab.SlotOf(someKey(i))
				if owner := v.Nodes[0].Cluster.Owner(slot); owner == nil || owner.Addr != n.Options().Addr {
					return r.Say("slot %d: %s", "槽 %d：%s", slot, n.Options().Addr), r.Errorf("another node has this slot", "这个槽在另一个节点上")
				}
			}
			return r.Say("%d keys", "%d 个键", someReads), nil
		})
}

// learnsFromMoved expects the client to find a moved key through MOVED, and to know the new owner of its
// neighbours afterwards.
func learnsFromMoved() kit.Check {
	return expect.That("the client finds the moved key by MOVED, and then has a new map", "客户端靠 MOVED 找到迁走的键，并换上新的槽映射",
		func(ctx context.Context, r *kit.Run) (string, error) {
			c, err := mapClient.Get(r)
			if err != nil {
				return "", err
			}
			owner, err := r.Lab.FindOwner(ctx, 0)
			if err != nil || owner.ID() != node2 {
				return "", cmp.Or(err, r.Errorf("%s does not have the slots yet", "%s 还没有得到这些槽", node2))
			}
			first, err := firstRead.Get(r)
			if err != nil { // read only once, because only the first read uses the old map
				if first, err = c.read(ctx, movedKey.Or(r, "")); err != nil {
					return "", err
				}
				firstRead.Set(r, first)
			}
			if n, err := c.redis.MasterForKey(ctx, besideKey.Or(r, "")); err != nil || n.Options().Addr != owner.Addr() {
				return r.Say("%s, %d MOVED", "%s，%d 次 MOVED", first.value, first.redirects),
					cmp.Or(err, r.Errorf("the client still has its old map", "客户端用的还是旧的槽映射"))
			}
			beside, err := c.read(ctx, besideKey.Or(r, ""))
			seen := r.Say("first read: %s, %d MOVED; another moved key: %s, %d MOVED",
				"第一次读取：%s，%d 次 MOVED；另一个迁走的键：%s，%d 次 MOVED", first.value, first.redirects, beside.value, beside.redirects)
			switch {
			case err == nil && first.redirects == 0:
				err = r.Errorf("the first read was not redirected", "第一次读取没有被重定向")
			case err == nil && beside.redirects > 0:
				err = r.Errorf("the second read was redirected too", "第二次读取也被重定向了")
			}
			return seen, err
		}).In(expect.SyncWithin)
}

// read reads a key and counts the redirections.
func (c client) read(ctx context.Context, key string) (readResult, error) {
	before := c.seen.Seen().Redirects
	v, err := c.redis.Get(ctx, key).Result()
	return readResult{v, c.seen.Seen().Redirects - before}, err
}

func howManyMoved(_ context.Context, r *kit.Run) (string, error) {
	n, err := mapping.Get(r)
	switch {
	case n == 0:
		return "none", err
	case n > someReads/2:
		return "most", err
	}
	return "once", err
}
