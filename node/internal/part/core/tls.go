package core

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

	"redislab/node/client/secure"
	"redislab/node/engine/config"
)

// tlsState is what new connections are secured with. The goroutines that accept and dial read it without the lock.
type tlsState struct {
	Config      atomic.Pointer[secure.Config] // nil until a directive asks for one
	authClients atomic.Pointer[string]        // tls-auth-clients

	forReplication atomic.Bool // tls-replication: links to masters, and a sentinel's
	ForCluster     atomic.Bool // tls-cluster: the bus, and MIGRATE
}

const errTLSUpdateFailed = "Unable to update TLS configuration. Check server logs."

// TLSSettings reads the tls-* directives.
func TLSSettings(s *config.Set) secure.Settings {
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
func (env *Env) loadTLS() error {
	s := TLSSettings(env.Directives)
	s.Now = env.Host.Now
	c, err := secure.Load(s, TLSFileResolver(env.FilePath))
	if err != nil {
		env.Warnf("%v", err)
		return err
	}
	env.TLS.Config.Store(c)
	return nil
}

// wantsTLS reports whether a directive asks for any secured connection.
func (env *Env) wantsTLS() bool {
	return env.Directives.Int("tls-port") != 0 || env.Directives.Bool("tls-replication") || env.Directives.Bool("tls-cluster")
}

func (env *Env) StartTLS() error {
	if !env.wantsTLS() {
		return nil
	}
	err := env.loadTLS()
	if err != nil {
		env.Warnf("Failed to configure TLS. Check logs for more info.")
		return fmt.Errorf("Failed to configure TLS: %w", err)
	}
	return nil
}

// ReloadTLS reloads the certificates after CONFIG SET. Either all that was set takes effect, or nothing.
func (env *Env) ReloadTLS(changed []string) error {
	at := slices.IndexFunc(changed, func(name string) bool {
		return strings.HasPrefix(name, "tls-") && name != "tls-port" && name != "tls-auth-clients"
	})
	if at >= 0 && env.wantsTLS() && env.loadTLS() != nil {
		return &config.ArgError{Name: changed[at], Reason: errTLSUpdateFailed}
	}
	if slices.Contains(changed, "tls-port") && env.TLS.Config.Load() == nil && env.loadTLS() != nil {
		return &config.ArgError{Name: "tls-port", Reason: errTLSUpdateFailed}
	}
	return nil
}

// BeginTLS secures a connection that a client has made.
func (env *Env) BeginTLS(conn net.Conn) *tls.Conn {
	return env.TLS.Config.Load().Accept(conn, *env.TLS.authClients.Load())
}

// applyTLS applies the directives that concern new connections.
func (env *Env) applyTLS() {
	auth := env.Directives.String("tls-auth-clients")
	env.TLS.authClients.Store(&auth)
	env.TLS.forReplication.Store(env.Directives.Bool("tls-replication"))
	env.TLS.ForCluster.Store(env.Directives.Bool("tls-cluster"))
}

// DialReplication connects to a master or, in sentinel mode, to another instance.
func (env *Env) DialReplication(ctx context.Context, addr string) (net.Conn, error) {
	return env.dial(ctx, addr, env.TLS.forReplication.Load())
}

// DialCluster connects to another node of the cluster or, for MIGRATE, to any node.
func (env *Env) DialCluster(ctx context.Context, addr string) (net.Conn, error) {
	return env.dial(ctx, addr, env.TLS.ForCluster.Load())
}

func (env *Env) dial(ctx context.Context, addr string, secured bool) (net.Conn, error) {
	conn, err := env.Host.Dial(ctx, addr)
	if err != nil || !secured {
		return conn, err
	}
	c := tls.Client(conn, env.TLS.Config.Load().Client())
	if err := c.HandshakeContext(ctx); err != nil {
		conn.Close()
		return nil, fmt.Errorf("securing the connection to %s: %w", addr, err)
	}
	return c, nil
}

// TLSFileResolver maps the file names in directives to paths.
type TLSFileResolver func(name string) (path string)

func (f TLSFileResolver) ReadFile(name string) ([]byte, error) { return os.ReadFile(f(name)) }

func (f TLSFileResolver) ReadDir(name string) (names []string, err error) {
	entries, err := os.ReadDir(f(name))
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names, err
}
