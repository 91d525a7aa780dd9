package living

import (
	"context"
	"errors"
	"fmt"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/view"
)

const (
	cartFieldCount = 20_000
	cartPartCount  = 16
)

// cartKey returns the name of a hash on node-2 that has grown without a limit.
func cartKey() string { return view.KeyIn(clusterkit.FirstSlot2) + ":cart" }

// bigKeyLesson: one key is as large as thousands of others.
func bigKeyLesson() kit.Exercise {
	return clusterkit.LessonWithoutFailures(kit.Exercise{
		ID: "living/big-key", Items: []int{319, 321},
		After:    []string{"living/hot-slot"},
		Topology: clusterkit.SixNodes,
		Begin:    expect.Sequence(clusterkit.FillMasters, writeCart(wholeCartKey)),
		Steps: []kit.Step{
			{
				Name:   "find",
				Answer: expect.AnswerWhen("double", "even", isBigKeyDominant),
				Look: []kit.Cmd{
					kit.At(node2, "DBSIZE"), kit.At(node2, "MEMORY USAGE "+cartKey()), kit.At(node2, "HLEN "+cartKey()),
					kit.AtLab("redis-cli -p {port:node-2} --bigkeys"),
				},
				Checks:   []kit.Check{expectEvenKeys(clusterkit.FillKeyCount).For(319), expectBigKeyOutweighsOthers().For(319)},
				Pitfalls: []kit.Pitfall{{Name: "deleted", Commands: []kit.Cmd{kit.At(node2, "DEL "+cartKey())}}},
			},
			{
				Name:   "fields",
				Answer: answerWhatAllFieldsCost,
				Do:     readWholeHashAndFields,
				Checks: []kit.Check{expectFieldsAreCheaper().For(321)},
			},
			{
				Name:     "split",
				Do:       expect.Sequence(writeCart(cartPartKey), deleteCart),
				Look:     []kit.Cmd{kit.At(node1, "HLEN cart:{3}"), kit.At(node2, "EXISTS "+cartKey())},
				Checks:   []kit.Check{expectPartsAreSpread().For(319)},
				Pitfalls: []kit.Pitfall{{Name: "a-part-lost", Commands: []kit.Cmd{kit.At(node1, "FLUSHALL"), kit.At(node2, "FLUSHALL")}}},
			},
		},
	})
}

// writeCart returns an action that writes the fields of the cart. to names the hash for each part of them.
func writeCart(to func(part int) string) func(context.Context, *kit.Run) error {
	return func(ctx context.Context, r *kit.Run) error {
		return clusterkit.Pipeline(ctx, r, cartPartCount, func(p redis.Pipeliner, part int) {
			var fields []any
			for i := part; i < cartFieldCount; i += cartPartCount {
				fields = append(fields, fmt.Sprint("item:", i), "one piece")
			}
			p.HSet(ctx, to(part), fields...)
		})
	}
}

func wholeCartKey(int) string { return cartKey() }

func cartPartKey(i int) string { return fmt.Sprintf("cart:{%d}", i) }

// bigAndSmallKeyMemory returns the memory used by the cart and by a small key of node-2.
func bigAndSmallKeyMemory(ctx context.Context, r *kit.Run) (big, small int64, err error) {
	c := r.Lab.MustNode(node2).Client()
	if big, err = c.MemoryUsage(ctx, cartKey(), 0).Result(); err != nil {
		return 0, 0, err
	}
	small, err = c.MemoryUsage(ctx, clusterkit.FillKeyName(0)).Result()
	return big, small, err
}

func expectBigKeyOutweighsOthers() kit.Check {
	return expect.That("one key of node-2 takes more memory than 1000 small ones", "node-2 的一个键比 1000 个小键还占内存",
		func(ctx context.Context, r *kit.Run) (string, error) {
			big, small, err := bigAndSmallKeyMemory(ctx, r)
			if err != nil {
				return "", err
			}
			r.Measure("memory of the big key", "大键占用的内存", fmt.Sprintf("%d kB", big/1000))
			return r.Say("the big key has %d bytes; 1000 keys like the sample have %d",
				"大键占 %d 字节；1000 个与样本相同的键占 %d 字节", big, 1000*small), checkThousandfold(r, big, small)
		})
}

// checkThousandfold returns an error unless big is at least a thousand times small.
func checkThousandfold(r *kit.Run, big, small int64) error {
	return expect.ErrorIf(r, big < 1000*small, "that is less than 1000 times as much", "不到 1000 倍")
}

func isBigKeyDominant(ctx context.Context, r *kit.Run) (bool, error) {
	big, small, err := bigAndSmallKeyMemory(ctx, r)
	return big > 1000*small, err
}

const (
	allFieldsBytesVal  kit.Key[int64] = "all-bytes"
	someFieldsBytesVal kit.Key[int64] = "some-bytes"
)

// readWholeHashAndFields reads three fields in two ways: by reading the whole hash, and by reading only these
// fields.
func readWholeHashAndFields(ctx context.Context, r *kit.Run) error {
	all, err := replySize(ctx, r, "HGETALL", cartKey())
	if err != nil {
		return err
	}
	some, err := replySize(ctx, r, "HMGET", cartKey(), "item:1", "item:2", "item:3")
	allFieldsBytesVal.Set(r, all)
	someFieldsBytesVal.Set(r, some)
	r.Measure("bytes by HGETALL", "HGETALL 的字节数", all)
	r.Measure("bytes by HMGET", "HMGET 的字节数", some)
	return err
}

// replySize returns how many bytes node-2 sends as the reply to a command.
func replySize(ctx context.Context, r *kit.Run, args ...string) (int64, error) {
	c, err := r.Wire(ctx, node2)
	if err != nil {
		return 0, err
	}
	v, err := c.Do(args...)
	return c.Consumed(), errors.Join(err, v.Err(), c.Close())
}

func expectFieldsAreCheaper() kit.Check {
	return expect.That("HGETALL sends more than a thousand times as much", "HGETALL 返回的数据多一千倍以上",
		func(_ context.Context, r *kit.Run) (string, error) {
			all, some := allFieldsBytesVal.Or(r, 0), someFieldsBytesVal.Or(r, 1)
			return r.Say("HGETALL sent %d bytes, HMGET of three fields %d", "HGETALL 返回 %d 字节，HMGET 三个字段返回 %d 字节",
				all, some), checkThousandfold(r, all, some)
		})
}

func answerWhatAllFieldsCost(_ context.Context, r *kit.Run) (string, error) {
	switch times := allFieldsBytesVal.Or(r, 0) / someFieldsBytesVal.Or(r, 1); {
	case times > 1000:
		return "thousands", nil
	case times > 50:
		return "hundred", nil
	}
	return "same", nil
}

func deleteCart(ctx context.Context, r *kit.Run) error {
	return r.Lab.MustNode(node2).Client().Unlink(ctx, cartKey()).Err()
}

func expectPartsAreSpread() kit.Check {
	return expect.That("all fields are there, and no master has more than two thirds of them", "字段齐全，没有主节点占三分之二以上", func(ctx context.Context, r *kit.Run) (string, error) {
		c := r.Lab.ClusterClient()
		defer func() { _ = c.Close() }()
		each := expect.Counts{node1: 0, node2: 0, node3: 0}
		v := r.Lab.View(ctx) // one for each key would outlast a probe on a busy machine
		for i := range cartPartCount {
			n, err := c.HLen(ctx, cartPartKey(i)).Result()
			if err != nil {
				return "", err
			}
			for _, o := range v.SlotMap() {
				if slot := view.SlotOf(cartPartKey(i)); o.First <= slot && slot <= o.Last {
					each[o.Node] += int(n)
				}
			}
		}
		switch {
		case each.Sum() != cartFieldCount:
			return each.String(), r.Errorf("%d fields are needed", "应有 %d 个字段", cartFieldCount)
		case !each.Even(100): // two thirds are twice the average of three masters
			return each.String(), r.Errorf("one master has more than two thirds", "有一个主节点超过三分之二")
		}
		return each.String(), nil
	})
}
