package cli

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"

	"redislab/node/base/syserr"
	"redislab/node/client/secure"
)

type tlsOptions struct {
	enabled, insecure bool
	caFile, cert, key string // files
	serverName        string
}

// config reads the files. Like redis-cli, it checks who signed the server's certificate, but not the name in it.
func (o tlsOptions) config(readFile func(string) ([]byte, error), systemRoots bool) (*tls.Config, error) {
	var roots *x509.CertPool // nil means the system's
	if o.caFile != "" || !systemRoots {
		roots = x509.NewCertPool()
	}
	if o.caFile != "" {
		if text, err := readFile(o.caFile); err != nil || !roots.AppendCertsFromPEM(text) {
			return nil, errors.New("Invalid CA Certificate File/Directory")
		}
	}
	own, err := o.certificate(readFile)
	if err != nil {
		return nil, err
	}
	config := &tls.Config{
		ServerName:           o.serverName,
		InsecureSkipVerify:   true, // the standard check includes the name
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &own, nil },
	}
	if !o.insecure {
		config.VerifyConnection = func(s tls.ConnectionState) error { return secure.VerifyServer(s.PeerCertificates, roots, nil) }
	}
	return config, nil
}

// certificate returns the client's certificate, which is empty if the options name none.
func (o tlsOptions) certificate(readFile func(string) ([]byte, error)) (tls.Certificate, error) {
	if o.cert == "" && o.key == "" {
		return tls.Certificate{}, nil
	}
	text, err := readFile(o.cert)
	if block, _ := pem.Decode(text); err != nil || block == nil {
		return tls.Certificate{}, errors.New("Invalid client certificate")
	}
	key, readErr := readFile(o.key)
	own, err := tls.X509KeyPair(text, key)
	if err = cmp.Or(readErr, err); err != nil {
		return own, syserr.Say(err, "Invalid private key")
	}
	return own, nil
}
