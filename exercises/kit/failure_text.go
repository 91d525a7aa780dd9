package kit

import (
	"errors"
	"fmt"
	"net"

	"redislab/lab/say"
)

// stepError is the failure of a part of a step.
type stepError struct {
	where string
	err   error
}

func (e *stepError) Error() string { return e.where + ": " + e.err.Error() }
func (e *stepError) Unwrap() error { return e.err }

// failStep adds the lesson and the step to an error. part is "", or begins with a colon.
func (r *Runner) failStep(part string, err error) error {
	return &stepError{fmt.Sprintf("%s: step %s%s", r.exercise.ID, r.Step().Name, part), err}
}

// waitError is the failure of Run.Until.
type waitError struct {
	awaited string
	err     error
}

func (e *waitError) Error() string { return e.awaited + ": " + e.err.Error() }
func (e *waitError) Unwrap() error { return e.err }

// FailureText words an error of a Runner for a learner who has the step on the screen. Of a wait, it says what was
// expected and what was seen.
func FailureText(err error) Text {
	if wait, ok := errors.AsType[*waitError](err); ok {
		return say.Textf("expected: %s; got: %s", "期望：%s；实际：%s", wait.awaited, plainError(wait.err))
	}
	if step, ok := errors.AsType[*stepError](err); ok {
		err = plainError(step.err)
	}
	return say.Textf("%s", "%s", err)
}

// plainError replaces Go's account of a connection that could not be made.
func plainError(err error) error {
	var op *net.OpError
	if errors.As(err, &op) && op.Op == "dial" && op.Addr != nil {
		return say.Errorf("no answer from %s", "%s 没有响应", op.Addr)
	}
	return err
}
