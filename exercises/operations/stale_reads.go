package operations

import (
	"context"
	"errors"
	"fmt"
	"time"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
)

// linkDelay is the delay of the link to the replica, and rounds is how often each measurement is repeated.
const (
	linkDelay  = 150 * time.Millisecond
	readRounds = 8
)

// currentDelayVal is the current delay of the link. On a busy machine it has to be longer than linkDelay.
const currentDelayVal kit.Key[time.Duration] = "distance"

func delayLink(r *kit.Run, d time.Duration) error {
	currentDelayVal.Set(r, d)
	return r.Lab.Delay(node1, node2, d, view.ReplicationLink)
}

func freshReadCountVal(way string) kit.Key[int] { return kit.Key[int]("current:" + way) }

// staleReadsLesson: how old the data on a replica can be, and which clients may read it.
func staleReadsLesson() kit.Exercise {
	return kit.Exercise{
		ID: "operations/stale-reads", Chapter: chapterID, Items: []int{210, 211},
		After: []string{"replication/reads"}, Needs: []backend.Capability{backend.CanDelay},
		Topology: func() lab.Topology { return lab.OneToOne() },
		Steps: []kit.Step{
			{
				Name:   "nagle",
				Answer: answerHowManyAreCurrent,
				Do:     measureStaleness,
				Checks: []kit.Check{
					expectFreshReads("tcp-nodelay", 0).For(210), expectFreshReads("nagle", 0).For(210),
					expect.Both(expectLagMeasured(), expectLastRoundArrived("nagle")).For(210),
				},
			},
			{
				Name:   "wait",
				Answer: answerWhichReadsSeeTheWrite,
				Do:     tryReadYourWritesPolicies,
				Checks: []kit.Check{
					expectFreshReads("replica", 0).For(211), expectFreshReads("master", readRounds).For(211),
					expect.Both(expectFreshReads("after-WAIT", readRounds), expectLastRoundArrived("after-WAIT")).For(211),
				},
			},
			{
				Name:     "availability",
				Commands: []kit.Cmd{kit.AtLab("kill " + node1), kit.At(node2, "REPLICAOF NO ONE")},
				Checks: []kit.Check{
					expect.Down(node1),
					expect.Role(node2, "master").For(211),
					expect.Get(node2, "after-WAIT", fmt.Sprint(readRounds-1)).For(211),
				},
			},
		},
	}
}

// measureStaleness writes to the master and immediately reads from the replica, with and without Nagle's algorithm on the
// replication link.
func measureStaleness(ctx context.Context, r *kit.Run) error {
	if err := delayLink(r, linkDelay); err != nil {
		return err
	}
	for way, value := range map[string]string{"tcp-nodelay": "no", "nagle": "yes"} {
		err := expect.Sequence(
			kit.Lines(kit.At(node1, "CONFIG SET repl-disable-tcp-nodelay "+value), kit.At(node1, "CLIENT KILL TYPE replica")),
			resetKey(way),
		)(ctx, r)
		if err != nil {
			return err
		}
		var wrote time.Time
		write := func(ctx context.Context, i int) error {
			wrote = r.Lab.Clock().Now()
			_, err := expect.Ask(ctx, r, node1, "SET", way, fmt.Sprint(i))
			return err
		}
		if err := countFreshReads(ctx, r, way, write, node2); err != nil {
			return err
		}
		if err := expect.Await(expect.Get(node2, way, fmt.Sprint(readRounds-1)))(ctx, r); err != nil {
			return err
		}
		lag := r.Lab.Clock().Now().Sub(wrote)
		replkit.StoreAndShow(r, lagVal(way), "lag with "+way, "延迟（"+way+"）", lag)
	}
	return nil
}

// resetKey returns an action that overwrites a key on both nodes with a value that no round writes.
func resetKey(key string) expect.Action {
	return expect.Sequence(kit.Lines(kit.At(node1, "SET "+key+" -1")), expect.CaughtUp(node1, node2))
}

func lagVal(way string) kit.Key[time.Duration] { return kit.Key[time.Duration]("lag:" + way) }

// countFreshReads counts how many reads from a node saw the preceding write.
func countFreshReads(ctx context.Context, r *kit.Run, way string, write func(context.Context, int) error, from string) error {
	n := 0
	for i := range readRounds {
		seen, err := readsOwnWrite(ctx, r, way, i, write, from)
		if err != nil {
			return err
		}
		if seen {
			n++
		}
	}
	freshReadCountVal(way).Set(r, n)
	r.Measure("reads that were current: "+way, "读到最新值的次数："+way, fmt.Sprintf("%d / %d", n, readRounds))
	return nil
}

const (
	maxRoundRetries = 10            // how often to repeat a round whose read was too late
	maxLinkDelay    = 8 * linkDelay // WAIT has 5 seconds for the way there and back
)

// readsOwnWrite writes a value and reads it immediately. On a busy machine the read may be so late that the write has arrived
// by then. Such a round says nothing, so it is repeated with a slower link.
func readsOwnWrite(ctx context.Context, r *kit.Run, way string, i int, write func(context.Context, int) error, from string) (bool, error) {
	clock := r.Lab.Clock()
	for try := 1; ; try++ {
		if err := write(ctx, i); err != nil {
			return false, err
		}
		at := clock.Now()
		got, err := expect.Ask(ctx, r, from, "GET", way)
		seen := got == fmt.Sprint(i)
		if err != nil || !seen || from == node1 || try == maxRoundRetries || clock.Now().Sub(at) < currentDelayVal.Or(r, 0)/2 {
			return seen, err
		}
		if err := delayLink(r, min(2*currentDelayVal.Or(r, 0), maxLinkDelay)); err != nil {
			return false, err
		}
		if err := resetKey(way)(ctx, r); err != nil {
			return false, err
		}
	}
}

// tryReadYourWritesPolicies reads its own writes in three different ways.
func tryReadYourWritesPolicies(ctx context.Context, r *kit.Run) error {
	c, err := r.Wire(ctx, node1)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	set := func(key string) func(context.Context, int) error {
		return func(_ context.Context, i int) error {
			_, err := c.Do("SET", key, fmt.Sprint(i))
			return err
		}
	}
	wait := func(ctx context.Context, i int) error {
		if err := set("after-WAIT")(ctx, i); err != nil {
			return err
		}
		v, err := c.Do("WAIT", "1", "5000")
		if err == nil && v.Int < 1 {
			err = r.Errorf("WAIT: no replica confirmed the write", "WAIT：没有从节点确认这次写入")
		}
		return err
	}
	return errors.Join(
		countFreshReads(ctx, r, "replica", set("replica"), node2),
		countFreshReads(ctx, r, "master", set("master"), node1),
		countFreshReads(ctx, r, "after-WAIT", wait, node2),
	)
}

func expectFreshReads(way string, want int) kit.Check {
	return expect.That(fmt.Sprintf("%s: %d of %d reads were current", way, want, readRounds),
		fmt.Sprintf("%s：%d 次读到最新值（共 %d 次）", way, want, readRounds),
		func(_ context.Context, r *kit.Run) (string, error) {
			n, err := freshReadCountVal(way).Get(r)
			if err == nil && n != want {
				err = r.Errorf("expected %d", "应为 %d", want)
			}
			r.CiteSource(kit.FromProgram)
			return r.Say("%d of %d had the value just written", "%[2]d 次中有 %[1]d 次读到刚写入的值", n, readRounds), err
		})
}

// expectLastRoundArrived expects the replica to have the last value that a measurement wrote.
func expectLastRoundArrived(way string) kit.Check {
	return expect.Get(node2, way, fmt.Sprint(readRounds-1)).In(expect.SyncWithin)
}

func answerHowManyAreCurrent(_ context.Context, r *kit.Run) (string, error) {
	n, err := freshReadCountVal("tcp-nodelay").Get(r)
	switch n {
	case 0:
		return "none", err
	case readRounds:
		return "all", err
	}
	return "some", err
}

func answerWhichReadsSeeTheWrite(_ context.Context, r *kit.Run) (string, error) {
	all := map[string]bool{}
	for _, way := range []string{"master", "replica", "after-WAIT"} {
		n, err := freshReadCountVal(way).Get(r)
		if err != nil {
			return "", err
		}
		all[way] = n == readRounds
	}
	switch {
	case !all["master"]:
		return "", r.Errorf("not even reads on the master saw every write", "连主节点上的读取也没有每次都看到写入")
	case all["replica"]:
		return "any", nil
	case all["after-WAIT"]:
		return "after-wait", nil
	}
	return "master", nil
}

func expectLagMeasured() kit.Check {
	return expect.That("either way the last write took at least as long as the link", "两种设置下，最后一次写入到达的时间都不小于链路延迟",
		func(_ context.Context, r *kit.Run) (string, error) {
			a, b := lagVal("tcp-nodelay").Or(r, 0), lagVal("nagle").Or(r, 0)
			return r.Say("%v with tcp-nodelay, %v with Nagle, over a link of %v",
					"tcp-nodelay 用时 %v，Nagle 用时 %v，链路延迟 %v",
					a.Round(time.Millisecond), b.Round(time.Millisecond), linkDelay),
				expect.ErrorIf(r, min(a, b) < linkDelay/2, "the link alone takes %v", "仅链路延迟就有 %v", linkDelay)
		})
}
