package command

import (
	"bytes"
	"fmt"
	"strings"
)

// maxShownBytes is how many bytes of an unknown command's name, and of its arguments, the error shows.
const maxShownBytes = 128

// Error returns the reply to a command that Lookup did not find; spec is what Lookup returned.
func (o Outcome) Error(spec *Spec, argv [][]byte) string {
	switch o {
	case NoCommand:
		return unknownCommandError(argv)
	case NoSubcommand:
		return UnknownSubcommand(argv)
	case BadArity:
		return WrongArity(spec.FullName())
	}
	return ""
}

func unknownCommandError(argv [][]byte) string {
	var name string
	var args strings.Builder
	if len(argv) != 0 {
		name = truncateCString(argv[0], maxShownBytes)
		for _, a := range argv[1:] {
			if args.Len() >= maxShownBytes {
				break
			}
			args.WriteString("'" + truncateCString(a, maxShownBytes-args.Len()) + "' ")
		}
	}
	return fmt.Sprintf(ErrUnknownF, name, args.String())
}

// UnknownSubcommand returns the error reply when argv[1] is not a sub-command of argv[0].
func UnknownSubcommand(argv [][]byte) string {
	return fmt.Sprintf(ErrUnknownSubF, truncateCString(argv[1], maxShownBytes), strings.ToUpper(Shown(argv[0])))
}

// UnknownSubcommandOrArgs returns the error reply of commands that parse argv[1] themselves (DEBUG), and of sub-commands
// with a wrong number of arguments that their arity allows.
func UnknownSubcommandOrArgs(argv [][]byte) string {
	return fmt.Sprintf(ErrSubcommandArgsF, truncateCString(argv[1], maxShownBytes), strings.ToUpper(Shown(argv[0])))
}

// WrongArity returns the error reply for a wrong number of arguments; name is a full name.
func WrongArity(name string) string {
	return fmt.Sprintf(ErrArityF, name)
}

// truncateCString returns at most n bytes of b, up to the first zero byte, as C prints them.
func truncateCString(b []byte, n int) string {
	if len(b) > n {
		b = b[:n]
	}
	return Shown(b)
}

// Shown returns an argument as error replies have it: up to the first zero byte, as C prints it.
func Shown(b []byte) string {
	b, _, _ = bytes.Cut(b, []byte{0})
	return string(b)
}
