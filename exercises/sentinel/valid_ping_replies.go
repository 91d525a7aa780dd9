package sentinel

import (
	"context"
	"fmt"
	"net"
	"strings"
	"time"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/redis/version"
)

// validRepliesLesson: which replies to PING count as a sign of life.
func validRepliesLesson() kit.Exercise {
	return withLessonDefaults(kit.Exercise{
		ID: "sentinel/valid-replies", Items: []int{220},
		Since:    version.Redis70,
		After:    []string{"sentinel/links"},
		Topology: func() lab.Topology { return watchedTopology(1, 0) },
		Begin:    preventFailover,
		Steps: []kit.Step{
			{
				Name:   "one-by-one",
				Answer: answerWhichRepliesCount,
				Do:     watchFakeServers,
				Look:   []kit.Cmd{kit.At(sentinel1, "SENTINEL MASTERS"), kit.At(sentinel1, "SENTINEL MASTER loading"), kit.At(sentinel1, "SENTINEL MASTER busy")},
				Checks: expectFakeServersJudged(),
			},
			{
				Name:     "password",
				Commands: []kit.Cmd{kit.At(node1, "CONFIG SET requirepass secret"), kit.At(node1, "CLIENT KILL TYPE normal")},
				Look:     []kit.Cmd{kit.At(sentinel1, "SENTINEL MASTER mymaster")},
				Checks: []kit.Check{
					expect.Stranger(node1, "NOAUTH", "PING").For(220),
					expectMasterFlagged(sentinel1, "s_down").For(220),
				},
			},
			{
				Name:     "auth-pass",
				Commands: []kit.Cmd{kit.At(sentinel1, "SENTINEL SET mymaster auth-pass secret")},
				Look:     []kit.Cmd{kit.At(sentinel1, "SENTINEL MASTER mymaster")},
				Checks:   []kit.Check{expectMasterNotFlagged(sentinel1, "s_down").For(220)},
			},
		},
	})
}

// pingReply is a reply to PING, its name in this lesson, and whether a sentinel accepts it as a sign of life.
type pingReply struct {
	name, reply string
	valid       bool
}

// pingReplies lists the invalid replies first. When they are judged, the limit has passed for the others too.
func pingReplies() []pingReply {
	return []pingReply{
		{"noauth", "-NOAUTH Authentication required.\r\n", false},
		{"busy", "-BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.\r\n", false},
		{"misconf", "-MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist to disk.\r\n", false},
		{"unknown", "-ERR unknown command 'PING', with args beginning with: \r\n", false},
		{"silent", "", false},
		{"pong", "+PONG\r\n", true},
		{"loading", "-LOADING Redis is loading the dataset in memory\r\n", true},
		{"masterdown", "-MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.\r\n", true},
	}
}

const watchStartVal kit.Key[time.Time] = "judged-from"

// preventFailover sets the quorum higher than the number of sentinels, which is one. So the sentinel never acts on its own
// opinion.
func preventFailover(ctx context.Context, r *kit.Run) error {
	_, err := expect.Ask(ctx, r, sentinel1, "SENTINEL", "SET", lab.MyMaster, "quorum", "2")
	return err
}

// watchFakeServers starts a server for each reply and makes the sentinel watch them all, with the same limit as the
// master.
func watchFakeServers(ctx context.Context, r *kit.Run) error {
	for _, a := range pingReplies() {
		addr, err := startFakeServer(r, a.name, a.reply)
		if err != nil {
			return err
		}
		host, port, err := net.SplitHostPort(addr)
		if err != nil {
			return err
		}
		limit := fmt.Sprint(downAfterVal.Or(r, 0).Milliseconds())
		for _, words := range [][]string{
			{"SENTINEL", "MONITOR", a.name, host, port, "2"},
			{"SENTINEL", "SET", a.name, "down-after-milliseconds", limit},
		} {
			if _, err := expect.Ask(ctx, r, sentinel1, words...); err != nil {
				return err
			}
		}
	}
	watchStartVal.Set(r, r.Lab.Clock().Now())
	return nil
}

// expectFakeServersJudged expects each of these servers to be considered up or down, once the limit has passed since its
// first PING.
func expectFakeServersJudged() (all []kit.Check) {
	for _, a := range pingReplies() {
		all = append(all, expectSeenAsUpOrDown(a).For(220))
	}
	return append(all, expectScriptKilled())
}

func expectSeenAsUpOrDown(a pingReply) kit.Check {
	reply, _, _ := strings.Cut(strings.TrimSpace(a.reply), " ")
	if reply == "" {
		reply = "silence"
	}
	en, zh := "the server that answers "+reply+" is s_down", "返回 "+reply+" 的服务器被标记为 s_down"
	if a.valid {
		en, zh = "the server that answers "+reply+" is up", "返回 "+reply+" 的服务器算正常"
	}
	return replkit.AboutMaster(sentinel1, a.name, en, zh,
		func(_ context.Context, r *kit.Run, f map[string]string) (string, error) {
			seen := r.Say("%s: flags %s", "%s：标记 %s", a.name, f["flags"])
			if !a.valid {
				return seen, expect.ErrorIf(r, !expect.HasFlag(f, "s_down"), "it is not s_down", "它不是 s_down")
			}
			passed := r.Lab.Clock().Now().Sub(watchStartVal.Or(r, time.Time{}))
			if passed < downAfterVal.Or(r, 0)+2*pingPeriod {
				return seen, r.Errorf("the limit has not passed", "时限还没有过")
			}
			return seen, expect.ErrorIf(r, expect.HasFlag(f, "s_down"), "it is s_down", "它是 s_down")
		}).In(downDetectionTimeout)
}

func expectScriptKilled() kit.Check {
	return expect.That("the server that answers -BUSY was sent SCRIPT KILL", "返回 -BUSY 的服务器收到了 SCRIPT KILL",
		func(_ context.Context, r *kit.Run) (string, error) {
			id := sentScriptKillVal.Or(r, "")
			seen := r.Say("SCRIPT KILL has arrived at %q", "%q 收到了 SCRIPT KILL", id)
			return expect.Either(id == "", "", seen), expect.ErrorIf(r, id != "busy", "the sentinel has not sent it", "哨兵还没有发送")
		}).In(expect.SyncWithin)
}

func answerWhichRepliesCount(ctx context.Context, r *kit.Run) (string, error) {
	var up []string
	for _, a := range pingReplies() {
		f, err := expect.SentinelMaster(ctx, r, sentinel1, a.name)
		if err != nil {
			return "", err
		}
		if !expect.HasFlag(f, "s_down") {
			up = append(up, a.name)
		}
	}
	switch strings.Join(up, " ") {
	case "pong":
		return "pong", nil
	case "pong loading masterdown":
		return "three", nil
	case "noauth busy misconf unknown pong loading masterdown":
		return "all", nil
	}
	return "", r.Errorf("only these are up: %s", "只有这些在线：%s", strings.Join(up, ", "))
}
