package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
)

const testsetPath = "redislab/node/testkit/testset"

// sameInBothSets has the names of package testset that give a test nothing more to check in make test-all.
var sameInBothSets = []string{
	"AwaitingProbes", "KeepMemory", "NeedAddress", "OneThread", "OneThreadIfQuick", "SocketDir",
	"Quick", "Release", "Sample", "SampleSize",
}

// declaration is a top-level name. A method counts as a part of its receiver's type.
type declaration struct{ pkg, name string }

// useGraph has, for each declaration, those that use it.
type useGraph map[declaration][]declaration

var testName = regexp.MustCompile(`^(Test|Fuzz|Example)`)

// findLongTests returns the names of the tests that depend on the set, by package.
func findLongTests(packages []goPackage) (map[string][]string, error) {
	users := useGraph{}
	var tests []declaration
	for _, p := range packages {
		files := slices.Concat(p.TestGoFiles, p.XTestGoFiles)
		if slices.Contains(p.Deps, testsetPath) {
			files = append(files, p.GoFiles...)
		}
		for _, name := range files {
			name = filepath.Join(p.Dir, name)
			file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
			if err != nil {
				return nil, err
			}
			tests = append(tests, users.addFile(p.ImportPath, file)...)
		}
	}

	isLong := map[declaration]bool{}
	for d := range users {
		if d.pkg == testsetPath && !slices.Contains(sameInBothSets, d.name) {
			users.mark(d, isLong)
		}
	}
	long := map[string][]string{}
	for _, test := range tests {
		if isLong[test] {
			long[test.pkg] = append(long[test.pkg], test.name)
		}
	}
	return long, nil
}

// mark adds d and everything that reaches it to marked.
func (g useGraph) mark(d declaration, marked map[declaration]bool) {
	if marked[d] {
		return
	}
	marked[d] = true
	for _, user := range g[d] {
		g.mark(user, marked)
	}
}

// addFile adds what a file's declarations use, and returns its tests.
func (g useGraph) addFile(pkg string, file *ast.File) (tests []declaration) {
	imports := importsByName(file)
	testMain := declaration{pkg, "TestMain"}
	for _, decl := range file.Decls {
		for name, node := range declaredBy(decl) {
			d := declaration{pkg, name}
			g.addUses(d, node, imports)
			if d != testMain && isTestOfSetAll(node) {
				tests = append(tests, d)
				g[testMain] = append(g[testMain], d)
			}
		}
	}
	return tests
}

// isTestOfSetAll reports whether node is a test that doesn't begin by keeping itself for a release.
func isTestOfSetAll(node ast.Node) bool {
	f, ok := node.(*ast.FuncDecl)
	if !ok || f.Recv != nil || !testName.MatchString(f.Name.Name) || len(f.Body.List) == 0 {
		return false
	}
	first, ok := f.Body.List[0].(*ast.ExprStmt)
	return !ok || types.ExprString(first.X) != "testset.Release.Only(t)"
}

func (g useGraph) addUses(user declaration, node ast.Node, imports map[string]string) {
	ast.Inspect(node, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.Ident:
			used := declaration{user.pkg, n.Name}
			g[used] = append(g[used], user)
		case *ast.SelectorExpr:
			if x, ok := n.X.(*ast.Ident); ok && imports[x.Name] != "" {
				used := declaration{imports[x.Name], n.Sel.Name}
				g[used] = append(g[used], user)
			}
			g.addUses(user, n.X, imports)
			return false
		}
		return true
	})
}

func importsByName(file *ast.File) map[string]string {
	imports := map[string]string{}
	for _, spec := range file.Imports {
		imported, _ := strconv.Unquote(spec.Path.Value) // the parser has accepted it
		name := path.Base(imported)
		if spec.Name != nil {
			name = spec.Name.Name
		}
		imports[name] = imported
	}
	return imports
}

// declaredBy returns the names that decl declares, each with its code.
func declaredBy(decl ast.Decl) map[string]ast.Node {
	declared := map[string]ast.Node{}
	switch decl := decl.(type) {
	case *ast.FuncDecl:
		declared[ownerOf(decl)] = decl
	case *ast.GenDecl:
		for _, spec := range decl.Specs {
			switch spec := spec.(type) {
			case *ast.TypeSpec:
				declared[spec.Name.Name] = spec
			case *ast.ValueSpec:
				for _, name := range spec.Names {
					declared[name.Name] = spec
				}
			}
		}
	}
	return declared
}

// ownerOf returns the name of a function, or of a method's type. Like TestMain, init runs before every test.
func ownerOf(f *ast.FuncDecl) string {
	if f.Recv != nil {
		for n := range ast.Preorder(f.Recv.List[0].Type) {
			if name, ok := n.(*ast.Ident); ok {
				return name.Name
			}
		}
	}
	if f.Name.Name == "init" {
		return "TestMain"
	}
	return f.Name.Name
}
