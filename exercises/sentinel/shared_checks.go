package sentinel

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
	"redislab/node/redis/confline"
)

// How long checks wait. Each time is longer than the real limit and everything after it. It also covers tilt mode: a sentinel whose
// machine was paused decides nothing for 30 s. Where limits are short, the checks need only a part of it.
const (
	downDetectionTimeout = 90 * time.Second  // until a sentinel notices
	newMasterTimeout     = 120 * time.Second // until a new master is announced
	demotionTimeout      = 150 * time.Second // until an old master that is back has been demoted
)

// sentinelMasterFields returns SENTINEL MASTER for the usual master at one sentinel.
func sentinelMasterFields(ctx context.Context, r *kit.Run, sentinel string) (map[string]string, error) {
	return expect.SentinelMaster(ctx, r, sentinel, lab.MyMaster)
}

// sentinelReplicaFields returns SENTINEL REPLICAS for the usual master at one sentinel, by node ID.
func sentinelReplicaFields(ctx context.Context, r *kit.Run, sentinel string) (map[string]map[string]string, error) {
	return expect.SentinelReplicas(ctx, r, sentinel, lab.MyMaster)
}

// probeFunc looks at the lab once for a check.
type probeFunc = func(context.Context, *kit.Run) (seen string, err error)

// expectMasterField expects a field of SENTINEL MASTER to have a value.
func expectMasterField(sentinel, name, want string) kit.Check {
	return replkit.AboutMaster(sentinel, lab.MyMaster,
		fmt.Sprintf("SENTINEL MASTER on %s says %s %s", sentinel, name, want),
		fmt.Sprintf("%s 的 SENTINEL MASTER 显示 %s 为 %s", sentinel, name, want),
		func(_ context.Context, r *kit.Run, f map[string]string) (string, error) {
			return name + " " + f[name], expect.ErrorIf(r, f[name] != want, "not %s", "不是 %s", want)
		}).In(downDetectionTimeout)
}

// andThen extends a check. Once it holds, more gets what it saw, and has the last word.
func andThen(c kit.Check, more func(ctx context.Context, r *kit.Run, seen string) (string, error)) kit.Check {
	first := c.Probe
	c.Probe = func(ctx context.Context, r *kit.Run) (string, error) {
		seen, err := first(ctx, r)
		if err != nil {
			return seen, err
		}
		return more(ctx, r, seen)
	}
	return c
}

// expectMasterFlagged expects a sentinel to have set a flag on the watched master: s_down, o_down, failover_in_progress …
func expectMasterFlagged(sentinel, flag string) kit.Check {
	return expectMasterFlag(sentinel, lab.MyMaster, flag, "").Named(
		fmt.Sprintf("%s flags the master %s", sentinel, flag), fmt.Sprintf("%s 给主节点打上 %s 标记", sentinel, flag))
}

// expectMasterNotFlagged expects a sentinel not to have set a flag on the watched master.
func expectMasterNotFlagged(sentinel, flag string) kit.Check {
	return expectMasterFlag(sentinel, lab.MyMaster, "", flag).Named(
		fmt.Sprintf("%s does not flag the master %s", sentinel, flag), fmt.Sprintf("%s 没有给主节点打上 %s 标记", sentinel, flag))
}

// expectMasterFlag expects a sentinel to flag the master with this name as has and not as lacks. Either may be empty.
func expectMasterFlag(sentinel, name, has, lacks string) kit.Check {
	return replkit.AboutMaster(sentinel, name, fmt.Sprintf("%s flags %s %s and not %s", sentinel, name, has, lacks),
		fmt.Sprintf("%s 给 %s 打上 %s 标记，而没有 %s", sentinel, name, has, lacks),
		func(_ context.Context, r *kit.Run, f map[string]string) (string, error) {
			seen := "flags " + f["flags"]
			if has != "" && !expect.HasFlag(f, has) {
				return seen, r.Errorf("the flag %s is missing", "缺少标记 %s", has)
			}
			return seen, expect.ErrorIf(r, expect.HasFlag(f, lacks), "it has the flag %s", "带有标记 %s", lacks)
		}).In(downDetectionTimeout)
}

// mastersBySentinel returns which node each running sentinel names as the master, by sentinel.
func mastersBySentinel(ctx context.Context, r *kit.Run) (map[string]string, error) {
	out := map[string]string{}
	for _, s := range r.Lab.Sentinels() {
		if s.State() != view.StateUp {
			continue
		}
		id, err := expect.ReportedMaster(ctx, r, s.ID(), lab.MyMaster)
		if err != nil {
			return nil, err
		}
		out[s.ID()] = id
	}
	return out, expect.ErrorIf(r, len(out) == 0, "no sentinel runs", "没有哨兵在运行")
}

// formatByNode formats a value per node: "sentinel-1: node-2, sentinel-2: node-1".
func formatByNode[T any](of map[string]T) string {
	var parts []string
	for _, id := range slices.Sorted(maps.Keys(of)) {
		parts = append(parts, fmt.Sprintf("%s: %v", id, of[id]))
	}
	return strings.Join(parts, ", ")
}

// expectReportsMaster expects a sentinel to give clients this node's address for the master with this name.
func expectReportsMaster(sentinel, name, node string) kit.Check {
	return expect.Is(fmt.Sprintf("%s names %s as the master of %s", sentinel, node, name),
		fmt.Sprintf("%s 说 %s 的主节点是 %s", sentinel, name, node), node,
		func(ctx context.Context, r *kit.Run) (string, error) {
			return expect.ReportedMaster(ctx, r, sentinel, name)
		}).In(newMasterTimeout)
}

// expectAllReportMaster expects every running sentinel to name this node as the master.
func expectAllReportMaster(node string) kit.Check {
	return expect.That("every living sentinel names "+node+" as the master", "每个在线的哨兵都说主节点是 "+node,
		func(ctx context.Context, r *kit.Run) (string, error) {
			all, err := mastersBySentinel(ctx, r)
			for id, got := range all {
				if got != node {
					err = errors.Join(err, r.Errorf("%s names %s", "%s 返回的是 %s", id, got))
				}
			}
			return formatByNode(all), err
		})
}

// newMasterVal is the node that took over. Prose shows it as {val:new-master}.
const newMasterVal kit.Key[string] = "new-master"

// expectNewMasterAgreed expects all running sentinels to agree on a master other than from, and that node to report the role of a master. It stores
// the node as {val:new-master}.
func expectNewMasterAgreed(from string) kit.Check {
	return expect.That("the sentinels agree on a master other than "+from, "所有哨兵一致认定了 "+from+" 之外的主节点",
		func(ctx context.Context, r *kit.Run) (string, error) {
			all, err := mastersBySentinel(ctx, r)
			if err != nil {
				return "", err
			}
			to := ""
			for id, got := range all {
				if got == from || to != "" && got != to {
					return formatByNode(all), r.Errorf("%s names %s", "%s 返回的是 %s", id, got)
				}
				to = got
			}
			role, err := expect.Field(ctx, r, to, "replication", "role")
			if err != nil || role != "master" {
				return formatByNode(all), cmp.Or(err, r.Errorf("%s is still %s", "%s 仍是 %s", to, role))
			}
			newMasterVal.Set(r, to)
			return r.Say("all name %s, which has role:master", "都返回 %s，它显示 role:master", to), nil
		}).In(newMasterTimeout)
}

// expectFailoverFinished expects every running sentinel to have finished the failover from the old master. The leading sentinel
// already names the new master to clients while it is still busy with the other replicas. Only afterwards does it
// watch the new master.
func expectFailoverFinished(old string) kit.Check {
	return expect.That("the failover is over: each living sentinel watches the new master", "故障转移已结束：每个在线的哨兵都改为监控新的主节点",
		func(ctx context.Context, r *kit.Run) (string, error) {
			all, err := mastersBySentinel(ctx, r)
			if err != nil {
				return "", err
			}
			for id, to := range all {
				if to == old {
					return formatByNode(all), r.Errorf("%s still names %s", "%s 返回的仍是 %s", id, old)
				}
				f, err := sentinelMasterFields(ctx, r, id)
				if err != nil {
					return "", err
				}
				if watches := expect.NodeAt(r, f["ip"]+":"+f["port"]); watches != to || f["flags"] != "master" {
					return formatByNode(all), r.Errorf("%s watches %s, flags %s", "%s 监控的是 %s，标记 %s", id, watches, f["flags"])
				}
			}
			return r.Say("%s; flags master", "%s；flags master", formatByNode(all)), nil
		}).In(newMasterTimeout)
}

// expectFollowsNewMaster expects a node to be an attached replica of the new master.
func expectFollowsNewMaster(node string) kit.Check {
	return expect.That(node+" is an attached replica of the new master", node+" 是新主节点的从节点，且连接正常",
		expect.Using(newMasterVal, func(ctx context.Context, r *kit.Run, to string) (string, error) {
			return expect.Follows(node, to).Probe(ctx, r)
		})).In(demotionTimeout)
}

// expectWatchedMasters expects SENTINEL MASTERS to list these masters and no others, each described by the values of some fields.
func expectWatchedMasters(en, zh, sentinel string, fields []string, want ...string) kit.Check {
	return expect.That(en, zh, func(ctx context.Context, r *kit.Run) (string, error) {
		v, err := expect.AskSentinel(ctx, r, sentinel, "SENTINEL", "MASTERS")
		var list []string
		for _, item := range v.Items {
			var words []string
			for _, name := range fields {
				words = append(words, item.Fields()[name])
			}
			list = append(list, strings.Join(words, " "))
		}
		slices.Sort(list)
		seen, all := strings.Join(list, ", "), r.Expand(strings.Join(want, ", "))
		r.Cite(ctx, seen, strings.Join(fields, ", "))
		return seen, cmp.Or(err, expect.ErrorIf(r, seen != all, "it should be %s", "应该是 %s", all))
	})
}

// expectListsReplica expects SENTINEL REPLICAS to list a node with this flag.
func expectListsReplica(sentinel, node, flag string) kit.Check {
	return expect.That(fmt.Sprintf("SENTINEL REPLICAS on %s lists %s as %s", sentinel, node, flag),
		fmt.Sprintf("%s 的 SENTINEL REPLICAS 列出了 %s，标记含 %s", sentinel, node, flag),
		func(ctx context.Context, r *kit.Run) (string, error) {
			all, err := sentinelReplicaFields(ctx, r, sentinel)
			list := map[string]string{}
			for id, f := range all {
				list[id] = f["flags"]
			}
			r.Cite(ctx, "flags: "+list[node], node)
			return formatByNode(list), cmp.Or(err, expect.ErrorIf(r, !strings.Contains(list[node], flag), "%s is not listed as %s", "%s 没有标记 %s", node, flag))
		}).In(downDetectionTimeout)
}

// awaitReplicaInfo waits until a sentinel has no failover in progress and knows the state of every replica: it has the replica's
// INFO or considers it down. Then a requested failover starts at once.
func awaitReplicaInfo(ctx context.Context, r *kit.Run, sentinel string) error {
	what := r.Say("waiting until %s knows the state of all replicas", "等待 %s 了解所有从节点的状态", sentinel)
	return r.Until(ctx, newMasterTimeout, what, func(ctx context.Context) error {
		f, err := sentinelMasterFields(ctx, r, sentinel)
		if err != nil {
			return err
		}
		if expect.HasFlag(f, "failover_in_progress") {
			return r.Errorf("a failover is in progress", "故障转移正在进行")
		}
		replicas, err := sentinelReplicaFields(ctx, r, sentinel)
		for id, f := range replicas {
			received := f["flags"] == "slave" && len(f["runid"]) == 40 && f["info-refresh"] != "0"
			if !received && !expect.HasFlag(f, "s_down") {
				err = errors.Join(err, r.Errorf("it has no INFO of %s, flags %s", "还没有 %s 的 INFO，标记 %s", id, f["flags"]))
			}
		}
		return err
	})
}

// shortenInfoPeriod makes the sentinels ask for INFO every second instead of every ten. INFO is how they find replicas and learn the
// nodes' roles.
func shortenInfoPeriod(ctx context.Context, r *kit.Run) error {
	for _, s := range r.Lab.Sentinels() {
		if _, err := expect.AskSentinel(ctx, r, s.ID(), "SENTINEL", "DEBUG", "INFO-PERIOD", "1000"); err != nil {
			return err
		}
	}
	return nil
}

// expectEpochIncreased expects the config epoch to have risen to the epoch of an election.
func expectEpochIncreased() kit.Check {
	read := func(ctx context.Context, r *kit.Run) (int, error) {
		f, err := sentinelMasterFields(ctx, r, sentinel1)
		if err != nil {
			return 0, err
		}
		return strconv.Atoi(f["config-epoch"])
	}
	return expect.Compare("config-epoch has risen to the epoch of an election", "config-epoch 升到了某次选举的纪元", read,
		func(r *kit.Run, before, now int) (string, error) {
			// Each failover has an epoch. So has each election without a majority, and each sentinel that stood for election before it heard
			// about the new master.
			epochs := map[string]bool{}
			for _, e := range r.Events() {
				if e.Fields["name"] == "+new-epoch" {
					epochs[e.Fields["payload"]] = true
				}
			}
			seen := r.Say("config-epoch %d before, %d now; elections: %d", "config-epoch 之前是 %d，现在是 %d，共选举 %d 次", before, now, len(epochs))
			if now <= before {
				return seen, r.Errorf("it has not risen", "它没有增大")
			}
			return seen, expect.ErrorIf(r, now > len(epochs), "there was no election with this epoch", "没有哪次选举用过这个纪元")
		}).In(newMasterTimeout)
}

// measureDuration measures how long something took. It stores the duration for the prose under key, and expects it to be at least least and, where
// time is simulated, at most most. Without most there is no upper limit.
func measureDuration(r *kit.Run, key, en, zh string, took, minimum, maximum time.Duration) (string, error) {
	r.Measure(en, zh, took)
	seen := kit.Seconds(took)
	kit.Key[string](key).Set(r, seen)
	if took < minimum {
		return seen, r.Errorf("sooner than %s", "早于 %s", minimum)
	}
	return seen, expect.ErrorIf(r, maximum > 0 && !r.AtMost(took, maximum), "later than %s", "晚于 %s", maximum)
}

// configLinesWithPrefix returns the lines of a node's configuration file that begin with these words.
func configLinesWithPrefix(r *kit.Run, node, words string) ([]string, error) {
	n, err := r.Node(node)
	if err != nil {
		return nil, err
	}
	text, err := r.ReadFile(n.ConfigFile())
	if err != nil {
		return nil, r.Errorf("the file of %s: %w", "%s 的文件：%w", node, err)
	}
	var found []string
	for line := range confline.All(string(text)) {
		if line.HasPrefix(words) {
			found = append(found, line.Text)
		}
	}
	return found, nil
}

// expectConfigFileHas expects a node's configuration file to have a line that begins with these words, or to
// have none.
func expectConfigFileHas(node, words string, there bool) kit.Check {
	en, zh := fmt.Sprintf("the file of %s has %q", node, words), fmt.Sprintf("%s 的配置文件里有 %q", node, words)
	if !there {
		en, zh = fmt.Sprintf("the file of %s no longer has %q", node, words), fmt.Sprintf("%s 的配置文件里已没有 %q", node, words)
	}
	return expect.That(en, zh, func(_ context.Context, r *kit.Run) (string, error) {
		found, err := configLinesWithPrefix(r, node, r.Expand(words))
		switch {
		case err != nil:
			return "", err
		case len(found) == 0:
			return r.Say("no such line", "没有这样的行"), expect.ErrorIf(r, there, "the line is missing", "缺少这一行")
		}
		return strings.Join(found, "; "), expect.ErrorIf(r, !there, "the line is still there", "这一行还在")
	})
}

// answerAnyMaster returns a Step.Answer: yes if one of the nodes is a master, and no otherwise.
func answerAnyMaster(yes, no string, nodes ...string) func(context.Context, *kit.Run) (string, error) {
	return func(ctx context.Context, r *kit.Run) (string, error) {
		for _, id := range nodes {
			role, err := expect.Field(ctx, r, id, "replication", "role")
			if err != nil || role == "master" {
				return yes, err
			}
		}
		return no, nil
	}
}
