package migrate

import (
	"cmp"
	"context"
	"net"
	"strconv"
	"time"

	"redislab/node/resp"
)

// Job moves keys to another server. The caller fills in the exported fields of the first group, and calls TryPooled, then Transfer unless Done is set.
type Job struct {
	Addr    string
	DB      int      // on the target
	Auth    []string // AUTH and its arguments, nil if none
	Keys    [][]byte
	Request []byte // a RESTORE command for each key

	// The outcome:
	Done       bool
	Moved      [][]byte // the keys that the target has now
	ErrorReply string   // the first error, as the client gets it

	target           *targetConn // the connection, nil if there is none or it was lost
	preambleCommands int         // how many commands are sent before the request
	unsent           []byte      // what TryPooled could not send
	partlySent       bool        // TryPooled has sent at least a part
}

// Replies of MIGRATE that no other command has.
const (
	ErrConnect       = "IOERR error or timeout connecting to the client"
	ErrWrite         = "IOERR error or timeout writing to target instance"
	ErrRead          = "IOERR error or timeout reading to target instance"
	ErrKeys          = "ERR When using MIGRATE KEYS option, the key argument must be set to the empty string"
	errTargetReplied = "ERR Target instance replied with error: "
)

// quickReplyTimeout is how long TryPooled waits for the target's replies. To freeze and thaw a node takes longer than most replies.
const quickReplyTimeout = 2 * time.Millisecond

// TryPooled sends the keys over the connection that the pool has kept, and reports whether all replies have arrived. Unless it has set Done, Transfer
// continues from there.
func (j *Job) TryPooled(p *Pool) bool {
	j.target = p.take(j.Addr)
	t := j.target
	if t == nil {
		return false
	}
	all := j.buildRequest(t)
	j.unsent = t.trySend(all)
	j.partlySent = len(j.unsent) < len(all)
	if len(j.unsent) > 0 || !t.tryRead(j.preambleCommands+len(j.Keys), quickReplyTimeout) {
		return false
	}
	if t.answeredOK(j.preambleCommands + len(j.Keys)) {
		t.db, j.Moved, j.Done = j.DB, j.Keys, true
	}
	return true
}

// IsConnected reports whether the job has a connection to its target.
func (j *Job) IsConnected() bool { return j.target != nil }

// buildRequest returns the commands to send: AUTH and SELECT if the target needs them, then the request.
func (j *Job) buildRequest(t *targetConn) []byte {
	var head []byte
	j.preambleCommands = 0
	if j.Auth != nil {
		head = resp.AppendCommand(head, j.Auth...)
		j.preambleCommands++
	}
	if t.db != j.DB {
		head = resp.AppendCommand(head, "SELECT", strconv.Itoa(j.DB))
		j.preambleCommands++
	}
	if head == nil {
		return j.Request
	}
	return append(head, j.Request...)
}

// Transfer moves the keys over the kept connection or a new one, until ctx ends. The target may have closed a kept connection long ago; Transfer then
// tries again with a new one. tls says that dial also greets the target, so that a failure counts as one to connect.
func (j *Job) Transfer(ctx context.Context, dial func(ctx context.Context, addr string) (net.Conn, error), tls bool) {
	defer func() { j.Done = true }()
	kept := j.target != nil
	for {
		if j.target == nil {
			conn, err := dial(ctx, j.Addr)
			if err != nil {
				j.ErrorReply = ErrWrite // Redis notices only when it writes that nobody listens
				if ctx.Err() != nil || tls {
					j.ErrorReply = ErrConnect
				}
				return
			}
			j.target = newTargetConn(conn)
		}
		t := j.target
		if t.attachToPoller() != nil {
			j.ErrorReply = ErrWrite
			j.target = nil
			return
		}
		stop := context.AfterFunc(ctx, func() { t.conn.Close() })
		failure, answered := j.exchange(t)
		if failure == "" && stop() {
			return
		}
		stop()
		t.conn.Close()
		j.target = nil
		if !kept || answered || ctx.Err() != nil {
			j.ErrorReply = cmp.Or(failure, j.ErrorReply)
			return
		}
		kept = false
	}
}

// exchange sends all commands and reads a reply to each. failure is the error for the client if the connection is of no further
// use; answered reports whether the target had begun to answer.
func (j *Job) exchange(t *targetConn) (failure string, answered bool) {
	if !j.partlySent {
		j.unsent = j.buildRequest(t)
	}
	j.partlySent = false
	if _, err := t.conn.Write(j.unsent); err != nil {
		return ErrWrite, false
	}
	t.db = j.DB
	refused := false
	for i := range j.preambleCommands + len(j.Keys) {
		reply, err := t.readReply()
		if err != nil {
			return ErrRead, answered
		}
		answered = true
		switch {
		case reply.Err() != nil:
			j.ErrorReply = cmp.Or(j.ErrorReply, errTargetReplied+reply.Text)
			refused = refused || i < j.preambleCommands
			t.db = -1
		case i >= j.preambleCommands && !refused:
			j.Moved = append(j.Moved, j.Keys[i-j.preambleCommands])
		}
	}
	return "", true
}

// Close closes the job's connection, if it has one.
func (j *Job) Close() {
	if j.target != nil {
		j.target.close()
		j.target = nil
	}
}
