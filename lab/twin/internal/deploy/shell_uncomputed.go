package deploy

import (
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// A command outside the subset is harmless if it can only print, and nothing reads its output or exit status.
// Its output is therefore a special placeholder, and its status is the outcome uncomputed. A script may store that
// output, print it and pipe it through filters. Any other use is refused: unlike what a script finds at run time,
// the output is the same at every start, so the model can't assume that things go well.

const (
	printingCommands = "echo printf"
	filterCommands   = "cat tee sed grep egrep awk head tail cut tr sort uniq wc paste base64 column"
	textVerbs        = "s b c" // of printf
)

var (
	uncomputedOutput = regexp.MustCompile(placeholder(`output_uncomputed_(\w+)`))

	// portableVerb matches the verbs that every printf knows.
	portableVerb  = regexp.MustCompile(`%(?:[%b]|-?(?:\*|\d{0,3})(?:\.\d{1,3})?[scdiuoxXefg])`)
	assigningVerb = regexp.MustCompile(`%[^a-zA-Z%]*[hjlLtz]*n`) // bash's %n sets a variable
	plainFraction = regexp.MustCompile(`^-?\d{1,15}\.\d{1,15}$`)

	// printingSed matches scripts without the commands and flags that use files, run programs or loop.
	printingSed = regexp.MustCompile(`^(?:[\d\s,$!~+;{}=dpqnNGgI]|/` + sedPart + `|[sy]/` + sedPart + sedPart + `)+$`)
	awkEffect   = regexp.MustCompile(`(?s)print.*>|[|@]|system|getline|while|(?:^| )-[^Fv ]`)
	sortEffect  = regexp.MustCompile(`(?:^| )-(?:-|\w*o)`)
)

// sedPart matches a regular expression or a replacement, and the slash that ends it.
const sedPart = `(?:[^/\\\n[]|\\.|\[\^?(?:\[:\w+:\]|[^][/^])+\])*/`

// skip follows a command that only prints, without computing what it prints.
func (s shell) skip(name string) (string, outcome) {
	s.lastSkipped = name
	return outputOf("uncomputed_" + name), uncomputed
}

// requireComputed refuses a text that has the output of a skipped command.
func (p *project) requireComputed(text string) {
	if m := uncomputedOutput.FindStringSubmatch(text); m != nil {
		p.refuse("can't tell what `%s` prints with these arguments, and that output is used",
			"无法判断 `%s` 在这些参数下的输出，而该输出会被用到", m[1])
	}
}

// requireStatus refuses the exit status of a skipped command.
func (s shell) requireStatus(status outcome) {
	if status == uncomputed {
		s.refuse("can't tell whether `%s` succeeds with these arguments, and its exit status is used",
			"无法判断 `%s` 在这些参数下是否成功，而其退出状态会被用到", s.lastSkipped)
	}
}

// copying returns a shell for the words of a command or an assignment, which may hold uncomputed output.
func (s shell) copying() shell {
	s.isCopying = true
	return s
}

// useValue is called for each value that a word expands.
func (s shell) useValue(value string) {
	if !s.isCopying {
		s.requireComputed(value)
	}
}

// call follows a simple command. If the command gets uncomputed output, it may only print that output again.
func (s shell) call(argv []string) (string, outcome) {
	if len(argv) == 0 || !s.step() {
		return "", succeeded
	}
	name := program(argv[0])
	inArgs := uncomputedOutput.FindString(strings.Join(argv, " "))
	inInput := ""
	if s.stdin != nil {
		inInput = uncomputedOutput.FindString(*s.stdin)
	}
	if !oneOf(name, printingCommands) {
		s.requireComputed(inArgs)
	}
	if !oneOf(name, printingCommands) && !oneOf(name, filterCommands) {
		s.requireComputed(inInput)
	}
	out, status := s.dispatch(argv)
	if inArgs == "" && inInput == "" {
		return out, status
	}
	if status == unknown {
		status = uncomputed
	}
	return inArgs + inInput, status
}

// skipPrintf follows a printf whose format or arguments are outside the subset.
func (s shell) skipPrintf(args []string) (string, outcome) {
	hasOption := isFlag(args[0])
	if args[0] == "--" && len(args) > 1 {
		args, hasOption = args[1:], false
	}
	format := args[0]
	s.requireComputed(format)
	if strings.HasPrefix(format, "-v") || assigningVerb.MatchString(strings.ReplaceAll(format, "%%", "")) {
		s.unsupported("printf FORMAT")
	}
	out, status := s.skip("printf")
	if !hasOption && isValidPrintf(format, args[1:]) {
		status = succeeded
	}
	return out, status
}

// isValidPrintf reports whether printf succeeds in every shell.
func isValidPrintf(format string, args []string) bool {
	if strings.Contains(portableVerb.ReplaceAllString(format, ""), "%") || strings.Contains(format, `\%`) {
		return false
	}
	var letters []string // of the verb that takes each argument
	for _, verb := range portableVerb.FindAllString(format, -1) {
		if strings.Contains(verb, "*") {
			letters = append(letters, "d")
		}
		if verb != "%%" {
			letters = append(letters, verb[len(verb)-1:])
		}
	}
	takesNumber := func(letter string) bool { return !oneOf(letter, textVerbs) }
	if !slices.ContainsFunc(letters, takesNumber) {
		return true
	}
	if slices.ContainsFunc(args, uncomputedOutput.MatchString) { // it may stand for any number of arguments
		return false
	}
	for i, arg := range args {
		if !fitsVerb(letters[i%len(letters)], arg) {
			return false
		}
	}
	return true
}

func fitsVerb(letter, arg string) bool {
	switch {
	case oneOf(letter, textVerbs):
		return true
	case oneOf(letter, "e f g") && plainFraction.MatchString(arg):
		return true
	case oneOf(letter, "u o x X") && strings.HasPrefix(arg, "-"):
		return false
	}
	return plainNumber.MatchString(arg)
}

// onlyPrints reports whether a command of supportedFlags changes nothing, even with other flags.
func onlyPrints(name string, args []string) bool {
	if name == "sort" {
		return !sortEffect.MatchString(strings.Join(args, " "))
	}
	return oneOf(name, "cat seq basename dirname")
}

// skipWithFlags follows a command that only prints, and has flags outside the subset.
func (s shell) skipWithFlags(name string, args []string) (string, outcome) {
	if oneOf(name, "cat sort") {
		s.takeInput()
	}
	out, status := s.skip(name)
	isDoubtful := func(arg string) bool { return !oneOf(arg, "-n -b -v -e -t -A") && (!s.exists(arg) || s.isFolder(arg)) }
	if name == "cat" && !slices.ContainsFunc(args, isDoubtful) {
		status = succeeded
	}
	return out, status
}

// ignoresStatus reports whether a command has the form "X || true".
func (s shell) ignoresStatus(c *syntax.BinaryCmd) bool {
	call, ok := c.Y.Cmd.(*syntax.CallExpr)
	if !ok || c.Op != syntax.OrStmt || len(call.Args) != 1 {
		return false
	}
	name := call.Args[0].Lit()
	isBare := call.Assigns == nil && c.Y.Redirs == nil && !c.Y.Negated
	return isBare && oneOf(name, "true :") && s.functions[name] == nil
}
