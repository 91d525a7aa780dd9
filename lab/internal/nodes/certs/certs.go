// Package certs creates a lab's TLS certificates.
package certs

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"time"

	"redislab/lab/base/output"
	"redislab/lab/base/seal"
	"redislab/lab/say"
	"redislab/node/base/cert"
)

// CAFile is the name of the file with the certificate of the authority that has signed all others, in the lab's folder and in that of each
// node.
const CAFile = "ca.crt"

// The files of the one certificate for all nodes and clients, in the same folders.
const (
	certFile = "redis.crt"
	keyFile  = "redis.key"
)

// The certificates are valid this long because simulated time begins in the year 2000, and a lab's clock can be set to any day.
const firstYear, lastYear = 1990, 2190

// FileNames returns the names of the files in the lab's folder, and in each node's.
func FileNames() []string { return []string{CAFile, certFile, keyFile} }

// foreignFile returns a file that Create would replace although no lab has written it, or "". A key belongs with the certificates.
func foreignFile(dir string) string {
	hasOwn := false
	for _, name := range FileNames() {
		text, _ := os.ReadFile(filepath.Join(dir, name))
		if len(text) == 0 || name == keyFile && hasOwn {
			continue
		}
		block, _ := pem.Decode(text)
		if hasOwn = false; block != nil {
			c, err := x509.ParseCertificate(block.Bytes)
			hasOwn = err == nil && c.NotAfter.Year() == lastYear
		}
		if !hasOwn {
			return filepath.Join(dir, name)
		}
	}
	return ""
}

// Create creates an authority and a certificate for the hosts in dir, and returns the configuration for clients. Certificates
// that are already there are reused, so that clients still trust them.
func Create(dir string, hosts []string) (*tls.Config, error) {
	pair := cert.Pair{Cert: filepath.Join(dir, certFile), Key: filepath.Join(dir, keyFile)}
	if config, err := pair.Config(filepath.Join(dir, CAFile)); err == nil {
		return config, nil
	}
	if file := foreignFile(dir); file != "" {
		return nil, say.Errorf("%w %s: name another folder, or put a matching %s, %s and %s there",
			"%w %s：请指定其他文件夹，或在其中放入相互匹配的 %s、%s 和 %s", output.ErrRefused, file, CAFile, certFile, keyFile)
	}
	ca, err := cert.New(dir, time.Date(firstYear, 1, 1, 0, 0, 0, 0, time.UTC), time.Date(lastYear, 1, 1, 0, 0, 0, 0, time.UTC))
	if err != nil {
		return nil, err
	}
	if pair, err = ca.Issue("redis", 0, hosts...); err != nil {
		return nil, err
	}
	return pair.Config(ca.File)
}

// CopyFiles copies the files that a node's configuration names from one folder to another.
// A different file that is already there gets a backup.
func CopyFiles(from, to string) error {
	for _, name := range FileNames() {
		text, err := os.ReadFile(filepath.Join(from, name))
		if err != nil {
			return err
		}
		path := filepath.Join(to, name)
		old, _ := os.ReadFile(path) // BackUp reports an unreadable file
		if bytes.Equal(old, text) {
			continue
		}
		if err := seal.BackUp(path); err != nil {
			return err
		}
		if err := os.WriteFile(path, text, 0o600); err != nil {
			return err
		}
	}
	return nil
}

// WriteDirectives adds the lines for a node that has no port without TLS.
func WriteDirectives(port string, line func(name, value string)) {
	line("port", "0")
	line("tls-port", port)
	line("tls-ca-cert-file", CAFile)
	line("tls-cert-file", certFile)
	line("tls-key-file", keyFile)
	line("tls-auth-clients", "optional")
	line("tls-replication", "yes")
	line("tls-cluster", "yes")
}
