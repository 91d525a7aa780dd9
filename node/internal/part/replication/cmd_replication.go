package replication

import (
	"cmp"
	"strconv"
	"strings"

	"redislab/node/engine/command"
	"redislab/node/engine/persist"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/core"
	"redislab/node/machine/repl"
)

func (rep *Shell) Handlers() map[string]command.Handler {
	return map[string]command.Handler{
		"replicaof": rep.cmdReplicaof, "slaveof": rep.cmdReplicaof, "role": rep.cmdRole, "wait": rep.cmdWait, "waitaof": rep.cmdWaitAOF,
		"replconf": rep.cmdReplconf, "psync": rep.cmdSync, "sync": rep.cmdSync, "failover": rep.cmdFailover,
	}
}

func (rep *Shell) cmdReplicaof(ctx *command.Ctx) {
	if rep.ClusterOpen {
		ctx.Error(command.ErrReplicaofCluster)
		return
	}
	if rep.replica.FailoverState() != repl.FailoverNone {
		ctx.Error(command.ErrReplicaofFailover)
		return
	}
	host, word := ctx.Arg(1), ctx.Arg(2)
	if strings.EqualFold(host, "no") && strings.EqualFold(word, "one") {
		if rep.IsReplica() {
			rep.Step(repl.Unfollow{})
			rep.replNoticef("MASTER MODE enabled (user request from '%s')", ctx.Client.(*clients.Client).LogLine())
		}
		ctx.OK()
		return
	}
	if ctx.Client.(*clients.Client).HasFlag(clients.FlagReplica) {
		ctx.Error("ERR Command is not valid when client is a replica.")
		return
	}
	port, ok := core.IntArg(ctx, 2)
	if !ok || port < 0 || port > 65535 {
		ctx.Error(command.ErrMasterPort)
		return
	}
	if master := rep.replica.View().Master; strings.EqualFold(master.Host, host) && master.Port == int(port) {
		rep.replNoticef("REPLICAOF would result into synchronization with the master we are already connected with. No operation performed.")
		ctx.Simple("OK Already connected to specified master")
		return
	}
	rep.Step(repl.Follow{Host: host, Port: int(port)})
	rep.Noticef("REPLICAOF %s:%d enabled (user request from '%s')", host, port, ctx.Client.(*clients.Client).LogLine())
	ctx.OK()
}

func (rep *Shell) cmdRole(ctx *command.Ctx) {
	if rep.IsReplica() {
		v := rep.replica.View()
		ctx.Array(5)
		ctx.BulkString("slave")
		ctx.BulkString(v.Master.Host)
		ctx.Int(int64(v.Master.Port))
		ctx.BulkString(v.State.String())
		offset := int64(-1)
		if rep.replica.Connected() {
			offset = rep.history.Offset
		}
		ctx.Int(offset)
		return
	}
	ctx.Array(3)
	ctx.BulkString("master")
	ctx.Int(rep.history.Offset)
	m, count := ctx.Defer(), 0
	for _, l := range rep.master.replicaLinks {
		if l.state != replicaOnline {
			continue
		}
		ctx.Array(3)
		ctx.BulkString(l.address())
		ctx.BulkString(strconv.Itoa(l.port))
		ctx.BulkString(strconv.FormatInt(l.ackOffset, 10))
		count++
	}
	ctx.PutArray(m, count)
}

// address returns the address that the replica announced, or else its connection's.
func (l *replicaLink) address() string {
	return cmp.Or(l.ip, l.c.IP())
}

// ReplStateToSave reports whether an RDB file should contain our place in the replication history, and which
// database the stream has selected.
func (rep *Shell) ReplStateToSave() (db int, ok bool) {
	if rep.IsReplica() {
		return rep.replica.streamDB, rep.replica.HasMasterHistory()
	}
	if rep.master.backlog == nil {
		return 0, false
	}
	return max(rep.lastPropagatedDB, 0), true
}

// RestoreReplState continues from the place in the replication history that our own RDB file contains. A replica offers that place to its
// master. A master keeps it as its second ID, for the replicas that it had.
func (rep *Shell) RestoreReplState(l *persist.Load) {
	aux := l.Aux
	id := aux["repl-id"]
	offset, err := strconv.ParseInt(aux["repl-offset"], 10, 64)
	if len(id) != len(repl.NoID) || err != nil || offset < 0 {
		return
	}
	if rep.Disk.StartsAsReplica() {
		rep.history.ID, rep.history.Offset = id, offset
		rep.Step(repl.Recovered{})
		rep.replica.streamDB, _ = strconv.Atoi(aux["repl-stream-db"])
		return
	}
	rep.history.ID2, rep.history.Second = id, offset+1
	rep.history.Offset += offset
	rep.createBacklog()
	// The replicas still have the keys that were expired when we loaded the file.
	word := "DEL"
	if rep.Settings.LazyExpire {
		word = "UNLINK"
	}
	for _, k := range l.Expired {
		rep.PropagateNow(k.DB, [][]byte{[]byte(word), []byte(k.Name)})
	}
}

// DebugReplicate adds its arguments to the replication stream without running them.
func (rep *Shell) DebugReplicate(ctx *command.Ctx) {
	rep.PropagateNow(-1, ctx.Argv[2:])
	ctx.OK()
}

// DebugChangeReplID gives the node a new replication ID, so that no replica can continue from the history so far.
func (rep *Shell) DebugChangeReplID(ctx *command.Ctx) {
	rep.Noticef("Changing replication IDs after receiving change-repl-id")
	rep.history.Restart(rep.NewID())
	ctx.OK()
}
