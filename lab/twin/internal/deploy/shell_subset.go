package deploy

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"redislab/lab/say"
)

// This file states the subset of the shell that the model supports, as lists of what is allowed:
//
//   - dialectFor has the syntax, and supportedFlags and the patterns below have the arguments of commands.
//   - The commands are those that shell.dispatch finds. It refuses any other by name.
//   - A command or pipeline that writes a file must not use it otherwise, and its folder must be known to exist.
//
// Anything else is refused by name, or yields a placeholder that is refused once Redis would get it.
// shell_uncomputed.go has the exception for commands whose output nothing reads.
// TestShellAgreesWithRealOnes compares the subset with dash, bash and GNU sed. Extend its scripts with the subset.

// dialect is a kind of shell. Within the subset, each has all syntax of those before it.
type dialect int

const (
	dash dialect = iota // sh on Debian
	ash                 // sh on Alpine
	bash
	noShell // for syntax outside the subset
)

func (d dialect) String() string { return [...]string{"dash", "ash", "bash", ""}[d] }

// leastDialect returns the first dialect whose list has an operator. The lists are those of dash, ash and bash.
func leastDialect(operator string, lists ...string) dialect {
	for d, list := range lists {
		if oneOf(operator, list) {
			return dialect(d)
		}
	}
	return noShell
}

// dialectFor returns the first dialect in which the model supports a node, and what a refusal calls the node.
func dialectFor(node syntax.Node) (dialect, string) {
	switch n := node.(type) {
	case *syntax.File, *syntax.Word, *syntax.Lit, *syntax.Block, *syntax.Subshell, *syntax.IfClause, *syntax.WhileClause,
		*syntax.CaseClause, *syntax.ParenArithm, *syntax.ParenTest, *syntax.UnaryTest, *syntax.BinaryTest:
		return dash, ""
	case *syntax.Stmt:
		return onlyIf(n.Cmd == nil && n.Redirs[0].Op == syntax.RdrIn, noShell), "$(< FILE)"
	case *syntax.CallExpr:
		return onlyIf(slices.ContainsFunc(n.Args, hasBraces), bash), "{a,b}"
	case *syntax.WordIter:
		return onlyIf(slices.ContainsFunc(n.Items, hasBraces), bash), "{a,b}"
	case *syntax.ForClause:
		return onlyIf(n.Select || n.Braces, noShell), "select"
	case *syntax.CaseItem:
		return leastDialect(n.Op.String(), ";;"), n.Op.String()
	case *syntax.BinaryCmd:
		return leastDialect(n.Op.String(), "&& || |"), n.Op.String()
	case *syntax.FuncDecl:
		return onlyIf(n.RsrvWord, ash), "function"
	case *syntax.DeclClause:
		if slices.ContainsFunc(n.Args, func(a *syntax.Assign) bool { return a.Value != nil && hasBraces(a.Value) }) {
			return noShell, n.Variant.Value + " {a,b}"
		}
		return leastDialect(n.Variant.Value, "export local readonly", "", "declare"), n.Variant.Value
	case *syntax.Assign:
		return onlyIf(n.Append || n.Index != nil, bash), "NAME+= or NAME[i]="
	case *syntax.ArrayExpr, *syntax.ArrayElem:
		return bash, "NAME=(…)"
	case *syntax.Redirect:
		name := redirection(n)
		return leastDialect(name, "< << <<- > >> >&2 2> 2>> 2>&1", "&>", "&>> <<<"), name
	case *syntax.SglQuoted:
		return onlyIf(n.Dollar, ash), "$'…'"
	case *syntax.DblQuoted:
		return onlyIf(n.Dollar, noShell), `$"…"`
	case *syntax.CmdSubst:
		return onlyIf(n.TempFile || n.ReplyVar, noShell), "${ COMMAND; }"
	case *syntax.ParamExp:
		return dialectForParameter(n)
	case *syntax.ArithmExp:
		return onlyIf(n.Bracket, noShell), "$[…]"
	case *syntax.BinaryArithm:
		return leastDialect(n.Op.String(), "+ - * / % < <= > >= == != && || = += -="), n.Op.String()
	case *syntax.UnaryArithm:
		return leastDialect(n.Op.String(), "- !", "++ --"), n.Op.String()
	case *syntax.TestClause:
		return ash, "[["
	case *syntax.ArithmCmd, *syntax.CStyleLoop:
		return bash, "(("
	case *syntax.ProcSubst:
		return noShell, n.Op.String() + "…)"
	}
	kind := strings.TrimPrefix(fmt.Sprintf("%T", node), "*syntax.") // such as LetClause
	return noShell, strings.ToLower(strings.TrimSuffix(kind, "Clause"))
}

func dialectForParameter(p *syntax.ParamExp) (dialect, string) {
	switch {
	case p.Param.Value == "LINENO": // the library would count lines as bash does
		return bash, "$LINENO"
	case p.Excl:
		return noShell, "${!NAME}"
	case p.Index != nil:
		return bash, "${NAME[i]}"
	case p.Slice != nil:
		return ash, "${NAME:i}"
	case p.Repl != nil:
		return ash, "${NAME/a/b}"
	case p.Exp != nil:
		operator := p.Exp.Op.String()
		return leastDialect(operator, "- :- = := + :+ ? :? # ## % %%", "", "^^ ,,"), "${NAME" + operator + "}"
	}
	return dash, ""
}

// onlyIf returns d for a node that has a feature, and dash for one without.
func onlyIf(hasFeature bool, d dialect) dialect {
	if hasFeature {
		return d
	}
	return dash
}

func hasBraces(word *syntax.Word) bool {
	split := *word
	syntax.SplitBraces(&split)
	return slices.ContainsFunc(split.Parts, func(part syntax.WordPart) bool {
		_, ok := part.(*syntax.BraceExp)
		return ok
	})
}

// redirection returns the operator of a redirection with its descriptors, such as 2>&1. It writes 1> as >.
func redirection(r *syntax.Redirect) string {
	name := r.Op.String()
	if r.N != nil && (r.N.Value != "1" || name[0] != '>') {
		name = r.N.Value + name
	}
	if r.Op == syntax.DplOut && number(r.Word.Lit()) >= 0 {
		name += r.Word.Lit()
	}
	return name
}

// supportedFlags has the letters of the flags for each command that changes files or the shell, or prints a file.
var supportedFlags = map[string]string{
	"cp": "afnprRv", "mv": "fnv", "rm": "frRv", "mkdir": "mpv", "touch": "", "tee": "a", "cat": "", "sort": "nruV",
	"envsubst": "", "dos2unix": "q", "cd": "", "read": "ar", "unset": "v", "basename": "", "dirname": "", "seq": "",
}

const (
	harmlessOptions = "l m v x xtrace E errtrace" // of set and of a new shell, beside those that takeOptions applies
	grepFlags       = "qEFiovs"
	imageFolders    = "/data /etc /home /mnt /opt /root /run /srv /tmp /usr/bin /usr/local/bin /usr/local/etc " +
		"/usr/share /var/lib /var/log /var/run /var/tmp" // of the official images
	comparisons = "= == != -eq -ne -lt -le -gt -ge"
	unaryTests  = "-n -z -e -f -r -s -d -w -x -L -S -t" // those from -w on may go either way
)

var (
	// plainEscapes matches a text whose backslashes mean the same to every echo and printf that expands them.
	plainEscapes = regexp.MustCompile(`^(?:[^\\]|\\[ntr\\]|\\[^\w"'?%])*$`)
	plainFormat  = regexp.MustCompile(`^(?:[^%-]|%[sd%])(?:[^%]|%[sd%])*$`)
	plainNumber  = regexp.MustCompile(`^-?(?:0|[1-9]\d{0,14})$`)

	// plainToken matches the tokens of a regular expression that mean the same to sed, grep and Go.
	plainToken = regexp.MustCompile(`^(?:[^\\\n[]|\\[^\w<>'\x60\n]|\\[bsSwWtr]|\[\^?\]?(?:\[:\w+:\]|\\t|[^][\\])*\])$`)

	plainSedFlag     = regexp.MustCompile(`^-(?:[nEr]*(?:e|i(?:\.\w+)?)?)$`)
	plainReplacement = regexp.MustCompile(`^(?:[^\\\n]|\\[1-9nt]|\\\W)*$`)
	plainSedText     = regexp.MustCompile(`^(?:[^\\]|\\n)+$`) // for a, i and c
)

var errCRLF = say.Errorf("can't tell what a script with Windows line ends (CRLF) does; save it with LF",
	"无法判断使用 Windows 换行符（CRLF）的脚本会做什么；请改用 LF 保存")

// requireSubset refuses a script with syntax outside the subset. A shell may reject it even in an unused branch.
func (s shell) requireSubset(file *syntax.File) {
	syntax.Walk(file, func(node syntax.Node) bool {
		if node == nil || s.Refusal != nil {
			return false
		}
		least, name := dialectFor(node)
		if least > s.dialect {
			s.locate(node)
			s.requireDialect(least, name)
		}
		return true
	})
}

func (s shell) requireDialect(least dialect, construct string) {
	switch {
	case least == noShell:
		s.unsupported(construct)
	case least > s.dialect:
		s.refuse("can't tell what `%s` does in %s, which runs this script; run it with bash",
			"该脚本由 %[2]s 运行，无法判断 `%[1]s` 在其中的效果；请改用 bash 运行", construct, s.dialect.String())
	}
}

// unsupportedFlag returns a flag that supportedFlags lacks, or "". It names one letter, as the rest may be a password.
func unsupportedFlag(name string, args []string) string {
	letters, isListed := supportedFlags[name]
	for _, arg := range args {
		unknown := strings.TrimLeft(strings.TrimPrefix(arg, "-"), letters)
		if isListed && isFlag(arg) && unknown != "" {
			return fmt.Sprintf("-%.1s", unknown)
		}
	}
	return ""
}

// requireNumbers refuses arithmetic with anything but decimal numbers, since the shells differ there.
func (s shell) requireNumbers(expr syntax.ArithmExpr) {
	switch x := expr.(type) {
	case *syntax.BinaryArithm:
		s.requireNumbers(x.X)
		s.requireNumbers(x.Y)
	case *syntax.UnaryArithm:
		s.requireNumbers(x.X)
	case *syntax.ParenArithm:
		s.requireNumbers(x.X)
	case *syntax.Word:
		value := x.Lit()
		if p, ok := x.Parts[0].(*syntax.ParamExp); ok && !p.Length && p.Exp == nil && p.Index == nil {
			value = s.Get(p.Param.Value).Str
		} else if syntax.ValidName(value) {
			value = s.Get(value).Str
		}
		if value != "" && !isUnknown(value) && !plainNumber.MatchString(value) {
			s.unsupported("$((TEXT))")
		}
	}
}

// fileUse is a file that a command has read or written.
type fileUse struct {
	name    string
	isWrite bool
}

// use records a use of a file. It refuses one that collides with a redirection, or with another part of a pipeline.
func (s shell) use(name string, isWrite bool) {
	name = s.abs(name)
	collides := func(other fileUse) bool { return other.name == name && (isWrite || other.isWrite) }
	if s.spend(len(s.busy)) && slices.ContainsFunc(s.busy, collides) {
		s.refuse("can't tell what %s holds, because one command both uses and writes it; `>` empties a file first",
			"无法判断 %s 的内容：同一条命令既使用又写入它，而 `>` 会先清空文件", name)
	}
	s.uses = append(s.uses, fileUse{name, isWrite})
}
