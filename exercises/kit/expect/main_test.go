package expect_test

import (
	"testing"

	"github.com/redis/go-redis/v9/logging"

	"redislab/node/testset"
)

func TestMain(m *testing.M) {
	testset.OneThread()
	logging.Disable() // the tests break connections on purpose
	m.Run()
}
