package dump_test

import (
	"strings"
	"testing"

	"redislab/lab/internal/nodes/dump"
	"redislab/lab/internal/tests/testkit"
	"redislab/node/resp"
)

func array(words ...string) (v resp.Value) {
	for _, w := range words {
		v.Items = append(v.Items, resp.Value{Kind: resp.BulkString, Text: w})
	}
	return v
}

func TestFormatAllKeys(t *testing.T) {
	replies := map[string]resp.Value{
		"KEYS *": array("z", "x", "u", "t", "s", "l", "h"),
		"TYPE h": {Text: "hash"}, "HGETALL h": array("f", "v"), "PTTL h": {Int: -1},
		"TYPE l": {Text: "list"}, "LRANGE l 0 -1": array("b", "a"),
		"TYPE s": {Text: "set"}, "SMEMBERS s": array("b", "a"),
		"TYPE t": {Text: "string"}, "GET t": {Text: "a\n"}, "PTTL t": {Int: 1600},
		"TYPE x": {Text: "stream"}, "XRANGE x - +": {Items: []resp.Value{
			{Items: []resp.Value{{Text: "1-0"}, array("f", "v")}},
		}},
		"TYPE z": {Text: "zset"}, "ZRANGE z 0 -1 WITHSCORES": array("m", "1"),
	}
	got := dump.FormatAllKeys(func(command ...string) resp.Value { return replies[strings.Join(command, " ")] })
	testkit.Equal(t, "dump", got, `h  hash  "f" "v"
l  list  "b" "a"
s  set  "a" "b"
t  string  "a\n"  (2s left)
u  (the node does not tell its value)
x  stream  "1-0 f v"
z  zset  "m" "1"
`)
}
