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
	MovesSlots        // Redis's redis-cli moves only the keys of database 0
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
		En: "The repair can erase keys: first copy each node's data folder, then send `SAVE` and copy it again.",
		Zh: "修复时可能丢失键：请先复制每个节点的数据目录，再执行 `SAVE`，然后再复制一份。",
	},
	MovesSlots: {
		En: "If `INFO keyspace` on any master lists a database other than db0, " +
			"run redislab-node instead of redis-cli, which erases those keys.",
		Zh: "如果任何主节点的 `INFO keyspace` 列出了 db0 以外的数据库，" +
			"请把 redis-cli 换成 redislab-node，否则那些键会被清除。",
	},
}

// Warning returns the sentence that must follow the advice, or the zero Text for NoRisk.
func (r Risk) Warning() say.Text { return warnings[r] }

// Among returns NoRisk if the servers that would lose their keys are empty, and nothing suggests that their files
// have more. Otherwise it returns r.
func (r Risk) Among(servers []*Node) Risk {
	if r == MovesSlots {
		if hasOneDatabase(servers) {
			return NoRisk
		}
		return r
	}
	exposed := filter(servers, r.exposes)
	mayHaveKeys := func(n *Node) bool {
		mayIgnoreSnapshot := n.HasAOF && r == ResetsNode // which its next save or stop overwrites
		return n.Keys != 0 || n.IsDown || n.MayBeWiped || mayIgnoreSnapshot
	}
	if len(exposed) == 0 || slices.ContainsFunc(exposed, mayHaveKeys) {
		return r
	}
	return NoRisk
}

// hasOneDatabase reports whether some node of a cluster is known to have only database 0, and none to have more.
func hasOneDatabase(nodes []*Node) bool {
	most := 0
	for _, n := range nodes {
		most = max(most, n.Databases)
	}
	return most == 1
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

// CopyWarning returns the sentence that must precede all advice after a suspected wipe.
func CopyWarning() say.Text {
	return say.Text{
		En: "Copy the data files now, before any SAVE, stop, restart or resync: they may be the last copy.",
		Zh: "请立即复制数据文件，在此之前不要 SAVE、停止、重启或重新同步：它们可能是仅存的一份数据。",
	}
}

// CopyFirst returns steps that begin by copying the files of some nodes.
func CopyFirst(nodes []*Node, steps []Step) []Step {
	var p plan
	p.copyFiles(nodes...)
	isDone := func(s Step) bool {
		return slices.ContainsFunc(p.steps, func(o Step) bool { return o.Text == s.Text && o.Command == s.Command })
	}
	return slices.Concat(p.steps, slices.DeleteFunc(slices.Clone(steps), isDone))
}
