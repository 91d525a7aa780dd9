package replkit

import (
	"context"
	"slices"
	"strings"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
)

// IsPSync reports whether a slow log entry is a PSYNC command.
func IsPSync(l redis.SlowLog) bool { return len(l.Args) == 3 && strings.EqualFold(l.Args[0], "PSYNC") }

// latestPSync returns the index of the latest PSYNC in a slow log, or -1. It skips the one with which Redis 8 asks for the snapshot on its second connection.
func latestPSync(logs []redis.SlowLog) int {
	return slices.IndexFunc(logs, func(l redis.SlowLog) bool {
		return IsPSync(l) && !slices.ContainsFunc(logs, func(o redis.SlowLog) bool {
			return o.ClientAddr == l.ClientAddr && slices.Contains(o.Args, "rdb-channel")
		})
	})
}

// lastPSyncNumberVal is the number of the last PSYNC that node-1 received before the current step.
const lastPSyncNumberVal kit.Key[int64] = "latest-psync"

// MarkLatestPSync stores which PSYNC is the latest so far, for PSyncMatches.
func MarkLatestPSync(ctx context.Context, r *kit.Run) error {
	logs, err := SlowLog(ctx, r, node1)
	if i := latestPSync(logs); i >= 0 {
		lastPSyncNumberVal.Set(r, logs[i].ID)
	}
	return err
}

// PSyncMatches expects the latest PSYNC that node-1 received since MarkLatestPSync to have an ID and an offset that fit. master is node-1's
// replication ID.
func PSyncMatches(en, zh string, fits func(r *kit.Run, id, offset, master string) error) kit.Check {
	return expect.That(en, zh, func(ctx context.Context, r *kit.Run) (string, error) {
		logs, err := SlowLog(ctx, r, node1)
		if err != nil {
			return "", err
		}
		i := latestPSync(logs)
		if i < 0 || logs[i].ID <= lastPSyncNumberVal.Or(r, -1) {
			return "", r.Errorf("node-1 has received no PSYNC in this step", "node-1 在这一步里还没有收到 PSYNC")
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

// PSyncHasMasterID expects a replica to have asked with the master's replication ID, which it had stored.
func PSyncHasMasterID() kit.Check {
	return PSyncMatches("this time it asked with the stored id", "这次它用保存的 ID 发起请求", func(r *kit.Run, id, _, master string) error {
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
