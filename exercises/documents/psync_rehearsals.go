package documents

import (
	"context"
	"slices"
	"strings"
	"time"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
)

// In these rehearsals the lab plays a replica, and reads what the console doesn't show.

// streamPlace is a place in a history of writes.
type streamPlace struct {
	ID     string
	Offset int64
}

func streamPlaceOf(node string) func(context.Context, *kit.Run) (streamPlace, error) {
	return func(ctx context.Context, r *kit.Run) (streamPlace, error) {
		id, offset, err := replkit.ReplIDAndOffset(ctx, r, node)
		return streamPlace{id, offset}, err
	}
}

// fullResyncPlace is where node-1 was when askForEverything got its snapshot.
const fullResyncPlace kit.Key[streamPlace] = "full-resync-place"

// askForEverything expects the ID and the offset of node-1, and then a snapshot of all its keys.
func askForEverything() rehearsal {
	return rehearsal{"ask-all", func(ctx context.Context, r *kit.Run) error {
		c, err := r.Wire(ctx, node1)
		if err != nil {
			return err
		}
		defer func() { _ = c.Close() }()
		reply, err := c.PSync("?", -1)
		if err != nil {
			return err
		}
		place, err := streamPlaceOf(node1)(ctx, r)
		if err != nil {
			return err
		}
		if !reply.Full || place != (streamPlace{reply.ID, reply.Offset}) {
			return r.Errorf("PSYNC got %s, not FULLRESYNC %s %d", "PSYNC 得到 %s，而不是 FULLRESYNC %s %d",
				reply.Line, place.ID, place.Offset)
		}
		fullResyncPlace.Set(r, place)
		snapshot, err := c.ReadSnapshot()
		if err != nil {
			return err
		}
		content, err := decodeSnapshot(snapshot.Data)
		if err != nil {
			return err
		}
		return content.needKeysOf(ctx, r, node1)
	}}
}

// askForTheRest asks for all that the backlog of node-1 holds. Only commands may follow the reply, up to the offset.
func askForTheRest() rehearsal {
	return rehearsal{"ask-rest", func(ctx context.Context, r *kit.Run) error {
		end, err := streamPlaceOf(node1)(ctx, r)
		if err != nil {
			return err
		}
		first, err := expect.Number(ctx, r, node1, "replication", "repl_backlog_first_byte_offset")
		if err != nil {
			return err
		}
		if first != 1 { // the backlog may then begin within a command
			first = end.Offset + 1
		}
		c, err := r.Wire(ctx, node1)
		if err != nil {
			return err
		}
		defer func() { _ = c.Close() }()
		reply, err := c.PSync(end.ID, first)
		if err != nil {
			return err
		}
		if !strings.HasPrefix(reply.Line, "+CONTINUE") {
			return r.Errorf("PSYNC got %s, not CONTINUE", "PSYNC 得到 %s，而不是 CONTINUE", reply.Line)
		}
		for offset := first - 1; offset < end.Offset; {
			words, size, err := c.ReadCommand()
			if err != nil {
				return err
			}
			if len(words) == 0 {
				return r.Errorf("CONTINUE is followed by something other than commands", "CONTINUE 后面跟的不是命令")
			}
			offset += size
		}
		return nil
	}}
}

// askWithForeignID asks for the next byte of node-1, so that only the ID can be the reason for a full resync.
func askWithForeignID() rehearsal {
	return rehearsal{"foreign-id", func(ctx context.Context, r *kit.Run) error {
		place, err := streamPlaceOf(node1)(ctx, r)
		if err != nil {
			return err
		}
		const idLength = 40
		reply, err := replkit.PSyncWithoutHandshake(ctx, r, node1, strings.Repeat("a", idLength), place.Offset+1)
		if err != nil {
			return err
		}
		return expect.ErrorIf(r, !reply.Full, "PSYNC with a foreign ID got %s", "带着陌生 ID 的 PSYNC 得到 %s", reply.Line)
	}}
}

// silentReplica sends no heartbeats, so that its lag must count the seconds. It runs only where waiting costs nothing.
func silentReplica() rehearsal {
	const silence = 3 // seconds
	return rehearsal{"silent-replica", func(ctx context.Context, r *kit.Run) error {
		if !r.Simulated() {
			return nil
		}
		place, err := streamPlaceOf(node1)(ctx, r)
		if err != nil {
			return err
		}
		c, _, err := replkit.DialAsReplica(ctx, r, node1, place.ID, place.Offset+1)
		if err != nil {
			return err
		}
		defer func() { _ = c.Close() }()
		if err := r.Sleep(ctx, silence*time.Second); err != nil {
			return err
		}
		online, err := onlineReplicas(ctx, r, node1)
		i := slices.IndexFunc(online, func(line listedReplica) bool { return line.port == replkit.FakeReplicaPort })
		if err != nil || i < 0 {
			return err
		}
		return expect.ErrorIf(r, online[i].lag != silence, "after %d s without a heartbeat, the lag is %d",
			"%d 秒没有心跳之后，lag 是 %d", silence, online[i].lag)
	}}
}

// askAheadOfPromotion plays a replica that got one more byte of the old history than the promoted master. A PUBLISH
// first extends the backlog, or that alone would be a reason for a full resync.
func askAheadOfPromotion(master string) rehearsal {
	return rehearsal{"ahead", func(ctx context.Context, r *kit.Run) error {
		oldID, err := expect.Field(ctx, r, master, "replication", "master_replid2")
		if err != nil {
			return err
		}
		limit, err := expect.Number(ctx, r, master, "replication", "second_repl_offset")
		if err != nil {
			return err
		}
		if err := sendsTo(master, "PUBLISH", rehearsalKey, "")(ctx, r); err != nil {
			return err
		}
		reply, err := replkit.PSyncWithoutHandshake(ctx, r, master, oldID, limit+1)
		if err != nil {
			return err
		}
		return expect.ErrorIf(r, !reply.Full, "a replica that is ahead of %s got %s", "领先于 %s 的从节点得到 %s",
			master, reply.Line)
	}}
}
