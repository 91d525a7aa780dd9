package cert_test

import (
	"crypto/x509"
	"testing"
	"time"

	"redislab/node/base/cert"
)

func TestIssuedCertificatesVerify(t *testing.T) {
	now := time.Unix(1e9, 0)
	ca, err := cert.New(t.TempDir(), now, now.Add(time.Hour))
	if err != nil {
		t.Fatal(err)
	}
	for bits, algorithm := range map[int]x509.PublicKeyAlgorithm{0: x509.ECDSA, 1024: x509.RSA} {
		pair, err := ca.Issue("server", bits, "cache", "192.0.2.1")
		if err != nil {
			t.Fatal(err)
		}
		config, err := pair.Config(ca.File)
		if err != nil {
			t.Fatal(err)
		}
		leaf := config.Certificates[0].Leaf
		if leaf.PublicKeyAlgorithm != algorithm {
			t.Errorf("algorithm for %d bits = %v, want %v", bits, leaf.PublicKeyAlgorithm, algorithm)
		}
		for host, want := range map[string]bool{"localhost": true, "cache": true, "192.0.2.1": true, "other": false} {
			_, err := leaf.Verify(x509.VerifyOptions{DNSName: host, Roots: config.RootCAs, CurrentTime: now})
			if (err == nil) != want {
				t.Errorf("Verify(%s) = %v, want success: %v", host, err, want)
			}
		}
	}
}
