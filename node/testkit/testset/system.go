package testset

import (
	"net"
	"os"
	"testing"

	"redislab/node/base/files"
)

// NeedAddress skips the test unless this machine has an IP address. By default, macOS lacks 127.0.0.2.
func NeedAddress(t testing.TB, ip string) {
	t.Helper()
	l, err := net.Listen("tcp", net.JoinHostPort(ip, "0"))
	if err != nil {
		t.Skipf("this machine lacks the address %s: %v", ip, err)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
}

// SocketDir is like t.TempDir, but leaves the test's name out of the path. On macOS, a Unix socket's path holds only
// 104 bytes, of which TMPDIR takes 49.
func SocketDir(t testing.TB) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "socket")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := files.RemoveAll(dir); err != nil {
			t.Error(err)
		}
	})
	return dir
}
