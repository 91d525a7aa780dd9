// Package program runs redis-cli, redis-server, the checkers of files, cat, ls and netstat so that they reach only a
// lab's nodes and files.
//
//	calls, err := cmdline.Parse("redis-cli -p node-2 role")
//	out, err := program.NewShell(host, dir).Run(ctx, calls, program.Terminal{Home: node})
package program

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/commands/cmdline"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/redis/version"
)

// Node is what programs know of a node.
type Node interface {
	ID() string
	Spec() backend.NodeSpec
	Addr() string
	Host() string
	HostName() string
	Port() int
	ClusterID() string
	ConfigFile() string
	PID() int
	Version() version.Version
}

// Host is the lab in which programs run.
type Host interface {
	Nodes() []Node
	Refresh(context.Context)  // asks the nodes for their cluster IDs
	SyncFiles()               // brings the lab's folder up to date
	RealServer() string       // its name and release: "Valkey 8.0.1"; "" for our nodes
	BusAddr(id string) string // "" outside of a cluster
	EditConfig(id, redirect, text string) error
	StartServer(ctx context.Context, id string, options []string, stdout, stderr io.Writer) (status int, err error)
	// Dial connects as a client, or returns ErrForeign. With ownTLS, the caller does the handshake.
	Dial(ctx context.Context, network, addr string, ownTLS bool) (net.Conn, error)
	// NoteMembers records which nodes a successful command of redis-cli --cluster has taken in or removed.
	NoteMembers(command string, ids []string)
	// Record adds a line to the lab's scenario. finish gives it its final text when the program has ended.
	Record(line string) (finish func(ctx context.Context, line string, failed bool))
}

// ErrForeign is the error for an address outside the lab.
var ErrForeign = say.Errorf("not in this lab", "不在这个实验环境中")

// Terminal is where a line is typed. Only Home is required.
type Terminal struct {
	Home      Node                   // the default server of redis-cli, and the folder of bare file names
	Out       io.Writer              // gets the output as it comes
	Ask       func() (string, error) // waits for a line of input
	OnFailure func(reason string)    // is told of each command of redis-cli that fails, whatever the exit status
}

// Shell runs programs in a lab.
type Shell struct {
	host Host
	dir  string
}

// NewShell returns a shell for a lab that has its nodes' folders in dir.
func NewShell(host Host, dir string) *Shell { return &Shell{host, dir} }

// Run runs the calls of a line and returns their output. It goes on after a program fails, and returns the first [ExitError].
func (s *Shell) Run(ctx context.Context, calls []cmdline.Call, t Terminal) (_ string, failure error) {
	out := &output{screen: cmp.Or(t.Out, io.Discard)}
	for _, c := range calls {
		p := &process{Call: c, shell: s, terminal: t, stdout: out, stderr: out}
		err := p.run(ctx)
		if err != nil && !errors.As(err, new(*ExitError)) {
			return out.String(), err
		}
		failure = cmp.Or(failure, err)
	}
	return out.String(), failure
}

// node returns the node with an ID, or nil.
func (s *Shell) node(id string) Node {
	return lists.First(s.host.Nodes(), func(n Node) bool { return n.ID() == id })
}

func (s *Shell) addrs() view.Addrs {
	addrs := view.Addrs{}
	for _, n := range s.host.Nodes() {
		addrs[n.ID()] = n.Addr()
	}
	return addrs
}
