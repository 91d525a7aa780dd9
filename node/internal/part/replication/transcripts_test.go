package replication_test

import (
	"testing"

	"redislab/node/internal/nodetest"
)

func TestTranscripts(t *testing.T) { nodetest.Run(t, nil) }
