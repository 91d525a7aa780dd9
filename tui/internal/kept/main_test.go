package kept_test

import (
	"testing"

	"redislab/node/testset"
)

func TestMain(m *testing.M) {
	testset.OneThread()
	m.Run()
}
