package lesson_test

import (
	"testing"

	"github.com/redis/go-redis/v9/logging"

	"redislab/node/testkit/testset"
)

func TestMain(m *testing.M) {
	testset.OneThread()
	logging.Disable() // as the program does
	m.Run()
}
