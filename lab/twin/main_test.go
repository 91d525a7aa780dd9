package twin_test

import (
	"testing"

	"redislab/node/testkit/testset"
)

func TestMain(m *testing.M) {
	testset.OneThread()
	m.Run()
}
