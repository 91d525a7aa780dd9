package cluster

import "redislab/node/redis/bus"

// Input is something that has happened: Accepted, LinkUp, LinkDown, Received, Command or Progress.
type Input interface{ input() }

// ConnID identifies a connection of the bus. The machine chooses it for connections that it requests with Dial. For connections that others
// make, the caller gets it from NewConn.
type ConnID uint64

// Accepted reports a connection that somebody has made to the bus port, perhaps a stranger.
type Accepted struct {
	Conn   ConnID // from NewConn
	Remote string // IP address of the other side
	Local  string // our own IP address on this connection
}

// LinkUp reports that a connection requested with Dial is up.
type LinkUp struct {
	Conn  ConnID
	Local string // our own IP address on it
}

// LinkDown reports that a connection was refused or lost.
type LinkDown struct {
	Conn ConnID
	Err  string // for the debug log
}

// Received is a packet that has arrived on a connection.
type Received struct {
	Conn   ConnID
	Packet *bus.Packet // the machine doesn't use it after the step
}

// Command is a client's CLUSTER command. The machine answers each one with one Answer that has the same ID.
type Command struct {
	ID    uint64
	Proto int      // the client's RESP version, 2 or 3
	Plain bool     // the client is connected without TLS
	IPv6  bool     // the client is connected by IPv6
	Args  []string // without the word CLUSTER

	FromMaster bool   // the command is in the replication stream
	Client     string // the client's line of CLIENT LIST; needed only for FAILOVER
}

// Progress reports that data has arrived from the master. It is needed only while AwaitsOffset returns true.
type Progress struct{}

func (Accepted) input() {}
func (LinkUp) input()   {}
func (LinkDown) input() {}
func (Received) input() {}
func (Command) input()  {}
func (Progress) input() {}
