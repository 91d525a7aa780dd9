package evidence

import (
	"time"

	"redislab/lab/evidence/internal/reading"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/view"
)

// Observation is what somebody who watches a node over time knows, and no single reply shows. What is unknown is zero.
type Observation struct {
	Addr    string
	Name    string   // what sentences call it, if not its address
	Aliases []string // the other addresses by which nodes know it

	FormerAddrs []string // that it has given up, and that no other node has

	Role          view.Role // by its last reply
	IsSilent      bool      // it owes a reply
	NeedsLogin    bool
	PID           int    // of its process on this machine, while that exists
	Container     string // its name, while the node runs in one
	IsSuspended   bool   // that process or container
	IsReplaced    bool   // it was a master, and a replica that took over answers
	WasEmpty      bool   // when it became a replica
	CameBackEmpty bool   // its last process had keys, and the present one has had none
	WasWiped      bool   // it restarted as a master without its keys, whatever it holds or is now
	LacksWrites   bool   // it is a master, and a client has just missed writes that had been acknowledged
	WasCutOff     bool   // by a network partition, when it was last considered down as a master
	FormerMaster  string // of the process before the present one
	FormerDir     string // of its last process that was a member of a cluster

	CheckedRestarts []CheckedRestart // its latest ones, oldest first

	File     *ConfigFile // that its process was started with
	FileName string      // what sentences call that file
	IsEdited bool        // that file, since the process has read it

	LastReply time.Time // of a node that no longer answers
}

// parsed returns the observation with what its file shows, and without the file's text.
func (o Observation) parsed() state.Observation {
	parsed := state.Observation{
		Addr: o.Addr, Role: o.Role, IsSilent: o.IsSilent, NeedsLogin: o.NeedsLogin,
		PID: o.PID, IsSuspended: o.IsSuspended, IsReplaced: o.IsReplaced, WasEmpty: o.WasEmpty,
		Name: reading.StripControls(o.Name), Aliases: o.Aliases, Container: reading.StripControls(o.Container),
		CameBackEmpty: o.CameBackEmpty, FormerMaster: o.FormerMaster, FormerDir: reading.StripControls(o.FormerDir),
		LastReply: o.LastReply.UTC(), WasWiped: o.WasWiped, FormerAddrs: o.FormerAddrs, LacksWrites: o.LacksWrites,
		WasCutOff: o.WasCutOff,
	}
	for _, r := range o.CheckedRestarts {
		parsed.CheckedRestarts = append(parsed.CheckedRestarts, state.CheckedRestart(r))
	}
	if o.IsEdited {
		parsed.EditedFile = reading.StripControls(o.FileName)
	}
	if o.File != nil {
		parsed.File = o.File.named(o.FileName)
	}
	return parsed
}
