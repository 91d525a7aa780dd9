package aof

import (
	"strconv"

	"redislab/node/resp"
)

// maxElementsPerCommand is the largest number of elements in one command.
const maxElementsPerCommand = 64

// Elements writes a collection as commands: RPUSH, SADD, ZADD or HMSET, with up to 64 elements each.
type Elements struct {
	W    *resp.Writer
	Word string
	Key  string
	Args int // arguments per element: 1, or 2 with a score or a field
	Left int // elements to come

	remaining int // elements that the current command still takes
}

// Next must be called before the arguments of each element are written to W.
func (e *Elements) Next() {
	if e.remaining == 0 {
		e.remaining = min(e.Left, maxElementsPerCommand)
		e.W.Array(2 + e.remaining*e.Args)
		e.W.BulkString(e.Word)
		e.W.BulkString(e.Key)
	}
	e.remaining--
	e.Left--
}

// AppendTime appends the annotation that says when the commands after it were written (aof-timestamp-enabled).
func AppendTime(dst []byte, seconds int64) []byte {
	dst = append(dst, "#TS:"...)
	dst = strconv.AppendInt(dst, seconds, 10)
	return append(dst, '\r', '\n')
}
