package explore_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/check"
	"redislab/lab/explore"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/verdict"
	"redislab/node/testkit/testset"
)

func sentinelsWith(t *testing.T, setting string) lab.Topology {
	topology, err := lab.ParseTopology("sentinel down-after-milliseconds=2000 failover-timeout=5000 " + setting)
	testkit.Must(t, err)
	return topology
}

func searchFrozenHost(t *testing.T, adopts bool, readTimeout time.Duration) explore.Report {
	return inproc.Search(t, sentinelsWith(t, "hosts=3"), func(t *testing.T, l *lab.Lab) {
		addrs := l.AllSentinelAddrs()
		if !adopts {
			addrs = addrs[:1] // or its choice would be random
		}
		c := redis.NewFailoverClient(&redis.FailoverOptions{
			MasterName: lab.MyMaster, SentinelAddrs: addrs, Dialer: l.Dialer("client"), ReadTimeout: readTimeout,
		})
		if adopts {
			l.Adopt(c)
		} else {
			defer func() { _ = c.Close() }()
		}
		write := func() error { return c.Set(t.Context(), "k", 1, 0).Err() }
		for range 10 { // for a stuck client, that takes longer than other faults last
			_ = write()
			time.Sleep(time.Second)
		}
		l.WaitRecovered(t)
		check.New(t).RecoversWithin(30*time.Second, write)
	}, explore.Schedules(1), explore.Seed(1))
}

func TestFrozenHostKeepsDefaultClientOut(t *testing.T) {
	testset.Release.Only(t)
	r := searchFrozenHost(t, true, 0)
	if r.Failure == nil {
		t.Fatalf("nothing found in %s, want a failure", r.Summary())
	}
	testkit.Equal(t, "frozen nodes", strings.Count(r.Failure.Scenario.String(), "pause "), 2)
	testkit.Equal(t, "replays that failed", r.Failure.Repeated, r.Failure.Replays)
}

func TestPassSaysWhetherASilenceWasSkipped(t *testing.T) {
	testset.All.Only(t)
	for name, adopts := range map[string]bool{"adopted": true, "other": false} {
		t.Run(name, func(t *testing.T) {
			r := searchFrozenHost(t, adopts, 500*time.Millisecond)
			v, _ := r.Verdict()
			testkit.Equal(t, "verdict", v, verdict.Passed)
			testkit.Equal(t, "frozen hosts", r.FrozenHosts, 3)
			testkit.Equal(t, "the coverage warns", strings.Contains(r.Coverage().En, "softened"), !adopts)
		})
	}
}

func TestFrozenHostsComeOnTopOfTheSchedules(t *testing.T) {
	for _, c := range []struct {
		setting string
		without []explore.Fault
		want    int
	}{
		{"", nil, 0}, {"hosts=3", nil, 3}, {"zones=3", nil, 3},
		{"hosts=3", []explore.Fault{explore.Pause}, 0}, {"hosts=3", []explore.Fault{explore.KillHost}, 0},
	} {
		s, err := explore.NewSettings(sentinelsWith(t, c.setting), explore.Schedules(20), explore.Without(c.without...))
		testkit.Must(t, err)
		r, err := explore.Search(t.Context(), s, func(context.Context, explore.Job) (explore.Outcome, error) {
			return explore.Outcome{
				Verdict: explore.Passed,
				Profile: explore.Profile{Lasts: time.Second, Commands: []string{"set"}},
				Moments: []explore.CommandMoment{{Node: "node-1"}},
			}, nil
		}, nil)
		testkit.Must(t, err)
		testkit.Equal(t, "frozen hosts with "+c.setting, r.FrozenHosts, c.want)
		testkit.Equal(t, "schedules with "+c.setting, r.Tried, 20+c.want)
	}
}
