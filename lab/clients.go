package lab

import (
	"context"
	"crypto/tls"
	"net"

	"github.com/redis/go-redis/v9"

	"redislab/lab/base/lists"
	"redislab/lab/internal/runtime/caller"
)

// ClientOptions returns go-redis options for a client of the node. end is the client's name on the lab's network:
// ClientEnd, or a name that starts with "client-". The client doesn't retry, so its first answer counts. It obeys
// contexts and, besides HELLO, sends only what the caller asks for. It waits as long for an answer as go-redis does by
// default.
//
// The options have the password that the node has started with, or the one that has been saved in its file since.
func (n *Node) ClientOptions(end string) *redis.Options {
	return n.lab.parts.Clients.ClientOptions(n.node, end)
}

// Client returns a go-redis client of the node. Without options, it returns the same client for as long as the node
// lives. With options, it returns a new client, made from ClientOptions as opts change them. The lab closes both.
func (n *Node) Client(opts ...func(*redis.Options)) *redis.Client {
	return n.lab.parts.Clients.LendClient(n.node, opts...)
}

// Do sends one command to the node with its cached client. In a test, a command that disturbs the node, such as
// CLIENT KILL, enters [Lab.FaultRecord]. If it has changed nothing, the test gets a warning, even with [Strict].
func (n *Node) Do(ctx context.Context, args ...any) *redis.Cmd {
	return n.lab.parts.Commands.Send(ctx, n.node, args...)
}

// NamedClient returns a new client of a node. Faults know the client by its name, which must start with "client-". The
// lab closes it.
func (l *Lab) NamedClient(name string, n *Node, opts ...func(*redis.Options)) *redis.Client {
	return l.NewObserver(name).Client(n, opts...)
}

// AllSentinelAddrs returns the addresses of all sentinels, dead ones too, as the configuration of a service has them.
//
//	shop := Open(redis.NewFailoverClient(&redis.FailoverOptions{MasterName: lab.MyMaster, SentinelAddrs: l.AllSentinelAddrs()}))
func (l *Lab) AllSentinelAddrs() []string { return lists.Map(l.Sentinels(), (*Node).Addr) }

// SentinelAddrs returns the addresses of the sentinels that are running. Give a service [Lab.AllSentinelAddrs] instead,
// or it never meets a dead sentinel when it starts.
func (l *Lab) SentinelAddrs() []string { return l.parts.Fleet.SentinelAddrs() }

// FailoverOptions returns options for a go-redis FailoverClient with the given name on the lab's network. The client is
// told only the sentinels that are running. It doesn't retry, so its first answer counts, as with ClientOptions. To
// start as a service would, set SentinelAddrs to [Lab.AllSentinelAddrs]. The passwords of nodes and sentinels are as in
// [Node.ClientOptions].
func (l *Lab) FailoverOptions(end, master string) *redis.FailoverOptions {
	return l.parts.Clients.FailoverOptions(end, master)
}

// FailoverClient returns a go-redis client that asks the sentinels for the named master. The lab closes it.
func (l *Lab) FailoverClient(master string, opts ...func(*redis.FailoverOptions)) *redis.Client {
	return l.NewObserver().FailoverClient(master, opts...)
}

// ClusterClient returns a go-redis client of the lab's cluster, which the lab closes. It is told the nodes that are up,
// follows redirections and retries three times. It reloads the slot map every second, and not every minute.
func (l *Lab) ClusterClient(opts ...func(*redis.ClusterOptions)) *redis.ClusterClient {
	return l.NewObserver().ClusterClient(opts...)
}

// EndpointAddr returns the one address in front of the master, or "" if the topology has no setting endpoint. With
// endpoint=master, it leads to the true master, and follows a failover after endpoint-delay, as a managed service does.
// With endpoint=any-master, it checks each node every second, as HAProxy does, and all that have said role:master for
// endpoint-delay take turns.
//
//	l := inproc.Run(t, lab.Sentinel(3, 2).With(lab.Set("endpoint", "master"), lab.Set("endpoint-connections", "keep")))
//	c := redis.NewClient(&redis.Options{Addr: l.EndpointAddr(), Dialer: l.Dialer(lab.ClientEnd)})
//
// Faults know it as "endpoint". To the nodes it is a client, so Isolate doesn't cut a node off from it.
func (l *Lab) EndpointAddr() string { return l.parts.Faults.EndpointAddr() }

// TLSConfig returns the configuration for clients that dial the nodes themselves. Without [WithTLS] it returns nil.
func (l *Lab) TLSConfig() *tls.Config { return l.parts.Fleet.TLSConfig() }

// Dialer returns a function that connects clients of any kind to the lab's nodes. They appear on the lab's network
// under the name end, so that faults on client links affect them. A connection that can't be made fails after five
// seconds at most: go-redis leaves such a limit to the dialer, and closing a FailoverClient waits for a dial that is
// under way.
//
// A go-redis client needs it only in the cases that [Lab.Adopt] lists.
//
// With [WithTLS], the function also does the TLS handshake. Some clients do their own on top of what their dialer
// returns, such as redigo with DialUseTLS. Give those plain connections, which the same faults affect:
//
//	redigo.DialContextFunc(func(ctx context.Context, _, addr string) (net.Conn, error) {
//		return l.Backend().Dial(ctx, "client", addr)
//	})
func (l *Lab) Dialer(end string) func(ctx context.Context, network, addr string) (net.Conn, error) {
	return l.parts.Clients.Dialer(caller.Find(), end)
}

// Listen opens a port on the lab's network for a server of your own, such as an HTTP or gRPC service, or one that
// pretends to be a node. Nodes and clients reach it like a node, also in simulated time. The lab closes it.
//
//	ln, err := l.Listen("shop")
//	server := &httptest.Server{Listener: ln, Config: &http.Server{Handler: handler}}
//	server.Start()
//	defer server.Close()
//	client := &http.Client{Transport: &http.Transport{DialContext: l.Dialer("client-web")}}
func (l *Lab) Listen(id string) (net.Listener, error) { return l.parts.Fleet.Listen(id) }

// UnusedAddr returns an address where nobody listens, one for each name. The lab reserves its port until it is closed.
// Point a replica or a client at it to see its connections refused.
func (l *Lab) UnusedAddr(name string) (string, error) { return l.parts.Fleet.UnusedAddr(name) }
