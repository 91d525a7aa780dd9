package replkit

import (
	"context"
	"errors"
	"strconv"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/node/redis/version"
)

// MinBacklogBytes is the smallest backlog size that Redis accepts.
const MinBacklogBytes = 16 * 1024

// BacklogHasDefaultSize expects the master's backlog to have the default size.
func BacklogHasDefaultSize() kit.Check {
	const size = "repl-backlog-size"
	return expect.ByVersion(version.Valkey80, expect.Config(node1, size, "1048576"), expect.Config(node1, size, "10485760")).
		Named("repl-backlog-size on node-1 is 1 MiB (Valkey: 10 MiB)", "node-1 的 repl-backlog-size 是 1 MiB（Valkey 为 10 MiB）")
}

const (
	BufferedBytesVal kit.Key[int64] = "buffered"
	ReceivedBytesVal kit.Key[int64] = "caught"
)

// OverflowBacklog returns an action that writes far more than the backlog's size.
func OverflowBacklog() expect.Action { return FillKeys(node1, "flood", 400, strings.Repeat("f", 500)) }

// FloodSlowReplica delays a fake replica after it has received its snapshot and before its first acknowledgement. In that time it
// writes far more than the backlog's size.
func FloodSlowReplica(ctx context.Context, r *kit.Run) error {
	c, rep, err := DialAndSync(ctx, r)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	// A diskless master sends no commands until the replica reports that it has loaded the snapshot.
	if err := expect.Sequence(OverflowBacklog(), kit.Lines(kit.At(node1, "SET flood:end x")))(ctx, r); err != nil {
		return err
	}
	held, err := OutputBufferBytes(ctx, r)
	if err != nil {
		return err
	}
	if err := c.AwaitStream(rep.Offset); err != nil {
		return err
	}
	end, err := ReadUntilSet(c, "flood:end", rep.Offset)
	if err != nil {
		return err
	}
	StoreAndShow(r, BufferedBytesVal, "held in the replica's output buffer", "该从节点输出缓冲区里的字节数", held)
	StoreAndShow(r, ReceivedBytesVal, "received after the acknowledgement", "确认之后收到的字节数", end-rep.Offset)
	return nil
}

// OutputBufferBytes returns the memory of the data that waits to be sent to replicas.
func OutputBufferBytes(ctx context.Context, r *kit.Run) (sum int64, err error) {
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

// OutputBufferDelivered checks the result of FloodSlowReplica.
func OutputBufferDelivered() kit.Check {
	return expect.That("the replica's output buffer held the writes, and every byte arrived",
		"写入存放在该从节点的输出缓冲区里，每个字节都送到了",
		expect.Using(ReceivedBytesVal, func(ctx context.Context, r *kit.Run, got int64) (string, error) {
			size, err := expect.Number(ctx, r, node1, "replication", "repl_backlog_size")
			held := BufferedBytesVal.Or(r, 0)
			if err == nil && (got < 200_000 || held < 150_000 || size != MinBacklogBytes) {
				err = r.Errorf("about 200000 bytes should have waited and arrived", "应该有约 200000 字节先等待，然后到达")
			}
			return r.Say("%d bytes waited, %d arrived; the backlog is set to %d",
				"%d 字节在等待，%d 字节到达；积压缓冲区设为 %d", held, got, size), err
		}))
}
