// Package secure turns Redis's tls-* directives into crypto/tls configurations. Its error messages match those of Redis built with OpenSSL.
//
//	c, err := secure.Load(secure.Settings{Cert: "server.crt", Key: "server.key", CAFile: "ca.crt"}, files)
//	if err != nil {
//		log.Print(err) // Failed to load certificate: server.crt: error:80000002:system library::No such file or directory
//	}
//	conn := c.Accept(accepted, "yes")
//	conn = tls.Client(dialled, c.Client())
//
// Its only I/O is reading through the Files passed to it. A Config is immutable: when the directives change, load a new one and use it for new
// connections.
//
// The manual doesn't show this package's names, so it promises nothing.
package secure

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"time"
)

// Settings are the tls-* directives. "" means that a directive is not set.
type Settings struct {
	Cert, Key, KeyPass                   string
	ClientCert, ClientKey, ClientKeyPass string
	CAFile, CADir, DHParams              string
	Protocols, Ciphers, TLS13Suites      string // Suites are those of TLS 1.3

	NeedCA         bool // some connections must be verified
	PreferServer   bool
	SessionCaching bool
	CacheLifetime  time.Duration

	Now func() time.Time // time for checking certificates; nil means the system's clock
}

// Files gives access to the files that directives name.
type Files interface {
	ReadFile(name string) ([]byte, error)
	// ReadDir returns the names of the files in a folder.
	ReadDir(name string) ([]string, error)
}

// Config holds the configurations for all connections.
type Config struct {
	serverByAuthMode map[string]*tls.Config // by tls-auth-clients
	client           *tls.Config
}

// Client returns the configuration for connections to other servers.
func (c *Config) Client() *tls.Config { return c.client }

// Load returns a Config. The error is what Redis writes to its log.
func Load(s Settings, files Files) (*Config, error) {
	switch {
	case s.Cert == "":
		return nil, errors.New("No tls-cert-file configured!")
	case s.Key == "":
		return nil, errors.New("No tls-key-file configured!")
	case s.NeedCA && s.CAFile == "" && s.CADir == "":
		return nil, errors.New("Either tls-ca-cert-file or tls-ca-cert-dir must be specified when tls-cluster, tls-replication or tls-auth-clients are enabled!")
	}
	protocols, err := parseProtocols(s.Protocols)
	if err != nil {
		return nil, err
	}
	l := loader{Settings: s, files: files, protocols: protocols}
	base, err := l.load(s.Cert, s.Key, s.KeyPass)
	if err != nil {
		return nil, err
	}
	if err := l.checkDHParams(); err != nil {
		return nil, err
	}
	client := base
	if s.ClientCert != "" && s.ClientKey != "" {
		if client, err = l.load(s.ClientCert, s.ClientKey, s.ClientKeyPass); err != nil {
			return nil, err
		}
	}
	return &Config{serverByAuthMode: l.serverConfigs(base), client: l.clientConfig(client)}, nil
}

// loader creates one Config.
type loader struct {
	Settings
	files      Files
	protocols  protocolVersions
	trustedCAs *x509.CertPool
	policy     cipherPolicy
}

// load reads what both a server and a client need.
func (l *loader) load(certFile, keyFile, pass string) (*tls.Config, error) {
	cert, err := l.loadCertificate(certFile)
	if err != nil {
		return nil, fmt.Errorf("Failed to load certificate: %s: %w", certFile, err)
	}
	if cert.PrivateKey, err = l.loadPrivateKey(keyFile, pass, cert.Leaf.PublicKey); err != nil {
		return nil, fmt.Errorf("Failed to load private key: %s: %w", keyFile, err)
	}
	if l.trustedCAs, err = l.loadAuthorities(); err != nil {
		return nil, fmt.Errorf("Failed to configure CA certificate(s) file/directory: %w", err)
	}
	l.completeChain(&cert)
	if l.policy, err = newPolicy(l.Settings, l.protocols); err != nil {
		return nil, err
	}
	return &tls.Config{
		Certificates: []tls.Certificate{cert}, Time: l.Now,
		MinVersion: l.protocols.oldest(), MaxVersion: l.protocols.newest(), CipherSuites: l.policy.suiteIDs(),
	}, nil
}

// serverConfigs returns a configuration for each value of tls-auth-clients.
func (l *loader) serverConfigs(base *tls.Config) map[string]*tls.Config {
	all := map[string]*tls.Config{}
	for word, auth := range map[string]tls.ClientAuthType{
		"no": tls.NoClientCert, "optional": tls.VerifyClientCertIfGiven, "yes": tls.RequireAndVerifyClientCert,
	} {
		c := base.Clone()
		c.ClientAuth, c.ClientCAs = auth, l.trustedCAs
		l.enableResumption(c)
		c.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) { return l.policy.configForClient(c, hello) }
		all[word] = c
	}
	return all
}

// clientConfig returns a configuration that checks the other side's certificate, but not its name, because Redis connects to addresses.
func (l *loader) clientConfig(base *tls.Config) *tls.Config {
	c := base.Clone()
	c.InsecureSkipVerify = true // the standard check includes the name
	if !l.policy.allowsAll13() && l.protocols.has(tls.VersionTLS12) {
		c.MaxVersion = tls.VersionTLS12 // crypto/tls offers all suites of TLS 1.3 or none
	}
	c.VerifyConnection = func(state tls.ConnectionState) error {
		if !l.policy.allows(state) {
			return errNoSharedCipher
		}
		return VerifyServer(state.PeerCertificates, l.trustedCAs, l.Now)
	}
	return c
}

// VerifyServer checks who signed a server's certificate, but not the name in it. nil stands for the system's roots or clock.
func VerifyServer(chain []*x509.Certificate, roots *x509.CertPool, now func() time.Time) error {
	opts := x509.VerifyOptions{Roots: roots, Intermediates: x509.NewCertPool()}
	if now != nil {
		opts.CurrentTime = now()
	}
	for _, c := range chain[1:] {
		opts.Intermediates.AddCert(c)
	}
	if _, err := chain[0].Verify(opts); err != nil {
		return &tls.CertificateVerificationError{UnverifiedCertificates: chain, Err: err}
	}
	return nil
}
