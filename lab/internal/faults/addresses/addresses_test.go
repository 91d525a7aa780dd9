package addresses_test

import (
	"cmp"
	"context"
	"fmt"
	"testing"

	"redislab/lab/backend"
	"redislab/lab/internal/faults/addresses"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/say"
)

// network is a backend that grants every address.
type network struct {
	backend.Backend
	isFixed bool
	vacated []string
}

func (n *network) Name() string               { return "fake" }
func (n *network) Faults() backend.FaultPlane { return nil }
func (n *network) Vacate(p backend.Place)     { n.vacated = append(n.vacated, p.Addr) }

func (n *network) Capabilities() backend.Capabilities {
	return backend.Capabilities{ChangesIPs: !n.isFixed}
}

func (n *network) Place(_ context.Context, s backend.NodeSpec) (backend.Place, error) {
	return n.PlaceAt(s, "127.0.0.1", 7)
}

func (n *network) PlaceAt(_ backend.NodeSpec, ip string, port int) (backend.Place, error) {
	return backend.Place{Addr: fmt.Sprint(ip, ":", cmp.Or(port, 6379))}, nil
}

func TestMoveResetAndRestore(t *testing.T) {
	var leases []*addresses.Lease
	var published string
	n := &network{}
	publish := func(_, _ string, text say.Text, _ map[string]string) { published = text.En }
	book := addresses.New(n, func() []*addresses.Lease { return leases }, publish)
	own := []backend.Directive{{Name: "ips", Value: "own"}}
	for _, s := range []backend.NodeSpec{{ID: "a", Directives: own}, {ID: "b"}} {
		l, err := book.Lease(t.Context(), s)
		testkit.Must(t, err)
		leases = append(leases, l)
	}
	a, b := leases[0], leases[1]
	a.MarkUsed()
	for _, c := range []struct {
		lease    *addresses.Lease
		to, want string
	}{
		{b, "127.1.0.1:7", "a has the address 127.1.0.1:6379 now, "},
		{a, "127.0.0.1:7", "b has the address 127.0.0.1:7 now, "},
		{a, addresses.NewIP, "<nil>, a moved from 127.1.0.1:6379 to 127.1.0.2:6379"},
		{b, addresses.NewIP, "<nil>, b moved from 127.0.0.1:7 to 127.1.0.3:7"},
		{b, "127.1.0.1:6379", "<nil>, b moved from 127.1.0.3:7 to 127.1.0.1:6379, the former IP of a"},
		{b, "127.0.0.1:7", "<nil>, b moved from 127.1.0.1:6379 to 127.0.0.1:7"},
	} {
		err := book.Move(c.lease, c.to, func() error { return nil })
		testkit.Equal(t, "Move to "+c.to, testkit.List(err, published), c.want)
	}
	testkit.Equal(t, "WasUsed after a move", a.WasUsed(), false)
	testkit.Equal(t, "IsVacant without fault control", book.IsVacant(a.First()), false)
	state := func() string { return testkit.List(a.Place().Addr, book.GivenUpBy("a"), book.GivenUpBy("b")) }
	const moved = "127.1.0.2:6379, [], [127.1.0.3:7 127.1.0.1:6379]"
	testkit.Equal(t, "after the moves", state(), moved)

	snapshot := book.Snapshot()
	n.vacated = nil
	testkit.Must(t, book.Reset())
	testkit.Equal(t, "after Reset", state(), "127.1.0.1:6379, [], []")
	testkit.Match(t, "vacated", n.vacated, "[127.1.0.2:6379]")
	testkit.Must(t, book.Restore(snapshot))
	testkit.Equal(t, "after Restore", state(), moved)

	n.isFixed = true
	testkit.Match(t, "Move with fixed IPs", book.Move(a, addresses.NewIP, nil), `…backend fake lacks "ips"…`)
}
