package netfault

import (
	"net"
	"testing"

	"redislab/node/testkit/freeport"
)

// Linux's kernel refuses the second listener by itself. Those of macOS and Windows don't.
func TestPortOfWildcardListenerIsBusy(t *testing.T) {
	port := freeport.For(t)
	l, err := net.ListenTCP("tcp4", &net.TCPAddr{Port: port})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }()
	if PortIsFree(port) {
		t.Errorf("PortIsFree = true while somebody listens on %s", l.Addr())
	}
	if !PortIsFree(freeport.For(t)) {
		t.Error("PortIsFree = false for an unused port")
	}
}
