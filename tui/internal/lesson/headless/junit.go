package headless

import (
	"encoding/xml"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"redislab/exercises/kit"
	"redislab/lab/say"
	"redislab/lab/verdict"
	"redislab/node/resp"
)

type junitCounts struct {
	Tests    int    `xml:"tests,attr"`
	Failures int    `xml:"failures,attr"`
	Errors   int    `xml:"errors,attr"`
	Skipped  int    `xml:"skipped,attr"`
	Time     string `xml:"time,attr"`
}

type junitReport struct {
	XMLName xml.Name `xml:"testsuites"`
	Name    string   `xml:"name,attr"`
	junitCounts
	Suites []junitSuite `xml:"testsuite"`
}

type junitSuite struct {
	Name string `xml:"name,attr"`
	junitCounts
	Cases  []junitCase `xml:"testcase"`
	Output string      `xml:"system-out"`
}

type junitCase struct {
	Name    string       `xml:"name,attr"`
	Class   string       `xml:"classname,attr"`
	Time    float64      `xml:"time,attr"` // seconds on the lab's clock
	Failure *junitReason `xml:"failure"`
	Error   *junitReason `xml:"error"`
	Skipped *junitReason `xml:"skipped"`
	Output  string       `xml:"system-out,omitempty"`
}

type junitReason struct {
	Message string `xml:"message,attr"`
	Text    string `xml:",chardata"`
}

// PrintJUnit prints the summary as JUnit XML: a test suite for each lesson or scenario, and a test case for each check. What is not about
// one check, such as a skip or a timeout, is in a test case named "run".
func PrintJUnit(w io.Writer, s Summary, lang kit.Lang) error {
	report := junitReport{Name: "redislab", junitCounts: junitCounts{Time: fmt.Sprintf("%.3f", s.Seconds)}}
	for _, l := range s.Lessons {
		suite := junitSuite{Name: l.name(), Cases: junitCases(l, lang), Output: lessonText(l, lang)}
		suite.Time = fmt.Sprintf("%.3f", l.Seconds)
		for i := range suite.Cases {
			suite.Cases[i].Class, suite.Cases[i].Output = suite.Name, l.background(lang)
			suite.count(suite.Cases[i])
			report.count(suite.Cases[i])
		}
		report.Suites = append(report.Suites, suite)
	}
	if s.interrupted && report.Errors == 0 { // between two lessons
		rest := junitSuite{Name: "redislab", junitCounts: junitCounts{Tests: 1, Errors: 1, Time: "0"}}
		reason := say.Sprintf(lang, "interrupted: not everything was run", "已中断：有些内容没有运行")
		rest.Cases = []junitCase{{Name: "run", Class: rest.Name, Error: &junitReason{reason, reason}}}
		report.count(rest.Cases[0])
		report.Suites = append(report.Suites, rest)
	}
	return report.print(w)
}

// Case is one verdict of a search or a drill. The first line of its text sums it up.
type Case struct {
	Name, Text string
	Verdict    verdict.Verdict
}

// PrintJUnitCases prints one test suite as JUnit XML. A case that is not judged is an error.
func PrintJUnitCases(w io.Writer, name string, cases []Case) error {
	suite := junitSuite{Name: name, junitCounts: junitCounts{Time: "0"}}
	for _, c := range cases {
		one := junitCase{Name: c.Name, Class: name}
		switch first, _, _ := strings.Cut(c.Text, "\n"); c.Verdict {
		case verdict.Failed:
			one.Failure = &junitReason{first, c.Text}
		case verdict.NotJudged:
			one.Error = &junitReason{first, c.Text}
		default:
			one.Output = c.Text
		}
		suite.Cases = append(suite.Cases, one)
		suite.count(one)
	}
	return junitReport{Name: "redislab", junitCounts: suite.junitCounts, Suites: []junitSuite{suite}}.print(w)
}

func (report junitReport) print(w io.Writer) error {
	text, err := xml.MarshalIndent(report, "", "  ")
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(w, "%s%s\n", xml.Header, resp.EscapeControls(string(text))) // XML allows DEL and C1
	return err
}

func (n *junitCounts) count(c junitCase) {
	n.Tests++
	switch {
	case c.Failure != nil:
		n.Failures++
	case c.Error != nil:
		n.Errors++
	case c.Skipped != nil:
		n.Skipped++
	}
}

func junitCases(l LessonResult, lang kit.Lang) (cases []junitCase) {
	whole := junitCase{Name: "run", Time: math.Round(l.Seconds*1000) / 1000}
	if l.Status == "skipped" {
		whole.Skipped = &junitReason{Message: l.Error}
		return []junitCase{whole}
	}
	for _, step := range l.Steps {
		prefix := step.Name + ": "
		if l.File != "" {
			prefix = ""
		}
		for _, c := range step.Checks {
			one := junitCase{Name: prefix + c.Name, Time: float64(c.Millis) / 1000}
			if c.Verdict == verdict.NotJudged {
				c.Seen = say.Sprintf(lang, "not judged: %s", "无法判定：%s", c.Seen)
			}
			if !c.OK {
				one.Failure = &junitReason{c.Seen, say.Sprintf(lang, "expected: %s\nsaw: %s", "期望：%s\n看到：%s", c.Awaited, c.Seen) + l.background(lang)}
			}
			cases = append(cases, one)
		}
		for _, name := range step.unchecked {
			cases = append(cases, junitCase{Name: prefix + name, Skipped: &junitReason{Message: say.Sprintf(lang, "the lesson did not get that far", "课程没有运行到这里")}})
		}
	}
	explained := l.File == "" && !l.Stopped && slices.ContainsFunc(cases, func(c junitCase) bool { return c.Failure != nil }) // a lesson's error repeats its failed check
	switch {
	case l.Error != "" && !explained:
		first, _, _ := strings.Cut(l.Error, "\n")
		whole.Error = &junitReason{first, l.Error}
	case len(l.Doubts) > 0 && l.Status == "failed" && l.Passed == l.Checks:
		whole.Failure = &junitReason{l.Doubts[0], strings.Join(l.Doubts, "\n") + l.background(lang)}
	case len(l.Doubts) > 0, l.missedScenario():
		whole.Skipped = &junitReason{Message: strings.Join(l.scenarioNotes(lang), "; ")}
	case len(cases) > 0:
		return cases
	}
	return append(cases, whole)
}

// background returns what helps to understand the checks: an overload, a scenario's faults and the command's last lines. CI servers show
// only the text of the test case that failed.
func (l LessonResult) background(lang kit.Lang) (text string) {
	if l.Overload != nil {
		text += "\n" + l.Overload.Note
	}
	if len(l.Played) > 0 {
		text += say.Sprintf(lang, "\nplayed:\n  %s", "\n已执行：\n  %s", strings.Join(l.Played, "\n  "))
	}
	if l.Command != nil && len(l.Command.LastLines) > 0 {
		text += say.Sprintf(lang, "\nthe command's last lines:\n  %s", "\n命令最后的输出：\n  %s", strings.Join(l.Command.LastLines, "\n  "))
	}
	return text
}
