package conformance

import (
	"net"
	"os"
	"syscall"
	"testing"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/backend/netfault"
)

func closeCases() []testCase {
	return []testCase{
		{name: "close/leaves-nothing", body: testCloseLeavesNothing},
		{name: "close/whatever-the-state", body: testCloseInAnyNodeState},
		{name: "close/then-errors", body: testCallsFailAfterClose},
	}
}

// countOpenFiles returns the number of open files of this process; 0 where that cannot be known.
func countOpenFiles() int {
	entries, _ := os.ReadDir("/proc/self/fd")
	return len(entries)
}

func testCloseLeavesNothing(t *testing.T, b backend.Backend) {
	if c, err := net.Listen("tcp", "127.0.0.1:0"); err == nil { // the runtime opens what it keeps
		_ = c.Close()
	}
	before := countOpenFiles()
	l := lab.Run(t, lab.OneToMany(2), b)
	mustSet(t, l.MustNode("node-1"), "k", "v")
	l.View(t.Context())
	sub, _ := l.Parts().Fleet.Subscribe()
	var pids []int
	for _, n := range l.Nodes() {
		pids = append(pids, n.Part().PID())
	}
	must(t, l.Close())
	must(t, l.Close())
	for range sub { // ends
	}
	if after := countOpenFiles(); after > before {
		t.Errorf("%d files were open before, %d are now; want no more than before", before, after)
	}
	_, err := os.Stat(l.Dir())
	wantErrorIs(t, err, os.ErrNotExist)
	for i, n := range l.Nodes() {
		if pids[i] != os.Getpid() && isProcessRunning(pids[i]) {
			t.Errorf("process %d of %s still runs, want it gone", pids[i], n.ID())
		}
		if c, err := b.Dial(withTimeout(t, waitTimeout), netfault.LabEnd, n.Addr()); err == nil {
			_ = c.Close()
			t.Errorf("%s still accepts on %s", n.ID(), n.Addr())
		}
	}
}

func isProcessRunning(pid int) bool {
	p, err := os.FindProcess(pid)
	return err == nil && p.Signal(syscall.Signal(0)) == nil
}

func testCloseInAnyNodeState(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.OneToMany(3), b)
	must(t, l.MustNode("node-2").Kill())
	must(t, l.MustNode("node-3").Stop(withTimeout(t, waitTimeout)))
	if b.Capabilities().Pause {
		must(t, l.MustNode("node-4").Pause())
	}
	if b.Capabilities().Faults {
		must(t, l.Isolate("node-1"))
		must(t, l.Cut("node-1", lab.ClientEnd))
		_ = l.MustNode("node-1").Do(withTimeout(t, quietPeriod), "SET", "k", "v").Err() // is under way when the lab closes
	}
	must(t, l.Close())
}

func testCallsFailAfterClose(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.Single(), b)
	n := l.MustNode("node-1")
	must(t, l.Close())
	wantError(t, n.Do(withTimeout(t, waitTimeout), "PING").Err(), "")
	wantErrorIs(t, n.Restart(withTimeout(t, waitTimeout)), lab.ErrClosed)
	_, err := l.AddNode(withTimeout(t, waitTimeout), backend.NodeSpec{ID: "late"})
	wantErrorIs(t, err, lab.ErrClosed)
	wantErrorIs(t, l.WaitReady(withTimeout(t, waitTimeout)), lab.ErrClosed)
	_, err = os.Stat(l.Dir())
	wantErrorIs(t, err, os.ErrNotExist)
	wantEqual(t, "nodes in the view of a closed lab", len(l.View(t.Context()).Nodes), 1)
}
