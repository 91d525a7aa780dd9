package explain_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9/logging"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/lab/backend"
	"redislab/lab/evidence"
	"redislab/lab/inproc"
	"redislab/lab/say"
	"redislab/lab/twin"
	"redislab/lab/verdict"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/page/explain"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/i18n"
)

const sentinelLog = `1:X 03 Mar 2026 10:00:01.000 # +sdown master <b>shop 10.0.0.1 6379
1:X 03 Mar 2026 10:00:01.100 # +odown master <b>shop 10.0.0.1 6379 #quorum 2/2
1:X 03 Mar 2026 10:00:02.500 # +switch-master <b>shop 10.0.0.1 6379 10.0.0.2 6379
1:X 03 Mar 2026 10:09:00.000 # -failover-abort-no-good-slave master <b>shop 10.0.0.2 6379
Thanks!
`

func reportPage(t *testing.T, lang say.Lang) explain.Page { return reportPageOf(t, lang, sentinelLog) }

func reportPageOf(t *testing.T, lang say.Lang, log string) explain.Page {
	var in evidence.Input
	if err := in.Add("s1.log", strings.NewReader(log)); err != nil {
		t.Fatal(err)
	}
	report, err := in.Explain()
	if err != nil {
		t.Fatal(err)
	}
	return explain.Page{Report: report, Lang: lang, Width: 80}
}

func TestText(t *testing.T) {
	for lang, wants := range map[say.Lang][]string{
		say.En: {"[no-replica]", "s1.log:4: -failover-abort-no-good-slave", "redislab sentinel/choice", "10.0.0.1:6379 was replaced by", "at least 1.5 s", "+0.10", "Lines not understood: 1."},
		say.Zh: {"找不到可以提升的从节点", "至少有 1.5 秒", "其中 1 行无法识别"},
	} {
		var out strings.Builder
		if err := reportPage(t, lang).WriteText(&out, golden.PlainTheme()); err != nil {
			t.Fatal(err)
		}
		text := strings.ReplaceAll(out.String(), "\n", map[say.Lang]string{say.En: " "}[lang])
		if strings.Contains(out.String(), "  "+i18n.LaneWritesResumed.In(lang)+"\n") {
			t.Errorf("the picture has a column for clients' writes, which no log shows:\n%s", &out)
		}
		for _, want := range wants {
			if !strings.Contains(text, want) {
				t.Errorf("the text lacks %q:\n%s", want, &out)
			}
		}
	}
}

func TestNoFindingsButANodeIsDown(t *testing.T) {
	var out strings.Builder
	report := &evidence.Report{Verdict: verdict.Passed, Nodes: []*evidence.Node{{Name: "old", IsDown: true}}}
	if err := (explain.Page{Report: report, Lang: say.En, Width: 100}).WriteText(&out, golden.PlainTheme()); err != nil {
		t.Fatal(err)
	}
	if want := "still reported down at the end of the evidence: old"; !strings.Contains(out.String(), want) {
		t.Errorf("the text lacks %q:\n%s", want, &out)
	}
}

func renderReport(t *testing.T, p explain.Page) (text, html string) {
	t.Helper()
	var a, b strings.Builder
	if err := errors.Join(p.WriteText(&a, golden.PlainTheme()), p.WriteHTML(&b)); err != nil {
		t.Fatal(err)
	}
	return a.String(), b.String()
}

func checkMatch(t *testing.T, got, pattern string, want bool) {
	t.Helper()
	if regexp.MustCompile(pattern).MatchString(got) != want {
		t.Errorf("match of %q = %v, want %v, in:\n%s", pattern, !want, want, got)
	}
}

func TestConclusionsComeFirst(t *testing.T) {
	en := func(text string) evidence.Text { return evidence.Text{En: text} }
	long := strings.Repeat("long ", 30) + "end"
	text, html := renderReport(t, explain.Page{Lang: say.En, Width: 80, Report: &evidence.Report{
		Summary: evidence.Summary{Happened: en(long)},
		Findings: []evidence.Finding{
			{Kind: "cause", Fix: en("fix"), Steps: []evidence.Step{{Text: en("act"), Command: long, Erases: en("keys")}}},
			{Kind: "effect", Cause: "cause"},
		},
		Unknowns: []evidence.Finding{{Kind: "minor"}, {Kind: "open", IsOpen: true}},
		Warnings: []evidence.Warning{{Count: 7}},
		Files:    []evidence.File{{Error: en("damaged")}},
	}})
	checkMatch(t, text, `^Writes:.*\nMaster:.*\nHappened: `+long+`\nData:.*\nDo now:.*\nVerdict: +can't tell\n`, true)
	for _, got := range []string{text, html} {
		checkMatch(t, got, `(?s)\[cause.*Symptom: \[effect.*(1\. |<li>)act.*ERASES: keys.*`+long+`.*→ fix.*\[open.*×7.*\[minor.*damaged`, true)
	}
}

func TestUntimedLinesShowNoTime(t *testing.T) {
	text, html := renderReport(t, reportPageOf(t, say.En, regexp.MustCompile(`1:X.*? # `).ReplaceAllString(sentinelLog, "")))
	checkMatch(t, text+html, `\d\d:\d\d:\d\d|\+0\.0|<svg`, false)
}

// The outage takes all the time that isn't the gap.
func TestChartShortensQuietTime(t *testing.T) {
	_, html := renderReport(t, reportPage(t, say.En))
	checkMatch(t, html, `(?s)>8m58s<.*class="outage" y="-7" width="78\d".*<g class="failover"`, true)
}

func TestRenderingIsLinear(t *testing.T) {
	allocations := func(masters int) float64 {
		var log strings.Builder
		for i := range masters {
			fmt.Fprintf(&log, "1:X 03 Mar 2026 10:00:02.500 # +switch-master m%d 10.0.0.1 %[1]d 10.0.0.2 %[1]d\n", 7000+i)
		}
		p := reportPageOf(t, say.En, log.String())
		p.All = true
		return testing.AllocsPerRun(1, func() { renderReport(t, p) })
	}
	small, large := allocations(40), allocations(400)
	if large > 12*small {
		t.Errorf("ten times the nodes take %.1f times the allocations, want at most 12", large/small)
	}
}

func TestLessonsExist(t *testing.T) {
	all := exercises.All()
	for _, id := range evidence.Lessons() {
		if !slices.ContainsFunc(all, func(e kit.Exercise) bool { return e.ID == id }) {
			t.Errorf("a finding names the lesson %s, which doesn't exist", id)
		}
	}
}

func TestHTMLInChromium(t *testing.T) {
	checkInChromium(t, reportPage(t, say.En).WriteHTML, "<h3>[no-replica] The failover of &lt;b&gt;shop")
}

// A twin's master gets a plain name, but the page has the names of nodes and files as the input has them.
func TestWhatIfHTMLInChromium(t *testing.T) {
	testset.NeedPeers(t)
	var in evidence.Input
	err := errors.Join(in.Add("<b>db.conf", strings.NewReader("port 6379\nbind 192.0.2.1\n")),
		in.Add("s.conf", strings.NewReader("sentinel monitor <b>shop 192.0.2.1 6379 1\nsentinel down-after-milliseconds <b>shop 1000\nsentinel failover-timeout <b>shop 2000\n")))
	found, explainErr := in.Explain()
	if err = errors.Join(err, explainErr); err != nil {
		t.Fatal(err)
	}
	tw, err := twin.Build(found, twin.Options{})
	if err != nil {
		t.Fatal(err)
	}
	logging.Disable() // go-redis logs every failed dial
	report, err := tw.WhatIf(t.Context(), func(trial func(backend.Backend)) error {
		inproc.Bubble(t, func(*testing.T) { trial(inproc.Sim()) })
		return nil
	}, "appendonly=yes")
	if err != nil {
		t.Fatal(err)
	}
	checkInChromium(t, explain.WhatIf{Report: report, Lang: say.En}.WriteHTML, "<td>&lt;b&gt;db</td>")
	checkInChromium(t, explain.WhatIf{Report: report, Lang: say.En}.WriteHTML, `class="box node master weak"`)
}

// checkInChromium checks that the browser shows the input's markup as text, and finds nothing to load or run.
func checkInChromium(t *testing.T, write func(io.Writer) error, want string) {
	t.Helper()
	browser := testset.Peer(t, "chromium")
	var out strings.Builder
	if err := write(&out); err != nil {
		t.Fatal(err)
	}
	home := t.TempDir()
	file := filepath.Join(home, "report.html")
	if err := os.WriteFile(file, []byte(out.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithTimeout(t.Context(), 5*time.Minute)
	defer stop()
	cmd := exec.CommandContext(ctx, browser, "--headless", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--user-data-dir="+home,
		"--disable-background-networking", "--no-proxy-server", "--host-resolver-rules=MAP * ~NOTFOUND", "--dump-dom", "file://"+file)
	cmd.Env = append(cmd.Environ(), "HOME="+home, "TMPDIR="+home)
	dom, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(dom), want) || regexp.MustCompile(`<b>|<script|\b(src|href)=`).Match(dom) {
		t.Errorf("the browser built\n%s\nwant %q, and nothing to load or run", dom, want)
	}
}
