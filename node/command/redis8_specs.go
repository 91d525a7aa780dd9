package command

import (
	"slices"
	"strings"

	"redislab/node/version"
)

// No server that has the following commands and options was at hand, so their facts are written by hand, from the documentation.

// redis8Specs returns the rows of such commands.
func redis8Specs() []Spec {
	return slices.Concat(redis8HashSpecs(), redis8StringSpecs(), redis8StreamSpecs())
}

// addedOption is an addition to the documented arguments of an older command.
type addedOption struct {
	command string
	since   version.Version
	add     func(*Spec) // gets a copy of the row, whose slices are still shared
}

// redis8Options returns such options.
func redis8Options() []addedOption {
	return slices.Concat(documentedStringOptions(), documentedStreamOptions())
}

// withOneKey completes the row of a command whose only key is its first argument.
func withOneKey(flags KeyFlags, s Spec) Spec {
	s.FirstKey, s.LastKey, s.Step = 1, 1, 1
	s.KeySpecs = []KeySpec{{Flags: flags, Begin: Begin{Kind: AtIndex, Index: 1}, Find: Find{Kind: Range, KeyStep: 1}}}
	return s
}

// tokenArgs returns arguments that are just a word each.
func tokenArgs(since string, words ...string) (args []Arg) {
	for _, word := range words {
		args = append(args, Arg{Name: strings.ToLower(word), Type: PureToken, Token: word, Since: since})
	}
	return args
}

func (s *Spec) argIndex(name string) int {
	return slices.IndexFunc(s.Args, func(a Arg) bool { return a.Name == name })
}

// extendArg appends to the parts or choices of an argument. It copies what it changes, because other versions share the slices.
func (s *Spec) extendArg(name string, more ...Arg) {
	s.Args = slices.Clone(s.Args)
	arg := &s.Args[s.argIndex(name)]
	arg.Args = slices.Concat(arg.Args, more)
}

// insertArg adds an argument after another one, in a copy of the list.
func (s *Spec) insertArg(after string, arg Arg) {
	s.Args = slices.Insert(slices.Clone(s.Args), s.argIndex(after)+1, arg)
}
