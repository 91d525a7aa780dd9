package watch

import (
	"net"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/lab/collect"
	"redislab/lab/evidence"
	"redislab/node/resp"
)

const scanInterval = pollInterval / 2

// machine is what a Watcher knows about the machine that it runs on.
type machine struct {
	Scan
	err            error     // of the last scan
	ended          []Process // of the nodes that are still shown
	findsNodes     bool      // each of the user's servers is watched
	configs        []*evidence.ConfigFile
	typedPasswords []string
}

// scanPatience is how long named targets wait for the first scan. With tens of thousands of sockets, it takes many
// seconds.
const scanPatience = time.Second

// startScanning waits for the first scan, so that a target on this machine is known as one from its first reply on.
func (w *Watcher) startScanning() {
	first := make(chan func(), 1)
	w.running.Go(func() {
		scan, err := w.options.Scan()
		first <- func() { w.takeScan(scan, err) }
		w.keepScanning()
	})
	var impatience <-chan time.Time
	if !w.machine.findsNodes {
		impatience = time.After(scanPatience)
	}
	select {
	case take := <-first:
		take()
	case <-impatience: // the next scan has the same processes
	}
}

func (w *Watcher) keepScanning() {
	every(w.ctx, scanInterval, func() {
		scan, err := w.options.Scan()
		w.post(func() { w.takeScan(scan, err) })
	})
}

func (w *Watcher) takeScan(scan Scan, err error) {
	w.machine.Scan, w.machine.err = scan, err
	for _, p := range scan.Servers {
		if w.machine.findsNodes && w.nodes.byAddr[p.Addr] == nil {
			o := w.options.Connect
			o.Addr, o.TLS = p.Addr, nil
			w.addNode(p.Addr, collect.NewPoller(o), byProcess)
		}
	}
	w.machine.ended = nil
	for _, n := range w.nodes.all {
		i := slices.IndexFunc(scan.Servers, func(p Process) bool { return p.Addr == n.addr })
		switch {
		case i >= 0 && scan.Servers[i].PID != n.process.PID:
			n.process, n.triedPasswords, w.hasNews = scan.Servers[i], nil, true
		case i >= 0:
			n.process = scan.Servers[i]
		case n.process.PID == 0:
		case n.answers() && n.reply.Info["process_id"] != strconv.Itoa(n.process.PID): // somebody else's server has taken the port
			n.process = Process{}
		default:
			w.machine.ended = append(w.machine.ended, n.process)
		}
	}
}

// owns reports whether an address means this machine.
func (m *machine) owns(addr string) bool {
	host, _, _ := net.SplitHostPort(addr)
	ip, err := netip.ParseAddr(host)
	if err != nil {
		name, _ := os.Hostname() // without it, only localhost is known
		return strings.EqualFold(host, "localhost") || name != "" && strings.EqualFold(host, name)
	}
	return ip.IsLoopback() || ip.IsUnspecified() || slices.Contains(m.IPs, ip.Unmap())
}

// processAt returns the user's server that is or was at an address. For another address of this machine, that is the only one with
// the port, whatever it binds: if a replica dials it there in vain, the rules must know which server is meant.
func (m *machine) processAt(addr string) (Process, bool) {
	if p, ok := m.findAmong(m.Servers, addr); ok {
		return p, true
	}
	return m.findAmong(m.ended, addr)
}

func (m *machine) findAmong(servers []Process, addr string) (found Process, ok bool) {
	count, port := 0, ":"+portOf(addr)
	for _, p := range servers {
		if p.Addr == addr {
			return p, true
		}
		if strings.HasSuffix(p.Addr, port) {
			found, count = p, count+1
		}
	}
	return found, count == 1 && m.owns(addr) && (isUsualLoopback(addr) || !isLoopback(addr) || isUsualLoopback(found.Addr))
}

func portOf(addr string) string { return addr[strings.LastIndexByte(addr, ':')+1:] }

func isLoopback(addr string) bool {
	at, _ := netip.ParseAddrPort(addr)
	return at.Addr().IsLoopback() || strings.HasPrefix(addr, "localhost:")
}

// isUsualLoopback is false for 127.0.0.2 and the like, which people give to one server each.
func isUsualLoopback(addr string) bool {
	return isLoopback(addr) && (strings.HasPrefix(addr, "127.0.0.1:") || !strings.HasPrefix(addr, "127."))
}

// tryPasswords gives each node that asks for a password the next one that may be its own. A password from a file goes only to the
// user's process on that file's port. A loopback address from a peer may be another server behind a port-forward, so it gets a typed
// password only after the page has asked for that address.
func (w *Watcher) tryPasswords() {
	for _, n := range w.nodes.all {
		if !collect.NeedsLogin(n.err) || n.isLoggingIn {
			continue
		}
		var passwords []string
		if n.wasPromptedFor || n.origin != byPeer || !isLoopback(n.addr) && n.trusted == nil {
			passwords = slices.Clone(w.machine.typedPasswords)
		}
		for _, f := range w.machine.configs {
			if n.process.PID != 0 && f.Port() == portOf(n.addr) && f.Value("requirepass") != "" {
				passwords = append(passwords, f.Value("requirepass"))
			}
		}
		if i := slices.IndexFunc(passwords, func(p string) bool { return !slices.Contains(n.triedPasswords, p) }); i >= 0 {
			n.triedPasswords, n.isLoggingIn = append(n.triedPasswords, passwords[i]), true
			w.poll(n, n.poller.WithLogin(collect.Login{Password: passwords[i]}))
		}
	}
}

// secrets returns the passwords that the Watcher knows, as sources for secret.Hide.
func (w *Watcher) secrets() (sources []string) {
	passwords := slices.Clone(w.machine.typedPasswords)
	for _, o := range append([]collect.Options{w.options.Connect}, w.nodes.targets...) {
		passwords = append(passwords, o.Login.Password, o.SentinelLogin.Password)
	}
	for _, password := range w.options.Connect.MasterPasswords {
		passwords = append(passwords, password)
	}
	for _, f := range w.machine.configs {
		passwords = append(passwords, f.Value("requirepass"), f.Value("masterauth"))
	}
	for _, n := range w.nodes.all {
		passwords = append(passwords, n.container.get().Password)
	}
	slices.Sort(passwords)
	for _, password := range slices.Compact(passwords) {
		if password != "" {
			sources = append(sources, "config set requirepass "+resp.Word(password))
		}
	}
	return sources
}
