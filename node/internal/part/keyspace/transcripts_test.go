package keyspace_test

import (
	"testing"

	"redislab/node"
	"redislab/node/internal/nodetest"
)

type sharedMemory int64

func (m sharedMemory) Room(used, more int64) bool { return used+more <= int64(m) }

func TestTranscripts(t *testing.T) {
	nodetest.Run(t, nodetest.Setups{"2mb-shared": func(c *node.Config) { c.Bounds.Shared = sharedMemory(2 << 20) }})
}
