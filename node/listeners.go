package node

import (
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"syscall"

	"redislab/node/command"
	"redislab/node/config"
	"redislab/node/secure"
	"redislab/node/syserr"
	"redislab/node/transport"
	"redislab/node/version"
)

// listen opens the ports and sockets that the directives name. The lock is held.
func (n *Node) listen() error {
	err := n.listenForClients()
	if err == nil && n.inCluster() {
		if err = n.openCluster(); err != nil {
			n.warnf("%v", err)
		}
	}
	return err
}

func (n *Node) listenForClients() error {
	path, ports := n.directives.String("unixsocket"), n.clientPorts()
	if len(ports) == 0 && path == "" {
		return errors.New("Configured to not listen anywhere, exiting.")
	}
	if err := n.openPorts(ports); err != nil {
		return err
	}
	if path == "" {
		return nil
	}
	return n.server.BindUnix(n.filePath(path), os.FileMode(n.directives.Int("unixsocketperm")))
}

// Since this release, INFO and the log name each kind of listener.
const listenerNamesSince = version.Redis72

// listenerInfo is one way in which clients can connect.
type listenerInfo struct {
	infoIndex int // in INFO; each kind has its own
	kind      string
	bindAddrs []string
	port      int // 0 for a Unix socket
}

func (n *Node) listeners() (list []listenerInfo) {
	if port := n.plaintextPort(); port != 0 {
		list = append(list, listenerInfo{0, "tcp", n.directives.Bind(), port})
	}
	if path := n.directives.String("unixsocket"); path != "" {
		list = append(list, listenerInfo{1, "unix", []string{path}, 0})
	}
	if port := n.directives.Int("tls-port"); port != 0 {
		list = append(list, listenerInfo{2, "tls", n.directives.Bind(), int(port)})
	}
	return list
}

// clientPorts returns the ports for clients.
func (n *Node) clientPorts() (ports []transport.ListenPort) {
	if port := n.directives.Int("port"); port != 0 || n.picksFreePort {
		ports = append(ports, transport.ListenPort{Port: port})
	}
	if port := n.directives.Int("tls-port"); port != 0 {
		ports = append(ports, transport.ListenPort{Port: port, TLS: true})
	}
	return ports
}

func (n *Node) openPorts(ports []transport.ListenPort) error {
	if len(ports) == 0 {
		return nil
	}
	err := n.server.Bind(n.directives.Bind(), ports...)
	if err == nil && n.server.Addr() == nil {
		err = &transport.ListenError{ListenPort: ports[0], Err: errors.New("no address is available")}
	}
	var failed *transport.ListenError
	if errors.As(err, &failed) {
		kind := "TCP"
		if failed.TLS {
			kind = "TLS"
		}
		if n.version.Behaves(listenerNamesSince) {
			kind = strings.ToLower(kind)
		}
		n.warnf("Failed listening on port %d (%s), aborting.", failed.Port, kind)
		return fmt.Errorf("Failed listening on port %d (%s), aborting: %w%s", failed.Port, kind, rootCause(err), portErrorHint(failed))
	}
	return err
}

// portErrorHint returns a hint about a port that could not be opened, "" when the error says enough.
func portErrorHint(e *transport.ListenError) string {
	switch {
	case syserr.Is(e, syscall.EADDRNOTAVAIL):
		return fmt.Sprintf(". This machine does not have the address %s: change `bind`", e.Host)
	case errors.Is(e, syscall.EACCES) && e.Port > 0 && e.Port < 1024:
		return ". Ports below 1024 are for root: choose another one"
	}
	return ""
}

// rebindListeners listens at the addresses and ports that the directives now name. If that fails, the node keeps its old
// listeners. The lock is held.
func (n *Node) rebindListeners(directive, failure string) error {
	if n.server.Bind(n.directives.Bind(), n.clientPorts()...) != nil {
		if directive == "bind" {
			n.warnf("Failed to bind")
		}
		return &config.ArgError{Name: directive, Reason: failure}
	}
	if n.cluster != nil {
		n.announcePorts()
	}
	return nil
}

// connAcceptor admits connections for the transport.
type connAcceptor struct{ n *Node }

// Admit registers a new connection, or refuses it: too many clients, or protected mode.
func (g connAcceptor) Admit(t transport.Conn, remote, local net.Addr) (client transport.Client, refusal string) {
	n, addr, own := g.n, addrString(remote), addrString(local)
	if _, unix := local.(*net.UnixAddr); unix {
		addr = own // as in Redis: the client's end of a Unix socket has no address
	}
	taken, full := len(n.clients), command.ErrMaxClients
	if n.cluster != nil {
		taken, full = taken+n.cluster.busConnectionCount(), command.ErrMaxWithCluster
	}
	if int64(taken) >= n.directives.Int("maxclients") {
		n.stats.rejectedConns++
		return nil, "-" + full + "\r\n"
	}
	if !t.TLS() {
		if refusal := n.admitConnection(addr); refusal != "" {
			return nil, refusal
		}
	}
	c := n.newClient(t, addr, own)
	c.updateMemoryAccount()
	return c, ""
}

// Shaken is called when a TLS handshake has ended. Admit leaves the check of protected mode to it, because a
// refusal can only be sent now.
func (g connAcceptor) Shaken(c transport.Client, failure error) (refusal string) {
	own := c.(*client)
	switch {
	case failure == nil:
		return g.n.admitConnection(own.addr)
	case !own.hasFlag(flagCloseNow): // otherwise the node closed the connection itself
		reason := secure.OpenSSLReason(failure)
		if g.n.version.Behaves(version.Redis72) {
			reason += fmt.Sprintf(" (addr=%s laddr=%s)", own.addr, own.laddr)
		}
		g.n.warnf("Error accepting a client connection: %s", reason)
	}
	return ""
}

// admitConnection counts a new connection, or refuses it because of protected mode.
func (n *Node) admitConnection(addr string) (refusal string) {
	if n.directives.Bool("protected-mode") && n.acl.users.Default().NoPass() && !n.isLocal(hostOfAddr(addr)) {
		n.stats.rejectedConns++
		return "-" + protectedModeError(n.version) + "\r\n"
	}
	n.stats.connections++
	return ""
}

func protectedModeError(v version.Version) string {
	switch {
	case v.Behaves(version.Valkey80):
		return command.ErrProtectedModeValkey
	case v.Behaves(version.Redis72):
		return command.ErrProtectedMode72
	}
	return command.ErrProtectedMode
}

func addrString(a net.Addr) string {
	if a == nil {
		return "?:0"
	}
	if u, ok := a.(*net.UnixAddr); ok {
		return u.Name + ":0"
	}
	return a.String()
}

func hostOfAddr(addr string) string {
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		return addr
	}
	return host
}

// isLocal reports whether a client counts as being on this machine. In Redis 7.0, only 127.0.0.1, ::1 and Unix sockets do; since 7.2,
// all of 127.0.0.0/8. The default version is as strict as 7.0, so that a client from 127.0.0.2 can stand for one from elsewhere.
func (n *Node) isLocal(host string) bool {
	if n.version != version.All && n.version.Behaves(version.Redis72) && strings.HasPrefix(host, "127.") {
		return true
	}
	return host == "127.0.0.1" || host == "::1" || net.ParseIP(host) == nil
}
