package clients_test

import (
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/commands"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/labtest"
	"redislab/lab/view"
)

func loadStatus(t *testing.T, l *lab.Lab, kind view.LoadKind) view.LoadStatus {
	t.Helper()
	for _, s := range l.Parts().Clients.Loads() {
		if s.Kind == kind {
			return s
		}
	}
	t.Fatalf("no load of %s runs", kind)
	return view.LoadStatus{}
}

func TestLoadsThroughASplitNetwork(t *testing.T) {
	topology, err := lab.ParseTopology("sentinel:3,2 down-after-milliseconds=5000 failover-timeout=10000")
	if err != nil {
		t.Fatal(err)
	}
	inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
		labtest.DoAll(t, l, "load writes 50", "load reads 50", "load messages 50")
		time.Sleep(10 * time.Second)
		for _, s := range l.Parts().Clients.Loads() {
			if s.Done < 400 || s.Wrong > 0 || s.Without > 0 || s.Longest > 0 || len(s.Errors) > 0 {
				t.Errorf("while nothing is broken: %+v; want Done at least 400, Wrong = 0, Without = 0, Longest = 0, len(Errors) = 0", s)
			}
		}
		labtest.DoAll(t, l, "partition node-1 node-2,node-3,sentinel-1,sentinel-2,sentinel-3")
		time.Sleep(4 * time.Second)
		if s := loadStatus(t, l, view.LoadReads); s.Wrong == 0 {
			t.Errorf("reads from cut-off replicas: %+v, want stale reads", s)
		}
		time.Sleep(20 * time.Second)
		if s := loadStatus(t, l, view.LoadWrites); s.Wrong == 0 || s.Without > 0 {
			t.Errorf("writes after the failover: %+v, want lost writes and no outage", s)
		}
		labtest.DoAll(t, l, "heal")
		time.Sleep(30 * time.Second)
		labtest.DoAll(t, l, "kill master")
		time.Sleep(3 * time.Second)
		if s := loadStatus(t, l, view.LoadWrites); s.Without < 2*time.Second {
			t.Errorf("without a master: %+v, want Without at least 2s", s)
		}
		labtest.DoAll(t, l, "load writes 0")
		before := loadStatus(t, l, view.LoadWrites)
		time.Sleep(30 * time.Second)
		if now := loadStatus(t, l, view.LoadWrites); now.PerSecond != 0 || now.Without > 0 || now.Done > before.Done+1 {
			t.Errorf("ended at %+v, and then: %+v; want now.PerSecond = 0, now.Without = 0, now.Done at most %v", before, now, before.Done+1)
		}
		labtest.DoAll(t, l, "load writes 10")
		time.Sleep(5 * time.Second)
		if now := loadStatus(t, l, view.LoadWrites); now.Done < before.Done+40 {
			t.Errorf("begun again at %+v, and then: %+v; want at least %v", before, now, before.Done+40)
		}
	})
}

func TestLoadsOfACluster(t *testing.T) {
	inproc.Simulate(t, lab.Cluster(3, 1).With(lab.Set("cluster-node-timeout", "2000")), func(t *testing.T, l *lab.Lab) {
		labtest.DoAll(t, l, "load writes 60", "load reads 60", "load messages 60")
		time.Sleep(5 * time.Second)
		labtest.DoAll(t, l, "kill node-1")
		time.Sleep(time.Second)
		if s := loadStatus(t, l, view.LoadWrites); s.Without == 0 {
			t.Errorf("a third of the slots has no master: %+v, want an outage", s)
		}
		v := l.View(t.Context()) // the picture and the figures tell the same
		if s, c := v.Loads[0], v.Clients[0]; s.Nothing > 0 || s.Shards[0].Without != v.At.Sub(c.Since) || c.Slots != "0-5460" || s.Shards[0].Slots != c.Slots {
			t.Errorf("the client %+v has the figures %+v; want the same outage in both, of slots 0-5460 only", c, s)
		}
		time.Sleep(20 * time.Second)
		for _, s := range l.Parts().Clients.Loads() {
			if s.Done < 900 || s.Without > 0 {
				t.Errorf("after the failover: %+v; want Done at least 900, Without = 0", s)
			}
		}
	})
}

func TestBadLoads(t *testing.T) {
	for _, line := range []string{"load", "load reads", "load reads often", "load reads -1", "load reads 1001", "load lies 5"} {
		if _, err := commands.Parse(line); err == nil {
			t.Errorf("%q is taken, want an error", line)
		}
	}
}
