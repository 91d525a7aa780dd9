package replication

import (
	"cmp"
	"context"
	"fmt"
	"sort"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
)

const (
	largestGapVal  kit.Key[int64] = "edge"      // the largest gap for which the reply was CONTINUE
	backlogSizeVal kit.Key[int64] = "edge-size" // the configured size
)

// replicaAbsenceCommands returns the commands for a replica's absence. The replica connects to a port where nobody listens, the master
// receives writes, and the replica comes back.
func replicaAbsenceCommands(bytes int) []kit.Cmd {
	return []kit.Cmd{
		kit.At(node2, "REPLICAOF {host:node-1} {port:nobody}"),
		kit.AtLab(fmt.Sprintf("write %s %d", node1, bytes)),
		replkit.ReplicaOf(node2, node1),
	}
}

// backlogSizeLesson: how long a replica can be away and still resume.
func backlogSizeLesson() kit.Exercise {
	return kit.Exercise{
		ID: "replication/backlog-size", Chapter: chapterID, Items: []int{183},
		After: []string{"replication/backlog"},
		Topology: func() lab.Topology {
			return replkit.With(lab.OneToOne(), replkit.NoReplPings()).With(backend.Directive{Name: "repl-backlog-size", Value: "16kb"})
		},
		Steps: []kit.Step{
			{
				Name:     "short",
				Answer:   replkit.AnswerByResync(node2, node1),
				Do:       expect.StoreSyncs(node1),
				Commands: replicaAbsenceCommands(8_000),
				Checks: []kit.Check{
					expectStreamGrew(7_000),
					expect.Follows(node2, node1),
					expect.ReplicaResynced(node2, node1, expect.PartialResync).For(183),
				},
			},
			{
				Name:     "long",
				Answer:   replkit.AnswerByResync(node2, node1),
				Do:       expect.StoreSyncs(node1),
				Commands: replicaAbsenceCommands(100_000),
				Checks: []kit.Check{
					expectStreamGrew(90_000),
					expect.Follows(node2, node1),
					expect.ReplicaResynced(node2, node1, expect.FullResync).For(183),
				},
			},
			{
				Name:   "edge",
				Answer: answerWhereIsTheEdge,
				Do:     findLargestGap,
				Checks: []kit.Check{expectGapMatchesBacklog().For(183)},
			},
			{
				Name: "sized",
				Do:   expect.StoreSyncs(node1),
				Commands: append([]kit.Cmd{kit.At(node1, "CONFIG SET repl-backlog-size 256kb")},
					replicaAbsenceCommands(100_000)...),
				Checks: []kit.Check{
					expectStreamGrew(90_000),
					expect.Follows(node2, node1),
					expect.ReplicaResynced(node2, node1, expect.PartialResync).For(183),
				},
			},
		},
	}
}

// expectStreamGrew expects the master's stream to have grown during the step.
func expectStreamGrew(bytes int64) kit.Check {
	c := expect.Rises(node1, "replication", "master_repl_offset", bytes)
	name := kit.Textf("at least %d bytes were written meanwhile", "期间至少写入了 %d 字节", bytes)
	return c.Named(name.En, name.Zh)
}

// findLargestGap finds the largest gap that the master still closes with CONTINUE. It asks as a fake replica.
func findLargestGap(ctx context.Context, r *kit.Run) error {
	if err := overflowBacklog()(ctx, r); err != nil {
		return err
	}
	size, err := expect.Number(ctx, r, node1, "replication", "repl_backlog_size")
	if err != nil {
		return err
	}
	id, end, err := replkit.ReplIDAndOffset(ctx, r, node1)
	if err != nil {
		return err
	}
	kept := int64(sort.Search(int(4*size), func(gap int) bool {
		rep, e := replkit.PSyncWithoutHandshake(ctx, r, node1, id, end-int64(gap))
		err = cmp.Or(err, e)
		return rep.Full
	}))
	replkit.StoreAndShow(r, backlogSizeVal, "backlog size", "积压缓冲区的大小", size)
	replkit.StoreAndShow(r, largestGapVal, "largest gap that was closed by CONTINUE", "能用 CONTINUE 补上的最大缺口", kept)
	return err
}

// overflowBacklog returns an action that writes much more than the backlog holds. Then it waits until the backlog is down to its size
// plus one block, because the master keeps data longer if a replica has not received it yet.
func overflowBacklog() expect.Action {
	return expect.Sequence(replkit.WriteBytes(120_000), expect.CaughtUp(node1, node2),
		expect.Await(expect.That("the backlog has shrunk to its size", "积压缓冲区已缩回设定的大小",
			func(ctx context.Context, r *kit.Run) (string, error) {
				held, err := expect.Number(ctx, r, node1, "replication", "repl_backlog_histlen")
				if err == nil && held > 3*replkit.MinBacklogBytes { // real Redis keeps one more block of about 20 KB
					err = r.Errorf("it still holds %d bytes", "它还有 %d 字节", held)
				}
				return "", err
			})))
}

func expectGapMatchesBacklog() kit.Check {
	return expect.That("the limit is what the backlog really holds", "分界线就在积压缓冲区实际保留的长度处",
		expect.Using(largestGapVal, func(ctx context.Context, r *kit.Run, kept int64) (string, error) {
			held, err := expect.Number(ctx, r, node1, "replication", "repl_backlog_histlen")
			if err == nil && kept != held {
				err = r.Errorf("the two numbers should be equal", "两个数应该相等")
			}
			r.CiteSource(kit.FromRecords)
			return r.Say("CONTINUE up to a gap of %d bytes; the backlog holds %d",
				"缺口不超过 %d 字节时得到 CONTINUE；积压缓冲区里有 %d 字节", kept, held), err
		}))
}

func answerWhereIsTheEdge(_ context.Context, r *kit.Run) (string, error) {
	kept, err := largestGapVal.Get(r)
	size := backlogSizeVal.Or(r, 0)
	switch {
	case kept < size:
		return "less", err
	case kept <= 3*size:
		return "size", err
	}
	return "twice", err
}
