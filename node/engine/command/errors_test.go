package command

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"redislab/node/redis/version"
	"redislab/node/testkit/recording"
)

// errorTexts returns the constants of a file by name.
func errorTexts(t *testing.T, name string) map[string]string {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	texts := map[string]string{}
	ast.Inspect(file, func(n ast.Node) bool {
		if v, ok := n.(*ast.ValueSpec); ok {
			lit := v.Values[0].(*ast.BasicLit)
			texts[v.Names[0].Name] = constant.StringVal(constant.MakeFromLiteral(lit.Value, lit.Kind, 0))
		}
		return true
	})
	return texts
}

// The program of the real server contains each text, letter by letter.
func TestErrorTextsAreRedis(t *testing.T) {
	texts := errorTexts(t, "errors.go")
	if len(texts) < 100 {
		t.Fatalf("found only %d texts, want at least 100", len(texts))
	}
	expectInBinaries(t, texts, version.Redis70)
}

// laterErrors returns the whole replies in errors_versions.go, without the parts of replies.
func laterErrors(t *testing.T) map[string]string {
	texts := errorTexts(t, "errors_versions.go")
	maps.DeleteFunc(texts, func(name, _ string) bool { return !strings.HasPrefix(name, "Err") })
	return texts
}

func TestLaterErrorTextsAreReal(t *testing.T) {
	texts := laterErrors(t)
	delete(texts, "ErrXReadUnbalanced") // the servers put these together from parts
	delete(texts, "ErrReadGroupUnbalanced")
	delete(texts, "ErrXReadUnbalanced88")
	expectInBinaries(t, texts, recording.AllLater()...)
}

// expectInBinaries expects each text in the program of one of the versions.
func expectInBinaries(t *testing.T, texts map[string]string, versions ...version.Version) {
	var program []byte
	for _, v := range versions {
		one, err := os.ReadFile(recording.RequireServerOf(t, v))
		if err != nil {
			t.Fatal(err)
		}
		program = append(program, one...)
	}
	// C prints some of the arguments in other ways.
	formats := regexp.MustCompile(`%[a-z.0-9]+`)
	plain := formats.ReplaceAll(program, []byte("%"))
	for name, text := range texts {
		if name == "ErrPrefix" {
			continue
		}
		want := formats.ReplaceAllString(strings.TrimPrefix(text, ErrPrefix), "%")
		if !bytes.Contains(plain, []byte(want)) {
			t.Errorf("%s: %q is not a text of redis-server", name, text)
		}
	}
}

// Every constant is used, and packages that import this one do not repeat its texts.
func TestErrorTextsAreUsedAndNotRetyped(t *testing.T) {
	texts := errorTexts(t, "errors.go")
	maps.Copy(texts, laterErrors(t))
	delete(texts, "ErrPrefix")
	unused := maps.Clone(texts)
	for dir, files := range moduleFiles(t) {
		own := dir == filepath.Join("node", "engine", "command")
		if !own && !slices.ContainsFunc(files, importsCommand) {
			continue // codecs and machines may not import this package
		}
		for _, file := range files {
			for _, name := range namesUsed(file, own) {
				delete(unused, name)
			}
			if own && (declares(file, "ErrPrefix") || declares(file, "ErrDeniedPrefix")) {
				continue
			}
			for _, lit := range stringLiterals(file) {
				for name, text := range texts {
					if duplicatesErrorText(lit, text) {
						t.Errorf("%s: %q is the text of %s", dir, lit, name)
					}
				}
			}
		}
	}
	for name := range unused {
		t.Errorf("%s is used nowhere: delete it", name)
	}
}

// duplicatesErrorText reports whether lit is an error's text, or begins like one that has arguments.
func duplicatesErrorText(lit, text string) bool {
	head, _, format := strings.Cut(text, "%")
	return lit == text || format && head != ErrPrefix && strings.HasPrefix(lit, head)
}

// moduleFiles returns the module's Go files, without tests, by their folder in the module.
func moduleFiles(t *testing.T) map[string][]*ast.File {
	t.Helper()
	root, files := filepath.Join("..", "..", ".."), map[string][]*ast.File{}
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		dir, err := filepath.Rel(root, filepath.Dir(path))
		files[dir] = append(files[dir], file)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func importsCommand(file *ast.File) bool {
	return slices.ContainsFunc(file.Imports, func(i *ast.ImportSpec) bool { return i.Path.Value == `"redislab/node/engine/command"` })
}

func declares(file *ast.File, name string) bool {
	return slices.ContainsFunc(file.Decls, func(d ast.Decl) bool {
		g, ok := d.(*ast.GenDecl)
		return ok && slices.ContainsFunc(g.Specs, func(s ast.Spec) bool {
			v, ok := s.(*ast.ValueSpec)
			return ok && v.Names[0].Name == name
		})
	})
}

// namesUsed returns the names of package command that a file uses; own is true for a file of that package.
func namesUsed(file *ast.File, own bool) (names []string) {
	declared := map[*ast.Ident]bool{}
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.ValueSpec:
			for _, name := range n.Names {
				declared[name] = true
			}
		case *ast.SelectorExpr:
			if x, ok := n.X.(*ast.Ident); ok && x.Name == "command" {
				names = append(names, n.Sel.Name)
			}
		case *ast.Ident:
			if own && !declared[n] {
				names = append(names, n.Name)
			}
		}
		return true
	})
	return names
}

func stringLiterals(file *ast.File) (texts []string) {
	ast.Inspect(file, func(n ast.Node) bool {
		if lit, ok := n.(*ast.BasicLit); ok && lit.Kind == token.STRING {
			texts = append(texts, constant.StringVal(constant.MakeFromLiteral(lit.Value, lit.Kind, 0)))
		}
		return true
	})
	return texts
}

func TestNotAllowedErrorTexts(t *testing.T) {
	for _, test := range [][2]string{
		{DebugNotAllowed("debug"), "ERR DEBUG command not allowed. If the enable-debug-command option"},
		{DebugNotAllowed("module|load"), "ERR MODULE command not allowed. If the enable-module-command option"},
		{ExecAbortBecause(ErrOOM), "EXECABORT Transaction discarded because of: OOM command not allowed"},
		{UnknownSubcommandOrArgs(toArgv("debug", "a\x00b")), "ERR unknown subcommand or wrong number of arguments for 'a'. Try DEBUG HELP."},
		{WrongArity("config|get"), "ERR wrong number of arguments for 'config|get' command"},
		{fmt.Sprintf(ErrPubSubContextF, "get"), "ERR Can't execute 'get': only (P|S)SUBSCRIBE"},
	} {
		if !strings.HasPrefix(test[0], test[1]) {
			t.Errorf("got %q, want the prefix %q", test[0], test[1])
		}
	}
}
