package cluster

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/view"
	"redislab/node/resp"
)

// redirectsLesson: a node without the key names the right node, and the client goes there.
func redirectsLesson() kit.Exercise {
	return kit.Exercise{
		ID: "cluster/redirects", Chapter: chapterID, Items: []int{75, 76, 77, 78, 96, 98, 148, 149, 231, 304},
		After:    []string{"cluster/slots"},
		Topology: clusterkit.ThreeMasters,
		Steps: []kit.Step{
			{
				Name:     "moved",
				Answer:   answerWhatTheWrongNodeDoes,
				Commands: []kit.Cmd{kit.At(node1, "SET foo bar")},
				Look:     []kit.Cmd{kit.At(node2, "GET foo"), kit.At(node3, "GET foo")},
				Checks: []kit.Check{
					expect.Refused(node1, "MOVED").For(75, 148, 231),
					expect.Moved(node2, node3, "GET", "foo").For(75, 148),
					expect.NoKey(node3, "foo").For(75),
				},
			},
			{
				Name:     "owner",
				Commands: []kit.Cmd{kit.At(node3, "SET foo bar")},
				Look:     []kit.Cmd{kit.At(node3, "GET foo")},
				Checks:   []kit.Check{expect.Get(node3, "foo", "bar").For(76, 148)},
			},
			{
				Name:   "follow",
				Answer: answerWhereTheKeyIs,
				Look:   []kit.Cmd{kit.AtLab("redis-cli -c -p {port:node-1} GET foo"), kit.AtLab("redis-cli -c -p {port:node-1} GET key:test:2")},
				Checks: []kit.Check{
					expectKeySlot(node1, "key:test:2", 9252).For(304),
					expect.Moved(node1, node2, "GET", "key:test:2").For(304),
					expectKeySlot(node3, "hello", 866).For(149),
					expect.Moved(node3, node1, "GET", "hello").For(149),
					expectReadAfterRedirect(node1, "foo", "bar", 1).For(96, 98, 149),
					expectReadAfterRedirect(node2, "foo", "bar", 1).For(96, 98),
					expectReadAfterRedirect(node3, "foo", "bar", 0).For(76, 96),
				},
			},
			{
				Name:   "spread",
				Answer: answerHowManyKeysEach,
				Do:     writeByClusterClient,
				Look:   []kit.Cmd{kit.At(node1, "DBSIZE"), kit.At(node2, "DBSIZE"), kit.At(node3, "DBSIZE")},
				Checks: []kit.Check{
					expectEachKeyOnce().For(78),
					expectKeysAreEven().For(77),
					expectMillionKeysSpreadEvenly().For(77),
				},
			},
		},
	}
}

// followMoved sends a command to a node and follows MOVED, as redis-cli -c does. path lists the nodes that were asked.
func followMoved(ctx context.Context, r *kit.Run, node string, args ...string) (v resp.Value, path []string, err error) {
	for range 5 {
		path = append(path, node)
		v, err = expect.Send(ctx, r, node, args...)
		to, moved := view.ParseRedirect(v.Text)
		if err != nil || v.Err() == nil || !moved {
			return v, path, err
		}
		to.From = node
		r.Lab.Parts().Clients.Redirected(to)
		node = expect.NodeAt(r, to.To)
	}
	return v, path, r.Errorf("redirected five times", "被重定向了五次")
}

// expectReadAfterRedirect expects that a client which starts at a node reads this value after exactly this many redirections.
func expectReadAfterRedirect(node, key, want string, redirections int) kit.Check {
	return expect.That(fmt.Sprintf("from %s to %s=%s: %s", node, key, want, kit.Count(redirections, "redirection", "redirections")),
		fmt.Sprintf("从 %s 出发读到 %s=%s：重定向 %d 次", node, key, want, redirections),
		func(ctx context.Context, r *kit.Run) (string, error) {
			v, path, err := followMoved(ctx, r, node, "GET", key)
			if err == nil && (v.Text != want || len(path)-1 != redirections) {
				err = r.Errorf("not %s with %s", "不是重定向 %[2]s 次后得到 %[1]s", want, kit.Count(redirections, "redirection", "redirections"))
			}
			return strings.Join(path, " → ") + ": " + v.String(), err
		})
}

const spreadKeyCount = 3000

// writeByClusterClient writes keys with a cluster client that knows only one node at first.
func writeByClusterClient(ctx context.Context, r *kit.Run) error {
	for _, id := range clusterkit.Masters() {
		if err := clusterkit.SendHidden(ctx, r, id, "FLUSHALL"); err != nil {
			return err
		}
	}
	set := func(p redis.Pipeliner, i int) { p.Set(ctx, fmt.Sprint("key:", i), i, 0) }
	return clusterkit.Pipeline(ctx, r, spreadKeyCount, set, func(o *redis.ClusterOptions) { o.Addrs = o.Addrs[:1] })
}

// keyCounts returns the number of keys on every master, and their sum.
func keyCounts(ctx context.Context, r *kit.Run) (each []int, sum int, err error) {
	for _, id := range clusterkit.Masters() {
		size, err := r.Lab.MustNode(id).Client().DBSize(ctx).Result()
		if err != nil {
			return nil, 0, fmt.Errorf("%s: %w", id, err)
		}
		each, sum = append(each, int(size)), sum+int(size)
	}
	return each, sum, nil
}

func expectEachKeyOnce() kit.Check {
	return expect.That(fmt.Sprintf("together the masters have %d keys: each is there once", spreadKeyCount),
		fmt.Sprintf("各主节点合计 %d 个键：每个键只有一份", spreadKeyCount),
		func(ctx context.Context, r *kit.Run) (string, error) {
			each, sum, err := keyCounts(ctx, r)
			if err == nil && sum != spreadKeyCount {
				err = r.Errorf("together they have %d", "合计 %d 个", sum)
			}
			return fmt.Sprint(each), err
		})
}

// isEvenlySpread reports whether every part differs from the mean by less than a tenth.
func isEvenlySpread(parts []int, sum int) bool {
	for _, n := range parts {
		if 10*max(n*len(parts)-sum, sum-n*len(parts)) >= sum {
			return false
		}
	}
	return true
}

func expectKeysAreEven() kit.Check {
	return expect.That("each master has about a third, give or take a tenth", "每个主节点约占三分之一，相差不到一成",
		func(ctx context.Context, r *kit.Run) (string, error) {
			each, sum, err := keyCounts(ctx, r)
			if err == nil && !isEvenlySpread(each, sum) {
				err = r.Errorf("the keys are not spread evenly", "键的分布不均匀")
			}
			return fmt.Sprint(each), err
		})
}

// expectMillionKeysSpreadEvenly expects that a million keys are distributed evenly over five masters.
func expectMillionKeysSpreadEvenly() kit.Check {
	const keys, masters = 1_000_000, 5
	return expect.That("computed: a million keys on five masters make about 200 000 each", "计算：一百万个键分给五个主节点，每个约二十万",
		func(_ context.Context, r *kit.Run) (string, error) {
			each := computedSlotVal.Or(r, nil)
			if each == nil { // compute this only once, because it takes a moment
				each = make([]int, masters)
				for i := range keys { // all masters have the same number of slots
					each[view.SlotOf("key:"+strconv.Itoa(i))*masters/view.SlotCount]++
				}
				computedSlotVal.Set(r, each)
				r.Measure("a million keys on five masters", "一百万个键在五个主节点上的分布", each)
			}
			return fmt.Sprint(each), expect.ErrorIf(r, !isEvenlySpread(each, keys), "the keys are not spread evenly", "键的分布不均匀")
		})
}

const computedSlotVal kit.Key[[]int] = "million-on-five"

func answerWhatTheWrongNodeDoes(ctx context.Context, r *kit.Run) (string, error) {
	v, err := expect.Send(ctx, r, node1, "SET", "foo", "bar")
	if err != nil || strings.HasPrefix(v.Text, "MOVED") {
		return "names", err
	}
	if got, err := expect.Ask(ctx, r, node3, "GET", "foo"); err != nil || got == "bar" {
		return "forwards", err
	}
	return "stores", nil
}

func answerWhereTheKeyIs(ctx context.Context, r *kit.Run) (string, error) {
	_, path, err := followMoved(ctx, r, node1, "GET", "key:test:2")
	return strings.Join(path, "-"), err
}

func answerHowManyKeysEach(ctx context.Context, r *kit.Run) (string, error) {
	each, sum, err := keyCounts(ctx, r)
	switch {
	case err != nil:
		return "", err
	case sum == spreadKeyCount*len(each):
		return "all", nil
	case isEvenlySpread(each, sum):
		return "third", nil
	}
	return "first", nil
}
