package secure

import (
	"crypto/ecdsa"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// protocolVersions are the allowed versions of the protocol, the newest first.
type protocolVersions []uint16

var allVersions = protocolVersions{tls.VersionTLS13, tls.VersionTLS12, tls.VersionTLS11, tls.VersionTLS10}

func parseProtocols(text string) (protocolVersions, error) {
	if text == "" {
		return allVersions[:2], nil
	}
	names := map[string]uint16{"tlsv1": tls.VersionTLS10, "tlsv1.1": tls.VersionTLS11, "tlsv1.2": tls.VersionTLS12, "tlsv1.3": tls.VersionTLS13}
	var named protocolVersions
	for word := range strings.SplitSeq(text, " ") {
		v, known := names[strings.ToLower(word)]
		if !known {
			return nil, errors.New("Invalid tls-protocols specified. Use a combination of 'TLSv1', 'TLSv1.1', 'TLSv1.2' and 'TLSv1.3'.")
		}
		named = append(named, v)
	}
	return slices.DeleteFunc(slices.Clone(allVersions), func(v uint16) bool { return !named.has(v) }), nil
}

func (v protocolVersions) has(version uint16) bool { return slices.Contains(v, version) }
func (v protocolVersions) newest() uint16          { return v[0] }
func (v protocolVersions) oldest() uint16          { return v[len(v)-1] }

// cipherPolicy are the parts of the directives for which crypto/tls has no setting. It accepts a range of versions, turns all suites of TLS 1.3 on
// or off together, and chooses suites by its own preference.
type cipherPolicy struct {
	versions     protocolVersions
	suites       []cipherSuite // of TLS 1.2 and before, the best first
	suites13     []uint16      // nil for all
	preferServer bool
}

func newPolicy(s Settings, v protocolVersions) (cipherPolicy, error) {
	r := cipherPolicy{versions: v, suites: tls12Suites, preferServer: s.PreferServer}
	ok := true
	if s.Ciphers != "" {
		if r.suites, ok = parseCiphers(s.Ciphers); !ok {
			return r, fmt.Errorf("Failed to configure ciphers: %s", s.Ciphers)
		}
	}
	if s.TLS13Suites != "" {
		if r.suites13, ok = parseTLS13Suites(s.TLS13Suites); !ok {
			return r, fmt.Errorf("Failed to configure ciphersuites: %s", s.TLS13Suites)
		}
	}
	return r, nil
}

// suiteIDs returns the suites for crypto/tls. The result is never nil, because crypto/tls would then make its own choice.
func (r *cipherPolicy) suiteIDs() []uint16 {
	ids := make([]uint16, len(r.suites))
	for i, s := range r.suites {
		ids[i] = s.id
	}
	return ids
}

func (r *cipherPolicy) allows13(id uint16) bool {
	return r.suites13 == nil || slices.Contains(r.suites13, id)
}

// allowsAll13 reports whether all suites that crypto/tls has for TLS 1.3 are allowed.
func (r *cipherPolicy) allowsAll13() bool {
	return r.allows13(tls.TLS_AES_128_GCM_SHA256) && r.allows13(tls.TLS_AES_256_GCM_SHA384) && r.allows13(tls.TLS_CHACHA20_POLY1305_SHA256)
}

// allows reports whether a connection complies with the directives.
func (r *cipherPolicy) allows(c tls.ConnectionState) bool {
	return r.versions.has(c.Version) && (c.Version != tls.VersionTLS13 || r.allows13(c.CipherSuite))
}

// configForClient returns the configuration for a client, with the version and the suite that Redis would choose. nil means the common
// configuration.
func (r *cipherPolicy) configForClient(common *tls.Config, hello *tls.ClientHelloInfo) (*tls.Config, error) {
	version := uint16(0)
	for _, v := range r.versions {
		if slices.Contains(hello.SupportedVersions, v) && (v != tls.VersionTLS13 || r.allowsOffered13(hello.CipherSuites)) {
			version = v
			break
		}
	}
	if version == 0 || version == tls.VersionTLS13 {
		return nil, nil // crypto/tls will find no version either, or choose this one
	}
	c := common.Clone()
	c.GetConfigForClient = nil
	c.MinVersion, c.MaxVersion = version, version
	c.CipherSuites = []uint16{}
	if s := r.suiteFor(common, hello, version); s != 0 {
		c.CipherSuites = append(c.CipherSuites, s)
	}
	return c, nil
}

// allowsOffered13 reports whether crypto/tls may choose freely among the suites that a client offers for TLS 1.3, because all that it has are
// allowed.
func (r *cipherPolicy) allowsOffered13(offered []uint16) bool {
	return !slices.ContainsFunc(offered, func(id uint16) bool {
		return tls.TLS_AES_128_GCM_SHA256 <= id && id <= tls.TLS_CHACHA20_POLY1305_SHA256 && !r.allows13(id)
	})
}

// suiteFor returns the suite for a version before TLS 1.3, or 0 if there is none.
func (r *cipherPolicy) suiteFor(c *tls.Config, hello *tls.ClientHelloInfo, version uint16) uint16 {
	_, ecdsa := c.Certificates[0].Leaf.PublicKey.(*ecdsa.PublicKey)
	best, at := uint16(0), len(hello.CipherSuites)
	for _, s := range r.suites {
		i := slices.Index(hello.CipherSuites, s.id)
		if i < 0 || s.hasKeyword("ECDSA") != ecdsa || s.hasKeyword("TLSv1.2") && version < tls.VersionTLS12 {
			continue
		}
		if r.preferServer {
			return s.id
		}
		if i < at {
			best, at = s.id, i
		}
	}
	return best
}

// enableResumption lets clients resume a session without a full handshake, for as long as tls-session-cache-timeout says.
func (l *loader) enableResumption(c *tls.Config) {
	now := l.Now
	if now == nil {
		now = time.Now
	}
	c.SessionTicketsDisabled = !l.SessionCaching
	c.WrapSession = func(state tls.ConnectionState, s *tls.SessionState) ([]byte, error) {
		s.Extra = append(s.Extra, []byte(now().Format(time.RFC3339)))
		return c.EncryptTicket(state, s)
	}
	c.UnwrapSession = func(ticket []byte, state tls.ConnectionState) (*tls.SessionState, error) {
		s, err := c.DecryptTicket(ticket, state)
		if err != nil || s == nil || len(s.Extra) == 0 {
			return nil, err
		}
		made, err := time.Parse(time.RFC3339, string(s.Extra[len(s.Extra)-1]))
		if err != nil || now().Sub(made) > l.CacheLifetime {
			return nil, nil // too old: do a full handshake
		}
		return s, nil
	}
}
