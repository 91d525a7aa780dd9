package runbook

import (
	"slices"

	"redislab/lab/say"
)

// Risk is the way in which advice can erase keys. It is for advice of a sentence or two, which lacks the backups that
// a procedure makes.
type Risk int

// The risks.
const (
	NoRisk       Risk = iota
	StartsMaster      // its replicas copy whatever it has loaded
	SyncsReplica      // a node without a link gets its master's data
	ResetsNode        // a running node restarts, becomes a replica, or loses its files or slots
)

var warnings = map[Risk]say.Text{
	StartsMaster: {
		En: "A master that restarts without an append-only file can empty its replicas: first promote one, or back it up.",
		Zh: "没有 AOF 的主节点重启后可能清空从节点：请先提升一个从节点，或备份它的数据。",
	},
	SyncsReplica: {
		En: "A replica loses the keys that its master lacks, so back those up first.",
		Zh: "从节点会丢失主节点上没有的键，请先备份这些键。",
	},
	ResetsNode: {
		En: "The repair can erase keys: first send `SAVE` to each node that has some, and copy its data folder.",
		Zh: "修复时可能丢失键：请先对每个有键的节点执行 `SAVE`，并复制它的数据目录。",
	},
}

// Warning returns the sentence that must follow the advice, or the zero Text for NoRisk.
func (r Risk) Warning() say.Text { return warnings[r] }

// Among returns NoRisk if the servers that would lose their keys are known to be empty. Otherwise it returns r.
func (r Risk) Among(servers []*Node) Risk {
	exposed := filter(servers, r.exposes)
	mayHaveKeys := func(n *Node) bool { return n.Keys != 0 || n.IsDown }
	if len(exposed) == 0 || slices.ContainsFunc(exposed, mayHaveKeys) {
		return r
	}
	return NoRisk
}

func (r Risk) exposes(n *Node) bool {
	switch r {
	case StartsMaster:
		return !n.IsMaster
	case SyncsReplica:
		return n.IsDown || !n.IsMaster && !n.IsLinked
	}
	return !n.IsDown
}

// Erases reports whether one of the steps destroys data.
func Erases(steps []Step) bool {
	return slices.ContainsFunc(steps, func(s Step) bool { return s.Erases != say.Text{} })
}
