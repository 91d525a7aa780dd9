package config

import (
	"slices"
	"strings"

	"redislab/node/resp"
)

// value holds the value of any directive. Its kind decides which fields are used. Lists are never changed in place, so values may
// be copied freely.
type value struct {
	n    int64 // numbers, yes/no, enums, flag sets; unsigned numbers keep their bits
	s    string
	list []string
}

func (v value) equal(w value) bool {
	return v.n == w.n && v.s == w.s && slices.Equal(v.list, w.list)
}

// valueKind is one type of directive: how it is read, shown by CONFIG GET and written by CONFIG REWRITE.
type valueKind interface {
	// parse reads args; old is the value so far, for kinds that add to it. reason is Redis's error text, "" if args are good.
	parse(old value, args []string) (v value, reason string)
	show(v value) string
	// rewrite returns the lines to write. If there are none, the directive must not be in the file.
	rewrite(name string, v, def value) []rewriteLine
	describe(*Info)
}

// rewriteLine is a line for CONFIG REWRITE. If a file has no line for the directive yet, only a forced one is appended.
type rewriteLine struct {
	text  string
	force bool
}

// equalFold compares a word given by the user with one of ours, which is in lower case. It ignores case.
func equalFold(given, word string) bool { return lowerASCII(cutAtNUL(given)) == word }

// yesNoKind is a switch.
type yesNoKind struct {
	check func(on bool) (reason string)
}

func (k yesNoKind) parse(_ value, args []string) (value, string) {
	on := equalFold(args[0], "yes")
	if !on && !equalFold(args[0], "no") {
		return value{}, "argument must be 'yes' or 'no'"
	}
	if k.check != nil {
		if reason := k.check(on); reason != "" {
			return value{}, reason
		}
	}
	if on {
		return value{n: 1}, ""
	}
	return value{}, ""
}

func (yesNoKind) show(v value) string {
	if v.n != 0 {
		return "yes"
	}
	return "no"
}

func (k yesNoKind) rewrite(name string, v, def value) []rewriteLine {
	return []rewriteLine{{name + " " + k.show(v), v.n != def.n}}
}

func (yesNoKind) describe(i *Info) { i.Kind, i.Values = "yes/no", []string{"yes", "no"} }

// stringKind is a string. If absent is set, "" means no value, and CONFIG REWRITE leaves the directive out; otherwise it writes "".
type stringKind struct {
	emptyIsUnset bool
	binary       bool // may hold NULs; other strings end at the first one
	check        func(s string) (reason string)
}

func (k stringKind) parse(_ value, args []string) (value, string) {
	s := args[0]
	if !k.binary {
		s = cutAtNUL(s)
	}
	if k.check != nil {
		if reason := k.check(s); reason != "" {
			return value{}, reason
		}
	}
	return value{s: s}, ""
}

func (stringKind) show(v value) string { return v.s }

func (k stringKind) rewrite(name string, v, def value) []rewriteLine {
	if k.emptyIsUnset && v.s == "" {
		return nil
	}
	return []rewriteLine{{name + " " + resp.Quote(v.s), v.s != def.s}}
}

func (stringKind) describe(i *Info) { i.Kind = "string" }

// enumChoice is one word of an enum; several words may mean the same, the first is shown.
type enumChoice struct {
	word string
	n    int64
}

// enumKind is one word out of several, or, with many, a set of words that are flags.
type enumKind struct {
	choices   []enumChoice
	isFlagSet bool
	check     func(n int64) (reason string)
}

// enumOf returns an enum of the words in list.
func enumOf(list ...string) enumKind {
	var k enumKind
	for i, w := range list {
		k.choices = append(k.choices, enumChoice{w, int64(i)})
	}
	return k
}

func (k enumKind) parse(_ value, args []string) (value, string) {
	var n int64
	for _, arg := range args {
		at := slices.IndexFunc(k.choices, func(c enumChoice) bool { return equalFold(arg, lowerASCII(c.word)) })
		if at < 0 {
			return value{}, k.errorText()
		}
		n |= k.choices[at].n
	}
	if len(args) == 0 {
		return value{}, k.errorText()
	}
	if k.check != nil {
		if reason := k.check(n); reason != "" {
			return value{}, reason
		}
	}
	return value{n: n}, ""
}

func (k enumKind) errorText() string {
	return "argument(s) must be one of the following: " + strings.Join(k.list(), ", ")
}

func (k enumKind) list() []string {
	list := make([]string, len(k.choices))
	for i, c := range k.choices {
		list[i] = c.word
	}
	return list
}

func (k enumKind) show(v value) string {
	var set []string
	for _, c := range k.choices {
		if c.n == v.n {
			return c.word
		}
		if k.isFlagSet && c.n != 0 && v.n&c.n == c.n {
			set = append(set, c.word)
		}
	}
	return strings.Join(set, " ")
}

func (k enumKind) rewrite(name string, v, def value) []rewriteLine {
	return []rewriteLine{{name + " " + k.show(v), v.n != def.n}}
}

func (k enumKind) describe(i *Info) {
	i.Kind, i.Values = "enum", k.list()
	if k.isFlagSet {
		i.Kind = "flags"
	}
}
