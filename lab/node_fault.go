package lab

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/lab/backend"
	"redislab/lab/internal/lists"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/files"
	"redislab/node/resp"
)

func (n *Node) diskFault() DiskFault {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.activeDiskFault
}

// FillDisk makes the node's snapshots and the writes of its append-only file fail, until [Node.Repair]. After the first failure the node refuses
// writes with MISCONF; with appendfsync always it ends. The log and the configuration can still be written.
func (n *Node) FillDisk() error {
	text := say.Textf("the disk of %s is full", "%s 的磁盘已满", n.ID())
	return n.lab.failIfIgnored(n.setDiskFault("fill-disk", text, func(f *DiskFault) { f.Full = true }))
}

// SlowDisk makes each write of the node's append-only file take d, until [Node.Repair]. All clients wait in the meantime.
func (n *Node) SlowDisk(d time.Duration) error {
	if d <= 0 || d > time.Minute {
		return n.lab.failIfIgnored(say.Errorf("a slow disk takes more than 0 and at most 1m, not %s", "慢磁盘的耗时要大于 0，最多 1m，不能是 %s", d))
	}
	text := say.Textf("the disk of %s takes %s for a write", "%s 的磁盘每次写入需要 %s", n.ID(), d)
	return n.lab.failIfIgnored(n.setDiskFault("slow-disk", text, func(f *DiskFault) { f.Slow = d }))
}

func (n *Node) setDiskFault(kind string, text say.Text, change func(*DiskFault)) error {
	if !n.lab.backend.Capabilities().Answers {
		return say.Errorf("%s works only on nodes in this process: %w", "%s 只能用于本进程中的节点：%w", kind, backend.Lacks(n.lab.backend, CanAnswer))
	}
	if err := n.requireDataNode(); err != nil {
		return err
	}
	n.mu.Lock()
	change(&n.activeDiskFault)
	n.mu.Unlock()
	n.lab.publishEvent(n.ID(), EventDamaged, text, map[string]string{"kind": kind})
	return nil
}

func (n *Node) requireDataNode() error {
	if n.spec.Sentinel {
		return say.Errorf("%s is a sentinel and keeps no data: name another node", "%s 是哨兵，不保存数据：请指定其他节点", n.ID())
	}
	return nil
}

// FillMemory lowers the node's maxmemory to one byte, until [Node.Repair]. The node then refuses writes with OOM, and evicts what its
// maxmemory-policy allows.
func (n *Node) FillMemory(ctx context.Context) error { return n.lab.failIfIgnored(n.fillMemory(ctx)) }

func (n *Node) fillMemory(ctx context.Context) error {
	if err := n.requireDataNode(); err != nil {
		return err
	}
	replies, err := n.probeWithRetry(ctx, []string{"CONFIG", "GET", "maxmemory"}, []string{"CONFIG", "SET", "maxmemory", "1"})
	if err != nil {
		return err
	}
	n.mu.Lock()
	if was := replies[0].Strings(); n.savedMaxMemory == "" && len(was) == 2 {
		n.savedMaxMemory = was[1]
	}
	n.mu.Unlock()
	n.lab.publishEvent(n.ID(), EventDamaged, say.Textf("the memory of %s is full", "%s 的内存已满", n.ID()), map[string]string{"kind": "fill-memory"})
	return nil
}

// Wipe deletes the snapshot and the append-only files of a node that doesn't run, so that it starts without data, as a container without a volume
// does. The node keeps its configuration and its place in a cluster.
func (n *Node) Wipe() error { return n.lab.failIfIgnored(n.wipe()) }

func (n *Node) wipe() error {
	n.lifecycleMu.Lock()
	defer n.lifecycleMu.Unlock()
	if err := n.requireDataNode(); err != nil {
		return err
	}
	if s := n.State(); s == StateUp || s == StatePaused {
		return say.Errorf("%s is %s: kill or stop it first", "%s %s：请先 kill 或 stop", n.ID(), s)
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

// directiveValue returns the value that the node's configuration file has for a directive with one value.
func (n *Node) directiveValue(name, fallback string) string {
	text, _ := os.ReadFile(n.ConfigFile()) // without a file, it has none
	for line := range strings.Lines(string(text)) {
		if words, _ := resp.SplitArgs(line); len(words) == 2 && strings.EqualFold(words[0], name) {
			fallback = words[1]
		}
	}
	return fallback
}

// Repair ends whatever is wrong with the node itself: it starts or resumes the node, and gives it back its disk, its memory and its name. Faults of links end
// with [Lab.Heal].
func (n *Node) Repair(ctx context.Context) error { return n.lab.failIfIgnored(n.repair(ctx)) }

func (n *Node) repair(ctx context.Context) error {
	n.RepairDNS()
	n.mu.Lock()
	damaged, memory := n.activeDiskFault != DiskFault{} || n.savedMaxMemory != "", n.savedMaxMemory
	n.activeDiskFault = DiskFault{}
	n.mu.Unlock()
	var err error
	switch n.State() {
	case StatePaused:
		err = n.Resume()
	case StateKilled, StateStopped:
		err = n.restartAfterFix(ctx)
	}
	if err == nil && memory != "" {
		err = n.restoreMaxMemory(ctx, memory)
	}
	if err == nil && damaged {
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
		n.mu.Lock()
		n.savedMaxMemory = ""
		n.mu.Unlock()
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

// EventPowerOff is [view.EventPowerOff].
const EventPowerOff = view.EventPowerOff

func parsePowerOff(args []string) (commandFunc, error) {
	if last := len(args) - 1; last > 0 && args[last] == "torn" {
		return perNode("power-off", func(_ context.Context, n *Node) error { return n.PowerOffTorn() })(args[:last])
	}
	return perNode("power-off", func(_ context.Context, n *Node) error { return n.PowerOff() })(args)
}

func parseCheckAOF(args []string) (commandFunc, error) {
	names := slices.DeleteFunc(slices.Clone(args), func(word string) bool { return word == "--fix" })
	if len(names) != 1 {
		return nil, say.Errorf("want a node, and --fix to cut off what is damaged", "需要一个节点；要截掉损坏的部分，再加上 --fix")
	}
	return func(ctx context.Context, l *Lab) (string, error) {
		n, err := l.FindNode(ctx, names[0])
		if err != nil {
			return "", err
		}
		return n.CheckAOF(len(args) > 1)
	}, nil
}

// poweredInstance is an Instance of a backend with CanPowerOff.
type poweredInstance interface {
	// PowerOff ends the instance if it still runs, and returns how many bytes its files have lost.
	PowerOff(torn bool) (lost int64, err error)
}

// powerGrid is the FaultPlane of a backend with CanPowerOff.
type powerGrid interface {
	PowerOff(id string)
	IsPoweredOff(id string) bool
}

// aofChecker is a Backend that has redis-check-aof.
type aofChecker interface {
	CheckAOF(manifest string, fix bool) (output string)
}

// PowerOff cuts the power of the node's machine. The append-only file keeps only a random part of what was not synced. Unlike after Kill,
// nobody is told: connections to the node stay open but silent, and new ones hang. Whatever starts the node brings the power back, and the
// old connections are reset then.
//
// Child processes can't lose unsynced data, so there PowerOff needs a sentinel, appendonly no or appendfsync always.
func (n *Node) PowerOff() error { return n.lab.failIfIgnored(n.powerOff(false)) }

// PowerOffTorn is PowerOff on a file system that has recorded the length of the append-only file, but not its data. What was not synced
// reads as zeros, so the node refuses to start until [Node.CheckAOF] has fixed the file.
func (n *Node) PowerOffTorn() error { return n.lab.failIfIgnored(n.powerOff(true)) }

func (n *Node) powerOff(torn bool) error {
	n.lifecycleMu.Lock()
	defer n.lifecycleMu.Unlock()
	if n.IsPoweredOff() {
		return say.Errorf("%s is off already: power-on starts it", "%s 已经关机：可用 power-on 启动", n.ID())
	}
	if err := n.checkPowerOff(torn); err != nil {
		return err
	}
	inst, ok := n.instance().(poweredInstance)
	var lost int64
	end := func(Instance) (err error) { lost, err = inst.PowerOff(torn); return err }
	at, runs := n.lab.Clock().Now(), n.PID() != 0
	var err error
	switch {
	case !ok && runs:
		n.restorePower(true) // first, or the peers would see the connections end
		err = n.terminate("power-off", StateKilled, Instance.Kill)
	case !ok:
		n.restorePower(true)
	case runs:
		err = n.terminate("power-off", StateKilled, end)
	default:
		err = end(nil)
	}
	if err != nil {
		return err
	}
	text := say.Textf("%s lost power", "%s 断电", n.ID())
	if lost > 0 {
		text = say.Textf("%s lost power, and %d bytes that were not synced", "%s 断电，丢失了 %d 字节未同步的数据", n.ID(), lost)
	}
	n.lab.publishEvent(n.ID(), EventPowerOff, text, map[string]string{"lost": strconv.FormatInt(lost, 10), "torn": strconv.FormatBool(torn && lost > 0)})
	if runs {
		n.publishExitEvent(at, EventKilled)
	}
	return nil
}

// silencesMachines reports whether a backend without CanPowerOff can still kill a node in silence.
func silencesMachines(b Backend) bool {
	s, ok := b.(interface{ SilencesMachines() bool })
	return ok && s.SilencesMachines()
}

// checkPowerOff returns an error if the backend can't show what a power failure does to the node.
func (n *Node) checkPowerOff(torn bool) error {
	b := n.lab.backend
	switch {
	case b.Capabilities().PowersOff:
		return nil
	case !silencesMachines(b):
		return say.Errorf("power-off can't silence this backend's nodes: %w", "power-off 无法让这个后端的节点静默：%w", backend.Lacks(b, CanPowerOff))
	case torn:
		return say.Errorf("power-off torn works only on nodes in this process: %w", "power-off torn 只能用于本进程中的节点：%w", backend.Lacks(b, CanPowerOff))
	case n.spec.Sentinel || n.currentSetting("appendonly", "no") == "no" || n.currentSetting("appendfsync", "everysec") == "always":
		return nil
	}
	return say.Errorf("%s would keep the writes that it hasn't synced; set appendfsync=always or appendonly=no, or use the inproc backend: %w",
		"%s 不会丢失尚未同步的写入；请设置 appendfsync=always 或 appendonly=no，或使用 inproc 后端：%w", n.ID(), backend.Lacks(b, CanPowerOff))
}

// currentSetting returns a setting in lower case: from the node if it answers, otherwise from its configuration file.
func (n *Node) currentSetting(name, fallback string) string {
	if n.State() == StateUp {
		replies, err := n.probeWithRetry(n.lab.ctx, []string{"CONFIG", "GET", name})
		if err == nil && len(replies[0].Items) == 2 {
			return replies[0].Items[1].Text
		}
	}
	return strings.ToLower(n.directiveValue(name, fallback))
}

// IsPoweredOff reports whether the node's machine has no power.
func (n *Node) IsPoweredOff() bool {
	grid, ok := n.lab.backend.Faults().(powerGrid)
	return ok && grid.IsPoweredOff(n.ID())
}

// restorePower silences the node's machine if wasOff is true. It leaves the process and its files alone.
func (n *Node) restorePower(wasOff bool) {
	if grid, ok := n.lab.backend.Faults().(powerGrid); ok && wasOff {
		grid.PowerOff(n.ID())
	}
}

// PowerOn boots the node's machine, which starts the node unless it runs. If the node refuses to start, as with a damaged file, that is an
// [EventExited] and not an error.
func (n *Node) PowerOn(ctx context.Context) error {
	n.lifecycleMu.Lock()
	defer n.lifecycleMu.Unlock()
	if n.PID() != 0 {
		return nil
	}
	before := n.Logs()
	err := n.launchLocked(ctx)
	logs := n.Logs()
	if err == nil || ctx.Err() != nil || slices.Equal(logs, before) { // without a log line, the node has not even tried
		return err
	}
	n.lab.publishEvent(n.ID(), EventExited, say.Textf("%s refuses to start%s", "%s 拒绝启动%s", n.ID(), logTail(lists.Tail(logs, 1))), nil)
	return nil
}

// CheckAOF runs redis-check-aof on the append-only files of a node that doesn't run, and returns what it prints. With fix, it cuts the
// last file off where the damage begins.
func (n *Node) CheckAOF(fix bool) (output string, err error) {
	n.lifecycleMu.Lock()
	defer n.lifecycleMu.Unlock()
	manifest := filepath.Join(n.Dir(), filepath.Base(n.directiveValue("appenddirname", "appendonlydir")),
		filepath.Base(n.directiveValue("appendfilename", "appendonly.aof"))+".manifest")
	checker, ok := n.lab.backend.(aofChecker)
	switch {
	case n.spec.Sentinel:
		return "", n.requireDataNode()
	case !ok:
		return "", say.Errorf("check-aof is %w; run redis-check-aof %s", "check-aof：%w；请运行 redis-check-aof %s", ErrUnsupported, manifest)
	case n.PID() != 0:
		return "", say.Errorf("%s is %s: kill or stop it first", "%s %s：请先 kill 或 stop", n.ID(), n.State())
	}
	return checker.CheckAOF(manifest, fix), nil
}

// restartAfterFix starts a node that doesn't run. If the node refuses a file that a power failure has torn, it fixes the file.
func (n *Node) restartAfterFix(ctx context.Context) error {
	err := n.Restart(ctx)
	if err == nil || !slices.ContainsFunc(n.lab.Events(), func(e Event) bool { return e.Node == n.ID() && e.Kind == EventPowerOff && e.Fields["torn"] == "true" }) {
		return err
	}
	if _, err := n.CheckAOF(true); err != nil {
		return err
	}
	return n.Restart(ctx)
}
