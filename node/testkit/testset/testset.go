// Package testset divides this repository's tests into three fixed sets. Each set includes the one before it:
//
//	make test          needs only Go; tests are in this set unless they say otherwise
//	make test-all      adds tests that take long or need another program
//	make test-release  adds tests that take too long for every CI run, and the rest of each [Sample]
//
// The environment variable REDISLAB_TESTS selects the set: empty, "all" or "release". A test declares its set on its first line:
//
//	func TestSoak(t *testing.T) {
//		testset.All.Only(t)
//
// If a test's external program is missing, the test is skipped. .github/CONTRIBUTING.md#tests says what CI makes of
// such a skip, and of a flaky test.
//
// For macOS, call [NeedAddress] before you use 127.0.0.2, and put Unix sockets in [SocketDir].
//
// The manual doesn't show this package's names, so it promises nothing.
package testset

import (
	"fmt"
	"os"
	"testing"

	"redislab/node/base/product"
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

// .ci/runtests looks for these words in the output of tests.
const (
	UsesPeerLog    = "uses a peer:"
	MissingPeerLog = "missing peer:"
)

// Full reports whether tests use all their seeds, and external programs such as redis-server. It is false for the set Quick, which must
// behave the same on every machine, and under go test -short, which is used with the race detector.
func Full() bool { return All.Runs() && !testing.Short() }

// NeedPeers skips the test unless Full reports true.
func NeedPeers(t testing.TB) {
	t.Helper()
	All.Only(t)
	if !Full() {
		t.Skip("go test -short uses no peers")
	}
}

// Peer returns the path of a peer. It puts the test into the set All, and skips it if the peer is missing.
func Peer(t testing.TB, program string) string {
	t.Helper()
	NeedPeers(t)
	path, err := product.LookReal(program)
	Uses(t, program, err)
	return path
}

// Optional is Peer for a test that checks less without the peer.
func Optional(t testing.TB, program string) (path string, ok bool) {
	t.Helper()
	if !Full() {
		return "", false
	}
	path, err := product.LookReal(program)
	if err != nil {
		t.Log(MissingPeerLog, err)
		return "", false
	}
	Uses(t, program, nil)
	return path, true
}

// Uses records that the test runs in real time against a peer, so that make test-all may run it a second time. If the caller's search for
// the peer ended with an error, Uses skips the test, which fails a CI run.
func Uses(t testing.TB, peer string, missing error) {
	t.Helper()
	if missing != nil {
		t.Skip(MissingPeerLog, missing)
	}
	t.Log(UsesPeerLog, peer)
}
