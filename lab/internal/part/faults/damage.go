package faults

import (
	"cmp"
	"context"
	"time"

	"redislab/lab/backend"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/sockets/meter"
	"redislab/lab/say"
	"redislab/lab/view"
)

// damage is what is wrong with a node's disk and memory.
type damage struct {
	Disk      backend.DiskFault `json:"disk,omitzero"`
	MaxMemory string            `json:"maxmemory,omitempty"` // the node's own, while fill-memory has replaced it
}

// damages is the state of the three faults in this file.
func damages() perNode[damage] {
	freeDisk := func(d *damage) { d.Disk = backend.DiskFault{} }
	return perNode[damage]{key: "damage", undo: (*Part).undoDamage, ease: freeDisk}
}

func (p *Part) undoDamage(ctx context.Context, n *fleet.Node, was damage) error {
	if was.MaxMemory != "" {
		commands := [][]string{{"CONFIG", "SET", "maxmemory", was.MaxMemory}}
		if n.DirectiveValue("maxmemory", "") == "1" { // a sentinel has made the node write its settings to the file
			commands = append(commands, []string{"CONFIG", "REWRITE"})
		}
		if _, err := n.ProbeWithRetry(ctx, commands...); err != nil {
			return err
		}
	}
	text := say.Textf("disk and memory of %s are in order again", "%s 的磁盘和内存已恢复正常", n.ID())
	p.fleet.Publish(n.ID(), view.EventRepaired, text, nil)
	return nil
}

func fillMemory() Fault {
	return Fault{
		Name: "fill-memory", Args: "NODE", Help: text("make it reach maxmemory", "让内存达到 maxmemory"),
		Undo:   "repair NODE",
		onNode: (*Part).FillMemory, states: damages().states(), Method: "FillMemory(ctx)", Chancy: true,
		Example: fault.Example{Args: "node-1", Changes: "write", Probe: "CONFIG GET maxmemory"},
		Search:  fault.Search{Weight: 1, Exclusive: true},
	}
}

// FillMemory lowers a node's maxmemory to one byte.
func (p *Part) FillMemory(ctx context.Context, n *fleet.Node) error {
	f := audit.ChangeOf(n, "fill-memory", "repair")
	return p.audit.Record(ctx, f, audit.FailsThroughAll, p.lowerMaxMemory(ctx, n))
}

func (p *Part) lowerMaxMemory(ctx context.Context, n *fleet.Node) error {
	if err := n.RequireDataNode(); err != nil {
		return err
	}
	get, set := []string{"CONFIG", "GET", "maxmemory"}, []string{"CONFIG", "SET", "maxmemory", "1"}
	replies, err := n.ProbeWithRetry(ctx, get, set)
	if err != nil {
		return err
	}
	if was := replies[0].Strings(); len(was) == 2 { // a second fill-memory must keep the first value
		damages().of(p, n).update(func(d *damage) { d.MaxMemory = cmp.Or(d.MaxMemory, was[1]) })
	}
	text := say.Textf("the memory of %s is full", "%s 的内存已满", n.ID())
	p.fleet.Publish(n.ID(), view.EventDamaged, text, map[string]string{"kind": "fill-memory"})
	return nil
}

func fillDisk() Fault {
	return Fault{
		Name: "fill-disk", Args: "NODE", Help: text("make RDB and AOF writes fail", "让持久化写入失败"),
		Undo:   "repair NODE",
		onNode: (*Part).FillDisk, states: damages().states(), Method: "FillDisk()", Needs: backend.CanAnswer,
		Meets: faultlog.DiskWrites,
		Example: fault.Example{
			Args: "node-1", Changes: "save", Then: "redis-cli save",
			Miss: "fill-disk node-1; redis-cli -p node-1 set a 1",
		},
		Search: fault.Search{Weight: 1, Exclusive: true},
	}
}

// FillDisk makes a node's snapshots and the writes of its append-only file fail.
func (p *Part) FillDisk(ctx context.Context, n *fleet.Node) error {
	f := audit.ChangeOf(n, "fill-disk", "repair")
	f.Hint = say.Textf("a node writes only snapshots and, with appendonly=yes, its log", "节点只写快照，以及 appendonly=yes 时的 AOF")
	text := say.Textf("the disk of %s is full", "%s 的磁盘已满", n.ID())
	err := p.breakDisk(n, "fill-disk", &f, text, backend.DiskFault{Full: true})
	return p.audit.Record(ctx, f, audit.FailsThroughAll, err)
}

func slowDisk() Fault {
	return Fault{
		Name: "slow-disk", Args: "NODE DURATION", Help: text("delay its AOF writes", "让 AOF 写入变慢"),
		Undo:  "repair NODE",
		parse: parseSlowDisk, states: damages().states(), Needs: backend.CanAnswer, Meets: faultlog.DiskWrites,
		Example: fault.Example{
			Topology: "single appendonly=yes appendfsync=always", Args: "node-1 1s", Changes: "write",
			Then: "redis-cli -p node-1 set a 1", Miss: "slow-disk node-1 5ms; redis-cli save", MissOn: "single",
		},
		Search: fault.Search{Weight: 1, Exclusive: true, Endings: []string{"100ms", "1s", "4s"}},
	}
}

func parseSlowDisk(args []string) (Run, error) {
	if len(args) != 2 {
		return nil, say.Errorf("want a node and a duration", "需要一个节点和一个时长")
	}
	d, err := ParseDuration(args[1])
	if err != nil {
		return nil, err
	}
	slow := func(p *Part, ctx context.Context, n *fleet.Node) error { return p.SlowDisk(ctx, n, d) }
	return onNodes("slow-disk", args[:1], slow)
}

// SlowDisk makes each write of a node's append-only file take d.
func (p *Part) SlowDisk(ctx context.Context, n *fleet.Node, d time.Duration) error {
	f := audit.ChangeOf(n, "slow-disk", "repair")
	f.Line, f.Duration = f.Line+" "+d.String(), d
	f.Hint = say.Textf("it delays only the writes of appendonly=yes", "它只延迟 appendonly=yes 时的写入")
	if d <= 0 || d > time.Minute {
		err := say.Errorf("a slow disk takes more than 0 and at most 1m, not %s", "慢磁盘的耗时要大于 0，最多 1m，不能是 %s", d)
		return p.audit.Record(ctx, f, audit.FailsThroughAll, err)
	}
	text := say.Textf("the disk of %s takes %s for a write", "%s 的磁盘每次写入需要 %s", n.ID(), d)
	err := p.breakDisk(n, "slow-disk", &f, text, backend.DiskFault{Slow: d})
	return p.audit.Record(ctx, f, audit.FailsThroughAll, err)
}

// breakDisk gives a node a full or a slow disk, and f the count of the writes that this meets.
func (p *Part) breakDisk(n *fleet.Node, kind string, f *faultlog.Fault, text say.Text, added backend.DiskFault) error {
	if !p.fleet.Capabilities().Answers {
		return say.Errorf("%s works only on nodes in this process: %w", "%s 只能用于本进程中的节点：%w",
			kind, backend.Lacks(p.fleet.Backend(), backend.CanAnswer))
	}
	if err := n.RequireDataNode(); err != nil {
		return err
	}
	writes := new(meter.Meter)
	damages().of(p, n).update(func(d *damage) {
		diskMetersOf(p, n).update(func(m *diskMeters) { m.add(writes, d.Disk, added) })
		d.Disk.Full, d.Disk.Slow = d.Disk.Full || added.Full, cmp.Or(added.Slow, d.Disk.Slow)
	})
	f.Meets, f.Meters = faultlog.DiskWrites, []meter.Reader{writes.Read}
	p.fleet.Publish(n.ID(), view.EventDamaged, text, map[string]string{"kind": kind})
	return nil
}

// HasDiskFault reports whether a node's disk is full or slow.
func (p *Part) HasDiskFault(n *fleet.Node) bool {
	return damages().of(p, n).get().Disk != backend.DiskFault{}
}

// addDisk lets a node ask for the faults of its disk, and report the writes that they meet.
func (p *Part) addDisk(n *fleet.Node, spec *backend.LaunchSpec) {
	present, meters := damages().of(p, n), diskMetersOf(p, n)
	spec.Disk = func() backend.DiskFault { return present.get().Disk }
	spec.DiskMet = func(met backend.DiskFault) { meters.get().count(met) }
}

// diskMeters count the writes that a disk's faults in force have met. No moment saves them.
type diskMeters struct{ failed, slow []*meter.Meter }

func diskMetersOf(p *Part, n *fleet.Node) *cell[diskMeters] {
	return cellOf[diskMeters](p, "disk meters", n)
}

func (m *diskMeters) add(writes *meter.Meter, before, added backend.DiskFault) {
	if before == (backend.DiskFault{}) {
		*m = diskMeters{} // their faults have ended
	}
	if added.Full {
		m.failed = append(m.failed, writes)
	} else {
		m.slow = []*meter.Meter{writes}
	}
}

func (m diskMeters) count(met backend.DiskFault) {
	meters := m.slow
	if met.Full {
		meters = m.failed
	}
	for _, writes := range meters {
		writes.Add(1)
	}
}
