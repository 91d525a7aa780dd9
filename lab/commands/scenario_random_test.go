package commands_test

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/commands"
	"redislab/lab/inproc"
	"redislab/lab/internal/nodes/adminconn"
	"redislab/lab/verdict"
	"redislab/lab/view"
	"redislab/node/redis/event"
	"redislab/node/testkit/testset"
)

var (
	scenarioCount = flag.Int("scenarios", testset.Count(6, testset.SampleSize(18, 36)),
		"how many scenarios TestRandomScenarios plays")
	firstScenario = flag.Int("first-scenario", 1, "the seed of the first")
)

// randomScenario returns faults of all kinds on some topology. The lab may refuse a line, such as a kill of a dead node.
func randomScenario(t *testing.T, seed int) lab.Scenario {
	r := rand.New(rand.NewPCG(uint64(seed), 0))
	pick := func(choices ...string) string { return choices[r.IntN(len(choices))] }
	const sentinels, cluster = " down-after-milliseconds=1500 failover-timeout=4000", " cluster-node-timeout=1500"
	name, more, _ := strings.Cut([]string{
		pick("single", "one-to-one", "tree:1,1", "single\nnode other master"),
		"sentinel" + sentinels,
		"sentinel" + sentinels + pick(" endpoint=master", " endpoint=any-master"),
		"sentinel:3,1" + sentinels + "\nnode b1 master\nnode b2 replica-of=b1\nnode bs watches=b:b1",
		"cluster" + cluster,
		"cluster cluster-require-full-coverage=no" + cluster + "\nnode new slots=none",
	}[seed%6], "\n")
	for _, setting := range []string{
		"appendonly=yes", "zones=3", "names=yes", "dataset=100mb", "bandwidth=100mb", pick("ips=own", "ips=changing"),
		"orchestrator=yes" + pick("", " disk=lost", " liveness=3s", " readiness=synced"),
	} {
		if r.IntN(3) == 0 && (setting != "zones=3" || seed%6 != 0) {
			name += " " + setting
		}
	}
	topology, err := lab.ParseTopology(name + "\n" + more)
	if err != nil {
		t.Fatal(err)
	}
	faults := []string{ // each with its repair
		"kill A;restart A", "kill A;restart A", "stop A;restart A", "pause A;resume A", "kill A;wipe A;restart A", "restart A",
		"isolate A;heal", "cut A B;heal", "cut client A;heal", "delay A * 300ms;heal", "delay client A 200ms;heal", "drop A B 0.3;heal",
		"bandwidth A B 10kb;heal", "fill-disk A;repair A", "slow-disk A 200ms;repair A", "fill-memory A;repair A", "lose-reply A",
		"new-ip A", "kill B;take-ip A B;restart B", "dataset A 300mb;restart A", "power-off A;power-on A",
		"power-off A torn;check-aof A --fix;power-on A", "load reads 10", "load messages 10",
	}
	for _, only := range [][]string{
		{"names=", "dns A stale;new-ip A;dns A ok", "dns A missing;dns A ok", "dns * slow 3s;dns * ok", "stop A;dns A missing;dns A slow 5s"},
		{"zones=", "kill zone-a;restart zone-a", "isolate zone-b;heal", "power-off zone-a;power-on zone-a"},
		{"orchestrator=", "rollout", "rollout *", "kill A;kill A"},
		{"endpoint=", "cut client endpoint;heal", "endpoint master delay=1s connections=keep"},
		{"sentinel", "@sentinel-1 SENTINEL FAILOVER mymaster", "kill node-1", "isolate node-1;heal"},
		{"cluster", "@A CLUSTER FAILOVER", "reshard 20 node-1 node-2", "reshard 20 node-3 node-1 over 1s"},
		{"coverage", "reshard 20 node-1 new;kill new;restart new", "reshard 20 node-2 new;pause new;resume new", "reshard 20 node-3 new"},
	} {
		if strings.Contains(name, only[0]) {
			faults = slices.Concat(faults, only[1:], only[1:])
		}
	}
	s := lab.Scenario{Name: strings.TrimSpace(name + "\n" + more), End: 22 * time.Second}
	for range 1 + r.IntN(4) {
		order, at := r.Perm(len(topology.Nodes)), time.Duration(20+r.IntN(60))*100*time.Millisecond
		a, b := topology.Nodes[order[0]].ID, topology.Nodes[order[len(order)-1]].ID
		for line := range strings.SplitSeq(pick(faults...), ";") {
			typed := commands.TypedLine{At: at, Line: strings.NewReplacer(" A", " "+a, "@A", "@"+a, " B", " "+b).Replace(line)}
			if rest, ok := strings.CutPrefix(typed.Line, "@"); ok {
				typed.Node, typed.Line, _ = strings.Cut(rest, " ")
			} else if _, err := commands.Parse(typed.Line); err != nil && a != b {
				t.Fatal(err)
			}
			s.Lines, at = append(s.Lines, typed), at+time.Duration(r.IntN(40))*100*time.Millisecond
			if r.IntN(6) == 0 {
				break
			}
		}
	}
	slices.SortStableFunc(s.Lines, func(a, b commands.TypedLine) int { return cmp.Compare(a.At, b.At) })
	return s
}

// playAllLines plays a scenario beside a load, and goes on after lines that the lab refuses.
func playAllLines(t *testing.T, l *lab.Lab, s lab.Scenario) {
	if err := l.Load(view.LoadWrites, commands.ScenarioWritesPerSecond); err != nil {
		t.Fatal(err)
	}
	for _, line := range s.Lines {
		if err := (lab.Scenario{Lines: []commands.TypedLine{line}}).Play(t.Context(), l); err != nil {
			t.Log(err)
		}
	}
	if err := (lab.Scenario{End: max(s.End, l.Scenario().End+commands.ScenarioSettleTime)}).Play(t.Context(), l); err != nil {
		t.Fatal(err)
	}
}

const probeInterval = 50*time.Millisecond + 3*time.Microsecond

// masterProbe writes to every data node directly. It shares neither routing nor bookkeeping with the lab's load: a master is whichever
// node accepts a write.
type masterProbe struct {
	lab   *lab.Lab
	began time.Time
	mu    sync.Mutex
	acks  map[string][]probeAck // by key, in order
}

type probeAck struct {
	node, value string
	at          time.Time
	hasMoved    bool // to an address that clients may not know
}

func startMasterProbe(t *testing.T, l *lab.Lab) *masterProbe {
	p := &masterProbe{lab: l, began: time.Now(), acks: map[string][]probeAck{}}
	var clusterKeys []string
	for _, n := range l.Nodes() {
		for _, r := range n.Spec().Slots { // a reshard takes the lowest 20
			clusterKeys = append(clusterKeys, view.KeyIn(r.First), view.KeyIn(r.First+20), view.KeyIn(r.Last))
		}
	}
	for i, n := range l.Nodes() {
		root, keys := n, clusterKeys
		for root.Spec().Follows != "" {
			root = l.MustNode(root.Spec().Follows)
		}
		if keys == nil {
			keys = []string{root.ID()}
		}
		if !n.Spec().Sentinel {
			go p.write(t.Context(), n, keys, probeInterval+time.Duration(i))
		}
	}
	return p
}

func (p *masterProbe) write(ctx context.Context, n *lab.Node, keys []string, interval time.Duration) {
	conn := adminconn.New(func(ctx context.Context) (net.Conn, error) {
		ctx, cancel := context.WithTimeout(ctx, 450*time.Millisecond)
		defer cancel()
		return p.lab.Parts().Clients.Dial(ctx, lab.ClientEnd, n.Addr())
	}, "")
	defer conn.Close()
	home, wasSilent := n.Addr(), false
	for i := 0; p.lab.Clock().Sleep(ctx, interval) == nil; i++ {
		value := fmt.Sprint(n.ID(), "/", i)
		var commands [][]string
		for _, key := range keys {
			commands = append(commands, []string{"RPUSH", key, value})
		}
		one, cancel := context.WithTimeout(ctx, time.Minute)
		replies, _ := conn.Do(one, commands...)
		cancel()
		p.mu.Lock()
		for k, r := range replies {
			if r.Err() == nil {
				p.acks[keys[k]] = append(p.acks[keys[k]], probeAck{n.ID(), value, time.Now(), n.Addr() != home})
			} else if code, _, _ := strings.Cut(r.Err().Error(), " "); code == "ASK" || code == "MISCONF" && wasSilent {
				// The key is served elsewhere, or a node that has returned to a full disk has just taken its one write.
				p.acks[keys[k]] = append(p.acks[keys[k]], probeAck{node: n.ID(), at: time.Now()})
			}
		}
		p.mu.Unlock()
		wasSilent = replies == nil
	}
}

// probeFindings are what a masterProbe has seen.
type probeFindings struct {
	outage      time.Duration // the longest time in which no node took some key
	hadRivals   bool          // two nodes took one key at the same time
	lostAnyhow  int           // writes that the last master of their key lacks
	lostForSure int           // the most of those for one key that came before any rival
}

func (p *masterProbe) findings(ctx context.Context) (f probeFindings) {
	p.mu.Lock()
	all, now := maps.Clone(p.acks), time.Now()
	p.mu.Unlock()
	for key, acks := range all {
		last, undisputed := p.began, len(acks)
		for i, a := range acks {
			f.outage, last = max(f.outage, a.at.Sub(last)), a.at
			if i > 1 && a.node == acks[i-2].node && a.node != acks[i-1].node {
				f.hadRivals, undisputed = true, min(undisputed, i-2)
			}
		}
		f.outage = max(f.outage, now.Sub(last))
		holders := map[string]int{}
		masters := 0
		for _, n := range p.lab.Nodes() {
			if n.State() != view.StateUp || n.Spec().Sentinel {
				continue
			}
			replies, err := n.Part().Probe(ctx, []string{"ROLE"}, []string{"LRANGE", key, "0", "-1"})
			if err != nil || replies[1].Err() != nil || replies[0].Items[0].Text != "master" {
				continue
			}
			if n.Spec().Cluster || n.ID()[0] == key[0] { // the groups' names begin differently
				masters++
				for _, value := range replies[1].Strings() {
					holders[value]++
				}
			}
		}
		sure := 0
		for i, a := range acks {
			if a.value == "" {
				continue
			}
			if holders[a.value] < max(1, masters) {
				f.lostAnyhow++
			}
			if holders[a.value] == 0 && i < undisputed && !a.hasMoved {
				sure++
			}
		}
		f.lostForSure = max(f.lostForSure, sure)
	}
	return f
}

// detourPattern matches what keeps a client from a master that the probe reaches directly.
var detourPattern = regexp.MustCompile(`endpoint|dns|-ip|ips=changing|disk=lost|client|zone-|sentinel-| bs\n|rollout \*`)

// A hang or a leaked goroutine fails the bubble. For a long run: go test ./lab/commands -run TestRandomScenarios -scenarios 2000 -timeout 0 -v
func TestRandomScenarios(t *testing.T) {
	openFiles := func() int {
		all, _ := os.ReadDir("/proc/self/fd") // none on other systems
		return len(all)
	}
	tmp, before, tally := t.TempDir(), openFiles(), map[string]int{}
	t.Setenv("TMPDIR", tmp)
	for seed := *firstScenario; seed < *firstScenario+*scenarioCount; seed++ {
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			s := randomScenario(t, seed)
			t.Log(s)
			topology, _ := s.Topology()
			inproc.Repeat(t, uint64(seed), func(t *testing.T, b *inproc.Backend) {
				l, err := lab.Start(t.Context(), topology, b)
				if err != nil {
					t.Fatal(err)
				}
				defer l.Close()
				if err := l.WaitReady(t.Context()); err != nil {
					t.Fatal(err)
				}
				l.Parts().Commands.RestartTimeline()
				p := startMasterProbe(t, l)
				playAllLines(t, l, s)
				compareWithProbe(t, l, p, s, tally)
			})
		})
	}
	if left, _ := os.ReadDir(tmp); len(left) > 0 || openFiles() > before+4 {
		t.Errorf("left behind: folders %v, and %d open files after %d", left, openFiles(), before)
	}
	t.Log(tally)
}

func compareWithProbe(t *testing.T, l *lab.Lab, p *masterProbe, s lab.Scenario, tally map[string]int) {
	const (
		resolution  = 250 * time.Millisecond // of the two writers together
		clientDelay = 4 * time.Second        // in which a client times out and finds the new master
	)
	judge := func(line ...any) commands.Verdict {
		return l.Parts().Commands.Judge(t.Context(), commands.Expectation{Line: fmt.Sprint(line...)}, l.CountWrites)
	}
	f := p.findings(t.Context())
	if f.outage > resolution {
		tally["outages"]++
		if v := judge("expect outage under ", f.outage-resolution); v.OK {
			t.Errorf("%s passes (%s), but no master took writes for %s", v.Line, v.Seen, f.outage)
		}
	}
	switch v := judge("expect outage under ", f.outage+clientDelay); {
	case v.Outcome != verdict.Failed:
	case f.hadRivals || detourPattern.MatchString(s.String()):
		tally["outages that only the client had"]++
	default:
		t.Errorf("%s fails (%s), but masters took no writes for only %s", v.Line, v.Seen, f.outage)
	}
	v := judge("expect no lost writes")
	tally["no lost writes: "+v.Outcome.String()]++
	if v.OK && f.lostForSure > int(resolution/probeInterval) || v.Outcome == verdict.Failed && f.lostAnyhow == 0 {
		t.Errorf("%s: %s (%s), but the probe saw %+v", v.Line, v.Outcome, v.Seen, f)
	}
	for _, e := range l.Events() {
		if e.Kind == event.Crashed && e.Fields["wanted"] != "true" {
			t.Error(e.Text)
		}
	}
}
