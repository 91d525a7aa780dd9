// Package wire speaks the Redis protocol directly, so that a lesson can show the bytes on the wire:
// raw commands and replies, and a fake replica that asks a master for its data.
//
//	c, err := wire.Dial(ctx, dial, addr)
//	rep, err := c.PSync("?", -1)       // +FULLRESYNC <id> <offset>
//	rdb, err := c.ReadSnapshot()       // the RDB, disk-backed or diskless
//	cmd, err := c.ReadCommand()        // then the command stream
//
// The manual doesn't show this package's names, so it promises nothing.
package wire
