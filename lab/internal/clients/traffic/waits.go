package traffic

import (
	"strconv"
	"time"
)

// ShortWait is a series of replies to WAIT that had fewer replicas than the program asked for.
type ShortWait struct {
	Asked, Got int64 // in the latest one
	Since      time.Time
}

// waits follows the replies to WAIT.
type waits struct {
	hasWorked bool
	short     ShortWait // zero if the latest reply was enough
}

// askedReplicas returns how many replicas a WAIT asks for, or 0 for other commands.
func askedReplicas(name string, args [][]byte) int64 {
	if name != "wait" || len(args) < 2 {
		return 0
	}
	n, _ := strconv.ParseInt(string(args[1]), 10, 64) // the node refuses other words
	return n
}

func (w *waits) note(asked, got int64, now time.Time) {
	if got >= asked {
		w.hasWorked, w.short = true, ShortWait{}
		return
	}
	if w.short.Since.IsZero() {
		w.short.Since = now
	}
	w.short.Asked, w.short.Got = asked, got
}

// ShortWait returns the present series of short replies. ok is false if there is none, or if no WAIT has ever got
// enough: such a program can't depend on the reply.
func (l *Log) ShortWait() (s ShortWait, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.waits.short, l.waits.hasWorked && !l.waits.short.Since.IsZero()
}
