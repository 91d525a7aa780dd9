package explore

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/history"
	"redislab/lab/say"
	"redislab/lab/view"
)

// finding is something that happened to the program's commands.
type finding struct {
	code     string // see Story.Code
	cause    say.Text
	details  []say.Text
	entries  []Entry
	advice   []say.Text // about the program
	remedies []Remedy   // about the deployment
}

// isAboutData reports whether a finding follows single commands. Then the program's other activities would only distract.
func (f *finding) isAboutData() bool {
	return slices.Contains([]string{"lost-in-failover", "lost-in-restart", "two-holders", "unanswered-pop", "repeated-write", "stale-read"}, f.code)
}

// commandFilter accepts the commands that a failure is about.
type commandFilter func(*recordedCommand) bool

func anyCommand(*recordedCommand) bool { return true }

type finder func(commandFilter) *finding

// story explains a failed run. It names only what can lead to the run's violation, and only commands that have the violation's IDs or a
// key that the program has printed in failure. If no rule fits, it has just the timeline and the facts.
func (r runRecord) story(failure string) (s Story) {
	faultAt := r.firstFaultAt()
	r.clientErrors = lists.Filter(r.clientErrors, func(e clientError) bool { return e.at >= faultAt })
	s.Timeline = r.eventEntries()
	findings := r.explain(strings.TrimSpace(labReportPattern.ReplaceAllString(failure, "")))
	if len(findings) == 0 || slices.ContainsFunc(findings, func(f *finding) bool { return !f.isAboutData() }) {
		s.Facts = r.activityFacts()
	}
	s.Facts = append(s.Facts, r.rerunFacts()...)
	if errors := r.findOutage(anyCommand); errors != nil { // whatever the cause
		s.Timeline = append(s.Timeline, errors.entries...)
	}
	if len(findings) > 1 {
		s.Causes = []say.Text{say.Textf("The failure's message doesn't show which of these is its cause:", "从失败消息看不出以下哪一项是原因：")}
	}
	for _, f := range findings {
		s.Causes, s.Timeline = append(append(s.Causes, f.cause), f.details...), append(s.Timeline, f.entries...)
		s.Code = cmp.Or(s.Code, f.code)
		s.Advice, s.Remedies = append(s.Advice, f.advice...), append(s.Remedies, f.remedies...)
	}
	seen := map[Entry]bool{}
	s.Timeline = slices.DeleteFunc(s.Timeline, func(e Entry) (again bool) {
		again, seen[e] = seen[e], true
		return again
	})
	s.Timeline = append(r.scenarioEntries(), s.Timeline...) // last, so that no fault is dropped
	slices.SortStableFunc(s.Timeline, func(a, b Entry) int { return cmp.Compare(a.At, b.At) })
	return s
}

// labReportPattern matches what the lab adds to the log of a failed test.
var labReportPattern = regexp.MustCompile(`(?s)\S+\.go:\d+: (the lab's last events|problems in the lab when the test ended):.*`)

func (r runRecord) explain(failure string) []*finding {
	found := r.explainViolation()
	if r.violation.Rule != "" && !r.violation.IsTolerable {
		return found
	}
	// The test has failed by a rule of its own, so everything that has gone wrong is a candidate.
	about, stuck := r.withKeysIn(failure), firstFinding(anyCommand, r.findStuckClient)
	if found == nil {
		for _, find := range []finder{r.findLostInFailover, r.findLostInRestart, r.findRepeatedWrite, r.findUnansweredPop} {
			found = append(found, firstFinding(about, find)...)
		}
		found = append(found, firstFinding(r.sinceFirstFault(about), r.findStaleRead)...)
	}
	if found == nil {
		found = firstFinding(about, r.findDoubleLock)
	}
	isQuoted := slices.ContainsFunc(r.clientErrors, func(e clientError) bool { return containsToken(strings.ToLower(failure), strings.ToLower(e.text)) })
	redirection := r.findQuotedRedirection(failure)
	switch {
	case stuck != nil && isQuoted:
		return stuck
	case stuck != nil:
		return append(stuck, found...)
	case redirection != nil:
		return []*finding{redirection}
	case isQuoted:
		return firstFinding(anyCommand, r.findNoFailover, r.findOutage)
	case r.endsAtAnError() || failure == "" && found == nil:
		return append(firstFinding(anyCommand, r.findNoFailover, r.findOutage), found...)
	}
	return found
}

// endsAtAnError reports whether the program has ended right after a client's error, with no command that worked in between.
func (r runRecord) endsAtAnError() bool {
	if len(r.clientErrors) == 0 {
		return false
	}
	last := r.clientErrors[len(r.clientErrors)-1].at
	isWaiting := func(e timedEvent) bool { return e.Kind == view.EventSettling || e.Kind == view.EventAwaitingRecovery }
	return r.firstEventAfter(last, isWaiting) == nil && !slices.ContainsFunc(r.commands, func(k *recordedCommand) bool { return k.at > last && k.isAnswered })
}

func (r runRecord) explainViolation() []*finding {
	about := r.untilViolation(r.mentioning(r.violation.IDs...))
	switch r.violation.Rule {
	case history.LostWrite:
		return firstFinding(about, r.findLostInFailover, r.findLostInRestart, r.findUnansweredPop)
	case history.TwoHolders:
		return firstFinding(about, r.findDoubleLock)
	case history.StaleRead:
		return r.explainStaleRead(about)
	case history.RanTwice:
		return r.explainRunTwice(r.violation.IDs[0])
	case history.NoRecovery:
		return firstFinding(about, r.findNoFailover, r.findLeftBehind)
	case history.NoAnswer:
		return firstFinding(about, r.findStuckClient, r.findNoFailover, r.findOutage)
	case history.Hang:
		return firstFinding(about, r.findStuckClient, r.findNoFailover)
	}
	return nil
}

// explainStaleRead explains why a read went back in time. A run may have both late replicas and lost writes, so the
// last read and the last write come first. The others matter only if clients work concurrently.
func (r runRecord) explainStaleRead(about commandFilter) []*finding {
	var lastRead, lastWrite *recordedCommand
	for _, k := range r.commands {
		switch {
		case !k.isAnswered || !about(k):
		case k.isWrite:
			lastWrite = k
		default:
			lastRead = k
		}
	}
	isLast := func(k *recordedCommand) bool { return k == lastRead || k == lastWrite }
	finders := []finder{r.findStaleRead, r.findLostInFailover, r.findLostInRestart}
	found := firstFinding(isLast, finders...)
	if found == nil {
		found = firstFinding(about, finders...)
	}
	return found
}

// explainRunTwice explains why something has taken effect twice: it was sent twice, its lock had two holders, or Redis forgot that it was done.
func (r runRecord) explainRunTwice(id string) []*finding {
	about := r.mentioning(id)
	if !slices.ContainsFunc(r.commands, func(k *recordedCommand) bool { return !about(k) }) { // Redis has never seen the ID, or nothing else
		found := firstFinding(r.untilViolation(anyCommand), r.findDoubleLock)
		if found != nil {
			return found
		}
	}
	found := firstFinding(r.untilViolation(about), r.findRepeatedWrite, r.findDoubleLock)
	if found != nil {
		return found
	}
	found = firstFinding(r.untilViolation(r.withOwnKeys(about)), r.findLostInFailover, r.findLostInRestart)
	if found == nil {
		return firstFinding(about, r.findOutageBeforeRerun)
	}
	for _, f := range found {
		f.advice = []say.Text{say.Textf("Redis can forget that a job was taken or finished, and then hands it out again. Record the job's ID where it takes effect, and skip IDs that are there.",
			"Redis 可能忘记任务已被领取或已完成，于是再次分发它。请在任务生效的地方记录它的 ID，并跳过已有的 ID。")}
	}
	return found
}

func firstFinding(about commandFilter, finders ...finder) []*finding {
	for _, find := range finders {
		if f := find(about); f != nil {
			return []*finding{f}
		}
	}
	return nil
}

// untilViolation narrows a filter to the commands that can have caused the violation. A program often goes on after it.
func (r runRecord) untilViolation(about commandFilter) commandFilter {
	end := r.violation.at.Sub(r.origin)
	return func(k *recordedCommand) bool { return k.at <= end && about(k) }
}

// sinceFirstFault narrows a filter to the commands that a fault can have affected.
func (r runRecord) sinceFirstFault(about commandFilter) commandFilter {
	start := r.firstFaultAt()
	return func(k *recordedCommand) bool { return k.at >= start && about(k) }
}

// mentioning returns a filter for the commands that have one of the IDs in their key or, if no key has one, in another argument. If no
// command has one, the program keeps its IDs from Redis, and the filter accepts all.
func (r runRecord) mentioning(ids ...string) commandFilter {
	has := func(word string) bool {
		return slices.ContainsFunc(ids, func(id string) bool { return containsToken(word, id) })
	}
	return r.firstFilterInUse(
		func(k *recordedCommand) bool { return has(k.key) },
		func(k *recordedCommand) bool { return slices.ContainsFunc(k.words[1:], has) },
		func(k *recordedCommand) bool { return slices.Contains(ids, k.key+" "+k.words[len(k.words)-1]) }, // acked KEY VALUE
	)
}

// withOwnKeys widens a filter for one ID to all commands on the keys that store only that ID, such as a job's hash under a random name.
// A key is shared if the command that stored the ID also stores something else there.
func (r runRecord) withOwnKeys(about commandFilter) commandFilter {
	isOwn := map[string]bool{}
	for _, k := range r.commands {
		if _, isKnown := isOwn[k.key]; !isKnown && k.isWrite && about(k) {
			isOwn[k.key] = !slices.ContainsFunc(r.commands, func(o *recordedCommand) bool {
				return o.key == k.key && len(o.words) == len(k.words) && o.words[0] == k.words[0] && !about(o)
			})
		}
	}
	return func(k *recordedCommand) bool { return about(k) || isOwn[k.key] }
}

// withKeysIn returns a filter for the commands whose key a text names, or for all if it names none.
func (r runRecord) withKeysIn(text string) commandFilter {
	return r.firstFilterInUse(func(k *recordedCommand) bool { return strings.ContainsAny(k.key, ":-_") && containsToken(text, k.key) })
}

func (r runRecord) firstFilterInUse(filters ...commandFilter) commandFilter {
	for _, accepts := range filters {
		if slices.ContainsFunc(r.commands, accepts) {
			return accepts
		}
	}
	return anyCommand
}

// containsToken reports whether token occurs in text with no letter or digit right next to it.
func containsToken(text, token string) bool {
	isWordByte := func(i int) bool {
		return i >= 0 && i < len(text) && ('0' <= text[i] && text[i] <= '9' || 'a' <= text[i]|0x20 && text[i]|0x20 <= 'z')
	}
	for from := 0; token != ""; from++ {
		i := strings.Index(text[from:], token)
		if i < 0 {
			break
		}
		if from += i; !isWordByte(from-1) && !isWordByte(from+len(token)) {
			return true
		}
	}
	return false
}
