package moments_test

import (
	"testing"

	"redislab/lab/internal/tests/labtest"
)

func TestMain(m *testing.M) { labtest.Main(m) }
