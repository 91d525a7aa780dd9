package sentinel

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/callopt"
)

// sentinelLinksLesson: which connections sentinels keep open, and how often they send what.
func sentinelLinksLesson() kit.Exercise {
	return withLessonDefaults(kit.Exercise{
		ID: "sentinel/links", Items: []int{34, 43, 215, 217, 219},
		After:    []string{"sentinel/discovery"},
		Topology: classicTopology,
		Steps: []kit.Step{
			{
				Name: "two-links",
				Look: []kit.Cmd{kit.At(node1, "CLIENT LIST"), kit.At(node2, "CLIENT LIST"), kit.At(sentinel1, "SENTINEL MYID")},
				Checks: []kit.Check{
					expectLinksFromAll(node1, commandLinkKind).For(215), expectLinksFromAll(node1, pubsubLinkKind).For(215),
					expectLinksFromAll(node2, commandLinkKind).For(215), expectLinksFromAll(node2, pubsubLinkKind).For(215),
				},
			},
			{
				Name:     "again",
				Commands: []kit.Cmd{kit.At(node1, "CLIENT KILL TYPE pubsub")},
				Look:     []kit.Cmd{kit.At(node1, "CLIENT LIST TYPE pubsub")},
				Checks:   []kit.Check{expectNewLinks(node1, pubsubLinkKind).For(215)},
			},
			{
				Name: "among-sentinels",
				Look: []kit.Cmd{kit.At(sentinel1, "CLIENT LIST")},
				Checks: []kit.Check{
					expectLinksAmongSentinels(sentinel1).For(219), expectLinksAmongSentinels(sentinel2).For(219), expectLinksAmongSentinels(sentinel3).For(219),
				},
			},
			{
				Name: "rhythm",
				Do:   recordTraffic,
				Look: []kit.Cmd{kit.At(sentinel1, "SENTINEL MASTER mymaster")},
				Checks: []kit.Check{
					expectHelloHasEightFields().For(217),
					expectHelloEveryTwoSeconds().For(217),
					expectPingEverySecond(node1).For(43), expectPingEverySecond(node2).For(43),
					expectInfoIsFresh().For(34),
				},
			},
		},
	})
}

// Sentinels give their connections names with these endings.
const (
	commandLinkKind = "cmd"
	pubsubLinkKind  = "pubsub"
)

// link is a sentinel's connection to a node, as CLIENT LIST shows it.
type link struct {
	id   int64
	addr string
}

// linksTo returns the sentinels' connections of this kind to a node, by sentinel.
func linksTo(ctx context.Context, r *kit.Run, node, kind string) (map[string][]link, error) {
	list, err := expect.Ask(ctx, r, node, "CLIENT", "LIST")
	if err != nil {
		return nil, err
	}
	out := map[string][]link{}
	for _, s := range r.Lab.Sentinels() {
		id, err := expect.Ask(callopt.WithCalls(ctx, nil), r, s.ID(), "SENTINEL", "MYID") // only the list is evidence
		if err != nil {
			return nil, err
		}
		for line := range strings.Lines(list) {
			if !strings.Contains(line, fmt.Sprintf(" name=sentinel-%.8s-%s ", id, kind)) {
				continue
			}
			var c link
			if _, err := fmt.Sscanf(line, "id=%d addr=%s", &c.id, &c.addr); err != nil {
				return nil, fmt.Errorf("%s: CLIENT LIST: %w", node, err)
			}
			out[s.ID()] = append(out[s.ID()], c)
		}
	}
	return out, nil
}

// checkOneLinkPerSentinel returns how many connections to a node the sentinels have, and an error unless it is one from each of them. A sentinel has none
// to itself.
func checkOneLinkPerSentinel(r *kit.Run, node string, links map[string][]link) (seen string, err error) {
	counts := map[string]int{}
	for _, s := range r.Lab.Sentinels() {
		n := len(links[s.ID()])
		counts[s.ID()] = n
		if (n == 1) != (s.ID() != node) {
			err = r.Errorf("%s has %s", "%s 有 %s 条连接", s.ID(), kit.Count(n, "connection", "connections"))
		}
	}
	return formatByNode(counts), err
}

func expectLinksFromAll(node, kind string) kit.Check {
	return expect.That(fmt.Sprintf("on %s, every sentinel has one connection named sentinel-…-%s", node, kind),
		fmt.Sprintf("在 %s 上，每个哨兵都有一条名为 sentinel-…-%s 的连接", node, kind),
		func(ctx context.Context, r *kit.Run) (string, error) {
			links, err := linksTo(ctx, r, node, kind)
			if err != nil {
				return "", err
			}
			counts, err := checkOneLinkPerSentinel(r, node, links)
			return r.Say("%s links from %s", "%s 连接数：%s", kind, counts), err
		}).In(expect.SyncWithin)
}

func expectNewLinks(node, kind string) kit.Check {
	return expect.Compare(fmt.Sprintf("every sentinel has reconnected its %s link to %s", kind, node),
		fmt.Sprintf("每个哨兵都重新建立了到 %s 的 %s 连接", node, kind),
		func(ctx context.Context, r *kit.Run) (map[string][]link, error) { return linksTo(ctx, r, node, kind) },
		func(r *kit.Run, before, now map[string][]link) (string, error) {
			seen, err := checkOneLinkPerSentinel(r, node, now)
			for id := range now {
				if err == nil && slices.Contains(before[id], now[id][0]) {
					err = r.Errorf("%s still has its old connection", "%s 的连接仍是旧的", id)
				}
			}
			return seen, err
		}).In(expect.SyncWithin)
}

func expectLinksAmongSentinels(node string) kit.Check {
	return expect.That("the other two sentinels have one cmd link each to "+node+", and no pubsub link",
		"另外两个哨兵到 "+node+" 各有一条 cmd 连接，没有 pubsub 连接",
		func(ctx context.Context, r *kit.Run) (string, error) {
			seen, err := expectLinksFromAll(node, commandLinkKind).Probe(ctx, r)
			if err != nil {
				return seen, err
			}
			others, err := linksTo(ctx, r, node, pubsubLinkKind)
			if err != nil {
				return seen, err
			}
			seen = r.Say("%s; sentinels with a %s link: %d", "%s；有 %s 连接的哨兵：%d 个", seen, pubsubLinkKind, len(others))
			return seen, expect.ErrorIf(r, len(others) > 0, "there is a %s link", "有 %s 连接", pubsubLinkKind)
		}).In(expect.SyncWithin)
}

func expectHelloHasEightFields() kit.Check {
	return expect.That("every message on __sentinel__:hello has eight fields", "__sentinel__:hello 上的每条消息都有八个字段",
		expect.Using(recordedTrafficVal, func(_ context.Context, r *kit.Run, h *trafficRecording) (string, error) {
			if h.malformedHello != "" {
				return h.malformedHello, r.Errorf("this message has another number of fields", "这条消息的字段数不同")
			}
			seen := r.Say("none had another number; the last was %s", "没有一条例外；最后一条是 %s", h.lastHello)
			return expect.Either(h.lastHello == "", "", seen),
				expect.ErrorIf(r, h.lastHello == "", "no message was heard", "没有收到消息")
		}))
}

// expectHelloEveryTwoSeconds expects each sentinel to publish at Redis's fixed interval.
func expectHelloEveryTwoSeconds() kit.Check {
	return expect.That("each of three sentinels says hello every 2 seconds, not sooner", "三个哨兵各自每隔 2 秒发布一次消息，不会更早",
		probeMedianInterval(helloTrafficKey, 3*time.Second))
}

// expectPingEverySecond expects each sentinel to ping a node at Redis's fixed interval. If the last reply was late, the next ping may
// come after half the interval.
func expectPingEverySecond(node string) kit.Check {
	return expect.That("each of three sentinels pings "+node+" again and again, at most twice a second", "三个哨兵各自反复 PING "+node+"，每秒最多两次",
		probeMedianInterval(node, 1600*time.Millisecond))
}

// probeMedianInterval expects the median interval of each of the three sentinels to be within bounds.
func probeMedianInterval(what string, maximum time.Duration) probeFunc {
	return expect.Using(recordedTrafficVal, func(_ context.Context, r *kit.Run, h *trafficRecording) (string, error) {
		usual, minimum := map[string]time.Duration{}, minMessageInterval(what)
		var err error
		for _, id := range []string{sentinel1, sentinel2, sentinel3} {
			all := h.intervals(what, id)
			if len(all) < minIntervalSamples {
				return "", r.Errorf("%s was heard only %s", "只收到 %s 的消息 %s 次",
					id, kit.Count(len(h.messageTimes[what][id]), "time", "times"))
			}
			usual[id] = all[len(all)/2].Round(time.Millisecond)
			if usual[id] < minimum || !r.AtMost(usual[id], maximum) {
				err = r.Errorf("%s: not between %v and %v", "%s：不在 %v 与 %v 之间", id, minimum, maximum)
			}
		}
		return r.Say("median interval of %s", "间隔的中位数：%s", formatByNode(usual)), err
	})
}

const infoPeriod = 10 * time.Second

// expectInfoIsFresh expects the sentinel to ask for INFO again when it is ten seconds old.
func expectInfoIsFresh() kit.Check {
	const maximum = infoPeriod + 2*time.Second // one tick, plus the way there and back
	return expect.That("info-refresh rises for 10 s or a little more, and falls back", "info-refresh 上升 10 秒或稍多一点，然后回落",
		expect.Using(recordedTrafficVal, func(_ context.Context, r *kit.Run, h *trafficRecording) (string, error) {
			seen := r.Say("at most %s", "最多 %s", kit.Seconds(h.maxInfoAge))
			if !h.wasInfoRefreshed {
				return seen, r.Errorf("it has not fallen back", "它没有回落")
			}
			seen = r.Say("info-refresh peaked at %s and fell back", "info-refresh 最高升到 %s，随后回落",
				kit.Seconds(h.maxInfoAge))
			return seen, expect.ErrorIf(r, !r.AtMost(h.maxInfoAge, maximum), "more than %s", "超过了 %s", maximum)
		}))
}
