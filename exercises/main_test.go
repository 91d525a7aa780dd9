package exercises_test

import (
	"net"
	"testing"

	"github.com/redis/go-redis/v9/logging"
	"go.uber.org/goleak"

	"redislab/node/testset"
)

// TestMain fails if a lesson leaves a goroutine behind.
func TestMain(m *testing.M) {
	testset.OneThread()
	logging.Disable()                  // lessons break connections on purpose
	_, _ = net.LookupHost("localhost") // otherwise a simulated lesson creates a channel in Go's resolver, and the next lesson crashes on it
	goleak.VerifyTestMain(m)
}
