package documents

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
)

// These checks judge what masters and replicas report of themselves. Most have no name, and are for expect.Provided.

// infoNumber returns 0 for a field that INFO lacks.
func infoNumber(value string) int64 {
	n, _ := strconv.ParseInt(value, 10, 64)
	return n
}

// roleCommandsOn counts the calls of REPLICAOF, under both its names.
func roleCommandsOn(ctx context.Context, r *kit.Run, node string) (count int64, err error) {
	for _, command := range []string{"replicaof", "slaveof"} {
		calls, err := r.Lab.MustNode(node).Calls(ctx, command)
		if err != nil {
			return 0, err
		}
		count += calls
	}
	return count, nil
}

// listedReplica is a master's line about a replica.
type listedReplica struct{ port, offset, lag int64 }

// onlineReplicas leaves out the clients that have only typed PSYNC.
func onlineReplicas(ctx context.Context, r *kit.Run, master string) (online []listedReplica, err error) {
	info, err := expect.Section(ctx, r, master, "replication")
	for i := range infoNumber(info["connected_slaves"]) {
		line := info[fmt.Sprint("slave", i)]
		number := func(name string) int64 { return infoNumber(replkit.InfoLineValue(line, name)) }
		if replkit.InfoLineValue(line, "state") == "online" && number("port") != 0 {
			online = append(online, listedReplica{number("port"), number("offset"), number("lag")})
		}
	}
	return online, err
}

// linesAbout returns the lines of node-1 that may be about a replica. Where ports are mapped, a replica names one that
// the lab doesn't know.
func linesAbout(ctx context.Context, r *kit.Run, replica string) ([]listedReplica, error) {
	online, err := onlineReplicas(ctx, r, node1)
	return slices.DeleteFunc(online, func(line listedReplica) bool {
		return slices.ContainsFunc(r.Lab.Nodes(), func(n *lab.Node) bool {
			return n.ID() != replica && int64(n.Port()) == line.port
		})
	}), err
}

// expectAcknowledged expects node-1 to list a replica with a recent heartbeat, and with that replica's offset.
func expectAcknowledged(replica string) kit.Check {
	name := kit.Textf("%s has reported its offset to node-1", "%s 向 node-1 报告了自己的偏移量", replica)
	return expect.That(name.En, name.Zh, func(ctx context.Context, r *kit.Run) (string, error) {
		own, err := expect.Section(ctx, r, replica, "replication")
		if err != nil {
			return "", err
		}
		lines, err := linesAbout(ctx, r, replica)
		if err != nil {
			return "", err
		}
		isCurrent := func(line listedReplica) bool {
			return line.lag <= 1 && line.offset >= infoNumber(own["slave_repl_offset"])
		}
		i := slices.IndexFunc(lines, isCurrent)
		if i < 0 {
			return "", r.Errorf("node-1 lists no recent heartbeat with the offset of %s",
				"node-1 没有列出带着 %s 偏移量的最新心跳", replica)
		}
		seen := fmt.Sprintf("offset=%d,lag=%d", lines[i].offset, lines[i].lag)
		r.Cite(ctx, seen, r.Say("%s's line", "%s 那一行", replica))
		return seen, nil
	}).In(expect.SyncWithin)
}

// expectNothingMoreAcknowledged expects node-1 not to list a higher offset than a replica has.
func expectNothingMoreAcknowledged(replica string) kit.Check {
	return expect.Condition(func(ctx context.Context, r *kit.Run) error {
		lines, err := linesAbout(ctx, r, replica)
		if err != nil || len(lines) != 1 {
			return err
		}
		offset, err := uncitedOffset(ctx, r, replica)
		if err != nil {
			return err
		}
		return expect.ErrorIf(r, lines[0].offset > offset, "node-1 lists %s at %d, but that has only %d",
			"node-1 列出的 %s 偏移量是 %d，实际只有 %d", replica, lines[0].offset, offset)
	})
}

// expectLagOver expects node-1 to list a lag of more than some seconds for a replica, unless it has dropped it.
func expectLagOver(replica string, seconds int64) kit.Check {
	return expect.Condition(func(ctx context.Context, r *kit.Run) error {
		lines, err := linesAbout(ctx, r, replica)
		if err != nil || len(lines) != 1 {
			return err
		}
		return expect.ErrorIf(r, lines[0].lag <= seconds, "the lag of %s is only %d", "%s 的 lag 只有 %d",
			replica, lines[0].lag)
	})
}

// expectUnlisted expects a master to feed a node no longer.
func expectUnlisted(node, master string) kit.Check {
	return expect.Condition(func(ctx context.Context, r *kit.Run) error {
		online, err := onlineReplicas(ctx, r, master)
		if err != nil {
			return err
		}
		port := int64(r.Lab.MustNode(node).Port())
		isListed := slices.ContainsFunc(online, func(line listedReplica) bool { return line.port == port })
		return expect.ErrorIf(r, isListed, "%s still sends its writes to %s", "%s 仍在把写入发给 %s", master, node)
	}).In(expect.SyncWithin)
}

// expectServesGet expects GET to return a node's first key.
func expectServesGet(node string) kit.Check {
	return expect.Condition(func(ctx context.Context, r *kit.Run) error {
		data, err := readData(ctx, r, node)
		if err != nil {
			return err
		}
		for _, key := range slices.Sorted(maps.Keys(data)) {
			if data[key] != fmt.Sprint(nil) { // it is a string
				return holdsNow(expect.Get(node, key, data[key]))(ctx, r)
			}
		}
		return nil
	})
}

// expectBacklogUpToOffset expects the backlog of node-1 to end with the latest write, and to hold a number of bytes
// within limits.
func expectBacklogUpToOffset(minBytes, maxBytes int64) kit.Check {
	return expect.Condition(func(ctx context.Context, r *kit.Run) error {
		info, err := expect.Section(ctx, r, node1, "replication")
		if err != nil {
			return err
		}
		held := infoNumber(info["repl_backlog_histlen"])
		last := infoNumber(info["repl_backlog_first_byte_offset"]) + held - 1
		if last != infoNumber(info["master_repl_offset"]) {
			return r.Errorf("the backlog ends at %d, not at the offset", "积压缓冲区止于 %d，而不是当前偏移量", last)
		}
		return expect.ErrorIf(r, held < minBytes || held > maxBytes, "repl_backlog_histlen is %d",
			"repl_backlog_histlen 是 %d", held)
	})
}

// replicaBeforePromotion is what expectSecondID compares with.
type replicaBeforePromotion struct {
	IsReplica     bool
	ReplID, RunID string
	RoleCommands  int64
}

// expectSecondID expects a replica that is promoted once to take a new replication ID, and to keep the old one.
func expectSecondID(node string) kit.Check {
	const beforeVal kit.Key[replicaBeforePromotion] = "before-promotion"
	read := func(ctx context.Context, r *kit.Run) (map[string]string, int64, error) {
		info, err := r.Lab.MustNode(node).Info(ctx, "")
		if err != nil {
			return nil, 0, err
		}
		commands, err := roleCommandsOn(ctx, r, node)
		return info, commands, err
	}
	c := expect.Condition(func(ctx context.Context, r *kit.Run) error {
		before := beforeVal.Or(r, replicaBeforePromotion{})
		info, commands, err := read(ctx, r)
		isPromotedOnce := before.IsReplica && info["run_id"] == before.RunID && commands == before.RoleCommands+1
		if err != nil || !isPromotedOnce {
			return err
		}
		if info["master_replid"] == before.ReplID {
			return r.Errorf("%s has taken no new ID", "%s 没有换用新 ID", node)
		}
		// A master that has no replicas for an hour frees its backlog, and forgets the old ID.
		mayHaveExpired := info["repl_backlog_active"] == "0" || info["sync_full"] != "0"
		return expect.ErrorIf(r, !mayHaveExpired && info["master_replid2"] != before.ReplID,
			"master_replid2 isn't the old ID", "master_replid2 不是旧的 ID")
	})
	c.Begin = func(ctx context.Context, r *kit.Run) error {
		info, commands, err := read(ctx, r)
		isLinked := info["master_link_status"] == "up"
		beforeVal.Set(r, replicaBeforePromotion{isLinked, info["master_replid"], info["run_id"], commands})
		return err
	}
	return c
}

// expectLongAfterEnd holds once replicas would have had time to replace a master that has ended during the step.
func expectLongAfterEnd(master string) kit.Check {
	const simulatedWait, realWait = 30 * time.Second, 3 * time.Second
	c := expect.Condition(func(_ context.Context, r *kit.Run) error {
		wait := realWait
		if r.Simulated() {
			wait = simulatedWait
		}
		ended, hasEnded := expect.FirstEvent(r,
			expect.Kind(view.EventStopped, master).Or(expect.Kind(view.EventKilled, master)))
		return expect.ErrorIf(r, hasEnded && r.Lab.Clock().Now().Sub(ended.At) < wait,
			"waiting to see whether a replica takes over", "正在等待，看是否有从节点接替")
	})
	c.Begin = expect.MarkTurn
	return c.In(simulatedWait + expect.SyncWithin)
}

// linkErrorPattern matches a replica's warning about an attempt to reach its master.
var linkErrorPattern = regexp.MustCompile(` # .*(Error|Unable|Failed|Timeout|did not)`)

// expectLinkReport expects a replica to say whom it replicates, whether that link is up, and if it isn't, why.
func expectLinkReport(replica, master string) kit.Check {
	const lastAttempts = 12 // lines of the log
	name := kit.Textf("%s reports its master %s, the link's state, and any error", "%s 报告了主节点 %s、连接状态和出错原因",
		replica, master)
	return expect.That(name.En, name.Zh, func(ctx context.Context, r *kit.Run) (string, error) {
		n, isUp := r.Lab.MustNode(replica), isRunning(r, master)
		seen, err := expect.Info(replica, "replication", "master_link_status", expect.Either(isUp, "up", "down")).
			Probe(ctx, r)
		if err != nil {
			return seen, err
		}
		role, err := n.Client().Do(ctx, "ROLE").Slice()
		if err != nil {
			return "", err
		}
		const replicaFields = 5 // slave, host, port, state and offset
		if len(role) < replicaFields || nodeAt(r, fmt.Sprint(role[1]), fmt.Sprint(role[2])) != master {
			return fmt.Sprint(role), r.Errorf("ROLE doesn't name %s", "ROLE 没有给出 %s", master)
		}
		if (role[3] == "connected") != isUp {
			return fmt.Sprint(role), r.Errorf("ROLE and INFO disagree", "ROLE 与 INFO 不一致")
		}
		log := r.Logs(n)
		saysWhy := slices.ContainsFunc(log[max(0, len(log)-lastAttempts):], linkErrorPattern.MatchString)
		return seen, expect.ErrorIf(r, !isUp && !saysWhy, "its log doesn't say why", "它的日志没有说明原因")
	}).In(expect.SyncWithin)
}

// expectFilesOfStart expects a node to write its log. Only a node with a process of its own may write a pidfile.
func expectFilesOfStart(node string) kit.Check {
	return expect.Condition(func(ctx context.Context, r *kit.Run) error {
		n := r.Lab.MustNode(node)
		if len(r.Logs(n)) == 0 && !expect.Holds(ctx, r, expect.Config(node, "logfile", "")) {
			return r.Errorf("%s has written no log", "%s 没有写日志", node)
		}
		pid, _ := os.ReadFile(filepath.Join(n.Dir(), "redis.pid")) // it may be missing
		isOnThisHost := r.Lab.Backend().Capabilities().Record      // a container numbers its processes anew
		isTheLabs := isOnThisHost && strings.TrimSpace(string(pid)) == strconv.Itoa(os.Getpid())
		return expect.ErrorIf(r, isTheLabs, "the pidfile names the lab's own process", "pidfile 里写的是实验环境自己的进程")
	})
}
