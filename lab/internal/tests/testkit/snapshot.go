package testkit

import (
	"bytes"
	"strconv"
	"strings"

	"redislab/node/redis/rdb"
)

// Snapshot describes an RDB file.
type Snapshot struct {
	ReplID         string // "" for none
	Offset, MadeAt int
	Keys           string // separated by spaces; each has its name as its value
}

// String returns the file's content.
func (s Snapshot) String() string {
	var file bytes.Buffer
	e := rdb.NewEncoder(&file, rdb.Options{Checksum: true})
	_ = e.Header() // a buffer takes every write
	_ = e.Aux("ctime", strconv.Itoa(s.MadeAt))
	if s.ReplID != "" {
		_ = e.Aux("repl-id", s.ReplID)
		_ = e.Aux("repl-offset", strconv.Itoa(s.Offset))
	}
	for key := range strings.FieldsSeq(s.Keys) {
		_ = e.Append(func(dst []byte, z *rdb.Serializer) []byte {
			return rdb.AppendString(rdb.AppendKey(dst, z, rdb.Meta{}, rdb.TypeString, key), z, key)
		})
	}
	_ = e.Close()
	return file.String()
}
