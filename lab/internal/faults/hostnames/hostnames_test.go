package hostnames_test

import (
	"testing"
	"testing/synctest"
	"time"

	"redislab/lab/backend"
	"redislab/lab/base/clock"
	"redislab/lab/internal/faults/hostnames"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/say"
	"redislab/lab/view"
)

// oneNode is both the node "a" and its lab.
type oneNode struct{ names string }

func (n oneNode) ID() string         { return "a" }
func (n oneNode) Host() string       { return "127.1.0.1" }
func (n oneNode) Nodes() []oneNode   { return []oneNode{n} }
func (n oneNode) Clock() clock.Clock { return clock.Wall{} }

func (n oneNode) Spec() backend.NodeSpec {
	return backend.NodeSpec{Sentinel: true, Directives: []backend.Directive{{Name: "names", Value: n.names}}}
}

func newService(n oneNode, published *string) *hostnames.Service[oneNode] {
	publish := func(_, _ string, text say.Text, _ map[string]string) { *published = text.En }
	return hostnames.New(n, publish, func(_ oneNode, asker string) bool { return asker != "outsider" })
}

func TestFaults(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var published string
		n := oneNode{"yes"}
		s := newService(n, &published)
		for _, c := range []struct {
			fault       view.DNSFault
			event, want string
		}{
			{view.DNSFault{}, "", "127.1.0.1:7, <nil>"},
			{view.DNSFault{Missing: true}, "a.lab doesn't resolve", "…no such host"},
			{view.DNSFault{Stale: "127.1.0.9"}, "a.lab keeps resolving to 127.1.0.9", "127.1.0.9:7, <nil>"},
			{view.DNSFault{Slow: time.Second}, "a.lab resolves slowly: each look-up takes 1s", "127.1.0.1:7, <nil>"},
			{view.DNSFault{}, "a.lab resolves normally", "127.1.0.1:7, <nil>"},
		} {
			s.Update("a", func(f *view.DNSFault) { *f = c.fault })
			testkit.Equal(t, "event", published, c.event)
			start := time.Now()
			testkit.Match(t, c.event+": address", testkit.List(s.ResolveAddr(t.Context(), "A.lab:7")), c.want)
			testkit.Equal(t, c.event+": duration", time.Since(start), c.fault.Slow)
			testkit.Equal(t, c.event+": MayBlock", s.MayBlock(n.Spec()), c.fault.Slow > 0)
		}
		s.Restore(map[string]view.DNSFault{"a": {Slow: time.Second}})
		testkit.Match(t, "without a record", testkit.List(s.Resolve("a.lab", "outsider")), ", 1s, …no such host")
		s.Repair(n)
		testkit.Equal(t, "MayBlock until the last answer", s.MayBlock(n.Spec()), true)
	})
}

func TestOtherNames(t *testing.T) {
	var published string
	s := newService(oneNode{"no"}, &published)
	for host, want := range map[string]string{"localhost.": "127.0.0.1, …", "::1": "::1, …", "b.lab": "…no such host"} {
		testkit.Match(t, host, testkit.List(s.LookupHost(t.Context(), host)), want)
	}
	testkit.Equal(t, "foreign address", testkit.List(s.ResolveAddr(t.Context(), "db:7")), "db:7, <nil>")
	s.Update("a", func(f *view.DNSFault) { f.Missing = true })
	testkit.Match(t, "event", published, "…The nodes use IP addresses and won't notice…")
}
