// Package testcert creates certificates in a test's temporary directory.
//
//	ca := testcert.New(t)
//	server := ca.Issue("server")
//	args := []string{"--tls-ca-cert-file", ca.File, "--tls-cert-file", server.Cert, "--tls-key-file", server.Key}
//	client := redis.NewClient(&redis.Options{Addr: addr, TLSConfig: ca.Issue("client").Config()})
//
// This package is only wiring; the tests of package secure cover it.
//
// The manual doesn't show this package's names, so it promises nothing.
package testcert

import (
	"crypto/tls"
	"crypto/x509"
	"testing"
	"time"

	"redislab/node/base/cert"
)

// Authority signs certificates that are valid for a day.
type Authority struct {
	*cert.Authority
	t testing.TB
}

// Pair is a certificate and its private key, each in a file.
type Pair struct {
	cert.Pair
	ca *Authority
}

// New returns a new authority.
func New(t testing.TB) *Authority {
	t.Helper()
	ca, err := cert.New(t.TempDir(), time.Now().Add(-time.Hour), time.Now().Add(24*time.Hour))
	if err != nil {
		t.Fatal(err)
	}
	return &Authority{ca, t}
}

// Issue creates a certificate for a server or a client on this machine.
func (ca *Authority) Issue(name string) Pair { return ca.IssueRSA(name, 0) }

// IssueRSA is Issue with an RSA key of the given size, which older programs and cipher suites need.
func (ca *Authority) IssueRSA(name string, bits int) Pair {
	ca.t.Helper()
	p, err := ca.Authority.Issue(name, bits)
	if err != nil {
		ca.t.Fatal(err)
	}
	return Pair{p, ca}
}

// Config returns a configuration for a Go client that has this certificate and trusts only the authority.
func (p Pair) Config() *tls.Config {
	p.ca.t.Helper()
	c, err := p.Pair.Config(p.ca.File)
	if err != nil {
		p.ca.t.Fatal(err)
	}
	return c
}

// Pool returns a pool with only the authority.
func (ca *Authority) Pool() *x509.CertPool {
	ca.t.Helper()
	pool, err := cert.Pool(ca.File)
	if err != nil {
		ca.t.Fatal(err)
	}
	return pool
}
