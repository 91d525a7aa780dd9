package backend

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestCapabilities(t *testing.T) {
	c := Capabilities{Faults: true, Pause: true}
	if !c.Has(CanFault) || c.Has(CanSim) || c.Has("nonsense") {
		t.Errorf("got %v; want faults, but no simulated time", c.List())
	}
	if diff := cmp.Diff([]Capability{CanClock, "nonsense"}, c.Missing(CanPause, CanClock, "nonsense")); diff != "" {
		t.Error(diff)
	}
	all := Capabilities{true, true, true, true, true, true, true, true, true, true, true, true, true, true, true, true, true, 0, ""}
	if n := len(all.List()); n != 13 {
		t.Errorf("%d capabilities, want 13", n)
	}
}
