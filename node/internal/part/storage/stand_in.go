package storage

import (
	"context"
	"errors"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"redislab/node/engine/persist"
	"redislab/node/internal/part/core"
	"redislab/node/machine/repl"
)

// A node can stand for data that it doesn't hold. That data is only a size, which belongs to database 0. The size goes wherever keys go:
// into snapshots, and from there to replicas and to the node's next life. Everything that handles the whole data set waits for as long as
// Redis would work on that many bytes.

// How fast redis-server handles its data, in bytes per second. BenchmarkRealDataSet in lab/inproc measures these rates.
const (
	forkRate = 12_800 << 20 // 80 ms per gigabyte
	SaveRate = 180 << 20
	loadRate = 150 << 20
)

// SendRate is how fast a snapshot on disk is sent over a link without a bandwidth: 10 Gbit/s.
const SendRate = 1_250_000_000

// StandInStep is the time between two steps of a transfer or a load.
const StandInStep = 250 * time.Millisecond

// standInAux is the field at the head of an RDB file that has the size. Redis ignores it.
const standInAux = "lab-dataset"

// standInState is the data that the node only stands for.
type standInState struct {
	size      atomic.Int64
	forkTime  time.Duration // of the latest fork
	isInstant atomic.Bool   // see SkipDataSetDelays
	hurry     chan struct{} // ends a step of the load at the start
	started   chan error    // ends the wait of Start
}

func TimeAtRate(size, rate int64) time.Duration {
	return time.Duration(float64(size) / float64(rate) * float64(time.Second))
}

// timeAt returns how long it takes to handle the data at a rate.
func (s *standInState) timeAt(rate int64) time.Duration {
	if s.isInstant.Load() {
		return 0
	}
	return TimeAtRate(s.size.Load(), rate)
}

func (s *standInState) auxFields() [][2]string {
	if s.size.Load() == 0 {
		return nil
	}
	return [][2]string{{standInAux, strconv.FormatInt(s.size.Load(), 10)}}
}

// enterAfterSnapshot takes the lock, after a running snapshot has had a second to end.
func (disk *Disk) enterAfterSnapshot() bool {
	if !disk.Enter() {
		return false
	}
	r := disk.runningSnapshot
	if r == nil {
		return true
	}
	disk.Leave()
	disk.Host.Wait(time.Second, r.Ended())
	return disk.Enter()
}

func (disk *Disk) saveStandIn(size int64) error {
	switch {
	case disk.loading.Load != nil:
		return errors.New("the node is loading its data")
	case disk.runningSnapshot != nil:
		return errors.New("the node is saving its data")
	}
	disk.standIn.size.Store(size)
	defer disk.standIn.isInstant.Store(disk.standIn.isInstant.Swap(true))
	if _, err := os.Stat(disk.FilePath(disk.Directives.String("dbfilename"))); err == nil || disk.HasSavePoints() {
		if err := disk.SaveWithoutStats(); err != nil {
			return err
		}
	}
	if disk.AOF.On() {
		return disk.rewriteAOF()
	}
	return nil
}

// EvictStandIn frees excess bytes of the data that the node stands for, as far as it can. That data counts as keys of 1 KB without a TTL.
func (disk *Disk) EvictStandIn(excess int64) {
	const keySize = 1 << 10
	if size := disk.DataSet(); size > 0 && strings.HasPrefix(disk.Settings.MaxmemoryPolicy, "allkeys-") {
		keys := (min(excess, size) + keySize - 1) / keySize
		disk.standIn.size.Store(max(0, size-keys*keySize))
		disk.Keys.Stats.Evicted += keys
	}
}

// CountFork counts the fork that begins a background save, and blocks the node for as long as it takes.
func (disk *Disk) CountFork() {
	disk.Stats.TotalForks++
	disk.standIn.forkTime = disk.standIn.timeAt(forkRate)
	disk.blockFor(disk.standIn.forkTime)
}

// blockFor keeps the node from answering for d, from the end of the current command.
func (disk *Disk) blockFor(d time.Duration) {
	if d > 0 {
		disk.Host.Sleep(d)
	}
}

// standInSizeIn returns the size that a loaded file stands for.
func (disk *Disk) standInSizeIn(l *persist.Load) int64 {
	if size, _ := strconv.ParseInt(l.Aux[standInAux], 10, 64); disk.Config.StandIn && size > 0 {
		return size
	}
	return 0
}

// loadStandIn continues a load whose keys are stored, for as long as the data would take that the file stands for. The caller holds the
// lock, and clients get in meanwhile. Only with persist.ErrAborted does loadStandIn return without the lock.
func (disk *Disk) loadStandIn(l *persist.Load) error {
	size := disk.standInSizeIn(l)
	ctx, stop := l.Context, l.Context.Done()
	if size > 0 && !disk.CronsStarted {
		if host, port, ok := disk.Directives.ReplicaOf(); ok {
			disk.Replication.Step(repl.Configured{Host: host, Port: port})
		}
		disk.standIn.started <- nil
		ctx, stop = disk.Host.Context(), disk.standIn.hurry // the context of the start ends now
	}
	l.Total += size
	for left := size; left > 0 && !disk.standIn.isInstant.Load(); {
		step := min(left, int64(loadRate*StandInStep.Seconds()))
		disk.Leave()
		if l.Pulse != nil {
			l.Pulse()
		}
		disk.Host.Wait(TimeAtRate(step, loadRate), stop)
		if !disk.Enter() {
			return persist.ErrAborted
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		left, l.Done = left-step, l.Done+step
	}
	disk.standIn.size.Store(size)
	return nil
}

// reloadStandIn is loadStandIn for a load during which no client gets in.
func (disk *Disk) reloadStandIn(l *persist.Load) {
	disk.standIn.size.Store(disk.standInSizeIn(l))
	disk.blockFor(disk.standIn.timeAt(loadRate))
}

// StartUntilServing starts the node. It doesn't wait for data that the node only stands for: clients get LOADING for that long.
func (disk *Disk) StartUntilServing(ctx context.Context, start func(context.Context) error) error {
	if !disk.Config.StandIn {
		return start(ctx)
	}
	disk.standIn.started, disk.standIn.hurry = make(chan error, 2), make(chan struct{}, 1)
	disk.Host.Go(func() {
		err := start(ctx)
		if disk.standIn.started <- err; err != nil && disk.Enter() {
			disk.Host.End(err)
			disk.Leave()
		}
	})
	return <-disk.standIn.started
}

// DataSet implements node.Node.DataSet.
func (disk *Disk) DataSet() int64 { return disk.standIn.size.Load() }

// SetDataSet implements node.Node.SetDataSet.
func (disk *Disk) SetDataSet(size int64) error {
	if !disk.enterAfterSnapshot() {
		return core.ErrNodeEnded
	}
	err := disk.saveStandIn(size)
	disk.Leave()
	if err == nil && disk.enterAfterSnapshot() { // the append-only file is rewritten in the background
		disk.Leave()
	}
	return err
}

// SkipDataSetDelays implements node.Node.SkipDataSetDelays.
func (disk *Disk) SkipDataSetDelays(skip bool) {
	disk.standIn.isInstant.Store(skip)
	select {
	case disk.standIn.hurry <- struct{}{}:
	default:
	}
}

// DropStandIn flushes the stand-in data.
func (disk *Disk) DropStandIn() { disk.standIn.size.Store(0) }

// ForkTime returns how long the latest fork took.
func (disk *Disk) ForkTime() time.Duration { return disk.standIn.forkTime }

// StandInSaveTime returns how long the stand-in data takes to save.
func (disk *Disk) StandInSaveTime() time.Duration { return disk.standIn.timeAt(SaveRate) }

// SkipsDataSetDelays reports whether the stand-in data takes no time.
func (disk *Disk) SkipsDataSetDelays() bool { return disk.standIn.isInstant.Load() }
