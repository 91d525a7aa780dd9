package inproc_test

import (
	"net"
	"testing"

	"redislab/lab"
	"redislab/lab/inproc"
)

func TestResetClosesTheSocketsOfFormerAddresses(t *testing.T) {
	l := inproc.Run(t, lab.Single().With(lab.Set("ips", "own")))
	var former []string
	for range 2 {
		mustDo(t, l, "new-ip node-1")
		former = append(former, l.MustNode("node-1").Addr())
	}
	mustDo(t, l, "reset")
	for _, addr := range former {
		listener, err := net.Listen("tcp", addr)
		if err != nil {
			t.Fatalf("the lab still has a socket: %v", err)
		}
		listener.Close()
	}
}
