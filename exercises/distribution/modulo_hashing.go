package distribution

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// moduloLesson: 100 000 keys on three servers, distributed by hash modulo 3. Then a fourth server is added.
func moduloLesson() kit.Exercise {
	return kit.Exercise{
		ID: "distribution/modulo", Chapter: chapterID, Items: []int{65},
		Topology: func() lab.Topology { return standaloneTopology(4) },
		Steps: []kit.Step{
			{
				Name:   "fourth",
				Answer: answerHowManyAreFound,
				Do:     writeByThreeReadByFour,
				Look:   []kit.Cmd{kit.At(node1, "DBSIZE"), kit.At(node4, "DBSIZE")},
				Checks: []kit.Check{expectAllWritten(), expectQuarterFound().For(65)},
			},
			{
				Name:   "others",
				Answer: answerIsItBetterWithMore,
				Do:     compareServerCounts,
				Checks: []kit.Check{
					expectServersLoseKeys("5 servers, then 6: about 83 % of the keys move", "服务器从 5 台变成 6 台：约 83 % 的键需要迁移",
						resizeModulo(5, 6), 5, 0.823, 0.843).For(65),
					expectServersLoseKeys("5 servers, then 4: about 80 % of the keys move", "服务器从 5 台变成 4 台：约 80 % 的键需要迁移",
						resizeModulo(5, 4), 5, 0.79, 0.81).For(65),
				},
			},
		},
	}
}

const (
	foundCountVal  kit.Key[int64] = "found"
	shareTolerance                = 0.01 // how far a measured share may be from the computed one
)

// writeByThreeReadByFour writes all keys to the first three servers. Then it reads them like a program that uses four.
func writeByThreeReadByFour(ctx context.Context, r *kit.Run) error {
	const batch = 1000 // keys per command
	for node, own := range keysPerNode(3, placeByModulo(3)) {
		for keys := range slices.Chunk(own, batch) {
			var pairs []any
			for _, k := range keys {
				pairs = append(pairs, k, 1)
			}
			if err := r.Lab.Nodes()[node].Client().MSet(ctx, pairs...).Err(); err != nil {
				return err
			}
		}
	}
	sum := int64(0)
	for node, own := range keysPerNode(4, placeByModulo(4)) {
		for keys := range slices.Chunk(own, batch) {
			there, err := r.Lab.Nodes()[node].Client().Exists(ctx, keys...).Result()
			if err != nil {
				return err
			}
			sum += there
		}
	}
	foundCountVal.Set(r, sum)
	r.Measure("keys found with four servers", "用四台服务器时找到的键", fmt.Sprintf("%d / %d", sum, keyCount))
	return nil
}

func expectAllWritten() kit.Check {
	return expect.That("three servers have 100 000 keys together", "三台服务器一共有 100000 个键", func(ctx context.Context, r *kit.Run) (string, error) {
		sum, each := int64(0), []string{}
		for _, n := range r.Lab.Nodes()[:3] {
			size, err := n.Client().DBSize(ctx).Result()
			if err != nil {
				return "", err
			}
			sum += size
			each = append(each, fmt.Sprint(n.ID(), ": ", size))
		}
		seen := strings.Join(each, ", ")
		return seen, expect.ErrorIf(r, sum != keyCount, "%d keys together", "共 %d 个键", sum)
	})
}

// checkInRange returns an error if x is not in this range.
func checkInRange(r *kit.Run, x, minimum, maximum float64) error {
	return expect.ErrorIf(r, x < minimum || x > maximum, "%.5g is not between %.5g and %.5g", "%.5g 不在 %.5g 到 %.5g 之间", x, minimum, maximum)
}

func expectQuarterFound() kit.Check {
	return expect.Stored(foundCountVal, "a program that divides by four finds a quarter of them", "按四台取模的程序只找到其中四分之一", func(r *kit.Run, n int64) (string, error) {
		seen := r.Say("%d of %d keys", "%[2]d 个键中的 %[1]d 个", n, keyCount)
		return seen, checkInRange(r, float64(n)/keyCount, 0.25-shareTolerance, 0.25+shareTolerance)
	})
}

func answerHowManyAreFound(_ context.Context, r *kit.Run) (string, error) {
	n, err := foundCountVal.Get(r)
	switch {
	case n > keyCount*6/10:
		return "most", err
	case n > keyCount*4/10:
		return "half", err
	}
	return "quarter", err
}

func formatPercent(share float64) string { return fmt.Sprintf("%.1f %%", 100*share) }

func compareServerCounts(_ context.Context, r *kit.Run) error {
	for key, c := range map[kit.Key[string]]resize{"three-to-four": resizeModulo(3, 4), "five-to-six": resizeModulo(5, 6), "five-to-four": resizeModulo(5, 4)} {
		share, _ := c.movedKeyShare()
		key.Set(r, formatPercent(share))
	}
	return nil
}

// expectServersLoseKeys expects this many servers to lose keys in a change, and the share of all keys that move to be in this range.
func expectServersLoseKeys(en, zh string, c resize, servers int, minimum, maximum float64) kit.Check {
	return expect.That(en, zh, func(_ context.Context, r *kit.Run) (string, error) {
		share, lost := c.movedKeyShare()
		var losses []string
		for _, n := range slices.Sorted(maps.Keys(lost)) {
			losses = append(losses, fmt.Sprintf("node-%d: %d", n+1, lost[n]))
		}
		seen := r.Say("%s of the keys moved; keys taken from %s: %s", "%s 的键迁移了，来自 %s 台服务器：%s",
			formatPercent(share), kit.Count(len(lost), "server", "servers"), strings.Join(losses, ", "))
		if len(lost) != servers {
			return seen, r.Errorf("from %s, not %d", "来自 %s 台服务器，应为 %d 台", kit.Count(len(lost), "server", "servers"), servers)
		}
		return seen, checkInRange(r, share, minimum, maximum)
	})
}

func answerIsItBetterWithMore(context.Context, *kit.Run) (string, error) {
	few, _ := resizeModulo(3, 4).movedKeyShare()
	more, _ := resizeModulo(5, 6).movedKeyShare()
	return expect.Either(more > few, "more", "fewer"), nil
}
