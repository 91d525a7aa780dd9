package sentinel_test

import (
	"fmt"
	"math/rand/v2"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"redislab/node/machine/sentinel"
	"redislab/node/machine/sim"
	"redislab/node/redis/version"
	"redislab/node/testkit/recording"
	"redislab/node/testkit/testset"
)

// TestChaos does seeded random harm to sentinels and servers, repairs everything, and checks that they recover: there is one master, all
// agree on it, no epoch went back, nobody voted twice in an epoch, and no epoch had two elected leaders. Sentinels also die in the middle
// of their work, between two events, and soon start again.
func TestChaos(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // many small objects, none of which lives long
	seeds := 200
	if !testset.Full() {
		seeds = 20
	}
	for seed := range seeds {
		c := newChaos(uint64(seed))
		if err := c.run(); err != nil {
			t.Errorf("seed %d: %v\n%s", seed, err, c.logTail(60))
		}
	}
}

// TestChaosIsDeterministic runs some seeds twice. The logs must be equal, so that a failure can be repeated.
func TestChaosIsDeterministic(t *testing.T) {
	for seed := range uint64(5) {
		logs := [2]string{}
		for i := range logs {
			c := newChaos(seed)
			if err := c.run(); err != nil {
				t.Fatal(err)
			}
			logs[i] = c.w.LogText()
		}
		if logs[0] != logs[1] || len(logs[0]) < 1000 {
			t.Errorf("seed %d: %s", seed, recording.FirstDifference(logs[0], logs[1]))
		}
	}
}

// TestChaosChecksDetectViolations tests the checks themselves: they must find forbidden votes and epochs.
func TestChaosChecksDetectViolations(t *testing.T) {
	c := newChaos(1)
	h := c.sentinels[0]
	c.checkSingleVote(h, sentinel.Event{Name: "+vote-for-leader", Master: "m1", Payload: "a 7"})
	c.checkSingleVote(h, sentinel.Event{Name: "+vote-for-leader", Master: "m1", Payload: "b 7"})
	c.checkSavedEpochs(h, sentinel.State{CurrentEpoch: 9, Masters: []sentinel.MasterState{{Name: "m1", ConfigEpoch: 5}}})
	c.checkSavedEpochs(h, sentinel.State{CurrentEpoch: 8, Masters: []sentinel.MasterState{{Name: "m1", ConfigEpoch: 4}}})
	if len(c.violations) != 3 {
		t.Errorf("found %q, want 3 violations", c.violations)
	}
	clear(c.epochs)
	if c.remainingDisagreement() != "" {
		t.Errorf("a sound cluster: %s; want no disagreement", c.remainingDisagreement())
	}
	c.servers[1].Crash()
	if c.remainingDisagreement() == "" {
		t.Error("a dead server is not noticed")
	}
}

// chaosRun is a world in which things go wrong.
type chaosRun struct {
	*deployment
	rand             *rand.Rand
	votes            map[string]string // who voted where and when → for whom
	leaderByEpoch    map[uint64]string
	crashProbability float64 // how often a sentinel dies at an event of a failover
	epochs           map[string]uint64
	violations       []string
}

func newChaos(seed uint64) *chaosRun {
	r := rand.New(rand.NewPCG(seed, 99))
	t := topology{seed: seed, speaks: []version.Version{version.All, version.Valkey91}[seed%2], sentinels: 3 + 2*r.IntN(2), replicas: 1 + r.IntN(3), masters: 1, quorum: 2, downAfter: 1000 + r.IntN(4000),
		failoverTimeout: 10000 + r.IntN(10000), parallelSyncs: 1 + r.IntN(2), syncTime: r.IntN(1500)}
	c := &chaosRun{deployment: newDeployment(t), rand: r, votes: map[string]string{}, leaderByEpoch: map[uint64]string{}, epochs: map[string]uint64{}}
	c.onEvent, c.onSave = c.checkEvent, c.checkSavedEpochs
	c.w.Run(8 * time.Second)
	c.crashProbability = 0.05
	return c
}

// checkEvent checks an event of a sentinel, which may die after it.
func (c *chaosRun) checkEvent(h *sim.Host, e sentinel.Event) {
	c.checkSingleVote(h, e)
	if e.Name == "+elected-leader" {
		c.checkOneLeader(h)
	}
	if e.Level != sentinel.Warning || e.Master == "" || c.rand.Float64() >= c.crashProbability {
		return
	}
	h.Logf("dies")
	h.Crash()
	c.w.After(time.Duration(c.rand.IntN(3000))*time.Millisecond, h.Start)
}

// checkOneLeader checks that an epoch has one leader. Sentinels that got the command FAILOVER need no votes.
func (c *chaosRun) checkOneLeader(h *sim.Host) {
	f := h.Process().(*sim.Sentinel).Machine().View().Masters[0].Failover
	if before := c.leaderByEpoch[f.Epoch]; before != "" && !f.Forced {
		c.violations = append(c.violations, fmt.Sprintf("epoch %d has two leaders, %s and %s", f.Epoch, before, h.Name))
	}
	if !f.Forced {
		c.leaderByEpoch[f.Epoch] = h.Name
	}
}

// checkSingleVote checks that nobody votes twice in an epoch.
func (c *chaosRun) checkSingleVote(h *sim.Host, e sentinel.Event) {
	if e.Name != "+vote-for-leader" {
		return
	}
	leader, epoch, _ := strings.Cut(e.Payload, " ")
	key := h.Name + " " + e.Master + " " + epoch
	if before, twice := c.votes[key]; twice {
		c.violations = append(c.violations, fmt.Sprintf("%s votes again in epoch %s: %s, before %s", h.Name, epoch, leader, before))
	}
	c.votes[key] = leader
}

// checkSavedEpochs checks that no epoch goes back, not even over a restart.
func (c *chaosRun) checkSavedEpochs(h *sim.Host, s sentinel.State) {
	c.checkEpochGrows(h.Name+" current epoch", s.CurrentEpoch)
	for _, m := range s.Masters {
		c.checkEpochGrows(h.Name+" config epoch of "+m.Name, m.ConfigEpoch)
	}
}

func (c *chaosRun) checkEpochGrows(what string, n uint64) {
	if n < c.epochs[what] {
		c.violations = append(c.violations, fmt.Sprintf("%s went back from %d to %d", what, c.epochs[what], n))
	}
	c.epochs[what] = n
}

// run does harm, repairs everything, and waits until all agree.
func (c *chaosRun) run() error {
	for range 8 + c.rand.IntN(8) {
		c.injectFault()
		c.w.Run(time.Duration(500+c.rand.IntN(9000)) * time.Millisecond)
	}
	c.w.Logf("", "healed")
	c.crashProbability = 0
	c.w.Heal()
	for _, h := range c.w.Hosts() {
		h.Resume()
		h.Start()
	}
	const limit = 5 * time.Minute
	deadline := c.w.Elapsed() + limit
	for c.w.Run(time.Second); c.remainingDisagreement() != ""; c.w.Run(5 * time.Second) {
		if c.w.Elapsed() > deadline {
			return fmt.Errorf("after %v: %s\n%s", limit, c.remainingDisagreement(), c.describeState())
		}
	}
	if len(c.violations) > 0 {
		return fmt.Errorf("%s", strings.Join(c.violations, "; "))
	}
	return nil
}

// injectFault does one harmful thing, or undoes some.
func (c *chaosRun) injectFault() {
	hosts := c.w.Hosts()
	a, b := hosts[c.rand.IntN(len(hosts))], hosts[c.rand.IntN(len(hosts))]
	kinds := []struct {
		name string
		do   func()
	}{
		{"crash " + a.Name, a.Crash},
		{"crash " + a.Name, a.Crash},
		{"crash the master", func() { c.currentMaster().Crash() }},
		{"crash the master", func() { c.currentMaster().Crash() }},
		{"pause the master", func() { c.currentMaster().Pause() }},
		{"isolate the master", func() { c.w.Isolate(c.currentMaster().Addr) }},
		{"pause " + a.Name, a.Pause},
		{"cut " + a.Name + " " + b.Name, func() { c.w.Cut(a.Addr, b.Addr) }},
		{"cut one way " + a.Name + " " + b.Name, func() { c.w.CutOneWay(a.Addr, b.Addr) }},
		{"isolate " + a.Name, func() { c.w.Isolate(a.Addr) }},
		{"split", c.partition},
		{"delay " + a.Name + " " + b.Name, func() { c.w.Delay(a.Addr, b.Addr, time.Duration(c.rand.IntN(3000))*time.Millisecond) }},
		{"failover by hand", func() { c.failover() }},
		{"coordinated failover", func() { c.failover("COORDINATED") }},
		{"coordinated failover, disturbed by " + a.Name, func() {
			c.failover("COORDINATED")
			c.w.Run(ms(c.rand.IntN(400)))
			c.w.Isolate(a.Addr)
		}},
		{"heal", c.w.Heal},
		{"resume all", c.resumeAll},
		{"restart all", c.restartAll},
	}
	k := kinds[c.rand.IntN(len(kinds))]
	c.w.Logf("", "%s", k.name)
	k.do()
}

// currentMaster returns a server that considers itself a master or, if there is none, any server.
func (c *chaosRun) currentMaster() *sim.Host {
	for _, h := range c.servers {
		if r, up := h.Process().(*sim.Redis); up && r.IsMaster() {
			return h
		}
	}
	return c.servers[0]
}

// partition cuts the network in two.
func (c *chaosRun) partition() {
	var sides [2][]string
	for _, h := range c.w.Hosts() {
		i := c.rand.IntN(2)
		sides[i] = append(sides[i], h.Addr)
	}
	for _, a := range sides[0] {
		for _, b := range sides[1] {
			c.w.Cut(a, b)
		}
	}
}

func (c *chaosRun) failover(option ...string) {
	h := c.sentinels[c.rand.IntN(len(c.sentinels))]
	if s, up := h.Process().(*sim.Sentinel); up && !h.Paused() {
		s.Command(append([]string{"FAILOVER", "m1"}, option...)...)
	}
}

func (c *chaosRun) resumeAll() {
	for _, h := range c.w.Hosts() {
		h.Resume()
	}
}

func (c *chaosRun) restartAll() {
	for _, h := range c.w.Hosts() {
		h.Start()
	}
}

// remainingDisagreement returns what is still wrong, or "" when there is one master, all replicas follow it, and all sentinels know it.
func (c *chaosRun) remainingDisagreement() string {
	master := ""
	for _, h := range c.servers {
		r, up := h.Process().(*sim.Redis)
		if !up || h.Paused() {
			return h.Name + " is not there"
		}
		if r.IsMaster() {
			if master != "" {
				return "two masters: " + master + " and " + h.Addr
			}
			master = h.Addr
		}
	}
	for _, h := range c.servers {
		if to, ok := h.Process().(*sim.Redis).MasterStatus(); h.Addr != master && (to != master || !ok) {
			return fmt.Sprintf("%s follows %s, the master is %s", h.Name, to, master)
		}
	}
	for _, h := range c.sentinels {
		if why := c.knows(h, master); why != "" {
			return h.Name + ": " + why
		}
	}
	return ""
}

func (c *chaosRun) knows(h *sim.Host, master string) string {
	s, up := h.Process().(*sim.Sentinel)
	if !up || h.Paused() {
		return "not there"
	}
	v := s.Machine().View()
	m := v.Masters[0]
	switch at := fmt.Sprintf("%s:%d", m.Addr.IP, m.Addr.Port); {
	case at != master:
		return fmt.Sprintf("believes in %s, the master is %s", at, master)
	case m.SDown || m.Failover.State != sentinel.NoFailover:
		return "is not done: " + strings.Join(m.Flags, ",")
	case m.ConfigEpoch != c.epochs["s1 config epoch of m1"]:
		return fmt.Sprintf("config epoch %d, s1 has %d", m.ConfigEpoch, c.epochs["s1 config epoch of m1"])
	}
	return ""
}

// logTail returns the last lines of the log.
func (c *chaosRun) logTail(n int) string {
	lines := strings.Split(strings.TrimSpace(c.replaceIDs(c.w.LogText())), "\n")
	return strings.Join(lines[max(0, len(lines)-n):], "\n")
}
