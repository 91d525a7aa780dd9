package fleet

import (
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/say"
)

// UnknownNameError is an error about a command or node that doesn't exist.
type UnknownNameError struct{ error }

func (e UnknownNameError) Unwrap() error { return e.error }

func (e UnknownNameError) Is(target error) bool { return target == faultlog.ErrUnknownName }

// NoSuchNode returns the error for an unknown name, which lists the lab's nodes.
func (fl *Fleet) NoSuchNode(name string) error {
	return UnknownNameError{say.Errorf("no node %q in this lab, which has %v", "实验环境中没有节点 %q，现有：%v", name, fl.IDs())}
}

// RequireDataNode returns an error if the node is a sentinel.
func (n *Node) RequireDataNode() error {
	if n.spec.Sentinel {
		return say.Errorf("%s is a sentinel and keeps no data: name another node", "%s 是哨兵，不保存数据：请指定其他节点", n.ID())
	}
	return nil
}

// StateError is an error that says which nodes run, or what role they have.
type StateError struct{ error }

func (e StateError) Unwrap() error { return e.error }

// StateErrorf is like say.Errorf for a StateError.
func StateErrorf(en, zh string, args ...any) error { return StateError{say.Errorf(en, zh, args...)} }

// errStillRuns is the error of a command that needs a node that has ended. It doesn't suggest killing the node, which
// can cost data and roles.
func errStillRuns(n *Node) error {
	return StateErrorf("%s is %s, and this works only on a node that has ended",
		"%s %s，而这个操作只能用于已不在运行的节点", n.ID(), n.State())
}

// UnknownName returns err as an [UnknownNameError].
func UnknownName(err error) error { return UnknownNameError{err} }

// AboutState returns err as a [StateError].
func AboutState(err error) error { return StateError{err} }
