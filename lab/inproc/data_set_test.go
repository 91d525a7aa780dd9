package inproc_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/internal/part/clients"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

const gb = 1 << 30

// timeOfLast returns the time of a node's last event of a kind.
func timeOfLast(t *testing.T, l *lab.Lab, node, kind string) time.Time {
	t.Helper()
	for _, e := range slices.Backward(l.Events()) {
		if e.Node == node && e.Kind == kind {
			return e.At
		}
	}
	t.Fatalf("%s has no event %s", node, kind)
	return time.Time{}
}

func wantAbout(t *testing.T, what string, got, want time.Duration) {
	t.Helper()
	if got < want*95/100 || got > want*105/100 {
		t.Errorf("%s took %s, want about %s", what, got, want)
	}
}

func wantDataSets(t *testing.T, l *lab.Lab, want ...int64) {
	t.Helper()
	for i, size := range want {
		if n := l.Nodes()[i]; n.Part().DataSet() != size {
			t.Errorf("%s stands for %d bytes, want %d", n.ID(), n.Part().DataSet(), size)
		}
	}
}

// How long a gigabyte takes, as the manual says.
const (
	saveTimePerGB = time.Second * 1024 / 180
	loadTimePerGB = time.Second * 1024 / 150
)

func TestFullSyncOfDataSetTakesItsTime(t *testing.T) {
	for settings, transfer := range map[string]time.Duration{
		"":                                      20 * saveTimePerGB,
		"bandwidth=100mb tls=yes":               204800 * time.Millisecond,
		"bandwidth=100mb repl-diskless-sync=no": 20*saveTimePerGB + 204800*time.Millisecond,
		"bandwidth=1gb repl-diskless-load=swapdb": 20 * saveTimePerGB,
	} {
		t.Run(settings, func(t *testing.T) {
			simulateText(t, "one-to-one dataset=20gb "+settings, func(t *testing.T, l *lab.Lab) {
				mustDo(t, l, "write node-1 100", "heal", "kill node-2", "wipe node-2", "restart node-2", "wait 30s")
				wantDataSets(t, l, 20*gb, 0)
				mustDo(t, l, "wait 10m")
				began, received := timeOfLast(t, l, "node-1", event.FullSync), timeOfLast(t, l, "node-2", event.Load)
				wantAbout(t, "the transfer", received.Sub(began), transfer)
				wantAbout(t, "the load", timeOfLast(t, l, "node-2", event.LinkUp).Sub(received), 20*loadTimePerGB)
				wantDataSets(t, l, 20*gb, 20*gb)
				if !l.MustNode("node-2").Exists(clients.FillerKey) {
					t.Error("the replica lacks the master's key")
				}
			})
		})
	}
}

func TestRestartLoadsDataSet(t *testing.T) {
	for _, topology := range []string{"single", `single appendonly=yes save=""`, "cluster:3,1"} {
		t.Run(topology, func(t *testing.T) {
			simulateText(t, topology, func(t *testing.T, l *lab.Lab) {
				mustDo(t, l, "dataset node-1 4gb", "kill node-1", "restart node-1", "wait 1s")
				if err := l.MustNode("node-1").Do(t.Context(), "DBSIZE").Err(); err == nil || !strings.HasPrefix(err.Error(), "LOADING") {
					t.Errorf("DBSIZE after the restart: %v, want LOADING", err)
				}
				mustDo(t, l, "kill node-1", "restart node-1", "wait 1s", "restart node-1", "wait-ready")
				wantAbout(t, "the load", timeOfLast(t, l, "node-1", event.Ready).Sub(timeOfLast(t, l, "node-1", view.EventStarted)), 4*loadTimePerGB)
				wantDataSets(t, l, 4*gb)
			})
		})
	}
}

func TestReplicaThatLoadsAtItsStartKnowsItsRole(t *testing.T) {
	simulateText(t, "one-to-one dataset=2gb", func(t *testing.T, l *lab.Lab) {
		mustDo(t, l, "write node-1 100", "wait 1s", "restart node-2", "wait 1s")
		if info, err := l.MustNode("node-2").Info(t.Context(), "all"); info["loading"] != "1" || info["role"] != "slave" {
			t.Errorf("loading = %q, role = %q, %v; want 1 and slave", info["loading"], info["role"], err)
		}
		mustDo(t, l, "wait-ready 20s") // too short for a full sync
	})
}

func TestSavesOfDataSetTakeTheirTime(t *testing.T) {
	simulateText(t, "single dataset=2gb", func(t *testing.T, l *lab.Lab) {
		n, began := l.MustNode("node-1"), time.Now()
		if err := n.Do(t.Context(), "BGSAVE").Err(); err != nil {
			t.Fatal(err)
		}
		info, _ := n.Info(t.Context(), "stats")
		if fork, _ := time.ParseDuration(info["latest_fork_usec"] + "us"); fork == 0 || time.Since(began).Truncate(time.Microsecond) != fork {
			t.Errorf("BGSAVE blocked for %s, and latest_fork_usec is %s; want the same, and not 0", time.Since(began), fork)
		}
		mustDo(t, l, "wait 1m")
		wantAbout(t, "BGSAVE", timeOfLast(t, l, "node-1", event.SaveEnd).Sub(began), 2*saveTimePerGB)
		began = time.Now()
		mustDo(t, l, "stop node-1")
		wantAbout(t, "the shutdown", time.Since(began), 2*saveTimePerGB)
	})
}

func TestEmptyNodesAreSmall(t *testing.T) {
	simulateText(t, `one-to-one dataset=20gb save=""`, func(t *testing.T, l *lab.Lab) {
		mustDo(t, l, "kill node-1", "restart node-1", "write node-1 100", "wait 3s")
		wantDataSets(t, l, 0, 0)
		mustDo(t, l, "reset")
		wantDataSets(t, l, 20*gb, 20*gb)
		l.MustNode("node-1").Do(t.Context(), "FLUSHALL")
		mustDo(t, l, "wait 1s")
		wantDataSets(t, l, 0, 0)
	})
}

func TestPausedReplicaStopsTransferOfDataSet(t *testing.T) {
	simulateText(t, "one-to-one dataset=100gb", func(t *testing.T, l *lab.Lab) {
		mustDo(t, l, "kill node-2", "wipe node-2", "restart node-2", "wait 5s", "pause node-2", "wait 70s")
		if !logContains("node-1", "Disconnecting timedout replica (full sync)")(l) {
			t.Errorf("the master still sends; its log:\n%s", strings.Join(l.MustNode("node-1").Logs(), "\n"))
		}
	})
}

func TestLargeWritesOverflowReplicaBuffer(t *testing.T) {
	simulateText(t, `one-to-one dataset=2gb client-output-buffer-limit="replica 4mb 0 0"`, func(t *testing.T, l *lab.Lab) {
		mustDo(t, l, "kill node-2", "wipe node-2", "restart node-2", "load writes 2 256kb", "wait 10s")
		wantAbout(t, "the overflow", timeOfLast(t, l, "node-1", event.ReplicaGone).Sub(timeOfLast(t, l, "node-2", view.EventStarted)), 8*time.Second)
	})
}

func TestMomentKeepsDataSetWithoutLoading(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		first := lab.Run(t, lab.OneToMany(2).With(lab.Set("appendonly", "yes")), inproc.Sim())
		mustDo(t, first, "dataset master 20gb", "power-off node-3")
		if err := first.Remember(); err != nil {
			t.Fatal(err)
		}
		m := first.Moment(time.Hour, 2)
		if err := first.Close(); err != nil {
			t.Fatal(err)
		}
		second, err := lab.Start(t.Context(), lab.Topology{}, inproc.Sim(), lab.From(m))
		if err != nil {
			t.Fatal(err)
		}
		defer second.Close()
		wantDataSets(t, second, 20*gb, 20*gb)
		if link := second.View(t.Context()).Node("node-2").LinkStatus; link != "up" {
			t.Errorf("the replica's link is %s, want up", link)
		}
		if !second.MustNode("node-3").Part().IsPoweredOff() {
			t.Error("node-3 has power again")
		}
	})
}

func TestKeptLabOpensWithItsDataSet(t *testing.T) {
	for _, text := range []string{"single", "one-to-one appendonly=yes", "sentinel", "cluster:3,1"} {
		t.Run(text, func(t *testing.T) {
			inproc.Bubble(t, func(t *testing.T) {
				dir := t.TempDir()
				for i, size := range []int64{200, 200, 1} {
					topology, err := lab.ParseTopology(fmt.Sprintf("%s dataset=%dgb", text, size))
					if err != nil {
						t.Fatal(err)
					}
					l := lab.Run(t, topology, inproc.Sim(), lab.Dir(dir))
					wantDataSets(t, l, size*gb)
					n := l.MustNode("node-1")
					if got, err := n.Do(t.Context(), "INCR", lab.KeyIn(0)).Int(); got != i+1 {
						t.Errorf("INCR = %d, %v; want %d", got, err, i+1)
					}
					if began := time.Now(); size == 1 {
						mustDo(t, l, "stop node-1")
						if took := time.Since(began); took < saveTimePerGB {
							t.Errorf("the last save took %s, want at least %s", took, saveTimePerGB)
						}
					}
					if err := l.Close(); err != nil {
						t.Fatal(err)
					}
				}
			})
		})
	}
}

func TestBadSizeAndPowerCommands(t *testing.T) {
	simulateText(t, "sentinel:1,1", func(t *testing.T, l *lab.Lab) {
		mustDo(t, l, "power-off node-2")
		for line, want := range map[string]string{
			"dataset node-1":              "want a node and a size",
			"dataset node-1 -1gb":         "is not a size",
			"dataset node-2 1gb":          "repair it first",
			"dataset sentinel-1 1gb":      "keeps no data",
			"bandwidth node-1 node-2 0":   "1k to 1024gb",
			"load writes 1000 16mb":       "too large",
			"power-off node-2":            "is off already",
			"check-aof node-1 --fix":      "only on a node that has ended",
			"check-aof node-1 node-2 now": "want a node",
		} {
			if err := l.Do(t.Context(), line); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: error %v, want one with %q", line, err, want)
			}
		}
	})
}
