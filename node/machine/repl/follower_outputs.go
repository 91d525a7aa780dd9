package repl

// Output is something that a Follower wants done.
type Output interface{ output() }

// Dial asks for a connection to the master.
type Dial struct {
	Host string
	Port int
}

// Close asks to close the link and to forget what belongs to it: a partly received snapshot, and a partly received command.
type Close struct{}

// Send asks to send commands to the master.
type Send struct{ Commands [][]string }

// SendSync asks to send SYNC, as an inline command: a master that does not know PSYNC may be very old.
type SendSync struct{}

// Receive asks to replace the data set with the snapshot that the master sends now: Received, perhaps Flushed, and Loaded follow.
type Receive struct {
	SameHistory bool // the current data set is an earlier state of the same history
}

// Stream asks to apply everything that the master sends from now on. Partial means that no snapshot was needed.
type Stream struct{ Partial bool }

// RoleChanged tells that the node has another master, or none any more.
type RoleChanged struct{}

// DisconnectReplicas asks to close the links to the node's own replicas, because the history that they follow has a new ID.
type DisconnectReplicas struct{}

// PauseWrites asks to hold back writes, so that a replica can catch up.
type PauseWrites struct{}

// ResumeWrites ends PauseWrites.
type ResumeWrites struct{}

// Log is a line for the log.
type Log struct {
	Warning bool
	Text    string
}

// Event is an event of package event. Fields alternates names and values.
type Event struct {
	Kind   string
	Fields []string
}

func (Dial) output()               {}
func (Close) output()              {}
func (Send) output()               {}
func (SendSync) output()           {}
func (Receive) output()            {}
func (Stream) output()             {}
func (RoleChanged) output()        {}
func (DisconnectReplicas) output() {}
func (PauseWrites) output()        {}
func (ResumeWrites) output()       {}
func (Log) output()                {}
func (Event) output()              {}
