package explore_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/explore"
)

func TestSetPlacesNodesLikeAText(t *testing.T) {
	hosts, zones, aof := lab.Set("hosts", "3"), lab.Set("zones", "2"), lab.Set("appendonly", "yes")
	for text, built := range map[string]lab.Topology{
		"sentinel hosts=3":                       lab.Sentinel(3, 2).With(hosts),
		"sentinel zones=2":                       lab.Sentinel(3, 2, zones),
		"sentinel zones=2 hosts=3":               lab.Sentinel(3, 2).With(zones).With(hosts),
		"cluster hosts=3":                        lab.Cluster(3, 1, hosts),
		"cluster zones=2 appendonly=yes":         lab.Cluster(3, 1, zones).With(aof),
		"cluster hosts=3 appendonly=yes zones=2": lab.Cluster(3, 1, hosts).With(aof).With(zones),
	} {
		want, _ := explore.NewSettings(parseTopology(t, text))
		got, err := explore.NewSettings(built)
		if err != nil || !slices.Equal(got.Faults, want.Faults) {
			t.Errorf("%s: faults = %v, %v; want %v", text, got.Faults, err, want.Faults)
		}
		_, exact := built.Describe()
		if !exact || fmt.Sprint(got.Topology.Nodes) != fmt.Sprint(want.Topology.Nodes) {
			t.Errorf("%s: nodes = %v, exact = %v; want %v", text, got.Topology.Nodes, exact, want.Topology.Nodes)
		}
	}
	if err := lab.OneToOne().With(hosts).Validate(); err == nil || !strings.Contains(err.Error(), "from 1 to 2") {
		t.Errorf("too many hosts: error = %v, want the limit", err)
	}
}
