package watch_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
)

func TestEarlierTroubleIsNotTheCauseOfAnOutage(t *testing.T) {
	testset.All.Only(t)
	for name, c := range map[string]struct {
		trouble  func(*watched)
		outdated string
	}{
		"wrong password": {func(w *watched) { w.breakLink("node-2") }, "refuses its login"},
		"full output buffer": {func(w *watched) {
			w.send("node-1", "CONFIG", "SET", "client-output-buffer-limit", "replica 1mb 0 0")
			w.send("node-1", "SET", "large", strings.Repeat("x", 4<<20))
		}, "output buffer"},
	} {
		t.Run(name, func(t *testing.T) {
			inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
				w := startWatching(t, l, withLogFiles(l))
				defer w.Close()
				w.reports("milestone in-sync")
				c.trouble(w)
				w.changesIn(30 * time.Second)
				w.do("kill node-1").tellsOfOutages("has stopped")
				for _, p := range w.shot.Groups[0].Problems {
					if p.CauseID != 0 || strings.Contains(p.Text.En, c.outdated) {
						t.Errorf("got %q with cause %d, want no cause, and no %q", p.Text.En, p.CauseID, c.outdated)
					}
				}
			})
		})
	}
}

func TestDeathRevivesNoRepairedLogin(t *testing.T) {
	testset.All.Only(t)
	inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
		w := startWatching(t, l, withLogFiles(l))
		defer w.Close()
		w.must(w.Add([]string{l.MustNode("node-2").Addr()}))
		w.reports("milestone in-sync")
		w.breakLink("node-2")
		w.send("node-2", "CONFIG", "SET", "masterauth", "")
		w.reports("solved replica-auth")
		for _, c := range w.do("kill node-2").changesIn(15*time.Second, "problem", "question") {
			if c.Kind == "replica-auth" {
				t.Errorf("got %q, want no refused login", c.Text)
			}
		}
	})
}

func TestDeadMasterOutranksTheLoginThatItRefused(t *testing.T) {
	testset.All.Only(t)
	inproc.Simulate(t, lab.OneToMany(2), func(t *testing.T, l *lab.Lab) {
		w := startWatching(t, l, withLogFiles(l))
		defer w.Close()
		w.reports("milestone in-sync")
		w.breakLink("node-3")
		w.do("kill node-1").tellsOfOutages("has stopped")
		w.send("node-2", "REPLICAOF", "NO", "ONE")
		w.tellsOfOutages("refuted")
		var got []string
		for _, p := range w.shot.Groups[0].Problems {
			got = append(got, string(p.Kind))
		}
		if slices.Index(got, "link-down") != 0 || !slices.Contains(got, "replica-auth") {
			t.Errorf("problems = %q, want link-down first, and replica-auth still open", got)
		}
	})
}
