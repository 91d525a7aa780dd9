package balancer

import (
	"context"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"redislab/lab/backend"
	"redislab/lab/internal/nodes/eventlog"
	"redislab/lab/internal/runtime/lifetime"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Host is what an endpoint needs from its lab.
type Host interface {
	Listen() (net.Listener, error)
	Dial(ctx context.Context, addr string) (net.Conn, error)
	Nodes() []backend.NodeSpec                        // those behind the endpoint
	TrueMaster(ctx context.Context) (id, addr string) // "" for none
	CheckRole(ctx context.Context, id string) (addr string, _ Result)
}

// Endpoint is the address in front of the data nodes that have the setting endpoint.
type Endpoint struct {
	host    Host
	life    *lifetime.Scope
	publish eventlog.PublishFunc
	proxy   Proxy

	mu        sync.Mutex
	addr      string           // "" until it is open
	settings  backend.NodeSpec // only the directives of its first node count, and those of Set
	router    Router
	nodeAddrs map[string]string // by ID: where the last health check has found the node
}

// NewEndpoint returns an endpoint that is not open yet.
func NewEndpoint(h Host, life *lifetime.Scope, publish eventlog.PublishFunc) *Endpoint {
	return &Endpoint{host: h, life: life, publish: publish}
}

// Start opens the endpoint if it has nodes. If it is open already, it keeps its address and forgets everything else.
// settings are those of an earlier endpoint. Without any, it takes those of its first node.
func (e *Endpoint) Start(ctx context.Context, settings ...backend.Directive) error {
	nodes := e.host.Nodes()
	if len(nodes) == 0 {
		return nil
	}
	e.mu.Lock()
	e.settings = nodes[0]
	if len(settings) > 0 {
		e.settings.Directives = settings
	}
	e.router, e.nodeAddrs = Router{}, map[string]string{}
	e.mu.Unlock()
	e.update(ctx)
	if e.Addr() != "" {
		return nil
	}
	listener, err := e.host.Listen()
	if err != nil {
		return say.Errorf("opening the endpoint: %w", "打开入口：%w", err)
	}
	e.mu.Lock()
	e.addr, e.proxy.Pick, e.proxy.Dial = listener.Addr().String(), e.pick, e.dial
	e.mu.Unlock()
	life, clock := e.life.Context(), e.life.Clock()
	e.life.Go(func() { e.proxy.Serve(life, listener) })
	e.life.Go(func() {
		for pause := lifetime.TimerOffset / 2; clock.Sleep(life, pause) == nil; {
			began := clock.Now()
			pause = e.update(life) - clock.Now().Sub(began)
		}
	})
	return nil
}

// Settings returns the present settings.
func (e *Endpoint) Settings() backend.NodeSpec {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.settings
}

// followInterval is how often an endpoint that follows the true master looks for it.
const followInterval = 250 * time.Millisecond

// update looks at the nodes once, and returns the time from this look to the next.
func (e *Endpoint) update(ctx context.Context) time.Duration {
	if e.Settings().Setting(backend.EndpointSetting) == "master" {
		id, addr := e.host.TrueMaster(ctx)
		e.route(func() {
			e.nodeAddrs[id] = addr
			e.router.Follow(e.life.Clock().Now(), id)
		})
		return followInterval
	}
	var checks sync.WaitGroup
	for i, n := range e.host.Nodes() {
		checks.Go(func() {
			if e.Addr() == "" || e.life.Clock().Sleep(ctx, time.Duration(i)*lifetime.TimerOffset) == nil { // the clock of a lab that starts may be paused
				addr, result := e.host.CheckRole(ctx, n.ID)
				e.route(func() {
					e.nodeAddrs[n.ID] = addr
					e.router.Check(n.ID, result)
				})
			}
		})
	}
	checks.Wait()
	return CheckPeriod
}

// route lets observe inform the router, and acts on the router's decision.
func (e *Endpoint) route(observe func()) {
	e.mu.Lock()
	e.router.Delay, e.router.StartsDown = e.settings.DurationSetting(backend.EndpointDelaySetting), e.settings.Uses(backend.EndpointInitStateSetting)
	before := e.router.Targets()
	observe()
	targets, keeps := e.router.Targets(), e.settings.Uses(backend.EndpointConnectionsSetting)
	if list := strings.Join(targets, ", "); !slices.Equal(before, targets) && e.life.Context().Err() == nil {
		text := say.Textf("the endpoint sends new connections to %s", "入口把新连接发往 %s", list)
		if list == "" {
			text = say.Textf("the endpoint has no node for new connections", "入口没有可接收新连接的节点")
		}
		e.publish("", view.EventEndpoint, text, map[string]string{"targets": strings.Join(targets, " ")})
	}
	e.mu.Unlock()
	if !keeps {
		e.proxy.CloseUnless(e.isTarget)
	}
}

func (e *Endpoint) pick() string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.router.Pick()
}

func (e *Endpoint) isTarget(id string) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Contains(e.router.Targets(), id)
}

// dial connects the endpoint to a node. TLS is left to the client and the node.
func (e *Endpoint) dial(ctx context.Context, id string) (net.Conn, error) {
	e.mu.Lock()
	addr := e.nodeAddrs[id]
	e.mu.Unlock()
	return e.host.Dial(ctx, addr)
}

// Addr returns the address; "" if there is no endpoint.
func (e *Endpoint) Addr() string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.addr
}

// View returns the state of the endpoint; nil if there is none.
func (e *Endpoint) View() *view.EndpointView {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.addr == "" {
		return nil
	}
	words := []string{e.settings.Setting(backend.EndpointSetting)}
	for _, name := range SettingNames()[1:] {
		if name != backend.EndpointInitStateSetting || words[0] != "master" {
			words = append(words, strings.TrimPrefix(name, "endpoint-")+"="+e.settings.Setting(name))
		}
	}
	return &view.EndpointView{Addr: e.addr, Settings: strings.Join(words, " "), Targets: append([]string{}, e.router.Targets()...)}
}

// ErrNoEndpoint is the error for using an endpoint that the topology doesn't have.
var ErrNoEndpoint = say.Errorf("the lab has no endpoint: add endpoint=master or endpoint=any-master to the topology",
	"实验环境没有入口：请在拓扑中加上 endpoint=master 或 endpoint=any-master")

// SettingNames returns the settings of an endpoint, its mode first.
func SettingNames() []string {
	return []string{backend.EndpointSetting, backend.EndpointDelaySetting, backend.EndpointConnectionsSetting, backend.EndpointInitStateSetting}
}

// Set changes settings.
func (e *Endpoint) Set(settings []backend.Directive) error {
	if e.Addr() == "" {
		return ErrNoEndpoint
	}
	if err := ValidateSettings(settings); err != nil || len(settings) == 0 {
		return err
	}
	e.mu.Lock()
	e.settings.Directives = slices.Concat(e.settings.Directives, settings)
	e.mu.Unlock()
	v := e.View()
	e.publish("", view.EventEndpoint, say.Textf("the endpoint's settings are now: %s", "入口的设置现在是：%s", v.Settings), map[string]string{"targets": strings.Join(v.Targets, " ")})
	return nil
}

// ValidateSettings returns an error for settings that Set would refuse.
func ValidateSettings(settings []backend.Directive) error {
	s := backend.NodeSpec{Directives: slices.Concat([]backend.Directive{{Name: backend.EndpointSetting, Value: "master"}}, settings)}
	for _, d := range settings {
		if !slices.Contains(SettingNames(), d.Name) {
			return say.Errorf("unknown setting %q: the endpoint has %s", "未知的设置 %q：入口的设置有 %s", d.Name, strings.Join(SettingNames(), ", "))
		}
	}
	if !s.Uses(backend.EndpointSetting) {
		return say.Errorf("a lab can't give up its endpoint: to keep clients out, use cut client endpoint", "实验环境不能去掉入口：要挡住客户端，请用 cut client endpoint")
	}
	return s.ValidateDeployment()
}
