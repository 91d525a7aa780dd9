package lab

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab/netfault"
	"redislab/lab/say"
)

// ClientOptions returns go-redis options for a client of the node. end is the client's name on the lab's network: ClientEnd, or a name
// that starts with "client-". The client doesn't retry, so its first answer counts. It obeys contexts and, besides HELLO, sends only what
// the caller asks for. It waits as long for an answer as go-redis does by default.
func (n *Node) ClientOptions(end string) *redis.Options {
	return plainly(&redis.Options{
		Addr:                  n.Addr(),
		Password:              n.password(),
		Dialer:                n.lab.Dialer(end),
		MaxRetries:            -1,
		ContextTimeoutEnabled: true,
		PoolSize:              n.lab.poolSize(),
	})
}

// simPool is the size of connection pools in simulated time. It is larger than the number of goroutines in any test, so that no client
// has to wait for a connection: go-redis waits with a timer that it reuses for the next client of the process, and using a timer of one
// synctest bubble in another is fatal. Connections are made only when needed, but the size has a price: each client fills a channel of
// this length, and a failover client does so for each question to a sentinel.
const simPool = 1_000

// poolSize returns the PoolSize for a client's options; 0 means go-redis's default.
func (l *Lab) poolSize() int {
	if l.backend.Capabilities().SimulatedTime {
		return simPool
	}
	return 0
}

// Client returns a go-redis client of the node. Without options, it returns the same client for as long as the node lives. With options,
// it returns a new client, made from ClientOptions as opts change them. The lab closes both.
func (n *Node) Client(opts ...func(*redis.Options)) *redis.Client {
	if len(opts) > 0 {
		o := n.ClientOptions(ClientEnd)
		for _, f := range opts {
			f(o)
		}
		return n.lab.keep(redis.NewClient(o))
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.client == nil {
		n.client = n.lab.keep(redis.NewClient(n.ClientOptions(ClientEnd)))
	}
	return n.client
}

// dropClient forgets the cached client and the lab's own connection: they ended with the node's life.
func (n *Node) dropClient() {
	n.mu.Lock()
	c := n.client
	n.client = nil
	n.mu.Unlock()
	if c != nil {
		n.lab.unkeep(c)
		_ = c.Close() // its connections are dead anyway
	}
	n.lab.watch.reset(n)
}

// keep makes Lab.Close close the client, and returns it.
func (l *Lab) keep(c *redis.Client) *redis.Client {
	l.keepOpen(c)
	return c
}

func (l *Lab) keepOpen(c io.Closer) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		_ = c.Close() // commands on it say that it is closed
		return
	}
	l.clients = append(l.clients, c)
}

func (l *Lab) unkeep(c io.Closer) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i, o := range l.clients {
		if o == c {
			l.clients = append(l.clients[:i:i], l.clients[i+1:]...)
			return
		}
	}
}

// Dialer returns a function that connects clients of any kind to the lab's nodes. They appear on the lab's network under the name end, so
// that faults on client links affect them. A connection that can't be made fails after five seconds at most: go-redis leaves such a limit to
// the dialer, and closing a FailoverClient waits for a dial that is under way.
func (l *Lab) Dialer(end string) func(ctx context.Context, network, addr string) (net.Conn, error) {
	return func(ctx context.Context, _, addr string) (net.Conn, error) {
		ctx, cancel := context.WithTimeout(ctx, dialLimit)
		defer cancel()
		return l.Dial(ctx, end, addr)
	}
}

const dialLimit = 5 * time.Second

// Dial connects to a node as a client with the given name, which is ClientEnd or starts with "client-". Faults that affect this client delay or
// prevent it.
func (l *Lab) Dial(ctx context.Context, end, addr string) (net.Conn, error) {
	if !netfault.IsClient(end) {
		return nil, fmt.Errorf("a client's name is %q or starts with %q, unlike %q", ClientEnd, ClientEnd+"-", end)
	}
	// go-redis dials in the background. A failover client that reaches a sentinel after Lab.Close has closed the client subscribes there, and
	// tries to do so again forever.
	if l.life.Err() != nil {
		return nil, ErrClosed
	}
	return l.dial(ctx, end, addr)
}

// Do sends one command to the node with its cached client.
func (n *Node) Do(ctx context.Context, args ...any) *redis.Cmd { return n.Client().Do(ctx, args...) }

// Info returns one section of INFO as the node's client sees it; "" asks for the default sections.
func (n *Node) Info(ctx context.Context, section string) (map[string]string, error) {
	var sections []string
	if section != "" {
		sections = append(sections, section)
	}
	text, err := n.Client().Info(ctx, sections...).Result()
	if err != nil {
		return nil, say.Errorf("node %s: INFO %s: %w", "%s：INFO %s：%w", n.spec.ID, section, err)
	}
	out := map[string]string{}
	parseInfo(text, out)
	return out, nil
}

// Role returns the role that the node itself reports.
func (n *Node) Role(ctx context.Context) (Role, error) {
	info, err := n.Info(ctx, "replication")
	if err != nil {
		return "", err
	}
	return roleOf(info["role"]), nil
}

func roleOf(word string) Role {
	if word == "slave" { // the protocol's word
		return Replica
	}
	return Role(word)
}

// Tail returns the last lines of a file, at most n; none when the file cannot be read.
func Tail(path string, n int) []string {
	const most = 256 << 10
	f, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer f.Close()
	st, err := f.Stat()
	if err != nil {
		return nil
	}
	from := max(0, st.Size()-most)
	buf := make([]byte, st.Size()-from)
	got, _ := f.ReadAt(buf, from)
	lines := strings.Split(strings.TrimRight(string(buf[:got]), "\n"), "\n")
	if from > 0 && len(lines) > 1 {
		lines = lines[1:] // the first line may be incomplete
	}
	if len(lines) == 1 && lines[0] == "" {
		return nil
	}
	return lines[max(0, len(lines)-n):]
}
