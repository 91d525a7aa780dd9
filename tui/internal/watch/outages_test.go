package watch_test

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/collect"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/watch"
)

// tellsOfOutages expects these lines about outages in the next seconds, and no others. Each is a part of an outage's
// text, or the reason why it ended.
func (w *watched) tellsOfOutages(want ...string) {
	w.t.Helper()
	var got []string
	for _, c := range w.changesIn(8*time.Second, "problem", "solved") {
		switch {
		case c.Kind != "master-down":
		case c.Type == "solved":
			got = append(got, string(c.Reason))
		default:
			got = append(got, c.Text)
		}
	}
	if !slices.EqualFunc(got, want, strings.Contains) {
		w.t.Fatalf("lines about outages = %q, want %q", got, want)
	}
}

func (w *watched) addToFile(id, line string) *watched {
	n := w.lab.MustNode(id)
	file, err := os.OpenFile(n.ConfigFile(), os.O_APPEND|os.O_WRONLY, 0)
	w.must(err)
	_, err = fmt.Fprintln(file, line)
	w.must(errors.Join(err, file.Close()))
	return w
}

func TestOutagesOfAReplicatedGroup(t *testing.T) {
	testset.All.Only(t)
	for name, story := range map[string]func(*watched){
		"promotion, and the old master comes and goes": func(w *watched) {
			w.do("kill node-1").tellsOfOutages("has stopped")
			w.send("node-2", "REPLICAOF", "NO", "ONE")
			w.tellsOfOutages("refuted")
			w.do("restart node-1").tellsOfOutages()
			w.do("kill node-1").tellsOfOutages()
			w.do("kill node-2").tellsOfOutages(w.lab.MustNode("node-2").Addr())
		},
		"planned handover": func(w *watched) {
			w.send("node-2", "REPLICAOF", "NO", "ONE")
			w.tellsOfOutages()
			w.do("kill node-1").tellsOfOutages()
		},
		"replica that left long ago": func(w *watched) {
			w.send("node-2", "REPLICAOF", "NO", "ONE")
			w.changesIn(65 * time.Second)
			w.do("kill node-1").tellsOfOutages("has stopped")
		},
		"back as a replica": func(w *watched) {
			w.do("kill node-1").tellsOfOutages("has stopped")
			w.addToFile("node-1", fmt.Sprint("replicaof 127.0.0.1 ", w.lab.MustNode("node-2").Port()))
			w.do("restart node-1").tellsOfOutages()
			w.send("node-2", "REPLICAOF", "NO", "ONE")
			w.tellsOfOutages("refuted")
		},
		"replica restarts meanwhile": func(w *watched) {
			w.do("kill node-1").do("kill node-2").tellsOfOutages("has stopped")
			w.addToFile("node-2", "replicaof no one").do("restart node-2").tellsOfOutages()
		},
		"new password": func(w *watched) {
			w.send("node-1", "CONFIG", "SET", "requirepass", "new")
			w.send("node-1", "CLIENT", "KILL", "USER", "default")
			w.tellsOfOutages()
		},
		"dismissal lasts for one outage": func(w *watched) {
			w.do("pause node-1").tellsOfOutages("doesn't answer")
			w.Dismiss()
			w.tellsOfOutages("dismissed")
			w.do("resume node-1").tellsOfOutages()
			w.do("kill node-1").tellsOfOutages("has stopped")
		},
	} {
		t.Run(name, func(t *testing.T) {
			inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
				w := watchByName(t, l, watch.Options{OmitsLessons: true}, "node-1")
				w.changesIn(3 * time.Second)
				story(w)
			})
		})
	}
}

func TestWatchBeginsDuringAnOutage(t *testing.T) {
	testset.All.Only(t)
	sentinels := lab.Sentinel(3, 0, lab.Set("down-after-milliseconds", "2000"))
	cluster := lab.Cluster(3, 0, lab.Set("cluster-node-timeout", "2000"))
	for _, c := range []struct {
		topology lab.Topology
		first    string
		isOnly   bool
	}{
		{lab.OneToOne(), "node-2", false},
		{sentinels, "sentinel-1", false}, {sentinels, "sentinel-1", true},
		{cluster, "node-2", false}, {cluster, "node-2", true},
	} {
		inproc.Simulate(t, c.topology, func(t *testing.T, l *lab.Lab) {
			killed := l.MustNode("node-1").Kill()
			w := watchByName(t, l, watch.Options{Connect: collect.Options{OnlyFirst: c.isOnly}}, c.first)
			w.must(killed)
			w.tellsOfOutages(l.MustNode("node-1").Addr())
			w.do("restart node-1").tellsOfOutages("refuted")
		})
	}
}

func TestMasterWithoutSlotsMayStop(t *testing.T) {
	testset.All.Only(t)
	inproc.Simulate(t, lab.Cluster(3, 0, lab.Set("cluster-node-timeout", "2000")), func(t *testing.T, l *lab.Lab) {
		w := watchByName(t, l, watch.Options{}, "node-1")
		w.reports("milestone slots-served")
		w.send("node-1", "CONFIG", "SET", "cluster-allow-replica-migration", "no")
		w.send("node-2", "CLUSTER", "BUMPEPOCH")
		w.send("node-2", "CLUSTER", "DELSLOTSRANGE", 0, 5460)
		w.send("node-2", "CLUSTER", "ADDSLOTSRANGE", 0, 5460)
		w.tellsOfOutages()
		w.do("kill node-1").tellsOfOutages()
	})
}

func TestMasterCutOffFromItsCluster(t *testing.T) {
	testset.All.Only(t)
	inproc.Simulate(t, lab.Cluster(3, 0, lab.Set("cluster-node-timeout", "2000")), func(t *testing.T, l *lab.Lab) {
		w := watchByName(t, l, watch.Options{}, "node-1")
		w.reports("milestone slots-served")
		w.must(errors.Join(l.Cut("node-1", "node-2"), l.Cut("node-1", "node-3")))
		w.tellsOfOutages("(slots 0-5460) can't be reached by its peers")
		w.must(l.Heal())
		w.tellsOfOutages("refuted")
	})
}

func TestDeadNodeRefutesNothing(t *testing.T) {
	inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
		w := startWatching(t, l, asProcesses(l))
		defer w.Close()
		w.reports("milestone in-sync")
		w.do("pause node-1").reports("problem suspended")
		if got := w.do("kill node-1").changesIn(5*time.Second, "solved"); len(got) > 0 {
			t.Errorf("solved = %+v, want nothing", got)
		}
	})
}
