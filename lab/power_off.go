package lab

import (
	"context"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/logfile"
	"redislab/lab/say"
	"redislab/lab/view"
)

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
func (n *Node) PowerOff() error {
	return n.lab.record(n.change("power-off", "power-on"), failsThroughAll, n.powerOff(false))
}

// PowerOffTorn is PowerOff on a file system that has recorded the length of the append-only file, but not its data. What was not synced
// reads as zeros, so the node refuses to start until [Node.CheckAOF] has fixed the file.
func (n *Node) PowerOffTorn() error {
	f := n.change("power-off", "power-on")
	f.Line += " torn"
	return n.lab.record(f, failsThroughAll, n.powerOff(true))
}

func (n *Node) powerOff(torn bool) error {
	n.lockProcess()
	defer n.process.Unlock()
	if n.IsPoweredOff() {
		return stateErrorf("%s is off already: power-on starts it", "%s 已经关机：可用 power-on 启动", n.ID())
	}
	if err := n.checkPowerOff(torn); err != nil {
		return err
	}
	inst, ok := n.instance().(poweredInstance)
	var lost int64
	end := func(backend.Instance) (err error) { lost, err = inst.PowerOff(torn); return err }
	at, runs := n.lab.Clock().Now(), n.PID() != 0
	var err error
	switch {
	case !ok && runs:
		n.restorePower(true) // first, or the peers would see the connections end
		err = n.terminate("power-off", StateKilled, backend.Instance.Kill)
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
	f := namedRepair("power-on "+n.ID(), n.PID() == 0)
	return n.lab.record(f, failsIfUnknown, n.powerOn(ctx))
}

func (n *Node) powerOn(ctx context.Context) error {
	n.lockProcess()
	defer n.process.Unlock()
	if n.PID() != 0 {
		return nil
	}
	before := n.Logs()
	err := n.launchLocked(ctx)
	logs := n.Logs()
	if err == nil || ctx.Err() != nil || slices.Equal(logs, before) { // without a log line, the node has not even tried
		return err
	}
	n.lab.publishEvent(n.ID(), EventExited, say.Textf("%s refuses to start%s", "%s 拒绝启动%s", n.ID(), logfile.Ending(lists.Tail(logs, 1))), nil)
	return nil
}

// CheckAOF runs redis-check-aof on the append-only files of a node that doesn't run, and returns what it prints. With fix, it cuts the
// last file off where the damage begins.
func (n *Node) CheckAOF(fix bool) (output string, err error) {
	n.lockProcess()
	defer n.process.Unlock()
	manifest := filepath.Join(n.Dir(), filepath.Base(n.directiveValue("appenddirname", "appendonlydir")),
		filepath.Base(n.directiveValue("appendfilename", "appendonly.aof"))+".manifest")
	checker, ok := n.lab.backend.(aofChecker)
	switch {
	case n.spec.Sentinel:
		return "", n.requireDataNode()
	case !ok:
		return "", say.Errorf("check-aof is %w; run redis-check-aof %s", "check-aof：%w；请运行 redis-check-aof %s", ErrUnsupported, manifest)
	case n.PID() != 0:
		return "", errStillRuns(n)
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
