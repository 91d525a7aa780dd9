package node

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"redislab/node/config"
	"redislab/node/secure"
)

// tlsState is what new connections are secured with. The goroutines that accept and dial read it without the lock.
type tlsState struct {
	config      atomic.Pointer[secure.Config] // nil until a directive asks for one
	authClients atomic.Pointer[string]        // tls-auth-clients

	forReplication atomic.Bool // tls-replication: links to masters, and a sentinel's
	forCluster     atomic.Bool // tls-cluster: the bus, and MIGRATE
}

const errTLSUpdateFailed = "Unable to update TLS configuration. Check server logs."

// tlsSettings reads the tls-* directives.
func tlsSettings(s *config.Set) secure.Settings {
	return secure.Settings{
		Cert: s.String("tls-cert-file"), Key: s.String("tls-key-file"), KeyPass: s.String("tls-key-file-pass"),
		ClientCert: s.String("tls-client-cert-file"), ClientKey: s.String("tls-client-key-file"), ClientKeyPass: s.String("tls-client-key-file-pass"),
		CAFile: s.String("tls-ca-cert-file"), CADir: s.String("tls-ca-cert-dir"), DHParams: s.String("tls-dh-params-file"),
		Protocols: s.String("tls-protocols"), Ciphers: s.String("tls-ciphers"), TLS13Suites: s.String("tls-ciphersuites"),
		NeedCA:       s.String("tls-auth-clients") != "no" || s.Bool("tls-cluster") || s.Bool("tls-replication"),
		PreferServer: s.Bool("tls-prefer-server-ciphers"), SessionCaching: s.Bool("tls-session-caching"),
		CacheLifetime: time.Duration(s.Int("tls-session-cache-timeout")) * time.Second,
	}
}

// loadTLS loads what new connections are secured with. If that fails, it logs why and keeps what there was.
func (n *Node) loadTLS() error {
	s := tlsSettings(n.directives)
	s.Now = n.host.Now
	c, err := secure.Load(s, tlsFileResolver(n.filePath))
	if err != nil {
		n.warnf("%v", err)
		return err
	}
	n.tls.config.Store(c)
	return nil
}

// wantsTLS reports whether a directive asks for any secured connection.
func (n *Node) wantsTLS() bool {
	return n.directives.Int("tls-port") != 0 || n.directives.Bool("tls-replication") || n.directives.Bool("tls-cluster")
}

func (n *Node) startTLS() error {
	if !n.wantsTLS() {
		return nil
	}
	err := n.loadTLS()
	if err != nil {
		n.warnf("Failed to configure TLS. Check logs for more info.")
		return fmt.Errorf("Failed to configure TLS: %w", err)
	}
	return nil
}

// reloadTLS reloads the certificates after CONFIG SET. Either all that was set takes effect, or nothing.
func (n *Node) reloadTLS(changed []string) error {
	at := slices.IndexFunc(changed, func(name string) bool {
		return strings.HasPrefix(name, "tls-") && name != "tls-port" && name != "tls-auth-clients"
	})
	if at >= 0 && n.wantsTLS() && n.loadTLS() != nil {
		return &config.ArgError{Name: changed[at], Reason: errTLSUpdateFailed}
	}
	if slices.Contains(changed, "tls-port") && n.tls.config.Load() == nil && n.loadTLS() != nil {
		return &config.ArgError{Name: "tls-port", Reason: errTLSUpdateFailed}
	}
	return nil
}

// beginTLS secures a connection that a client has made.
func (n *Node) beginTLS(conn net.Conn) *tls.Conn {
	return n.tls.config.Load().Accept(conn, *n.tls.authClients.Load())
}

// applyTLS applies the directives that concern new connections.
func (n *Node) applyTLS() {
	auth := n.directives.String("tls-auth-clients")
	n.tls.authClients.Store(&auth)
	n.tls.forReplication.Store(n.directives.Bool("tls-replication"))
	n.tls.forCluster.Store(n.directives.Bool("tls-cluster"))
}

// dialReplication connects to a master or, in sentinel mode, to another instance.
func (n *Node) dialReplication(ctx context.Context, addr string) (net.Conn, error) {
	return n.dial(ctx, addr, n.tls.forReplication.Load())
}

// dialCluster connects to another node of the cluster or, for MIGRATE, to any node.
func (n *Node) dialCluster(ctx context.Context, addr string) (net.Conn, error) {
	return n.dial(ctx, addr, n.tls.forCluster.Load())
}

func (n *Node) dial(ctx context.Context, addr string, secured bool) (net.Conn, error) {
	conn, err := n.host.Dial(ctx, addr)
	if err != nil || !secured {
		return conn, err
	}
	c := tls.Client(conn, n.tls.config.Load().Client())
	if err := c.HandshakeContext(ctx); err != nil {
		conn.Close()
		return nil, fmt.Errorf("securing the connection to %s: %w", addr, err)
	}
	return c, nil
}

// ClientTLS returns the configuration with which a program on the server's machine connects to the server. It is nil if the
// server has a port without TLS.
func ClientTLS(set *config.Set) (*tls.Config, error) {
	if set.Int("port") != 0 || set.Int("tls-port") == 0 {
		return nil, nil
	}
	c, err := secure.Load(tlsSettings(set), tlsFileResolver(set.InDir))
	if err != nil {
		return nil, err
	}
	return c.Client(), nil
}

// tlsFileResolver maps the file names in directives to paths.
type tlsFileResolver func(name string) (path string)

func (f tlsFileResolver) ReadFile(name string) ([]byte, error) { return os.ReadFile(f(name)) }

func (f tlsFileResolver) ReadDir(name string) (names []string, err error) {
	entries, err := os.ReadDir(f(name))
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names, err
}
