package inproc

import (
	"os"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/backend/netfault"
	"redislab/lab/base/clock"
	"redislab/lab/explore"
	"redislab/lab/internal/clients/adopt"
	"redislab/lab/internal/runtime/simtime"
	"redislab/lab/view"
	"redislab/node"
)

// Work makes this process a worker of an explore.Pool, until the pool is closed. It is for programs that search without go test; tests call [Explore].
func Work(t *testing.T, s explore.Settings, body func(t *testing.T, l *lab.Lab)) {
	s.Topology = withPortsFrom(os.Getenv(portsEnvVar), s.Topology)
	if s.Speed > 0 {
		serveJobs(t, s, body)
		return
	}
	s.ProcessTime = simtime.WantsProcessTime()
	simtime.Run(t, simtime.Worker, 0, func(t *testing.T) { serveJobs(t, s, body) })
}

func serveJobs(t *testing.T, s explore.Settings, body func(t *testing.T, l *lab.Lab)) {
	explore.Serve(func(job explore.Job, progress func(explore.Outcome)) (o explore.Outcome) {
		passed := t.Run("schedule", func(t *testing.T) {
			playJob(t, s, job, simtime.BubbleJob, body, func(snapshot explore.Outcome) {
				o = snapshot
				progress(snapshot)
			})
		})
		if o.Verdict = explore.Failed; passed {
			o.Verdict = explore.Passed
		}
		return o
	})
}

// linkLatency is how long a message takes between master and replica, and on the cluster bus. A fault can strike while it is under way.
const linkLatency = 2 * time.Millisecond

// playJob runs body beside a job. It calls progress after each fault, and last with the whole outcome.
func playJob(t *testing.T, s explore.Settings, job explore.Job, bubble simtime.Mode, body func(*testing.T, *lab.Lab), progress func(explore.Outcome)) {
	t.Helper()
	if s.Speed > 0 {
		playJobInRealTime(t, s, job, body, progress)
		return
	}
	play := func(t *testing.T, b *Backend, topology lab.Topology) {
		run := explore.NewRun(s, job, progress)
		b.exploreRun, b.isStaggered = run, true
		l := lab.Run(t, topology, b, s.Lab...)
		t.Cleanup(func() {
			o := run.End()
			if o.SkippedSilence && bubble == simtime.Replay {
				t.Log("the replay has softened a fault.", adopt.SkippedSilence())
			}
			if slices.Contains(o.Softenings, adopt.SkippedRedials) && bubble == simtime.Replay {
				t.Log("the replay has softened a fault.", adopt.SkippedRedials.Text())
			}
			progress(o)
		})
		if err := run.Begin(l); err != nil {
			t.Fatal(err)
		}
		supervise(t, run, l, progress)
		body(t, l)
	}
	if s.ProcessTime {
		simtime.Run(t, simtime.ProcessJob, 1, func(t *testing.T) { play(t, processTimeBackend(), job.Topology(s).WithFreePorts()) })
		return
	}
	simtime.Run(t, bubble, 1, func(t *testing.T) {
		b := Sim()
		b.fabric.SetLatency(linkLatency, view.ReplicationLink, view.BusLink)
		play(t, b, job.Topology(s))
	})
}

func playJobInRealTime(t *testing.T, s explore.Settings, job explore.Job, body func(*testing.T, *lab.Lab), progress func(explore.Outcome)) {
	t.Helper()
	run := explore.NewRun(s, job, progress)
	l := lab.Run(t, job.Topology(s).WithFreePorts(), New(Recording(run)), s.Lab...)
	if err := run.Begin(l); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { progress(run.End()) })
	supervise(t, run, l, progress)
	body(t, l)
}

// supervise lets a run hear of the test's failed checks. It ends the process if the program hangs, since nothing else can stop a goroutine.
func supervise(t *testing.T, run *explore.Run, l *lab.Lab, progress func(explore.Outcome)) {
	l.Ledger().History().Bind(t)
	go func() {
		if err := run.AwaitHang(t.Context()); err != nil {
			progress(run.End())
			panic(err.Error())
		}
	}()
}

// instrumentNode changes a node's configuration for a run: the run learns about each command, and in simulated time no two timers are due at the same instant.
func (b *Backend) instrumentNode(id string, cfg *node.Config) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.isStaggered {
		cfg.Clock = &staggeredClock{nodeIndex: b.launches.count}
	}
	if b.shortcut != nil {
		cfg.Net = b.shortcut.As(id)
	}
	if b.exploreRun == nil {
		return
	}
	cfg.Net = watchedNet{cfg.Net, b, id}
	cfg.Served = func(s node.Served) {
		b.exploreRun.Served(explore.Command{Node: id, Addr: s.Addr, Argv: s.Argv, Key: s.Key, Wrote: s.Wrote, ReplID: s.ReplID, Offset: s.Offset})
	}
}

// staggeredClock is a node's clock in simulated time, see explore.Apart.
type staggeredClock struct {
	nodeIndex  int
	timerCount atomic.Int32
}

func (*staggeredClock) Now() time.Time { return time.Now() }

func (c *staggeredClock) AfterFunc(d time.Duration, f func()) node.Timer {
	return time.AfterFunc(c.stagger(d), f)
}

// Sleep implements host.Sleeper.
func (c *staggeredClock) Sleep(d time.Duration) { time.Sleep(c.stagger(d)) }

func (c *staggeredClock) stagger(d time.Duration) time.Duration {
	return explore.Apart(max(0, d), explore.NodePlace(c.nodeIndex, int(c.timerCount.Add(1))))
}

// processTimeBackend returns the backend for one job of a worker in process time.
func processTimeBackend() *Backend {
	b := &Backend{clock: clock.Wall{}, isSimulated: true, seed: 1}
	b.fabric = netfault.New(b.clock, b.seed)
	b.fabric.SetLatency(linkLatency, view.ReplicationLink, view.BusLink)
	b.fabric.SetRequestLatency(requestLatency)
	b.fabric.SilenceInUserSpace()
	b.shortcut = b.fabric.NewShortcut()
	return b
}
