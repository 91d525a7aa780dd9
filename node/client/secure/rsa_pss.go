package secure

import (
	"crypto/rsa"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"errors"
	"fmt"
)

// Where Go can do less than OpenSSL, the log says so in our own words.
var errUnsupportedKey = errors.New("Go's TLS has no use for the kind of key that this certificate is for (such as RSA-PSS): take one for an RSA, ECDSA or Ed25519 key")

// certParseError returns why a certificate could not be parsed. Go is stricter than OpenSSL about the content of a certificate that has the
// right form.
func certParseError(code []byte, err error) error {
	var form struct {
		Content   asn1.RawValue
		Algorithm pkix.AlgorithmIdentifier
		Signature asn1.BitString
	}
	if _, broken := asn1.Unmarshal(code, &form); broken != nil {
		return errBadASN1
	}
	return fmt.Errorf("Go does not take this certificate: %w", err)
}

// oidRSAPSS marks a key that may only be used for RSA-PSS signatures. Package x509 does not know this mark, although the key is an ordinary
// one.
var oidRSAPSS = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 1, 10}

// addAuthorities makes authorities trusted, including those whose key is only for RSA-PSS: their signatures can be verified like others.
func addAuthorities(pool *x509.CertPool, list []*x509.Certificate) {
	for _, c := range list {
		if key := pssPublicKey(c.RawSubjectPublicKeyInfo); key != nil {
			c.PublicKey, c.PublicKeyAlgorithm = key, x509.RSA
		}
		pool.AddCert(c)
	}
}

// pssPublicKey returns an RSA-PSS key, or nil for a key of another kind.
func pssPublicKey(code []byte) *rsa.PublicKey {
	var info struct {
		Algorithm pkix.AlgorithmIdentifier
		Key       asn1.BitString
	}
	if _, err := asn1.Unmarshal(code, &info); err != nil || !info.Algorithm.Algorithm.Equal(oidRSAPSS) {
		return nil
	}
	key, err := x509.ParsePKCS1PublicKey(info.Key.RightAlign())
	if err != nil {
		return nil
	}
	return key
}

// pssPrivateKey returns an RSA-PSS key, or nil for a key of another kind.
func pssPrivateKey(code []byte) *rsa.PrivateKey {
	var info struct {
		Version   int
		Algorithm pkix.AlgorithmIdentifier
		Key       []byte
	}
	if _, err := asn1.Unmarshal(code, &info); err != nil || !info.Algorithm.Algorithm.Equal(oidRSAPSS) {
		return nil
	}
	key, err := x509.ParsePKCS1PrivateKey(info.Key)
	if err != nil {
		return nil
	}
	return key
}
