package sentinel

import "redislab/node/resp"

// Input is something that has happened: LinkUp, LinkDown, Reply, Hello, Command, ScriptStarted or ScriptDone.
type Input interface{ input() }

// ConnID identifies a connection that the machine has requested with Dial.
type ConnID uint64

// LinkUp reports that a connection is up.
type LinkUp struct {
	Conn  ConnID
	Local string // our own IP address on it: hellos announce it if announce-ip is not set
}

// LinkDown reports that a connection was refused or lost.
type LinkDown struct {
	Conn ConnID
	Err  string // for the debug log
}

// Reply is one value that has arrived on a connection: the reply to the oldest command that has none yet or, on a subscribing connection, a
// message.
type Reply struct {
	Conn  ConnID
	Value resp.Value
}

// Hello is the payload of a PUBLISH to __sentinel__:hello that a client, usually another sentinel, has sent to us. The shell replies :1,
// and refuses other channels.
type Hello struct{ Payload string }

// Command is a client's SENTINEL command. The machine answers each one, including those of other sentinels, with one Answer that has the
// same ID.
type Command struct {
	ID    uint64
	Proto int      // the client's RESP version, 2 or 3
	Args  []string // without the word SENTINEL
}

// ScriptStarted reports the process ID of a Script.
type ScriptStarted struct{ ID, PID int }

// ScriptDone reports how a Script ended. After an Exit of 1, or a Signal, the machine tries the script again later. Failed means that it
// could not be started at all. A script that cannot be executed has an Exit of 2.
type ScriptDone struct {
	ID     int
	Exit   int
	Signal int
	Failed bool // no process could be made
}

func (LinkUp) input()        {}
func (LinkDown) input()      {}
func (Reply) input()         {}
func (Hello) input()         {}
func (Command) input()       {}
func (ScriptStarted) input() {}
func (ScriptDone) input()    {}
