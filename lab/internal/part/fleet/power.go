package fleet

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

// poweredInstance is an Instance of a backend with CanPowerOff.
type poweredInstance interface {
	// PowerOff ends the instance if it still runs, and returns how many bytes its files have lost.
	PowerOff(torn bool) (lost int64, err error)
}

// aofChecker is a Backend that has redis-check-aof.
type aofChecker interface {
	CheckAOF(manifest string, fix bool) (output string)
}

// PowerOff cuts the power of the node's machine. With torn, what was not synced reads as zeros.
func (n *Node) PowerOff(torn bool) error {
	n.lockProcess()
	defer n.process.Unlock()
	if n.IsPoweredOff() {
		return StateErrorf("%s is off already: power-on starts it", "%s 已经关机：可用 power-on 启动", n.ID())
	}
	if err := n.checkPowerOff(torn); err != nil {
		return err
	}
	inst, ok := n.Instance().(poweredInstance)
	var lost int64
	end := func(backend.Instance) (err error) { lost, err = inst.PowerOff(torn); return err }
	at, runs := n.fleet.Clock().Now(), n.PID() != 0
	var err error
	switch {
	case !ok && runs:
		n.restorePower(true) // first, or the peers would see the connections end
		err = n.terminate("power-off", view.StateKilled, backend.Instance.Kill)
	case !ok:
		n.restorePower(true)
	case runs:
		err = n.terminate("power-off", view.StateKilled, end)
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
	n.fleet.Publish(n.ID(), view.EventPowerOff, text, map[string]string{"lost": strconv.FormatInt(lost, 10), "torn": strconv.FormatBool(torn && lost > 0)})
	if runs {
		n.publishExitEvent(at, view.EventKilled)
	}
	return nil
}

// SilencesMachines reports whether a backend without CanPowerOff can still kill a node in silence.
func SilencesMachines(b backend.Backend) bool {
	s, ok := b.(interface{ SilencesMachines() bool })
	return ok && s.SilencesMachines()
}

// checkPowerOff returns an error if the backend can't show what a power failure does to the node.
func (n *Node) checkPowerOff(torn bool) error {
	b := n.fleet.backend
	switch {
	case b.Capabilities().PowersOff:
		return nil
	case !SilencesMachines(b):
		return say.Errorf("power-off can't silence this backend's nodes: %w", "power-off 无法让这个后端的节点静默：%w", backend.Lacks(b, backend.CanPowerOff))
	case torn:
		return say.Errorf("power-off torn works only on nodes in this process: %w", "power-off torn 只能用于本进程中的节点：%w", backend.Lacks(b, backend.CanPowerOff))
	case n.spec.Sentinel || n.currentSetting("appendonly", "no") == "no" || n.currentSetting("appendfsync", "everysec") == "always":
		return nil
	}
	return say.Errorf("%s would keep the writes that it hasn't synced; set appendfsync=always or appendonly=no, or use the inproc backend: %w",
		"%s 不会丢失尚未同步的写入；请设置 appendfsync=always 或 appendonly=no，或使用 inproc 后端：%w", n.ID(), backend.Lacks(b, backend.CanPowerOff))
}

// currentSetting returns a setting in lower case: from the node if it answers, otherwise from its configuration file.
func (n *Node) currentSetting(name, fallback string) string {
	if n.State() == view.StateUp {
		replies, err := n.ProbeWithRetry(n.fleet.Ctx, []string{"CONFIG", "GET", name})
		if err == nil && len(replies[0].Items) == 2 {
			return replies[0].Items[1].Text
		}
	}
	return strings.ToLower(n.DirectiveValue(name, fallback))
}

// restorePower silences the node's machine if wasOff is true. It leaves the process and its files alone.
func (n *Node) restorePower(wasOff bool) {
	if grid, ok := n.fleet.backend.Faults().(powerGrid); ok && wasOff {
		grid.PowerOff(n.ID())
	}
}

// PowerOn boots the node's machine. If the node refuses to start, that is an event and not an error.
func (n *Node) PowerOn(ctx context.Context) error {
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
	n.fleet.Publish(n.ID(), view.EventExited, say.Textf("%s refuses to start%s", "%s 拒绝启动%s", n.ID(), logfile.Ending(lists.Tail(logs, 1))), nil)
	return nil
}

// CheckAOF runs redis-check-aof on the append-only files of a node that doesn't run, and returns what it prints. With fix, it cuts the
// last file off where the damage begins.
func (n *Node) CheckAOF(fix bool) (output string, err error) {
	n.lockProcess()
	defer n.process.Unlock()
	manifest := filepath.Join(n.Dir(), filepath.Base(n.DirectiveValue("appenddirname", "appendonlydir")),
		filepath.Base(n.DirectiveValue("appendfilename", "appendonly.aof"))+".manifest")
	checker, ok := n.fleet.backend.(aofChecker)
	switch {
	case n.spec.Sentinel:
		return "", n.RequireDataNode()
	case !ok:
		return "", say.Errorf("check-aof is %w; run redis-check-aof %s", "check-aof：%w；请运行 redis-check-aof %s", backend.ErrUnsupported, manifest)
	case n.PID() != 0:
		return "", errStillRuns(n)
	}
	return checker.CheckAOF(manifest, fix), nil
}
