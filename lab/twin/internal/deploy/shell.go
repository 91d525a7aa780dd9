package deploy

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/pattern"
	"mvdan.cc/sh/v3/syntax"

	"redislab/lab/say"
)

// shell works out what a command or script would do at a container's first start. It runs nothing.
// Its methods get a copy, so what they set in it lasts for the statements that they follow.
type shell struct {
	*container
	*scope
	stdin       *string   // what is left of it; nil for the container's own
	busy        []fileUse // by the redirections and pipelines around the command
	dialect     dialect
	scriptFile  string // "" for an inline command
	depth       int    // of scripts and functions
	isOnce      bool   // the commands don't run again at a restart
	isUnsure    bool   // the commands may not run, or run many times
	isExec      bool   // the command replaces the shell
	hasParent   bool   // a shell above this one stays process 1
	isCondition bool   // set -e doesn't apply
	isInLoop    bool
	mayBreak    bool // the loop is in the same function and process
	mayReturn   bool
	isCopying   bool // the word that is being expanded passes its values on unchanged
}

// scope is the state of one shell process. Its exported variables are the container's env.
type scope struct {
	vars         variables
	shadowed     variables // what the running function's local variables hide
	functions    map[string]*syntax.Stmt
	args         []string // from $1
	status       outcome  // of the last command
	substituted  outcome  // of the last substitution in the current command
	jump         jump
	leftEarly    variables // as they were where the loop or function may have ended; nil if it can't have
	exitOnError  bool
	exportsAll   bool
	failsOnUnset bool
	failsInPipe  bool
	readOnly     []string
	zero         string // $0
	hasGlobbed   bool   // the last word was a pattern for files
	lastUnset    string // the name of a variable that the last words lacked
	lastUnknown  string // a placeholder that the last word used
}

// jump is a way out of the statements that are being followed.
type jump int

const (
	noJump jump = iota
	toNextRound
	outOfLoop
	outOfFunction
	outOfShell
)

func (c *container) newShell() shell {
	return shell{container: c, scope: &scope{vars: variables{}, functions: map[string]*syntax.Stmt{}}}
}

// follow follows the text of a script in this shell.
func (s shell) follow(text string) (string, outcome) {
	file, err := syntax.NewParser().Parse(strings.NewReader(s.expanded(text)), "")
	s.depth++
	if s.depth > maxDepth || err == nil && depthOf(file) > maxDepth || err != nil && strings.Contains(err.Error(), "nesting is deeper") {
		s.refuseFor(errDepth)
	}
	if err != nil {
		return s.checked("", err), unknown
	}
	defer func(where say.Text) { s.where = where }(s.where)
	if strings.Contains(text, "\r") { // the parser skips it, and no shell does
		s.refuseFor(errCRLF)
	}
	s.requireSubset(file)
	return s.list(file.Stmts)
}

// subshell follows commands whose variables and exit don't affect this shell.
func (s shell) subshell(run func(shell) (string, outcome)) (string, outcome) {
	inner, env, workdir := *s.scope, maps.Clone(s.env), s.workdir
	inner.vars, inner.shadowed, inner.functions = maps.Clone(s.vars), nil, maps.Clone(s.functions)
	s.scope, s.mayBreak = &inner, false
	out, status := run(s)
	if s.env = env; !s.hasServer {
		s.workdir = workdir
	}
	return out, status
}

func (s shell) list(stmts []*syntax.Stmt) (out string, status outcome) {
	for _, stmt := range stmts {
		if s.jump != noJump {
			break
		}
		text, last := s.statement(stmt)
		out, status = s.checked(out+s.expanded(text), nil), last
	}
	return out, status
}

// locate makes refusals name the line of a node.
func (s shell) locate(node syntax.Node) {
	if s.scriptFile != "" {
		s.where = say.Textf("%s, service %s, %s:%d", "%s，服务 %s，%s:%d",
			s.Source, s.service.Name, s.scriptFile, node.Pos().Line())
	}
}

func (s shell) statement(stmt *syntax.Stmt) (out string, status outcome) {
	s.locate(stmt)
	if s.hasServer && !s.isDetached {
		s.refuse("its command has more to do after the server ends, or instead of it", "其命令在服务器结束之后还有内容，或另有分支")
	}
	if !s.step() {
		return "", unknown
	}
	s.isUnsure, s.isCondition = s.isUnsure || s.leftEarly != nil, s.isCondition || stmt.Negated
	if stmt.Background {
		out = s.inBackground(stmt)
	} else {
		out, status = s.redirected(stmt)
	}
	if stmt.Negated {
		status = status.negated()
	}
	mustSucceed := s.exitOnError && !s.isCondition && s.jump == noJump && isCheckedByErrexit(stmt.Cmd)
	switch {
	case mustSucceed && status == uncomputed:
		s.requireStatus(status)
	case mustSucceed && status == unknown:
		s.assumeNoExit()
	case mustSucceed && (status == failed || status == failedOnce):
		status = failed
		s.leave(outOfShell)
	}
	s.status = status
	return out, status
}

func (s shell) assumeNoExit() {
	s.assume("No start command exits because of what it finds at run time.", "启动命令不会因运行时的情况而退出。")
}

// isCheckedByErrexit reports whether set -e looks at a command's own status, and not just at the commands inside.
func isCheckedByErrexit(command syntax.Command) bool {
	switch c := command.(type) {
	case *syntax.CallExpr, *syntax.Subshell, *syntax.TestClause, *syntax.ArithmCmd:
		return true
	case *syntax.BinaryCmd:
		return c.Op == syntax.Pipe
	}
	return false
}

// inBackground follows a statement that ends in &. Nothing says when it prints or writes.
func (s shell) inBackground(stmt *syntax.Stmt) string {
	start, hadServer := len(s.uses), s.hasServer
	out, _ := s.subshell(func(s shell) (string, outcome) { return s.redirected(stmt) })
	s.isDetached = s.isDetached || s.hasServer
	_, isSimple := stmt.Cmd.(*syntax.CallExpr)
	isOnlyLog := isSimple && stmt.Redirs != nil && s.hasServer != hadServer
	if !isOnlyLog && slices.ContainsFunc(s.uses[start:], func(u fileUse) bool { return u.isWrite }) {
		s.unsupported("> FILE &")
	}
	if out != "" {
		return outputOf("background")
	}
	return ""
}

// redirected follows a command in the shell's order: it expands the words, opens the files, and then runs it.
func (s shell) redirected(stmt *syntax.Stmt) (string, outcome) {
	var argv []string
	s.substituted = succeeded
	if call, ok := stmt.Cmd.(*syntax.CallExpr); ok {
		argv = s.copying().fields(call.Args...)
	}
	inner, target, isAppended, takesErrors := s, "", false, false
	for _, r := range stmt.Redirs {
		switch operator := redirection(r); operator {
		case "2>&1":
			takesErrors = true
		case "2>", "2>>":
			s.write(s.fileName(r), outputOf("stderr"), false)
		case ">", ">>", ">&2", "&>", "&>>":
			if target != "" {
				s.unsupported("> FILE > FILE")
			}
			target, isAppended = s.fileName(r), strings.HasSuffix(operator, ">>")
			takesErrors = takesErrors || operator[0] == '&'
			if !isIgnoredFile(target) {
				inner.busy = append(slices.Clip(s.busy), fileUse{s.abs(target), true})
			}
		}
	}
	for _, r := range stmt.Redirs {
		if r.Op.String()[0] == '<' {
			inner.stdin = new(inner.inputOf(r))
		}
	}
	messages := s.messages
	out, status := inner.compound(stmt.Cmd, argv)
	if target == "/dev/stderr" || status == failed {
		s.messages++
	}
	if takesErrors && s.messages > messages && !uncomputedOutput.MatchString(out) {
		out = outputOf("stderr")
	}
	if target == "" || target == "/dev/stdout" {
		return out, status
	}
	s.write(target, out, isAppended)
	return "", status
}

func (s shell) fileName(r *syntax.Redirect) string {
	if r.Op == syntax.DplOut {
		return "/dev/stderr"
	}
	name := s.expand(expand.Literal, r.Word)
	if name == "" || strings.ContainsAny(name, " \t\n*?[{") { // bash expands these, and dash doesn't
		s.unsupported(r.Op.String() + " PATTERN")
	}
	return name
}

var leadingTabs = regexp.MustCompile(`(?m)^\t+`)

// inputOf returns the text that a redirection gives a command.
func (s shell) inputOf(r *syntax.Redirect) string {
	switch {
	case r.Op == syntax.RdrIn:
		return s.readFile(s.fileName(r))
	case r.Op == syntax.WordHdoc:
		return s.expand(expand.Literal, r.Word) + "\n"
	case r.Hdoc == nil:
		return ""
	}
	text := r.Hdoc.Lit()
	if delimiter := r.Word.Lit(); delimiter != "" && !strings.Contains(delimiter, `\`) {
		text = s.copying().expand(expand.Document, r.Hdoc)
	}
	if r.Op == syntax.DashHdoc {
		return leadingTabs.ReplaceAllString(text, "")
	}
	return text
}

// takeInput returns the standard input. How much of it a program leaves for the next one is unknown.
func (s shell) takeInput() (text string) {
	if s.stdin != nil && *s.stdin != "" {
		text, *s.stdin = *s.stdin, outputOf("stdin")
	}
	return text
}

func (s shell) leave(to jump) {
	if s.jump = to; to == outOfShell && !s.isUnsure {
		s.exitedAt = s.where
	}
}

func (s shell) compound(command syntax.Command, argv []string) (out string, status outcome) {
	switch c := command.(type) {
	case nil:
	case *syntax.CallExpr:
		return s.simple(c, argv)
	case *syntax.DeclClause:
		s.declare(c)
	case *syntax.FuncDecl:
		s.functions[c.Name.Value] = c.Body
	case *syntax.Block:
		return s.list(c.Stmts)
	case *syntax.Subshell:
		return s.subshell(func(s shell) (string, outcome) { return s.list(c.Stmts) })
	case *syntax.BinaryCmd:
		return s.binary(c)
	case *syntax.IfClause:
		return s.ifClause(c)
	case *syntax.CaseClause:
		return s.caseClause(c)
	case *syntax.WhileClause:
		return s.whileLoop(c)
	case *syntax.ForClause:
		return s.forLoop(c)
	case *syntax.TestClause:
		return "", s.testExpression(c.X)
	case *syntax.ArithmCmd:
		return "", s.arithmetic(c.X)
	}
	return "", succeeded
}

// simple follows assignments, or a command with its own variables.
func (s shell) simple(c *syntax.CallExpr, argv []string) (string, outcome) {
	if len(argv) == 0 {
		s.assign(c.Assigns)
		return "", s.substituted
	}
	for _, a := range c.Assigns {
		if a.Append || oneOf(argv[0], ": . eval set shift unset") { // dash keeps the value afterwards, and bash doesn't
			s.unsupported("NAME=… " + program(argv[0]))
		}
		defer s.put(a.Name.Value, s.lookUp(a.Name.Value))
		s.put(a.Name.Value, variable{value: s.expand(expand.Literal, a.Value), isSet: true, isExported: true})
	}
	if body := s.functions[argv[0]]; body != nil {
		return s.function(body, argv[1:])
	}
	return s.call(argv)
}

func (s shell) function(body *syntax.Stmt, args []string) (string, outcome) {
	if s.depth++; s.depth > maxDepth {
		s.refuseFor(errDepth)
	}
	outer := *s.scope
	s.mayBreak, s.mayReturn = false, true
	s.args, s.shadowed, s.leftEarly = args, variables{}, nil
	out, status := s.statement(body)
	if s.leftEarly != nil {
		s.merge(s.leftEarly)
		status = unknown
	}
	for name, v := range s.shadowed {
		s.put(name, v)
	}
	if s.args, s.shadowed, s.leftEarly = outer.args, outer.shadowed, outer.leftEarly; s.jump == outOfFunction {
		s.jump = noJump
	}
	return out, status
}

func (s shell) condition(stmts ...*syntax.Stmt) (string, outcome) {
	s.isCondition = true
	out, status := s.list(stmts)
	s.requireStatus(status)
	return out, status
}

// pipe follows each side in a process of its own.
func (s shell) pipe(c *syntax.BinaryCmd) (string, outcome) {
	start := len(s.uses)
	text, first := s.subshell(func(s shell) (string, outcome) { return s.statement(c.X) })
	s.stdin, s.busy = &text, slices.Concat(s.busy, s.uses[start:])
	out, last := s.subshell(func(s shell) (string, outcome) { return s.statement(c.Y) })
	switch {
	case s.failsInPipe:
		last = first.and(last)
	case first == likely && last == succeeded:
		last = likely
	}
	return out, last
}

func (s shell) binary(c *syntax.BinaryCmd) (string, outcome) {
	if c.Op == syntax.Pipe {
		return s.pipe(c)
	}
	left := s
	left.isCondition = true
	out, status := left.list([]*syntax.Stmt{c.X})
	if s.jump != noJump {
		return out, status
	}
	if status == uncomputed && s.ignoresStatus(c) {
		return out, succeeded
	}
	s.requireStatus(status)
	yes, no := []*syntax.Stmt{c.Y}, []*syntax.Stmt(nil)
	if c.Op == syntax.OrStmt {
		yes, no = no, yes
	}
	more, last := s.branch(status, yes, no, false)
	switch {
	case status == unknown:
		last = unknown
	case status == succeededOnce && c.Op == syntax.OrStmt:
		last = likely
	case status.isTrue() != (c.Op == syntax.AndStmt), last.isCertain() && last.isTrue() == status.isTrue():
		last = status
	}
	return out + more, last
}

func (s shell) ifClause(c *syntax.IfClause) (string, outcome) {
	var otherwise []*syntax.Stmt
	if c.Else != nil {
		otherwise = []*syntax.Stmt{{Cmd: c.Else, Position: c.Else.Pos()}}
	}
	out, status := s.condition(c.Cond...)
	more, last := s.branch(status, c.Then, otherwise, !s.isInLoop)
	return out + more, last
}

// branch follows yes after a success, and no after a failure. Unless the status is certain, another start may take the other way,
// which therefore must change nothing. isDecision says that the usual way must not either, unless the other one gives up.
func (s shell) branch(status outcome, yes, no []*syntax.Stmt, isDecision bool) (string, outcome) {
	if !status.isTrue() {
		yes, no = no, yes
	}
	if status.isCertain() || s.jump != noJump {
		return s.list(yes)
	}
	other := s.aside(no)
	givesUp := other.jump >= outOfFunction
	if status == unknown || isDecision && !givesUp && !status.isOnce() {
		return s.either(other, s.aside(yes)), unknown
	}
	s.isOnce = s.isOnce || status.isOnce()
	out, last := s.list(yes)
	if !givesUp && (status.isOnce() || !s.isInLoop) && no != nil {
		s.merge(other.vars)
	}
	if s.hasServer && s.jump == outOfShell && !givesUp && !s.isInLoop {
		s.jump = noJump // what follows would run instead of the server
	}
	if s.jump == outOfFunction && last.isCertain() && !s.isInLoop {
		last = status.withTruth(last.isTrue())
	}
	return out, last
}

// way is how statements that may not run would end.
type way struct {
	vars variables
	jump jump
	out  string
}

// aside follows statements that may not run, and then restores the variables.
func (s shell) aside(stmts []*syntax.Stmt) way {
	before := s.snapshot()
	s.isUnsure = true
	out, _ := s.list(stmts)
	w := way{s.snapshot(), s.jump, out}
	s.restore(before)
	s.jump = noJump
	return w
}

// either goes on after one of several ways, and returns their output. A way that exits starts no server, so it doesn't count.
func (s shell) either(ways ...way) (out string) {
	isFirst := true
	for _, w := range ways {
		switch {
		case w.jump == outOfShell:
			s.assumeNoExit()
			continue
		case isFirst:
			s.restore(w.vars)
			out, isFirst = w.out, false
		default:
			s.merge(w.vars)
		}
		if w.out != out {
			out = outputOf("if")
		}
		if w.jump != noJump && s.leftEarly == nil {
			s.leftEarly = w.vars
		}
	}
	return out
}

func (s shell) caseClause(c *syntax.CaseClause) (string, outcome) {
	word := s.expand(expand.Literal, c.Word)
	if isUnknown(word) || isLive(word) {
		ways := []way{s.aside(nil)}
		for _, item := range c.Items {
			ways = append(ways, s.aside(item.Stmts))
		}
		return s.either(ways...), unknown
	}
	for _, item := range c.Items {
		for _, p := range item.Patterns {
			if s.matches(word, p) {
				return s.list(item.Stmts)
			}
		}
	}
	return "", succeeded
}

func (s shell) matches(text string, glob *syntax.Word) bool {
	source := s.expand(expand.Pattern, glob)
	s.requireSet(source)
	expr, err := pattern.Regexp(source, pattern.EntireString)
	re, compileErr := regexp.Compile(expr)
	s.checked("", cmp.Or(err, compileErr))
	return s.Refusal == nil && re.MatchString(text)
}

// depthOf returns how deeply a script's substitutions and blocks are nested. A long chain of commands is not deep.
func depthOf(file *syntax.File) (deepest int) {
	depths := []int{0}
	syntax.Walk(file, func(n syntax.Node) bool {
		depth := depths[len(depths)-1]
		switch n.(type) {
		case nil:
			depths = depths[:len(depths)-1]
			return true
		case *syntax.ParamExp, *syntax.CmdSubst, *syntax.ArithmExp, *syntax.ParenArithm, *syntax.Block, *syntax.Subshell,
			*syntax.IfClause, *syntax.ForClause, *syntax.WhileClause, *syntax.CaseClause:
			depth++
		}
		depths, deepest = append(depths, depth), max(deepest, depth)
		return true
	})
	return deepest
}
