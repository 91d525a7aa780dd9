// Package testset divides this repository's tests into three fixed sets. Each set includes the one before it:
//
//	make test          needs only Go; tests are in this set unless they say otherwise
//	make test-all      adds tests that take long or need another program
//	make test-release  adds tests that take too long for every CI run
//
// The environment variable REDISLAB_TESTS chooses the set: empty, "all" or "release". A test names its set in its first line:
//
//	func TestSoak(t *testing.T) {
//		testset.All.Only(t)
package testset

import (
	"fmt"
	"os"
	"os/exec"
	"testing"
)

// Set is a set of tests.
type Set int

// The sets, from the smallest to the largest.
const (
	Quick Set = iota
	All
	Release
)

// Variable is the environment variable that chooses the set.
const Variable = "REDISLAB_TESTS"

// String returns the set's value of Variable.
func (s Set) String() string { return [...]string{"", "all", "release"}[s] }

// Runs reports whether this run includes the set. It panics if Variable names no set, so that a typo can't leave tests out.
func (s Set) Runs() bool {
	name := os.Getenv(Variable)
	for chosen := range Release + 1 {
		if chosen.String() == name {
			return chosen >= s
		}
	}
	panic(fmt.Sprintf("%s is %q: leave it empty, or set it to %q or %q", Variable, name, All, Release))
}

// Only skips the test unless this run includes the set.
func (s Set) Only(t testing.TB) {
	t.Helper()
	if !s.Runs() {
		t.Skipf("runs with %s=%s", Variable, s)
	}
}

// Peer returns the path of a program that a test needs beside Go, such as redis-server. It puts the test into the set All, and skips it
// if the program is missing.
func Peer(t testing.TB, program string) string {
	t.Helper()
	All.Only(t)
	path, err := exec.LookPath(program)
	if err != nil {
		t.Skip(err)
	}
	return path
}
