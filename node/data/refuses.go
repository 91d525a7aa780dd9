package data

import (
	"redislab/node/command"
	"redislab/node/version"
)

// refusesSince reports whether the node has a check that rejects what Redis 7.0 accepted. The default version has none of these, so
// that older programs and files keep working.
func refusesSince(c *command.Ctx, since version.Version) bool {
	return c.Speaks != version.All && c.Speaks.Behaves(since)
}
