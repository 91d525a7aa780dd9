package replication

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/resp"
)

// mute is a master on which the command PSYNC is disabled.
const mute = "mute"

const (
	fullLine kit.Key[string] = "fullresync"
	contLine kit.Key[string] = "continue"
	contBare kit.Key[string] = "continue-bare"
	fullID   kit.Key[string] = "full-id"
	fullAt   kit.Key[int64]  = "full-offset"
)

// replies: the three possible replies of a master to PSYNC.
func replies() kit.Exercise {
	return kit.Exercise{
		ID: "replication/psync-replies", Chapter: chapter, Items: []int{177},
		After: []string{"replication/first-sync"},
		Topology: func() lab.Topology {
			t := replkit.WithMasters(replkit.With(lab.OneToOne(), replkit.NoPings()), mute).WithNode(mute, lab.Directive{Name: "rename-command", Value: `PSYNC ""`})
			t.Name = "with-mute"
			return t
		},
		Steps: []kit.Step{
			{
				Name:   "fullresync",
				Answer: expect.Shown(expect.If(fullResyncLine(), "replid")),
				Do:     expect.Sequence(kit.Lines(kit.At(node1, "SET history begins")), askForAll),
				Checks: []kit.Check{fullResyncLine().For(177)},
			},
			{
				Name: "continue",
				Answer: expect.Shown(expect.If(continueLines(true, false), "psync2"),
					expect.If(continueLines(false, false), "never"), expect.If(continueLines(true, true), "always")),
				Do:     askForTheRest,
				Checks: []kit.Check{continueLines(true, false).For(177)},
			},
			{
				Name:     "error",
				Do:       kit.Lines(kit.At(mute, "SET voice none")),
				Commands: []kit.Cmd{replkit.ReplicaOf(node2, mute)},
				Checks: []kit.Check{
					psyncFails(mute, "ERR unknown command").For(177),
					expect.Follows(node2, mute),
					expect.Logged(node2, "Retrying with SYNC").For(177),
					expect.Get(node2, "voice", "none").For(177),
				},
			},
			{
				Name:     "not-now",
				Commands: []kit.Cmd{kit.AtLab("kill " + mute)},
				Checks:   []kit.Check{expect.LinkDown(node2), psyncFails(node2, "NOMASTERLINK").For(177)},
			},
		},
	}
}

func askForAll(ctx context.Context, r *kit.Run) error {
	rep, err := askOnce(ctx, r, node1, "?", -1)
	if err != nil {
		return err
	}
	fullID.Set(r, rep.ID)
	fullAt.Set(r, rep.Offset)
	replkit.Record(r, fullLine, "PSYNC ? -1 →", "PSYNC ? -1 →", rep.Line)
	return nil
}

func fullResyncLine() kit.Check {
	return expect.That("PSYNC ? -1 is answered by FULLRESYNC with the master's replication id and offset",
		"PSYNC ? -1 的回复是 FULLRESYNC，带有主节点的复制 ID 和偏移量",
		func(ctx context.Context, r *kit.Run) (string, error) {
			id, offset, err := replkit.Position(ctx, r, node1)
			line := fullLine.Or(r, "")
			if want := fmt.Sprintf("+FULLRESYNC %s %d", id, offset); err == nil && line != want {
				err = r.Errorf("expected %s", "应为 %s", want)
			}
			return line, err
		})
}

// askForTheRest asks twice for everything after the current offset: once like a replica that supports PSYNC2, and once like a replica
// of Redis 3.
func askForTheRest(ctx context.Context, r *kit.Run) error {
	id, offset, err := replkit.Position(ctx, r, node1)
	if err != nil {
		return err
	}
	rep, err := askOnce(ctx, r, node1, id, offset+1)
	if err != nil {
		return err
	}
	old, err := replkit.BarePSync(ctx, r, node1, id, offset+1)
	if err != nil {
		return err
	}
	replkit.Record(r, contLine, "PSYNC id offset+1 →", "PSYNC ID 偏移量+1 →", rep.Line)
	replkit.Record(r, contBare, "the same without capa psync2 →", "同样的请求，不声明 capa psync2 →", old.Line)
	return nil
}

// continueLines expects both replies of askForTheRest to be CONTINUE, each with the master's replication ID or without.
func continueLines(psync2, bare bool) kit.Check {
	return expect.That("PSYNC with id and offset + 1 is answered by CONTINUE", "带 ID 和偏移量+1 的 PSYNC 得到 CONTINUE",
		func(ctx context.Context, r *kit.Run) (string, error) {
			id, _, err := replkit.Position(ctx, r, node1)
			a, b := contLine.Or(r, ""), contBare.Or(r, "")
			line := map[bool]string{true: "+CONTINUE " + id, false: "+CONTINUE"}
			if err == nil && (a != line[psync2] || b != line[bare]) {
				err = r.Errorf("expected %q and %q", "应为 %q 和 %q", line[psync2], line[bare])
			}
			return r.Say("%q and %q", "%q 和 %q", a, b), err
		})
}

// psyncFails expects an error with this prefix as the reply to PSYNC ? -1.
func psyncFails(node, prefix string) kit.Check {
	return expect.That(node+" answers PSYNC with "+prefix, node+" 对 PSYNC 返回 "+prefix,
		func(ctx context.Context, r *kit.Run) (string, error) {
			rep, err := askOnce(ctx, r, node, "?", -1)
			var said resp.Error
			if err == nil && (!errors.As(rep.Err, &said) || !strings.HasPrefix(string(said), prefix)) {
				err = r.Errorf("expected the error %s", "应为错误 %s", prefix)
			}
			return rep.Line, err
		}).In(expect.SyncWithin)
}
