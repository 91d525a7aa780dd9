package wiretest

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"redislab/node"
	"redislab/node/testkit/freeport"
	"redislab/node/testkit/recording"
	"redislab/node/testkit/testcert"
)

// certFiles are certificates for the folders of both sides of a comparison, and files that are none.
func certFiles(t *testing.T) map[string]string {
	t.Helper()
	files := map[string]string{
		"bad.pem": "no certificate", "cut.pem": "-----BEGIN CERTIFICATE-----\nAAAA\n", "empty.pem": "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n",
		"small.dh": "-----BEGIN DH PARAMETERS-----\nMEYCQQDjp93YE8fNVzc8RQw5zZVAcDv0MApjBCnOJgEWVvFRWYjvnpHB9p0h4kbG\nbH5hXLoL6HqCiqQ0xJkJ3WOMxfG7AgEC\n-----END DH PARAMETERS-----\n",
	}
	ca := testcert.New(t)
	a, b, weak := ca.Issue("a"), ca.Issue("b"), ca.IssueRSA("weak", 1024)
	for _, path := range []string{ca.File, a.Cert, a.Key, b.Cert, b.Key, weak.Cert} {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		files[filepath.Base(path)] = string(text)
	}
	return files
}

// tlsWarningPattern finds the text of those about TLS in a log.
var tlsWarningPattern = regexp.MustCompile(`(?m)^\d+:\w .* # (.*TLS.*|.*tls-.*|Failed to .*|.* DH params.*)$`)

func tlsWarnings(log []byte) string {
	var b strings.Builder
	for _, line := range tlsWarningPattern.FindAllSubmatch(log, -1) {
		b.Write(append(line[1], '\n'))
	}
	return b.String()
}

// TestInvalidTLSFailsStartup compares what is in the log then.
func TestInvalidTLSFailsStartup(t *testing.T) {
	said := recording.Open(t)
	c := compatCase{files: certFiles(t)}
	const good = "--tls-cert-file a.crt --tls-key-file a.key --tls-ca-cert-file ca.crt "
	for _, args := range []string{
		"", "--tls-cert-file a.crt", "--tls-cert-file a.crt --tls-key-file a.key",
		good + "--tls-cert-file none", good + "--tls-cert-file bad.pem", good + "--tls-cert-file cut.pem", good + "--tls-cert-file empty.pem", good + "--tls-cert-file /", good + "--tls-cert-file weak.crt",
		good + "--tls-key-file none", good + "--tls-key-file b.key", good + "--tls-key-file bad.pem", good + "--tls-key-file a.crt",
		good + "--tls-ca-cert-file none", good + "--tls-ca-cert-file bad.pem", good + "--tls-ca-cert-file cut.pem", good + "--tls-ca-cert-file a.key",
		good + "--tls-client-cert-file none --tls-client-key-file b.key", good + "--tls-client-cert-file b.crt --tls-client-key-file a.key",
		good + "--tls-protocols SSLv3", good + "--tls-ciphers nonsense", good + "--tls-ciphers AES:!ALL", good + "--tls-ciphersuites nonsense", good + "--tls-ciphersuites no:nonsense",
		good + "--tls-dh-params-file none", good + "--tls-dh-params-file bad.pem", good + "--tls-dh-params-file small.dh",
	} {
		words := append(strings.Fields(args), "--tls-port", "1", "--port", "0", "--logfile", "log", "--save", "")
		dir := c.makeDir(t)
		n, err := node.Start(context.Background(), node.Config{Args: append(words, "--dir", dir), WorkDir: dir, Logger: slog.New(slog.DiscardHandler)})
		if err == nil {
			n.Kill()
			t.Errorf("%s: the node starts; want an error", args)
			continue
		}
		log, err := os.ReadFile(filepath.Join(dir, "log"))
		if err != nil {
			t.Fatal(err)
		}
		want := said.Answer(args, func() string {
			ctx, cancel := context.WithTimeout(context.Background(), testTimeout)
			defer cancel()
			cmd := exec.CommandContext(ctx, recording.RequireServer(t), words...)
			cmd.Dir = c.makeDir(t)
			_ = cmd.Run() // it fails, and says why
			log, err := os.ReadFile(filepath.Join(cmd.Dir, "log"))
			if err != nil {
				t.Fatal(err)
			}
			return tlsWarnings(log)
		})
		if got := tlsWarnings(log); !recording.Equal(want, got) {
			t.Errorf("%s\n(- redis-server, + node)\n%s", args, cmp.Diff(want, got))
		}
	}
}

// TestTLSDirectivesLikeRedis sets them while the server runs: all of a command takes effect, or nothing.
func TestTLSDirectivesLikeRedis(t *testing.T) {
	t.Parallel()
	// Later servers are often built without TLS.
	compareWithOldest(t, []compatCase{{name: "off", files: certFiles(t), script: `
		config set tls-cert-file none tls-auth-clients optional
		config set tls-protocols nonsense
		config get tls-*
		config set tls-replication yes
		config set tls-cert-file a.crt tls-key-file b.key tls-ca-cert-file ca.crt tls-replication yes
		config get tls-*
		config set tls-cert-file a.crt tls-key-file a.key tls-ca-cert-file ca.crt tls-replication yes
		config get tls-*
		info server`, hideRules: []hideRule{forCommand("config get", sortItems(2)), forCommand("info", func(_ []string, r *reply) { r.text = keepLines(r.text, "redis_mode") })}},
		{name: "on", files: certFiles(t), args: strings.Fields("--tls-replication yes --tls-cert-file a.crt --tls-key-file a.key --tls-ca-cert-file ca.crt"), script: `
		config set tls-cert-file b.crt
		config set tls-key-file b.key
		config set tls-key-file b.key tls-cert-file b.crt
		config set tls-ca-cert-file none
		config set tls-ca-cert-file ""
		config set tls-ca-cert-dir . tls-ca-cert-file ""
		config set tls-ciphers nonsense
		config set tls-ciphers ECDHE:!SHA1 tls-protocols "TLSv1.2 tlsv1.3"
		config set tls-ciphersuites TLS_AES_128_GCM_SHA256
		config set tls-protocols " "
		config set tls-auth-clients maybe
		config set tls-prefer-server-ciphers yes tls-session-caching no tls-session-cache-size 5 tls-session-cache-timeout 60
		config set tls-cert-file a.crt timeout nonsense
		config set hz 20 tls-cert-file bad.pem
		config get hz
		config get tls-*`, hideRules: []hideRule{forCommand("config get", sortItems(2))}},
		{name: "migrate", files: certFiles(t), args: strings.Fields("--tls-cluster yes --tls-cert-file a.crt --tls-key-file a.key --tls-ca-cert-file ca.crt"), script: `
		set k v
		migrate 127.0.0.1 <nobody> k 0 5000
		exists k`},
	})
}

// acceptErrorPattern finds why a client with TLS was not let in. Redis adds the connection when it finds that out at once.
var acceptErrorPattern = regexp.MustCompile(`Error accepting a client connection: (.*?)(?: \(conn: .*\))?\n`)

// TestTLSErrorsLikeRedis compares what both write to the log for clients that do not get through the handshake.
func TestTLSErrorsLikeRedis(t *testing.T) {
	t.Parallel()
	said, ca := recording.Open(t), testcert.New(t)
	server := ca.IssueRSA("server", 2048)
	start := func(run func(dir string, args ...string)) loggingServer {
		port, dir := freeport.For(t), t.TempDir()
		run(dir, append(tlsArgs(ca, server, port), "--logfile", filepath.Join(dir, "log"))...)
		return loggingServer{loopbackAddr(port), filepath.Join(dir, "log")}
	}
	ours := start(func(dir string, args ...string) { startNodeWithLogFile(t, dir, args) })
	var real loggingServer
	if said.Live() {
		real = start(func(dir string, args ...string) { redisPeer(t, dir, args...) })
	}
	for _, s := range rejectedClients(t, ca) {
		want := said.Answer(s.name, func() string { return real.loggedErrorFor(t, s) })
		if got := ours.loggedErrorFor(t, s); !recording.Equal(want, got) {
			t.Errorf("%s:\nredis %s\nours  %s", s.name, want, got)
		}
	}
}

// rejectedClient is a client that does not get in.
type rejectedClient struct {
	name  string
	visit func(net.Conn)
}

func rejectedClients(t *testing.T, ca *testcert.Authority) []rejectedClient {
	others := testcert.New(t)
	with := func(change func(*tls.Config)) func(net.Conn) {
		return func(c net.Conn) {
			conf := ca.Issue("client").Config()
			change(conf)
			secured := tls.Client(c, conf)
			if secured.Handshake() == nil {
				_, _ = secured.Read(make([]byte, 1)) // the refusal may come after a client's part of the handshake
			}
		}
	}
	say := func(text string) func(net.Conn) {
		return func(c net.Conn) {
			_, _ = io.WriteString(c, text)
			_, _ = io.Copy(io.Discard, c)
		}
	}
	return []rejectedClient{
		{"no certificate", with(func(c *tls.Config) { c.Certificates = nil })},
		{"no certificate, TLS 1.2", with(func(c *tls.Config) { c.Certificates, c.MaxVersion = nil, tls.VersionTLS12 })},
		{"a certificate of others", with(func(c *tls.Config) { c.Certificates = others.Issue("x").Config().Certificates })},
		{"the client trusts others", with(func(c *tls.Config) { c.RootCAs = others.Pool() })},
		{"the client trusts others, TLS 1.2", with(func(c *tls.Config) { c.RootCAs, c.MaxVersion = others.Pool(), tls.VersionTLS12 })},
		{"an old protocol", with(func(c *tls.Config) { c.MinVersion, c.MaxVersion = tls.VersionTLS10, tls.VersionTLS11 })},
		{"no suite in common", with(func(c *tls.Config) {
			c.MaxVersion, c.CipherSuites = tls.VersionTLS12, []uint16{tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256}
		})},
		{"a plain command", say("PING\r\n")},
		{"a plain command of RESP", say("*1\r\n$4\r\nPING\r\n")},
		{"HTTP", say("GET / HTTP/1.1\r\n\r\n")},
	}
}

// loggingServer is a server and its log file.
type loggingServer struct{ addr, log string }

// loggedErrorFor is what the server writes down when one comes.
func (l loggingServer) loggedErrorFor(t *testing.T, s rejectedClient) string {
	t.Helper()
	before := len(acceptErrorPattern.FindAll(mustReadFile(t, l.log), -1))
	conn, err := net.Dial("tcp", l.addr)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(testTimeout))
	s.visit(conn)
	conn.Close()
	var found [][][]byte
	eventually(t, s.name+" is in the log", func() error {
		if found = acceptErrorPattern.FindAllSubmatch(mustReadFile(t, l.log), -1); len(found) == before {
			return errors.New("it is not")
		}
		return nil
	})
	return string(found[len(found)-1][1])
}

func mustReadFile(t *testing.T, path string) []byte {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// startNodeWithLogFile starts a node whose log goes to its `logfile`.
func startNodeWithLogFile(t *testing.T, dir string, args []string) *node.Node {
	t.Helper()
	n, err := node.Start(context.Background(), node.Config{Args: append([]string{
		"--bind",
		"127.0.0.1",
		"--port",
		"0",
		"--dir",
		dir,
		"--save",
		"",
	}, args...), WorkDir: dir, AnyPort: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(n.Kill)
	return n
}
