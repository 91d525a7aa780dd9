package replication

import (
	"context"
	"slices"
	"strings"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/exercises/kit/wire"
	"redislab/lab"
	"redislab/node/redis/version"
)

const (
	offsetBaseVal       kit.Key[int64] = "offset-before"
	setSizeVal          kit.Key[int64] = "set-size" // by how much the offset has grown in this step, once expectOffsetGrewBy holds
	typedExpiryVal      kit.Key[int64] = "ex-typed"
	propagatedExpiryVal kit.Key[int64] = "ex-sent"
)

// offsetsLesson: positions in the replication stream, counted in bytes.
func offsetsLesson() kit.Exercise {
	return kit.Exercise{
		ID: "replication/offsets", Chapter: chapterID, Items: []int{179, 180},
		Since:    version.Redis70,
		After:    []string{"replication/first-sync"},
		Topology: func() lab.Topology { return replkit.With(lab.OneToOne(), replkit.NoReplPings()) },
		Steps: []kit.Step{
			{
				Name:     "equal",
				Commands: []kit.Cmd{kit.At(node1, "SET warm up")},
				Look:     []kit.Cmd{kit.At(node1, "INFO replication"), kit.At(node2, "INFO replication")},
				Checks:   []kit.Check{expect.Get(node2, "warm", "up"), expectOffsetsEqual().For(179)},
			},
			{
				Name:     "bytes",
				Answer:   answerHowManyBytes,
				Do:       storeOffsetBeforeWrite(),
				Commands: []kit.Cmd{kit.At(node1, "SET name king")},
				Checks: []kit.Check{
					expectOffsetGrewBy(node1, commandWireSize("SET", "name", "king")).For(180),
					expectOffsetGrewBy(node2, commandWireSize("SET", "name", "king")).For(180),
				},
			},
			{
				Name:     "reads",
				Do:       storeOffsetBeforeWrite(),
				Commands: []kit.Cmd{kit.At(node1, "GET name"), kit.At(node1, "STRLEN name"), kit.At(node1, "SET name queen")},
				Checks: []kit.Check{
					expectOffsetGrewBy(node1, commandWireSize("SET", "name", "queen")).For(180),
					expectOffsetsEqual().For(179),
				},
			},
			{
				Name:     "rewritten",
				Answer:   answerIsItSentAsTyped,
				Do:       storeOffsetBeforeWrite(),
				Commands: []kit.Cmd{kit.At(node1, "SET session abc EX 1000")},
				Checks:   []kit.Check{expectOffsetGrewBy(node1, propagatedSetExSize).For(180), expectOffsetsEqual().For(179)},
			},
		},
	}
}

// storeOffsetBeforeWrite returns an action that stores the offset, for expectOffsetGrewBy.
func storeOffsetBeforeWrite() expect.Action {
	forget := func(_ context.Context, r *kit.Run) error {
		offsetsSeenVal(node1).Set(r, nil)
		offsetsSeenVal(node2).Set(r, nil)
		setSizeVal.Set(r, 0)
		return nil
	}
	return expect.Sequence(storeOffset(offsetBaseVal), forget, expect.CaughtUp(node1, node2))
}

// offsetsSeenVal has the offsets at which checks have seen a node during the step.
func offsetsSeenVal(node string) kit.Key[[]int64] { return kit.Key[[]int64]("offsets:" + node) }

// commandWireSize returns a function that returns the size of a command on the wire, for expectOffsetGrewBy.
func commandWireSize(words ...string) func(context.Context, *kit.Run) (int64, error) {
	return func(context.Context, *kit.Run) (int64, error) { return wire.Size(words...), nil }
}

// expectOffsetGrewBy expects a node's offset to have grown by this many bytes, since storeOffsetBeforeWrite or since an earlier look of the check. So a
// learner who typed something else first can still pass.
func expectOffsetGrewBy(node string, want func(context.Context, *kit.Run) (int64, error)) kit.Check {
	return expect.That("the offset of "+node+" has grown by the size of the command on the wire", node+" 的偏移量增加了命令在网络上的字节数",
		func(ctx context.Context, r *kit.Run) (string, error) {
			size, err := want(ctx, r)
			if err != nil {
				return "", err
			}
			name := expect.Either(node == node1, "master_repl_offset", "slave_repl_offset")
			now, err := expect.Number(ctx, r, node, "replication", name)
			if err != nil {
				return "", err
			}
			from := append([]int64{offsetBaseVal.Or(r, 0)}, offsetsSeenVal(node).Or(r, nil)...)
			offsetsSeenVal(node).Set(r, append(from[1:], now))
			if !slices.Contains(from, now-size) {
				return r.Say("%+d bytes", "%+d 字节", now-from[0]), r.Errorf("+%d is expected", "应为 +%d", size)
			}
			setSizeVal.Set(r, size)
			return r.Say("it was %d, and the command has %d bytes", "之前是 %d，这条命令有 %d 字节", now-size, size), nil
		})
}

// expectOffsetsEqual compares the three places where the offset can be read.
func expectOffsetsEqual() kit.Check {
	return expect.That("master, replica and the master's list of replicas agree on the offset", "主节点、从节点以及主节点的从节点列表，偏移量一致",
		func(ctx context.Context, r *kit.Run) (string, error) {
			own, err := expect.Number(ctx, r, node2, "replication", "slave_repl_offset")
			if err != nil {
				return "", err
			}
			_, acked, at, err := replkit.FirstReplicaInfo(ctx, r)
			if err == nil && (at != own || at != acked) {
				err = r.Errorf("the three offsets differ", "三个偏移量不同")
			}
			return r.Say("master %d, replica %d, acknowledged %d", "主节点 %d，从节点 %d，已确认 %d", at, own, acked), err
		}).In(expect.SyncWithin)
}

// propagatedSetExSize returns the size of the command that a master sends instead of SET … EX. That command has the time of expiry, not the
// remaining time.
func propagatedSetExSize(ctx context.Context, r *kit.Run) (int64, error) {
	at, err := expect.Ask(ctx, r, node1, "PEXPIRETIME", "session")
	if err != nil {
		return 0, err
	}
	if strings.HasPrefix(at, "-") {
		return 0, r.Errorf("the key session has no expiry", "键 session 没有过期时间")
	}
	sent := wire.Size("SET", "session", "abc", "PXAT", at)
	propagatedExpiryVal.Set(r, sent)
	typedExpiryVal.Set(r, wire.Size("SET", "session", "abc", "EX", "1000"))
	return sent, nil
}

func answerHowManyBytes(_ context.Context, r *kit.Run) (string, error) {
	n, err := setSizeVal.Get(r)
	switch {
	case err != nil:
		return "", err
	case n == 1:
		return "commands", nil
	case n == int64(len("SET name king")):
		return "typed", nil
	case n == wire.Size("SET", "name", "king"):
		return "wire", nil
	}
	return "", r.Errorf("the offset has grown by %d", "偏移量增加了 %d", n)
}

func answerIsItSentAsTyped(_ context.Context, r *kit.Run) (string, error) {
	asTyped, err := typedExpiryVal.Get(r)
	sent := setSizeVal.Or(r, 0)
	switch {
	case err != nil:
		return "", err
	case sent == 0:
		return "", r.Errorf("the offsets have not grown by the size of a command", "偏移量的增加与命令的字节数不符")
	case sent == asTyped:
		return "as-typed", nil
	case sent > asTyped:
		return "longer", nil
	}
	return "shorter", nil
}
