//go:build redislab_vendored

package docker

// This file is never compiled. Its imports make go mod vendor copy the programs that findProgram builds, and make go mod tidy keep what
// they need.
import (
	_ "redislab/docker/relay/redislab-relay"
	_ "redislab/node/cmd/redislab-node"
)
