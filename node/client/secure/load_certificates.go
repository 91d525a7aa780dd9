package secure

import (
	"bytes"
	"crypto"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/asn1"
	"encoding/pem"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"strings"
	"syscall"

	"redislab/node/base/syserr"
)

// OpenSSL's errors about files.
var (
	errNoCertificate    = errors.New("error:0480006C:PEM routines::no start line")
	errTruncatedPEM     = errors.New("error:04800066:PEM routines::bad end line")
	errBadASN1          = errors.New("error:068000A8:asn1 encoding routines::wrong tag")
	errSmallKey         = errors.New("error:0A00018F:SSL routines::ee key too small")
	errSmallCAKey       = errors.New("error:0A00018D:SSL routines::ca key too small")
	errWeakHash         = errors.New("error:0A00018E:SSL routines::ca md too weak")
	errNoKey            = errors.New("error:1E08010C:DECODER routines::unsupported")
	errKeyMismatch      = errors.New("error:05800074:x509 certificate routines::key values mismatch")
	errKeyNeedsPassword = errors.New("error:07880109:common libcrypto routines::interrupted or cancelled")
	errWrongKeyPassword = errors.New("error:1C800064:Provider routines::bad decrypt")
	errNoAuthority      = errors.New("error:05800088:x509 certificate routines::no certificate or crl found")
)

// read reads a file. The error is in OpenSSL's words.
func (l *loader) read(name string) ([]byte, error) {
	text, err := l.files.ReadFile(name)
	var errno syscall.Errno
	if errors.Is(err, syscall.EISDIR) {
		return nil, nil // it can be opened, but has no text
	}
	if errors.As(err, &errno) {
		return nil, fmt.Errorf("error:%08X:system library::%w", 1<<31|int(errno), syserr.Plain(errno))
	}
	return trimBOM(text), err
}

// trimBOM returns text without the byte order mark that some editors put before it. Behind such a mark, pem.Decode would not see the
// first line.
func trimBOM(text []byte) []byte { return bytes.TrimPrefix(text, []byte("\uFEFF")) }

// loadCertificate reads a certificate, and those that link it to an authority.
func (l *loader) loadCertificate(name string) (cert tls.Certificate, err error) {
	text, err := l.read(name)
	if err != nil {
		return cert, err
	}
	list, err := parseCertificates(text)
	if err != nil {
		return cert, err
	}
	if len(list) == 0 {
		return cert, errNoCertificate
	}
	if c := list[0]; c.PublicKeyAlgorithm == x509.UnknownPublicKeyAlgorithm {
		return cert, errUnsupportedKey
	}
	for i, c := range list {
		if err := checkKeyStrength(c, i > 0); err != nil {
			return cert, err
		}
		cert.Certificate = append(cert.Certificate, c.Raw)
	}
	cert.Leaf = list[0]
	return cert, nil
}

// checkKeyStrength returns why OpenSSL would not use a certificate at today's usual level of security, or nil if it would.
func checkKeyStrength(c *x509.Certificate, authority bool) error {
	const least = 2048
	key, old := c.PublicKey.(*rsa.PublicKey)
	switch {
	case old && key.N.BitLen() < least && authority:
		return errSmallCAKey
	case old && key.N.BitLen() < least:
		return errSmallKey
	case bytes.Equal(c.RawIssuer, c.RawSubject): // nobody relies on the signature of a self-signed certificate
	case slices.Contains([]x509.SignatureAlgorithm{x509.MD5WithRSA, x509.SHA1WithRSA, x509.ECDSAWithSHA1}, c.SignatureAlgorithm):
		return errWeakHash
	}
	return nil
}

// parseCertificates returns the certificates in text. If one of them cannot be parsed, it returns an error and those before it.
func parseCertificates(text []byte) (list []*x509.Certificate, err error) {
	for {
		var block *pem.Block
		if block, text = pem.Decode(text); block == nil {
			if bytes.Contains(text, []byte("-----BEGIN ")) {
				return list, errTruncatedPEM
			}
			return list, nil
		}
		if block.Type != "CERTIFICATE" && block.Type != "X509 CERTIFICATE" {
			continue
		}
		c, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return list, certParseError(block.Bytes, err)
		}
		list = append(list, c)
	}
}

// isHashedName reports whether a file in tls-ca-cert-dir has a name as openssl rehash gives it: 8 hexadecimal digits, a dot and a number.
func isHashedName(name string) bool {
	hash, number, _ := strings.Cut(name, ".")
	return len(hash) == 8 && strings.Trim(hash, "0123456789abcdef") == "" && number != "" && strings.Trim(number, "0123456789") == ""
}

// loadAuthorities reads the certificates of trusted authorities. If no directive names any, nobody is trusted.
func (l *loader) loadAuthorities() (*x509.CertPool, error) {
	pool := x509.NewCertPool()
	if l.CAFile != "" {
		text, err := l.read(l.CAFile)
		if err != nil {
			return nil, err
		}
		list, err := parseCertificates(text)
		if err != nil {
			return nil, err
		}
		if len(list) == 0 {
			return nil, errNoAuthority
		}
		addAuthorities(pool, list)
	}
	if l.CADir == "" {
		return pool, nil
	}
	names, _ := l.files.ReadDir(l.CADir) // a missing directory counts as empty
	for _, name := range names {
		if !isHashedName(name) {
			continue
		}
		if text, err := l.files.ReadFile(l.CADir + "/" + name); err == nil {
			list, _ := parseCertificates(trimBOM(text)) // as far as they can be read
			addAuthorities(pool, list)
		}
	}
	return pool, nil
}

// completeChain adds the certificates that link the server's own one to an authority, if the file has only the server's own. They must be among
// the authorities.
func (l *loader) completeChain(cert *tls.Certificate) {
	if len(cert.Certificate) > 1 {
		return
	}
	opts := x509.VerifyOptions{Roots: l.trustedCAs, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny}}
	if l.Now != nil {
		opts.CurrentTime = l.Now()
	}
	chains, err := cert.Leaf.Verify(opts)
	if err != nil {
		return // the other side may know more
	}
	for _, c := range chains[0][1:] {
		cert.Certificate = append(cert.Certificate, c.Raw)
	}
}

// loadPrivateKey reads the private key that belongs to a public key.
func (l *loader) loadPrivateKey(name, pass string, public any) (crypto.PrivateKey, error) {
	text, err := l.read(name)
	if err != nil {
		return nil, err
	}
	for {
		var block *pem.Block
		if block, text = pem.Decode(text); block == nil {
			return nil, errNoKey
		}
		key, err := privateKey(block, pass)
		if err != nil {
			return nil, err
		}
		if key == nil {
			continue
		}
		own, ok := key.(interface{ Public() crypto.PublicKey })
		if !ok {
			return nil, errNoKey
		}
		if p, ok := own.Public().(interface{ Equal(crypto.PublicKey) bool }); !ok || !p.Equal(public) {
			return nil, errKeyMismatch
		}
		return key, nil
	}
}

// privateKey returns the private key in a block, or nil if the block is something else.
func privateKey(block *pem.Block, pass string) (crypto.PrivateKey, error) {
	code := block.Bytes
	switch block.Type {
	case "PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY":
		if block.Headers["DEK-Info"] == "" {
			break
		}
		if pass == "" {
			return nil, errKeyNeedsPassword
		}
		var err error
		//nolint:staticcheck // the form is old, and Redis reads it
		if code, err = x509.DecryptPEMBlock(block, []byte(pass)); err != nil {
			return nil, errWrongKeyPassword
		}
	case "ENCRYPTED PRIVATE KEY":
		if pass == "" {
			return nil, errKeyNeedsPassword
		}
		var err error
		if code, err = decryptPKCS8(code, pass); err != nil {
			return nil, err
		}
	default:
		return nil, nil
	}
	if key, err := x509.ParsePKCS8PrivateKey(code); err == nil {
		return key, nil
	}
	if key := pssPrivateKey(code); key != nil {
		return key, nil
	}
	if key, err := x509.ParsePKCS1PrivateKey(code); err == nil {
		return key, nil
	}
	if key, err := x509.ParseECPrivateKey(code); err == nil {
		return key, nil
	}
	return nil, errNoKey
}

// minDHBits is the size of the smallest group that OpenSSL accepts, in bits.
const minDHBits = 2048

// checkDHParams reports errors in the file as Redis does. The content is not used, because crypto/tls has no key exchange with finite
// fields.
func (l *loader) checkDHParams() error {
	if l.DHParams == "" {
		return nil
	}
	text, err := l.files.ReadFile(l.DHParams)
	text = trimBOM(text)
	var errno syscall.Errno
	if errors.As(err, &errno) {
		return fmt.Errorf("Failed to load %s: %w", l.DHParams, syserr.Plain(errno))
	}
	if err != nil {
		return fmt.Errorf("Failed to load %s: %w", l.DHParams, err)
	}
	var group struct {
		P, G *big.Int
		Size int `asn1:"optional"`
	}
	block, _ := pem.Decode(text)
	if block == nil || block.Type != "DH PARAMETERS" {
		return fmt.Errorf("%s: failed to read DH params.", l.DHParams)
	}
	if _, err := asn1.Unmarshal(block.Bytes, &group); err != nil {
		return fmt.Errorf("%s: failed to read DH params.", l.DHParams)
	}
	if group.P.BitLen() < minDHBits {
		return fmt.Errorf("Failed to load DH params file: %s: error:0A00018A:SSL routines::dh key too small", l.DHParams)
	}
	return nil
}
