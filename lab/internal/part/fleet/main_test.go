package fleet_test

import (
	"flag"
	"testing"

	"redislab/lab/internal/tests/labtest"
)

var rewriteDocs = flag.Bool("rewrite", false, "write the generated files anew")

func TestMain(m *testing.M) { labtest.Main(m) }
