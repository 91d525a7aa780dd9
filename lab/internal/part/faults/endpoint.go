package faults

import (
	"cmp"
	"context"
	"net"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/faults/balancer"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/internal/nodes/adminconn"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/sockets/census"
	"redislab/lab/view"
)

func endpoint() Fault {
	late := text("follows a change this late", "延迟这么久才更新")
	return Fault{
		Name: "endpoint", Args: "[master|any-master] [SETTING=VALUE ...]",
		Help:  text("show or change the load balancer", "查看或修改负载均衡入口"),
		parse: parseEndpoint, states: []state{endpointState()},
		Example: fault.Example{Topology: "single endpoint=master", Args: "delay=5s", Changes: "endpoint"},
		Menu: fault.Menu{
			Key: "e", Label: text("endpoint", "入口"), More: true,
			Note: text("change how it follows the master", "修改入口选择主节点的方式"), Question: text("endpoint", "入口"),
			Choices: []fault.Choice{
				{Words: "master", Meaning: text("follows the true master", "指向真正的主节点")},
				{Words: "any-master", Meaning: text("uses every node that says it is a master", "使用所有自称主节点的节点")},
				{Words: "delay=2s", Meaning: late},
				{Words: "delay=30s", Meaning: late},
				{Words: "connections=close", Meaning: text("closes connections to a former master", "关闭到原主节点的连接")},
				{Words: "connections=keep", Meaning: text("leaves them open", "保留这些连接")},
			},
		},
	}
}

func endpointState() state {
	type settings = []backend.Directive
	return perLab[settings]{
		key: "endpoint", stage: Last,
		save:    func(p *Part, _ fleet.Purpose) settings { return p.Endpoint.Settings().Directives },
		check:   func(s settings) error { return backend.NodeSpec{Directives: s}.ValidateDeployment() },
		restore: func(ctx context.Context, p *Part, s settings) error { return p.Endpoint.Start(ctx, s...) },
		restart: func(ctx context.Context, p *Part) error { return p.Endpoint.Start(ctx) },
	}.state()
}

// EndpointName is what commands and faults call the endpoint.
const EndpointName = "endpoint"

// EndpointNodes returns the nodes behind the endpoint.
func (p *Part) EndpointNodes() []*fleet.Node {
	return slices.DeleteFunc(p.fleet.Nodes(), func(n *fleet.Node) bool { return n.Spec().Sentinel || !n.Spec().Uses(backend.EndpointSetting) })
}

// EndpointAddr returns the one address in front of the master, or "" if the topology has no setting endpoint.
func (p *Part) EndpointAddr() string { return p.Endpoint.Addr() }

// SetEndpoint changes the settings of the endpoint, until Lab.Reset. The endpoint keeps its address, and acts on them within a second.
func (p *Part) SetEndpoint(ctx context.Context, settings ...backend.Directive) error {
	return p.audit.Record(ctx, audit.Change("endpoint"), audit.FailsThroughAll, p.Endpoint.Set(settings))
}

// parseEndpoint parses "endpoint any-master delay=5s". The prefix "endpoint-" of a setting is optional. The answer is the endpoint's state.
func parseEndpoint(args []string) (Run, error) {
	var settings []backend.Directive
	for _, word := range args {
		name, value, hasName := strings.Cut(word, "=")
		if !hasName {
			name, value = backend.EndpointSetting, word
		}
		if slices.Contains(balancer.SettingNames(), "endpoint-"+name) {
			name = "endpoint-" + name
		}
		settings = append(settings, backend.Directive{Name: name, Value: value})
	}
	return func(ctx context.Context, p *Part) (string, error) {
		if err := p.SetEndpoint(ctx, settings...); err != nil {
			return "", err
		}
		v := p.Endpoint.View()
		return v.Addr + " -> " + cmp.Or(strings.Join(v.Targets, ","), "-") + " (" + v.Settings + ")", nil
	}, balancer.ValidateSettings(settings)
}

// endpointHost implements balancer.Host.
type endpointHost struct{ part *Part }

func (h endpointHost) Listen() (net.Listener, error) {
	h.part.fleet.ClientNames.NoteConnect(view.EndpointEnd)
	return h.part.fleet.Listen(view.EndpointEnd)
}

func (h endpointHost) Dial(ctx context.Context, addr string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, fleet.DialTimeout)
	defer cancel()
	return h.part.fleet.Backend().Dial(ctx, view.EndpointEnd, addr)
}

func (h endpointHost) Nodes() []backend.NodeSpec {
	return lists.Map(h.part.EndpointNodes(), (*fleet.Node).Spec)
}

// TrueMaster returns the one of the nodes that their sentinels have chosen last, or else their only master. It returns "" if that node
// doesn't answer as a master. No fault affects it.
func (h endpointHost) TrueMaster(ctx context.Context) (id, addr string) {
	p, nodes := h.part, h.part.EndpointNodes()
	p.fleet.Poll(ctx, fleet.ViewTimeout, false)
	v, byAddr := view.View{At: p.fleet.Clock().Now()}, p.fleet.Addresses.NodeIDs()
	for _, n := range p.fleet.Nodes() {
		isBehind := func(w backend.Watch) bool { return slices.Contains(nodes, p.fleet.Node(w.Master)) }
		if slices.Contains(nodes, n) || slices.ContainsFunc(n.Planned().Watches, isBehind) {
			v.Nodes = append(v.Nodes, p.fleet.NodeView(n, byAddr))
		}
	}
	m, _ := v.MasterOf("") // without a master, the endpoint stays where it is
	if n := p.fleet.Node(m.Node); n != nil {
		return n.ID(), n.Addr()
	}
	return "", ""
}

// CheckRole is the endpoint's health check of a node. Faults of the endpoint's link and of the node's name affect it.
func (h endpointHost) CheckRole(ctx context.Context, id string) (addr string, _ balancer.Result) {
	ctx, cancel := h.part.fleet.Life.WithProbeTimeout(ctx, balancer.CheckPeriod)
	defer cancel()
	n := h.part.fleet.Node(id)
	ip, _, err := h.part.fleet.Names.Resolve(view.HostName(id), "") // a balancer resolves in the background, so a slow answer holds up nothing
	if err != nil || n == nil {
		return "", balancer.Unresolved
	}
	addr = net.JoinHostPort(ip, strconv.Itoa(n.Port()))
	dial := func(ctx context.Context) (net.Conn, error) {
		return h.part.fleet.Dial(census.AsLab(ctx), view.EndpointEnd, addr)
	}
	conn := adminconn.New(dial, n.PasswordAtStart())
	defer conn.Close()
	replies, err := conn.Do(ctx, []string{"PING"}, []string{"INFO", "replication"})
	if err != nil || replies[0].Err() != nil || view.ParseInfo(replies[1].Text)["role"] != "master" {
		return addr, balancer.Failed
	}
	return addr, balancer.Passed
}
