package watch_test

import (
	"fmt"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/watch"
)

// tellsOfWipes expects these wipeLines in the next seconds.
func (w *watched) tellsOfWipes(want string) {
	w.t.Helper()
	changes := w.changesIn(12*time.Second, "problem", "question", "solved")
	if got := wipeLines(changes); got != want {
		w.t.Fatalf("lines about wipes = %q, want %q; all: %+v", got, want, changes)
	}
}

func (w *watched) restartEmpty() *watched {
	return w.do("kill node-1").do("wipe node-1").do("restart node-1")
}

func TestWipesOfAReplicatedGroup(t *testing.T) {
	testset.All.Only(t)
	for name, story := range map[string]func(*watched){
		"a restart that keeps only new writes": func(w *watched) {
			w.restartEmpty().write("new", 2*storedKeys)
			w.tellsOfWipes(wiped)
			w.do("node-1 save").do("kill node-1").tellsOfWipes(noWipe)
			w.checkCopyFirst(true)
			w.do("restart node-1").tellsOfWipes(noWipe)
			w.restartEmpty().tellsOfWipes(wiped)
		},
		"dismissal lasts for one wipe": func(w *watched) {
			w.restartEmpty().tellsOfWipes(wiped)
			w.Dismiss()
			w.store()
			w.tellsOfWipes("solved dismissed")
			w.restartEmpty().tellsOfWipes(wiped)
		},
		"the snapshot is loaded after all": func(w *watched) {
			w.do("node-1 save").do("kill node-1").addToFile("node-1", "dbfilename other.rdb").do("restart node-1")
			w.reports("problem empty-restart: .* used to save to .*dump.rdb")
			w.tellsOfWipes(noWipe)
			w.do("kill node-1").addToFile("node-1", "dbfilename dump.rdb").do("restart node-1")
			w.tellsOfWipes("solved refuted")
		},
		"a replica that kept the keys takes over": func(w *watched) {
			w.do("cut node-1 node-2").restartEmpty().tellsOfWipes(wiped)
			w.checkCopyFirst(true)
			w.do("node-2 replicaof no one").tellsOfWipes("solved refuted")
		},
		"the successor copies the empty master": func(w *watched) {
			w.do("kill node-1").do("node-2 replicaof no one").do("wipe node-1").do("restart node-1")
			w.tellsOfWipes(noWipe)
			w.do(fmt.Sprint("node-2 replicaof 127.0.0.1 ", w.lab.MustNode("node-1").Port()))
			w.reports("problem empty-restart")
		},
		"only the replica has shown the keys": func(w *watched) {
			w.do("node-1 flushall").tellsOfWipes(noWipe)
			w.store()
			w.do("wait 10ms").do("kill node-1").tellsOfWipes(noWipe)
			w.do("wipe node-1").do("restart node-1").tellsOfWipes(wiped)
		},
		"the keys come and go between two polls": func(w *watched) {
			w.do("node-1 flushall").tellsOfWipes(noWipe)
			w.store()
			w.do("wait 10ms").restartEmpty().reports("(problem|question) .* -> Copy the data files")
		},
		"the keys have expired earlier": func(w *watched) {
			w.write("order", storedKeys, "EX", 1)
			w.tellsOfWipes(noWipe)
			w.restartEmpty().tellsOfWipes(noWipe)
		},
		"a replica restarts": func(w *watched) {
			w.do("kill node-2").do("wipe node-2").do("restart node-2").tellsOfWipes(noWipe)
		},
	} {
		t.Run(name, func(t *testing.T) {
			inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
				w := watchInSomeWay(t, l, 0)
				w.store()
				w.tellsOfWipes(noWipe)
				story(w)
			})
		})
	}
}

func TestWatchBeginsWhileTheMasterIsDown(t *testing.T) {
	inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
		unwatched := &watched{t: t, lab: l}
		unwatched.store()
		unwatched.do("wait 2s").do("kill node-1").do("wipe node-1")
		w := watchByName(t, l, watch.Options{}, "node-2")
		w.tellsOfWipes(noWipe)
		w.do("restart node-1").tellsOfWipes(wiped)
	})
}

func TestReplacedMasterMayReturnEmpty(t *testing.T) {
	testset.All.Only(t)
	for _, topology := range []lab.Topology{
		lab.Sentinel(3, 2, lab.Set("down-after-milliseconds", "2000"), lab.Set("failover-timeout", "5000")),
		lab.Cluster(3, 1, lab.Set("cluster-node-timeout", "2000")),
	} {
		inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
			w := watchInSomeWay(t, l, 0)
			w.store()
			w.tellsOfWipes(noWipe)
			w.do("kill node-1").reports("milestone failover")
			w.do("wipe node-1").do("restart node-1").tellsOfWipes(noWipe)
			w.tellsOfWipes(noWipe)
			if w.explainsWipe(true) || w.explainsWipe(false) {
				t.Error("explain suspects a wipe")
			}
		})
	}
}
