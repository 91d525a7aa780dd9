package repo

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// eventKindDecl is a constant for a kind of event. The comment on its line names the event's fields, after the word "fields".
type eventKindDecl struct {
	value           string
	fields          string // the text after that word
	used            bool
	publishedFields map[string]bool // fields with which such events are published
}

// Each kind of event has a constant, each constant is used, and the comment on its line names the fields that the event carries.
func TestEventKindsAreDeclaredOnce(t *testing.T) {
	kinds := map[string]*eventKindDecl{} // by the constant's name, as other packages write it
	for _, file := range []string{"lab/view/event.go", "node/redis/event/event.go"} {
		readEventKinds(t, file, kinds)
	}
	if len(kinds) < 25 {
		t.Fatalf("found %d kinds, want at least 25", len(kinds))
	}
	m := readModule(t)
	for _, name := range m.names() {
		for _, f := range m[name].files {
			where := m[name].fset.Position(f.Pos()).Filename
			if filepath.Base(where) == "event.go" {
				continue
			}
			ast.Inspect(f, func(n ast.Node) bool {
				recordKindUse(t, kinds, m[name].fset, n)
				return true
			})
		}
	}
	for name, k := range kinds {
		if !k.used {
			t.Errorf("%s is never used", name)
		}
		for _, field := range strings.Fields(strings.NewReplacer(",", " ", ":", " ", ".", " ").Replace(k.fields)) {
			delete(k.publishedFields, field)
		}
		for field := range k.publishedFields {
			t.Errorf("%s is published with the field %q, which its line does not name", name, field)
		}
	}
}

func readEventKinds(t *testing.T, file string, kinds map[string]*eventKindDecl) {
	t.Helper()
	f, err := parser.ParseFile(token.NewFileSet(), fromTop(file), nil, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}
	ast.Inspect(f, func(n ast.Node) bool {
		spec, ok := n.(*ast.ValueSpec)
		if !ok || len(spec.Values) != 1 {
			return true
		}
		value, ok := stringLiteral(spec.Values[0])
		if !ok || !strings.Contains(value, ".") {
			return true
		}
		_, fields, _ := strings.Cut(spec.Doc.Text()+spec.Comment.Text(), "fields ")
		name := spec.Names[0].Name
		if f.Name.Name == "event" {
			name = "event." + name
		}
		kinds[name] = &eventKindDecl{value: value, fields: fields, publishedFields: map[string]bool{}}
		return true
	})
}

func stringLiteral(n ast.Expr) (string, bool) {
	lit, ok := n.(*ast.BasicLit)
	if !ok || lit.Kind != token.STRING {
		return "", false
	}
	s, err := strconv.Unquote(lit.Value)
	return s, err == nil
}

// recordKindUse records how a piece of code uses kinds: their names, their values, and the fields that events are published with.
func recordKindUse(t *testing.T, kinds map[string]*eventKindDecl, fset *token.FileSet, n ast.Node) {
	switch n := n.(type) {
	case *ast.BasicLit:
		value, _ := stringLiteral(n)
		for name, k := range kinds {
			if k.value == value {
				t.Errorf("%s: found the literal %q, want the constant %s", fset.Position(n.Pos()), value, name)
			}
		}
	case *ast.Ident, *ast.SelectorExpr:
		if k := kinds[qualifiedConstName(n.(ast.Expr))]; k != nil {
			k.used = true
		}
	case *ast.CallExpr:
		i := slices.IndexFunc(n.Args, func(a ast.Expr) bool { return kinds[qualifiedConstName(a)] != nil })
		if i < 0 {
			return
		}
		has := kinds[qualifiedConstName(n.Args[i])].publishedFields
		for j, a := range n.Args[i+1:] {
			if fields, ok := a.(*ast.CompositeLit); ok { // lab.Note's
				for _, e := range fields.Elts {
					name, _ := stringLiteral(e.(*ast.KeyValueExpr).Key)
					has[name] = true
				}
			} else if name, ok := stringLiteral(a); ok && i == 0 && j%2 == 0 { // a node's names and values in turn
				has[name] = true
			}
		}
	}
}

// qualifiedConstName returns a constant's name as other packages write it, but without "lab." or "view.".
func qualifiedConstName(n ast.Expr) string {
	switch n := n.(type) {
	case *ast.Ident:
		return n.Name
	case *ast.SelectorExpr:
		if x, ok := n.X.(*ast.Ident); ok && x.Name != "lab" && x.Name != "view" {
			return x.Name + "." + n.Sel.Name
		}
		return n.Sel.Name
	}
	return ""
}
