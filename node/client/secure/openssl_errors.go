package secure

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"reflect"
	"strings"
	"syscall"

	"redislab/node/base/syserr"
)

var errNoSharedCipher = errors.New("tls: no cipher suite supported by both client and server")

// openSSLReasons are OpenSSL's texts for errors in which crypto/tls uses certain words.
var openSSLReasons = []struct{ word, reason string }{
	{"client didn't provide a certificate", "0A0000C7:SSL routines::peer did not return a certificate"},
	{"unsupported versions", "0A000102:SSL routines::unsupported protocol"},
	{"no cipher suite supported", "0A0000C1:SSL routines::no shared cipher"},
	{"unsupported protocol version", "0A00010B:SSL routines::wrong version number"},
}

// OpenSSLReason returns the error of a connection in OpenSSL's words or, if it has none, in those of the operating system.
func OpenSSLReason(err error) string {
	var (
		errno  syscall.Errno
		op     *net.OpError
		record tls.RecordHeaderError
		check  *tls.CertificateVerificationError
		alert  alertError
	)
	switch {
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return "error:0A000126:SSL routines::unexpected eof while reading"
	case errors.As(err, &check):
		return "error:0A000086:SSL routines::certificate verify failed"
	case errors.As(err, &record):
		if isHTTP(record.RecordHeader) {
			return "error:0A00009C:SSL routines::http request"
		}
		return "error:0A00010B:SSL routines::wrong version number"
	case errors.As(err, &errno):
		return syserr.Text(errno)
	case errors.As(err, &alert):
		return alert.reason()
	case errors.As(err, &op) && op.Op == "remote error":
		if number := reflect.ValueOf(op.Err); number.CanUint() { // a type that crypto/tls does not export
			return alertError(number.Uint()).reason()
		}
	}
	for _, r := range openSSLReasons {
		if strings.Contains(err.Error(), r.word) {
			return "error:" + r.reason
		}
	}
	return syserr.Text(err)
}

func isHTTP(begin [5]byte) bool {
	for _, method := range []string{"GET ", "POST ", "HEAD ", "PUT "} {
		if strings.HasPrefix(string(begin[:]), method) {
			return true
		}
	}
	return false
}
