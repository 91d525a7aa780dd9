package lab_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/internal/nodes/topology"
)

func TestWithLeavesTheOriginal(t *testing.T) {
	base := lab.OneToOne().With(lab.Set("maxmemory", "1mb"))
	a := base.WithNode("node-1", lab.Set("save", `""`)).WithPorts(7000)
	b := base.With(lab.Set("databases", "1"))
	if diff := cmp.Diff(lab.OneToOne().With(lab.Set("maxmemory", "1mb")), base); diff != "" {
		t.Errorf("the original has changed:\n%s", diff)
	}
	if got := a.Nodes[0].Directives; len(got) != 2 || got[1].Name != "save" || a.Nodes[1].Port != 7001 {
		t.Errorf("got %+v; want save as the second directive, and port 7001 for the second node", a.Nodes)
	}
	if got := b.Nodes[1].Directives; len(got) != 2 || got[1].Name != "databases" {
		t.Errorf("got %+v, want databases as the second directive", b.Nodes)
	}
}

func TestPasswordOfDirective(t *testing.T) {
	values := map[string]string{`'single \' quoted'`: "single ' quoted"}
	for _, s := range []string{"plain", "with a blank", `back\slash`, `"quotes"`, "it's"} {
		values[topology.QuoteValue(s)] = s
	}
	for value, want := range values {
		s := backend.NodeSpec{Directives: []backend.Directive{{Name: "requirepass", Value: value}}}
		if got := s.Password(); got != want {
			t.Errorf("requirepass %s is read as %q, want %q", value, got, want)
		}
	}
}

func TestWithUnknownNodeIsInvalid(t *testing.T) {
	const want = "that is not in the topology"
	err := lab.Single().WithNode("nobody", lab.Set("save", "")).Validate()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("Validate() = %v, want %q", err, want)
	}
}
