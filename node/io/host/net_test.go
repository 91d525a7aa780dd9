package host

import (
	"context"
	"errors"
	"net"
	"testing"

	"redislab/node/testkit/testset"
)

// Other nodes know a node by the address that it dials from. It must use that address even if nobody answers, and may use another one only
// if the machine does not have it.
func TestDialSource(t *testing.T) {
	testset.NeedAddress(t, "127.0.0.2")
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	n := new(SystemNet)
	for source, want := range map[string]string{"127.0.0.2": "127.0.0.2", "192.0.2.1": "127.0.0.1"} {
		n.SetDialSource(source)
		c, err := n.Dial(context.Background(), "tcp", l.Addr().String())
		if err != nil {
			t.Fatalf("from %s: %v", source, err)
		}
		if got := c.LocalAddr().(*net.TCPAddr).IP.String(); got != want {
			t.Errorf("set to %s, it dials from %s, want %s", source, got, want)
		}
		c.Close()
	}
	l.Close()
	n.SetDialSource("127.0.0.2")
	_, err = n.Dial(context.Background(), "tcp", l.Addr().String())
	if op := (*net.OpError)(nil); !errors.As(err, &op) || op.Source == nil {
		t.Errorf("refused: %v; it has dialled again from another address", err)
	}
}
