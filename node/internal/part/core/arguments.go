package core

import (
	"strconv"
	"strings"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/resp"
)

// ArgStrings returns the arguments from i on as text.
func ArgStrings(ctx *command.Ctx, i int) []string {
	return resp.ConvertWords[string](ctx.Argv[i:])
}

// IntArg reads argument i as Redis reads integers: no blanks, plus sign or leading zeros.
func IntArg(ctx *command.Ctx, i int) (int64, bool) { return store.ParseInt(ctx.Argv[i]) }

// ArgEqualsFold reports whether an argument is the given word, in upper or lower case.
func ArgEqualsFold(arg []byte, word string) bool { return strings.EqualFold(string(arg), word) }

// ParseLeadingInt parses the number at the beginning of b, as C's atoi does.
func ParseLeadingInt(b []byte) int64 {
	s := strings.TrimLeft(string(b), " \t")
	end := 0
	for end < len(s) && (s[end] >= '0' && s[end] <= '9' || end == 0 && (s[end] == '-' || s[end] == '+')) {
		end++
	}
	v, _ := strconv.ParseInt(s[:end], 10, 64) // text without a number counts as 0
	return v
}

func ArgvBytes(argv [][]byte) (size int) {
	for _, a := range argv {
		size += len(a)
	}
	return size
}

// CopyArgs copies arguments into one block of memory.
func CopyArgs(argv [][]byte) [][]byte {
	block := make([]byte, 0, ArgvBytes(argv))
	own := make([][]byte, len(argv))
	for i, a := range argv {
		at := len(block)
		block = append(block, a...)
		own[i] = block[at:len(block):len(block)]
	}
	return own
}
