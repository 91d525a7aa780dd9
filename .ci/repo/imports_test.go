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

// importRule says which packages some others must never import, directly or indirectly.
type importRule struct {
	from          []string // packages; "x/..." includes everything below x
	except        []string
	forbidden     []string
	allowed       []string // exceptions to never
	isDirectOnly  bool     // it holds only for the packages' own imports
	includesTests bool     // it also holds for test files
	reason        string
}

// importRules returns the rules that keep imports running one way. Names are relative to the module.
func importRules() []importRule {
	backends := []string{"lab/inproc", "lab/proc", "docker/..."}
	program := []string{"tui", "tui/internal/cli", "tui/redislab", "tui/internal/cli/manual"}
	pictures := []string{"tui/internal/draw/topo", "tui/internal/draw/lanes", "tui/internal/draw/flow", "tui/internal/draw/slots", "tui/internal/draw/beliefs", "tui/internal/draw/graph"}
	pure := []string{"node/resp", "node/redis/rdb", "node/redis/aof", "node/machine/repl", "node/internal/part/clients/pubsub", "node/internal/part/clients/tracking", "node/engine/store", "node/engine/stream", "node/redis/listpack", "node/redis/lzf", "node/machine/sentinel", "node/machine/cluster", "node/machine/slotsync", "node/redis/slot", "node/machine/sim", "node/engine/acl", "node/client/dialog"}
	machines := []string{"node/machine/repl", "node/internal/part/clients/pubsub", "node/internal/part/clients/tracking", "node/machine/sentinel", "node/machine/cluster", "node/machine/slotsync"}
	wire := []string{"node/resp", "node/redis/event", "node/redis/slot", "node/redis/why", "node/redis/bus", "node/base/cert", "node/redis/version", // what any Redis says, names for what it does, and what it is secured with
		"node/base/files", "node/base/syserr", "node/base/bilingual", "node/base/product"} // how systems differ, text in two languages, and which programs are ours
	wire = append(wire, "node/redis/confline")                                                                            // the syntax of any redis.conf
	wire = append(wire, "node/base/process")                                                                              // locks on files
	wire = append(wire, "node/base/sparse")                                                                               // a queue of bytes
	wire = append(wire, "node/client/cli", "node/client/clusteradmin", "node/client/dialog", "node/client/secure")        // a client that works with any Redis
	wire = append(wire, "node/client/check", "node/redis/aof", "node/redis/rdb", "node/redis/listpack", "node/redis/lzf") // checkers for the files of any Redis
	return []importRule{
		{from: []string{"node/..."}, forbidden: []string{"lab/...", "exercises/...", "tui/...", "docker/..."}, includesTests: true,
			reason: "a node is a server of its own: it knows nothing of labs and lessons"},
		{from: []string{"lab/..."}, forbidden: []string{"exercises/...", "tui/..."}, includesTests: true,
			reason: "the lab serves anybody's go test, not only our lessons"},
		{from: []string{"lab/..."}, except: []string{"lab/inproc", "lab/miniredis/..."}, forbidden: []string{"node/..."}, allowed: wire,
			reason: "only the in-process backend and the stand-in for miniredis know our own node: the others run any Redis"},
		{from: []string{"lab"}, forbidden: backends,
			reason: "a lab takes a backend as an argument"},
		{from: []string{"lab/view"}, forbidden: []string{"lab", "lab/backend", "lab/base/clock", "lab/backend/netfault", "lab/internal/...", "net", "net/...", "crypto/tls", "os", "os/...", goRedisModule + "/..."},
			allowed: []string{"lab/base/bytesize"},
			reason:  "a view is plain data and pure functions, so it also describes deployments that no lab runs"},
		{from: []string{"lab/evidence/configcheck", "lab/base/seal"},
			forbidden: []string{"lab/backend", "net", "net/http", "os/exec"},
			reason:    "explain uses it, and must be unable to dial or to start a process"},
		{from: []string{"lab/evidence/internal/health"}, forbidden: []string{"lab/evidence/internal/rules"},
			reason: "an all-clear must not depend on which causes the rules know"},
		{from: []string{"lab/backend", "lab/internal/..."}, forbidden: []string{"lab"},
			reason: "the contract and the machinery are below the lab, and declare what they need from it"},
		{from: []string{"lab/...", "node/..."}, except: []string{"lab/twin/internal/deploy", "lab/twin/..."},
			forbidden: []string{"github.com/compose-spec/...", "go.yaml.in/...", "mvdan.cc/..."},
			reason:    "the parsers of deployment files stay out of the module that other people's tests import"},
		{from: []string{"node/...", "lab/...", "exercises/..."}, reason: "it is for tests",
			forbidden: []string{"node/internal/nodetest", "lab/internal/tests/testkit", "exercises/internal/lessontest",
				"lab/evidence/internal/statetest"}},
		{from: []string{"exercises/..."}, except: []string{"exercises/internal/lessontest", "exercises/suite"},
			forbidden: append([]string{"node/...", "tui/..."}, backends...), allowed: wire,
			reason: "a lesson runs on every backend alike and without a terminal"},
		{from: pictures, forbidden: []string{"lab", "lab/backend", "lab/backend/netfault"}, isDirectOnly: true,
			reason: "pictures are drawn from lab/view, so they need no running lab"},
		{from: append([]string{"tui/internal/ui/i18n", "tui/internal/ui/widget"}, pictures...), forbidden: []string{goRedisModule + "/..."},
			reason: "texts and pictures take plain data: a package that reaches go-redis's types through kit or lab " +
				"compiles its generic methods again (Go issue 56718)"},
		{from: []string{"tui/..."}, except: program, forbidden: backends,
			reason: "only the program itself names backends"},
		{from: []string{"tui/..."}, except: program, forbidden: []string{"node", "node/engine/data", "node/engine/store", "node/engine/command"},
			reason: "the terminal program sees nodes as any client does"},
		{from: []string{"docker/..."}, forbidden: []string{"node/...", "exercises/...", "tui/..."}, allowed: wire,
			reason: "containers are a backend like the others"},
		{from: []string{"node/resp", "node/redis/rdb", "node/redis/aof"}, forbidden: []string{"node", "node/engine/command", "node/engine/config", "node/engine/data", "node/internal/part/clients/pubsub", "node/machine/repl", "node/engine/store"},
			reason: "a codec imports nothing of the module but codecs"},
		{from: []string{"node/engine/stream", "node/redis/listpack", "node/redis/lzf"}, forbidden: []string{"node", "node/engine/command", "node/engine/config", "node/engine/data", "node/engine/store", "node/redis/rdb"},
			reason: "the structure of a value knows nothing of keys and files"},
		{from: machines, forbidden: []string{"node", "node/engine/command", "node/engine/config", "node/engine/data", "node/engine/store"},
			reason: "a machine imports nothing of the module but codecs"},
		{from: []string{"node/...", "lab/...", "exercises/...", "tui/..."}, forbidden: []string{"node/testkit/recording", "node/testkit/testcert", "node/testkit/mutate", "node/testkit/planted"},
			reason: "what real Redis said is for tests, as are certificates made on the spot, and planted bugs"},
		{from: []string{"node/client/cli", "node/client/clusteradmin", "node/client/dialog", "node/client/secure"}, forbidden: []string{"node", "node/engine/data", "node/engine/store", "node/io/host"},
			reason: "redis-cli sees a server as any client does"},
		{from: []string{"node/..."}, except: []string{"node", "node/internal/..."}, forbidden: []string{"node/internal/..."}, isDirectOnly: true,
			reason: "only package node wires the parts together"},
		{from: []string{"node/io/host"}, forbidden: []string{"node", "node/engine/command", "node/engine/config", "node/engine/data", "node/engine/store", "node/resp", "node/machine/repl", "node/machine/sentinel"},
			reason: "every part of a node stands on the host, so it knows none of them"},
		{from: []string{"node/internal/part/core/metrics", "node/io/migrate", "node/base/process", "node/base/thread"}, forbidden: []string{"node", "node/engine/command", "node/engine/config", "node/engine/data", "node/engine/store"},
			reason: "what they do needs nothing of a node"},
		{from: []string{"node/io/transport", "node/io/link"}, forbidden: []string{"node", "node/engine/command", "node/engine/config", "node/engine/data", "node/engine/store", "node/resp", "node/machine/repl", "node/machine/sentinel", "node/engine/persist"},
			reason: "connections carry bytes; what they mean is the business of who reads them"},
		{from: []string{"node/machine/sentinel", "node/machine/cluster"}, forbidden: []string{"sync", "sync/..."},
			reason: "the machine belongs to whoever holds the node's lock"},
		{from: []string{"tui/internal/lesson/step"}, isDirectOnly: true,
			forbidden: []string{"github.com/charmbracelet/...", "tui/internal/page/...", "tui/internal/lesson/console", "net", "os", "sync/..."},
			reason:    "the step machine only decides, and the lesson's page carries that out"},
		{from: []string{"node/redis/rdb"}, forbidden: []string{"time"},
			reason: "times are numbers in the data"},
		{from: pure, forbidden: []string{"net", "os", "os/...", "syscall", "log", "log/..."},
			reason: "codecs, machines and the keyspace get what they need as arguments and return what to do"},
	}
}

// clockFreePackages returns the packages that must take the time as an argument.
func clockFreePackages() []string {
	return []string{"node/resp", "node/redis/rdb", "node/redis/aof", "node/machine/repl", "node/internal/part/clients/pubsub", "node/internal/part/clients/tracking", "node/engine/store", "node/engine/stream", "node/machine/sentinel", "node/machine/cluster", "node/redis/slot", "node/machine/sim", "node/engine/command",
		"node/engine/config", "node/engine/data", "node/engine/acl", "lab/view", "lab/view/rule", "tui/internal/lesson/step"}
}

func TestBoundaries(t *testing.T) {
	m := readModule(t)
	t.Run("imports run one way", func(t *testing.T) { checkImportRules(t, m) })
	t.Run("time is an argument", func(t *testing.T) { checkNoClockUse(t, m) })
	t.Run("no hidden state", func(t *testing.T) { checkNoHiddenState(t, m) })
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
	for _, name := range clockFreePackages() {
		if m[name] == nil {
			t.Errorf("there is no package %s", name)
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
	mode := parser.SkipObjectResolution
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
