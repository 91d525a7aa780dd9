package repo

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

func TestBoundaries(t *testing.T) {
	m := readModule(t)
	t.Run("imports run one way", func(t *testing.T) { checkImportRules(t, m) })
	t.Run("time is an argument", func(t *testing.T) { checkNoClockUse(t, m) })
	t.Run("no hidden state", func(t *testing.T) { checkNoHiddenState(t, m) })
}

// A rule about a package that has moved would hold for nothing.
func TestRulesNameRealPackages(t *testing.T) {
	m, patterns := readModule(t), clockFreePackages()
	for _, rule := range importRules() {
		patterns = slices.Concat(patterns, rule.from, rule.except, rule.forbidden, rule.allowed)
	}
	for _, pattern := range patterns {
		topFolder, _, _ := strings.Cut(pattern, "/")
		matches := func(name string) bool { return matchesAnyPattern([]string{pattern}, name) }
		if m[topFolder] != nil && !slices.ContainsFunc(m.names(), matches) {
			t.Errorf("a rule names %s, which matches no package", pattern)
		}
	}
}

func checkImportRules(t *testing.T, m modulePackages) {
	for _, b := range importRules() {
		for _, name := range m.names() {
			if !matchesAnyPattern(b.from, name) || matchesAnyPattern(b.except, name) {
				continue
			}
			imports := slices.Clone(m[name].imports)
			if b.includesTests {
				imports = append(imports, m[name].testImports...)
			}
			slices.Sort(imports)
			imports = slices.Compact(imports)
			for _, imp := range imports {
				if chain := m.forbiddenImportChain(imp, b.forbidden, b.allowed, map[string]bool{}); chain != nil && (!b.isDirectOnly || len(chain) == 1) {
					t.Errorf("%s must not import %s (%s): %s", name, chain[len(chain)-1], b.reason,
						strings.Join(append([]string{name}, chain...), " → "))
				}
			}
		}
	}
}

func checkNoClockUse(t *testing.T, m modulePackages) {
	clocks := []string{"Now", "Since", "Until", "Sleep", "After", "AfterFunc", "Tick", "NewTimer", "NewTicker"}
	for _, name := range m.names() {
		if !matchesAnyPattern(clockFreePackages(), name) {
			continue
		}
		for _, use := range m[name].usesOfImport("time") {
			if slices.Contains(clocks, use.what) {
				t.Errorf("%s: time.%s: %s takes the time as an argument", use.where, use.what, name)
			}
		}
	}
}

// checkNoHiddenState forbids whatever would make two runs with the same seed differ, and code that runs before main.
func checkNoHiddenState(t *testing.T, m modulePackages) {
	makers := []string{"New", "NewPCG", "NewChaCha8", "NewSource", "NewZipf", "Rand", "PCG", "ChaCha8", "Source", "Zipf"}
	for _, name := range m.names() {
		p := m[name]
		for _, use := range append(p.usesOfImport("math/rand/v2"), p.usesOfImport("math/rand")...) {
			seedsOthers := name == "lab/internal/runtime/simtime" && use.what == "Seed" // go-redis draws from the global source, and a replay must repeat that
			if !slices.Contains(makers, use.what) && !seedsOthers {
				t.Errorf("%s: rand.%s is the global source: draw from one with a seed of its own", use.where, use.what)
			}
		}
		for _, f := range p.files {
			for _, d := range f.Decls {
				if fn, ok := d.(*ast.FuncDecl); ok && fn.Recv == nil && fn.Name.Name == "init" {
					t.Errorf("%s: func init is forbidden: it runs unseen by readers of main", p.fset.Position(fn.Pos()))
				}
			}
		}
	}
}

func TestImportChainsAreFound(t *testing.T) {
	m := modulePackages{
		"a": {imports: []string{"b"}}, "b": {imports: []string{"c/d", "os"}}, "c/d": {}, "e": {},
	}
	for _, c := range []struct {
		from  string
		never []string
		allow []string
		want  string
	}{
		{"a", []string{"c/..."}, nil, "a b c/d"},
		{"a", []string{"c/..."}, []string{"c/d"}, ""},
		{"a", []string{"os"}, nil, "a b os"},
		{"a", []string{"c"}, nil, ""},
		{"e", []string{"e"}, nil, "e"},
	} {
		if got := strings.Join(m.forbiddenImportChain(c.from, c.never, c.allow, map[string]bool{}), " "); got != c.want {
			t.Errorf("import chain from %s to %v: %q, want %q", c.from, c.never, got, c.want)
		}
	}
}

// modulePackages are the packages of the module, by their path in it; "." is its root.
type modulePackages map[string]*goPackage

type goPackage struct {
	fset                 *token.FileSet
	files                []*ast.File // without tests
	imports, testImports []string    // packages of the module are without its name
}

func (m modulePackages) names() []string {
	var names []string
	for name := range m {
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}

// forbiddenImportChain returns a chain of imports from imp to a package that is in never but not in allow, or nil if there is none. It ignores what
// packages outside of the module import.
func (m modulePackages) forbiddenImportChain(imp string, never, allow []string, seen map[string]bool) []string {
	if matchesAnyPattern(never, imp) && !matchesAnyPattern(allow, imp) {
		return []string{imp}
	}
	p := m[imp]
	if p == nil || seen[imp] {
		return nil
	}
	seen[imp] = true
	for _, next := range p.imports {
		if chain := m.forbiddenImportChain(next, never, allow, seen); chain != nil {
			return append([]string{imp}, chain...)
		}
	}
	return nil
}

func matchesAnyPattern(patterns []string, name string) bool {
	return slices.ContainsFunc(patterns, func(p string) bool {
		below, all := strings.CutSuffix(p, "/...")
		return name == below || all && strings.HasPrefix(name, below+"/")
	})
}

type symbolUse struct{ where, what string }

// usesOfImport returns what the package uses of an imported package.
func (p *goPackage) usesOfImport(imported string) []symbolUse {
	var found []symbolUse
	for _, f := range p.files {
		name := importName(f, imported)
		if name == "" {
			continue
		}
		ast.Inspect(f, func(n ast.Node) bool {
			if sel, ok := n.(*ast.SelectorExpr); ok {
				if id, ok := sel.X.(*ast.Ident); ok && id.Name == name {
					found = append(found, symbolUse{p.fset.Position(sel.Pos()).String(), sel.Sel.Name})
				}
			}
			return true
		})
	}
	return found
}

// importName returns the name that a file uses for an import; "" when the file doesn't import it.
func importName(f *ast.File, imported string) string {
	for _, spec := range f.Imports {
		if p, _ := strconv.Unquote(spec.Path.Value); p != imported {
			continue
		}
		if spec.Name != nil {
			return spec.Name.Name
		}
		return path.Base(strings.TrimSuffix(imported, "/v2"))
	}
	return ""
}

func readModule(t *testing.T) modulePackages {
	t.Helper()
	root := top
	text, err := os.ReadFile(filepath.Join(root, "go.mod"))
	first, _, _ := strings.Cut(string(text), "\n")
	module, named := strings.CutPrefix(first, "module ") // read from go.mod, since the module may be published under another name
	if err != nil || !named {
		t.Fatalf("%s is not the module's root: %v", root, err)
	}
	m := modulePackages{}
	err = filepath.WalkDir(root, func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		base := d.Name()
		if d.IsDir() && name != root && (strings.HasPrefix(base, ".") || base == "testdata" || base == "bin") {
			return filepath.SkipDir
		}
		if d.IsDir() || !strings.HasSuffix(base, ".go") {
			return nil
		}
		return m.add(root, module, name)
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(m) < 10 {
		t.Fatalf("only %d packages found: %v, want at least 10", len(m), m.names())
	}
	return m
}

func (m modulePackages) add(root, module, name string) error {
	dir, err := filepath.Rel(root, filepath.Dir(name))
	if err != nil {
		return err
	}
	dir = filepath.ToSlash(dir)
	if filepath.Base(name) == "vendored.go" { // never compiled: see there
		return nil
	}
	p := m[dir]
	if p == nil {
		p = &goPackage{fset: token.NewFileSet()}
		m[dir] = p
	}
	mode := parser.SkipObjectResolution | parser.ParseComments
	if strings.HasSuffix(name, "_test.go") {
		mode |= parser.ImportsOnly
	}
	f, err := parser.ParseFile(p.fset, name, nil, mode)
	if err != nil {
		return err
	}
	for _, spec := range f.Imports {
		imported, err := strconv.Unquote(spec.Path.Value)
		if err != nil {
			return err
		}
		imported = strings.TrimPrefix(imported, module+"/")
		if strings.HasSuffix(name, "_test.go") {
			p.testImports = append(p.testImports, imported)
		} else {
			p.imports = append(p.imports, imported)
		}
	}
	if !strings.HasSuffix(name, "_test.go") {
		p.files = append(p.files, f)
	}
	return nil
}
