package watch

import (
	"cmp"
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"redislab/lab/collect"
	"redislab/lab/say"
)

// Container is what an engine knows about a container with a server or a sentinel.
type Container struct {
	Addr     string // its service and the server's port, which is what the node is called
	Name     string // for docker's commands
	Endpoint string // at which this machine reaches the server; "" if there is none
	HostPort string // at which it is published, or ""
	Aliases  []Alias
	Password string // from its command or environment; may be ""

	IsPaused, HasStopped bool
	IsGuess              bool // only a reply of Redis shows that this port has a server

	Log      []string       // its end
	LogCount int            // of all lines that Log has had
	LogZone  *time.Location // nil if no line shows it
}

// Alias is an address at which the other containers of a network reach a server.
type Alias struct {
	Network, Addr string
	IsUnreachable bool // from this machine; false if that is unknown
}

// containerLink has the latest description of a node's container. The node's Poller reads it too.
type containerLink struct {
	atomic.Pointer[Container]
	hasMetRedis bool // only for the Watcher's own goroutine
}

// get returns the zero Container for a node that has none.
func (l *containerLink) get() Container {
	if l == nil {
		return Container{}
	}
	return *l.Load()
}

var (
	errUnpublished = say.Errorf("its container runs, but publishes no port that this machine can use",
		"它的容器在运行，但没有发布本机可用的端口")
	errNoContainer = say.Errorf("no running container has that address", "没有哪个运行中的容器使用这个地址")
	errNoRoute     = say.Errorf("cannot connect: %w", "无法连接：%w", syscall.ENETUNREACH)
)

func (w *Watcher) keepListingContainers() {
	every(w.ctx, scanInterval, func() {
		all, err := w.options.Containers(w.ctx)
		w.post(func() {
			w.noteEngineError(err)
			if err == nil || len(all) > 0 { // without the engine, the nodes' replies still count
				w.takeContainers(all, time.Now())
			}
		})
	})
}

// noteEngineError keeps one question open for as long as the engine fails.
func (w *Watcher) noteEngineError(err error) {
	if err == nil || w.ctx.Err() != nil {
		w.engineProblems = nil
		return
	}
	if w.engineProblems != nil {
		return
	}
	w.engineProblems = []Problem{{
		ID: w.ledger.newID(), Kind: "engine-error", IsQuestion: true,
		Text: say.Textf("Docker gives an error, so containers may be missing or out of date: %s.",
			"Docker 报错，容器可能显示不全或已过时：%s。", strings.TrimRight(err.Error(), ".?")),
		Cure: say.Textf("Check that `docker ps` and `docker logs` work.", "请确认 `docker ps` 和 `docker logs` 能正常运行。"),
	}}
}

// isUnconfirmed reports whether a node is only a container's port at which Redis has never answered.
func (n *node) isUnconfirmed() bool { return n.container.get().IsGuess && !n.container.hasMetRedis }

// probePause returns how long to leave a container's port alone after some failed polls. A server may start late.
func probePause(c Container, p *collect.Poller, err error, failures int) time.Duration {
	const maxPause, otherProtocolPause = 10 * time.Second, time.Hour
	switch {
	case p.HasMetRedis():
		return 0
	case errors.Is(err, collect.ErrNotRedis):
		return otherProtocolPause
	case c.IsGuess:
		return min(maxPause, time.Duration(failures)*pollInterval)
	}
	return 0
}

func (w *Watcher) takeContainers(all []Container, now time.Time) {
	for _, c := range all {
		n := w.nodes.byAddr[c.Addr]
		if n == nil {
			n = w.addContainer(c)
		}
		if n != nil {
			w.updateContainer(n, c, now)
		}
	}
	for _, n := range slices.Clone(w.nodes.all) {
		isListed := slices.ContainsFunc(all, func(c Container) bool { return c.Addr == n.addr })
		switch c := n.container.get(); {
		case n.origin != byContainer || isListed:
		case n.reply == nil || n.isDismissed: // its port may have been a wrong guess
			w.nodes.remove(n)
		default: // it was removed
			c.HasStopped, c.IsPaused = true, false
			w.updateContainer(n, c, now)
		}
	}
}

// addContainer returns nil if there are too many nodes. The password in a container's settings goes only to that
// container.
func (w *Watcher) addContainer(c Container) *node {
	link, o := new(containerLink), w.options.Connect
	link.Store(&c)
	dial := o.Dial
	if dial == nil {
		dial = new(net.Dialer).DialContext
	}
	o.Addr, o.Login.Password = c.Addr, cmp.Or(o.Login.Password, c.Password)
	o.ProbesFirst = true
	o.Dial = func(ctx context.Context, network, _ string) (net.Conn, error) {
		switch c := link.get(); {
		case c.HasStopped: // its address may be another's by now
			return nil, &net.OpError{Op: "dial", Net: network, Err: syscall.ECONNREFUSED}
		case c.Endpoint == "":
			return nil, errUnpublished
		default:
			return dial(ctx, network, c.Endpoint)
		}
	}
	n := w.addNode(c.Addr, nil, byContainer)
	if n != nil {
		n.container = link
		w.poll(n, collect.NewPoller(o))
	}
	return n
}

func (w *Watcher) updateContainer(n *node, c Container, now time.Time) {
	before := n.container.get()
	n.container.Store(&c)
	n.log, n.hasLog = c.Log, true
	for _, line := range c.Log[len(c.Log)-min(len(c.Log), max(0, c.LogCount-before.LogCount)):] {
		w.takeLogLine(n, line, now)
	}
	if c.HasStopped != before.HasStopped || c.Endpoint != before.Endpoint { // a dial to the old one may hang
		w.poll(n, n.poller.Renew())
	}
	w.noteState(n, now)
}

// containerAt returns the node that a container means by an address, and that alias of it. A stopped container counts
// only if no running one has the address. It returns nil if there are several, as behind the name of a scaled service.
func (s *nodeSet) containerAt(from *node, addr string) (found *node, alias Alias) {
	own := from.container.get().Aliases
	if len(own) == 0 {
		return nil, Alias{}
	}
	isMeant := func(a Alias) bool {
		return a.Addr == addr && slices.ContainsFunc(own, func(o Alias) bool { return o.Network == a.Network })
	}
	for _, hasStopped := range []bool{false, true} {
		count := 0
		for _, n := range s.all {
			c := n.container.get()
			if i := slices.IndexFunc(c.Aliases, isMeant); i >= 0 && c.HasStopped == hasStopped && !n.isUnconfirmed() {
				found, alias, count = n, c.Aliases[i], count+1
			}
		}
		if count == 1 {
			return found, alias
		} else if count > 1 {
			break
		}
	}
	return nil, Alias{}
}

// publishedAt returns the container whose published port an address of this machine has, or nil.
func (s *nodeSet) publishedAt(from *node, addr string, m *machine) *node {
	host, port, _ := net.SplitHostPort(addr)
	isOnHost := !slices.ContainsFunc(from.container.get().Aliases, func(a Alias) bool { return a.Network != "host" })
	isHere := host == "host.docker.internal" || m.owns(addr) && (isOnHost || !isLoopback(addr))
	isPublished := func(n *node) bool { return n.container.get().HostPort == port && !n.isUnconfirmed() }
	if i := slices.IndexFunc(s.all, isPublished); i >= 0 && isHere {
		return s.all[i]
	}
	return nil
}
