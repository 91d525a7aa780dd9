package wiretest

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/node"
	"redislab/node/internal/part/core"
	"redislab/node/testkit/freeport"
	"redislab/node/testkit/testcert"
)

// tlsArgs are the directives of a server with TLS on port.
func tlsArgs(ca *testcert.Authority, pair testcert.Pair, port int) []string {
	return []string{"--tls-port", strconv.Itoa(port), "--tls-cert-file", pair.Cert, "--tls-key-file", pair.Key, "--tls-ca-cert-file", ca.File}
}

func loopbackAddr(port int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)) }

// testTLSClient is testClient with TLS.
func testTLSClient(t testing.TB, addr string, conf *tls.Config) *redis.Client {
	t.Helper()
	c := redis.NewClient(&redis.Options{Addr: addr, MaxRetries: -1, ReadTimeout: testTimeout, TLSConfig: conf})
	t.Cleanup(func() { c.Close() })
	return c
}

func TestClientsWithTLS(t *testing.T) {
	t.Parallel()
	ctx, ca, port := context.Background(), testcert.New(t), freeport.For(t)
	n := testNode(t, tlsArgs(ca, ca.Issue("server"), port)...)
	plain, secured := testClient(t, n.Addr().String()), testTLSClient(t, loopbackAddr(port), ca.Issue("client").Config())
	long := strings.Repeat("0123456789", 1<<20)
	if testing.Short() { // the race detector makes each byte slow
		long = long[:1<<20]
	}
	if err := secured.Set(ctx, "k", long, 0).Err(); err != nil {
		t.Fatal(err)
	}
	for _, c := range []*redis.Client{plain, secured} {
		if got, err := c.Get(ctx, "k").Result(); err != nil || got != long {
			t.Errorf("%d bytes, %v; want the %d bytes that were set", len(got), err, len(long))
		}
	}
	sub := secured.Subscribe(ctx, "news")
	defer sub.Close()
	if _, err := sub.Receive(ctx); err != nil {
		t.Fatal(err)
	}
	plain.Publish(ctx, "news", "hello")
	if m, err := sub.ReceiveMessage(ctx); err != nil || m.Payload != "hello" {
		t.Errorf("got %v, %v; want the message hello", m, err)
	}
	_, own := core.SplitAddr(n.Addr().String())
	if got := info(t, secured, "server")["tcp_port"]; got != strconv.Itoa(own) {
		t.Errorf("tcp_port is %s, want the one without TLS", got)
	}
}

// TestTLSAuthClients goes through tls-auth-clients, which counts from the next connection on.
func TestTLSAuthClients(t *testing.T) {
	t.Parallel()
	ctx, ca, port := context.Background(), testcert.New(t), freeport.For(t)
	n := testNode(t, tlsArgs(ca, ca.Issue("server"), port)...)
	plain := testClient(t, n.Addr().String())
	known, stranger := ca.Issue("client").Config(), testcert.New(t).Issue("stranger").Config()
	stranger.RootCAs = ca.Pool()
	nobody := known.Clone()
	nobody.Certificates = nil
	for _, c := range []struct {
		auth                    string
		known, nobody, stranger bool
	}{{"yes", true, false, false}, {"optional", true, true, false}, {"no", true, true, true}, {"yes", true, false, false}} {
		if err := plain.ConfigSet(ctx, "tls-auth-clients", c.auth).Err(); err != nil {
			t.Fatal(err)
		}
		for _, who := range []struct {
			name string
			conf *tls.Config
			want bool
		}{{"a client with a certificate", known, c.known}, {"one without", nobody, c.nobody}, {"one with a certificate of others", stranger, c.stranger}} {
			client := testTLSClient(t, loopbackAddr(port), who.conf)
			if err := client.Ping(ctx).Err(); (err == nil) != who.want {
				t.Errorf("tls-auth-clients %s, %s: %v; want success: %v", c.auth, who.name, err, who.want)
			}
			client.Close()
		}
	}
	eventually(t, "nobody is left", func() error {
		if got := info(t, plain, "clients")["connected_clients"]; got != "1" {
			return fmt.Errorf("%s clients", got)
		}
		return nil
	})
}

// TestNewCertificates replaces the server's while it runs. One that does not fit leaves it with the old one.
func TestNewCertificates(t *testing.T) {
	t.Parallel()
	ctx, ca, port := context.Background(), testcert.New(t), freeport.For(t)
	first, second := ca.Issue("first"), ca.Issue("second")
	n := testNode(t, tlsArgs(ca, first, port)...)
	plain, conf := testClient(t, n.Addr().String()), ca.Issue("client").Config()
	shown := func() string {
		t.Helper()
		c, err := tls.Dial("tcp", loopbackAddr(port), conf)
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		return c.ConnectionState().PeerCertificates[0].Subject.CommonName
	}
	before := testTLSClient(t, loopbackAddr(port), conf)
	if err := before.Ping(ctx).Err(); err != nil {
		t.Fatal(err)
	}
	set := func(pairs ...any) error { return plain.Do(ctx, append([]any{"config", "set"}, pairs...)...).Err() }
	const failed = "ERR CONFIG SET failed (possibly related to argument 'tls-cert-file') - Unable to update TLS configuration. Check server logs."
	if err := set("tls-cert-file", second.Cert); err == nil || err.Error() != failed {
		t.Errorf("a certificate without its key: %v; want %v", err, failed)
	}
	if got := shown(); got != "first" {
		t.Errorf("after the failure clients see %q, want %q", got, "first")
	}
	if err := set("tls-cert-file", second.Cert, "tls-key-file", second.Key); err != nil {
		t.Error(err)
	}
	if got := shown(); got != "second" {
		t.Errorf("clients see %q, want %q", got, "second")
	}
	// The same names, with other content.
	for from, to := range map[string]string{first.Cert: second.Cert, first.Key: second.Key} {
		if err := os.Rename(from, to); err != nil {
			t.Fatal(err)
		}
	}
	if err := set("tls-cert-file", second.Cert); err != nil {
		t.Error(err)
	}
	if got := shown(); got != "first" {
		t.Errorf("after the files have changed clients see %q, want %q", got, "first")
	}
	if err := before.Ping(ctx).Err(); err != nil {
		t.Errorf("a connection from before: %v", err)
	}
}

// TestPortsWithTLS opens and closes the port while the node runs, with and without one for plain clients.
func TestPortsWithTLS(t *testing.T) {
	t.Parallel()
	ctx, ca, port, other := context.Background(), testcert.New(t), freeport.For(t), freeport.For(t)
	n, err := node.Start(ctx, node.Config{Args: append(tlsArgs(ca, ca.Issue("server"), port),
		"--port",
		"0",
		"--bind",
		"127.0.0.1",
		"--save",
		"",
		"--logfile",
		t.TempDir()+"/log",
	), WorkDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(n.Kill)
	conf := ca.Issue("client").Config()
	c := testTLSClient(t, loopbackAddr(port), conf)
	if got := info(t, c, "server")["tcp_port"]; got != strconv.Itoa(port) {
		t.Errorf("tcp_port is %s, want %d", got, port)
	}
	if err := c.ConfigSet(ctx, "tls-port", strconv.Itoa(other)).Err(); err != nil {
		t.Fatal(err)
	}
	if err := c.Ping(ctx).Err(); err != nil {
		t.Errorf("a connection by the old port: %v", err)
	}
	if conn, err := net.Dial("tcp", loopbackAddr(port)); err == nil {
		conn.Close()
		t.Error("the old port is still open")
	}
	c = testTLSClient(t, loopbackAddr(other), conf)
	if err := c.ConfigSet(ctx, "port", strconv.Itoa(port)).Err(); err != nil {
		t.Fatal(err)
	}
	plain := testClient(t, loopbackAddr(port))
	if err := plain.ConfigSet(ctx, "tls-port", "0").Err(); err != nil {
		t.Fatal(err)
	}
	if conn, err := net.Dial("tcp", loopbackAddr(other)); err == nil {
		conn.Close()
		t.Error("the port is open after tls-port 0")
	}
}
