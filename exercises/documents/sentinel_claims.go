package documents

import (
	"context"
	"fmt"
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

// These checks test what the routes say about sentinels that only watch. sentinel_failover_claims.go has the rest.

func sentinelRoutineStep(roles []kit.Role, needs []kit.Need) kit.Step {
	return kit.Step{
		Name:  "routine",
		Roles: roles,
		Needs: needs,
		Commands: []kit.Cmd{
			cli(sentinel1, "sentinel ckquorum mymaster"),
			cli(sentinel1, "sentinel master mymaster | grep -A 1 -E 'flags|quorum'"),
			cli(sentinel1, "sentinel set mymaster parallel-syncs 2"),
		},
		Look: []kit.Cmd{lastLogLines(sentinel1, "sentinel.log")},
		Checks: []kit.Check{
			expect.Provided(expectSentinelReports(sentinel1, "parallel-syncs", "2"),
				sentinelsObeyTheirFiles(), replkit.ReachesQuorum(sentinel1),
			).Named("sentinel-1 has parallel-syncs 2, also in its file", "sentinel-1 的 parallel-syncs 为 2，配置文件里也是"),
		},
	}
}

// sentinelsObeyTheirFiles expects each running sentinel to report the settings of its file, or else Redis's defaults.
func sentinelsObeyTheirFiles() kit.Check {
	return expect.Condition(func(ctx context.Context, r *kit.Run) error {
		for _, id := range runningSentinels(r) {
			fields, err := expect.SentinelMaster(ctx, r, id, lab.MyMaster)
			if err != nil {
				return err
			}
			file, err := r.ReadFile(r.Lab.MustNode(id).ConfigFile())
			if err != nil {
				return err
			}
			for name, saved := range savedSentinelSettings(string(file)) {
				if fields[name] != saved {
					return r.Errorf("%s has %s %s, but its file gives %s", "%s 的 %s 为 %s，按配置文件却是 %s",
						id, name, fields[name], saved)
				}
			}
		}
		return nil
	})
}

// savedSentinelSettings returns the values that a sentinel's file gives the settings that the routes name.
func savedSentinelSettings(file string) map[string]string {
	settings := map[string]string{"down-after-milliseconds": "30000", "parallel-syncs": "1"}
	for line := range confline.All(file) {
		args := line.Args()
		if len(args) < 2 || args[0] != lab.MyMaster {
			continue
		}
		switch name := strings.TrimPrefix(line.Name(), "sentinel "); name {
		case "monitor":
			settings["quorum"] = args[len(args)-1]
		case "down-after-milliseconds", "parallel-syncs":
			settings[name] = args[1]
		}
	}
	return settings
}

func runningSentinels(r *kit.Run) (ids []string) {
	for _, s := range r.Lab.Sentinels() {
		ids = append(ids, s.ID())
	}
	return runningOf(r, ids...)
}

// infoSumsUp expects INFO to show a healthy master with two replicas and three sentinels.
func infoSumsUp(sentinel, master string) kit.Check {
	return expect.Condition(func(ctx context.Context, r *kit.Run) error {
		info, err := expect.Ask(ctx, r, sentinel, "INFO", "sentinel")
		if err != nil {
			return err
		}
		want := r.Expand("name=mymaster,status=ok,address={addr:" + master + "},slaves=2,sentinels=3")
		return expect.ErrorIf(r, !strings.Contains(info, want), "INFO lacks %s", "INFO 里没有 %s", want)
	})
}

func expectAddressOf(master kit.Role) kit.Check {
	name := kit.Textf("sentinel-1 gives the address of %s", "sentinel-1 给出 %s 的地址", master.String())
	return expect.That(name.En, name.Zh, func(ctx context.Context, r *kit.Run) (string, error) {
		named, err := expect.ReportedMaster(ctx, r, sentinel1, lab.MyMaster)
		if err != nil {
			return "", err
		}
		return named, expect.ErrorIf(r, named != master.In(r), "not the master", "不是主节点")
	}).In(expect.GossipWithin)
}

// othersCopy expects every other running node to have the master's data.
func othersCopy(master kit.Role) kit.Check {
	return expect.Condition(func(ctx context.Context, r *kit.Run) error {
		copies := func(id string) kit.Check { return expectCopy(id, master.In(r)) }
		_, err := onRunning(without(threeNodes(), master.In(r)), copies).Probe(ctx, r)
		return err
	}).In(reconfigureTime)
}

// expectBothLinks expects a node to list a sentinel's command link, and its subscription to the hello channel.
func expectBothLinks(sentinel, node string) kit.Check {
	name := kit.Textf("%s has a cmd and a pubsub link to %s", "%s 与 %s 之间有 cmd 和 pubsub 两条连接", sentinel, node)
	hasLinks := expect.That(name.En, name.Zh, func(ctx context.Context, r *kit.Run) (string, error) {
		id, err := expect.Ask(ctx, r, sentinel, "SENTINEL", "MYID")
		if err != nil {
			return "", err
		}
		clients, err := expect.Ask(ctx, r, node, "CLIENT", "LIST")
		if err != nil {
			return "", err
		}
		prefix := fmt.Sprintf("name=sentinel-%.8s-", id)
		for _, link := range []string{prefix + "cmd", prefix + "pubsub"} {
			if !strings.Contains(clients, link) {
				return "", r.Errorf("no client has %s", "没有 %s 的连接", link)
			}
		}
		r.Cite(ctx, prefix+"cmd, …-pubsub", "")
		return prefix + "cmd, …-pubsub", nil
	}).In(expect.GossipWithin)
	return expect.Provided(hasLinks, hasHelloListeners(node))
}

// hasHelloListeners expects each running sentinel to have subscribed to the hello channel of a node.
func hasHelloListeners(node string) kit.Check {
	const channel = "__sentinel__:hello"
	return expect.Condition(func(ctx context.Context, r *kit.Run) error {
		n, err := r.Node(node)
		if err != nil {
			return err
		}
		counts, err := n.Client().PubSubNumSub(ctx, channel).Result()
		if err != nil {
			return err
		}
		return expect.ErrorIf(r, int(counts[channel]) < len(runningSentinels(r)),
			"not every sentinel has subscribed to %s", "还有哨兵没有订阅 %s", channel)
	})
}

// sentinelsAreLinked expects each sentinel to have a command link to each of the others.
func sentinelsAreLinked() kit.Check {
	return expect.Condition(func(ctx context.Context, r *kit.Run) error {
		for _, id := range runningSentinels(r) {
			peers, err := replkit.Peers(ctx, r, id, "SENTINELS")
			if err != nil {
				return err
			}
			isUnlinked := func(peer view.SeenNode) bool { return slices.Contains(peer.Flags, "disconnected") }
			if slices.ContainsFunc(peers, isUnlinked) {
				return r.Errorf("%s has no link to another sentinel", "%s 还没有连上另一个哨兵", id)
			}
		}
		return nil
	})
}

// sentinelRhythm is a command that each sentinel sends to the master again and again.
type sentinelRhythm struct {
	command string
	period  time.Duration
}

func (s sentinelRhythm) measured() kit.Key[time.Duration] {
	return kit.Key[time.Duration]("period of " + s.command)
}

// count measures the period before the learner's turn. It leaves real time alone, which a busy machine stretches.
func (s sentinelRhythm) count(master kit.Role) expect.Action {
	const periods = 5
	return func(ctx context.Context, r *kit.Run) error {
		s.measured().Set(r, s.period)
		if !r.Simulated() || len(r.Lab.Faults()) > 0 {
			return nil
		}
		calls, err := expect.CallsDuring(ctx, r, master.In(r), s.command, func() error {
			return r.Sleep(ctx, periods*s.period)
		})
		s.measured().Set(r, periods*s.period*time.Duration(len(runningSentinels(r)))/time.Duration(max(calls, 1)))
		return err
	}
}

// isOnTime allows for a count that is off by one, and for the ticks at which a sentinel acts.
func (s sentinelRhythm) isOnTime() kit.Check {
	return expect.Condition(func(_ context.Context, r *kit.Run) error {
		period := s.measured().Or(r, s.period)
		return expect.ErrorIf(r, period < s.period*2/3 || period > s.period*3/2, "a sentinel sends %s every %s",
			"哨兵发送 %s 的间隔是 %s", strings.ToUpper(s.command), kit.Seconds(period))
	})
}

// flagAge returns for how long a sentinel has had the flag s_down or o_down on the master, or 0.
func flagAge(fields map[string]string, flag string) time.Duration {
	ms, _ := strconv.Atoi(fields[strings.Replace(flag, "_", "-", 1)+"-time"]) // without the flag, the field is missing
	return time.Duration(ms) * time.Millisecond
}

// expectOnlySubjectivelyDown waits until the sentinel has had time to ask the others twice.
func expectOnlySubjectivelyDown(sentinel string) kit.Check {
	return replkit.AboutMaster(sentinel, lab.MyMaster,
		sentinel+" considers the master subjectively down, but no more", sentinel+" 认为主节点主观下线，但不是客观下线",
		func(ctx context.Context, r *kit.Run, fields map[string]string) (string, error) {
			seen := "flags: " + fields["flags"]
			r.Cite(ctx, seen, "")
			switch {
			case !expect.HasFlag(fields, "s_down"):
				return seen, r.Errorf("no s_down yet", "还没有 s_down")
			case expect.HasFlag(fields, "o_down"):
				return seen, r.Errorf("it is objectively down", "已被判定为客观下线")
			}
			return seen, expect.ErrorIf(r, flagAge(fields, "s_down") < 2*time.Second, "it asks the others", "正在询问其他哨兵")
		}).In(expect.GossipWithin)
}
