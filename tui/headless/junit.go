package headless

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"slices"
	"strings"

	"redislab/exercises/kit"
	"redislab/lab/say"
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
	Failure *junitReason `xml:"failure"`
	Error   *junitReason `xml:"error"`
	Skipped *junitReason `xml:"skipped"`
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
		suite := junitSuite{Name: cmp.Or(l.File, l.ID), Cases: junitCases(l, lang), Output: lessonText(l, lang)}
		suite.Time = fmt.Sprintf("%.3f", l.Seconds)
		for i := range suite.Cases {
			suite.Cases[i].Class = suite.Name
			suite.count(suite.Cases[i])
			report.count(suite.Cases[i])
		}
		report.Suites = append(report.Suites, suite)
	}
	text, err := xml.MarshalIndent(report, "", "  ")
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(w, "%s%s\n", xml.Header, text)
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
	whole := junitCase{Name: "run"}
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
			one := junitCase{Name: prefix + c.Name}
			if !c.OK {
				one.Failure = &junitReason{c.Seen, say.Sprintf(lang, "expected: %s\nsaw: %s", "期望：%s\n看到：%s", c.Awaited, c.Seen)}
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
	case l.checkedNothing(), l.missedScenario():
		whole.Skipped = &junitReason{Message: strings.Join(l.scenarioNotes(lang), "; ")}
	case len(cases) > 0:
		return cases
	}
	return append(cases, whole)
}
