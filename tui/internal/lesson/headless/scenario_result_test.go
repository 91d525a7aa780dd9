package headless_test

import (
	"bytes"
	"context"
	"encoding/xml"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/commands"
	"redislab/lab/inproc"
	"redislab/lab/verdict"
	"redislab/tui/internal/lesson/headless"
)

// losingScenario loses the writes of its first second.
const losingScenario = "topology single\n1s kill node-1\n2s restart node-1\n"

// runScenario runs a scenario in simulated time, and returns its summary and its output.
func runScenario(t *testing.T, text string, changes ...func(*headless.Options)) (sum headless.Summary, output string) {
	t.Helper()
	s, err := lab.ParseScenario(text)
	if err != nil {
		t.Fatal(err)
	}
	topology, _ := s.Topology()
	var out bytes.Buffer
	o := headless.Options{
		Scenarios: []play.Script{{File: "a.txt", Topology: topology, Scenario: s}}, Mode: kit.Watch, Lang: kit.En, ResultOut: &out, Seed: 1,
		Repeat: func(seed uint64, f func(backend.Backend)) error {
			inproc.Repeat(t, seed, func(_ *testing.T, b *inproc.Backend) { f(b) })
			return nil
		},
	}
	for _, change := range changes {
		change(&o)
	}
	sum = headless.Run(t.Context(), o)
	headless.PrintSummary(&out, sum, kit.En)
	return sum, out.String()
}

func wantInOutput(t *testing.T, out string, wants ...string) {
	t.Helper()
	for _, want := range wants {
		if !strings.Contains(out, want) {
			t.Errorf("%q is missing in\n%s", want, out)
		}
	}
}

// wantJUnit compares the test cases of a summary, each as "suite/name outcome".
func wantJUnit(t *testing.T, sum headless.Summary, want ...string) {
	t.Helper()
	var text bytes.Buffer
	type reason struct {
		Message string `xml:"message,attr"`
	}
	var report struct {
		XMLName  xml.Name `xml:"testsuites"`
		Tests    int      `xml:"tests,attr"`
		Failures int      `xml:"failures,attr"`
		Suites   []struct {
			Name  string `xml:"name,attr"`
			Cases []struct {
				Name    string `xml:"name,attr"`
				Failure reason `xml:"failure"`
				Error   reason `xml:"error"`
				Skipped reason `xml:"skipped"`
			} `xml:"testcase"`
		} `xml:"testsuite"`
	}
	if err := headless.PrintJUnit(&text, sum, kit.En); err != nil {
		t.Fatal(err)
	}
	if err := xml.Unmarshal(text.Bytes(), &report); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, suite := range report.Suites {
		for _, c := range suite.Cases {
			line := suite.Name + "/" + c.Name
			for outcome, why := range map[string]reason{" failure": c.Failure, " error": c.Error, " skipped": c.Skipped} {
				if why.Message != "" {
					line += outcome
				}
			}
			got = append(got, line)
		}
	}
	if !slices.Equal(got, want) || report.Tests != len(want) || report.Failures != strings.Count(fmt.Sprint(want), " failure") {
		t.Errorf("test cases = %q, %d tests, %d failures; want %q", got, report.Tests, report.Failures, want)
	}
}

func TestUnmetExpectationFailsTheRun(t *testing.T) {
	sum, out := runScenario(t, losingScenario+"expect no lost writes\nexpect outage under 5s")
	l := sum.Lessons[0]
	if sum.OK || sum.Score != (headless.Score{Passed: 1, Total: 2, Percent: 50}) || l.File != "a.txt" {
		t.Errorf("summary = %+v; want a failure of a.txt with 1 of 2 checks", sum)
	}
	if l.Writes.Lost < 10 || l.Writes.Acknowledged <= l.Writes.Lost || l.Load.LongestOutageMillis < 900 || len(l.Load.Errors) == 0 {
		t.Errorf("writes = %+v, load = %+v; want a second of lost writes and a second of errors", l.Writes, l.Load)
	}
	lost := strconv.Itoa(l.Writes.Lost)
	wantInOutput(t, out, "✗ expect no lost writes — saw: "+lost+" of", "✓ expect outage under 5s", "now missing: "+lost)
	wantJUnit(t, sum, "a.txt/expect no lost writes failure", "a.txt/expect outage under 5s")
}

func TestScenarioWithoutExpectationsSaysSo(t *testing.T) {
	sum, out := runScenario(t, losingScenario)
	if !sum.OK {
		t.Errorf("summary = %+v, want OK", sum)
	}
	wantInOutput(t, out, "now missing: "+strconv.Itoa(sum.Lessons[0].Writes.Lost), `add a line such as "expect no lost writes"`, "finished, but nothing was checked")
	wantJUnit(t, sum, "a.txt/run skipped")
}

func TestExpectationsOfAStoppedScenarioFail(t *testing.T) {
	sum, out := runScenario(t, "topology single\n1s expect master node-1\n1s kill node-7\nexpect master node-1")
	wantInOutput(t, out, "? expect master node-1 — not judged: the scenario did not get that far")
	wantJUnit(t, sum, "a.txt/1s expect master node-1", "a.txt/expect master node-1 failure", "a.txt/run error")
}

func TestJUnitOfLessons(t *testing.T) {
	sum, _ := runHeadless(t, headlessLesson("bad", true), headlessLesson("real", false, backend.CanRealRedis))
	wantJUnit(t, sum, "bad/set: k is v failure", "bad/rest: k is v skipped", "bad/rest: k is v skipped", "real/run skipped")
}

func TestStatusFollowsTheVerdict(t *testing.T) {
	for _, c := range []struct {
		lines    string
		want     verdict.Verdict
		isReplay bool // that is played in full
	}{
		{"1s @sentinel-1 SENTINEL FAILOVER typo\nexpect no lost writes", verdict.NotJudged, false},
		{"1s @node-2 SET k v\nexpect no lost writes", verdict.Passed, false},
		{"1s @node-2 DEBUG SLEEP 6\nexpect no lost writes", verdict.Passed, false},
		{"1s kill node-2\n2s @node-2 GET k", verdict.NotJudged, true},
		{"1s cut node-2 node-3", verdict.NotJudged, true},
		{"1s cut node-1 node-2 bus", verdict.NotJudged, false},
		{"1s isolate client-shop", verdict.NotJudged, false},
		{"1s @sentinel-1 SENTINEL FAILOVER typo", verdict.NotJudged, false},
	} {
		for _, strict := range []bool{false, true} {
			text := "topology sentinel enable-debug-command=yes\n" + c.lines
			sum, out := runScenario(t, text, func(o *headless.Options) { o.Strict = strict })
			var report bytes.Buffer
			if err := headless.PrintJUnit(&report, sum, kit.En); err != nil {
				t.Fatal(err)
			}
			wantOK := c.want == verdict.Passed || (c.isReplay && !strict)
			if sum.Verdict != c.want || sum.OK != wantOK || strings.Contains(report.String(), "<failure") == wantOK {
				t.Errorf("%s\nstrict %v: verdict = %s, OK = %v; want %s, %v:\n%s%s",
					c.lines, strict, sum.Verdict, sum.OK, c.want, wantOK, out, &report)
			}
			if c.isReplay && !strict {
				wantInOutput(t, out, "this is a replay", "0 not judged, 1 replayed")
			}
		}
	}
}

func TestJUnitOfARunThatWasInterruptedEarlyHasAnError(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	wantJUnit(t, headless.Run(ctx, headless.Options{Lessons: []kit.Exercise{{ID: "unrun"}}}), "redislab/run error")
}

func TestSeriesNamesTheFailingSeeds(t *testing.T) {
	const text = "topology cluster cluster-node-timeout=2000\n1s kill node-1\n5s end\nexpect outage under 3700ms"
	sum, out := runScenario(t, text, func(o *headless.Options) { o.Runs, o.Seed = 10, 3 })
	s := sum.Series[0]
	if sum.OK || s.Runs != 10 || s.Passed == 0 || len(s.FailingSeeds) != 10-s.Passed || s.OutageMillis.Min > 3700 || s.OutageMillis.Max < 3700 {
		t.Fatalf("series = %+v; want runs on both sides of the limit:\n%s", s, out)
	}
	if again, out := runScenario(t, text, func(o *headless.Options) { o.Seed = s.FailingSeeds[0] }); again.OK || strings.Contains(out, "lesson") {
		t.Errorf("seed %d alone:\n%s\nwant a scenario that fails", s.FailingSeeds[0], out)
	}
}

func TestSeriesOfReplaysSaysSo(t *testing.T) {
	_, out := runScenario(t, "topology single\n1s kill node-1", func(o *headless.Options) { o.Runs = 2 })
	wantInOutput(t, out, "replayed 2 times")
}

func TestFiguresFollowSlots(t *testing.T) {
	_, out := runScenario(t, "topology cluster:3,0\nnode new slots=none\n1s reshard 50 node-1 new\n2s kill new")
	wantInOutput(t, out, "Slots 0-49: no writes for", "Slots 50-5460: ok")
	if strings.Contains(out, "Slots 0-5460") {
		t.Errorf("the figure from before the reshard is still there:\n%s", out)
	}
}

func TestEmptyFaultsFailAScenario(t *testing.T) {
	const replicas, check = "topology one-to-many\n", "\nexpect node-1 is master"
	const reshard = "topology cluster:3,0\n1s reshard 100 node-1 node-2 over 5s &\n"
	for text, doubt := range map[string]string{
		replicas + "1s cut node-2 node-3":                               `line 2: "cut node-2 node-3" met no connection`,
		replicas + "1s cut node-1 node-2\n2s heal node-1 node-3":        "still in force: cut node-1 node-2",
		replicas + "1s kill node-2\n2s @node-2 GET a":                   "line 3 got no reply",
		replicas + "1s kill node-2\n2s @node-1 CLIENT KILL TYPE pubsub": "changed nothing",
		replicas + "1s @node-2 CLIENT KILL TYPE normal":                 "changed nothing",
		replicas + "1s @node-1 CLIENT KILL TYPE normal":                 "",

		replicas + "1s cut node-3 node-1\n1s cut node-3 node-2":                "",
		commands.SearchHeader + "\n" + replicas + "1s cut node-2 node-3":       "",
		commands.SearchHeader + "\n" + replicas + "1s lose-reply node-1 LPUSH": "",
		reshard + "2s kill node-2\n3s restart node-2\n9s end":                  "",
	} {
		for _, isStrict := range []bool{false, true} {
			sum, out := runScenario(t, text+check, func(o *headless.Options) { o.Strict = isStrict })
			got := sum.Lessons[0]
			if (got.Verdict == verdict.Passed) != (doubt == "") || (got.Status == "failed") != (doubt != "") {
				t.Errorf("%s\nstrict = %v: verdict %s, status %s:\n%s", text, isStrict, got.Verdict, got.Status, out)
			}
			wantInOutput(t, out, doubt)
		}
	}
}
