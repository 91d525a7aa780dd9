package node

import (
	"time"

	"redislab/node/command"
	"redislab/node/version"
)

// No key expires in the middle of a script or a transaction. In Redis 7.0 their commands still see time pass: in TIME, in PTTL, and
// when they set an expiry. Later releases show them only the moment at which the whole began.
const frozenTimeSince = version.Redis72

// advancePastLastCommand moves the time on to the end of the last command. Call it before and after a script or a transaction: two of them in one
// batch must not get the same reply to TIME, and nobody may see an earlier time than they did.
func (n *Node) advancePastLastCommand() {
	if !n.inExec {
		n.onEnter(n.now.Add(n.lastCommandEnd - n.now.Sub(n.startedAt)))
		if n.scripts.frozenTime = n.now; n.cfg.Ahead != nil {
			n.scripts.frozenTime = n.now.Add(n.keyClockOffset())
		}
	}
}

// commandTime returns what the clock shows to a command.
func (n *Node) commandTime(ctx *command.Ctx) time.Time {
	if (n.inExec || ctx.Scripted) && n.version.Behaves(frozenTimeSince) {
		return n.scripts.frozenTime
	}
	return n.host.Now().Add(n.keyClockOffset())
}
