// Package backend defines the contract between a lab and the place where its nodes run, above the network that
// cuts and delays their links. A [Backend] gives each [NodeSpec] an address, launches it as an [Instance], and reports
// its [Capabilities]. Packages lab/inproc, lab/proc and docker implement the contract, and lab/backend/conformance
// checks an implementation.
package backend

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"strings"
	"time"

	"redislab/lab/backend/netfault"
	"redislab/lab/base/clock"
	"redislab/lab/view"
)

// Backend is a place where nodes run. One backend serves one lab and is closed with it.
type Backend interface {
	Name() string // "inproc", "inproc-sim", "proc-node", "proc-redis"
	Capabilities() Capabilities
	// Place chooses the address of a node before the node exists, and for a node of a cluster a second one for the cluster bus, 10000
	// ports above. Port 0 in s asks for any free port.
	Place(ctx context.Context, s NodeSpec) (Place, error)
	// Launch starts a node, also one that has ended. It returns once the node accepts connections.
	Launch(ctx context.Context, spec LaunchSpec) (Instance, error)
	// Dial connects to a node as the end named from: ClientEnd, a client's own name, or LabEnd.
	Dial(ctx context.Context, from, addr string) (net.Conn, error)
	// Faults returns the network's fault control; nil when the backend has none.
	Faults() FaultPlane
	Clock() clock.Clock
	Close() error
}

// FileCopier is a Backend whose nodes may keep their files elsewhere, so that their folders here are copies. The lab calls CopyFiles before
// it returns the path of a folder or file.
type FileCopier interface {
	Backend
	// CopyFiles returns when both sides have what the other one had changed before the call.
	CopyFiles()
}

// Advancer is a Backend that can age the keys of its nodes without letting time pass for anything else.
type Advancer interface {
	Backend
	Advance(d time.Duration)
}

// Listener is implemented by backends whose network can also have servers that are not nodes.
type Listener interface {
	// Listen opens a port on the lab's network. Faults know the server by the name id.
	Listen(id string) (net.Listener, error)
}

// Place says where a node can be reached.
type Place struct {
	Addr       string      // host:port, for clients and for other nodes
	Bus        string      // host:port, for other nodes of the cluster; "" outside of a cluster
	Directives []Directive // what the node's configuration needs for this address
	Announce   string      // the IP address to announce, if it differs from the node's own; "" otherwise
	ListenPort int         // the port on which the node itself listens, if a proxy has that of Addr on the same IP; 0 otherwise
}

// LaunchSpec is what a backend needs to start a node.
type LaunchSpec struct {
	ID         string
	Addr       string // as Place returned it
	Bus        string // likewise
	Dir        string // the node's own folder: its disk
	ConfigFile string
	LogFile    string
	Role       view.Role
	ByName     bool                   // as in NodeSpec
	Fresh      bool                   // its first life in this lab: it cannot have been replaced while it was down
	Age        time.Duration          // how long a sentinel pretends to have run already, if the backend has Capabilities.Ages
	Tried      map[string]time.Time   // when a sentinel last tried a failover of each master, by name, for backends that can copy nodes
	TLS        *tls.Config            // how to connect to it; nil without TLS
	Observe    func(view.Observation) // must not block

	// Answer returns how to answer a client's command, for backends with Capabilities.Answers. It gets the names of the client and the
	// command, and a function that reports whether a key of the command matches a pattern. A backend with only
	// Capabilities.LosesReplies passes nil for that function.
	Answer func(client, command string, hasKey func(pattern string) bool) Answer
	// Disk returns what is wrong with the node's disk now; also for backends with Capabilities.Answers.
	Disk func() DiskFault
	// DiskMet, if not nil, is told about each write that has failed or waited. It gets the part of the fault that did it.
	DiskMet func(DiskFault)
	// Resolve returns the IP address of a host name and how long the answer takes, for backends with Capabilities.Resolves.
	Resolve func(host string) (ip string, takes time.Duration, err error)
	// Own returns what runs a command that the node does not know, or nil; also for backends with Capabilities.Answers.
	Own func(command string) func(words []string) any

	// Options follow ConfigFile on the server's command line: "--appendonly", "yes".
	Options []string
	// Image is what the node continues from, whatever its files say. It is nil unless the backend is an [Imager].
	Image *Image

	// CatchUp is for an [Engine]. It returns when the lab has followed what others have done to the node.
	CatchUp func()
	// Adopts tells an [Engine] to take over the server that somebody else has started, instead of starting one.
	Adopts bool
}

// Instance is a running node.
type Instance interface {
	PID() int
	Kill() error                    // at once: nothing is flushed
	Stop(ctx context.Context) error // like SIGTERM
	Pause() error                   // like SIGSTOP
	Resume() error
	Done() <-chan struct{}
	Err() error // after Done; nil when the node ended cleanly
}

// SentinelInstance is an Instance that can show a sentinel's state directly. Other instances are asked with commands, which return less.
type SentinelInstance interface {
	Instance
	// SentinelView returns what the sentinel knows, without the NodeIDs of its Masters: the lab fills them in. It returns false when the
	// node is not a sentinel.
	SentinelView() (view.SentinelView, bool)
}

// ClusterInstance is an Instance that can show directly what it believes about its cluster. Other instances are asked with commands,
// which return less.
type ClusterInstance interface {
	Instance
	// ClusterView returns what the node believes. It names nodes by their IDs in the cluster and leaves out the Member fields that follow
	// from Flags: the lab translates the IDs and fills in the fields. It returns false when the node is not in a cluster.
	ClusterView() (view.ClusterView, bool)
}

// FaultPlane applies faults to links. netfault.Fabric implements it.
type FaultPlane interface {
	Apply(view.Fault) error
	Heal() // ends all faults
	HealLink(a, b string)
	Rules() []view.Fault
}

// Wiretap is a FaultPlane that also shows what passes on its links. netfault.Fabric implements it.
type Wiretap interface {
	FaultPlane
	Tap(view.Class, func(netfault.Heard)) (stop func())
}

// Answer describes how a node answers certain commands of clients. Error, Cut and Late say what goes wrong: set at least one of them.
type Answer struct {
	To  string // the command, as in "get" or "cluster|slots"; "" means every command with a matching key
	Key string // a pattern as for KEYS that one of the command's keys must match; "" also matches commands without keys

	Error string        // the error reply, with its code: "OOM command not allowed when used memory > 'maxmemory'."
	Cut   bool          // the node runs the command, then closes the connection instead of replying
	Late  time.Duration // how long the command waits; commands of other clients don't wait
	Times int           // how many commands are answered like this; 0 means all until Heal
}

// String describes the answer: "get cart:* by an error: LOADING …, 2 times".
func (a Answer) String() string {
	words := []string{strings.TrimSpace(a.To + " " + a.Key)}
	if words[0] == "*" {
		words[0] = "any command with a key"
	}
	if a.Late > 0 {
		words = append(words, "after "+a.Late.String())
	}
	if a.Error != "" {
		words = append(words, "by an error: "+a.Error)
	}
	if a.Cut && a.Error == "" {
		words = append(words, "by running it and closing the connection")
	} else if a.Cut {
		words = append(words, "by closing the connection")
	}
	if a.Times == 1 {
		words = append(words, "(once)")
	} else if a.Times > 0 {
		words = append(words, fmt.Sprintf("(%d times)", a.Times))
	}
	return strings.Join(words, " ")
}

// DiskFault is what is wrong with a node's disk. The zero value means nothing.
type DiskFault struct {
	Full bool
	Slow time.Duration
}
