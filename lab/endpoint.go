package lab

import (
	"cmp"
	"context"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/redis/go-redis/v9"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/faults/balancer"
	"redislab/lab/internal/nodes/adminconn"
	"redislab/lab/internal/sockets/census"
	"redislab/lab/view"
)

// endpointName is what commands and faults call the endpoint.
const endpointName = "endpoint"

// endpointNodes returns the nodes behind the endpoint.
func (l *Lab) endpointNodes() []*Node {
	return slices.DeleteFunc(l.Nodes(), func(n *Node) bool { return n.spec.Sentinel || !n.spec.Uses(backend.EndpointSetting) })
}

// EndpointAddr returns the one address in front of the master, or "" if the topology has no setting endpoint. With endpoint=master, it
// leads to the true master, and follows a failover after endpoint-delay, as a managed service does. With endpoint=any-master, it checks
// each node every second, as HAProxy does, and all that have said role:master for endpoint-delay take turns.
//
//	l := inproc.Run(t, lab.Sentinel(3, 2).With(lab.Set("endpoint", "master"), lab.Set("endpoint-connections", "keep")))
//	c := redis.NewClient(&redis.Options{Addr: l.EndpointAddr(), Dialer: l.Dialer(lab.ClientEnd)})
//
// Faults know it as "endpoint". To the nodes it is a client, so Isolate doesn't cut a node off from it.
func (l *Lab) EndpointAddr() string { return l.endpoint.Addr() }

// EndpointClient returns a go-redis client of the endpoint, made as by [Node.ClientOptions] and changed by opts. The lab closes it.
// Without an endpoint, it fails like [Lab.MustNode].
func (l *Lab) EndpointClient(opts ...func(*redis.Options)) *redis.Client {
	return l.NewObserver().EndpointClient(opts...)
}

// EndpointClient returns an observed client of the endpoint, see [Lab.EndpointClient].
func (o *Observer) EndpointClient(opts ...func(*redis.Options)) *redis.Client {
	addr, nodes := o.lab.EndpointAddr(), o.lab.endpointNodes()
	if addr == "" || len(nodes) == 0 {
		o.lab.noteMistake()
		o.lab.failTest(balancer.ErrNoEndpoint.Error())
	}
	return o.Client(nodes[0], slices.Insert(opts, 0, func(options *redis.Options) { options.Addr = addr })...)
}

// SetEndpoint changes the settings of the endpoint, until [Lab.Reset]. The endpoint keeps its address, and acts on them within a second.
//
//	err := l.SetEndpoint(lab.Set("endpoint-delay", "30s"), lab.Set("endpoint-connections", "keep"))
func (l *Lab) SetEndpoint(settings ...Directive) error {
	return l.record(change("endpoint"), failsThroughAll, l.endpoint.Set(settings))
}

// parseEndpoint parses "endpoint any-master delay=5s". The prefix "endpoint-" of a setting is optional. The answer is the endpoint's state.
func parseEndpoint(args []string) (commandFunc, error) {
	var settings []Directive
	for _, word := range args {
		name, value, hasName := strings.Cut(word, "=")
		if !hasName {
			name, value = backend.EndpointSetting, word
		}
		if slices.Contains(balancer.SettingNames(), "endpoint-"+name) {
			name = "endpoint-" + name
		}
		settings = append(settings, Set(name, value))
	}
	return func(_ context.Context, l *Lab) (string, error) {
		if err := l.SetEndpoint(settings...); err != nil {
			return "", err
		}
		v := l.endpoint.View()
		return v.Addr + " -> " + cmp.Or(strings.Join(v.Targets, ","), "-") + " (" + v.Settings + ")", nil
	}, balancer.ValidateSettings(settings)
}

// endpointHost implements balancer.Host.
type endpointHost struct{ lab *Lab }

func (h endpointHost) Listen() (net.Listener, error) {
	h.lab.clientNames.noteConnect(view.EndpointEnd)
	return h.lab.Listen(view.EndpointEnd)
}

func (h endpointHost) Dial(ctx context.Context, addr string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	return h.lab.backend.Dial(ctx, view.EndpointEnd, addr)
}

func (h endpointHost) Nodes() []NodeSpec { return lists.Map(h.lab.endpointNodes(), (*Node).Spec) }

// TrueMaster returns the one of the nodes that their sentinels have chosen last, or else their only master. It returns "" if that node
// doesn't answer as a master. No fault affects it.
func (h endpointHost) TrueMaster(ctx context.Context) (id, addr string) {
	l, nodes := h.lab, h.lab.endpointNodes()
	l.pollAllNodes(ctx, viewTimeout, false)
	v, byAddr := View{At: l.Clock().Now()}, l.addresses.NodeIDs()
	for _, n := range l.Nodes() {
		isBehind := func(w backend.Watch) bool { return slices.Contains(nodes, l.Node(w.Master)) }
		if slices.Contains(nodes, n) || slices.ContainsFunc(n.planned().Watches, isBehind) {
			v.Nodes = append(v.Nodes, l.nodeView(n, byAddr))
		}
	}
	m, _ := v.MasterOf("") // without a master, the endpoint stays where it is
	if n := l.Node(m.Node); n != nil {
		return n.ID(), n.Addr()
	}
	return "", ""
}

// CheckRole is the endpoint's health check of a node. Faults of the endpoint's link and of the node's name affect it.
func (h endpointHost) CheckRole(ctx context.Context, id string) (addr string, _ balancer.Result) {
	ctx, cancel := h.lab.life.WithProbeTimeout(ctx, balancer.CheckPeriod)
	defer cancel()
	n := h.lab.Node(id)
	ip, _, err := h.lab.names.Resolve(view.HostName(id), "") // a balancer resolves in the background, so a slow answer holds up nothing
	if err != nil || n == nil {
		return "", balancer.Unresolved
	}
	addr = net.JoinHostPort(ip, strconv.Itoa(n.Port()))
	dial := func(ctx context.Context) (net.Conn, error) {
		return h.lab.dial(census.AsLab(ctx), view.EndpointEnd, addr)
	}
	conn := adminconn.New(dial, n.passwordAtStart())
	defer conn.Close()
	replies, err := conn.Do(ctx, []string{"PING"}, []string{"INFO", "replication"})
	if err != nil || replies[0].Err() != nil || view.ParseInfo(replies[1].Text)["role"] != "master" {
		return addr, balancer.Failed
	}
	return addr, balancer.Passed
}
