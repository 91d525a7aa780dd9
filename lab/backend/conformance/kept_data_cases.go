package conformance

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
)

func keptDataCases() []testCase {
	pauses := []backend.Capability{backend.CanPause, backend.CanFault}
	return []testCase{
		{name: "kept/copy-has-the-memory", requiredCapabilities: pauses, body: testCopyHasTheMemory},
		{name: "kept/close-saves-behind-faults", requiredCapabilities: pauses, body: testCloseSavesBehindFaults},
	}
}

const endangeredKey = "order:1"

// endangerKey returns a lab in which a key is only in the memory of two replicas. node-2 is paused, node-3 is cut off,
// and both would copy their empty master if they could.
func endangerKey(t *testing.T, b backend.Backend, dir string) *lab.Lab {
	l := lab.Run(t, lab.OneToMany(2), b, lab.Dir(dir))
	master := l.MustNode("node-1")
	mustSet(t, master, endangeredKey, "tea")
	must(t, l.WaitReady(withTimeout(t, waitTimeout)))
	must(t, l.MustNode("node-2").Pause())
	must(t, l.Cut("node-1", "node-3"))
	must(t, master.Kill())
	must(t, master.Restart(withTimeout(t, waitTimeout)))
	return l
}

func wantKeyInSnapshots(t *testing.T, dir string) {
	t.Helper()
	for _, id := range []string{"node-2", "node-3"} {
		snapshot, err := os.ReadFile(filepath.Join(dir, id, "dump.rdb"))
		if err != nil || !bytes.Contains(snapshot, []byte(endangeredKey)) {
			t.Errorf("the snapshot of %s is %q, %v; want one with %s", id, snapshot, err, endangeredKey)
		}
	}
}

func testCopyHasTheMemory(t *testing.T, b backend.Backend) {
	l, copied := endangerKey(t, b, t.TempDir()), t.TempDir()
	l.MayBeEmpty(func() { must(t, l.Isolate("node-2", view.SentinelLink)) }) // it has the ends of the copy's own cut
	faults := l.Faults()
	must(t, l.Parts().Moments.CopyData(withTimeout(t, waitTimeout), copied))
	wantEqual(t, "the state of node-2", l.MustNode("node-2").State(), view.StatePaused)
	if got := l.Faults(); !slices.Equal(got, faults) {
		t.Errorf("faults = %v, want %v", got, faults)
	}
	l.Settle(t)
	wantEqual(t, "keys on node-2 after the repair", l.MustNode("node-2").Client().DBSize(t.Context()).Val(), 0)
	wantKeyInSnapshots(t, copied)
}

func testCloseSavesBehindFaults(t *testing.T, b backend.Backend) {
	dir := t.TempDir()
	must(t, endangerKey(t, b, dir).Close())
	wantKeyInSnapshots(t, dir)
}
