package deploy

import (
	"cmp"
	"errors"
	"io"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"

	"redislab/lab/base/textfile"
)

// variable is a shell's variable. An array's value has each item after itemMark.
type variable struct {
	value             string
	isSet, isExported bool
}

type variables map[string]variable

const (
	itemMark = "\x00"

	// imageVariables have values that the files don't show.
	imageVariables = "PATH HOME REDIS_VERSION VALKEY_VERSION PPID OLDPWD OPTIND $ ! -"

	// bashVariables are like imageVariables, but dash lacks them.
	bashVariables = "RANDOM SECONDS UID EUID BASH BASH_SOURCE BASH_VERSION BASH_REMATCH BASHPID FUNCNAME OSTYPE " +
		"PIPESTATUS SHELL SHLVL _"
)

var (
	commandOutput = regexp.MustCompile(`unset-output_(\w*)-variable`)
	notWord       = regexp.MustCompile(`\W`)
)

// outputOf returns the placeholder for what a command prints, if the files don't show that.
func outputOf(command string) string {
	return placeholder("output_" + notWord.ReplaceAllString(command, "_"))
}

func isUnknown(text string) bool { return unsetVariable.MatchString(text) }

func (s shell) lookUp(name string) variable {
	if value, ok := s.env[name]; ok {
		return variable{value, true, true}
	}
	return s.vars[name]
}

func (s shell) put(name string, v variable) {
	delete(s.env, name)
	delete(s.vars, name)
	if v.isExported && v.isSet {
		s.requireComputed(v.value) // an image's own scripts may read it
		s.env[name] = v.value
	} else if v != (variable{}) {
		s.vars[name] = v
	}
}

func (s shell) setVariable(name, value string) {
	if name == "IFS" && strings.Trim(value, " \t\n") != "" { // the library drops empty fields
		s.unsupported("IFS=")
	}
	if slices.Contains(s.readOnly, name) {
		s.unsupported("readonly")
	}
	s.put(name, variable{value, true, s.lookUp(name).isExported || s.exportsAll})
}

func (s shell) snapshot() variables {
	all := maps.Clone(s.vars)
	for name := range s.env {
		all[name] = s.lookUp(name)
	}
	return all
}

func (s shell) restore(all variables) {
	clear(s.vars)
	clear(s.env)
	for name, v := range all {
		s.put(name, v)
	}
}

// merge makes the variables unknown that have another value after another way. A loop is taken to repeat a look-up until it works.
func (s shell) merge(other variables) {
	names := s.snapshot()
	maps.Copy(names, other)
	for name := range names {
		a, b := s.lookUp(name).value, other[name].value
		switch {
		case a == b, isUnknown(a):
		case s.isInLoop && (a == "" || b == "") && lookedUpIP.MatchString(a+b):
			s.setVariable(name, a+b)
		default:
			s.setVariable(name, outputOf("if"))
		}
	}
}

// isCounted reports whether the first n arguments are known to be n words. A placeholder may stand for any number.
func (s shell) isCounted(n int) bool {
	first := strings.Join(s.args[:min(n, len(s.args))], " ")
	s.requireComputed(first)
	return s.spend(len(first)) && !commandOutput.MatchString(first)
}

// Get, Set and Each implement expand.WriteEnviron. Every user has a home, so that ~NAME isn't looked up on this machine.
func (s shell) Get(name string) expand.Variable {
	v := s.lookUp(name)
	switch n := number(name); {
	case name == "@" || name == "*":
		all := strings.Join(s.args, " ")
		s.spend(len(all))
		s.useValue(all)
		return expand.Variable{Set: true, Kind: expand.Indexed, List: append([]string{}, s.args...)}
	case name == "#" && !s.isCounted(len(s.args)), n > 1 && !s.isCounted(n-1):
		v = variable{value: outputOf("set"), isSet: true}
	case name == "#":
		v = variable{value: strconv.Itoa(len(s.args)), isSet: true}
	case name == "?" && s.status == failed && s.hasExitCode:
		v = variable{value: outputOf("exit"), isSet: true}
	case name == "?":
		s.requireStatus(s.status)
		v = variable{value: s.status.code(), isSet: true}
	case n == 0:
		v = variable{value: s.zero, isSet: true}
	case n > 0 && n <= len(s.args):
		v = variable{value: s.args[n-1], isSet: true}
	case name == "PWD":
		v = variable{value: s.workdir, isSet: true}
	case strings.HasPrefix(name, "HOME "):
		v = variable{value: "~" + name[len("HOME "):], isSet: true}
	case !v.isSet && oneOf(name, imageVariables), !v.isSet && s.dialect != dash && oneOf(name, bashVariables):
		v = variable{value: outputOf(name), isSet: true}
	case !v.isSet && name == "IFS":
		v = variable{value: " \t\n", isSet: true}
	case !v.isSet:
		s.lastUnset = name
	}
	if !s.spend(len(v.value)) || !v.isSet {
		return expand.Variable{}
	}
	if mark := unsetVariable.FindString(v.value); mark != "" {
		s.useValue(v.value)
		s.lastUnknown = mark
	}
	if items, isArray := strings.CutPrefix(v.value, itemMark); isArray {
		return expand.Variable{Set: true, Kind: expand.Indexed, List: strings.Split(items, itemMark)}
	}
	return expand.Variable{Set: true, Kind: expand.String, Str: v.value}
}

func (s shell) Set(name string, v expand.Variable) error {
	s.setVariable(name, v.String())
	return nil
}

func (shell) Each(func(string, expand.Variable) bool) {}

func (s shell) config() *expand.Config {
	return &expand.Config{Env: s, NoUnset: s.failsOnUnset,
		ReadDir2: func(string) ([]fs.DirEntry, error) {
			s.hasGlobbed = true
			return nil, nil
		},
		CmdSubst: func(w io.Writer, sub *syntax.CmdSubst) error {
			out, status := s.subshell(func(s shell) (string, outcome) {
				s.exitOnError = s.exitOnError && s.dialect != bash
				s.isCondition, s.isCopying = false, false
				return s.list(sub.Stmts)
			})
			s.substituted = status
			if s.dialect == bash {
				s.status = status
			}
			if isUnknown(out) {
				s.useValue(out)
				s.lastUnknown = unsetVariable.FindString(out)
			}
			_, err := io.WriteString(w, out)
			return err
		}}
}

// checked returns the result of an expansion, and refuses one that failed.
func (s shell) checked(text string, err error) string {
	if unset, ok := err.(expand.UnsetParameterError); ok {
		s.refuseUnset(unset.Node.Param.Value)
	}
	if len(text) > textfile.MaxSize {
		s.refuse("its shell command yields a text beyond the limit of %d MB", "其 shell 命令产生的文本超过了 %d MB 的上限", textfile.MaxSize>>20)
		return ""
	}
	if err != nil && strings.Contains(err.Error(), "would exceed") { // the library's own limits are higher, and its errors have no types
		s.refuseFor(errExpanded)
	}
	if err != nil {
		s.refuse("can't tell what its shell command does: it is invalid or too complex; check quotes and line breaks",
			"无法判断其 shell 命令的效果：它无效或过于复杂，请检查引号和换行")
		return ""
	}
	return text
}

func (s shell) refuseUnset(name string) {
	s.refuse("its command uses $%s, which the container doesn't have", "其命令用到 $%s，而容器中没有该变量", name)
}

// computes reports whether a word calculates with a value or takes it apart, which would destroy a placeholder.
func computes(word *syntax.Word) (does bool) {
	syntax.Walk(word, func(n syntax.Node) bool {
		switch n := n.(type) {
		case *syntax.ArithmExp:
			does = true
		case *syntax.ParamExp:
			isDefault := n.Exp != nil && n.Exp.Op >= syntax.DefaultUnset && n.Exp.Op <= syntax.AssignUnsetOrNull
			does = does || n.Length || n.Slice != nil || n.Repl != nil || n.Exp != nil && !isDefault
		}
		return !does
	})
	return does
}

// requireArithmetic applies requireNumbers to a word, but not to the commands in it.
func (s shell) requireArithmetic(word *syntax.Word) {
	syntax.Walk(word, func(n syntax.Node) bool {
		if arithmetic, ok := n.(*syntax.ArithmExp); ok {
			s.requireNumbers(arithmetic.X)
		}
		_, isCommand := n.(*syntax.CmdSubst)
		return !isCommand
	})
}

// expand returns the text of a word, as one of the library's functions expands it.
func (s shell) expand(how func(*expand.Config, *syntax.Word) (string, error), word *syntax.Word) string {
	if word == nil {
		return ""
	}
	s.requireArithmetic(word)
	s.lastUnknown = ""
	s.isCopying = s.isCopying && !computes(word)
	text, err := how(s.config(), word)
	if s.lastUnknown != "" && computes(word) {
		return s.lastUnknown
	}
	return s.expanded(s.checked(text, err))
}

func (s shell) fields(words ...*syntax.Word) (fields []string) {
	s.lastUnset = ""
	isCopying := s.isCopying
	for _, word := range words {
		s.isCopying = isCopying && !computes(word)
		s.requireArithmetic(word)
		s.lastUnknown, s.hasGlobbed = "", false
		start := len(fields)
		for field, err := range expand.FieldsSeq(s.config(), word) {
			if err != nil && s.lastUnknown != "" {
				break
			}
			if s.checked("", err); err != nil || !s.spend(len(field)) {
				return nil
			}
			fields = append(fields, field)
		}
		if s.lastUnknown != "" && (computes(word) || len(fields) == start) {
			fields = append(fields[:start], s.lastUnknown)
		}
		if s.hasGlobbed && !oneOf(words[0].Lit(), "rm chown chmod chgrp") { // these take the pattern itself
			fields = append(fields[:start], outputOf("glob"))
		}
	}
	return fields
}

func (s shell) arithmetic(expr syntax.ArithmExpr) outcome {
	if expr == nil {
		return succeeded
	}
	s.requireNumbers(expr)
	before := s.snapshot()
	s.lastUnknown = ""
	n, err := expand.Arithm(s.config(), expr)
	if s.lastUnknown != "" {
		s.merge(before)
		return unknown
	}
	s.checked("", err)
	return certainly(n != 0)
}

func (s shell) assign(assigns []*syntax.Assign) {
	for _, a := range assigns {
		if a.Naked {
			continue
		}
		name, value := a.Name.Value, s.copying().expand(expand.Literal, a.Value)
		if s.Refusal == nil && s.scriptFile == "" &&
			strings.Contains(s.reread(strings.Join(slices.Concat(s.entrypoint, s.command), " ")), placeholder(name)) {
			s.refuse("Compose replaces $%s before the shell sets it; write $$ instead of $",
				"Compose 会在 shell 赋值之前替换 $%s，请把 $ 写成 $$", name)
		}
		if a.Array != nil {
			value = s.array(a.Array)
		}
		if a.Append {
			value = s.expanded(s.lookUp(name).value + value)
		}
		if a.Index != nil {
			value = s.withItem(s.lookUp(name).value, a.Index, value)
		}
		s.setVariable(name, value)
	}
}

// withItem returns the value of an array in which one item is replaced, or added at the end.
func (s shell) withItem(array string, index syntax.ArithmExpr, item string) string {
	items := strings.Split(array, itemMark)[1:]
	s.lastUnknown = ""
	i, err := expand.Arithm(s.config(), index)
	if err != nil || s.lastUnknown != "" || i < 0 || i > len(items) || isUnknown(array) {
		return outputOf("array")
	}
	items = slices.Replace(items, i, min(i+1, len(items)), item)
	return s.expanded(itemMark + strings.Join(items, itemMark))
}

func (s shell) array(a *syntax.ArrayExpr) (value string) {
	for _, element := range a.Elems {
		if element.Index != nil || element.Value == nil {
			s.checked("", errors.ErrUnsupported)
			return ""
		}
		for _, item := range s.fields(element.Value) {
			value += itemMark + item
		}
	}
	return value
}

// declare follows export, local, readonly and declare.
func (s shell) declare(c *syntax.DeclClause) {
	isLocal := oneOf(c.Variant.Value, "local declare")
	if c.Variant.Value == "local" && !s.mayReturn {
		s.unsupported("local")
	}
	for _, a := range c.Args {
		if a.Name == nil { // a flag, or assignments that a command prints
			for _, word := range s.fields(a.Value) {
				if name, value, ok := strings.Cut(word, "="); ok && c.Variant.Value == "export" {
					s.put(name, variable{value, true, true})
				} else if !oneOf(word, "-a -r") || s.dialect != bash {
					s.unsupported(c.Variant.Value)
				}
			}
			continue
		}
		name := a.Name.Value
		if _, isHidden := s.shadowed[name]; isLocal && s.shadowed != nil && !isHidden {
			if s.shadowed[name] = s.lookUp(name); a.Naked && s.dialect != dash {
				s.put(name, variable{})
			}
		}
		s.assign([]*syntax.Assign{a})
		if v := s.lookUp(name); c.Variant.Value == "export" {
			s.put(name, variable{v.value, v.isSet, true})
		}
		if c.Variant.Value == "readonly" || c.Args[0].Name == nil && c.Args[0].Value.Lit() == "-r" && !s.mayReturn {
			s.readOnly = append(slices.Clip(s.readOnly), name)
		}
	}
}

// readLine follows the command read.
func (s shell) readLine(args []string) outcome {
	names, flags := operands(args), flagLetters(args)
	if len(names) == 0 || s.stdin == nil {
		s.unsupported("read")
		return unknown
	}
	line, rest, isWhole := strings.Cut(*s.stdin, "\n")
	*s.stdin = rest
	if strings.Contains(line, `\`) && !strings.Contains(flags, "r") {
		s.unsupported(`read \`)
	}
	values := append(expand.ReadFields(s.config(), line, len(names), true), make([]string, len(names))...)
	if strings.Contains(flags, "a") {
		s.requireDialect(bash, "read -a")
		items := expand.ReadFields(s.config(), line, -1, true)
		names, values = names[:1], []string{itemMark + strings.Join(items, itemMark)}
	}
	for i, name := range names {
		s.setVariable(name, cmp.Or(unsetVariable.FindString(line), values[i]))
	}
	if commandOutput.MatchString(line) { // it may stand for any number of lines
		if s.exitOnError && !s.isCondition {
			s.requireSet(line)
		}
		*s.stdin = line
		return unknown
	}
	return certainly(isWhole)
}
