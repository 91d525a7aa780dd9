//go:build linux

package shell

import (
	"errors"
	"strings"
)

// options is the command line of the shell.
type options struct {
	command     bool     // -c: the first operand is the script
	stdin       bool     // -s: all operands are parameters
	interactive bool     // -i
	set         []string // the options that the builtin set knows too
	operands    []string
}

func parseOptions(args []string) (o options, err error) {
	for len(args) > 0 && (strings.HasPrefix(args[0], "-") || strings.HasPrefix(args[0], "+")) {
		arg := args[0]
		if args = args[1:]; arg == "--" || arg == "-" {
			break
		}
		if arg == "--login" {
			continue
		}
		if strings.HasPrefix(arg, "--") {
			return o, errors.New("invalid option: " + arg)
		}
		for _, letter := range arg[1:] {
			switch letter {
			case 'c':
				o.command = true
			case 's':
				o.stdin = true
			case 'i':
				o.interactive = true
			case 'l': // there is no profile to read
			case 'o':
				if len(args) == 0 {
					return o, errors.New("-o requires an argument")
				}
				o.set, args = append(o.set, arg[:1]+"o", args[0]), args[1:]
			default:
				o.set = append(o.set, arg[:1]+string(letter))
			}
		}
	}
	if o.operands = args; o.command && len(args) == 0 {
		return o, errors.New("-c requires an argument")
	}
	return o, nil
}
