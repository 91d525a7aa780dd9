package node

import (
	"strings"

	"redislab/node/command"
	"redislab/node/version"
)

// lookupError returns the reply to a command that the table can't run.
func (n *Node) lookupError(spec *command.Spec, argv [][]byte, outcome command.Outcome) string {
	text := outcome.Error(spec, argv)
	if len(argv) == 1 && n.version.Behaves(version.Redis88) {
		return strings.TrimSuffix(text, ", with args beginning with: ")
	}
	return text
}

// notInMultiError returns the reply to a command that a transaction can't have.
func (n *Node) notInMultiError(spec *command.Spec) string {
	if n.version.Behaves(version.Valkey91) {
		return strings.Replace(command.ErrNotInMulti, "Command", "Command '"+spec.FullName()+"'", 1)
	}
	return command.ErrNotInMulti
}
