package dialog

import (
	"strconv"
	"strings"

	"redislab/node/resp"
)

// State is what the prompt shows of a connection. The zero value is a new connection.
type State struct {
	DB int // the selected database; a SELECT in a transaction counts as soon as it is queued

	inTx       bool
	dbBeforeTx int // when the transaction began
}

// Prompt returns the prompt for the server at addr.
func (s *State) Prompt(addr string) string {
	if s.DB != 0 {
		addr += "[" + strconv.Itoa(s.DB) + "]"
	}
	if s.inTx {
		addr += "(TX)"
	}
	return addr + "> "
}

// Note records the effect of a command that got the reply r.
func (s *State) Note(args []string, r resp.Value) {
	ok := r.Err() == nil
	switch name := strings.ToLower(args[0]); {
	case name == "select" && ok && len(args) == 2:
		if n, err := strconv.Atoi(args[1]); err == nil {
			s.DB = n
		}
	case name == "multi" && ok:
		s.inTx, s.dbBeforeTx = true, s.DB
	case name == "exec" && ok && !r.Null:
		s.inTx = false
	case name == "exec", name == "discard" && ok:
		s.Abort()
	case name == "reset" && ok:
		*s = State{}
	}
}

// Committed returns the database that is selected if an open transaction is not carried out.
func (s *State) Committed() int {
	if s.inTx {
		return s.dbBeforeTx
	}
	return s.DB
}

// Abort records that an open transaction was not carried out, for example because the connection was lost.
func (s *State) Abort() { *s = State{DB: s.Committed()} }
