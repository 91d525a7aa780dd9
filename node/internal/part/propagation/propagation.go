// Package propagation passes changes on to the append-only file, to replicas and to the targets of slot migrations. Changes are queued
// between BeginUnit and EndUnit, so that all effects of one command arrive as one transaction.
package propagation

import (
	"slices"

	"redislab/node/engine/command"
	"redislab/node/engine/persist"
	"redislab/node/engine/script"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/core"
	"redislab/node/redis/version"
)

// Queue holds the changes of the current unit of execution.
type Queue struct {
	Needs

	pending []propagatedCommand // what the current unit of execution propagates
	depth   int                 // depth of nested units
}

// Needs is what a Queue uses of the node's other parts.
type Needs struct {
	*core.Env
	AOF *persist.AOF

	Replication interface {
		AdvanceOffsetWithoutBacklog()
		HasReplicationStream() bool
		Offset() int64
		PropagateNow(db int, argv [][]byte)
	}
	Cluster interface {
		FeedExports(db int, argv [][]byte)
		IsExporting() bool
	}
	Scripts interface{ Targets() int }
}

// streamsChanges reports whether changes go to replicas or to the target of an export.
func (q *Queue) streamsChanges() bool {
	return q.Replication.HasReplicationStream() || q.Cluster.IsExporting()
}

// Force propagates a command although it changed no data: to replicas, and to the log if log is set.
func (q *Queue) Force(ctx *command.Ctx, log bool) {
	logs, replicas := q.propagationTargets(ctx)
	if log = log && logs; log || replicas {
		if ctx.Client.(*clients.Client).HasFlag(clients.FlagScriptClient) {
			ctx.Argv = slices.Clone(ctx.Argv) // as in AddCommand
		}
		q.pending = append(q.pending, propagatedCommand{ctx.DB.ID, ctx.Argv, log, replicas})
	}
}

// propagatedCommand is one command on its way to the append-only file, to replicas or to both.
type propagatedCommand struct {
	db                int
	argv              [][]byte
	toAOF, toReplicas bool
}

// BeginUnit and EndUnit enclose what is propagated together: a command with the deletions of expired keys that it caused, a whole EXEC,
// or the command of a blocked client that is served.
func (q *Queue) BeginUnit() { q.depth++ }

// EndUnit ends a unit of execution. The outermost one passes its changes on. c is the client that made them, or nil.
func (q *Queue) EndUnit(c *clients.Client) {
	q.depth--
	if q.depth == 0 && len(q.pending) > 0 {
		q.flush(c)
	}
}

func (q *Queue) flush(c *clients.Client) {
	several := len(q.pending) > 1 && (c == nil || !mayTouchAnyKey(c.Ctx.Spec))
	if several {
		q.propagate(&propagatedCommand{q.dbForPropagatedMulti(), MultiArgv, true, true})
	}
	for i := range q.pending {
		q.propagate(&q.pending[i])
		q.pending[i] = propagatedCommand{}
	}
	if several {
		q.propagate(&propagatedCommand{-1, execArgv, true, true})
	}
	q.pending = q.pending[:0]
	if c != nil {
		c.WriteOffset = q.Replication.Offset()
	}
}

// mayTouchAnyKey reports whether a command may come across any key. If it finds several expired keys, their deletions
// are propagated one by one.
func mayTouchAnyKey(spec *command.Spec) bool { return spec.Name == "scan" || spec.Name == "randomkey" }

// propagate writes a change to the append-only file, sends it to replicas, or both.
func (q *Queue) propagate(o *propagatedCommand) {
	if o.toAOF && q.AOF.Appends() {
		q.AOF.Append(o.db, o.argv)
		q.Replication.AdvanceOffsetWithoutBacklog()
	}
	if o.toReplicas {
		q.Replication.PropagateNow(o.db, o.argv)
		if q.Cluster.IsExporting() {
			q.Cluster.FeedExports(o.db, o.argv)
		}
	}
}

var (
	MultiArgv = [][]byte{[]byte("MULTI")}
	execArgv  = [][]byte{[]byte("EXEC")}
)

// AddCommand queues the changes of the command that has just run, for the log and for replicas.
func (q *Queue) AddCommand(ctx *command.Ctx) {
	log, replicas := q.propagationTargets(ctx)
	if ctx.NoPropagate || !log && !replicas {
		return
	}
	if ctx.Replaced == nil {
		if ctx.Client.(*clients.Client).HasFlag(clients.FlagScriptClient) {
			ctx.Argv = slices.Clone(ctx.Argv) // the script's next command reuses the list
		}
		// The arguments are valid only until the end of the unit: in a transaction they belong to the queue,
		// otherwise to the input buffer.
		q.pending = append(q.pending, propagatedCommand{ctx.DB.ID, ctx.Argv, log, replicas})
		return
	}
	for _, argv := range ctx.Replaced {
		q.pending = append(q.pending, propagatedCommand{ctx.DB.ID, argv, log, replicas})
	}
}

// propagationTargets returns where the changes of a command go. A script can restrict that.
func (q *Queue) propagationTargets(ctx *command.Ctx) (log, replicas bool) {
	c := ctx.Client.(*clients.Client)
	log, replicas = q.AOF.Appends(), q.streamsChanges() && !c.HasFlag(clients.FlagMaster)
	if c.HasFlag(clients.FlagScriptClient) {
		to := q.Scripts.Targets()
		log, replicas = log && to&script.ReplAOF != 0, replicas && to&script.ReplReplicas != 0
	}
	return log, replicas
}

// Add queues a command for a change that the node made by itself.
func (q *Queue) Add(db int, argv [][]byte) {
	if log, replicas := q.AOF.Appends(), q.streamsChanges(); log || replicas {
		q.pending = append(q.pending, propagatedCommand{db, argv, log, replicas})
	}
}

// AddDelete queues the deletion of a key that the node removed by itself (expiry, eviction).
func (q *Queue) AddDelete(db int, key string, lazy bool) {
	if !q.HasAudience() {
		return
	}
	word := "DEL"
	if lazy {
		word = "UNLINK"
	}
	q.Add(db, [][]byte{[]byte(word), []byte(key)})
}

// UnitDepth returns how many units of execution are open: 1 in a client's command, more inside EXEC or a script.
func (q *Queue) UnitDepth() int { return q.depth }

// HasAudience reports whether changes go anywhere.
func (q *Queue) HasAudience() bool { return q.AOF.Appends() || q.streamsChanges() }

// Discard runs f as a unit of execution, and drops what it queues.
func (q *Queue) Discard(f func()) {
	others := len(q.pending)
	q.depth++
	f()
	q.depth--
	clear(q.pending[others:])
	q.pending = q.pending[:others]
}

// dbForPropagatedMulti returns the database for the MULTI that encloses the queued changes. Since Redis 7.2, SELECT comes after MULTI.
func (q *Queue) dbForPropagatedMulti() int {
	if q.Version.Writes(version.Redis72) {
		return -1
	}
	return q.pending[0].db
}

// ReplicatedBytes returns how many bytes the current unit adds to the replication stream, without a SELECT.
func (q *Queue) ReplicatedBytes() (size int64) {
	for i := range q.pending {
		if q.pending[i].toReplicas {
			size += RESPCommandLen(q.pending[i].argv)
		}
	}
	if len(q.pending) > 1 {
		size += RESPCommandLen(MultiArgv) + RESPCommandLen(execArgv)
	}
	return size
}

// RESPCommandLen returns the length of a command in RESP.
func RESPCommandLen(argv [][]byte) int64 {
	size := RESPHeaderLen(len(argv))
	for _, arg := range argv {
		size += RESPBulkLen(len(arg))
	}
	return size
}

func RESPBulkLen(size int) int64 { return RESPHeaderLen(size) + int64(size+len("\r\n")) }

// RESPHeaderLen returns the length of the line that begins an array or a string of some size.
func RESPHeaderLen(size int) int64 {
	length := int64(len("*0\r\n"))
	for ; size >= 10; size /= 10 {
		length++
	}
	return length
}
