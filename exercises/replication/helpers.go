package replication

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/files"
)

// fill returns an action that writes n keys to a node: prefix:0 and so on.
func fill(node, prefix string, n int, value string) expect.Action {
	return func(ctx context.Context, r *kit.Run) error { return r.Fill(ctx, node, prefix, n, value) }
}

// onNode returns an action that does something with a node.
func onNode(id string, do func(ctx context.Context, r *kit.Run, n *lab.Node) error) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		n, err := r.Node(id)
		if err != nil {
			return err
		}
		return do(ctx, r, n)
	}
}

// writeBytes returns an action that writes this much data to node-1.
func writeBytes(size int64) expect.Action {
	return onNode(node1, func(ctx context.Context, _ *kit.Run, n *lab.Node) error { return n.WriteBytes(ctx, int(size)) })
}

// typed returns an action that types lines where the learner sees them.
func typed(cmds ...kit.Cmd) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		_, err := r.Type(ctx, cmds...)
		return err
	}
}

// leave returns an action that makes a replica a master again.
func leave(replica string) expect.Action { return kit.Lines(kit.At(replica, "REPLICAOF NO ONE")) }

// kill returns an action that kills a node, which then saves nothing.
func kill(id string) expect.Action {
	return onNode(id, func(_ context.Context, _ *kit.Run, n *lab.Node) error { return n.Kill() })
}

// restart returns an action that restarts a node.
func restart(id string) expect.Action {
	return onNode(id, func(ctx context.Context, _ *kit.Run, n *lab.Node) error { return n.Restart(ctx) })
}

// wipe returns an action that deletes the files of a stopped node, except its configuration and its log.
func wipe(id string) expect.Action {
	return onNode(id, func(_ context.Context, _ *kit.Run, n *lab.Node) error {
		entries, err := os.ReadDir(n.Dir())
		for _, e := range entries {
			path := filepath.Join(n.Dir(), e.Name())
			if path != n.ConfigFile() && path != n.LogFile() {
				err = errors.Join(err, files.RemoveAll(path))
			}
		}
		return err
	})
}

// editConfig returns an action that kills a node and changes its configuration.
func editConfig(id string, edit func(r *kit.Run, text string) string) expect.Action {
	return expect.Sequence(kill(id), onNode(id, func(_ context.Context, r *kit.Run, n *lab.Node) error {
		text, err := os.ReadFile(n.ConfigFile())
		if err != nil {
			return err
		}
		return os.WriteFile(n.ConfigFile(), []byte(edit(r, string(text))), 0o644)
	}))
}

// record stores a value and shows it to the learner under a name in each language.
func record[T any](r *kit.Run, key kit.Key[T], en, zh string, value T) {
	key.Set(r, value)
	r.Measure(en, zh, value)
}

// position returns a node's replication ID and offset.
func position(ctx context.Context, r *kit.Run, node string) (id string, offset int64, err error) {
	id, err = expect.Field(ctx, r, node, "replication", "master_replid")
	if err != nil {
		return "", 0, err
	}
	offset, err = expect.Number(ctx, r, node, "replication", "master_repl_offset")
	return id, offset, err
}

// noteOffset returns an action that stores the current end of node-1's stream.
func noteOffset(into kit.Key[int64]) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		_, offset, err := position(ctx, r, node1)
		into.Set(r, offset)
		return err
	}
}

// firstReplica returns what node-1 says about its first replica, the offset in it, and node-1's own offset.
func firstReplica(ctx context.Context, r *kit.Run) (line string, offset, end int64, err error) {
	line, err = expect.Field(ctx, r, node1, "replication", "slave0")
	if err != nil {
		return "", 0, 0, err
	}
	offset, err = strconv.ParseInt(field(line, "offset"), 10, 64)
	if err != nil {
		return line, 0, 0, err
	}
	_, end, err = position(ctx, r, node1)
	return line, offset, end, err
}

// field returns one value of a line of the form ip=…,port=…,offset=….
func field(line, name string) string {
	for f := range strings.SplitSeq(line, ",") {
		if v, ok := strings.CutPrefix(f, name+"="); ok {
			return v
		}
	}
	return ""
}

// callsDuring carries out an action and returns how often each of the three nodes has run a command meanwhile.
func callsDuring(ctx context.Context, r *kit.Run, command string, do expect.Action) (calls [3]int64, err error) {
	count := func(ctx context.Context, r *kit.Run) error {
		for i, id := range []string{node1, node2, node3} {
			n, err := expect.Calls(ctx, r, id, command)
			if err != nil {
				return err
			}
			calls[i] = n - calls[i]
		}
		return nil
	}
	err = expect.Sequence(count, do, count)(ctx, r)
	return calls, err
}

// fullOrPartial returns a Step.Answer that says how the node's replicas have caught up since expect.NoteSyncs.
func fullOrPartial(node string) func(context.Context, *kit.Run) (string, error) {
	return func(ctx context.Context, r *kit.Run) (string, error) {
		s, err := expect.SyncsSince(ctx, r, node)
		switch {
		case err != nil:
			return "", err
		case s.Full > 0 && s.Partial > 0:
			return "", r.Errorf("%d full and %d partial resyncs", "全量同步 %d 次，增量同步 %d 次", s.Full, s.Partial)
		case s.Full > 0:
			return "full", nil
		case s.Partial > 0:
			return "partial", nil
		}
		return "none", nil
	}
}

// slowLog returns a node's slow log, the latest command first. In lessons with traced it has every command.
func slowLog(ctx context.Context, r *kit.Run, node string) ([]redis.SlowLog, error) {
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

// lastLines returns the lines of a node's log that contain these texts, in this order. It begins at the last line with the first text.
func lastLines(r *kit.Run, node string, parts ...string) (lines []string, err error) {
	n, err := r.Node(node)
	if err != nil {
		return nil, err
	}
	has := expect.LogMatcher(n)
	for _, l := range n.Logs() {
		if has(l, parts[0]) {
			lines = nil
		}
		if len(lines) < len(parts) && has(l, parts[len(lines)]) {
			lines = append(lines, l)
		}
	}
	return lines, nil
}

func isPSync(l redis.SlowLog) bool { return len(l.Args) == 3 && strings.EqualFold(l.Args[0], "PSYNC") }

// latestPSync is the number of the last PSYNC that node-1 received before the current step.
const latestPSync kit.Key[int64] = "latest-psync"

// notePSync stores which PSYNC is the latest so far, for asked.
func notePSync(ctx context.Context, r *kit.Run) error {
	logs, err := slowLog(ctx, r, node1)
	if i := slices.IndexFunc(logs, isPSync); i >= 0 {
		latestPSync.Set(r, logs[i].ID)
	}
	return err
}

// asked expects the latest PSYNC that node-1 received since notePSync to have an ID and an offset that fit. master is node-1's
// replication ID.
func asked(en, zh string, fits func(r *kit.Run, id, offset, master string) error) kit.Check {
	return expect.That(en, zh, func(ctx context.Context, r *kit.Run) (string, error) {
		logs, err := slowLog(ctx, r, node1)
		if err != nil {
			return "", err
		}
		i := slices.IndexFunc(logs, isPSync)
		if i < 0 || logs[i].ID <= latestPSync.Or(r, -1) {
			return "", r.Errorf("node-1 has received no PSYNC in this step", "node-1 在这一步里还没有收到 PSYNC")
		}
		words := logs[i].Args
		master, _, err := position(ctx, r, node1)
		if err == nil {
			err = fits(r, words[1], words[2], master)
		}
		return r.Say("%s from %s", "%s，来自 %s", strings.Join(words, " "), logs[i].ClientAddr), err
	}).In(expect.SyncWithin)
}

// askedWithMasterID expects a replica to have asked with the master's replication ID, which it had stored.
func askedWithMasterID() kit.Check {
	return asked("this time it asked with the stored id", "这次它用保存的 ID 发起请求", func(r *kit.Run, id, _, master string) error {
		if id != master {
			return r.Errorf("the master's id is %s", "主节点的 ID 是 %s", master)
		}
		return nil
	})
}

// takesWrites expects a node to accept a write.
func takesWrites(node string) kit.Check {
	return expect.That(node+" takes writes", node+" 接受写入",
		func(ctx context.Context, r *kit.Run) (string, error) {
			v, err := r.Ask(ctx, node, "SET", beat, node)
			if err == nil {
				err = v.Err()
			}
			return v.String(), err
		})
}

// beside adds masters that know no other node to a topology.
func beside(t lab.Topology, ids ...string) lab.Topology {
	for _, id := range ids {
		t.Nodes = append(t.Nodes, lab.NodeSpec{ID: id})
	}
	return t
}

// isolated returns a topology of masters that don't know each other.
func isolated(ids ...string) lab.Topology { return beside(lab.Topology{Name: "masters"}, ids...) }
