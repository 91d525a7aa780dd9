package replication

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/exercises/kit/wire"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/node/resp"
)

// noPSyncMaster is a master on which the command PSYNC is disabled.
const noPSyncMaster = "mute"

const (
	fullResyncReplyVal   kit.Key[string] = "fullresync"
	continueReplyVal     kit.Key[string] = "continue"
	bareContinueReplyVal kit.Key[string] = "continue-bare"
	fullResyncIDVal      kit.Key[string] = "full-id"
	fullResyncOffsetVal  kit.Key[int64]  = "full-offset"
)

// psyncRepliesLesson: the three possible replies of a master to PSYNC.
func psyncRepliesLesson() kit.Exercise {
	return kit.Exercise{
		ID: "replication/psync-replies", Chapter: chapterID, Items: []int{177},
		After: []string{"replication/first-sync"},
		Topology: func() lab.Topology {
			t := replkit.WithMasters(replkit.With(lab.OneToOne(), replkit.NoReplPings()), noPSyncMaster).WithNode(noPSyncMaster, backend.Directive{Name: "rename-command", Value: `PSYNC ""`})
			t.Name = "with-mute"
			return t
		},
		Steps: []kit.Step{
			{
				Name:   "fullresync",
				Answer: expect.Shown(expect.If(expectFullResyncLine(), "replid")),
				Do:     expect.Sequence(kit.Lines(kit.At(node1, "SET history begins")), requestFullSync),
				Checks: []kit.Check{expectFullResyncLine().For(177)},
			},
			{
				Name: "continue",
				Answer: expect.Shown(expect.If(expectContinueLines(true, false), "psync2"),
					expect.If(expectContinueLines(false, false), "never"), expect.If(expectContinueLines(true, true), "always")),
				Do:     requestPartialSync,
				Checks: []kit.Check{expectContinueLines(true, false).For(177)},
			},
			{
				Name:     "error",
				Do:       kit.Lines(kit.At(noPSyncMaster, "SET voice none")),
				Commands: []kit.Cmd{replkit.ReplicaOf(node2, noPSyncMaster)},
				Checks: []kit.Check{
					expectPsyncFails(noPSyncMaster, "ERR unknown command").For(177),
					expect.Follows(node2, noPSyncMaster),
					expect.Logged(node2, "Retrying with SYNC").For(177),
					expect.Get(node2, "voice", "none").For(177),
				},
			},
			{
				Name:     "not-now",
				Commands: []kit.Cmd{kit.AtLab("kill " + noPSyncMaster)},
				Checks:   []kit.Check{expect.LinkDown(node2), expectPsyncFails(node2, "NOMASTERLINK").For(177)},
			},
		},
	}
}

func requestFullSync(ctx context.Context, r *kit.Run) error {
	rep, err := psyncOnce(ctx, r, node1, "?", -1)
	if err != nil {
		return err
	}
	fullResyncIDVal.Set(r, rep.ID)
	fullResyncOffsetVal.Set(r, rep.Offset)
	replkit.StoreAndShow(r, fullResyncReplyVal, "PSYNC ? -1 →", "PSYNC ? -1 →", rep.Line)
	return nil
}

func expectFullResyncLine() kit.Check {
	return expect.That("PSYNC ? -1 is answered by FULLRESYNC with the master's replication id and offset",
		"PSYNC ? -1 的回复是 FULLRESYNC，带有主节点的复制 ID 和偏移量",
		func(ctx context.Context, r *kit.Run) (string, error) {
			id, offset, err := replkit.ReplIDAndOffset(ctx, r, node1)
			r.CiteSource(kit.FromWire)
			line := fullResyncReplyVal.Or(r, "")
			if want := fmt.Sprintf("+FULLRESYNC %s %d", id, offset); err == nil && line != want {
				err = r.Errorf("expected %s", "应为 %s", want)
			}
			return line, err
		})
}

// requestPartialSync asks twice for everything after the current offset: once like a replica that supports PSYNC2, and once like a replica
// of Redis 3.
func requestPartialSync(ctx context.Context, r *kit.Run) error {
	id, offset, err := replkit.ReplIDAndOffset(ctx, r, node1)
	if err != nil {
		return err
	}
	rep, err := psyncOnce(ctx, r, node1, id, offset+1)
	if err != nil {
		return err
	}
	old, err := replkit.PSyncWithoutHandshake(ctx, r, node1, id, offset+1)
	if err != nil {
		return err
	}
	replkit.StoreAndShow(r, continueReplyVal, "PSYNC id offset+1 →", "PSYNC ID 偏移量+1 →", rep.Line)
	replkit.StoreAndShow(r, bareContinueReplyVal, "the same without capa psync2 →", "同样的请求，不声明 capa psync2 →", old.Line)
	return nil
}

// expectContinueLines expects both replies of requestPartialSync to be CONTINUE, each with the master's replication ID or without.
func expectContinueLines(psync2, bare bool) kit.Check {
	return expect.That("PSYNC with id and offset + 1 is answered by CONTINUE", "带 ID 和偏移量+1 的 PSYNC 得到 CONTINUE",
		func(ctx context.Context, r *kit.Run) (string, error) {
			id, _, err := replkit.ReplIDAndOffset(ctx, r, node1)
			r.CiteSource(kit.FromWire)
			a, b := continueReplyVal.Or(r, ""), bareContinueReplyVal.Or(r, "")
			line := map[bool]string{true: "+CONTINUE " + id, false: "+CONTINUE"}
			if err == nil && (a != line[psync2] || b != line[bare]) {
				err = r.Errorf("expected %q and %q", "应为 %q 和 %q", line[psync2], line[bare])
			}
			return r.Say("%q with capa psync2, %q without", "声明 capa psync2 时是 %q，不声明时是 %q", a, b), err
		})
}

// expectPsyncFails expects an error with this prefix as the reply to PSYNC ? -1.
func expectPsyncFails(node, prefix string) kit.Check {
	return expect.That(node+" answers PSYNC with "+prefix, node+" 对 PSYNC 返回 "+prefix,
		func(ctx context.Context, r *kit.Run) (string, error) {
			rep, err := psyncOnce(ctx, r, node, "?", -1)
			var text resp.Error
			if err == nil && (!errors.As(rep.Err, &text) || !strings.HasPrefix(string(text), prefix)) {
				err = r.Errorf("expected the error %s", "应为错误 %s", prefix)
			}
			return rep.Line, err
		}).In(expect.SyncWithin)
}

// psyncOnce is like DialAsReplica, but only returns the reply and closes the connection.
func psyncOnce(ctx context.Context, r *kit.Run, node, id string, offset int64) (wire.PSyncReply, error) {
	c, rep, err := replkit.DialAsReplica(ctx, r, node, id, offset)
	if err != nil {
		return rep, err
	}
	return rep, c.Close()
}
