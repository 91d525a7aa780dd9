package expect_test

import (
	"cmp"
	"io"
	"testing"
	"time"

	"redislab/lab/internal/commands/expect"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/say"
	"redislab/lab/verdict"
	"redislab/lab/view"
)

func parse(t *testing.T, text string) expect.Rule {
	t.Helper()
	r, err := expect.Parse("expect " + text)
	testkit.Must(t, err)
	return r
}

// cases has rules, what the lab has observed, and the verdict with its explanation.
type cases[T any] []struct {
	rule     string
	observed T
	want     string
}

func (all cases[T]) run(t *testing.T, judge func(expect.Rule, T) (verdict.Verdict, say.Text)) {
	t.Helper()
	for i, c := range all {
		testkit.Match(t, testkit.List(i, c.rule), testkit.List(judge(parse(t, c.rule), c.observed)), c.want)
	}
}

func TestParseAndValidate(t *testing.T) {
	for text, want := range map[string]string{
		"master-of k not a":               "<nil>",
		"a is replica-of b":               "<nil>",
		"any logs x":                      "<nil>",
		"master a":                        "a cluster has several masters…",
		"master c":                        `"c" can't be a master…`,
		"c up":                            `the topology has no node "c", only a, b`,
		"a is replica-of c":               `the topology has no node "c", only a, b`,
		"master not":                      "unknown expectation…",
		"a never logs x at least 2 times": "unknown expectation…",
		"outage under 0s":                 `"0s" is not a duration…`,
		"at most -1 lost writes":          `"-1" is not a number…`,
		"at least 0 errors":               "at least 0 is always true…",
		"no OMM errors":                   `…doesn't report "OMM" errors…`,
	} {
		r, err := expect.Parse("expect " + text)
		testkit.Match(t, text, cmp.Or(err, r.Validate([]string{"a", "b"}, true)), want)
	}
	for line, want := range map[string]bool{" expect x": true, "expected": false, "": false} {
		testkit.Equal(t, "Is "+line, expect.Is(line), want)
	}
}

func TestJudgeWrites(t *testing.T) {
	writes := func(lost, atRisk int) expect.Writes {
		return expect.Writes{Acknowledged: 9, Lost: lost, AtRisk: atRisk}
	}
	cases[expect.Writes]{
		{"no lost writes", expect.Writes{}, "not judged, no write was acknowledged…"},
		{"no lost writes", expect.Writes{Acknowledged: 1, Err: io.EOF}, "not judged, …read back: EOF"},
		{"no lost writes", writes(0, 0), "passed, 0 of 9 acknowledged writes lost"},
		{"at most 2 lost writes", writes(1, 1), "passed…"},
		{"at most 2 lost writes", writes(2, 1), "not judged, …can still lose 1 more…"},
		{"at most 2 lost writes", writes(3, 0), "failed…"},
		{"at least 2 lost writes", writes(3, 0), "passed…"},
		{"lost writes", writes(0, 0), "failed…"},
	}.run(t, expect.Rule.JudgeWrites)
	cases[verdict.Verdict]{
		{"no lost writes", verdict.Passed, "not judged, …stopped during a kill…"},
		{"no lost writes", verdict.Failed, "failed, "},
		{"lost writes", verdict.Passed, "passed, "},
		{"lost writes", verdict.Failed, "not judged…"},
	}.run(t, func(r expect.Rule, v verdict.Verdict) (verdict.Verdict, say.Text) {
		return r.Unwatched(v, say.Text{}, say.Text{En: "a kill"})
	})
}

func TestJudgeLoads(t *testing.T) {
	type status = view.LoadStatus
	const s = time.Second
	cases[status]{
		{"read outage under 2s", status{}, "not judged, no read was answered…"},
		{"outage under 2s", status{Done: 5}, "passed, no outage in 5 requests"},
		{"outage over 2s", status{Done: 5, Longest: s / 20}, "failed, the longest outage lasted 50 ms"},
		{"outage over 2s", status{Done: 5, Longest: 2 * s}, "passed, the longest outage lasted 2.0 s"},
		{"outage under 2s", status{Done: 5, Slowest: 2 * s}, "failed, a request waited 2.0 s…"},
		{"outage under 2s", status{Without: s, Longest: s}, "not judged, writes have been failing…not over"},
		{"read outage under 1s", status{Without: s, Longest: s}, "failed, reads have been failing…"},
		{"outage under 1s", status{Done: 5, LongestGap: s}, "not judged, …two answers were 1s apart…"},
		{"outage under 1s", status{Done: 5, LongestGap: s, WasStopped: true}, "not judged, the load was stopped…"},
	}.run(t, expect.Rule.JudgeOutage)
	for text, want := range map[string]bool{"outage under 2s": true, "outage under 1s": false} {
		testkit.Equal(t, text+": IsOpen", parse(t, text).IsOpen(status{Without: s, Longest: s}), want)
	}
	oom := status{Done: 1, Errors: map[string]int{"OOM": 2}}
	cases[[]status]{
		{"at most 3 oom errors", []status{oom, oom}, "failed, 4 of 6 requests failed, OOM 4"},
		{"no timeout errors", []status{oom}, "passed…"},
		{"errors", []status{oom, {WasStopped: true}}, "passed…"},
		{"no errors", []status{{WasStopped: true}, {Done: 1}}, "not judged, the load was stopped…"},
		{"no errors", nil, "not judged, no write was acknowledged…"},
	}.run(t, expect.Rule.JudgeErrors)
}

func TestJudgeNodes(t *testing.T) {
	cases[error]{
		{"master a", nil, "passed, the master is a; b still acts as one"},
		{"master not a", nil, "failed…"},
		{"master-of k not b", nil, "passed…"},
		{"master not b", io.EOF, "failed, EOF"},
	}.run(t, func(r expect.Rule, err error) (verdict.Verdict, say.Text) {
		return r.JudgeMaster(view.Mastership{Node: "a", Deposed: []string{"b"}}, err)
	})
	killed, paused := view.NodeView{State: view.StateKilled}, view.NodeView{State: view.StatePaused}
	up := func(role view.Role, link string) view.NodeView {
		return view.NodeView{State: view.StateUp, RunID: "1", Role: role, MasterID: "b", LinkStatus: link}
	}
	cases[view.NodeView]{
		{"a up", up(view.Master, ""), "passed, a is up"},
		{"a down", killed, "passed…"},
		{"a up", paused, "failed…"},
		{"a down", paused, "failed…"},
	}.run(t, expect.Rule.JudgeState)
	cases[view.NodeView]{
		{"a is master", killed, "failed…"},
		{"a is master", paused, "not judged, a does not answer"},
		{"a is master", up(view.Master, ""), "passed, a has the role master"},
		{"a is replica", up(view.Replica, "down"), "passed…"},
		{"a is replica-of b", up(view.Replica, "up"), "passed…"},
		{"a is replica-of b", up(view.Replica, "down"), "failed…"},
		{"a is replica-of c", up(view.Replica, "up"), "failed…"},
	}.run(t, func(r expect.Rule, n view.NodeView) (verdict.Verdict, say.Text) { return r.JudgeRole(n, false) })
	cases[view.NodeView]{
		{"a is replica", up(view.Replica, "up"), "passed…"},
		{"a is replica-of b", up(view.Replica, "up"), "failed, …the lab has cut their link"},
	}.run(t, func(r expect.Rule, n view.NodeView) (verdict.Verdict, say.Text) { return r.JudgeRole(n, true) })
	cases[bool]{
		{"a restarts 2 times", false, "passed, restarts of a: 2"},
		{"a restarts 3 times", false, "failed…"},
		{"a restarts 2 times", true, "not judged, …another is due…"},
		{"a never restarts", true, "failed…"},
		{"a restarts", true, "passed…"},
	}.run(t, func(r expect.Rule, isDue bool) (verdict.Verdict, say.Text) { return r.JudgeRestarts(2, isDue) })
}

func TestJudgeLog(t *testing.T) {
	var highest expect.HighestLevel
	for _, name := range []string{"WARNING", "debug", "loud"} {
		highest.Note(name)
	}
	quiet := []expect.NodeLog{{Level: highest.Get()}}
	usual := []expect.NodeLog{{Text: "Is  Ready 1\nis ready 2\nbye\n", Level: expect.Notice}}
	cases[[]expect.NodeLog]{
		{`a logs "is READY" at least 2 times`, usual, "passed, 2×, first: Is Ready 1"},
		{"a logs ready at least 3 times", usual, "failed…"},
		{"a never logs ready", usual, "failed…"},
		{"a never logs sync", usual, "passed, no such line among 3"},
		{"a never logs ready // it must stay down", usual, `passed, …warning: "// it must stay down" counts as text…`},
		{"a never logs ready# never", usual, `passed, …warning: "# never" counts as text…`},
		{"a never logs out of memory", quiet, "passed…"},
		{"a never logs sync", quiet, "not judged, …loglevel=notice…"},
		{"a never logs client closed", usual, "not judged, …loglevel=verbose…"},
		{"a never logs pinging node", usual, "not judged, …loglevel=debug…"},
		{"a never logs sync", []expect.NodeLog{{Node: "a"}}, "not judged, the log of a is empty…"},
		{`a never logs ""`, usual, "not judged, the text is empty…"},
		{"a never logs sync.*", usual, "not judged, the text is not a pattern…"},
		{"a never logs node-2", usual, "not judged, a log names a node by its address…"},
		{"a never logs +sdown", usual, "not judged, only a sentinel logs that…"},
	}.run(t, expect.Rule.JudgeLog)
}
