package inproc

import (
	"math/rand"
	"os"
	"runtime"
	"runtime/debug"
	"sync/atomic"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/explore"
	"redislab/lab/internal/faketime"
	"redislab/node"
	"redislab/node/files"
)

// Work makes this process a worker of an explore.Pool, until the pool is closed. It is for programs that search without go test; tests call [Explore].
func Work(t *testing.T, s explore.Settings, body func(t *testing.T, l *lab.Lab)) {
	s.Topology = withPortsFrom(os.Getenv(portsEnvVar), s.Topology)
	if s.Speed > 0 {
		serveJobs(t, s, body)
		return
	}
	s.ProcessTime = os.Getenv(processTimeEnvVar) != ""
	if s.ProcessTime {
		if err := faketime.SelfTest(); err != nil {
			t.Fatalf("the self-test of Go's tag faketime has failed: %v", err)
		}
		disableSimulatedDNS()
	}
	setenv := func(name, value string) { _ = os.Setenv(name, value) } // the names are valid; t.Setenv would refuse a parallel test
	makeDeterministic(t, setenv)
	if dir, err := os.MkdirTemp(tmpfsDir, ""); err == nil && files.Remove(dir) == nil {
		setenv("TMPDIR", tmpfsDir)
	}
	// Each bubble collects garbage before and after. A collection in between would take time, and change the order of goroutines.
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(ballastSize + workerGCLimitBytes))
	defer runtime.KeepAlive(allocateGCBallast())
	serveJobs(t, s, body)
}

func serveJobs(t *testing.T, s explore.Settings, body func(t *testing.T, l *lab.Lab)) {
	explore.Serve(func(job explore.Job, progress func(explore.Outcome)) (o explore.Outcome) {
		passed := t.Run("schedule", func(t *testing.T) {
			playJob(t, s, job, workerCheckInterval, body, func(snapshot explore.Outcome) {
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

const (
	tmpfsDir           = "/dev/shm" // on Linux its files are in memory, so nodes don't wait for a disk
	workerGCLimitBytes = 512 << 20  // bytes at which a worker collects garbage within a schedule
)

const ballastSize = 400 << 20

// allocateGCBallast returns memory that is never touched, so it takes addresses only. After a collection, Go returns free memory to the system except for a tenth of
// what is in use. With the ballast, that tenth is enough for the next schedule, which saves a third of a worker's time.
func allocateGCBallast() (pieces [40][]byte) {
	for i := range pieces { // Go clears a whole piece if a part of it was used before
		pieces[i] = make([]byte, ballastSize/len(pieces))
	}
	return pieces
}

// makeDeterministic takes from the process, for one test, what makes two runs of a schedule differ: a second core, and the seed of math/rand.
func makeDeterministic(t *testing.T, setenv func(name, value string)) {
	setenv("GODEBUG", os.Getenv("GODEBUG")+",randseednop=0")
	cores := runtime.GOMAXPROCS(1)
	t.Cleanup(func() {
		flushTimerPool()
		runtime.GOMAXPROCS(cores)
		seedGlobalRand(time.Now().UnixNano())
	})
}

// seedGlobalRand seeds the source from which go-redis draws its pauses between retries and its choice of nodes.
func seedGlobalRand(seed int64) {
	//lint:ignore SA1019 go-redis can't be given a source of its own
	rand.Seed(seed)
}

// linkLatency is how long a message takes between master and replica, and on the cluster bus. A fault can strike while it is under way.
const linkLatency = 2 * time.Millisecond

// playJob runs body beside a job. It calls progress after each fault, and last with the whole outcome.
func playJob(t *testing.T, s explore.Settings, job explore.Job, interval checkInterval, body func(*testing.T, *lab.Lab), progress func(explore.Outcome)) {
	t.Helper()
	if s.Speed > 0 {
		playJobInRealTime(t, s, job, body, progress)
		return
	}
	seedGlobalRand(1)
	play := func(t *testing.T, b *Backend, topology lab.Topology) {
		run := explore.NewRun(s, job, progress)
		b.exploreRun, b.isStaggered = run, true
		l := lab.Run(t, topology, b, s.Lab...)
		t.Cleanup(func() { progress(run.End()) })
		if err := run.Begin(l); err != nil {
			t.Fatal(err)
		}
		supervise(t, run, l, progress)
		body(t, l)
	}
	if s.ProcessTime {
		play(t, processTimeBackend(t), job.Topology(s).WithFreePorts())
		return
	}
	runInBubble(t, interval, func(t *testing.T) {
		b := Sim()
		b.fabric.SetLatency(linkLatency, lab.ReplicationLink, lab.BusLink)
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
		cfg.Clock = &staggeredClock{nodeIndex: int(b.launchCount)}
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
