package data

import (
	"math"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
)

// checkStringLength reports whether a string of size bytes may grow by more. If not, it has replied with an error. What comes from the master
// always fits.
func checkStringLength(c *command.Ctx, size, more int64) bool {
	if c.Server.FromMaster(c) {
		return true
	}
	total := size + more
	if total > c.Server.ConfigInt("proto-max-bulk-len") || total < size || total < more {
		c.Error(command.ErrTooLong)
		return false
	}
	return true
}

func appendCommand(c *command.Ctx) {
	key, more := c.Argv[1], c.Argv[2]
	o, ok := lookupWrite(c, key, store.KindString)
	if !ok {
		return
	}
	total := len(more)
	if o == nil {
		c.DB.Put(key, c.Keys.NewString(more))
	} else {
		total += len(o.Bytes())
		if !checkStringLength(c, int64(total-len(more)), int64(len(more))) {
			return
		}
		o.Append(more)
	}
	c.Changed('$', "append", key)
	c.Int(int64(total))
}

func setrange(c *command.Ctx) {
	key, piece := c.Argv[1], c.Argv[3]
	offset, ok := boundedIntArg(c, 2, 0, math.MaxInt64, command.ErrOffsetRange)
	if !ok {
		return
	}
	o, ok := lookupWrite(c, key, store.KindString)
	if !ok {
		return
	}
	if len(piece) == 0 {
		c.Int(int64(len(bytesOrNil(o))))
		return
	}
	if !checkStringLength(c, offset, int64(len(piece))) {
		return
	}
	if o == nil {
		o = c.DB.Put(key, store.NewBuf(make([]byte, int(offset)+len(piece))))
	}
	b := o.Buf()
	b.B = padWithZeros(b.B, int(offset)+len(piece))
	copy(b.B[offset:], piece)
	c.Changed('$', "setrange", key)
	c.Int(int64(len(b.B)))
}

// padWithZeros extends b with zeros to at least n bytes.
func padWithZeros(b []byte, n int) []byte {
	if n <= len(b) {
		return b
	}
	return append(b, make([]byte, n-len(b))...)
}

func getrange(c *command.Ctx) {
	start, end, ok := intPairArg(c, 2)
	if !ok {
		return
	}
	o, ok := lookupRead(c, c.Argv[1], store.KindString)
	if !ok {
		return
	}
	b := bytesOrNil(o)
	if start < 0 && end < 0 && start > end {
		b = nil
	}
	from, to := clampRange(start, end, int64(len(b)))
	c.Bulk(b[from:to])
}

// clampRange converts an inclusive range to a half-open one inside a string of n bytes. Negative ends count from the end of the
// string. An end before the beginning becomes the first byte, as in Redis.
func clampRange(start, end, n int64) (from, to int64) {
	if start < 0 {
		start = max(start+n, 0)
	}
	if end < 0 {
		end = max(end+n, 0)
	}
	end = min(end, n-1)
	if start > end {
		return 0, 0
	}
	return start, end + 1
}
