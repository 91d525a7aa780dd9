package shop

import (
	"testing"

	"redislab/lab/sweep"
	"redislab/node/testkit/testset"
)

// TestMain gives make test one fault for each sweep. Learners don't get this file, so their sweeps have all faults.
func TestMain(m *testing.M) {
	if !testset.All.Runs() {
		sweepOptions = []sweep.Option{sweep.Only(sweep.LoseReply)}
	}
	testset.OneThread()
	m.Run()
}
