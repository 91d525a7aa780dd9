package certs_test

import (
	"crypto/x509"
	"os"
	"path/filepath"
	"testing"
	"time"

	"redislab/lab/internal/nodes/certs"
	"redislab/lab/internal/tests/testkit"
)

func create(t *testing.T, dir string) *x509.Certificate {
	t.Helper()
	c, err := certs.Create(dir, []string{"node-1.lab"})
	testkit.Must(t, err)
	leaf, err := x509.ParseCertificate(c.Certificates[0].Certificate[0])
	testkit.Must(t, err)
	simulatedStart := time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)
	_, err = leaf.Verify(x509.VerifyOptions{Roots: c.RootCAs, DNSName: "node-1.lab", CurrentTime: simulatedStart})
	testkit.Must(t, err)
	return leaf
}

func TestCreateReusesOnlyACompleteSet(t *testing.T) {
	from, to := t.TempDir(), t.TempDir()
	first := create(t, from)
	testkit.Must(t, certs.CopyFiles(from, to))
	testkit.Equal(t, "copy is reused", create(t, to).Equal(first), true)
	testkit.Must(t, os.Remove(filepath.Join(to, certs.CAFile)))
	testkit.Equal(t, "set without authority is reused", create(t, to).Equal(first), false)
}

func TestCreateKeepsForeignFiles(t *testing.T) {
	for _, name := range []string{"ca.crt", "redis.crt", "redis.key"} {
		dir := t.TempDir()
		testkit.Must(t, os.WriteFile(filepath.Join(dir, name), []byte("mine"), 0o600))
		_, err := certs.Create(dir, nil)
		testkit.Match(t, "Create", err, "won't replace …"+name+": …")
	}
}
