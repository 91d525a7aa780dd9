package deploy

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"
)

// outcome is what is known of the exit status of a command.
type outcome int

const (
	succeeded outcome = iota
	failed
	likely // while the other containers run
	unlikely
	succeededOnce // a test for a file, which may go the other way at a restart
	failedOnce
	unknown
	uncomputed // of a skipped command; see shell.skip
)

func certainly(isTrue bool) outcome {
	if isTrue {
		return succeeded
	}
	return failed
}

func likelyIf(isTrue bool) outcome {
	if isTrue {
		return likely
	}
	return unlikely
}

func (o outcome) isTrue() bool    { return o == succeeded || o == likely || o == succeededOnce }
func (o outcome) isCertain() bool { return o == succeeded || o == failed }
func (o outcome) isOnce() bool    { return o == succeededOnce || o == failedOnce }

func (o outcome) negated() outcome {
	return [...]outcome{failed, succeeded, unlikely, likely, failedOnce, succeededOnce, unknown, uncomputed}[o]
}

// withTruth returns an outcome that is as certain as o.
func (o outcome) withTruth(isTrue bool) outcome {
	if o.isTrue() == isTrue {
		return o
	}
	return o.negated()
}

func (o outcome) and(other outcome) outcome {
	switch {
	case o == failed || other == succeeded:
		return o
	case other == failed || o == succeeded || o == other:
		return other
	case o == uncomputed || other == uncomputed:
		return uncomputed
	}
	return unknown
}

func (o outcome) or(other outcome) outcome { return o.negated().and(other.negated()).negated() }

// code returns the value of $?.
func (o outcome) code() string {
	switch o {
	case succeeded:
		return "0"
	case failed:
		return "1"
	}
	return outputOf("$?")
}

// isLive reports whether a text has an answer of the network.
func isLive(text string) bool { return lookedUpIP.MatchString(text) || strings.Contains(text, "PONG") }

// judge returns the outcome of a test of texts.
func judge(isTrue bool, texts ...string) outcome {
	switch {
	case slices.ContainsFunc(texts, isUnknown):
		return unknown
	case slices.ContainsFunc(texts, isLive):
		return likelyIf(isTrue)
	}
	return certainly(isTrue)
}

// test follows the command test.
func (s shell) test(args []string) outcome {
	isComparison := len(args) == 3 && oneOf(args[1], comparisons)
	or, and := slices.Index(args, "-o"), slices.Index(args, "-a")
	switch {
	case isComparison:
		s.requireDialect(onlyIf(args[1] == "==", ash), "[ a == b ]")
		return s.compare(args[0], args[1], args[2])
	case or > 0 && or < len(args)-1:
		return s.test(args[:or]).or(s.test(args[or+1:]))
	case and > 0 && and < len(args)-1:
		return s.test(args[:and]).and(s.test(args[and+1:]))
	case len(args) == 0:
		return failed
	case len(args) > 1 && args[0] == "!":
		return s.test(args[1:]).negated()
	case len(args) == 1:
		return s.testOne("-n", args[0])
	case len(args) == 2 && oneOf(args[0], unaryTests):
		return s.testOne(args[0], args[1])
	case !slices.ContainsFunc(args, isUnknown):
		s.refuse("can't tell what a malformed `[ … ]` does; look for an empty variable without quotes",
			"无法判断格式有误的 `[ … ]` 会怎样；请检查是否有未加引号的空变量")
	}
	return unknown
}

var imageFile = regexp.MustCompile(`^/(usr/(local/)?)?(s?bin|lib)/|^/(proc|sys|dev|opt/bitnami)/|^/etc/[^/]*$|^/\.dockerenv`)

func (s shell) testOne(operator, arg string) outcome {
	if m := unsetVariable.FindStringSubmatch(arg); m != nil && oneOf(operator, "-n -z") && passwordVariable.MatchString(m[1]) {
		s.assume("%s is set to a password.", "%s 已设为某个密码。", m[1])
		return certainly(operator == "-n")
	}
	switch {
	case oneOf(operator, "-n -z"):
		return judge((arg == "") == (operator == "-z"), arg)
	case !oneOf(operator, unaryTests):
		s.unsupported("[ " + operator + " ]")
		return unknown
	case operator == "-d" && arg != "" && s.isListedFolder(s.abs(arg)):
		return succeeded
	case operator == "-d" && isUnder(s.abs(arg), "/data") && !isUnknown(arg) && !s.exists(arg):
		return failedOnce
	case isUnknown(arg) || !oneOf(operator, "-f -e -s -r"):
		return unknown
	case s.written[s.abs(arg)].text == outputOf("if"), arg != "" && s.isListedFolder(s.abs(arg)):
		return unknown
	case s.exists(arg):
		s.use(arg, false)
		if operator == "-s" && s.readFile(arg) == "" {
			return failedOnce
		}
		return succeeded
	case arg == "" || s.isAbsent(arg):
		return failed
	case imageFile.MatchString(s.abs(arg)) && !strings.HasSuffix(arg, ".conf"):
		return unknown
	}
	s.use(arg, false)
	return failedOnce
}

var passwordVariable = regexp.MustCompile(`^[A-Z_]*(PASS|PWD|AUTH|SECRET)[A-Z_]*$`)

// isAbsent reports whether a file that doesn't exist at the first start doesn't at a restart either.
func (s shell) isAbsent(name string) bool {
	m, _ := s.mountOf(s.abs(name))
	return !s.exists(name) && (isUnder(s.abs(name), "/run/secrets") || m.isReadOnly && m.kind == bindMount || slices.Contains(s.removed, s.abs(name)))
}

func (s shell) compare(a, operator, b string) outcome {
	if oneOf(operator, "= == !=") {
		return judge((a == b) == (operator != "!="), a, b)
	}
	x, errA := strconv.Atoi(strings.TrimSpace(a))
	y, errB := strconv.Atoi(strings.TrimSpace(b))
	isTrue, ok := map[string]bool{"-eq": x == y, "-ne": x != y, "-lt": x < y, "-le": x <= y, "-gt": x > y, "-ge": x >= y}[operator]
	if !ok || cmp.Or(errA, errB) != nil {
		if !isUnknown(a+b) && !isLive(a+b) {
			s.unsupported("[ TEXT " + operator + " TEXT ]")
		}
		return unknown
	}
	return certainly(isTrue)
}

// testExpression follows a test in double brackets.
func (s shell) testExpression(expr syntax.TestExpr) outcome {
	text := func(x syntax.TestExpr) string {
		word, _ := x.(*syntax.Word)
		return s.expand(expand.Literal, word)
	}
	switch x := expr.(type) {
	case *syntax.ParenTest:
		return s.testExpression(x.X)
	case *syntax.UnaryTest:
		if x.Op == syntax.TsNot {
			return s.testExpression(x.X).negated()
		}
		return s.testOne(x.Op.String(), text(x.X))
	case *syntax.BinaryTest:
		switch x.Op {
		case syntax.AndTest:
			return s.testExpression(x.X).and(s.testExpression(x.Y))
		case syntax.OrTest:
			return s.testExpression(x.X).or(s.testExpression(x.Y))
		case syntax.TsMatch, syntax.TsMatchShort, syntax.TsNoMatch:
			left := text(x.X)
			return judge(s.matches(left, x.Y.(*syntax.Word)) == (x.Op != syntax.TsNoMatch), left)
		}
		return s.compare(text(x.X), x.Op.String(), text(x.Y))
	}
	return s.testOne("-n", text(expr))
}
