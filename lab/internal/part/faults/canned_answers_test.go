package faults_test

import (
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/inproc"
)

func TestAnswerMeetsRefusedWrites(t *testing.T) {
	for _, c := range []struct {
		topology   lab.Topology
		node, want string
	}{
		{lab.OneToOne(), "node-2", "CANNED"},
		{lab.Cluster(1, 1), "node-2", "CANNED"},
		{lab.Cluster(2, 0), "node-1", "MOVED"}, // the answer waits at the key's master
	} {
		inproc.Simulate(t, c.topology, func(t *testing.T, l *lab.Lab) {
			if err := l.Answer("*", backend.Answer{To: "set", Error: "CANNED error"}); err != nil {
				t.Fatal(err)
			}
			for node, want := range map[string]string{c.node: c.want, "node-2": "CANNED"} {
				err := l.MustNode(node).Client().Set(t.Context(), "foo", 1, 0).Err()
				if !redis.HasErrorPrefix(err, want) {
					t.Errorf("%s: SET on %s = %v, want %s", c.topology.Name, node, err, want)
				}
			}
		})
	}
}
