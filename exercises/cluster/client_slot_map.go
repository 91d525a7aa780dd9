package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
)

// clientMapLesson: a cluster client knows which node has which slots. MOVED tells it when that has changed.
func clientMapLesson() kit.Exercise {
	return kit.Exercise{
		ID: "cluster/client-map", Chapter: chapterID, Items: []int{150, 198, 199, 305},
		After:    []string{"cluster/redirects"},
		Topology: clusterkit.ThreeMasters,
		Begin:    chooseKeys,
		Steps: []kit.Step{
			{
				Name:   "knows",
				Answer: answerHowManyMoved,
				Do:     readWithAndWithoutSlotMap,
				Look:   []kit.Cmd{kit.At(node1, "CLUSTER SLOTS"), kit.At(node1, "INFO errorstats")},
				Checks: []kit.Check{
					expectRedirected(redirectsWithoutMapVal, readCount/2+1, readCount,
						"the client without a map was redirected for most keys", "不缓存槽映射的客户端，大多数键都被重定向").For(150),
					expectRedirected(redirectsWithMapVal, 0, 0, "the client with a map was never redirected", "有槽映射的客户端从未被重定向").For(150),
					expectClientSlotMapCorrect().For(198, 305),
				},
			},
			{
				Name:     "outdated",
				Answer:   expect.AnswerByValue(firstReadVal, func(first readResult) bool { return first.value == "here" }, "value", "nil"),
				Commands: []kit.Cmd{program.Reshard(100, node1, node2)},
				Look:     []kit.Cmd{kit.At(node1, "GET {val:moved-key}"), kit.At(node2, "GET {val:moved-key}"), kit.At(node1, "CLUSTER SLOTS")},
				Checks: []kit.Check{
					expect.HasSlot(node2, 0),
					expectLearnsFromMoved().For(150, 199, 305),
				},
			},
		},
	}
}

const (
	redirectsWithoutMapVal kit.Key[int]            = "moved-while-following" // number of redirections
	redirectsWithMapVal    kit.Key[int]            = "moved-with-a-map"
	movedKeyVal            kit.Key[string]         = "moved-key" // in the slots that the second step moves
	neighbourKeyVal        kit.Key[string]         = "beside-key"
	mapClientVal           kit.Key[observedClient] = "map-client"
	firstReadVal           kit.Key[readResult]     = "first-read"
)

// observedClient is a cluster client with an observer that counts its redirections.
type observedClient struct {
	redis    *redis.ClusterClient
	observer *lab.Observer
}

// readResult is the value that a client read, and how often it was redirected.
type readResult struct {
	value     string
	redirects int
}

func chooseKeys(_ context.Context, r *kit.Run) error {
	movedKeyVal.Set(r, view.KeyIn(0))
	neighbourKeyVal.Set(r, view.KeyIn(99))
	return nil
}

func userKey(i int) string { return fmt.Sprint("user:", i) }

// readWithAndWithoutSlotMap reads keys in two ways: like redis-cli -c, always starting at the same node, and with go-redis's
// cluster client.
func readWithAndWithoutSlotMap(ctx context.Context, r *kit.Run) error {
	redirects := 0
	for i := range readCount {
		_, path, err := followMoved(ctx, r, node1, "GET", userKey(i))
		if err != nil {
			return err
		}
		redirects += len(path) - 1
	}
	redirectsWithoutMapVal.Set(r, redirects)

	o := r.Lab.NewObserver()
	c := observedClient{observer: o, redis: o.ClusterClient(func(co *redis.ClusterOptions) {
		co.Addrs = co.Addrs[:1]
		co.ClusterStateReloadInterval = time.Hour // so that only MOVED makes the client reload its map
	})}
	for i := range readCount {
		if err := c.redis.Get(ctx, userKey(i)).Err(); err != nil && !errors.Is(err, redis.Nil) {
			return err
		}
	}
	redirectsWithMapVal.Set(r, o.Seen().Redirects)
	mapClientVal.Set(r, c)
	return errors.Join(c.redis.Set(ctx, movedKeyVal.Or(r, ""), "here", 0).Err(), c.redis.Set(ctx, neighbourKeyVal.Or(r, ""), "here", 0).Err())
}

// expectRedirected expects a client to have been redirected this often.
func expectRedirected(count kit.Key[int], minimum, maximum int, en, zh string) kit.Check {
	return expect.Stored(count, en, zh, func(r *kit.Run, n int) (string, error) {
		return r.Say("%s in %d reads", "%[2]d 次读取中有 %[1]s 次重定向",
				kit.Count(n, "redirection", "redirections"), readCount),
			expect.ErrorIf(r, n < minimum || n > maximum, "not %d to %d", "不在 %d 到 %d 之间", minimum, maximum)
	})
}

// expectClientSlotMapCorrect expects the client's own map to have the right node for each key.
func expectClientSlotMapCorrect() kit.Check {
	return expect.That("the client's own map has the right node for each key", "客户端自己的槽映射里，每个键对应的节点都正确",
		expect.Using(mapClientVal, func(ctx context.Context, r *kit.Run, c observedClient) (string, error) {
			v, err := expect.ClusterNodes(ctx, r)
			if err != nil {
				return "", err
			}
			for i := range readCount {
				n, err := c.redis.MasterForKey(ctx, userKey(i))
				if err != nil {
					return "", err
				}
				slot := view.SlotOf(userKey(i))
				if owner := v.Node(node1).Cluster.Owner(slot); owner == nil || owner.Addr != n.Options().Addr {
					return r.Say("slot %d: %s", "槽 %d：%s", slot, n.Options().Addr), r.Errorf("another node has this slot", "这个槽在另一个节点上")
				}
			}
			return r.Say("MasterForKey names the same node for %d of %[1]d keys",
				"对 %d 个键，MasterForKey 都给出同一个节点", readCount), nil
		}))
}

// expectLearnsFromMoved expects the client to find a moved key through MOVED, and to know the new owner of its
// neighbours afterwards.
func expectLearnsFromMoved() kit.Check {
	return expect.That("the client finds the moved key by MOVED, and then has a new map", "客户端靠 MOVED 找到迁走的键，并换上新的槽映射",
		expect.Using(mapClientVal, func(ctx context.Context, r *kit.Run, c observedClient) (string, error) {
			owner, err := r.Lab.FindOwner(ctx, 0)
			if err != nil || owner.ID() != node2 {
				return "", cmp.Or(err, r.Errorf("%s does not have the slots yet", "%s 还没有得到这些槽", node2))
			}
			first, err := firstReadVal.Get(r)
			if err != nil { // read only once, because only the first read uses the old map
				if first, err = c.read(ctx, movedKeyVal.Or(r, "")); err != nil {
					return "", err
				}
				firstReadVal.Set(r, first)
			}
			if n, err := c.redis.MasterForKey(ctx, neighbourKeyVal.Or(r, "")); err != nil || n.Options().Addr != owner.Addr() {
				return r.Say("%s, %d MOVED", "%s，%d 次 MOVED", first.value, first.redirects),
					cmp.Or(err, r.Errorf("the client still has its old map", "客户端用的还是旧的槽映射"))
			}
			beside, err := c.read(ctx, neighbourKeyVal.Or(r, ""))
			seen := r.Say("first read: %s, %d MOVED; another moved key: %s, %d MOVED",
				"第一次读取：%s，%d 次 MOVED；另一个迁走的键：%s，%d 次 MOVED", first.value, first.redirects, beside.value, beside.redirects)
			switch {
			case err == nil && first.redirects == 0:
				err = r.Errorf("the first read was not redirected", "第一次读取没有被重定向")
			case err == nil && beside.redirects > 0:
				err = r.Errorf("the second read was redirected too", "第二次读取也被重定向了")
			}
			return seen, err
		})).In(expect.SyncWithin)
}

// read reads a key and counts the redirections.
func (c observedClient) read(ctx context.Context, key string) (readResult, error) {
	before := c.observer.Seen().Redirects
	v, err := c.redis.Get(ctx, key).Result()
	return readResult{v, c.observer.Seen().Redirects - before}, err
}

func answerHowManyMoved(_ context.Context, r *kit.Run) (string, error) {
	n, err := redirectsWithMapVal.Get(r)
	switch {
	case n == 0:
		return "none", err
	case n > readCount/2:
		return "most", err
	}
	return "once", err
}
