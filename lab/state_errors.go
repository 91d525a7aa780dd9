package lab

import (
	"context"
	"errors"

	"redislab/lab/say"
)

// stateError is an error that says which nodes run, or what role they have.
type stateError struct{ error }

func (e stateError) Unwrap() error { return e.error }

// stateErrorf is like say.Errorf for a stateError.
func stateErrorf(en, zh string, args ...any) error { return stateError{say.Errorf(en, zh, args...)} }

// errStillRuns is the error of a command that needs a node that has ended. It doesn't suggest killing the node, which
// can cost data and roles.
func errStillRuns(n *Node) error {
	return stateErrorf("%s is %s, and this works only on a node that has ended",
		"%s %s，而这个操作只能用于已不在运行的节点", n.ID(), n.State())
}

// withoutHiddenState replaces an error that tells what the terminal of ctx must not show.
func withoutHiddenState(ctx context.Context, err error) error {
	t, _ := ctx.Value(terminalKey{}).(Terminal)
	if !t.HidesState || !errors.As(err, new(stateError)) {
		return err
	}
	return say.Errorf("that isn't possible now, and the reason would give the task away. "+
		"Ask the nodes with PING or ROLE",
		"现在无法执行，说出原因会泄露任务的答案。请用 PING 或 ROLE 等命令询问节点")
}
