package kit

import (
	"slices"
	"strings"

	"redislab/lab/say"
	"redislab/node/redis/version"
)

// AllowedAnswers lists the choices that agree with a question's explanation. Write them from that explanation, and
// never from a run.
type AllowedAnswers []allowedAnswer

// allowedAnswer is a choice that is right on the servers that have one change, and lack another.
type allowedAnswer struct {
	key           string
	since, before version.Version // version.All for no such change
}

// Allow returns choices that are allowed on every server.
func Allow(keys ...string) AllowedAnswers { return AllowedAnswers{}.Since(version.All, keys...) }

// Since allows other choices in place of the latest ones, on servers that have a change.
func (a AllowedAnswers) Since(change version.Version, keys ...string) AllowedAnswers {
	a = slices.Clone(a)
	for i := range a {
		if a[i].before == version.All {
			a[i].before = change
		}
	}
	for _, key := range keys {
		a = append(a, allowedAnswer{key: key, since: change})
	}
	return a
}

// On returns the keys of the choices that are allowed on a server.
func (a AllowedAnswers) On(v version.Version) (keys []string) {
	for _, answer := range a {
		hasBegun := answer.since == version.All || v.Behaves(answer.since)
		hasEnded := answer.before != version.All && v.Behaves(answer.before)
		if hasBegun && !hasEnded {
			keys = append(keys, answer.key)
		}
	}
	return keys
}

func validateAllowed(s Step, report func(string, ...any)) {
	for _, answer := range s.Allowed {
		if !slices.Contains(s.Question.Keys(), answer.key) {
			report("step %s allows the answer %q, which is not one of its choices", s.Name, answer.key)
		}
	}
}

// contradiction returns a failed result if the run has given an answer that the step doesn't allow.
func (r *Runner) contradiction(o *Outcome) (res Result, found bool) {
	run, step := r.currentRun(), r.Step()
	if o == nil || len(step.Allowed) == 0 {
		return res, false
	}
	keys := step.Allowed.On(run.Version())
	if slices.Contains(keys, o.Key) {
		return res, false
	}
	var choices []string
	for _, key := range keys {
		choices = append(choices, step.Question.Choices[step.Question.Index(key)].In(r.lang))
	}
	name := say.Textf("the answer is: %s", "答案是：%s", strings.Join(choices, " / "))
	claim := run.Expand(name.In(r.lang))
	return Result{Step: step.Name, Check: claim, Awaited: claim, Seen: o.Choice}, true
}
