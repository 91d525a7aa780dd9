package workspace

import (
	"errors"
	"os/exec"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/say"
)

// Outcome says how an attempt has ended.
type Outcome int

// The outcomes. Only Passed counts.
const (
	Failed Outcome = iota
	DoesNotCompile
	Hangs
	Skipped
	NotJudged    // a sweep can't judge this code
	MachineFault // the test program couldn't do its work
	Passed
)

// Attempt is one run of an exercise's test.
type Attempt struct {
	Outcome   Outcome
	Output    []string // why it didn't pass, or what its pass covers
	Prints    []string // of the case that failed, or of the first run after a pass
	IsUnswept bool     // it has passed on a backend that can't sweep

	replays []string // values for -test.run; the first that starts a lab is the run to play
}

// Verdict returns the outcome in words.
func (a Attempt) Verdict() say.Text {
	switch a.Outcome {
	case DoesNotCompile:
		return say.Textf("doesn't compile", "无法编译")
	case Hangs:
		return say.Textf("failed: the test doesn't end", "未通过：测试没有结束")
	case Skipped:
		return say.Textf("not judged: the test didn't run", "无法判定：测试没有运行")
	case NotJudged:
		return say.Textf("not judged", "无法判定")
	case MachineFault:
		return say.Textf("not judged: the test couldn't run", "无法判定：测试无法运行")
	case Passed:
		if a.IsUnswept {
			return say.Textf("passed, but not swept", "通过，但没有逐条命令注入故障")
		}
		return say.Textf("passed", "通过")
	}
	return say.Textf("failed", "未通过")
}

// erasesPass reports whether the attempt shows a mistake in the exercise's own code. A compile error may be in
// another file, and in real time a busy machine can fail a test.
func (a Attempt) erasesPass() bool {
	return (a.Outcome == Failed || a.Outcome == Hangs) && !usesRealRedis()
}

// judge returns the result of a test program that has run in dir, and has ended with err.
func judge(t *transcript, err error, dir string) Attempt {
	crash, writesTest := t.close(), strings.HasSuffix(t.ownFile, "_test.go")
	if err == nil && t.hasPassed {
		isUnswept := slices.ContainsFunc(t.notes, func(note string) bool { return strings.HasPrefix(note, notSweptPrefix) })
		if writesTest && !isUnswept {
			t.notes = nil // the judge's flawed services also "survive" their sweeps
		}
		return Attempt{
			Outcome: Passed, IsUnswept: isUnswept, replays: replays(t),
			Output: forDisplay(slices.Compact(t.notes), dir), Prints: forDisplay(t.firstPrints, dir),
		}
	}
	messages, prints := t.failure(dir)
	messages = append(messages, crashSummary(crash, dir, t.ownFile)...)
	if len(messages) == 0 && err != nil {
		messages = []string{err.Error()}
	}
	if !t.hasEnded && strings.Contains(t.failed, "/") {
		messages = append(messages, "in the case "+t.failed)
	}
	if !writesTest {
		messages = withEnvAdvice(messages)
	}
	a := Attempt{Output: forDisplay(messages, dir), Prints: forDisplay(prints, dir), replays: replays(t)}
	switch {
	case err == nil:
		a.Outcome = Skipped
	case !t.hasStarted || wasKilled(err) || slices.ContainsFunc(messages, machineFaultPattern.MatchString):
		a.Outcome = MachineFault
	case slices.ContainsFunc(messages, notJudgedPattern.MatchString):
		a.Outcome = NotJudged
	case errors.Is(err, errStalled):
		a.Outcome = Hangs
	case strings.HasPrefix(crash, "panic: test timed out"): // each case has ended, but the machine is too slow
		a.Outcome = MachineFault
	}
	return a
}

// wasKilled reports whether a signal has ended a program, as when the system runs out of memory.
func wasKilled(err error) bool {
	var exit *exec.ExitError
	return errors.As(err, &exit) && !exit.Exited()
}

// maxReplayCases is how many sub-tests are tried for a recording. A search that passes leaves none.
const maxReplayCases = 2

// replays selects the case that failed. Without one, it selects the test without its sub-tests, and then its first
// cases. Recording is too slow for a whole sweep.
func replays(t *transcript) []string {
	if strings.Contains(t.failed, "/") {
		return []string{only(t.failed + "/"), only(t.failed)}
	}
	patterns := []string{only(t.root + "/")}
	for _, test := range t.firstCases[:min(len(t.firstCases), maxReplayCases)] {
		patterns = append(patterns, only(test))
	}
	return patterns
}

// only returns the value for -test.run that selects one test.
func only(test string) string {
	return "^" + strings.ReplaceAll(regexp.QuoteMeta(test), "/", "$/^") + "$"
}
