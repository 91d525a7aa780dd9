package lab_test

import (
	"flag"
	"testing"

	"go.uber.org/goleak"

	"redislab/node/testkit/testset"
)

var rewriteDocs = flag.Bool("rewrite", false, "write the generated files anew")

func TestMain(m *testing.M) {
	testset.OneThread()
	goleak.VerifyTestMain(testset.AwaitingProbes{M: m})
}
