package versions

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/node/redis/version"
)

const (
	megabyte          = 1 << 20
	writtenDuringSync = 64 * megabyte // more than the sockets' buffers can hide
	snapshotKeys      = 800           // with rdb-key-save-delay, a snapshot takes eight seconds

	observedSyncVal kit.Key[observedSync] = "sync"
)

// observedSync says where the writes were while a snapshot was being sent. The zero value means that none has ended in this step.
type observedSync struct {
	connections         int
	onMaster, onReplica int64 // bytes
}

// twoConnectionsLesson: where the writes wait that arrive during a full sync, with one connection and with two.
func twoConnectionsLesson() kit.Exercise {
	attach, detach := replkit.ReplicaOf(node2, node1), kit.At(node2, "REPLICAOF NO ONE")
	step := func(name string, check kit.Check, commands ...kit.Cmd) kit.Step {
		return kit.Step{
			Name:   name,
			Answer: expect.AnswerByValue(observedSyncVal, func(s observedSync) bool { return s.onMaster > s.onReplica }, "master", "replica"),
			Do: func(_ context.Context, r *kit.Run) error {
				observedSyncVal.Set(r, observedSync{})
				return nil
			},
			Commands: commands,
			Look:     []kit.Cmd{kit.At(node1, "CLIENT LIST TYPE replica"), kit.At(node2, "INFO replication")},
			Checks:   []kit.Check{check, expect.Follows(node2, node1).In(time.Minute)},
		}
	}
	return kit.Exercise{
		ID: "versions/two-connections", Chapter: chapterID, Since: version.Redis80, Needs: []backend.Capability{backend.CanRealRedis},
		Because: kit.T("only real Redis has repl-rdb-channel. Use: redislab --backend redis --server PATH versions/two-connections",
			"只有真实的 Redis 才有 repl-rdb-channel。请运行：redislab --backend redis --server PATH versions/two-connections"),
		After: []string{"replication/full-sync", "operations/limits"},
		Topology: func() lab.Topology {
			return replkit.With(replkit.WithMasters(lab.Single(), node2), replkit.NoAutoSave()).
				WithNode(node1, lab.Set("repl-rdb-channel", "no"), lab.Set("rdb-key-save-delay", "10000"))
		},
		Begin: func(ctx context.Context, r *kit.Run) error {
			r.Background(func(ctx context.Context) {
				for ctx.Err() == nil {
					if s := writeDuringSnapshot(ctx, r); s.connections > 0 {
						observedSyncVal.Set(r, s)
					}
				}
			})
			return r.Fill(ctx, node1, "page", snapshotKeys, "text")
		},
		Steps: []kit.Step{
			step("one", expectWritesWaited(1, "master", "主节点", func(s observedSync) bool { return s.onMaster >= writtenDuringSync && s.onReplica == 0 }), attach),
			step("two", expectWritesWaited(2, "replica", "从节点", func(s observedSync) bool { return s.onReplica > s.onMaster }),
				kit.At(node1, "CONFIG SET repl-rdb-channel yes"), detach, attach),
			step("full", expectWritesWaited(2, "master", "主节点", func(s observedSync) bool { return s.onMaster > s.onReplica && s.onReplica > 0 }),
				kit.At(node2, "CONFIG SET replica-full-sync-buffer-limit 2mb"), detach, attach),
		},
	}
}

// writeDuringSnapshot writes to the master if it is sending a snapshot. It watches the buffers until the snapshot ends, and returns them as
// they were when the replica had the most.
func writeDuringSnapshot(ctx context.Context, r *kit.Run) (best observedSync) {
	const script = "local v = string.rep('v', 1048576) for i = 1, ARGV[1] do redis.call('SET', KEYS[1], v) end" // faster than a client on a busy machine
	for written := false; r.Sleep(ctx, 100*time.Millisecond) == nil; {
		saving, err := expect.Number(ctx, r, node1, "persistence", "rdb_bgsave_in_progress")
		if err != nil {
			continue // the machine is busy
		}
		if saving == 0 {
			break
		}
		if !written {
			written = true
			_, _ = expect.Ask(ctx, r, node1, "EVAL", script, "1", "video", strconv.Itoa(writtenDuringSync/megabyte)) // the buffers show whether it has run
		}
		if now, err := readSyncBuffers(ctx, r); err == nil && cmp.Or(cmp.Compare(now.connections, best.connections), cmp.Compare(now.onReplica, best.onReplica)) > 0 {
			best = now
		}
	}
	return best
}

func readSyncBuffers(ctx context.Context, r *kit.Run) (s observedSync, err error) {
	list, listErr := expect.Ask(ctx, r, node1, "CLIENT", "LIST", "TYPE", "replica")
	onMaster, masterErr := replkit.OutputBufferBytes(ctx, r)
	onReplica, replicaErr := expect.Number(ctx, r, node2, "replication", "replica_full_sync_buffer_size")
	return observedSync{strings.Count(list, " omem="), onMaster, onReplica}, errors.Join(listErr, masterErr, replicaErr)
}

// expectWritesWaited expects a full sync over so many connections, during which the writes waited where fits says.
func expectWritesWaited(connections int, en, zh string, fits func(observedSync) bool) kit.Check {
	over := expect.Either(connections == 1, "one connection", "two connections")
	return expect.Stored(observedSyncVal, fmt.Sprintf("the sync used %s, and the writes waited on the %s", over, en),
		fmt.Sprintf("同步用了 %d 条连接，写入积压在%s上", connections, zh), func(r *kit.Run, s observedSync) (string, error) {
			if s.connections == 0 {
				return "", r.Errorf("no snapshot has been sent in this step", "这一步里还没有发送完快照")
			}
			r.Measure("waiting on the master", "积压在主节点上", fmt.Sprint(s.onMaster/megabyte, " MB"))
			r.Measure("waiting on the replica", "积压在从节点上", fmt.Sprint(s.onReplica/megabyte, " MB"))
			return r.Say("connections: %d; %d MB on the master, %d MB on the replica", "%d 条连接；主节点 %d MB，从节点 %d MB", s.connections, s.onMaster/megabyte, s.onReplica/megabyte),
				expect.ErrorIf(r, s.connections != connections || !fits(s), "check the settings, then detach and attach node-2 again", "请检查配置，再让 node-2 断开并重新复制")
		}).In(time.Minute)
}
