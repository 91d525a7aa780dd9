package explore

import (
	"bytes"
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"time"

	"redislab/lab"
	"redislab/lab/backend/netfault"
	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/tap"
	"redislab/lab/internal/clients/traffic"
	"redislab/lab/view"
	"redislab/node/resp"
)

// Command is a command of a client that a node has run.
type Command struct {
	Node   string
	Addr   string // of the client
	Argv   [][]byte
	Key    []byte
	Wrote  bool
	ReplID string // the node's place in the replication stream before the command
	Offset int64
}

// recordedCommand is a command in the record of a run.
type recordedCommand struct {
	at           time.Duration
	node, client string
	words        []string
	key          string
	kind         traffic.Kind
	isWrite      bool
	replID       string
	offset       int64
	isAnswered   bool // the client has received the reply
}

// clientError is an error that a client has got.
type clientError struct {
	at   time.Duration
	kind string // as lab.ErrorKind names it
	text string // as a program would quote it: "connection refused", "READONLY"
}

func newClientError(at time.Duration, err error) clientError {
	text := err.Error()
	return clientError{at, lab.ErrorKind(err), strings.TrimSpace(text[strings.LastIndex(text, ":")+1:])}
}

// namesChannel reports whether a command's first argument is a channel, at which the search aims as at a key.
func namesChannel(command []byte) bool {
	return slices.ContainsFunc([]string{"publish", "spublish", "subscribe", "psubscribe", "ssubscribe"}, func(name string) bool {
		return len(name) == len(command) && strings.EqualFold(name, string(command))
	})
}

// Served records a command. It keeps none of its slices.
func (r *Run) Served(c Command) {
	if c.Key == nil && len(c.Argv) > 1 && namesChannel(c.Argv[0]) && !bytes.HasPrefix(c.Argv[1], []byte("__sentinel__")) {
		c.Key = c.Argv[1]
	}
	if !r.inBubble() && len(c.Key) > 0 {
		r.noteDirectClient(c)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	conn := r.clientsByAddr[c.Addr]
	r.sentWait = r.sentWait || conn != nil && bytes.EqualFold(c.Argv[0], []byte("wait"))
	if conn == nil || len(c.Key) == 0 {
		return
	}
	r.lastNode, r.lastKey = c.Node, string(c.Key)
	if len(r.job.Steps) == 1 {
		r.aimed.follow(r.job.Steps[0].Aim, c)
	}
	r.digest += digestOf(r.elapsed(), c.Node, string(c.Argv[0]))
	if c.Wrote {
		select {
		case r.writeSignal <- c.Node:
		default:
		}
	}
	if r.job.Scenario == "" && !r.job.isBaseline() {
		return
	}
	k := &recordedCommand{at: r.elapsed(), node: c.Node, client: conn.name, key: r.lastKey, isWrite: c.Wrote, replID: c.ReplID, offset: c.Offset}
	k.kind = traffic.KindOf(c.Argv)
	k.words = lists.Map(c.Argv, func(word []byte) string { return string(word) })
	r.commands = append(r.commands, k)
	k.isAnswered = conn.isDirect
	if !conn.isDirect {
		conn.unanswered = append(conn.unanswered, k)
	}
}

// dial returns a connection whose errors are recorded and whose requests take time.
func (r *Run) dial(ctx context.Context, from, addr string, dial func(ctx context.Context, from, addr string) (net.Conn, error)) (net.Conn, error) {
	node := r.nodeDialedBy(from, addr)
	if node != nil && node.Spec().Sentinel && r.inBubble() {
		return r.dialSentinel(ctx, from, node.Addr(), dial)
	}
	conn, err := dial(ctx, from, addr)
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.inBubble() && err == nil && from == netfault.LabEnd {
		r.realTime.labAddrs[conn.LocalAddr().String()] = true
	}
	if node == nil || node.Spec().Sentinel {
		return conn, err
	}
	if err != nil {
		if from != view.EndpointEnd { // its health checks fail without the program noticing
			r.clientErrors = append(r.clientErrors, newClientError(r.elapsed(), err))
		}
		return nil, err
	}
	c := &clientConn{run: r, name: from, number: len(r.clientsByAddr)}
	r.clientsByAddr[conn.LocalAddr().String()], r.profile.clients[from] = c, true
	tapped := tap.On(conn, tap.Route{Client: from, Node: node.ID()})
	tapped.Observe(tap.Observer{Sent: c.noteCommand, Delay: c.noteWrite, Read: c.noteRead})
	return tapped, nil
}

// nodeDialedBy returns the node at addr. It returns nil for the program's own servers, and for dials that are not the program's.
func (r *Run) nodeDialedBy(from, addr string) *lab.Node {
	l := r.currentLab()
	if l == nil || from == netfault.LabEnd {
		return nil
	}
	host, port, _ := net.SplitHostPort(addr)
	for _, n := range l.Nodes() {
		if n.Addr() == addr || n.Addr() == "127.0.0.1:"+port && !netfault.InPool(host) { // 127.0.0.1 has several names
			return n
		}
	}
	return nil
}

// requestLatency is how long a request of a client takes. Without it, a program that never sleeps would be done before any fault could strike.
const requestLatency = time.Millisecond

// clientConn is what a run knows about a connection of the program to a node that keeps data.
type clientConn struct {
	run      *Run
	name     string
	number   int
	isDirect bool // the client has dialled the node itself, so nobody sees its replies

	// Guarded by the run's lock:
	hasReadFailed bool               // a read has failed; go-redis reads once more before it gives up
	unanswered    []*recordedCommand // run, but not answered yet
}

// zeroLatencyCommands lists the commands that take no time. Libraries hold locks while they wait for the replies, and that would stop simulated time.
const zeroLatencyCommands = " hello auth select client command cluster readonly role ping subscribe psubscribe ssubscribe unsubscribe punsubscribe sunsubscribe "

// isWork reports whether a command, in lower case, is the program's own.
func (c *clientConn) isWork(name string) bool {
	isHandshake := c.run.isRealTime && name == "info" // some clients send INFO when they connect
	return !isHandshake && !strings.Contains(zeroLatencyCommands, " "+name+" ")
}

// noteWrite records the first command of a write, and returns how long the write takes on the network.
func (c *clientConn) noteWrite(first tap.Command) time.Duration {
	r, name := c.run, strings.ToLower(first.Name)
	isWork := c.isWork(name)
	if isWork || namesChannel(first.Args[0]) {
		r.mu.Lock()
		r.profile.commands[strings.Replace(name, "multi", "exec", 1)] = true
		r.mu.Unlock()
	}
	switch {
	case r.isRealTime && (isWork || first.IsSubscription()):
		r.realTime.onCommand()
	case isWork && r.inBubble():
		return Apart(requestLatency, firstClientTimerSlot+c.number%timerSlotsPerNode)
	}
	return 0
}

func (c *clientConn) noteCommand(command tap.Command) func(resp.Value) {
	if !c.isWork(strings.ToLower(command.Name)) {
		return nil
	}
	return c.noteReply
}

func (c *clientConn) noteReply(v resp.Value) {
	if v.Err() == nil {
		return
	}
	code := strings.TrimSuffix(v.Text, strings.TrimLeft(v.Text, "ABCDEFGHIJKLMNOPQRSTUVWXYZ"))
	c.run.mu.Lock()
	defer c.run.mu.Unlock()
	c.run.clientErrors = append(c.run.clientErrors, clientError{c.run.elapsed(), code, code})
}

func (c *clientConn) noteRead(n int, err error) {
	r := c.run
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, k := range c.unanswered {
		k.isAnswered = n > 0
	}
	c.unanswered = nil
	hasFailed := n == 0 && err != nil && !errors.Is(err, net.ErrClosed)
	isEndpoint := c.name == view.EndpointEnd // its connection also ends when the program closes its own
	if hasFailed && !c.hasReadFailed && !isEndpoint {
		c.hasReadFailed = true
		r.clientErrors = append(r.clientErrors, newClientError(r.elapsed(), err))
	}
}
