package watch

import (
	"net"
	"net/netip"
	"os"
	"syscall"
	"testing"

	sockets "github.com/shirou/gopsutil/v4/net"
)

func TestSystemListsOurListener(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }()
	all, err := tcpSockets()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range all {
		isOurs := int(c.Pid) == os.Getpid() && c.Status == "LISTEN"
		if isOurs && listenerAddr(c).String() == l.Addr().String() {
			return
		}
	}
	t.Errorf("none of %d sockets is our listener at %s", len(all), l.Addr())
}

func TestWildcardOfLsofKeepsItsFamily(t *testing.T) {
	for family, want := range map[uint32]string{syscall.AF_INET: "127.0.0.1:7001", syscall.AF_INET6: "[::1]:7001"} {
		socket := sockets.ConnectionStat{Family: family, Laddr: sockets.Addr{IP: "*", Port: 7001}}
		if got := clientAddr([]netip.AddrPort{listenerAddr(socket)}, ""); got != want {
			t.Errorf("address = %s, want %s", got, want)
		}
	}
}
