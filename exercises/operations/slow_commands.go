package operations

import (
	"context"
	"fmt"
	"time"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/redis/version"
)

// slowCommandTime is how long the slow command of this lesson keeps a node busy.
const slowCommandTime = 400 * time.Millisecond

// slowCommandsLesson: a slow read on the master makes all clients wait. On a replica it does not delay writes.
func slowCommandsLesson() kit.Exercise {
	return kit.Exercise{
		ID: "operations/slow-commands", Chapter: chapterID, Items: []int{251},
		Since:    version.Redis70,
		After:    []string{"replication/reads"},
		Topology: func() lab.Topology { return replkit.With(lab.OneToOne(), replkit.EnableDebug()) },
		Steps: []kit.Step{
			{
				Name: "where",
				Answer: expect.Shown(
					expect.If(expectWriteWaited(node1, true), "master").And(expectWriteWaited(node2, false)),
					expect.If(expectWriteWaited(node1, true), "replica").And(expectWriteWaited(node2, true)),
					expect.If(expectWriteWaited(node1, false), "never").And(expectWriteWaited(node2, false))),
				Do: expect.Sequence(measureWriteWhileBusy(node1, true), measureWriteWhileBusy(node2, false)),
				Checks: []kit.Check{
					expectWriteWaited(node1, true).For(251), expectWriteWaited(node2, false).For(251),
					expect.Get(node2, "quick", "write").In(expect.SyncWithin),
				},
			},
			{
				Name: "keys",
				Do: expect.Sequence(replkit.FillKeys(node1, "user", 2000, "x"), kit.Lines(kit.At(node1, "RPUSH scores 3 1 2")),
					expect.CaughtUp(node1, node2)),
				Commands: []kit.Cmd{kit.At(node2, "KEYS user:100?"), kit.At(node2, "SORT_RO scores")},
				Look:     []kit.Cmd{kit.At(node2, "SORT scores"), kit.At(node2, "INFO commandstats")},
				Checks: []kit.Check{
					expect.Called(node2, "keys", 1).For(251), expect.Called(node2, "sort_ro", 1).For(251),
					expect.Reply(node1, "2002", "DBSIZE").For(251),
				},
			},
		},
	}
}

// maxMeasureAttempts is how often to repeat a measurement with an unexpected result. Each time the slow command takes twice as long. On a busy
// machine a write may arrive before the slow command, or may itself take that long. Repeating cannot hide a real difference.
const maxMeasureAttempts = 5

// writeRepliedFirstVal says whether a write on the master was answered before the slow command on the busy node.
func writeRepliedFirstVal(busy string) kit.Key[bool] { return kit.Key[bool]("overtook:" + busy) }

func measureWriteWhileBusy(busy string, waits bool) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		var took time.Duration
		for try := range maxMeasureAttempts {
			t, first, err := writeWhileBusy(ctx, r, busy, slowCommandTime<<try)
			if err != nil {
				return err
			}
			took = t
			writeRepliedFirstVal(busy).Set(r, first)
			if first != waits {
				break
			}
		}
		replkit.StoreAndShow(r, lagVal("busy-"+busy), "a SET on the master, with a slow command on "+busy, "慢命令在 "+busy+" 上时，主节点的 SET 用时", took)
		return nil
	}
}

// writeWhileBusy keeps a node busy for some time and meanwhile writes to the master. It returns how long the write took, and whether its
// reply came first.
func writeWhileBusy(ctx context.Context, r *kit.Run, busy string, slow time.Duration) (took time.Duration, first bool, err error) {
	c, err := r.Wire(ctx, busy)
	if err != nil {
		return 0, false, err
	}
	defer func() { _ = c.Close() }()
	w, err := r.Wire(ctx, node1)
	if err != nil {
		return 0, false, err
	}
	defer func() { _ = w.Close() }()
	if _, err := w.Do("PING"); err != nil {
		return 0, false, err
	}
	ended := make(chan error, 1)
	go func() {
		_, err := c.Do("DEBUG", "SLEEP", fmt.Sprint(slow.Seconds()))
		ended <- err
	}()
	if err := r.Sleep(ctx, slow/8); err != nil { // the slow command has started by now
		return 0, false, err
	}
	from := r.Lab.Clock().Now()
	if _, err := w.Do("SET", "quick", "write"); err != nil {
		return 0, false, err
	}
	took = r.Lab.Clock().Now().Sub(from)
	if err := r.Sleep(ctx, slow/4); err != nil { // if the slow command's reply came first, it has been read by now
		return 0, false, err
	}
	select {
	case err := <-ended:
		return took, false, err
	default:
		return took, true, <-ended
	}
}

func expectWriteWaited(busy string, long bool) kit.Check {
	en, zh := "did not wait", "没有等待"
	if long {
		en, zh = "waited", "等待了"
	}
	return expect.That("with a slow command on "+busy+", a write on the master "+en, "慢命令在 "+busy+" 上时，主节点的写入"+zh,
		func(_ context.Context, r *kit.Run) (string, error) {
			first, err := writeRepliedFirstVal(busy).Get(r)
			switch {
			case err != nil:
			case first && long:
				err = r.Errorf("the write was answered before the slow command ended", "慢命令结束之前，写入就得到了响应")
			case !first && !long:
				err = r.Errorf("the write was answered after the slow command ended", "慢命令结束之后，写入才得到响应")
			}
			took := lagVal("busy-"+busy).Or(r, 0).Round(10 * time.Microsecond)
			switch {
			case err != nil:
				return took.String(), err
			case first:
				return r.Say("SET took %v, and returned before the slow command ended",
					"SET 用时 %v，在慢命令结束之前返回", took), nil
			}
			return r.Say("SET took %v, and returned after the slow command ended",
				"SET 用时 %v，在慢命令结束之后才返回", took), nil
		})
}
