package lab_test

import (
	"testing"

	"go.uber.org/goleak"

	"redislab/node/testset"
)

func TestMain(m *testing.M) {
	testset.OneThread()
	goleak.VerifyTestMain(testset.AwaitingProbes{M: m})
}
