package replkit

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// IsPSync reports whether a slow log entry is a PSYNC command.
func IsPSync(l redis.SlowLog) bool { return len(l.Args) == 3 && strings.EqualFold(l.Args[0], "PSYNC") }

// latestPSync returns the index of node-2's latest PSYNC in a slow log, or -1. It skips the one with which Redis 8 asks
// for the snapshot on its second connection.
func latestPSync(r *kit.Run, logs []redis.SlowLog) int {
	return slices.IndexFunc(logs, func(l redis.SlowLog) bool {
		return IsPSync(l) && isFromNode2(r, logs, l.ClientAddr) && !slices.ContainsFunc(logs, func(o redis.SlowLog) bool {
			return o.ClientAddr == l.ClientAddr && slices.Contains(o.Args, "rdb-channel")
		})
	})
}

// isFromNode2 reports whether a client has introduced itself as a replica, and not with the port of another node. Where
// ports are mapped, a replica names one that the lab doesn't know.
func isFromNode2(r *kit.Run, logs []redis.SlowLog, client string) bool {
	i := slices.IndexFunc(logs, func(l redis.SlowLog) bool {
		return l.ClientAddr == client && len(l.Args) > 2 && strings.EqualFold(l.Args[1], "listening-port")
	})
	if i < 0 {
		return false
	}
	hasPort := func(n *lab.Node) bool { return strconv.Itoa(n.Port()) == logs[i].Args[2] }
	return hasPort(r.Lab.MustNode(node2)) || !slices.ContainsFunc(r.Lab.Nodes(), hasPort)
}

// lastPSyncNumberVal is the number of the last PSYNC that node-1 received before the current step.
const lastPSyncNumberVal kit.Key[int64] = "latest-psync"

// MarkLatestPSync stores which PSYNC is the latest so far, for PSyncMatches.
func MarkLatestPSync(ctx context.Context, r *kit.Run) error {
	logs, err := SlowLog(ctx, r, node1)
	if i := latestPSync(r, logs); i >= 0 {
		lastPSyncNumberVal.Set(r, logs[i].ID)
	}
	return err
}

// PSyncMatches expects the latest PSYNC that node-2 has sent to node-1 since MarkLatestPSync to have an ID and an
// offset that fit. master is node-1's replication ID.
func PSyncMatches(en, zh string, fits func(r *kit.Run, id, offset, master string) error) kit.Check {
	return expect.That(en, zh, func(ctx context.Context, r *kit.Run) (string, error) {
		logs, err := SlowLog(ctx, r, node1)
		if err != nil {
			return "", err
		}
		i := latestPSync(r, logs)
		if i < 0 || logs[i].ID <= lastPSyncNumberVal.Or(r, -1) {
			return "", r.Errorf("node-2 has sent node-1 no PSYNC in this step", "node-2 在这一步里还没有向 node-1 发送 PSYNC")
		}
		words := logs[i].Args
		r.Cite(ctx, strings.Join(words, " "), "")
		master, _, err := ReplIDAndOffset(ctx, r, node1)
		if err == nil {
			err = fits(r, words[1], words[2], master)
		}
		return r.Say("%s from %s", "%s，来自 %s", strings.Join(words, " "), logs[i].ClientAddr), err
	}).In(expect.SyncWithin)
}

// PSyncHasMasterID expects node-2 to have asked with the master's replication ID, which it had stored.
func PSyncHasMasterID() kit.Check {
	const en, zh = "node-2 asked with the stored id", "node-2 用保存的 ID 发起请求"
	return PSyncMatches(en, zh, func(r *kit.Run, id, _, master string) error {
		return expect.ErrorIf(r, id != master, "the master's id is %s", "主节点的 ID 是 %s", master)
	})
}

// WasFullResyncVal stores whether the reply to an attempt was FULLRESYNC.
func WasFullResyncVal(attempt string) kit.Key[bool] { return kit.Key[bool]("full:" + attempt) }

// PSyncRequestVal stores what an attempt asked for, and the state of the master that decided the reply.
func PSyncRequestVal(attempt string) kit.Key[kit.Text] {
	return kit.Key[kit.Text]("request:" + attempt)
}

// PSyncReplyWord returns the first word of the reply to PSYNC.
func PSyncReplyWord(full bool) string {
	return expect.Either(full, "FULLRESYNC", "CONTINUE")
}

// PSyncAnswered expects the stored reply to an attempt to be FULLRESYNC if full is set, and CONTINUE otherwise.
func PSyncAnswered(attempt string, full bool) kit.Check {
	word := PSyncReplyWord(full)
	names := map[string]string{
		"stranger": "未知 ID 的请求", "old": "太旧的请求", "fresh": "最近的请求", "next": "下一个字节的请求", "future": "超前的请求",
	}
	return expect.That("the "+attempt+" request was answered with "+word, names[attempt]+"得到 "+word,
		func(_ context.Context, r *kit.Run) (string, error) {
			got, err := WasFullResyncVal(attempt).Get(r)
			if err == nil && got != full {
				err = r.Errorf("expected %s", "应为 %s", word)
			}
			seen := PSyncReplyWord(got)
			if request, err := PSyncRequestVal(attempt).Get(r); err == nil {
				seen = r.Say("%s in reply to %s", "%[2]s，得到 %[1]s", seen, r.In(request))
			}
			return seen, err
		})
}

// AnswerByPSyncReply returns a Step.Answer: the key full if the master answered an attempt with FULLRESYNC, and partial if it was CONTINUE.
func AnswerByPSyncReply(attempt, full, partial string) func(context.Context, *kit.Run) (string, error) {
	return expect.Shown(expect.If(PSyncAnswered(attempt, true), full), expect.If(PSyncAnswered(attempt, false), partial))
}

// AnswerByResync returns a Step.Answer that says how a replica has caught up since expect.StoreSyncs: "partial" or
// "full". If it has done neither, the further cases count.
func AnswerByResync(replica, master string, more ...expect.Case) func(context.Context, *kit.Run) (string, error) {
	return expect.Shown(slices.Concat([]expect.Case{
		expect.If(expect.ReplicaResynced(replica, master, expect.PartialResync), "partial"),
		expect.If(expect.ReplicaResynced(replica, master, expect.FullResync), "full"),
	}, more)...)
}
