// Package repo checks the repository as a whole: the rules about imports, the manual's links and generated parts, the
// paths in scripts, and the module that other projects add. It has only tests.
package repo

import (
	"path/filepath"
	"testing"

	"go.uber.org/goleak"

	"redislab/node/testkit/testset"
)

// top is the repository's top folder.
const top = "../.."

// fromTop returns the way to a file whose name begins at the repository's top.
func fromTop(name string) string { return filepath.Join(top, name) }

func TestMain(m *testing.M) {
	testset.OneThreadIfQuick()
	goleak.VerifyTestMain(testset.AwaitingProbes{M: m})
}
