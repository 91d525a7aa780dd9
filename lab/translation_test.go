package lab_test

import (
	"context"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/base/lists"
	"redislab/lab/inproc"
	"redislab/lab/say"
)

// What learners may read is in English and Chinese. The files in programmers have errors that only a programmer can cause.
func TestErrorsAreTranslated(t *testing.T) {
	programmers := lists.Map([]string{
		"start.go", "internal/nodes/topology/validate.go", "internal/part/faults/advance.go",
		"internal/part/faults/answers.go", "internal/part/clients/ledger.go", "internal/part/clients/dial.go",
		"internal/part/fleet/network.go",
	}, filepath.FromSlash)
	prose := regexp.MustCompile(`[a-z]{2,} [a-z]{2,}`)
	texts := 0
	for _, call := range textCallsIn(t, "*.go", "commands/*.go", "view/*.go", "backend/*.go", "internal/*/*/*.go",
		"backend/netfault/*.go", "view/rule/*.go", "proc/*.go", "twin/internal/deploy/*.go", "evidence/carry/*.go",
		"evidence/configcheck/*.go", "evidence/internal/clienterror/*.go", "evidence/internal/runbook/*.go") {
		texts += len(call.texts) / 2
		switch {
		case len(call.texts) == 2:
			for _, format := range call.texts {
				if got := fmt.Sprintf(strings.ReplaceAll(format, "%w", "%v"), call.args...); strings.Contains(got, "%!") {
					t.Errorf("%s: %q does not fit its %d arguments", call.at, format, len(call.args))
				}
			}
		case (call.name == "fmt.Errorf" || call.name == "errors.New") && prose.MatchString(call.texts[0]) &&
			!slices.Contains(programmers, call.at.Filename):
			t.Errorf("%s: %q has no Chinese: use say.Errorf", call.at, call.texts[0])
		}
	}
	if texts < 100 {
		t.Errorf("only %d texts were found, want at least 100", texts)
	}
}

// What a lab that is not ready lacks is said completely in both languages, and so is what happened to it.
func TestReadinessIsTranslated(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(3, 1), func(t *testing.T, l *lab.Lab) {
		if err := l.Do(t.Context(), "kill node-2 sentinel-3"); err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		err := l.WaitReady(ctx)
		if err == nil {
			t.Fatal("ready without two of its nodes")
		}
		texts := []string{say.In(say.Zh, err)}
		for _, p := range l.Parts().Launch.Conditions() {
			name, detail := p.In(say.Zh)
			texts = append(texts, name, detail)
			if en, missing := p.In(say.En); en != p.Name || missing != p.Detail {
				t.Errorf("%q, %q in English: %+v; want its Name and Detail", en, missing, p)
			}
		}
		for _, e := range l.Events() {
			if strings.HasPrefix(e.Kind, "lab.") {
				texts = append(texts, e.In(say.Zh))
			}
		}
		for _, text := range texts {
			if prose := regexp.MustCompile(`[a-z]{2,} [a-z]{2,}`).FindString(text); prose != "" {
				t.Errorf("found the English words %q in %s, want only Chinese", prose, text)
			}
		}
		if want := "实验环境尚未就绪：接受连接的节点 3/5（node-2 已被杀死，sentinel-3 已被杀死）"; !strings.HasPrefix(texts[0], want) {
			t.Errorf("%s, want %s …", texts[0], want)
		}
	})
}

// textCall is a call of a function whose arguments begin with texts.
type textCall struct {
	at    token.Position
	name  string
	texts []string
	args  []any // as many as come after the texts
}

// anyVerbArg stands for any argument: it fits every verb.
type anyVerbArg struct{}

// Format implements fmt.Formatter.
func (anyVerbArg) Format(fmt.State, rune) {}

// textCallsIn returns such calls in the files that match the patterns, except in tests.
func textCallsIn(t *testing.T, patterns ...string) (calls []textCall) {
	t.Helper()
	for _, pattern := range patterns {
		paths, err := filepath.Glob(pattern)
		if err != nil {
			t.Fatal(err)
		}
		for _, path := range paths {
			if strings.HasSuffix(path, "_test.go") {
				continue
			}
			files := token.NewFileSet()
			f, err := parser.ParseFile(files, path, nil, 0)
			if err != nil {
				t.Fatal(err)
			}
			ast.Inspect(f, func(n ast.Node) bool {
				if n, ok := n.(*ast.CallExpr); ok {
					if c := parseTextCall(n); len(c.texts) > 0 {
						c.at = files.Position(n.Pos())
						calls = append(calls, c)
					}
				}
				return true
			})
		}
	}
	return calls
}

func parseTextCall(n *ast.CallExpr) (c textCall) {
	f, ok := n.Fun.(*ast.SelectorExpr)
	if !ok {
		return c
	}
	pkg, ok := f.X.(*ast.Ident)
	if !ok {
		return c
	}
	if c.name = pkg.Name + "." + f.Sel.Name; c.name == "say.Join" {
		return c
	}
	for _, arg := range n.Args {
		text, ok := arg.(*ast.BasicLit)
		if !ok || text.Kind != token.STRING || len(c.texts) == 2 || pkg.Name != "say" && len(c.texts) == 1 {
			c.args = append(c.args, anyVerbArg{})
			continue
		}
		s, _ := strconv.Unquote(text.Value)
		c.texts = append(c.texts, s)
	}
	return c
}
