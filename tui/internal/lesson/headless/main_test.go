package headless_test

import (
	"testing"

	"redislab/node/testkit/testset"
)

func TestMain(m *testing.M) {
	testset.OneThreadIfQuick()
	m.Run()
}
