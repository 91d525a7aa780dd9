package distribution

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// hashRingLesson: the same keys on a ring with few points, on a ring with many points, and in slots.
func hashRingLesson() kit.Exercise {
	unevenRing := expectMaxLoadOfFour(1, 1.5, 4).For(66)
	return kit.Exercise{
		ID: "distribution/ring", Chapter: chapterID, Items: []int{66, 67, 293},
		After:    []string{"distribution/modulo"},
		Topology: lab.Single,
		Steps: []kit.Step{
			{
				Name:   "one-point",
				Answer: expect.Answer("even", expect.If(unevenRing, "uneven")),
				Do:     drawKeysPerServer,
				Checks: []kit.Check{
					expectServersLoseKeys("the fourth server took keys from one neighbour only", "第四台服务器只从一个邻居那里拿走了键", resizeRing(1), 1, 0, 1).For(66),
					unevenRing,
				},
			},
			{
				Name:   "many-points",
				Answer: answerRingPointsNeeded,
				Do:     drawMaxLoadByPoints,
				Checks: []kit.Check{
					expectMaxLoadOfFour(1000, 1, 1.1).For(67),
					expectServersLoseKeys("with 1000 points each, a fourth server takes about a quarter, some from each",
						"每台服务器 1000 个点时，第四台从其他每台各拿一些键，共约四分之一", resizeRing(1000), 3, 0.22, 0.28).For(67),
				},
			},
			{
				Name:   "slots",
				Answer: answerWhichMovesLeast,
				Do:     drawPlacementComparison,
				Checks: []kit.Check{expectSlotsAreEven().For(293)},
			},
		},
	}
}

// drawBar draws x as a bar. full is the value of a full bar.
func drawBar(x, full float64) string {
	const length = 20
	n := min(int(math.Round(x/full*length)), length)
	return strings.Repeat("█", n) + strings.Repeat("░", length-n)
}

// drawKeysPerServer draws how many keys each of four servers has on a ring with one point per server.
func drawKeysPerServer(_ context.Context, r *kit.Run) error {
	var lines []string
	for n, own := range keysPerNode(4, placeByRing(4, 1)) {
		lines = append(lines, fmt.Sprintf("node-%d  %s  %6d", n+1, drawBar(float64(len(own)), keyCount), len(own)))
	}
	kit.Key[string]("one-point").Set(r, strings.Join(lines, "\n"))
	return nil
}

// drawMaxLoadByPoints draws the load of the fullest of four servers, on rings with more and more points per server.
func drawMaxLoadByPoints(_ context.Context, r *kit.Run) error {
	var lines []string
	for _, points := range []int{1, 10, 100, 1000} {
		x := maxLoadFactor(4, placeByRing(4, points))
		lines = append(lines, fmt.Sprintf("%4d  %s  × %.2f", points, drawBar(x, 2.5), x))
	}
	kit.Key[string]("many-points").Set(r, strings.Join(lines, "\n"))
	return nil
}

// drawPlacementComparison draws how many keys move when a fourth server is added, and how full the fullest server is
// afterwards.
func drawPlacementComparison(_ context.Context, r *kit.Run) error {
	var lines []string
	for _, way := range []struct {
		en, zh string
		resize
	}{
		{"modulo        ", "取模        ", resizeModulo(3, 4)},
		{"ring, 1 point ", "环，1 个点  ", resizeRing(1)},
		{"ring, 1000    ", "环，1000 点 ", resizeRing(1000)},
		{"slots         ", "槽          ", resizeSlots()},
	} {
		share, _ := way.movedKeyShare()
		lines = append(lines, fmt.Sprintf("%s%s %5.1f %%   × %.2f", r.Say(way.en, way.zh), drawBar(share, 1), 100*share, maxLoadFactor(4, way.after)))
	}
	kit.Key[string]("all-ways").Set(r, strings.Join(lines, "\n"))
	return nil
}

// expectMaxLoadOfFour expects how full the fullest of four servers is on a ring.
func expectMaxLoadOfFour(points int, minimum, maximum float64) kit.Check {
	return expect.That(fmt.Sprintf("points of each server: %d. The fullest of four has %.1f to %.1f times its share", points, minimum, maximum),
		fmt.Sprintf("每台服务器的点数：%d。四台中最满的是平均值的 %.1f 到 %.1f 倍", points, minimum, maximum), func(_ context.Context, r *kit.Run) (string, error) {
			x := maxLoadFactor(4, placeByRing(4, points))
			seen := r.Say("the fullest server has %.2f × the average number of keys", "最满的服务器的键数是平均值的 %.2f 倍", x)
			return seen, checkInRange(r, x, minimum, maximum)
		})
}

func expectSlotsAreEven() kit.Check {
	return expect.That("with slots a quarter of the keys move, and no server is more than 2 % above average", "用槽时四分之一的键需要迁移，没有服务器比平均值多出 2%",
		func(_ context.Context, r *kit.Run) (string, error) {
			c := resizeSlots()
			share, _ := c.movedKeyShare()
			x := maxLoadFactor(4, c.after)
			err := cmp.Or(checkInRange(r, share, 0.25-shareTolerance, 0.25+shareTolerance), checkInRange(r, x, 1, 1.02))
			return r.Say("%s of the keys moved; the fullest server has %.3f × the average",
				"%s 的键迁移了；最满的服务器是平均值的 %.3f 倍", formatPercent(share), x), err
		})
}

// answerRingPointsNeeded returns the smallest number of points at which no server is more than a tenth above an equal
// share.
func answerRingPointsNeeded(context.Context, *kit.Run) (string, error) {
	for _, p := range []int{1, 10, 100} {
		if maxLoadFactor(4, placeByRing(4, p)) <= 1.1 {
			return fmt.Sprint("p", p), nil
		}
	}
	return "p1000", nil
}

func answerWhichMovesLeast(context.Context, *kit.Run) (string, error) {
	many, _ := resizeRing(1000).movedKeyShare()
	slots, _ := resizeSlots().movedKeyShare()
	return expect.Either(math.Abs(many-slots) < 0.03, "alike", "slots"), nil
}
