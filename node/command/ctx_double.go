package command

import "redislab/node/version"

// ShortDoubles is the release since which a double has no more digits than it needs.
const ShortDoubles = version.Redis72

// Double writes a double in the form of the version that the handler speaks. It hides the Writer's method.
func (c *Ctx) Double(f float64) {
	if c.Speaks.Behaves(ShortDoubles) {
		c.ShortDouble(f)
		return
	}
	c.Writer.Double(f)
}
