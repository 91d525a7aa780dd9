package node

import (
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"strings"
	"syscall"

	"redislab/node/base/syserr"
	"redislab/node/client/secure"
	"redislab/node/engine/config"
	"redislab/node/internal/part/core"
	"redislab/node/io/transport"
)

// listen opens the ports and sockets that the directives name. The lock is held.
func (n *Node) listen() error {
	err := n.listenForClients()
	if err == nil && n.env.InCluster() {
		if err = n.cluster.Open(); err != nil {
			n.env.Warnf("%v", err)
		}
	}
	return err
}

func (n *Node) listenForClients() error {
	path, ports := n.env.Directives.String("unixsocket"), n.clientPorts()
	if len(ports) == 0 && path == "" {
		return errors.New("Configured to not listen anywhere, exiting.")
	}
	if err := n.openPorts(ports); err != nil {
		return err
	}
	if path == "" {
		return nil
	}
	return n.env.Transport.BindUnix(n.env.FilePath(path), os.FileMode(n.env.Directives.Int("unixsocketperm")))
}

// clientPorts returns the ports for clients.
func (n *Node) clientPorts() (ports []transport.ListenPort) {
	if port := n.env.Directives.Int("port"); port != 0 || n.env.PicksFreePort {
		ports = append(ports, transport.ListenPort{Port: port})
	}
	if port := n.env.Directives.Int("tls-port"); port != 0 {
		ports = append(ports, transport.ListenPort{Port: port, TLS: true})
	}
	return ports
}

func (n *Node) openPorts(ports []transport.ListenPort) error {
	if len(ports) == 0 {
		return nil
	}
	err := n.env.Transport.Bind(n.env.Directives.Bind(), ports...)
	if err == nil && n.env.Transport.Addr() == nil {
		err = &transport.ListenError{ListenPort: ports[0], Err: errors.New("no address is available")}
	}
	var failed *transport.ListenError
	if errors.As(err, &failed) {
		kind := "TCP"
		if failed.TLS {
			kind = "TLS"
		}
		if n.env.Version.Behaves(core.ListenerNamesSince) {
			kind = strings.ToLower(kind)
		}
		n.env.Warnf("Failed listening on port %d (%s), aborting.", failed.Port, kind)
		return fmt.Errorf("Failed listening on port %d (%s), aborting: %w%s", failed.Port, kind, syserr.Plain(err), portErrorHint(failed))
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
	if n.env.Transport.Bind(n.env.Directives.Bind(), n.clientPorts()...) != nil {
		if directive == "bind" {
			n.env.Warnf("Failed to bind")
		}
		return &config.ArgError{Name: directive, Reason: failure}
	}
	if n.env.ClusterOpen {
		n.cluster.AnnouncePorts()
	}
	return nil
}

// ClientTLS returns the configuration with which a program on the server's machine connects to the server. It is nil if the
// server has a port without TLS.
func ClientTLS(set *config.Set) (*tls.Config, error) {
	if set.Int("port") != 0 || set.Int("tls-port") == 0 {
		return nil, nil
	}
	c, err := secure.Load(core.TLSSettings(set), core.TLSFileResolver(set.InDir))
	if err != nil {
		return nil, err
	}
	return c.Client(), nil
}
