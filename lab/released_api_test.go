package lab_test

import (
	"cmp"
	"context"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"io/fs"
	"net"
	"os"
	"path"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"github.com/redis/go-redis/v9"
)

// Programs were written against each commit in testdata/released, where a file lists its exported names, their types, and which types can be
// compared with ==. These programs must keep working: add better names, and keep the old ones as deprecated.
//
// To add a release, check it out in a folder named after the commit, and run this test with REDISLAB_RELEASED=FOLDER. A file named
// COMMIT-parts.txt has lines of that commit that this test didn't list yet when the commit was recorded.
func TestReleasedNamesStay(t *testing.T) {
	if root := os.Getenv("REDISLAB_RELEASED"); root != "" {
		lines, _ := exportedIn(t, root)
		slices.Sort(lines)
		text := strings.Join(slices.Compact(lines), "\n") + "\n"
		if err := os.WriteFile(filepath.Join("testdata/released", filepath.Base(root)+".txt"), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	lines, tree := exportedIn(t, "..")
	now := map[string]bool{
		"node/acl func (*Users) Load(string, string) ([]*User, error)": true, // later releases have another result, and Go allows only one
		"node/stream comparable Trim":                                  true, // later releases have a function in it
		// No manual has shown these.
		"lab/control member Options.BeforeRepair(context.Context) (error)": true,
		"lab/control member Options.InspectBeforeReset bool":               true,
		"lab/twin func (*Report) IsAccepted() (bool)":                      true,
		// Only a parameter's name has changed.
		"node/store func (*ZSet) Change(*Limits, []byte, func(old float64, there bool) (score float64, set bool)) ()": true,
	}
	for _, line := range lines {
		now[line], now[tree.canonicalAPILine(line)] = true, true
	}
	files, err := filepath.Glob("testdata/released/*.txt")
	if err != nil || len(files) < 5 {
		t.Fatalf("lists of released names = %v, %v; want at least 5", files, err)
	}
	for _, file := range files {
		released, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(string(released)) {
			if line = strings.TrimSpace(line); !now[line] && !now[tree.canonicalAPILine(line)] {
				t.Errorf("%s: no longer true: %s", file, line)
			}
		}
	}
}

// parsedCheckout has the parsed packages of a checkout. Type-checking them with all their imports would take seconds.
type parsedCheckout struct {
	t     *testing.T
	root  string
	files map[string][]*ast.File // by the package's folder
}

// exportedIn lists what docker, node, exercises and all packages in lab and exercises/kit export, a line each: "lab func (*Node) Addr()
// (string)". It adds the fields and methods of all other types that these lines lead to, and of their parts. It also returns the parsed source.
func exportedIn(t *testing.T, root string) (lines []string, s *parsedCheckout) {
	s = &parsedCheckout{t, root, map[string][]*ast.File{}}
	seen := map[string]bool{}
	var add func(dir, onlyType string)
	add = func(dir, onlyType string) {
		if seen[dir+"."] || seen[dir+"."+onlyType] {
			return
		}
		seen[dir+"."+onlyType] = true
		for _, f := range s.parse(dir) {
			for _, n := range declarations(f) {
				if onlyType != "" && typeOf(n) != onlyType {
					continue
				}
				if spec, ok := n.(*ast.TypeSpec); ok && onlyType != "" && !strings.Contains(dir, "/internal") {
					for _, part := range s.partsOf(dir, spec) {
						add(dir, part)
					}
				}
				described := s.describeAPI(dir, f, n)
				for _, line := range described {
					lines = append(lines, dir+" "+line)
				}
				for _, name := range mentionedBy(n, described) {
					pkg, local, _ := strings.Cut(name, ".")
					if from, ours := importedFrom(f, pkg); ours && local != "" {
						add(from, local)
					} else if ast.IsExported(name) {
						add(dir, name)
					}
				}
			}
		}
	}
	for _, dir := range promisedPackages(t, root) {
		add(dir, "")
	}
	return lines, s
}

// partsOf returns the types of the same package that come with a type although no signature names them: those that a struct is made of, as
// store.DB is of store.Dict, and those that a caller gets from an interface by a type assertion, as store.Hash from store.Value.
func (s *parsedCheckout) partsOf(dir string, spec *ast.TypeSpec) (parts []string) {
	switch t := spec.Type.(type) {
	case *ast.StructType:
		for _, field := range t.Fields.List {
			parts = append(parts, typeNamePattern.FindAllString(types.ExprString(field.Type), -1)...)
		}
	case *ast.InterfaceType:
		parts = s.implementers(dir, exportedMembers(t))
	}
	return parts
}

// implementers returns the package's types that have all the methods. A struct that has some may get the others from an embedded field.
func (s *parsedCheckout) implementers(dir string, methods []string) (names []string) {
	count, embeds := map[string]int{}, map[string]bool{}
	for _, f := range s.parse(dir) {
		for _, n := range declarations(f) {
			switch n := n.(type) {
			case *ast.FuncDecl:
				if n.Recv != nil && slices.Contains(methods, n.Name.Name+signature(n.Type)) {
					count[typeOf(n)]++
				}
			case *ast.TypeSpec:
				embeds[n.Name.Name] = slices.ContainsFunc(exportedMembers(n.Type), func(m string) bool { return strings.HasPrefix(m, "embedded ") })
			}
		}
	}
	for name := range count {
		if count[name] == len(methods) || embeds[name] {
			names = append(names, name)
		}
	}
	return names
}

func promisedPackages(t *testing.T, root string) []string {
	dirs := []string{"docker", "node", "exercises"}
	for _, top := range []string{"lab", "exercises/kit"} {
		err := fs.WalkDir(os.DirFS(root), top, func(dir string, d fs.DirEntry, err error) error {
			if err == nil && d.IsDir() {
				if d.Name() == "testdata" || d.Name() == "internal" {
					return fs.SkipDir
				}
				dirs = append(dirs, dir)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return dirs
}

// typeOf returns the name of the type that a declaration defines or adds a method to; "" for any other declaration.
func typeOf(n ast.Node) string {
	if spec, ok := n.(*ast.TypeSpec); ok {
		return spec.Name.Name
	}
	if f, ok := n.(*ast.FuncDecl); ok && f.Recv != nil {
		return typeNamePattern.FindString(types.ExprString(f.Recv.List[0].Type))
	}
	return ""
}

// mentionedBy returns the words that may name a type in the lines of a declaration, or in the definition of an exported type.
func mentionedBy(n ast.Node, lines []string) []string {
	text := ""
	for _, line := range lines {
		if m := apiLinePattern.FindStringSubmatch(". " + line); m != nil {
			text += " " + m[5]
		}
	}
	if spec, ok := n.(*ast.TypeSpec); ok && spec.Name.IsExported() {
		if _, isStruct := spec.Type.(*ast.StructType); !isStruct {
			text += " " + types.ExprString(spec.Type)
		}
	}
	return typeNamePattern.FindAllString(strings.ReplaceAll(text, "...", " "), -1)
}

var (
	// apiLinePattern splits a line into its folder, its kind, the type that it belongs to, its own name, and the types that it mentions.
	apiLinePattern  = regexp.MustCompile(`^(\S+) (func \(\*?|member |comparable |func )(\w*)(\) \w+|\.\w+|)(.*)$`)
	typeNamePattern = regexp.MustCompile("`.*`|[\\w.]*\\w") // or a struct tag, which stays as it is
)

// canonicalAPILine rewrites a line so that it names each type by the package that defines it. A type may therefore move to another package if
// an alias stays behind, but only with all its fields and methods. Lines for types, constants and variables stay as they are.
func (s *parsedCheckout) canonicalAPILine(line string) string {
	m := apiLinePattern.FindStringSubmatch(line)
	if m == nil {
		return line
	}
	dir, kind, owner, member, rest := m[1], m[2], m[3], m[4], m[5]
	rest = typeNamePattern.ReplaceAllStringFunc(rest, func(name string) string { return s.resolveAlias(dir, name) })
	if kind == "func " {
		return dir + " " + kind + owner + rest
	}
	if defined := s.resolveAlias(dir, owner); defined != owner {
		return kind + defined + member + rest
	}
	return line
}

// resolveAlias follows aliases from a type's name, as written in the package in dir, to its definition: "view.Event". It returns any other
// word unchanged.
func (s *parsedCheckout) resolveAlias(dir, name string) string {
	pkg, local, qualified := strings.Cut(name, ".")
	for _, f := range s.parse(dir) {
		if from, ours := importedFrom(f, pkg); qualified && ours {
			return s.resolveAlias(from, local)
		}
		for _, n := range declarations(f) {
			if spec, ok := n.(*ast.TypeSpec); ok && spec.Name.Name == name {
				if spec.Assign.IsValid() {
					return s.resolveAlias(dir, types.ExprString(spec.Type))
				}
				return path.Base(dir) + "." + name
			}
		}
	}
	return name
}

// importedFrom returns the folder of the module's package that a file imports under the given name.
func importedFrom(f *ast.File, name string) (dir string, ok bool) {
	for _, imported := range f.Imports {
		dir, ours := strings.CutPrefix(strings.Trim(imported.Path.Value, `"`), "redislab/")
		if ours && cmp.Or(imported.Name, ast.NewIdent(path.Base(dir))).Name == name {
			return dir, true
		}
	}
	return "", false
}

// A moved type matches its released lines only through its alias, and only with the same signatures.
func TestCanonicalFollowsAliases(t *testing.T) {
	s := &parsedCheckout{t, "..", map[string][]*ast.File{}}
	for _, c := range []struct {
		released, now string
		same          bool
	}{
		{"lab func (NodeSpec) Role() (Role)", "lab/backend func (NodeSpec) Role() (view.Role)", true},
		{"lab member View.Faults []Fault", "lab/view member View.Faults []Fault", true},
		{"lab comparable Fault", "lab/netfault/rule comparable Rule", true},
		{"lab func (NodeSpec) Role() (Role)", "lab/backend func (NodeSpec) Role() (view.Health)", false},
		{"lab func (NodeSpec) Role() (Role)", "lab/backend func (*NodeSpec) Role() (view.Role)", false},
		{"lab member Gone.Name string", "lab/view member Gone.Name string", false},
		{"lab member Backend.Name() (string)", "lab/proc member Backend.Name() (string)", false},
		{"lab func KeyIn(int) (string)", "lab/view func KeyIn(int) (string)", false},
		{"lab type View", "lab/view type View", false},
		{"lab const Master", "lab/view const Master", false},
	} {
		if a, b := s.canonicalAPILine(c.released), s.canonicalAPILine(c.now); (a == b) != c.same {
			t.Errorf("%q == %q is %t, want %t", a, b, a == b, c.same)
		}
	}
}

func (s *parsedCheckout) parse(dir string) []*ast.File {
	if files, ok := s.files[dir]; ok {
		return files
	}
	names, err := filepath.Glob(filepath.Join(s.root, dir, "*.go"))
	if err != nil {
		s.t.Fatal(err)
	}
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		f, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			s.t.Fatal(err)
		}
		s.files[dir] = append(s.files[dir], f)
	}
	return s.files[dir]
}

// declarations returns a file's declarations and the specs in them.
func declarations(f *ast.File) (all []ast.Node) {
	for _, d := range f.Decls {
		all = append(all, d)
		if group, ok := d.(*ast.GenDecl); ok {
			for _, spec := range group.Specs {
				all = append(all, spec)
			}
		}
	}
	return all
}

// describeAPI returns what callers can see of a declaration. Parameters have no names.
func (s *parsedCheckout) describeAPI(dir string, f *ast.File, n ast.Node) (lines []string) {
	switch n := n.(type) {
	case *ast.FuncDecl:
		receiver := ""
		if n.Recv != nil {
			receiver = "(" + types.ExprString(n.Recv.List[0].Type) + ") "
		}
		if n.Name.IsExported() && (receiver == "" || ast.IsExported(strings.TrimLeft(receiver, "(*"))) {
			lines = append(lines, "func "+receiver+n.Name.Name+signature(n.Type))
		}
	case *ast.GenDecl:
		for _, spec := range n.Specs {
			if values, ok := spec.(*ast.ValueSpec); ok {
				for _, name := range values.Names {
					if name.IsExported() {
						lines = append(lines, n.Tok.String()+" "+name.Name)
					}
				}
			}
		}
	case *ast.TypeSpec:
		if !n.Name.IsExported() {
			break
		}
		lines = append(lines, "type "+n.Name.Name)
		if s.isComparable(dir, f, n.Type) {
			lines = append(lines, "comparable "+n.Name.Name)
		}
		for _, member := range exportedMembers(n.Type) {
			lines = append(lines, "member "+n.Name.Name+"."+member)
		}
	}
	return lines
}

// foreignTypes has the types of other modules that ours contain by value.
var foreignTypes = map[string]reflect.Type{
	"atomic.Int64":       reflect.TypeFor[atomic.Int64](),
	"atomic.Pointer":     reflect.TypeFor[atomic.Pointer[int]](),
	"context.CancelFunc": reflect.TypeFor[context.CancelFunc](),
	"context.Context":    reflect.TypeFor[context.Context](),
	"io.Writer":          reflect.TypeFor[io.Writer](),
	"net.Conn":           reflect.TypeFor[net.Conn](),
	"net.Listener":       reflect.TypeFor[net.Listener](),
	"redis.Cmder":        reflect.TypeFor[redis.Cmder](),
	"sync.Map":           reflect.TypeFor[sync.Map](),
	"sync.Mutex":         reflect.TypeFor[sync.Mutex](),
	"sync.Once":          reflect.TypeFor[sync.Once](),
	"sync.WaitGroup":     reflect.TypeFor[sync.WaitGroup](),
	"syscall.Signal":     reflect.TypeFor[syscall.Signal](),
	"testing.TB":         reflect.TypeFor[testing.TB](),
	"time.Duration":      reflect.TypeFor[time.Duration](),
	"time.Time":          reflect.TypeFor[time.Time](),
	"unsafe.Pointer":     reflect.TypeFor[unsafe.Pointer](),
}

// isComparable reports whether == works on a type that is written in the file f of the package in dir.
func (s *parsedCheckout) isComparable(dir string, f *ast.File, t ast.Expr) bool {
	switch t := t.(type) {
	case *ast.FuncType, *ast.MapType:
		return false
	case *ast.ArrayType:
		return t.Len != nil && s.isComparable(dir, f, t.Elt)
	case *ast.StructType:
		return !slices.ContainsFunc(t.Fields.List, func(field *ast.Field) bool { return !s.isComparable(dir, f, field.Type) })
	case *ast.IndexExpr:
		return s.isComparable(dir, f, t.X)
	case *ast.IndexListExpr:
		return s.isComparable(dir, f, t.X)
	case *ast.Ident:
		return s.isNamedTypeComparable(dir, t.Name)
	case *ast.SelectorExpr:
		if from, ours := importedFrom(f, types.ExprString(t.X)); ours {
			return s.isNamedTypeComparable(from, t.Sel.Name)
		}
		foreign, known := foreignTypes[types.ExprString(t)]
		if !known {
			s.t.Errorf("%s: add %s to foreignTypes", dir, types.ExprString(t))
		}
		return !known || foreign.Comparable()
	}
	return true // a pointer, a channel or an interface
}

func (s *parsedCheckout) isNamedTypeComparable(dir, name string) bool {
	for _, f := range s.parse(dir) {
		for _, n := range declarations(f) {
			if spec, ok := n.(*ast.TypeSpec); ok && spec.Name.Name == name {
				return s.isComparable(dir, f, spec.Type)
			}
		}
	}
	return true // predeclared
}

// signature returns the types of the parameters and results.
func signature(f *ast.FuncType) string {
	list := func(fields *ast.FieldList) string {
		var all []string
		if fields != nil {
			for _, p := range fields.List {
				for range max(1, len(p.Names)) {
					all = append(all, types.ExprString(p.Type))
				}
			}
		}
		return "(" + strings.Join(all, ", ") + ")"
	}
	return list(f.Params) + " " + list(f.Results)
}

// exportedMembers returns the exported fields of a struct with their tags, or the methods of an interface.
func exportedMembers(t ast.Expr) (all []string) {
	var fields *ast.FieldList
	switch t := t.(type) {
	case *ast.StructType:
		fields = t.Fields
	case *ast.InterfaceType:
		fields = t.Methods
	default:
		return nil
	}
	for _, f := range fields.List {
		if embedded := types.ExprString(f.Type); f.Names == nil && ast.IsExported(embedded[strings.LastIndexAny(embedded, "*.")+1:]) {
			all = append(all, "embedded "+embedded)
		}
		for _, name := range f.Names {
			if !name.IsExported() {
				continue
			}
			if f.Tag != nil {
				all = append(all, name.Name+" "+f.Tag.Value)
			}
			if method, ok := f.Type.(*ast.FuncType); ok && fields.Opening.IsValid() {
				all = append(all, name.Name+signature(method))
			} else {
				all = append(all, name.Name+" "+types.ExprString(f.Type))
			}
		}
	}
	return all
}
