package sentinel

import (
	"context"
	"slices"
	"strconv"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
)

// The nodes of most lessons.
const (
	node1     = "node-1" // the master, at first
	node2     = "node-2"
	node3     = "node-3"
	node4     = "node-4"
	sentinel1 = "sentinel-1"
	sentinel2 = "sentinel-2"
	sentinel3 = "sentinel-3"
)

// The first ports of the nodes in the source documents.
const (
	firstDataPort     = 9001
	firstSentinelPort = 19001
)

// timeoutSetting is a setting of a watched master with its real and its short value, in milliseconds.
type timeoutSetting struct{ name, realMs, shortMs string }

func timeoutSettings() []timeoutSetting {
	return []timeoutSetting{
		{"down-after-milliseconds", "30000", "3000"},
		{"failover-timeout", "180000", "10000"},
	}
}

// timeoutDirectives returns the limits of the source documents, followed by more.
func timeoutDirectives(more ...backend.Directive) []backend.Directive {
	out := []backend.Directive{{Name: "parallel-syncs", Value: "1"}}
	for _, l := range timeoutSettings() {
		out = append(out, backend.Directive{Name: l.name, Value: l.realMs})
	}
	return append(out, more...)
}

// shortenTimeouts replaces the real limits with short ones and leaves other values unchanged.
func shortenTimeouts(t lab.Topology) lab.Topology { return withShortTimeouts(t, timeoutSettings()) }

// withFastRetry shortens failover-timeout further than other lessons do, for lessons that wait for a second attempt.
func withFastRetry(ex kit.Exercise) kit.Exercise {
	ex.Short = func(t lab.Topology) lab.Topology {
		return withShortTimeouts(t, append([]timeoutSetting{{"failover-timeout", timeoutSettings()[1].realMs, shortFailoverTimeout}}, timeoutSettings()...))
	}
	return ex
}

// withShortTimeouts replaces the real value of each limit with the short one. The first limit that fits counts.
func withShortTimeouts(t lab.Topology, all []timeoutSetting) lab.Topology {
	for _, n := range t.Nodes {
		for j := range n.Watches {
			w := &n.Watches[j]
			w.Settings = slices.Clone(w.Settings)
			for k, d := range w.Settings {
				if i := slices.IndexFunc(all, func(l timeoutSetting) bool { return l.name == d.Name && l.realMs == d.Value }); i >= 0 {
					w.Settings[k].Value = all[i].shortMs
				}
			}
		}
	}
	return t
}

// classicTopology returns the topology of the source documents: a master, two replicas and three sentinels.
func classicTopology() lab.Topology { return watchedTopology(3, 2) }

// watchedTopology returns a master with replicas and the sentinels that watch it, on the ports of the source documents.
func watchedTopology(sentinels, replicas int) lab.Topology {
	return lab.Sentinel(sentinels, replicas, timeoutDirectives()...).WithSplitPorts(firstDataPort, firstSentinelPort)
}

// withLessonDefaults fills in what all lessons of the chapter have in common.
func withLessonDefaults(ex kit.Exercise) kit.Exercise {
	ex.Chapter, ex.Short = chapterID, shortenTimeouts
	expect.MarkTurns(ex.Steps)
	ex.Begin = expect.Sequence(storeTimeouts, ex.Begin)
	return ex
}

// The limits of the running topology. Prose shows them as {val:down-after} and {val:failover-timeout}, and commands take
// {val:down-after-ms}.
const (
	downAfterVal       kit.Key[time.Duration] = "down-after"
	downAfterMillisVal kit.Key[int64]         = "down-after-ms"
	failoverTimeoutVal kit.Key[time.Duration] = "failover-timeout"
)

func storeTimeouts(_ context.Context, r *kit.Run) error {
	found := map[string]time.Duration{"down-after-milliseconds": 30 * time.Second, "failover-timeout": 3 * time.Minute}
	for _, n := range r.Lab.Topology().Nodes {
		for _, w := range n.Watches {
			for _, d := range w.Settings {
				if ms, err := strconv.Atoi(d.Value); err == nil {
					found[d.Name] = time.Duration(ms) * time.Millisecond
				}
			}
		}
	}
	downAfterVal.Set(r, found["down-after-milliseconds"])
	downAfterMillisVal.Set(r, found["down-after-milliseconds"].Milliseconds())
	failoverTimeoutVal.Set(r, found["failover-timeout"])
	return nil
}
