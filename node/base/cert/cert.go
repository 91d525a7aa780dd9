// Package cert creates a certificate authority and the certificates that it signs, as PEM files for labs and tests.
//
// The manual doesn't show this package's names, so it promises nothing.
package cert

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"time"
)

// Authority signs certificates.
type Authority struct {
	File string // its own certificate

	dir                 string
	notBefore, notAfter time.Time
	cert                *x509.Certificate
	key                 crypto.Signer
	nextSerial          int64 // serial number
}

// Pair is the files of a certificate and its private key.
type Pair struct{ Cert, Key string }

// New creates an authority that keeps its files in dir. Its certificate, and those that it signs, are valid between the two times.
func New(dir string, from, until time.Time) (*Authority, error) {
	ca := &Authority{dir: dir, notBefore: from, notAfter: until}
	var err error
	if ca.key, err = newKey(0); err != nil {
		return nil, err
	}
	ca.File, err = ca.sign("ca", ca.key, x509.Certificate{IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign}, nil)
	return ca, err
}

// Issue creates a certificate for a server or a client on this machine, with an RSA key of the given size or, if bits is 0, an
// elliptic-curve key. Its files are name.crt and name.key. It is also valid for the names or IP addresses in hosts.
func (ca *Authority) Issue(name string, bits int, hosts ...string) (Pair, error) {
	key, err := newKey(bits)
	if err != nil {
		return Pair{}, err
	}
	code, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return Pair{}, err
	}
	p := Pair{Key: filepath.Join(ca.dir, name+".key")}
	if err := writePEM(p.Key, "PRIVATE KEY", code); err != nil {
		return Pair{}, err
	}
	var c x509.Certificate
	for _, host := range append([]string{"127.0.0.1", "localhost"}, hosts...) {
		if ip := net.ParseIP(host); ip != nil {
			c.IPAddresses = append(c.IPAddresses, ip)
		} else {
			c.DNSNames = append(c.DNSNames, host)
		}
	}
	p.Cert, err = ca.sign(name, key, c, ca.cert)
	return p, err
}

func newKey(bits int) (crypto.Signer, error) {
	if bits > 0 {
		return rsa.GenerateKey(rand.Reader, bits)
	}
	return ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
}

// sign writes a certificate that the authority has signed. If by is nil, the certificate is the authority's own.
func (ca *Authority) sign(name string, key crypto.Signer, cert x509.Certificate, by *x509.Certificate) (file string, err error) {
	ca.nextSerial++
	cert.SerialNumber, cert.Subject = big.NewInt(ca.nextSerial), pkix.Name{CommonName: name}
	cert.NotBefore, cert.NotAfter = ca.notBefore, ca.notAfter
	if by == nil {
		by = &cert
	}
	code, err := x509.CreateCertificate(rand.Reader, &cert, by, key.Public(), ca.key)
	if err != nil {
		return "", err
	}
	if ca.cert == nil {
		if ca.cert, err = x509.ParseCertificate(code); err != nil {
			return "", err
		}
	}
	file = filepath.Join(ca.dir, name+".crt")
	return file, writePEM(file, "CERTIFICATE", code)
}

func writePEM(file, kind string, code []byte) error {
	return os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: code}), 0o600)
}

// Config returns a configuration for a client that has this certificate and trusts only the authority in the file ca.
func (p Pair) Config(ca string) (*tls.Config, error) {
	own, err := tls.LoadX509KeyPair(p.Cert, p.Key)
	if err != nil {
		return nil, err
	}
	pool, err := Pool(ca)
	return &tls.Config{Certificates: []tls.Certificate{own}, RootCAs: pool, ServerName: "127.0.0.1"}, err
}

// Pool returns a pool with only the authority in a file.
func Pool(ca string) (*x509.CertPool, error) {
	text, err := os.ReadFile(ca)
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(text)
	return pool, err
}
