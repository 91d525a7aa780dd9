package secure

import (
	"bytes"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"syscall"
)

// Accept begins TLS on a connection that was accepted. auth is a value of tls-auth-clients.
func (c *Config) Accept(conn net.Conn, auth string) *tls.Conn {
	return tls.Server(&alertConn{conn}, c.serverByAuthMode[auth])
}

// alertConn is a connection whose other side may send an alert in plain text. OpenSSL does so when it does not trust a server's certificate.
// At that point crypto/tls expects encrypted data, and would not say which alert it was.
type alertConn struct{ net.Conn }

func (h *alertConn) Read(b []byte) (int, error) {
	size, err := h.Conn.Read(b)
	if number, ok := findPlaintextAlert(b[:size]); ok {
		return 0, alertError(number)
	}
	return size, err
}

// NetConn returns the connection below.
func (h *alertConn) NetConn() net.Conn { return h.Conn }

// SyscallConn implements syscall.Conn if the connection does.
func (h *alertConn) SyscallConn() (syscall.RawConn, error) {
	if c, ok := h.Conn.(syscall.Conn); ok {
		return c.SyscallConn()
	}
	return nil, errors.ErrUnsupported
}

// findPlaintextAlert finds an alert that is not encrypted: a record of type 21 with a length of 2. A record that changes nothing may come before
// it.
func findPlaintextAlert(in []byte) (number byte, ok bool) {
	in = bytes.TrimPrefix(in, []byte{20, 3, 3, 0, 1, 1})
	if len(in) != 7 || in[0] != 21 || in[1] != 3 || in[3] != 0 || in[4] != 2 {
		return 0, false
	}
	return in[6], true
}

// alertError is an alert from the other side, by its number in the protocol.
type alertError byte

func (e alertError) Error() string { return fmt.Sprintf("remote error: alert %d", byte(e)) }

// reason returns the alert in OpenSSL's words. They include the version of the protocol that introduced the alert.
func (e alertError) reason() string {
	names := map[alertError]string{
		0:  "sslv3 alert close notify",
		10: "sslv3 alert unexpected message", 20: "sslv3 alert bad record mac", 40: "sslv3 alert handshake failure",
		42: "sslv3 alert bad certificate", 43: "sslv3 alert unsupported certificate", 44: "sslv3 alert certificate revoked",
		45: "sslv3 alert certificate expired", 46: "sslv3 alert certificate unknown", 47: "sslv3 alert illegal parameter",
		48: "tlsv1 alert unknown ca", 49: "tlsv1 alert access denied", 50: "tlsv1 alert decode error", 51: "tlsv1 alert decrypt error",
		70: "tlsv1 alert protocol version", 71: "tlsv1 alert insufficient security", 80: "tlsv1 alert internal error",
		86: "tlsv1 alert inappropriate fallback", 90: "tlsv1 alert user cancelled", 100: "tlsv1 alert no renegotiation",
		109: "tlsv13 alert missing extension", 116: "tlsv13 alert certificate required",
	}
	if names[e] == "" {
		return e.Error()
	}
	return fmt.Sprintf("error:%08X:SSL routines::%s", 0x0A000000+1000+int(e), names[e])
}
