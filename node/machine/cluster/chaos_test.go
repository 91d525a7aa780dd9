package cluster_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/node/machine/cluster"
	"redislab/node/machine/sim"
	"redislab/node/redis/version"
	"redislab/node/testkit/recording"
	"redislab/node/testkit/testset"
)

// TestChaos does seeded random harm to a cluster, repairs everything, and checks that the cluster recovers: each slot has one owner, all
// nodes agree, no two masters have the same epoch, nobody voted twice in an epoch, and no epoch had two elected masters, unless one took
// over by force. Nodes also die in the middle of their work, between two outputs.
func TestChaos(t *testing.T) { playChaos(t, 100, version.Redis70) }

// TestChaosOfLaterVersions also checks that the shards keep their IDs.
func TestChaosOfLaterVersions(t *testing.T) {
	t.Run("all", func(t *testing.T) { playChaos(t, 20, version.All) })
	t.Run("valkey-8.0", func(t *testing.T) { playChaos(t, 10, version.Valkey80) })
	t.Run("valkey-9.1", func(t *testing.T) { playChaos(t, 10, version.Valkey91) })
	t.Run("mixed with the newest", func(t *testing.T) {
		playChaos(t, 7, version.Valkey91, version.All, version.Redis88, version.Valkey91, version.Valkey80)
	})
	t.Run("mixed", func(t *testing.T) { playChaos(t, 10, version.All, version.Redis70, version.Redis74, version.Valkey80) })
}

func playChaos(t *testing.T, seeds int, speaks ...version.Version) {
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // many small objects, none of which lives long
	if !testset.Full() {
		seeds = max(2, seeds*3/20)
	}
	if *seedCount > 0 {
		seeds = *seedCount
	}
	for seed := *firstSeed; seed < *firstSeed+seeds; seed++ {
		c := newChaos(uint64(seed), speaks...)
		if err := c.run(); err != nil {
			t.Fatalf("seed %d: %v\n%s", seed, err, c.logTail(60))
		}
	}
}

// TestChaosIsDeterministic runs some seeds twice. The logs must be equal, so that a failure can be repeated.
func TestChaosIsDeterministic(t *testing.T) {
	for seed, v := range []version.Version{version.Redis70, version.All, version.Valkey80} {
		logs := [2]string{}
		for i := range logs {
			c := newChaos(uint64(seed), v)
			if err := c.run(); err != nil {
				t.Fatal(err)
			}
			logs[i] = c.LogText()
		}
		if logs[0] != logs[1] || len(logs[0]) < 1000 {
			t.Errorf("seed %d: %s", seed, recording.FirstDifference(logs[0], logs[1]))
		}
	}
}

// chaosRun is a cluster under attack.
type chaosRun struct {
	*world
	rand             *rand.Rand
	votes            map[string]string // who voted when → for whom
	winnerByEpoch    map[string]string // epoch → who was elected
	epochs           map[string]uint64 // each node's current epoch, as it was saved
	crashProbability float64           // how often a node dies at an event
	violations       []string
	shards           map[string]bool // the IDs of the shards at the start; nil if some node doesn't know them

	takenOver bool // a replica took slots without a vote: from then on, a minority may have a majority of the masters
}

func newChaos(seed uint64, speaks ...version.Version) *chaosRun {
	r := rand.New(rand.NewPCG(seed, 99))
	o := options(time.Duration(800+r.IntN(3000)) * time.Millisecond)
	masters := 3 + r.IntN(3)
	c := &chaosRun{rand: r, votes: map[string]string{}, winnerByEpoch: map[string]string{}, epochs: map[string]uint64{}}
	c.world = newWorld(seed, masters, masters*(2+r.IntN(2)), o, speaks...)
	c.onEvent = c.checkEvent
	for _, d := range c.disks {
		d.OnSave = c.checkSavedEpochs
	}
	c.Run(4 * time.Second)
	if !slices.Contains(speaks, version.Redis70) {
		c.shards = map[string]bool{}
		for _, n := range c.node(0).Machine().View().Nodes {
			c.shards[n.Shard] = true
		}
	}
	c.crashProbability = 0.02
	return c
}

// checkEvent checks an event of a node, which may die after it.
func (c *chaosRun) checkEvent(h *sim.Host, e cluster.Event) {
	switch text := formatEvent(e); {
	case strings.HasPrefix(text, "vote "):
		epoch := h.Name + " in epoch " + e.Fields[3]
		if before, twice := c.votes[epoch]; twice {
			c.violations = append(c.violations, fmt.Sprintf("%s voted twice: for %s and %s", epoch, before, e.Fields[1]))
		}
		c.votes[epoch] = e.Fields[1]
	case strings.HasPrefix(text, "manual state=takeover"):
		c.takenOver = true
	case strings.HasPrefix(text, "epoch ") && e.Fields[3] == "elected" && !c.takenOver:
		if before := c.winnerByEpoch[e.Fields[1]]; before != "" {
			c.violations = append(c.violations, fmt.Sprintf("epoch %s elected %s and %s", e.Fields[1], before, h.Name))
		}
		c.winnerByEpoch[e.Fields[1]] = h.Name
	}
	if c.rand.Float64() < c.crashProbability {
		h.Logf("dies")
		h.Crash()
		c.After(time.Duration(c.rand.IntN(5000))*time.Millisecond, h.Start)
	}
}

// checkSavedEpochs checks that no epoch goes back, not even over a restart.
func (c *chaosRun) checkSavedEpochs(h *sim.Host, text []byte) {
	s, err := cluster.Load(text)
	if err != nil {
		c.violations = append(c.violations, fmt.Sprintf("%s saved what it cannot load: %v", h.Name, err))
	}
	for what, n := range map[string]uint64{"current epoch": s.CurrentEpoch, "vote": s.LastVoteEpoch} {
		if what = h.Name + "'s " + what; n < c.epochs[what] {
			c.violations = append(c.violations, fmt.Sprintf("%s went back from %d to %d", what, c.epochs[what], n))
		}
		c.epochs[h.Name+"'s "+what] = n
	}
}

// run does harm, repairs everything, and waits until the nodes agree.
func (c *chaosRun) run() error {
	for range 6 + c.rand.IntN(8) {
		c.injectFault()
		c.Run(time.Duration(300+c.rand.IntN(7000)) * time.Millisecond)
	}
	c.Logf("", "healed")
	c.crashProbability = 0
	c.Heal()
	for _, h := range c.hosts {
		h.Resume()
		h.Start()
	}
	const limit = 3 * time.Minute
	deadline := c.Elapsed() + limit
	for c.Run(time.Second); c.remainingDisagreement() != ""; c.Run(2 * time.Second) {
		if c.Elapsed() > deadline {
			return fmt.Errorf("after %v: %s\n%s", limit, c.names.Replace(c.remainingDisagreement()), c.names.Replace((&scriptRun{c.world}).describeState()))
		}
	}
	if len(c.violations) > 0 {
		return fmt.Errorf("%s", c.names.Replace(strings.Join(c.violations, "; ")))
	}
	return nil
}

// injectFault does one harmful thing, or undoes some.
func (c *chaosRun) injectFault() {
	a, b := c.hosts[c.rand.IntN(len(c.hosts))], c.hosts[c.rand.IntN(len(c.hosts))]
	master := c.pickMaster()
	kinds := []struct {
		name string
		do   func()
	}{
		{"crash " + a.Name, a.Crash},
		{"crash " + master.Name, master.Crash},
		{"crash " + master.Name, master.Crash},
		{"pause " + master.Name, master.Pause},
		{"isolate " + master.Name, func() { c.Isolate(master.Addr) }},
		{"pause " + a.Name, a.Pause},
		{"cut " + a.Name + " " + b.Name, func() { c.Cut(a.Addr, b.Addr) }},
		{"cut one way " + a.Name + " " + b.Name, func() { c.CutOneWay(a.Addr, b.Addr) }},
		{"split", c.partition},
		{"delay " + a.Name + " " + b.Name, func() { c.Delay(a.Addr, b.Addr, time.Duration(c.rand.IntN(2000))*time.Millisecond) }},
		{"the clock of " + a.Name + " jumps", func() { c.disks[c.index(a)].ClockSkew += time.Duration(c.rand.IntN(20000)-10000) * time.Millisecond }},
		{"failover by " + a.Name, func() { c.failover(a) }},
		{"failover by " + b.Name, func() { c.failover(b) }},
		{"takeovers on both sides of a split", func() { c.partition(); c.forceTakeovers() }},
		{"heal", c.Heal},
		{"resume all", c.forAllHosts((*sim.Host).Resume)},
		{"restart all", c.forAllHosts((*sim.Host).Start)},
	}
	k := kinds[c.rand.IntN(len(kinds))]
	c.Logf("", "%s", k.name)
	k.do()
}

func (c *chaosRun) forAllHosts(f func(*sim.Host)) func() {
	return func() {
		for _, h := range c.hosts {
			f(h)
		}
	}
}

func (c *chaosRun) index(h *sim.Host) int {
	for i := range c.hosts {
		if c.hosts[i] == h {
			return i
		}
	}
	return -1
}

// pickMaster returns a node that considers itself a master with slots or, if there is none, any node.
func (c *chaosRun) pickMaster() *sim.Host {
	for _, i := range c.rand.Perm(len(c.hosts)) {
		if n := c.node(i); n != nil && !c.hosts[i].Paused() && strings.Contains(string(c.disks[i].NodesConf), "myself,master") {
			return c.hosts[i]
		}
	}
	return c.hosts[0]
}

// partition cuts the network in two.
func (c *chaosRun) partition() {
	var sides [2][]string
	for _, h := range c.hosts {
		i := c.rand.IntN(2)
		sides[i] = append(sides[i], h.Addr)
	}
	for _, a := range sides[0] {
		for _, b := range sides[1] {
			c.Cut(a, b)
		}
	}
}

// forceTakeovers makes several replicas take over without a vote, each with a new epoch.
func (c *chaosRun) forceTakeovers() {
	for i, h := range c.hosts {
		if n := c.node(i); n != nil && !h.Paused() && c.rand.IntN(3) == 0 {
			n.Command("FAILOVER", "TAKEOVER")
		}
	}
}

func (c *chaosRun) failover(h *sim.Host) {
	if n, up := h.Process().(*sim.Cluster); up && !h.Paused() {
		n.Command([][]string{{"FAILOVER"}, {"FAILOVER"}, {"FAILOVER", "FORCE"}, {"FAILOVER", "TAKEOVER"}}[c.rand.IntN(4)]...)
	}
}

// remainingDisagreement returns what is still wrong, or "" when all nodes have the same valid view.
func (c *chaosRun) remainingDisagreement() string {
	first := ""
	for i, h := range c.hosts {
		n := c.node(i)
		if n == nil || h.Paused() {
			return h.Name + " is not there"
		}
		view := n.Machine().View()
		if !view.Up {
			return h.Name + " is not up"
		}
		config, problem := configOf(view, c.shards)
		if problem != "" {
			return h.Name + ": " + problem
		}
		if first == "" {
			first = config
		} else if config != first {
			return fmt.Sprintf("%s believes\n%s\n7001 believes\n%s", h.Name, config, first)
		}
		if addr, up := n.MasterStatus(); addr != "" && !up {
			return h.Name + " is not in sync"
		}
	}
	return ""
}

// configOf returns a node's view in an order that is the same for all nodes. Unless shards is nil, each master with slots must be alone in one of them.
func configOf(v cluster.View, shards map[string]bool) (text, problem string) {
	covered := 0
	epochs, free := map[uint64]string{}, maps.Clone(shards)
	lines := make([]string, len(v.Nodes))
	for _, n := range v.Nodes {
		var i int
		if _, err := fmt.Sscanf(n.ID[:4], "%d", &i); err != nil || i-7001 >= len(lines) {
			return "", "knows " + n.ID
		}
		lines[i-7001] = fmt.Sprintf("%s follows %s, epoch %d, %s", n.ID, n.Master, n.ConfigEpoch, n.Slots.String())
		covered += n.SlotCount
		if shards != nil && n.SlotCount > 0 {
			if !free[n.Shard] {
				return "", n.ID + " is in a new shard, or in another master's"
			}
			free[n.Shard] = false
			lines[i-7001] += ", shard " + n.Shard
		}
		if n.Master == "" && n.SlotCount > 0 {
			if other := epochs[n.ConfigEpoch]; other != "" {
				return "", fmt.Sprintf("%s and %s both have epoch %d", n.ID, other, n.ConfigEpoch)
			}
			epochs[n.ConfigEpoch] = n.ID
		}
		if strings.Contains(strings.Join(n.Flags, ","), "fail") {
			return "", n.ID + " has failed"
		}
	}
	if covered != 16384 {
		return "", fmt.Sprintf("%d slots have an owner", covered)
	}
	return strings.Join(lines, "\n"), ""
}

// logTail returns the last lines of the log.
func (c *chaosRun) logTail(n int) string {
	lines := strings.Split(strings.TrimSpace(c.names.Replace(c.LogText())), "\n")
	return strings.Join(lines[max(0, len(lines)-n):], "\n")
}
