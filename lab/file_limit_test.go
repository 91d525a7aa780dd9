package lab_test

import (
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/internal/filelimit"
)

func TestClusterTooLargeForFileLimitIsRefused(t *testing.T) {
	for _, c := range []struct {
		name              string
		topology          lab.Topology
		inMemory, unknown bool
		want              string
	}{
		{name: "fits", topology: lab.Cluster(10, 1)},
		{name: "too large", topology: lab.Cluster(11, 1), want: "22 nodes on real sockets needs about 1188 open files, and the limit is 1024"},
		{name: "in memory", topology: lab.Cluster(100, 1), inMemory: true},
		{name: "limit unknown", topology: lab.Cluster(100, 1), unknown: true},
		{name: "nodes that don't meet", topology: lab.Cluster(11, 1).Unassembled()},
	} {
		err := filelimit.Check(c.topology.Nodes, lab.Capabilities{OwnPorts: c.inMemory}, func() (int64, bool) { return 1024, !c.unknown })
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: error = %v, want %q", c.name, err, c.want)
		}
	}
}
