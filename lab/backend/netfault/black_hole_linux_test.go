package netfault

import (
	"errors"
	"net"
	"testing"
	"time"

	"redislab/lab/base/clock"
)

func TestAVacatedAddressLetsOtherProgramsHangUntilItHasAnOwner(t *testing.T) {
	f := New(clock.Wall{}, 1)
	defer f.Close()
	addr, err := f.Reserve("a", 0)
	if err != nil {
		t.Fatal(err)
	}
	f.Vacate(addr)
	_, err = net.DialTimeout("tcp", addr, 20*time.Millisecond)
	if failure, ok := errors.AsType[net.Error](err); !ok || !failure.Timeout() {
		t.Fatalf("error = %v, want a timeout", err)
	}
	if _, err := f.ReserveAt("b", addr, false); err != nil {
		t.Fatal(err)
	}
	c, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	c.Close()
}
