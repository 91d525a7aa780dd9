package clusterkit_test

import (
	"strings"
	"testing"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/lessontest"
	"redislab/exercises/kit"
)

func wantSighting(t *testing.T, b lessontest.Bench, s clusterkit.Sighting, want string) {
	t.Helper()
	if got := b.Expand(s.Check.Name.En); !strings.HasSuffix(got, want) {
		t.Errorf("name = %q, want it to end with %q", got, want)
	}
}

// hello and bar are on node-1, and foo is on node-3.
func TestSightings(t *testing.T) {
	onSixNodes(t, func(t *testing.T, b lessontest.Bench) {
		ownClient := b.Lab.MustNode("node-1").Client()
		read, anywhere := clusterkit.Read("read", "node-1", "hello"), clusterkit.Read("anywhere", "", "foo")
		b.Do(read.Check.Begin, anywhere.Check.Begin)
		b.At("node-1", "SET hello world", "GET bar", "GET foo")
		b.At("node-2", "GET hello")
		b.At(kit.LabNode, "wait 11s") // longer than a connection waits for a line
		b.Fails(read.Check, "but not of hello")
		b.Fails(anywhere.Check, "but not of foo")
		if err := ownClient.MGet(t.Context(), "hello").Err(); err != nil {
			t.Fatal(err)
		}
		b.Holds(read.Check, "MGET hello")
		wantSighting(t, b, read, "your MGET hello")
		b.At(kit.LabNode, "redis-cli -c -p {port:node-1} get foo")
		b.Holds(anywhere.Check, "node-3")

		moved := clusterkit.MovedReply("moved", "node-1", "mykey3")
		b.Do(moved.Check.Begin)
		b.At("node-1", "GET foo")
		b.Fails(moved.Check, "mykey3 is in slot 9990")
		for range len(b.Redirects()) { // the bench is one long step, so it has earlier ones
			if ownClient.Get(t.Context(), "mykey3").Err() == nil {
				t.Fatal("node-1 has served mykey3")
			}
		}
		b.Holds(moved.Check, "errorstat_MOVED")
		wantSighting(t, b, moved, "with MOVED")
		b.At(kit.LabNode, "redis-cli -p {port:node-1} get mykey3")
		b.Holds(moved.Check, "errorstat_MOVED")
		wantSighting(t, b, moved, "with MOVED 9990")

		b.At("node-1", "ACL SETUSER default -monitor")
		b.Do(read.Check.Begin)
		b.At(kit.LabNode, "wait 1s")
		b.Fails(read.Check, "cmdstat_get is still")
		b.At("node-1", "GET hello")
		b.Holds(read.Check, "cmdstat_get went")
		wantSighting(t, b, read, "your GET")
	})
}
