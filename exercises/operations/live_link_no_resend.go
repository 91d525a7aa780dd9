package operations

import (
	"context"
	"time"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/node/redis/version"
)

const (
	resentBytesVal      kit.Key[int64]  = "sent-again"
	seenOffsetVal       kit.Key[string] = "saw-offset"
	bytesAfterResendVal kit.Key[int64]  = "after-reconnect"
)

// How long the lesson waits to see that nothing happens, in simulated and in real time.
const (
	longQuietPeriod  = 20 * time.Second
	shortQuietPeriod = 1300 * time.Millisecond
)

// noResendLesson: a master never sends a byte twice on one connection.
func noResendLesson() kit.Exercise {
	return kit.Exercise{
		ID: "operations/live-link", Chapter: chapterID, Items: []int{208},
		Since: version.Redis70,
		After: []string{"operations/handshake", "replication/resume"}, Needs: []backend.Capability{backend.CanFault},
		Topology: func() lab.Topology { return replkit.With(lab.OneToOne(), replkit.NoReplPings()) },
		Steps: []kit.Step{
			{
				Name:   "short-count",
				Answer: expect.Shown(expect.If(expectNothingSentAgain(), "nothing"), expect.If(expectMissingSentAgain(), "resends")),
				Do:     expect.Sequence(expect.StoreSyncs(node1), ackLessThanReceived),
				Checks: []kit.Check{
					expectNothingSentAgain().For(208), expect.Both(expectResentAfterReconnect(), expect.Resynced(node1, 1, 1)).For(208),
				},
			},
			{
				Name: "stall",
				Do:   expect.StoreSyncs(node1),
				Commands: []kit.Cmd{
					kit.AtLab("cut " + node1 + " " + node2), kit.At(node1, "SET during stall"), kit.AtLab("heal"),
				},
				Checks: []kit.Check{
					expectLinkWasCut(),
					expect.Get(node2, "during", "stall").In(expect.SyncWithin).For(208),
					expect.Resynced(node1, 0, 0).For(208),
				},
			},
			{
				Name: "break",
				Do:   expect.StoreSyncs(node1),
				Commands: []kit.Cmd{
					kit.At(node1, "CONFIG SET repl-timeout 1"),
					kit.AtLab("cut " + node1 + " " + node2), kit.At(node1, "SET lost bytes"),
					kit.AtLab("wait 3s"), kit.AtLab("heal"),
				},
				Checks: []kit.Check{
					expect.Logged(node1, "Disconnecting timedout replica").For(208),
					expect.ReplicaResynced(node2, node1, expect.PartialResync).For(208),
					expect.Get(node2, "lost", "bytes").In(expect.SyncWithin).For(208),
				},
			},
		},
	}
}

// ackLessThanReceived acts as a replica that acknowledges less than it has received. It counts what the master then sends on this
// connection, and after a new PSYNC.
func ackLessThanReceived(ctx context.Context, r *kit.Run) error {
	if err := expect.CaughtUp(node1, node2)(ctx, r); err != nil {
		return err
	}
	c, rep, err := replkit.DialAndSync(ctx, r)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	if err := kit.Lines(kit.At(node1, "SET missing bytes"))(ctx, r); err != nil {
		return err
	}
	if err := c.AwaitStream(rep.Offset); err != nil {
		return err
	}
	if _, err := replkit.ReadUntilSet(c, "missing", rep.Offset); err != nil {
		return err
	}
	if err := expect.CaughtUp(node1, node2)(ctx, r); err != nil {
		return err
	}
	again, err := replkit.BytesSentDuring(ctx, r, func(ctx context.Context, r *kit.Run) error {
		if err := c.Ack(rep.Offset); err != nil {
			return err
		}
		_, err := r.Patience(ctx, longQuietPeriod, shortQuietPeriod)
		return err
	})
	if err != nil {
		return err
	}
	resentBytesVal.Set(r, again)
	_, end, err := replkit.ReplIDAndOffset(ctx, r, node1)
	seenOffsetVal.Set(r, r.Say("the master is at %d, the replica says %d", "主节点在 %d，从节点报告 %d", end, rep.Offset))
	if err != nil {
		return err
	}
	return reconnectFakeReplica(ctx, r, rep.ID, rep.Offset)
}

// reconnectFakeReplica connects the same fake replica again and counts the bytes that it missed.
func reconnectFakeReplica(ctx context.Context, r *kit.Run, id string, offset int64) error {
	c, rep, err := replkit.DialAsReplica(ctx, r, node1, id, offset+1)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	if rep.Full {
		return r.Errorf("a partial resync was possible, but the master sent a full copy", "本可部分复制，主节点却发送了完整数据")
	}
	end, err := replkit.ReadUntilSet(c, "missing", offset)
	if err != nil {
		return err
	}
	bytesAfterResendVal.Set(r, end-offset)
	return nil
}

func expectNothingSentAgain() kit.Check {
	return expect.That("on the open connection the master resent nothing", "在原来的连接上，主节点没有重发任何内容",
		func(_ context.Context, r *kit.Run) (string, error) {
			n, err := resentBytesVal.Get(r)
			if err == nil && n != 0 {
				err = r.Errorf("the master resent bytes", "主节点重发了字节")
			}
			return r.Say("%s; %d bytes more", "%s；又发送 %d 字节", seenOffsetVal.Or(r, ""), n), err
		})
}

// expectMissingSentAgain expects the master to have sent on the live connection at least what it sends after a new PSYNC.
func expectMissingSentAgain() kit.Check {
	return expect.That("on the open connection the master resent the missing bytes", "在原来的连接上，主节点重发了缺少的字节",
		func(_ context.Context, r *kit.Run) (string, error) {
			missing, err := bytesAfterResendVal.Get(r)
			n := resentBytesVal.Or(r, 0)
			if err == nil && n < missing {
				err = r.Errorf("%d bytes were missing", "缺少 %d 字节", missing)
			}
			return r.Say("%d bytes", "%d 字节", n), err
		})
}

func expectResentAfterReconnect() kit.Check {
	return expect.That("on a new connection PSYNC brought the missing bytes", "在新连接上，PSYNC 补上了缺少的字节",
		func(_ context.Context, r *kit.Run) (string, error) {
			n, err := bytesAfterResendVal.Get(r)
			return r.Say("%d bytes", "%d 字节", n), err
		})
}

// expectLinkWasCut expects a cut between node-1 and node-2 since the learner's turn began.
func expectLinkWasCut() kit.Check {
	return expect.Event("you have cut the link", "你切断了连接", replkit.CutOf(node1, node2))
}
