package lab

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"sync"
	"time"

	"redislab/lab/backend"
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/internal/sockets/meter"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/base/files"
)

// damage holds the faults of a node's disk and memory.
type damage struct {
	mu    sync.Mutex
	state damageState

	failedWrites, slowWrites []*meter.Meter // of the disk's faults in force
}

type damageState struct {
	Disk      backend.DiskFault `json:"disk,omitzero"`
	MaxMemory string            `json:"maxmemory,omitempty"` // the node's own, while FillMemory has replaced it
}

func (d *damage) get() damageState {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.state
}

func (d *damage) update(change func(*damageState)) {
	d.mu.Lock()
	defer d.mu.Unlock()
	change(&d.state)
	if d.state.Disk == (backend.DiskFault{}) {
		d.failedWrites, d.slowWrites = nil, nil
	}
}

// addDiskFault adds a full or a slow disk, and returns the count of the writes that it meets.
func (d *damage) addDiskFault(f backend.DiskFault) *meter.Meter {
	d.mu.Lock()
	defer d.mu.Unlock()
	writes := new(meter.Meter)
	if f.Full {
		d.state.Disk.Full, d.failedWrites = true, append(d.failedWrites, writes)
	} else {
		d.state.Disk.Slow, d.slowWrites = f.Slow, []*meter.Meter{writes}
	}
	return writes
}

// countWrite implements LaunchSpec.DiskMet.
func (d *damage) countWrite(met backend.DiskFault) {
	d.mu.Lock()
	defer d.mu.Unlock()
	meters := d.slowWrites
	if met.Full {
		meters = d.failedWrites
	}
	for _, writes := range meters {
		writes.Add(1)
	}
}

func (n *Node) diskFault() backend.DiskFault { return n.damage.get().Disk }

// FillDisk makes the node's snapshots and the writes of its append-only file fail, until [Node.Repair]. After the first failure the node refuses
// writes with MISCONF; with appendfsync always it ends. The log and the configuration can still be written.
func (n *Node) FillDisk() error {
	f := n.change("fill-disk", "repair")
	f.Hint = say.Textf("a node writes only snapshots and, with appendonly=yes, its log", "节点只写快照，以及 appendonly=yes 时的 AOF")
	text := say.Textf("the disk of %s is full", "%s 的磁盘已满", n.ID())
	return n.setDiskFault("fill-disk", f, text, backend.DiskFault{Full: true})
}

// SlowDisk makes each write of the node's append-only file take d, until [Node.Repair]. All clients wait in the meantime.
func (n *Node) SlowDisk(d time.Duration) error {
	f := n.change("slow-disk", "repair")
	f.Line, f.Duration = f.Line+" "+d.String(), d
	f.Hint = say.Textf("it delays only the writes of appendonly=yes", "它只延迟 appendonly=yes 时的写入")
	if d <= 0 || d > time.Minute {
		err := say.Errorf("a slow disk takes more than 0 and at most 1m, not %s", "慢磁盘的耗时要大于 0，最多 1m，不能是 %s", d)
		return n.lab.record(f, failsThroughAll, err)
	}
	text := say.Textf("the disk of %s takes %s for a write", "%s 的磁盘每次写入需要 %s", n.ID(), d)
	return n.setDiskFault("slow-disk", f, text, backend.DiskFault{Slow: d})
}

func (n *Node) setDiskFault(kind string, f faultlog.Fault, text say.Text, fault backend.DiskFault) error {
	err := n.requireDataNode()
	if !n.lab.backend.Capabilities().Answers {
		err = say.Errorf("%s works only on nodes in this process: %w", "%s 只能用于本进程中的节点：%w",
			kind, backend.Lacks(n.lab.backend, CanAnswer))
	}
	if err == nil {
		f.Meets, f.Meters = faultlog.DiskWrites, []meter.Reader{n.damage.addDiskFault(fault).Read}
		n.lab.publishEvent(n.ID(), EventDamaged, text, map[string]string{"kind": kind})
	}
	return n.lab.record(f, failsThroughAll, err)
}

func (n *Node) requireDataNode() error {
	if n.spec.Sentinel {
		return say.Errorf("%s is a sentinel and keeps no data: name another node", "%s 是哨兵，不保存数据：请指定其他节点", n.ID())
	}
	return nil
}

// FillMemory lowers the node's maxmemory to one byte, until [Node.Repair]. The node then refuses writes with OOM, and evicts what its
// maxmemory-policy allows.
func (n *Node) FillMemory(ctx context.Context) error {
	return n.lab.record(n.change("fill-memory", "repair"), failsThroughAll, n.fillMemory(ctx))
}

func (n *Node) fillMemory(ctx context.Context) error {
	if err := n.requireDataNode(); err != nil {
		return err
	}
	replies, err := n.probeWithRetry(ctx, []string{"CONFIG", "GET", "maxmemory"}, []string{"CONFIG", "SET", "maxmemory", "1"})
	if err != nil {
		return err
	}
	was := replies[0].Strings()
	if len(was) == 2 {
		n.damage.update(func(d *damageState) { d.MaxMemory = cmp.Or(d.MaxMemory, was[1]) })
	}
	n.lab.publishEvent(n.ID(), EventDamaged, say.Textf("the memory of %s is full", "%s 的内存已满", n.ID()), map[string]string{"kind": "fill-memory"})
	return nil
}

// Wipe deletes the snapshot and the append-only files of a node that doesn't run, so that it starts without data, as a container without a volume
// does. The node keeps its configuration and its place in a cluster.
func (n *Node) Wipe() error { return n.lab.record(n.change("wipe", ""), failsThroughAll, n.wipe()) }

func (n *Node) wipe() error {
	n.lockProcess()
	defer n.process.Unlock()
	if err := n.requireDataNode(); err != nil {
		return err
	}
	if s := n.State(); s == StateUp || s == StatePaused {
		return errStillRuns(n)
	}
	dir := n.Dir()
	for _, name := range []string{n.directiveValue("dbfilename", "dump.rdb"), n.directiveValue("appenddirname", "appendonlydir")} {
		if name != filepath.Base(name) || name == "." || name == ".." {
			continue // no node starts with such a name
		}
		if err := files.RemoveAll(filepath.Join(dir, name)); err != nil {
			return say.Errorf("deleting the data of %s: %w", "删除 %s 的数据：%w", n.ID(), err)
		}
	}
	n.lab.syncNodeFiles()
	n.lab.publishEvent(n.ID(), EventDamaged, say.Textf("the data files of %s are deleted", "%s 的数据文件已删除", n.ID()), map[string]string{"kind": "wipe"})
	return nil
}

// Repair ends whatever is wrong with the node itself: it starts or resumes the node, and gives it back its disk, its memory and its name. Faults of links end
// with [Lab.Heal].
func (n *Node) Repair(ctx context.Context) error {
	isDamaged := n.damage.get() != damageState{} || n.lab.names.Fault(n.ID()) != view.DNSFault{}
	f := namedRepair("repair "+n.ID(), isDamaged || n.State() != StateUp)
	return n.lab.record(f, failsThroughAll, n.repair(ctx))
}

func (n *Node) repair(ctx context.Context) error {
	n.lab.names.Repair(n)
	was := n.damage.get()
	n.damage.update(func(d *damageState) { d.Disk = backend.DiskFault{} })
	var err error
	switch n.State() {
	case StatePaused:
		err = n.resume()
	case StateKilled, StateStopped:
		err = n.restartAfterFix(ctx)
	}
	if err == nil && was.MaxMemory != "" {
		err = n.restoreMaxMemory(ctx, was.MaxMemory)
	}
	if err == nil && was != (damageState{}) {
		n.lab.publishEvent(n.ID(), EventRepaired, say.Textf("disk and memory of %s are in order again", "%s 的磁盘和内存已恢复正常", n.ID()), nil)
	}
	return err
}

func (n *Node) restoreMaxMemory(ctx context.Context, was string) error {
	commands := [][]string{{"CONFIG", "SET", "maxmemory", was}}
	if n.directiveValue("maxmemory", "") == "1" { // a sentinel has made the node write its settings to the file
		commands = append(commands, []string{"CONFIG", "REWRITE"})
	}
	_, err := n.probeWithRetry(ctx, commands...)
	if err == nil {
		n.damage.update(func(d *damageState) { d.MaxMemory = "" })
	}
	return err
}

// deleteFiles deletes everything in the folder of a node that has ended, except its log.
func (n *Node) deleteFiles() error {
	entries, err := os.ReadDir(n.Dir())
	for _, e := range entries {
		if path := filepath.Join(n.dir, e.Name()); path != n.LogFile() {
			err = cmp.Or(err, files.RemoveAll(path))
		}
	}
	if err != nil {
		return say.Errorf("deleting the data of %s: %w", "删除 %s 的数据：%w", n.ID(), err)
	}
	return nil
}
