package rdb

import "redislab/node/redis/listpack"

// listpackElems checks a listpack and appends its elements to dst. Strings point into blob, and numbers into mem.
func listpackElems(dst [][]byte, mem *arena, blob []byte) ([][]byte, error) {
	rest, want, err := listpack.Elements(blob)
	if err != nil {
		return dst, corruptError("%v", err)
	}
	before := len(dst)
	for len(rest) > 0 {
		e, size, err := listpack.Read(rest)
		if err != nil {
			return dst, corruptError("%v", err)
		}
		if e.Text == nil {
			e.Text = mem.allocDecimal(e.Int)
		}
		dst, rest = append(dst, e.Text), rest[size:]
	}
	if err := listpack.CheckCount(want, len(dst)-before); err != nil {
		return dst, corruptError("%v", err)
	}
	return dst, nil
}
