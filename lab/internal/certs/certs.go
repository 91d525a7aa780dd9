// Package certs creates a lab's TLS certificates.
package certs

import (
	"crypto/tls"
	"os"
	"path/filepath"
	"time"

	"redislab/node/cert"
)

// CAFile is the name of the file with the certificate of the authority that has signed all others, in the lab's folder and in that of each
// node.
const CAFile = "ca.crt"

// The files of the one certificate for all nodes and clients, in the same folders.
const (
	certFile = "redis.crt"
	keyFile  = "redis.key"
)

// Create creates an authority and a certificate for the hosts in dir, and returns the configuration for clients. Certificates
// that are already there are reused, so that clients still trust them.
func Create(dir string, hosts []string) (*tls.Config, error) {
	pair := cert.Pair{Cert: filepath.Join(dir, certFile), Key: filepath.Join(dir, keyFile)}
	if config, err := pair.Config(filepath.Join(dir, CAFile)); err == nil {
		return config, nil
	}
	// Simulated time begins in the year 2000, and a lab's clock can be set to any day.
	ca, err := cert.New(dir, time.Date(1990, 1, 1, 0, 0, 0, 0, time.UTC), time.Date(2190, 1, 1, 0, 0, 0, 0, time.UTC))
	if err != nil {
		return nil, err
	}
	if pair, err = ca.Issue("redis", 0, hosts...); err != nil {
		return nil, err
	}
	return pair.Config(ca.File)
}

// CopyFiles copies the files that a node's configuration names from one folder to another.
func CopyFiles(from, to string) error {
	for _, name := range []string{CAFile, certFile, keyFile} {
		text, err := os.ReadFile(filepath.Join(from, name))
		if err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(to, name), text, 0o600); err != nil {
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
