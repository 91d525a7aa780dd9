package replkit

import (
	"context"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
	"redislab/node/redis/version"
)

// ReplIDAndOffset returns a node's replication ID and offset.
func ReplIDAndOffset(ctx context.Context, r *kit.Run, node string) (id string, offset int64, err error) {
	id, err = expect.Field(ctx, r, node, "replication", "master_replid")
	if err != nil {
		return "", 0, err
	}
	offset, err = expect.Number(ctx, r, node, "replication", "master_repl_offset")
	return id, offset, err
}

// FirstReplicaInfo returns what node-1 says about its first replica, the offset in it, and node-1's own offset.
func FirstReplicaInfo(ctx context.Context, r *kit.Run) (line string, offset, end int64, err error) {
	line, err = expect.Field(ctx, r, node1, "replication", "slave0")
	if err != nil {
		return "", 0, 0, err
	}
	offset, err = strconv.ParseInt(InfoLineValue(line, "offset"), 10, 64)
	if err != nil {
		return line, 0, 0, err
	}
	_, end, err = ReplIDAndOffset(ctx, r, node1)
	return line, offset, end, err
}

// InfoLineValue returns one value of a line of the form ip=…,port=…,offset=….
func InfoLineValue(line, name string) string {
	for f := range strings.SplitSeq(line, ",") {
		if v, ok := strings.CutPrefix(f, name+"="); ok {
			return v
		}
	}
	return ""
}

// SlowLog returns a node's slow log, the latest command first. In lessons with SlowLogAll it has every command.
func SlowLog(ctx context.Context, r *kit.Run, node string) ([]redis.SlowLog, error) {
	n, err := r.Node(node)
	if err != nil {
		return nil, err
	}
	logs, err := n.Client().SlowLogGet(ctx, -1).Result()
	if err != nil {
		return nil, fmt.Errorf("%s: SLOWLOG GET: %w", node, err)
	}
	return logs, nil
}

const (
	StoredRunIDVal  kit.Key[string] = "run-id"
	StoredReplIDVal kit.Key[string] = "repl-id"
)

// StoreRunAndReplID returns an action that stores a node's run_id and replication ID.
func StoreRunAndReplID(node string) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		runID := func(ctx context.Context, r *kit.Run) (string, error) {
			return expect.Field(ctx, r, node, "server", "run_id")
		}
		if err := expect.StoreBaseline(StoredRunIDVal, runID)(ctx, r); err != nil {
			return err
		}
		repl, _, err := ReplIDAndOffset(ctx, r, node)
		StoredReplIDVal.Set(r, repl)
		return err
	}
}

var IDPattern = regexp.MustCompile(`^[0-9a-f]{40}$`)

// ValidRunID expects a node's run_id to be 40 hexadecimal digits.
func ValidRunID(node string) kit.Check {
	return expect.That("run_id is 40 hexadecimal digits", "run_id 是 40 位十六进制数",
		func(ctx context.Context, r *kit.Run) (string, error) {
			id, err := expect.Field(ctx, r, node, "server", "run_id")
			if err == nil && !IDPattern.MatchString(id) {
				err = r.Errorf("this is not 40 hexadecimal digits", "这不是 40 位十六进制数")
			}
			return id, err
		})
}

// RunIDChanged expects a node's run_id to have changed since StoreRunAndReplID, or to be the same.
func RunIDChanged(node string, changed bool) kit.Check {
	en, zh := node+" has kept its run_id", node+" 的 run_id 没有变"
	if changed {
		en, zh = node+" has a new run_id", node+" 的 run_id 变了"
	}
	return expect.That(en, zh, func(ctx context.Context, r *kit.Run) (string, error) {
		id, err := expect.Field(ctx, r, node, "server", "run_id")
		before, _ := expect.Baseline(r, StoredRunIDVal) // without one, any run_id is new
		switch {
		case err != nil:
		case changed && id == before:
			err = r.Errorf("the run_id is still the same", "run_id 还没有变")
		case !changed && id != before:
			err = r.Errorf("the run_id has changed", "run_id 变了")
		}
		return r.Say("%.8s… before, %.8s… now", "之前 %.8s…，现在 %.8s…", before, id), err
	}).In(expect.SyncWithin)
}

// BytesSent is what node-1 has sent to its replicas until a moment.
type BytesSent struct {
	total    int64
	byClient map[string]int64 // where the total is incomplete: Valkey 8.0.1 counts only snapshots, Redis 8.8 none on a second connection
}

// ReadBytesSent reads node-1's counters of bytes sent to replicas.
func ReadBytesSent(ctx context.Context, r *kit.Run) (s BytesSent, err error) {
	s.total, err = expect.Number(ctx, r, node1, "stats", "total_net_repl_output_bytes")
	s.byClient = map[string]int64{}
	for _, n := range r.Lab.Nodes() {
		if err == nil && r.Version().Behaves(version.Redis80) && n.State() == view.StateUp {
			s.byClient[n.ID()], err = bytesReceivedFromNode1(ctx, r, n)
		}
	}
	if err != nil || !r.Version().IsValkey() {
		return s, err
	}
	list, err := r.Lab.MustNode(node1).Do(ctx, "CLIENT", "LIST", "TYPE", "replica").Text()
	for line := range strings.Lines(list) {
		fields := strings.Join(strings.Fields(line), ",")
		s.byClient[InfoLineValue(fields, "id")], _ = strconv.ParseInt(InfoLineValue(fields, "tot-net-out"), 10, 64) // 0 before Valkey 8.0
	}
	return s, err
}

// bytesReceivedFromNode1 returns what a node has received from its masters, or 0 if it replicates another node than node-1 now.
func bytesReceivedFromNode1(ctx context.Context, r *kit.Run, n *lab.Node) (int64, error) {
	info, err := n.Info(ctx, "")
	if port := info["master_port"]; err != nil || port != "" && port != strconv.Itoa(r.Lab.MustNode(node1).Port()) {
		return 0, err
	}
	return strconv.ParseInt(info["total_net_repl_input_bytes"], 10, 64)
}

// Since returns how many bytes were sent after an earlier moment.
func (s BytesSent) Since(before BytesSent) int64 {
	var streamed int64
	for id, n := range s.byClient {
		streamed += max(n-before.byClient[id], 0)
	}
	return max(s.total-before.total, streamed)
}

// BytesSentDuring runs actions and returns how many bytes node-1 has sent to its replicas meanwhile.
func BytesSentDuring(ctx context.Context, r *kit.Run, actions ...expect.Action) (int64, error) {
	before, err := ReadBytesSent(ctx, r)
	if err != nil {
		return 0, err
	}
	if err := expect.Sequence(actions...)(ctx, r); err != nil {
		return 0, err
	}
	after, err := ReadBytesSent(ctx, r)
	return after.Since(before), err
}
