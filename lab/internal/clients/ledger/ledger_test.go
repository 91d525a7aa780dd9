package ledger_test

import (
	"fmt"
	"testing"

	"redislab/lab/internal/clients/ledger"
	"redislab/lab/internal/tests/testkit"
)

const acked, refused, unknown = ledger.Acknowledged, ledger.Refused, ledger.Unknown

// account returns an account whose writes to the list "k" have the stamps 1, 2 and so on.
func account(outcomes ...ledger.Outcome) *ledger.Account {
	a := new(ledger.Account)
	for _, outcome := range outcomes {
		w, _ := a.Begin("k", true)
		a.End(w, outcome)
	}
	return a
}

func TestMissed(t *testing.T) {
	a := account(acked, refused, unknown, acked)
	fifth, _ := a.Begin("k", true)
	sixth, _ := a.Begin("k", true) // it overlaps the fifth
	a.End(fifth, acked)
	early := a.Now()
	a.End(sixth, acked)
	for seen, want := range map[ledger.Stamp]string{0: "[1 4 5 6]", 1: "[4 5 6]", 3: "[]", 5: "[]", 6: "[]", 99: "[]"} {
		testkit.Match(t, fmt.Sprint("Missed after ", seen), a.Missed("k", seen, a.Now()), want)
	}
	testkit.Match(t, "Missed by an earlier read", a.Missed("k", 4, early), "[5]")
	testkit.Match(t, "Missed of another key", a.Missed("other", 0, a.Now()), "[]")
}

func TestTrimKeepsTheCounts(t *testing.T) {
	a := account(acked, acked, refused, unknown, unknown, acked)
	a.CountStaleRead()
	a.Record(map[string]ledger.Finding{"k": a.CompareList("k", []string{"2", "2", "4"}, a.Now())})
	want := ledger.Counts{Written: 6, Acknowledged: 3, Refused: 1, Unknown: 2, Lost: 2, Stale: 1, Duplicated: 1}
	testkit.Equal(t, "Trim to 4", a.Trim("k", 4), false)
	testkit.Equal(t, "Report", testkit.List(a.Report()), testkit.List(want, "{[1 6] [2]}"))
	testkit.Equal(t, "Trim to 3", a.Trim("k", 3), true)
	testkit.Equal(t, "Report after Trim", testkit.List(a.Report()), testkit.List(want, "{[6] []}"))
	testkit.Equal(t, "LostBeforeTrim", a.LostBeforeTrim(), 1)
}

func TestKeyKeepsItsKind(t *testing.T) {
	a := account(acked)
	testkit.Equal(t, "Begin as a string", testkit.List(a.Begin("k", false)), "<nil>, false")
	testkit.Equal(t, "Lookup k", testkit.List(a.Lookup("k")), "true, true")
	testkit.Equal(t, "Lookup other", testkit.List(a.Lookup("other")), "false, false")
}

func TestSnapshotIgnoresLaterAnswers(t *testing.T) {
	a, b := account(acked), account()
	open, _ := a.Begin("k", true)
	snapshot := a.Snapshot()
	a.End(open, acked)
	b.Restore(snapshot)
	counts, _ := b.Report()
	testkit.Equal(t, "counts", counts, ledger.Counts{Written: 2, Acknowledged: 1, Unknown: 1})
	next, _ := b.Begin("k", true)
	testkit.Equal(t, "next stamp", next.Stamp, 10_003)
}
