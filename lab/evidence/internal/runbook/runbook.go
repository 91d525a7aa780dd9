// Package runbook says what to do about a problem of a Redis deployment, and what that can cost.
//
//	steps := runbook.RecoverMaster.Steps(runbook.Situation{Problem: kinds.MasterDown, Node: master, Shard: shard})
//
// A problem is named like the findings of package evidence. The tests carry out every procedure on real servers.
//
// A [Lab] knows more than any evidence: the faults in force, and what its nodes had when they last answered. It takes
// the actions of the same procedures, leaves out the backups, and forecasts the cost.
//
// lab_remedies.go chooses a lab's actions, and lab_costs.go forecasts their cost. Without a repair, lab_looks.go picks
// a command to look with. The playground gets all three from evidence.LabAdviser, which adds the rules' advice.
package runbook

import (
	"time"

	"redislab/lab/evidence/kinds"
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

	MayBeWiped bool // its files may have keys that its memory has lost

	HasReplied                bool // the fields below are known
	Offset, Memory, MaxMemory int64
	Flushes                   int64 // calls of FLUSHALL, FLUSHDB and SWAPDB
	IsLinked                  bool  // to its master
	History                   History
	UnlinkedFor               time.Duration
	NeverLinked               bool // since it started, although it is a replica
	NeverSynced               bool // and it has loaded no replica's snapshot either
	HasAOF                    bool
	CantSave, CantAppend      bool
	IsHandingOver             bool // after the command FAILOVER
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
	Problem     kinds.Kind
	Node, Other *Node   // that the problem is about; nil if unknown
	Shard               // of Node
	Cluster     []*Node // all members; none outside a cluster
	HasMajority bool    // most masters of the cluster are known to run
	Managed     string  // the service that runs the servers, if any

	NeedsNoPassword bool // the master refuses a replica's masterauth because it has no password
	LacksPermission bool // the master accepts a replica's login, but its ACL refuses the sync
}

// Step is one step of a procedure.
type Step struct {
	Text    say.Text
	Addr    string   // of the node that it acts on, if that is known
	Command string   // for a POSIX shell; "" if the text says all
	Erases  say.Text // the data that it destroys
	Action  Action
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

	write func(*plan)
}

// The procedures. The rules of package evidence say which problems each is for.
var (
	RecoverMaster   = Procedure{"recover-master", OneShard, (*plan).recoverMaster}
	BreakCircle     = Procedure{"break-circle", OneShard, (*plan).breakCircle}
	EndSplitBrain   = Procedure{"end-split-brain", OneNode, (*plan).endSplitBrain}
	Restore         = Procedure{"restore", OneShard, (*plan).restore}
	RepairDisk      = Procedure{"repair-disk", OneNode, (*plan).repairDisk}
	RaiseMaxmemory  = Procedure{"raise-maxmemory", OneShard, (*plan).raiseMaxmemory}
	FreeConnections = Procedure{"free-connections", OneShard, (*plan).freeConnections}
	WaiveReplicas   = Procedure{"waive-replicas", OneNode, (*plan).waiveReplicas}
	Unpause         = Procedure{"unpause", OneNode, (*plan).unpause}
	KillScript      = Procedure{"kill-script", OneNode, (*plan).killScript}
	SetMasterauth   = Procedure{"set-masterauth", OneShard, (*plan).setMasterauth}
	BarReplica      = Procedure{"bar-replica", OneNode, (*plan).barReplica}
	LiftBufferLimit = Procedure{"lift-buffer-limit", OneNode, (*plan).liftBufferLimit}
	ForgetSentinels = Procedure{"forget-sentinels", OneShard, (*plan).forgetSentinels}
	RenewID         = Procedure{"renew-id", OneNode, (*plan).renewID}
	LowerQuorum     = Procedure{"lower-quorum", OneShard, (*plan).lowerQuorum}
	FixSlots        = Procedure{"fix-slots", AllNodes, (*plan).fixSlots}
	ForgetNodes     = Procedure{"forget-nodes", AllNodes, (*plan).forgetNodes}
	Meet            = Procedure{"meet", AllNodes, (*plan).meet}
	MeetAgain       = Procedure{"meet-again", OneNode, (*plan).meetAgain}
)

// Procedures returns all procedures.
func Procedures() []Procedure {
	return []Procedure{RecoverMaster, BreakCircle, EndSplitBrain, Restore, RepairDisk, RaiseMaxmemory, FreeConnections, WaiveReplicas, Unpause,
		KillScript, SetMasterauth, BarReplica, LiftBufferLimit, ForgetSentinels, RenewID, LowerQuorum, FixSlots, ForgetNodes,
		Meet, MeetAgain}
}

// startProblems keep a server from starting until somebody removes their cause.
var startProblems = []kinds.Kind{kinds.BadAOF, kinds.BadRDB, kinds.RDBVersion, kinds.BadNodesFile, kinds.NoAccess,
	kinds.CantListen, kinds.BadConfig, kinds.HostMemory, kinds.Exited}

// Steps returns what to do, or nil if the procedure doesn't fit the situation. The first step's text can stand alone.
func (p Procedure) Steps(s Situation) []Step {
	if s.Node == nil {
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
