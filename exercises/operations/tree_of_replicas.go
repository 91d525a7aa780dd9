package operations

import (
	"context"
	"fmt"
	"time"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
	"redislab/node/redis/version"
)

// starBytesSentVal and chainBytesSentVal are the bytes that the master sent to its replicas, in a star and in a
// chain.
const (
	treeWriteBytes                   = 100_000 // bytes to write for a measurement
	starBytesSentVal  kit.Key[int64] = "flat-out"
	chainBytesSentVal kit.Key[int64] = "chain-out"
	treeLinkDelay                    = 100 * time.Millisecond
)

// replicaTreeLesson: how much each replica costs its master, and how replicas of replicas help.
func replicaTreeLesson() kit.Exercise {
	return kit.Exercise{
		ID: "operations/tree", Chapter: chapterID, Items: []int{252, 253, 254},
		Since: version.Redis70,
		After: []string{"replication/costs"}, Needs: []backend.Capability{backend.CanDelay},
		Topology: func() lab.Topology { return replkit.With(lab.OneToMany(3), replkit.NoReplPings()) },
		Steps: []kit.Step{
			{
				Name:   "star",
				Answer: expect.Shown(expect.If(expectCopiesSent(starBytesSentVal, 3), "each"), expect.If(expectCopiesSent(starBytesSentVal, 1), "once")),
				Do:     measureBytesSent(starBytesSentVal),
				Checks: []kit.Check{expectCopiesSent(starBytesSentVal, 3).For(252), expect.InSync(node4, node1)},
			},
			{
				Name:     "chain",
				Commands: []kit.Cmd{replkit.ReplicaOf(node4, node3), replkit.ReplicaOf(node3, node2), kit.At(node1, "SET for everybody")},
				Checks: []kit.Check{
					expect.Replicas(node1, 1).For(253),
					expect.Follows(node3, node2).For(253), expect.Follows(node4, node3).For(253),
					expect.Get(node4, "for", "everybody").In(expect.SyncWithin).For(253),
				},
			},
			{
				Name:   "relief",
				Do:     measureBytesSent(chainBytesSentVal),
				Checks: []kit.Check{expectCopiesSent(chainBytesSentVal, 1).For(252, 253), expect.InSync(node4, node1)},
			},
			{
				Name:   "lag",
				Do:     measureLagByDepth,
				Checks: []kit.Check{expectLagGrowsPerLevel().For(254), expect.Get(node4, "deep", "water")},
			},
			{
				Name:     "starve",
				Commands: []kit.Cmd{kit.AtLab("kill " + node2), kit.At(node1, "SET news today")},
				Checks: []kit.Check{
					expect.LinkDown(node3).For(254),
					expect.Get(node1, "news", "today").For(254),
					expect.NoKey(node3, "news").For(254), expect.NoKey(node4, "news").For(254),
					expect.LinkUp(node4).For(254),
				},
			},
		},
	}
}

// measureBytesSent returns an action that writes to the master and stores how many bytes the master then sent to its replicas.
func measureBytesSent(into kit.Key[int64]) expect.Action {
	caughtUp := expect.CaughtUp(node1, node2, node3, node4)
	return expect.Sequence(caughtUp, func(ctx context.Context, r *kit.Run) error {
		n, err := replkit.BytesSentDuring(ctx, r, replkit.WriteBytes(treeWriteBytes), caughtUp)
		replkit.StoreAndShow(r, into, "bytes sent to replicas for 100 000 written", "写入 100000 字节时，发给从节点的字节数", n)
		return err
	})
}

func expectCopiesSent(key kit.Key[int64], times int64) kit.Check {
	return expect.That(fmt.Sprintf("the master sent the 100 000 bytes %s", kit.Count(times, "time", "times")),
		fmt.Sprintf("主节点把这 100000 字节发送了 %d 次", times),
		func(_ context.Context, r *kit.Run) (string, error) {
			n, err := key.Get(r)
			if want := times * treeWriteBytes; err == nil && (n < want*9/10 || n > want*12/10) {
				err = r.Errorf("expected about %d", "应为约 %d", want)
			}
			return r.Say("the master sent %d bytes: %.1f × %d", "主节点发送了 %d 字节：%.1f × %d",
				n, float64(n)/treeWriteBytes, treeWriteBytes), err
		})
}

// measureLagByDepth delays each link and measures when a write reaches each level.
func measureLagByDepth(ctx context.Context, r *kit.Run) error {
	chain := []string{node1, node2, node3, node4}
	for i, id := range chain[1:] {
		if err := r.Lab.Delay(chain[i], id, treeLinkDelay, view.ReplicationLink); err != nil {
			return err
		}
	}
	from := r.Lab.Clock().Now()
	if _, err := expect.Ask(ctx, r, node1, "SET", "deep", "water"); err != nil {
		return err
	}
	for _, id := range chain[1:] {
		if err := expect.Await(expect.Get(id, "deep", "water"))(ctx, r); err != nil {
			return err
		}
		lag := r.Lab.Clock().Now().Sub(from)
		replkit.StoreAndShow(r, lagVal(id), "a write reaches "+id+" after", "写入到达 "+id+" 用时", lag)
	}
	return r.Lab.Heal()
}

func expectLagGrowsPerLevel() kit.Check {
	return expect.That("each level is later than the one above", "每一层都比上一层晚",
		func(_ context.Context, r *kit.Run) (string, error) {
			a, b, c := lagVal(node2).Or(r, 0), lagVal(node3).Or(r, 0), lagVal(node4).Or(r, 0)
			return r.Say("the write reached node-2 after %v, node-3 after %v, node-4 after %v",
					"写入到达 node-2 用时 %v，node-3 %v，node-4 %v",
					a.Round(time.Millisecond), b.Round(time.Millisecond), c.Round(time.Millisecond)),
				expect.ErrorIf(r, a < treeLinkDelay/2 || b <= a || c <= b || c < 2*treeLinkDelay, "each hop should add its delay", "每一跳都应该增加自己的延迟")
		})
}
