package data

import (
	"redislab/node/command"
	"redislab/node/version"
)

// strictSince reports whether the node has a check that rejects what Redis 7.0 accepted. The default version has none of these, so
// that older programs and files keep working.
func strictSince(c *command.Ctx, since version.Version) bool {
	return c.Speaks != version.All && c.Speaks.Behaves(since)
}
