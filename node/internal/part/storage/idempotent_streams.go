package storage

import (
	"slices"
	"strings"

	"redislab/node/internal/part/core"
	"redislab/node/redis/version"
)

// WithoutIdempotence returns a command of a master or an append-only file without what Redis 8 uses to recognize a repeated XADD. The
// writer has already decided that the entry is new, and a node doesn't remember producers. The result is nil if nothing else is left.
func (disk *Disk) WithoutIdempotence(argv [][]byte) [][]byte {
	if len(argv) < 4 || len(argv[0]) < 4 || argv[0][0]|0x20 != 'x' || !disk.Version.Offers(version.Redis86) {
		return argv
	}
	switch {
	case core.ArgEqualsFold(argv[0], "xcfgset"), core.ArgEqualsFold(argv[0], "xidmprecord"):
		return nil
	case !core.ArgEqualsFold(argv[0], "xadd"):
		return argv
	}
	for i := 2; i+3 < len(argv); i++ {
		switch strings.ToLower(string(argv[i])) {
		case "idmp":
			return slices.Concat(argv[:i], argv[i+3:])
		case "idmpauto":
			return slices.Concat(argv[:i], argv[i+2:])
		case "maxlen", "minid", "limit":
			if i++; string(argv[i]) == "=" || string(argv[i]) == "~" {
				i++
			}
		case "nomkstream", "keepref", "delref", "acked":
		default: // the ID
			return argv
		}
	}
	return argv
}
