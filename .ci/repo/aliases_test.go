package repo

import (
	"go/ast"
	"slices"
	"testing"
)

// Package lab has second names for some types, for its users. With both names in our code, a search would miss half.
func TestOurCodeUsesOneNameForEachType(t *testing.T) {
	m := readModule(t)
	aliases := m["lab"].aliasesOfTypesIn("view", "backend", "clock")
	if !slices.Contains(aliases, "Event") {
		t.Fatalf("aliases = %v, want Event among them", aliases)
	}
	for _, name := range m.names() {
		for _, use := range m[name].usesOfImport("redislab/lab") {
			if slices.Contains(aliases, use.what) {
				t.Errorf("%s: lab.%s is an alias: name the type in its own package", use.where, use.what)
			}
		}
	}
}

// aliasesOfTypesIn returns the names that the package gives to types of some others.
func (p *goPackage) aliasesOfTypesIn(packages ...string) (names []string) {
	for _, f := range p.files {
		for n := range ast.Preorder(f) {
			spec, ok := n.(*ast.TypeSpec)
			if !ok || !spec.Assign.IsValid() {
				continue
			}
			if target, ok := spec.Type.(*ast.SelectorExpr); ok {
				if slices.Contains(packages, target.X.(*ast.Ident).Name) {
					names = append(names, spec.Name.Name)
				}
			}
		}
	}
	return names
}
