package sweep

import (
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/tap"
	"redislab/lab/internal/clients/traffic"
	"redislab/lab/internal/runtime/simtime"
	"redislab/node/resp"
)

// exchange is a command of any client, and what has become of it.
type exchange struct {
	tap.Command
	route tap.Route

	inOperation, inRival bool // which of them was running
	isFromRival          bool // one of the rival's goroutines has sent it
	isFromOperation      bool // one of the operation's has

	isAnswered, isQueued bool
	failure              string       // the error reply; of EXEC, the first one
	next                 int          // the number of the first command that was sent after the reply
	number               int          // in the journal
	readHasFailed        *atomic.Bool // on its connection
}

func (e exchange) key() string { return traffic.KeyOf(e.Args) }

func (e exchange) isHandshake() bool { return isHandshake(e.route, e.Command) }

// isWrite reports whether the command may change data, or publishes a message.
func (e exchange) isWrite() bool { return isWrite(e.Name, traffic.KindOf(e.Args)) }

func isWrite(command string, kind traffic.Kind) bool {
	kinds := []traffic.Kind{traffic.Writing, traffic.Scripting, traffic.Publishing, traffic.Blocking}
	return slices.Contains(kinds, kind) && command != "XREAD" && !strings.HasSuffix(command, "_RO")
}

// changesData is isWrite for the moment at which a write runs: in a transaction, that is the EXEC.
func (e exchange) changesData() bool { return !e.isQueued && (e.isWrite() || e.Name == "EXEC") }

// journal records what all clients send while the operation or the rival runs.
type journal struct {
	mu          sync.Mutex
	exchanges   []exchange
	inOperation bool
	rivalTag    *simtime.Tag // nil unless the rival runs

	operationTag simtime.Tag // set before the first connection
}

func (j *journal) setInOperation(inOperation bool) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.inOperation = inOperation
}

func (j *journal) setRival(tag *simtime.Tag) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.rivalTag = tag
}

// follow adds a connection that has not been used yet.
func (j *journal) follow(conn *tap.Conn) {
	readHasFailed := new(atomic.Bool)
	conn.Observe(tap.Observer{
		Sent: func(command tap.Command) func(resp.Value) {
			return j.add(exchange{Command: command, route: conn.Route, readHasFailed: readHasFailed})
		},
		Read: func(_ int, err error) { readHasFailed.Store(err != nil) },
	})
}

func (j *journal) add(e exchange) (noteReply func(resp.Value)) {
	j.mu.Lock()
	defer j.mu.Unlock()
	e.number, e.inOperation, e.inRival = len(j.exchanges), j.inOperation, j.rivalTag != nil
	if !e.inOperation && !e.inRival {
		return nil
	}
	e.isFromRival = e.inRival && j.rivalTag.IsOnCaller()
	e.isFromOperation = j.operationTag.IsOnCaller()
	j.exchanges = append(j.exchanges, e)
	number := e.number
	return func(reply resp.Value) { j.noteReply(number, reply) }
}

func (j *journal) noteReply(number int, reply resp.Value) {
	j.mu.Lock()
	defer j.mu.Unlock()
	e := &j.exchanges[number]
	e.isAnswered, e.next = true, len(j.exchanges)
	e.isQueued = reply.Kind == resp.SimpleString && reply.Text == "QUEUED"
	isError := func(v resp.Value) bool { return v.Err() != nil }
	switch {
	case isError(reply):
		e.failure = reply.Text
	case e.Name == "EXEC":
		e.failure = lists.First(reply.Items, isError).Text
	case e.route.ToSentinel && reply.Null:
		e.failure = "ERR No such master with that name" // as a sentinel answers other questions about it
	}
}

// filter returns copies of the exchanges that match.
func (j *journal) filter(matches func(exchange) bool) []exchange {
	j.mu.Lock()
	defer j.mu.Unlock()
	return lists.Filter(j.exchanges, matches)
}

// ofOperation returns the swept client's commands during the operation, without its handshakes.
func (j *journal) ofOperation() []exchange {
	return j.filter(func(e exchange) bool { return e.inOperation && e.route.Client == ClientName && !e.isHandshake() })
}

// ofRival returns what the rival's clients have sent while it ran. A library may write from goroutines of its own, and
// then any client but the swept one may be the rival's.
func (j *journal) ofRival() []exchange {
	clients := map[string]bool{}
	for _, e := range j.filter(func(e exchange) bool { return e.isFromRival }) {
		clients[e.route.Client] = true
	}
	return j.filter(func(e exchange) bool {
		return e.inRival && (clients[e.route.Client] || len(clients) == 0 && e.route.Client != ClientName)
	})
}
