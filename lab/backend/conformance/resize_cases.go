package conformance

import (
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
)

// testNodesComeAndGo checks that a backend starts further nodes, and starts a removed one again at a reset.
func testNodesComeAndGo(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.OneToOne(), b)
	ctx, addr := withTimeout(t, 2*time.Minute), l.MustNode("node-2").Addr()
	do := func(lines string) {
		t.Helper()
		for line := range strings.SplitSeq(lines, "; ") {
			must(t, l.Do(ctx, line))
		}
	}
	mustSet(t, l.MustNode("node-1"), "k", "v")
	do("new-node replica-of node-1; wait-ready; stop node-2; remove-node node-2; kill node-1")
	wantError(t, l.Do(ctx, "remove-node node-3"), "last copy")
	wantValue(t, l.MustNode("node-3"), "k", "v")

	do("reset")
	wantEqual(t, "nodes after the reset", len(l.Nodes()), 2)
	wantEqual(t, "the address of node-2", l.MustNode("node-2").Addr(), addr)
	do("new-node node-3 replica-of node-1; wait-ready")
	wantEqual(t, "node-3 has the old key", l.MustNode("node-3").Exists("k"), false)
}
