package twin

import (
	"slices"
	"testing"

	"redislab/lab/twin/internal/deploy"
	"redislab/lab/verdict"
	"redislab/lab/view"
)

func TestAnUnmodelledKeyTakesOnlyItsRows(t *testing.T) {
	tw := &Twin{Nodes: []*Node{{ID: "a", Role: view.Master}, {ID: "b", Role: view.Replica, Master: "a"}, {ID: "s", Role: view.SentinelRole}}}
	for _, c := range []struct {
		bearsOn deploy.Failures
		kind    Kind
		target  string
		want    verdict.Verdict
	}{
		{deploy.Restart, Restart, "b", verdict.NotJudged},
		{deploy.Restart, Restart, "a", verdict.Passed},
		{deploy.Restart, Death, "b", verdict.Passed},
		{deploy.Death, Death, "a", verdict.NotJudged}, // b is the successor
		{deploy.Death, Death, "s", verdict.Passed},
	} {
		tw.origin.unmodelled = []Unmodelled{{Key: "hook", bearsOn: c.bearsOn, ids: []string{"b"}}}
		f := Failure{Kind: c.kind, Nodes: []string{c.target}, Outcome: Outcome{IsBack: true}, Verdict: verdict.Passed}
		tw.markUnmodelled(&f)
		if f.Verdict != c.want {
			t.Errorf("%s of %s with a key of b for %b: %v, want %v", c.kind, c.target, c.bearsOn, f.Verdict, c.want)
		}
	}
}

func TestOnlyTheShardThatDiffersIsUnlike(t *testing.T) {
	link := claim{Node: "a2", Field: linkField}
	tw := &Twin{IsCluster: true, original: &observation{Claims: map[claim]string{link: "up"}}}
	tw.Nodes = []*Node{{ID: "a"}, {ID: "a2", Master: "a"}, {ID: "b"}, {ID: "b2", Master: "b"}}
	got := tw.unlike(result{Seen: observation{Claims: map[claim]string{link: "down"}}})
	if want := []string{"a", "a2"}; !slices.Equal(got, want) {
		t.Errorf("unlike = %q, want %q", got, want)
	}
}
