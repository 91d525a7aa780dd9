package secure

import (
	"context"
	"crypto/ecdsa"
	"crypto/tls"
	"encoding/pem"
	"errors"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/node/testkit/testcert"
)

// TestCipherLists compares lists in OpenSSL's syntax with the output of `openssl ciphers -s -tls1_2`, without what crypto/tls lacks.
func TestCipherLists(t *testing.T) {
	for list, want := range map[string]string{
		"ECDHE+AESGCM":                   "ECDHE-ECDSA-AES256-GCM-SHA384 ECDHE-RSA-AES256-GCM-SHA384 ECDHE-ECDSA-AES128-GCM-SHA256 ECDHE-RSA-AES128-GCM-SHA256",
		"SSLv3":                          "AES256-SHA AES128-SHA",
		"SHA256":                         "ECDHE-ECDSA-AES128-SHA256 ECDHE-RSA-AES128-SHA256 AES128-SHA256",
		"AES:-AES:RSA":                   "AES256-GCM-SHA384 AES128-GCM-SHA256 AES128-SHA256 AES256-SHA AES128-SHA",
		"!AES:HIGH":                      "ECDHE-ECDSA-CHACHA20-POLY1305 ECDHE-RSA-CHACHA20-POLY1305",
		"AES256+SHA1:+ECDSA":             "ECDHE-RSA-AES256-SHA AES256-SHA ECDHE-ECDSA-AES256-SHA",
		"SSLv3:CHACHA20,AES128:!ALL":     "",
		"AES128-SHA nonsense AES256-SHA": "AES128-SHA AES256-SHA",
		"aECDSA:+AES128:@STRENGTH:!SHA":  "ECDHE-ECDSA-AES256-GCM-SHA384 ECDHE-ECDSA-CHACHA20-POLY1305 ECDHE-ECDSA-AES128-GCM-SHA256 ECDHE-ECDSA-AES128-SHA256",
	} {
		chosen, ok := parseCiphers(list)
		var names []string
		for _, s := range chosen {
			names = append(names, s.name)
		}
		if got := strings.Join(names, " "); got != want || ok != (want != "") {
			t.Errorf("%s: %s, %v; want %q", list, got, ok, want)
		}
	}
	for list, want := range map[string]bool{"ECDHE-RSA-CAMELLIA256-SHA384": true, "PSK": true, "ARIA": true, "ECDHE-RSA-AES256-SHA384": true, "nonsense": false, "": false, "@STRENGTH": false, "!AES": false} {
		if chosen, ok := parseCiphers(list); ok != want || len(chosen) > 0 {
			t.Errorf("%q: got %v, %v; want no suites and %v", list, chosen, ok, want)
		}
	}
}

// TestEncryptedKeys reads a key that several versions of openssl have encrypted.
func TestEncryptedKeys(t *testing.T) {
	text, err := os.ReadFile("testdata/locked.pem")
	if err != nil {
		t.Fatal(err)
	}
	var keys []*ecdsa.PrivateKey
	for {
		var block *pem.Block
		if block, text = pem.Decode(text); block == nil {
			break
		}
		key, err := privateKey(block, "secret")
		if err != nil {
			t.Fatal(err)
		}
		keys = append(keys, key.(*ecdsa.PrivateKey))
		for pass, want := range map[string]error{"": errKeyNeedsPassword, "Secret": errWrongKeyPassword} {
			if _, err := privateKey(block, pass); !errors.Is(err, want) {
				t.Errorf("password %q: got %v, want %v", pass, err, want)
			}
		}
	}
	if len(keys) != 4 || slices.ContainsFunc(keys, func(k *ecdsa.PrivateKey) bool { return !k.Equal(keys[0]) }) {
		t.Errorf("%d keys, not all the same", len(keys))
	}
}

// osFiles reads files by their paths.
type osFiles struct{}

func (osFiles) ReadFile(name string) ([]byte, error) { return os.ReadFile(name) }
func (osFiles) ReadDir(name string) (names []string, err error) {
	entries, err := os.ReadDir(name)
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names, err
}

// handshake connects a client to a server. It returns the client's state of the connection, or the server's error.
func handshake(t *testing.T, server *Config, client *tls.Config) (state tls.ConnectionState, err error) {
	t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()
	a, err := net.Dial("tcp", ln.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	b, err := ln.Accept()
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	ended := make(chan error, 1)
	s := server.Accept(b, "yes")
	go func() {
		err := s.HandshakeContext(ctx)
		if err == nil {
			_, err = s.Write([]byte("."))
		}
		ended <- err
		b.Close()
	}()
	c := tls.Client(a, client)
	clientErr := c.HandshakeContext(ctx)
	if clientErr == nil {
		_, clientErr = c.Read(make([]byte, 1)) // receives the ticket for the next session
	}
	if err := <-ended; err != nil {
		return state, err
	}
	return c.ConnectionState(), clientErr
}

// TestNegotiation checks the directives for which crypto/tls has no setting.
func TestNegotiation(t *testing.T) {
	ca := testcert.New(t)
	pair := ca.IssueRSA("server", 2048)
	const aes128, aes256 = tls.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256, tls.TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384
	for _, c := range []struct {
		name    string
		set     func(*Settings)
		client  func(*tls.Config)
		version uint16
		suite   uint16 // 0 for any
	}{
		{"by default", nil, nil, tls.VersionTLS13, 0},
		{"some suites of TLS 1.3 are not enough", func(s *Settings) { s.TLS13Suites = "TLS_AES_256_GCM_SHA384"; s.Ciphers = "AES256+AESGCM" }, nil, tls.VersionTLS12, aes256},
		{"all of them are", func(s *Settings) {
			s.TLS13Suites = "TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256:TLS_AES_128_GCM_SHA256"
		}, nil, tls.VersionTLS13, 0},
		{"a protocol", func(s *Settings) { s.Protocols = "TLSv1.2" }, nil, tls.VersionTLS12, 0},
		{"protocols with a gap", func(s *Settings) { s.Protocols = "TLSv1.3 tlsv1.1" }, func(c *tls.Config) { c.MaxVersion, c.MinVersion = tls.VersionTLS12, tls.VersionTLS10 }, tls.VersionTLS11, 0},
		{"the server prefers", func(s *Settings) {
			s.Protocols, s.Ciphers, s.PreferServer = "TLSv1.2", "ECDHE-RSA-AES256-GCM-SHA384:ALL", true
		}, nil, tls.VersionTLS12, aes256},
		{"the client prefers", func(s *Settings) {
			s.Protocols, s.Ciphers = "TLSv1.2", "ECDHE-RSA-AES256-GCM-SHA384:ECDHE-RSA-AES128-GCM-SHA256"
		}, nil, tls.VersionTLS12, aes128},
		{"nothing in common", func(s *Settings) { s.Protocols, s.Ciphers = "TLSv1.2", "ECDSA" }, nil, 0, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := Settings{Cert: pair.Cert, Key: pair.Key, CAFile: ca.File, SessionCaching: true, CacheLifetime: time.Hour}
			if c.set != nil {
				c.set(&s)
			}
			conf, err := Load(s, osFiles{})
			if err != nil {
				t.Fatal(err)
			}
			client := ca.Issue("client").Config()
			if c.client != nil {
				c.client(client)
			}
			state, err := handshake(t, conf, client)
			if (err != nil) != (c.version == 0) || state.Version != c.version || c.suite != 0 && state.CipherSuite != c.suite {
				t.Errorf("%s, %s, %v; want %s, %s", tls.VersionName(state.Version), tls.CipherSuiteName(state.CipherSuite), err, tls.VersionName(c.version), tls.CipherSuiteName(c.suite))
			}
		})
	}
}

// TestSessionResumption checks that a client can resume its session until that expires, if the server allows it.
func TestSessionResumption(t *testing.T) {
	ca, now := testcert.New(t), time.Now()
	pair := ca.Issue("server")
	s := Settings{Cert: pair.Cert, Key: pair.Key, CAFile: ca.File, SessionCaching: true, CacheLifetime: time.Minute, Now: func() time.Time { return now }}
	client := ca.Issue("client").Config()
	for _, caching := range []bool{true, false} {
		s.SessionCaching = caching
		conf, err := Load(s, osFiles{})
		if err != nil {
			t.Fatal(err)
		}
		client.ClientSessionCache = tls.NewLRUClientSessionCache(1)
		for _, step := range []struct {
			later time.Duration
			back  bool
		}{{0, false}, {50 * time.Second, caching}, {2 * time.Minute, false}} {
			now = now.Add(step.later)
			if state, err := handshake(t, conf, client); err != nil || state.DidResume != step.back {
				t.Errorf("caching %v, after %v: taken up %v, %v; want %v", caching, step.later, state.DidResume, err, step.back)
			}
		}
	}
}
