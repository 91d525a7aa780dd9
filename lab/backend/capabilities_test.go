package backend_test

import (
	"reflect"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"redislab/lab/backend"
	"redislab/node/redis/version"
)

func TestCapabilities(t *testing.T) {
	c := backend.Capabilities{Faults: true, Pause: true}
	if !c.Has(backend.CanFault) || c.Has(backend.CanSim) || c.Has("nonsense") {
		t.Errorf("got %v; want faults, but no simulated time", c.List())
	}
	if diff := cmp.Diff([]backend.Capability{backend.CanClock, "nonsense"}, c.Missing(backend.CanPause, backend.CanClock, "nonsense")); diff != "" {
		t.Error(diff)
	}
	var all backend.Capabilities
	for _, field := range reflect.ValueOf(&all).Elem().Fields() { // so that a new field can't be forgotten
		if field.Kind() == reflect.Bool {
			field.SetBool(true)
		}
	}
	if n := len(all.List()); n != 17 {
		t.Errorf("%d capabilities, want 17", n)
	}
}

func TestWarning(t *testing.T) {
	for _, c := range []struct {
		server  string
		version version.Version
		want    string
	}{
		{"Redis 6.2.16", version.Redis62, ""},
		{"Redis 8.8.3", version.Redis88, ""},
		{"Valkey 9.1.0", version.Valkey91, ""},
		{"Redis 8.10.0", 810, "Redis 8.10.0 is newer than Redis 8.8"},
		{"Valkey 9.2.0", 902 << 16, "Valkey 9.2.0 is newer than Valkey 9.1"},
		{"Redis 255.255.255", version.Redis88, "Redis 255.255.255 is a development build, treated as Redis 8.8"},
		{"", version.All, "the server's version is unknown"},
	} {
		got := backend.Capabilities{RealRedis: true, Server: c.server, Version: c.version}.Warning().En
		if !strings.HasPrefix(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("warning about %q = %q, want %q", c.server, got, c.want)
		}
	}
	if got := (backend.Capabilities{}).Warning().En; got != "" {
		t.Errorf("warning about our nodes = %q, want none", got)
	}
}
