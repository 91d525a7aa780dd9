package single

import (
	"context"

	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
)

const (
	aofSizeBeforeVal kit.Key[int64] = "log-before" // size of the append-only file in bytes
	aofSizeAfterVal  kit.Key[int64] = "log-after"
)

// appendOnlyLesson: a killed node keeps its data if it has an append-only file.
func appendOnlyLesson() kit.Exercise {
	return kit.Exercise{
		ID: "single/append-only", Chapter: chapterID, Items: []int{127},
		After: []string{"single/own-files"},
		Topology: func() lab.Topology {
			return lab.Topology{Name: "with-and-without-log", Nodes: []backend.NodeSpec{
				{ID: "blue", Directives: []backend.Directive{{Name: "appendonly", Value: "yes"}}},
				{ID: "green", Directives: []backend.Directive{{Name: "save", Value: `""`}}}, // by default it would save after an hour
			}}
		},
		Steps: []kit.Step{
			{
				Name: "kill",
				Answer: expect.Shown(
					expect.If(expect.Get("blue", "order", "paid"), "blue").And(expect.NoKey("green", "order")),
					expect.If(expect.Get("blue", "order", "paid"), "both").And(expect.Get("green", "order", "paid")),
					expect.If(expect.NoKey("blue", "order"), "neither").And(expect.NoKey("green", "order"))),
				Commands: []kit.Cmd{
					kit.At("blue", "SET order paid"), kit.At("green", "SET order paid"),
					kit.AtLab("kill blue"), kit.AtLab("kill green"), program.Server("blue"), program.Server("green"),
				},
				Look:   []kit.Cmd{kit.At("blue", "INFO persistence")},
				Checks: []kit.Check{expect.Get("blue", "order", "paid").For(127), expect.Up("green"), expect.NoKey("green", "order")},
			},
			{
				Name:     "rewrite",
				Do:       incrementAndStoreAOFSize,
				Answer:   answerHowMuchShorter,
				Commands: []kit.Cmd{kit.At("blue", "BGREWRITEAOF")},
				Checks:   []kit.Check{expectAofShrunk()},
			},
			{
				Name:     "still-there",
				Commands: []kit.Cmd{kit.At("blue", "INCR visits"), kit.AtLab("kill blue"), program.Server("blue")},
				Checks:   []kit.Check{expect.Get("blue", "visits", "501").For(127), expect.Get("blue", "order", "paid")},
			},
		},
	}
}

// incrementAndStoreAOFSize increments one key many times and stores the resulting size of the log.
func incrementAndStoreAOFSize(ctx context.Context, r *kit.Run) error {
	for range 500 {
		if _, err := expect.Ask(ctx, r, "blue", "INCR", "visits"); err != nil {
			return err
		}
	}
	n, err := expect.Number(ctx, r, "blue", "persistence", "aof_current_size")
	aofSizeBeforeVal.Set(r, n)
	return err
}

func expectAofShrunk() kit.Check {
	return expect.That("the append-only file of blue has been rewritten and is smaller", "blue 的 AOF 已经重写，并且变小了",
		func(ctx context.Context, r *kit.Run) (string, error) {
			n, err := expect.Numbers(ctx, r, "blue", "persistence", "aof_current_size", "aof_pending_bio_fsync")
			if err != nil {
				return "", err
			}
			before, now, waiting := aofSizeBeforeVal.Or(r, 0), n[0], n[1]
			seen := r.Say("%d bytes before, %d now", "之前 %d 字节，现在 %d", before, now)
			if now >= before {
				return seen, r.Errorf("the file isn't smaller", "AOF 还没有变小")
			}
			// Until the old log is on disk, new writes only wait in memory, and a kill would lose them.
			if waiting > 0 {
				return seen, r.Errorf("the new file isn't on disk yet", "新的 AOF 还没有写到磁盘")
			}
			aofSizeAfterVal.Set(r, now)
			r.Measure("bytes of the file after the rewrite", "重写后的 AOF 字节数", now)
			return seen, nil
		}).For(127)
}

func answerHowMuchShorter(_ context.Context, r *kit.Run) (string, error) {
	before := aofSizeBeforeVal.Or(r, 0)
	after, err := aofSizeAfterVal.Get(r)
	switch {
	case after >= before:
		return "same", err
	case after >= before/10:
		return "half", err
	}
	return "tiny", err
}
