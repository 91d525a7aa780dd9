package replication

import (
	"cmp"
	"strings"
	"time"

	"redislab/node/engine/command"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/core"
	"redislab/node/machine/repl"
)

// failoverArgs are the arguments of FAILOVER.
type failoverArgs struct {
	abort, force bool
	host         string
	port         int64
	timeout      int64
}

func parseFailover(ctx *command.Ctx) (a failoverArgs, problem string) {
	for i := 1; i < len(ctx.Argv); i++ {
		left := len(ctx.Argv) - i - 1
		switch word := strings.ToLower(ctx.Arg(i)); {
		case word == "timeout" && left >= 1 && a.timeout == 0:
			v, ok := core.IntArg(ctx, i+1)
			if !ok {
				return a, command.ErrNotInteger
			}
			if v <= 0 {
				return a, command.ErrFailoverTimeout
			}
			a.timeout = v
			i++
		case word == "abort" && len(ctx.Argv) == 2:
			a.abort = true
		case word == "to" && left >= 2 && a.host == "":
			a.host = ctx.Arg(i + 1)
			v, ok := core.IntArg(ctx, i+2)
			if !ok {
				return a, command.ErrNotInteger
			}
			a.port = v
			i += 2
		case word == "force" && !a.force:
			a.force = true
		default:
			return a, command.ErrSyntax
		}
	}
	return a, ""
}

func (rep *Shell) cmdFailover(ctx *command.Ctx) {
	if rep.ClusterOpen {
		ctx.Error(command.ErrFailoverCluster)
		return
	}
	a, problem := parseFailover(ctx)
	if problem = cmp.Or(problem, rep.failoverRefusal(a)); problem != "" {
		ctx.Error(problem)
		return
	}
	if a.abort {
		rep.Step(repl.AbortFailover{Reason: "Failover manually aborted"})
		ctx.OK()
		return
	}
	// No GETACK: it would move the offset that the replica has to reach.
	timeout := time.Duration(a.timeout) * time.Millisecond
	rep.Step(repl.Failover{Host: a.host, Port: int(a.port), Timeout: timeout, Force: a.force})
	if timeout > 0 {
		rep.Host.AfterFunc(timeout, rep.onReplicasChanged)
	}
	ctx.OK()
}

// failoverRefusal returns the error for a FAILOVER that the node's state doesn't allow, or "".
func (rep *Shell) failoverRefusal(a failoverArgs) string {
	running := rep.replica.FailoverState() != repl.FailoverNone
	switch target := rep.replicaAt(a.host, int(a.port)); {
	case a.abort && !running:
		return command.ErrNoFailover
	case a.abort:
	case running:
		return command.ErrFailoverRunning
	case rep.IsReplica():
		return command.ErrFailoverOnReplica
	case len(rep.master.replicaLinks) == 0:
		return command.ErrFailoverNoReplicas
	case a.force && (a.timeout == 0 || a.host == ""):
		return command.ErrFailoverForce
	case a.host != "" && target == nil:
		return command.ErrFailoverNotReplica
	case a.host != "" && target.state != replicaOnline:
		return command.ErrFailoverNotOnline
	}
	return ""
}

// replicaAt returns the replica that announced this address, nil if there is none.
func (rep *Shell) replicaAt(host string, port int) *replicaLink {
	for _, l := range rep.master.replicaLinks {
		if strings.EqualFold(l.address(), host) && l.port == port {
			return l
		}
	}
	return nil
}

// acceptFailover handles the FAILOVER of a master that hands over to us: the node promotes itself and can serve the PSYNC. It returns
// false after an error reply.
func (rep *Shell) acceptFailover(ctx *command.Ctx) bool {
	if !strings.EqualFold(ctx.Arg(3), "failover") {
		return true
	}
	rep.LogRoutine("Failover request received for replid %s.", ctx.Arg(1))
	if !rep.IsReplica() {
		ctx.Error(command.ErrPsyncFailoverMaster)
		return false
	}
	if !strings.EqualFold(ctx.Arg(1), rep.history.ID) {
		ctx.Error(command.ErrPsyncFailoverReplid)
		return false
	}
	rep.Step(repl.Unfollow{})
	rep.replNoticef("MASTER MODE enabled (failover request from '%s')", ctx.Client.(*clients.Client).LogLine())
	return true
}
