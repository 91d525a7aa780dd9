package outage

import (
	"errors"
	"testing"
	"time"
)

// An outage begins with the sending of the first write that failed, not with its error.
func TestOutagesOfShards(t *testing.T) {
	at := func(s int) time.Time { return time.Unix(int64(s), 0) }
	var o Log
	o.RecordSuccess("a", at(1))
	o.RecordSuccess("b", at(2))
	if out := o.RecordFailure("a", at(3), errors.New("timeout")); out == nil || !out.From.Equal(at(3)) {
		t.Errorf("the first failure begins %+v, want an outage from second 3", out)
	}
	if out := o.RecordFailure("a", at(4), errors.New("refused")); out != nil {
		t.Errorf("the second failure begins %+v, want no new outage", out)
	}
	o.RecordFailure("b", at(1), errors.New("timeout")) // b has answered others since then
	if out := o.LongestOpen(); out.Shard != "b" || !out.From.Equal(at(2)) {
		t.Errorf("the longest outage is %+v; want that of b, from second 2", out)
	}
	if out := o.RecordSuccess("a", at(8)); out == nil || out.Duration(at(99)) != 5*time.Second || out.Failed != 2 || out.First != "timeout" {
		t.Errorf("an answer ends %+v; want 5s with 2 failures, the first a timeout", out)
	}
	if now, longest := o.AllShardsDownTime(2, at(10)); now != 0 || longest != 5*time.Second {
		t.Errorf("both have failed for %v now, for %v at most; want now = 0, longest = 5s", now, longest)
	}
	o.RecordFailure("a", at(9), errors.New("refused"))
	if now, longest := o.AllShardsDownTime(2, at(15)); now != 6*time.Second || longest != now {
		t.Errorf("both have failed for %v now, for %v at most; want now = 6s, longest = %v", now, longest, now)
	}
	if now, _ := o.AllShardsDownTime(3, at(15)); now != 0 {
		t.Errorf("a third shard works, but nothing is said to work for %v; want 0", now)
	}
	o.EndAll(at(20))
	if len(o.openIndexByShard) > 0 || o.All[2].Duration(at(99)) != 11*time.Second {
		t.Errorf("after the end: %+v; want no open outage, and 11s for the third", o)
	}
}
