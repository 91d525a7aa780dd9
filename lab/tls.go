package lab

import (
	"context"
	"crypto/tls"
	"net"
	"os"
	"path/filepath"
	"time"

	"redislab/node/cert"
)

// WithTLS secures all connections: those of clients, between nodes, and of sentinels. The lab creates the certificates. Its own clients and
// its Dialer connect with TLS; a client that dials the nodes itself needs [Lab.TLSConfig]:
//
//	l := lab.Run(t, lab.Cluster(3, 1), inproc.New(), lab.WithTLS())
//	c := redis.NewClusterClient(&redis.ClusterOptions{Addrs: []string{l.MustNode("node-1").Addr()}, TLSConfig: l.TLSConfig()})
//
// Programs outside of the test find ca.crt, redis.crt and redis.key in the folder of [Lab.Dir]. Nodes also accept clients without a
// certificate, unless tls-auth-clients says otherwise.
func WithTLS() Option { return func(l *Lab) { l.topology.TLS = true } }

// CertifiedAs adds host names or IP addresses to the certificate of [WithTLS], for clients that reach the nodes under other names than
// localhost and 127.0.0.1.
func CertifiedAs(hosts ...string) Option {
	return func(l *Lab) { l.certified = append(l.certified, hosts...) }
}

// TLSConfig returns the configuration for clients that dial the nodes themselves. Without [WithTLS] it returns nil.
func (l *Lab) TLSConfig() *tls.Config { return l.tls.Clone() }

// CAFile is the name of the file with the certificate of the authority that has signed all others, in the lab's folder and in that of each
// node.
const CAFile = "ca.crt"

// The files of the one certificate for all nodes and clients, in the same folders.
const (
	certFile = "redis.crt"
	keyFile  = "redis.key"
)

// makeCertificates creates the lab's certificates, if it needs any. In a kept folder, those of the lab before remain, so that clients still
// trust them.
func (l *Lab) makeCertificates() error {
	if !l.topology.TLS {
		return nil
	}
	pair := cert.Pair{Cert: filepath.Join(l.dir, certFile), Key: filepath.Join(l.dir, keyFile)}
	var err error
	if l.tls, err = pair.Config(filepath.Join(l.dir, CAFile)); err == nil {
		return nil
	}
	// Simulated time begins in the year 2000, and a lab's clock can be set to any day.
	ca, err := cert.New(l.dir, time.Date(1990, 1, 1, 0, 0, 0, 0, time.UTC), time.Date(2190, 1, 1, 0, 0, 0, 0, time.UTC))
	if err != nil {
		return err
	}
	if pair, err = ca.Issue("redis", 0, l.certified...); err != nil {
		return err
	}
	l.tls, err = pair.Config(ca.File)
	return err
}

// copyCertificates gives the node the files that its configuration names.
func (n *Node) copyCertificates() error {
	if n.lab.tls == nil {
		return nil
	}
	for _, name := range []string{CAFile, certFile, keyFile} {
		text, err := os.ReadFile(filepath.Join(n.lab.dir, name))
		if err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(n.dir, name), text, 0o600); err != nil {
			return err
		}
	}
	return nil
}

// securedText adds the lines for a node that has no port without TLS.
func securedText(port string, line func(name, value string)) {
	line("port", "0")
	line("tls-port", port)
	line("tls-ca-cert-file", CAFile)
	line("tls-cert-file", certFile)
	line("tls-key-file", keyFile)
	line("tls-auth-clients", "optional")
	line("tls-replication", "yes")
	line("tls-cluster", "yes")
}

// dial connects to a node as the given end.
func (l *Lab) dial(ctx context.Context, end, addr string) (net.Conn, error) {
	l.names.connect(end)
	conn, err := l.backend.Dial(ctx, end, addr)
	if err != nil || l.tls == nil {
		return conn, err
	}
	c := tls.Client(conn, l.tls)
	if err := c.HandshakeContext(ctx); err != nil {
		conn.Close()
		return nil, err
	}
	return c, nil
}
