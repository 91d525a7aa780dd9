// Package runbook says what to do about a problem of a Redis deployment. Its functions are pure.
//
//	text, lesson := runbook.Advice("master-down")
//	for _, p := range runbook.Procedures() {
//		show(p.Steps(runbook.Situation{Problem: "master-down", Node: master, Shard: shard}))
//	}
//
// A problem is named like the findings of package evidence. The tests carry out every procedure on real servers.
package runbook

import (
	"slices"
	"strings"

	"redislab/lab/say"
)

// Node is what is known about a server or a sentinel.
type Node struct {
	Name       string // for sentences: its address, if that is known
	Host, Port string // "" if unknown
	ID         string // in a cluster
	Dir        string // of its data files; "" if unknown
	Priority   string // replica-priority; "" if unknown
	Keys       int64  // negative if unknown

	// Databases is how many databases it has in a cluster: 1, more, or 0 if unknown. More than 1 may be a lower bound.
	Databases int

	IsMaster, IsDown, HasSlots bool

	HasReplied           bool // the fields below are known
	Offset, Memory       int64
	IsLinked             bool // to its master
	NeverSynced          bool // since it started
	HasAOF               bool
	CantSave, CantAppend bool
	IsHandingOver        bool // after the command FAILOVER
}

// Shard is the servers that hold, or should hold, the same data.
type Shard struct {
	Servers   []*Node
	Name      string // that sentinels know the master by
	Quorum    int
	Sentinels []*Node // that run
	Witness   *Node   // one of them that considers the master down, or nil
}

// Situation is a problem that isn't over.
type Situation struct {
	Problem     string
	Node, Other *Node   // that the problem is about; nil if unknown
	Shard               // of Node
	Cluster     []*Node // all members; none outside a cluster
	HasMajority bool    // most masters of the cluster are known to run
	Managed     string  // the service that runs the servers, if any
}

// Step is one step of a procedure.
type Step struct {
	Text    say.Text
	Addr    string   // of the node that it acts on, if that is known
	Command string   // for a POSIX shell; "" if the text says all
	Erases  say.Text // the data that it destroys
}

// Scope is what one run of a procedure repairs.
type Scope int

// The scopes.
const (
	OneNode Scope = iota
	OneShard
	AllNodes
)

// Procedure is the remedy for some problems.
type Procedure struct {
	Name  string
	Scope Scope

	problems string
	write    func(*plan)
}

var procedures = []Procedure{
	{"recover-master", OneShard, "master-down no-majority no-quorum not-agreed no-replica election cooldown " +
		"cluster-no-majority cluster-no-replica cluster-old-data cluster-election " + startProblems, (*plan).recoverMaster},
	{"break-circle", OneShard, "no-master", (*plan).breakCircle},
	{"end-split-brain", OneNode, "two-masters", (*plan).endSplitBrain},
	{"restore", OneShard, "empty-restart old-snapshot emptied stale-promotion flushed", (*plan).restore},
	{"repair-disk", OneNode, "save-failed aof-failed", (*plan).repairDisk},
	{"raise-maxmemory", OneNode, "out-of-memory", (*plan).raiseMaxmemory},
	{"waive-replicas", OneNode, "min-replicas", (*plan).waiveReplicas},
	{"unpause", OneNode, "paused", (*plan).unpause},
	{"kill-script", OneNode, "busy-script", (*plan).killScript},
	{"set-masterauth", OneShard, "replica-auth", (*plan).setMasterauth},
	{"lift-buffer-limit", OneNode, "buffer-limit", (*plan).liftBufferLimit},
	{"forget-sentinels", OneShard, "dead-sentinels no-majority", (*plan).forgetSentinels},
	{"renew-id", OneNode, "copied-id", (*plan).renewID},
	{"lower-quorum", OneShard, "no-quorum", (*plan).lowerQuorum},
	{"fix-slots", AllNodes, "open-slot unassigned-slots", (*plan).fixSlots},
	{"forget-nodes", AllNodes, "failed-node", (*plan).forgetNodes},
	{"meet", AllNodes, "silent-bus", (*plan).meet},
}

// startProblems keep a server from starting until somebody removes their cause.
const startProblems = "bad-aof bad-rdb rdb-version bad-nodes-file no-access cant-listen bad-config host-memory exited"

func isOneOf(problem, list string) bool { return slices.Contains(strings.Fields(list), problem) }

// Procedures returns all procedures. Of those with steps for a situation, the first is the most urgent.
func Procedures() []Procedure { return slices.Clone(procedures) }

// Treats reports whether the procedure is meant for a problem.
func (p Procedure) Treats(problem string) bool { return isOneOf(problem, p.problems) }

// Steps returns what to do, or nil if the procedure doesn't fit the situation. The first step's text can stand alone.
func (p Procedure) Steps(s Situation) []Step {
	if s.Node == nil || !p.Treats(s.Problem) {
		return nil
	}
	out := plan{Situation: s}
	p.write(&out)
	if s.Managed != "" && len(out.steps) > 0 {
		return []Step{{Text: say.Textf("Check the events and backups of %s in the console of %s, and repair it there.",
			"请在 %[2]s 的控制台查看 %[1]s 的事件和备份，并在那里修复。", s.Node, s.Managed)}}
	}
	return out.steps
}

func (n *Node) String() string { return n.Name }
