package expect

import (
	"cmp"
	"context"
	"errors"
	"net"
	"slices"

	"redislab/exercises/kit"
)

// Action is something that the lab does, as in Step.Do.
type Action = func(ctx context.Context, r *kit.Run) error

// Sequence returns an action that runs others in order, and skips those that are nil. It stops at the first error.
func Sequence(actions ...Action) Action {
	return func(ctx context.Context, r *kit.Run) error {
		for _, do := range actions {
			if do == nil {
				continue
			}
			if err := do(ctx, r); err != nil {
				return err
			}
		}
		return nil
	}
}

// Await returns an action that waits until a check holds, at least for SyncWithin. The check must not need its Begin.
func Await(c kit.Check) Action {
	return func(ctx context.Context, r *kit.Run) error {
		return r.Until(ctx, max(c.Within, SyncWithin), c.Name.In(r.Lang), func(ctx context.Context) error {
			_, err := c.Probe(ctx, r)
			return err
		})
	}
}

// Case is a possible answer to a step's question, with the checks that make it right.
type Case struct {
	checks    []kit.Check
	answerKey string
}

// If returns a case for Shown and Answer.
func If(c kit.Check, key string) Case { return Case{[]kit.Check{c}, key} }

// And returns the case with more checks. All of them must hold.
func (c Case) And(also ...kit.Check) Case { return Case{slices.Concat(c.checks, also), c.answerKey} }

// whyUnmet returns why the case is not the right one, or nil if it is.
func (c Case) whyUnmet(ctx context.Context, r *kit.Run) error {
	for _, check := range c.checks {
		if _, err := check.Probe(ctx, r); err != nil {
			return err
		}
	}
	return nil
}

// Shown returns a Step.Answer: the key of the first case whose checks hold. It returns an error if there is none, because then the lab
// has not shown which answer is right.
func Shown(cases ...Case) func(ctx context.Context, r *kit.Run) (key string, err error) {
	return func(ctx context.Context, r *kit.Run) (string, error) {
		key, unmet, err := firstMatchingCase(ctx, r, cases)
		if err == nil && key == "" {
			err = r.Errorf("the lab has shown none of the answers: %w", "实验结果与所有选项都不符：%w", unmet)
		}
		return key, err
	}
}

// Answer is like Shown, but returns the key otherwise if there is no such case. It suits questions whose other choices the cases rule out.
func Answer(otherwise string, cases ...Case) func(ctx context.Context, r *kit.Run) (key string, err error) {
	return func(ctx context.Context, r *kit.Run) (string, error) {
		key, _, err := firstMatchingCase(ctx, r, cases)
		if err == nil && key == "" {
			key = otherwise
		}
		return key, err
	}
}

// firstMatchingCase returns the key of the first case whose checks hold. If there is none, key is "" and unmet says why the first case does not hold.
func firstMatchingCase(ctx context.Context, r *kit.Run, cases []Case) (key string, unmet, err error) {
	for _, c := range cases {
		err := c.whyUnmet(ctx, r)
		if err == nil {
			return c.answerKey, nil, nil
		}
		if busy := net.Error(nil); errors.As(err, &busy) { // the node has not answered, so the check says nothing
			return "", nil, err
		}
		unmet = cmp.Or(unmet, err)
	}
	return "", unmet, nil
}

// AnswerWhen returns a Step.Answer: the key yes if the fact is true, and no otherwise.
func AnswerWhen(yes, no string, fact func(ctx context.Context, r *kit.Run) (bool, error)) func(context.Context, *kit.Run) (string, error) {
	return func(ctx context.Context, r *kit.Run) (string, error) {
		is, err := fact(ctx, r)
		return Either(is, yes, no), err
	}
}

// TypeLines returns an action that types lines where the learner sees them.
func TypeLines(cmds ...kit.Cmd) Action {
	return func(ctx context.Context, r *kit.Run) error {
		_, err := r.Type(ctx, cmds...)
		return err
	}
}
