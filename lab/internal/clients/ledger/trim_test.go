package ledger_test

import (
	"fmt"
	"slices"
	"testing"

	"redislab/lab/internal/clients/ledger"
)

// Of a key that is written all day, the ledger tracks only the last writes, but it still counts the others.
func TestLedgerTracksOnlyLatestWrites(t *testing.T) {
	var a ledger.Account
	var list []string
	for _, times := range []int{0, 1, 1, 0, 1, 2} {
		w, ok := a.Begin("l", true)
		if !ok {
			t.Fatal("the write was refused")
		}
		list = append(list, slices.Repeat([]string{fmt.Sprint(w.Stamp)}, times)...)
		a.End(w, ledger.Acknowledged)
	}
	for _, kept := range []bool{true, false} { // the second time there are too few
		a.Record(map[string]ledger.Finding{"l": a.CompareList("l", list, a.Now())})
		if a.Trim("l", 3) != kept {
			t.Error("cut too early or not at all")
		}
		if c, f := a.Report(); c.Written != 6 || c.Acknowledged != 6 || c.Lost != 2 || c.Duplicated != 1 || len(f.Lost) > 2 {
			t.Errorf("got %+v, %+v; want Written = 6, Acknowledged = 6, Lost = 2, Duplicated = 1, at most 2 lost stamps", c, f)
		}
	}
	if got := a.Tracked(); got != 3 {
		t.Errorf("%d writes are kept, want 3", got)
	}
	if missed := a.Missed("l", 2, a.Now()); len(missed) != 3 {
		t.Errorf("who still reads an older write has missed %v, want 3 writes", missed)
	}
}
