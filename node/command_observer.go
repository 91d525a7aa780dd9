package node

import "redislab/node/command"

// Served is a command that has run, see Config.Served. Its slices are valid during the call only.
type Served struct {
	Addr  string // of the client
	Argv  [][]byte
	Key   []byte // the first one; nil for none
	Wrote bool   // it has changed data

	// The place in the replication stream before the command. A replica has a write once its offset is higher.
	ReplID string
	Offset int64
}

func (n *Node) notifyCommandObserver(c *client, ctx *command.Ctx) {
	if c.hasFlag(flagScriptClient) && n.scripts.currentRun != nil {
		c = n.scripts.currentRun.caller
	}
	if c == nil || c.t == nil || c.hasFlag(flagMaster|flagReplica) {
		return
	}
	s := Served{Addr: c.addr, Argv: ctx.Argv, Wrote: ctx.Dirty > 0, ReplID: n.replHistory.ID, Offset: n.replHistory.Offset}
	if ctx.Spec.HasKeys() {
		if refs, _ := ctx.Spec.Keys(ctx.Argv); len(refs) > 0 { // with wrong arguments it has none
			s.Key = ctx.Argv[refs[0].Pos]
		}
	}
	n.cfg.Served(s)
}
