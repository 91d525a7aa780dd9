package repl_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"redislab/node/machine/repl"
	"redislab/node/machine/sim"
	"redislab/node/testkit/recording"
)

var (
	seedCount = flag.Int("seeds", 1000, "how many seeds TestSchedules plays")
	firstSeed = flag.Int("first", 0, "the seed that TestSchedules begins with")
)

// TestSchedules does seeded random things to servers that replicate each other, repairs everything, and lets all follow one master. Two
// servers in the same place of a history must always have the same data, a failover must lose no write unless it was forced, and in the end
// all must have the master's data.
func TestSchedules(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // many small objects, none of which lives long
	for seed := *firstSeed; seed < *firstSeed+*seedCount; seed++ {
		s := newSchedule(uint64(seed))
		if err := s.run(); err != nil {
			t.Fatalf("seed %d: %v\n%s", seed, err, s.logTail(40))
		}
	}
}

// TestSchedulesAreDeterministic runs some seeds twice. The logs must be equal, so that a failure can be repeated.
func TestSchedulesAreDeterministic(t *testing.T) {
	for seed := range uint64(3) {
		logs := [2]string{}
		for i := range logs {
			s := newSchedule(seed)
			if err := s.run(); err != nil {
				t.Fatal(err)
			}
			logs[i] = s.LogText()
		}
		if logs[0] != logs[1] || len(logs[0]) < 1000 {
			t.Errorf("seed %d: %s", seed, recording.FirstDifference(logs[0], logs[1]))
		}
	}
}

// randomSchedule is a world in which random things happen.
type randomSchedule struct {
	*world
	rand   *rand.Rand
	writes int
}

func newSchedule(seed uint64) *randomSchedule {
	r := rand.New(rand.NewPCG(seed, 7))
	s := &randomSchedule{rand: r, world: newWorld(seed, 2+r.IntN(3))}
	s.backlogSize = 10 << r.IntN(6)
	for _, d := range s.disks {
		d.usesSwapDB, d.snapshotDuration = r.IntN(2) == 0, time.Duration(r.IntN(3000))*time.Millisecond
	}
	s.Run(time.Second)
	return s
}

// run lets things happen, repairs everything, and waits until all servers have the same data.
func (s *randomSchedule) run() error {
	for range 15 + s.rand.IntN(30) {
		s.randomStep()
		s.Run(time.Duration(s.rand.IntN(4000)) * time.Millisecond)
	}
	s.Logf("", "healed")
	s.Heal()
	for _, d := range s.disks {
		d.host.Resume()
		d.host.Start()
	}
	s.Run(time.Second)
	master := s.disks[s.rand.IntN(len(s.disks))]
	for _, d := range s.disks {
		if s.server(d).f.FailoverState() != repl.FailoverNone {
			s.server(d).step(repl.AbortFailover{Reason: "the schedule ends"})
		}
	}
	s.follow(master, "nobody")
	for _, d := range s.disks {
		if d != master {
			s.follow(d, master.host.Name)
		}
	}
	s.write(master)
	const limit = 2 * time.Minute
	if !s.RunUntil(func() bool { return s.dataDifference(master) == "" }, limit) {
		return fmt.Errorf("after %v: %s", limit, s.dataDifference(master))
	}
	if len(s.violations) > 0 {
		return fmt.Errorf("%s", strings.Join(s.violations, "\n"))
	}
	return nil
}

// randomStep does one random thing.
func (s *randomSchedule) randomStep() {
	d, other := s.disks[s.rand.IntN(len(s.disks))], s.disks[s.rand.IntN(len(s.disks))]
	x := s.server(d)
	if x == nil || d.host.Paused() {
		s.Logf("", "%s comes back", d.host.Name)
		d.host.Resume()
		d.host.Start()
		return
	}
	replicaof := func() {
		if d != other && x.f.FailoverState() == repl.FailoverNone {
			s.follow(d, other.host.Name)
		}
	}
	kinds := []struct {
		name string
		do   func()
	}{
		{"writes", func() { s.write(d) }},
		{"writes", func() { s.write(d) }},
		{"writes much", func() {
			for range 20 {
				s.write(d)
			}
		}},
		{"saves", x.save},
		{"follows " + other.host.Name, replicaof},
		{"follows " + other.host.Name, replicaof},
		{"follows nobody", func() { s.follow(d, "nobody") }},
		{"hands over", func() { s.handOver(d, other) }},
		{"hands over", func() { s.handOver(d, other) }},
		{"dies", d.host.Crash},
		{"hangs", d.host.Pause},
		{"is cut off from " + other.host.Name, func() { s.Cut(d.host.Addr, other.host.Addr) }},
		{"is cut off from " + other.host.Name + " one way", func() { s.CutOneWay(d.host.Addr, other.host.Addr) }},
		{"is reached again", s.Heal},
	}
	k := kinds[s.rand.IntN(len(kinds))]
	s.Logf("", "%s %s", d.host.Name, k.name)
	k.do()
}

func (s *randomSchedule) write(d *serverDisk) {
	s.writes++
	s.server(d).write(fmt.Sprintf("%d,", s.writes))
}

// handOver begins a failover if FAILOVER would accept it.
func (s *randomSchedule) handOver(d, to *serverDisk) {
	x := s.server(d)
	if x.f.HasMaster() || x.f.FailoverState() != repl.FailoverNone || len(x.links) == 0 {
		return
	}
	in := repl.Failover{Timeout: time.Duration(s.rand.IntN(8)) * time.Second}
	if to != d {
		in.Host, in.Port = s.address(to.host.Name)
		in.Force = in.Timeout > 0 && s.rand.IntN(3) == 0
	}
	s.failover(d, in)
}

// dataDifference returns what differs from the master's data, or "" when all servers have it.
func (s *randomSchedule) dataDifference(master *serverDisk) string {
	m := s.server(master)
	for _, d := range s.disks {
		if x := s.server(d); d != master && (!x.f.Connected() || x.dataSet != m.dataSet || x.history.ID != m.history.ID) {
			return fmt.Sprintf("%s (%s) has %q of %s, %s has %q of %s", d.host.Name, x.f.View().State, x.dataSet, x.history.ID, master.host.Name, m.dataSet, m.history.ID)
		}
	}
	return ""
}

// logTail returns the last lines of the log.
func (s *randomSchedule) logTail(lines int) string {
	var b strings.Builder
	list := s.LogEntries()
	for _, e := range list[max(0, len(list)-lines):] {
		b.WriteString(e.String() + "\n")
	}
	return b.String()
}

var _ sim.Process = (*server)(nil)
