package filelimit_test

import (
	"slices"
	"strings"
	"testing"

	"redislab/lab/backend"
	"redislab/lab/internal/nodes/filelimit"
	"redislab/lab/internal/nodes/topology"
)

func TestClusterTooLargeForFileLimitIsRefused(t *testing.T) {
	alone := slices.Repeat([]backend.NodeSpec{{Cluster: true, Alone: true}}, 22)
	for _, c := range []struct {
		name              string
		topology          topology.Plan
		inMemory, unknown bool
		want              string
	}{
		{name: "fits", topology: topology.Cluster(10, 1)},
		{name: "too large", topology: topology.Cluster(11, 1), want: "22 nodes on real sockets needs about 1188 open files, and the limit is 1024"},
		{name: "in memory", topology: topology.Cluster(100, 1), inMemory: true},
		{name: "limit unknown", topology: topology.Cluster(100, 1), unknown: true},
		{name: "nodes that don't meet", topology: topology.Plan{Nodes: alone}},
	} {
		err := filelimit.Check(c.topology.Nodes, backend.Capabilities{OwnPorts: c.inMemory}, func() (int64, bool) { return 1024, !c.unknown })
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: error = %v, want %q", c.name, err, c.want)
		}
	}
}
