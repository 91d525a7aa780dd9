package replication

import (
	"context"
	"errors"
	"strconv"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/exercises/kit/wire"
	"redislab/lab"
	"redislab/node/version"
)

const (
	buffered kit.Key[int64] = "buffered"
	caught   kit.Key[int64] = "caught"

	inSnapshot kit.Key[bool] = "in-snapshot" // whether the snapshot has what was written while it was sent
)

// phase is one stage of a full resynchronisation, as the pretend replica saw it.
type phase struct {
	ok  bool
	saw string
}

func phaseOf(name string) kit.Key[phase] { return kit.Key[phase]("phase:" + name) }

// fullSync: the stages of a full resynchronisation.
func fullSync() kit.Exercise {
	return kit.Exercise{
		ID: "replication/full-sync", Chapter: chapter, Items: []int{186, 187},
		Since: version.Redis70,
		After: []string{"replication/psync-replies"},
		Topology: func() lab.Topology {
			return with(beside(lab.Single(), node2), noPings()).WithNode(node1, lab.Directive{Name: "repl-backlog-size", Value: "16kb"})
		},
		Steps: []kit.Step{
			{
				Name:   "stages",
				Answer: whereWasTheLateWrite,
				Do:     followStages,
				Checks: []kit.Check{
					stage("link").For(186), stage("request").For(186), stage("snapshot").For(186),
					stage("late write").For(186), stage("stream").For(186),
				},
			},
			{
				Name:   "buffer",
				Answer: expect.Shown(expect.If(outputBufferCarried(), "output-buffer")),
				Do:     floodSlowReplica,
				Checks: []kit.Check{outputBufferCarried().For(187)},
			},
			{
				Name:     "real",
				Do:       expect.Sequence(fill(node1, "page", 2000, strings.Repeat("p", 100)), kit.Lines(kit.At(node2, "SET mine old"))),
				Commands: []kit.Cmd{follow(node2, node1), kit.At(node1, "SET late arrived")},
				Checks: []kit.Check{
					expect.Follows(node2, node1).For(186),
					expect.Logged(node2, "Flushing old data").For(186),
					expect.Logged(node2, "Loading DB in memory").For(186),
					expect.Get(node2, "page:1999", strings.Repeat("p", 100)).For(186).Named(
						"node-2 has loaded the snapshot", "node-2 已加载快照"),
					expect.NoKey(node2, "mine").For(186),
					expect.Get(node2, "late", "arrived").For(186),
				},
			},
		},
	}
}

// followStages acts as a replica during a full resynchronisation. The master receives a write while it sends the snapshot.
func followStages(ctx context.Context, r *kit.Run) error {
	if err := r.Fill(ctx, node1, "page", 200, "text"); err != nil {
		return err
	}
	note := func(name string, ok bool, saw string) {
		phaseOf(name).Set(r, phase{ok, saw})
		r.Measure(name, stageZh(name), saw)
	}
	c, rep, err := asReplica(ctx, r, node1, "?", -1)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	note("link", true, r.Say("PING and REPLCONF answered", "PING 和 REPLCONF 都得到了响应"))
	note("request", rep.Full, rep.Line)
	if _, err := expect.Ask(ctx, r, node1, "SET", "late", "write-during-snapshot"); err != nil {
		return err
	}
	snap, err := c.ReadSnapshot()
	if err != nil {
		return err
	}
	data := string(snap.Data)
	note("snapshot", strings.HasPrefix(data, "REDIS") && strings.Contains(data, "page:199"),
		r.Say("%d bytes that begin with %.9q", "%d 字节，开头是 %.9q", len(data), data))
	if err := c.AwaitStream(rep.Offset); err != nil {
		return err
	}
	offset, err := readUntilSet(c, "late", rep.Offset)
	if err != nil {
		return err
	}
	early := strings.Contains(data, "write-during-snapshot")
	inSnapshot.Set(r, early)
	if early {
		note("late write", false, r.Say("in the snapshot too", "快照里也有"))
	} else {
		note("late write", true, r.Say("in the stream, at offset %d, and not in the snapshot", "在命令流中，偏移量 %d，不在快照里", offset))
	}
	if _, err := expect.Ask(ctx, r, node1, "SET", "after", "all"); err != nil {
		return err
	}
	end, err := readUntilSet(c, "after", offset)
	if err != nil {
		return err
	}
	_, now, err := position(ctx, r, node1)
	note("stream", err == nil && end == now, r.Say("offset %d, the master's is %d", "偏移量 %d，主节点为 %d", end, now))
	return err
}

// whereWasTheLateWrite is a Step.Answer. followStages has found the write in the stream, and perhaps in the snapshot before.
func whereWasTheLateWrite(_ context.Context, r *kit.Run) (string, error) {
	early, err := inSnapshot.Get(r)
	if early {
		return "snapshot", err
	}
	return "stream", err
}

// readUntilSet reads the stream up to the SET of this key and returns the offset after it.
func readUntilSet(c *wire.Conn, key string, offset int64) (int64, error) {
	for {
		args, n, err := c.ReadCommand()
		if err != nil {
			return offset, err
		}
		offset += n
		if len(args) > 1 && strings.EqualFold(args[0], "set") && args[1] == key {
			return offset, nil
		}
	}
}

func stageZh(name string) string {
	return map[string]string{
		"link": "连接", "request": "请求", "snapshot": "快照", "late write": "快照期间的写入", "stream": "命令流",
	}[name]
}

func stage(name string) kit.Check {
	return expect.That("stage seen: "+name, "观察到阶段："+stageZh(name),
		func(_ context.Context, r *kit.Run) (string, error) {
			p, err := phaseOf(name).Get(r)
			if err == nil && !p.ok {
				err = r.Errorf("this stage went differently than expected", "这个阶段与预期不同")
			}
			return p.saw, err
		})
}

// flood returns an action that writes far more than the backlog's size.
func flood() expect.Action { return fill(node1, "flood", 400, strings.Repeat("f", 500)) }

// floodSlowReplica delays a pretend replica after it has received its snapshot and before its first acknowledgement. In that time it
// writes far more than the backlog's size.
func floodSlowReplica(ctx context.Context, r *kit.Run) error {
	c, rep, err := loadedReplica(ctx, r)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	// A diskless master sends no commands until the replica reports that it has loaded the snapshot.
	if err := expect.Sequence(flood(), kit.Lines(kit.At(node1, "SET flood:end x")))(ctx, r); err != nil {
		return err
	}
	held, err := outputBuffer(ctx, r)
	if err != nil {
		return err
	}
	if err := c.AwaitStream(rep.Offset); err != nil {
		return err
	}
	end, err := readUntilSet(c, "flood:end", rep.Offset)
	if err != nil {
		return err
	}
	record(r, buffered, "held in the replica's output buffer", "该从节点输出缓冲区里的字节数", held)
	record(r, caught, "received after the acknowledgement", "确认之后收到的字节数", end-rep.Offset)
	return nil
}

// outputBuffer returns the memory of the data that waits to be sent to replicas.
func outputBuffer(ctx context.Context, r *kit.Run) (sum int64, err error) {
	list, err := expect.Ask(ctx, r, node1, "CLIENT", "LIST", "TYPE", "REPLICA")
	for f := range strings.FieldsSeq(list) {
		if v, ok := strings.CutPrefix(f, "omem="); ok {
			n, e := strconv.ParseInt(v, 10, 64)
			err = errors.Join(err, e)
			sum += n
		}
	}
	return sum, err
}

func outputBufferCarried() kit.Check {
	return expect.That("the replica's output buffer held the writes, and every byte arrived",
		"写入存放在该从节点的输出缓冲区里，每个字节都送到了",
		func(ctx context.Context, r *kit.Run) (string, error) {
			got, err := caught.Get(r)
			if err != nil {
				return "", err
			}
			size, err := expect.Number(ctx, r, node1, "replication", "repl_backlog_size")
			held := buffered.Or(r, 0)
			if err == nil && (got < 200_000 || held < 150_000 || size != minBacklog) {
				err = r.Errorf("about 200000 bytes should have waited and arrived", "应该有约 200000 字节先等待，然后到达")
			}
			return r.Say("%d bytes waited, %d arrived; the backlog is set to %d",
				"%d 字节在等待，%d 字节到达；积压缓冲区设为 %d", held, got, size), err
		})
}
