package exercises_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// What a check saw, and why it does not hold, must exist in English and Chinese: learners read it.
func TestChecksHaveChineseTexts(t *testing.T) {
	english := regexp.MustCompile(`[a-z]{2,} [a-z]{2,}`)
	both := 0
	for _, text := range learnerTextsIn(t, "*/*.go", "kit/*/*.go", "internal/*/*.go") {
		switch {
		case strings.Contains(text.file, "lessontest"): // no learner reads the messages of tests
		case text.hasChinese:
			both++
		case english.MatchString(text.text):
			t.Errorf("%s: %q has no Chinese: use Say or Errorf of the kit.Run", text.file, text.text)
		}
	}
	if both < 200 {
		t.Errorf("only %d texts in both languages were found", both)
	}
}

// learnerText is a text that a learner can read.
type learnerText struct {
	file, text string
	hasChinese bool // the Chinese text stands beside it
}

// learnerTextsIn lists what the functions in these files return as seen, and the texts of their errors.
func learnerTextsIn(t *testing.T, patterns ...string) (texts []learnerText) {
	var files []string
	for _, p := range patterns {
		found, err := filepath.Glob(p)
		if err != nil || len(found) == 0 {
			t.Fatalf("got %v, %v; want no error, found not empty", p, err)
		}
		files = append(files, found...)
	}
	for _, path := range files {
		if strings.HasSuffix(path, "_test.go") || filepath.Base(filepath.Dir(path)) == "kit" {
			continue
		}
		f, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(f, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.ReturnStmt:
				for _, result := range n.Results {
					texts = append(texts, formatTextsInCall(path, result, "Sprintf")...)
				}
			case *ast.AssignStmt:
				if name, ok := n.Lhs[0].(*ast.Ident); ok && name.Name == "seen" {
					texts = append(texts, formatTextsInCall(path, n.Rhs[0], "Sprintf")...)
				}
			case *ast.CallExpr:
				texts = append(texts, formatTextsInCall(path, n, "New", "Errorf")...)
			}
			return true
		})
	}
	return texts
}

// formatTextsInCall returns the text in a call of one of these functions, or of Say and Errorf of a kit.Run.
func formatTextsInCall(file string, e ast.Expr, functions ...string) []learnerText {
	call, ok := e.(*ast.CallExpr)
	if !ok || len(call.Args) == 0 {
		return nil
	}
	f, ok := call.Fun.(*ast.SelectorExpr)
	text, isText := call.Args[0].(*ast.BasicLit)
	if !ok || !isText {
		return nil
	}
	said := learnerText{file: file, text: text.Value}
	if len(call.Args) > 1 {
		second, isText := call.Args[1].(*ast.BasicLit)
		said.hasChinese = isText && second.Kind == token.STRING
	}
	if !said.hasChinese && !slices.Contains(functions, f.Sel.Name) {
		return nil
	}
	return []learnerText{said}
}
