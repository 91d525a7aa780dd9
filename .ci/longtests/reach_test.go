package main

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

const (
	helperSource = `package helper
import "redislab/node/testkit/testset"
type Server struct{}
func New() *Server { return nil }
func (*Server) Ask() bool { return testset.Full() }
func Run() {}`

	mixedSource = `package mixed
import (
	"redislab/node/testkit/testset"
	other "example/helper"
)
var seeds = testset.Count(1, 9)
func play() int { return seeds }
func TestMain(m *testing.M) { testset.OneThread() }
func TestDirect(t *testing.T) { testset.All.Only(t) }
func TestThroughDeclarations(t *testing.T) { t.Run("a", func(*testing.T) { play() }) }
func FuzzThroughAHelper(f *testing.F) { other.New().Ask() }
func TestQuick(t *testing.T) { other.Run(); t.play() }
func TestForARelease(t *testing.T) { testset.Release.Only(t); play() }`

	wholeSource = `package whole
import "redislab/node/testkit/testset"
func TestMain(m *testing.M) { isWhole = testset.All.Runs() }
func TestAnything(t *testing.T) { t.Log(isWhole) }`
)

func TestLongTestsAreThoseThatReachTheSet(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{"helper": helperSource, "mixed": mixedSource, "whole": wholeSource} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	got, err := findLongTests([]goPackage{
		{ImportPath: "example/mixed", Dir: dir, XTestGoFiles: []string{"mixed"}},
		{ImportPath: "example/whole", Dir: dir, TestGoFiles: []string{"whole"}},
		{ImportPath: "example/helper", Dir: dir, GoFiles: []string{"helper"}, Deps: []string{testsetPath}},
	})
	if err != nil {
		t.Fatal(err)
	}
	for pkg, want := range map[string][]string{
		"example/mixed": {"TestDirect", "TestThroughDeclarations", "FuzzThroughAHelper"},
		"example/whole": {"TestAnything"},
	} {
		if !slices.Equal(got[pkg], want) {
			t.Errorf("the long tests of %s = %q, want %q", pkg, got[pkg], want)
		}
	}
}
