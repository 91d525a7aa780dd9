package watch_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/base/textfile"
	"redislab/lab/evidence"
	"redislab/lab/inproc"
	"redislab/lab/view"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/watch"
)

// maxDelay is how long watch may lag behind the truth.
const maxDelay = 5 * time.Second

func TestOutagesUnderRandomFaults(t *testing.T) {
	testset.All.Only(t)
	topologies := map[string]lab.Topology{
		"single":      lab.Single(),
		"one-to-one":  lab.OneToOne(),
		"one-to-many": lab.OneToMany(2),
		"sentinel":    lab.Sentinel(3, 2, lab.Set("down-after-milliseconds", "3000"), lab.Set("failover-timeout", "5000")),
		"cluster":     lab.Cluster(3, 1, lab.Set("cluster-node-timeout", "2000")),
	}
	seeds, rounds := 1, 3
	if testset.Full() {
		seeds, rounds = testset.SampleSize(2, 12), testset.SampleSize(3, 7)
	}
	for name, topology := range topologies {
		for seed := range seeds {
			t.Run(fmt.Sprint(name, "/", seed), func(t *testing.T) {
				if name == "cluster" || name == "sentinel" {
					testset.All.Only(t)
				}
				inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
					w := watchInSomeWay(t, l, seed)
					w.changesIn(4 * time.Second)
					o := newOracle(w)
					random := rand.New(rand.NewPCG(uint64(seed), uint64(len(name))))
					for range rounds {
						w.strike(random)
						o.compareFor(time.Duration(1+random.IntN(16)) * time.Second)
					}
					o.compareFor(maxDelay)
					hasLog := func(n watch.Node) bool { return len(n.Log) > 0 }
					if got, want := slices.ContainsFunc(w.shot.Groups[0].Nodes, hasLog), seed%2 == 0; got != want {
						t.Errorf("has read logs = %t, want %t", got, want)
					}
				})
			})
		}
	}
}

// watchInSomeWay watches processes with log files for an even seed, and otherwise containers or one address.
func watchInSomeWay(t *testing.T, l *lab.Lab, seed int) *watched {
	o := withLogFiles(l)
	switch seed % 4 {
	case 1:
		return watchByName(t, l, watch.Options{OmitsLessons: true}, "node-1")
	case 3:
		o = asContainers(l, func(c *watch.Container) { c.Password = "" })
	}
	w := startWatching(t, l, o)
	t.Cleanup(w.Close)
	return w
}

// withLogFiles is asProcesses with the process IDs that the nodes write in their logs, so that watch reads those.
func withLogFiles(l *lab.Lab) watch.Options {
	o := asProcesses(l)
	scan := o.Scan
	o.Scan = func() (watch.Scan, error) {
		s, err := scan()
		for i := range s.Servers {
			p := &s.Servers[i]
			p.Output = l.Nodes()[p.PID-100].Part().LogFile()
			pid, _, _ := strings.Cut(strings.Join(textfile.Tail(p.Output, 1), ""), ":")
			p.PID, _ = strconv.Atoi(pid) // the test checks that watch has read logs
		}
		return s, err
	}
	return o
}

// strike kills, freezes, restarts or resumes any subset of the nodes.
func (w *watched) strike(random *rand.Rand) {
	share := []float64{0.2, 0.3, 0.5, 1}[random.IntN(4)]
	for _, n := range w.lab.Nodes() {
		verbs, chance := []string{"restart"}, max(share, 0.6)
		switch n.State() {
		case view.StateUp:
			verbs, chance = []string{"kill", "kill", "pause", "pause", "restart"}, share
		case view.StatePaused:
			verbs = []string{"resume", "resume", "kill"}
		}
		if random.Float64() < chance {
			line := verbs[random.IntN(len(verbs))] + " " + n.ID()
			w.t.Log(time.Now().Format(time.TimeOnly), line, n.Addr())
			w.do(line)
		}
	}
}

// oracle knows from the lab which processes run, and asks those for their roles. It uses nothing of the Watcher's.
type oracle struct {
	*watched
	shards []*trueShard
	told   map[int]bool // the outages that the lines of JSON leave open
}

type trueShard struct {
	nodes    []*lab.Node
	roles    map[*lab.Node]view.Role
	latest   *lab.Node // the master that was promoted last
	state    shardState
	steadyAt time.Time // from which watch must agree with that state
}

type shardState int

const (
	served shardState = iota
	masterless
	disputed // only a replaced master runs, which its peers may or may not accept again
)

func newOracle(w *watched) *oracle {
	o := &oracle{watched: w, told: map[int]bool{}}
	byHistory := map[string]*trueShard{}
	for _, n := range w.lab.Nodes() {
		info, err := n.Info(w.t.Context(), "replication")
		w.must(err)
		id := info["master_replid"]
		if id == "" { // a sentinel
			continue
		}
		if byHistory[id] == nil {
			byHistory[id] = &trueShard{roles: map[*lab.Node]view.Role{}}
			o.shards = append(o.shards, byHistory[id])
		}
		byHistory[id].nodes = append(byHistory[id].nodes, n)
		o.probe(byHistory[id])
	}
	return o
}

func (o *oracle) probe(s *trueShard) {
	var masters []*lab.Node
	for _, n := range s.nodes {
		if n.State() != view.StateUp {
			continue
		}
		role, err := n.Role(o.t.Context())
		o.must(err)
		if role == view.Master {
			masters = append(masters, n)
			if s.roles[n] != view.Master {
				s.latest = n
			}
		}
		s.roles[n] = role
	}
	state := disputed
	if len(masters) == 0 {
		state = masterless
	} else if slices.Contains(masters, s.latest) {
		state = served
	}
	if state != s.state {
		s.state, s.steadyAt = state, time.Now().Add(maxDelay)
	}
}

// compareFor compares each snapshot with the truth for some time.
func (o *oracle) compareFor(d time.Duration) {
	for began := time.Now(); time.Since(began) < d; {
		o.shot = <-o.Snapshots()
		outages := o.checkedOutages()
		for _, s := range o.shards {
			o.probe(s)
			count := len(outages)
			outages = slices.DeleteFunc(outages, s.has)
			got, want := count-len(outages), 0
			if s.state == masterless {
				want = 1
			}
			if got != want && s.state != disputed && o.shot.At.After(s.steadyAt) {
				o.t.Fatalf("at %s, the shard of %s has %d outages, want %d",
					o.shot.At.Format(time.TimeOnly), s.latest.ID(), got, want)
			}
		}
		if len(outages) > 0 {
			o.t.Fatalf("outages = %+v, want none beyond the shards", outages)
		}
	}
}

func (s *trueShard) has(p watch.Problem) bool {
	return slices.ContainsFunc(s.nodes, func(n *lab.Node) bool {
		return p.Nodes[0] == n.Addr() || p.Nodes[0] == strings.Replace(n.ID(), "node", "redis", 1)+":6379"
	})
}

// checkedOutages returns the outages of the last snapshot. They must come first, and match the lines of JSON.
func (o *oracle) checkedOutages() (outages []watch.Problem) {
	for _, c := range o.reporter.Changes(o.shot) {
		o.t.Log(c.At.Format(time.TimeOnly), c.Type, c.Kind, c.Reason, c.Text)
		if c.Kind == "never-reached" && c.Type == "problem" {
			o.t.Errorf("got %q, want no such claim about a master that has worked", c.Text)
		}
		if c.Kind == "master-down" && c.Type == "problem" && c.Tense == evidence.Now {
			o.told[c.ID] = true
		} else if c.Type == "solved" {
			delete(o.told, c.ID)
		}
	}
	for _, g := range o.shot.Groups {
		for i, p := range g.Problems {
			if !p.IsOutage() {
				continue
			}
			outages = append(outages, p)
			if i > 0 && !g.Problems[i-1].IsOutage() {
				o.t.Fatalf("problems = %+v, want the outages first", g.Problems)
			}
		}
	}
	if len(o.told) != len(outages) {
		o.t.Fatalf("the JSON has the outages %v, want those of %+v", o.told, outages)
	}
	return outages
}
