package lab

import (
	"strings"
	"testing"

	"redislab/lab/internal/filelimit"
)

func TestClusterTooLargeForFileLimitIsRefused(t *testing.T) {
	for _, c := range []struct {
		name              string
		topology          Topology
		inMemory, unknown bool
		want              string
	}{
		{name: "fits", topology: Cluster(10, 1)},
		{name: "too large", topology: Cluster(11, 1), want: "22 nodes on real sockets needs about 1188 open files, and the limit is 1024"},
		{name: "in memory", topology: Cluster(100, 1), inMemory: true},
		{name: "limit unknown", topology: Cluster(100, 1), unknown: true},
		{name: "nodes that don't meet", topology: Cluster(11, 1).Unassembled()},
	} {
		err := filelimit.Check(c.topology.Nodes, Capabilities{OwnPorts: c.inMemory}, func() (int64, bool) { return 1024, !c.unknown })
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: error = %v, want %q", c.name, err, c.want)
		}
	}
}
