package data

import (
	"redislab/node/rdb"
	"redislab/node/version"
)

// rdbVersionFor returns the newest RDB version of the releases for which has reports true.
func rdbVersionFor(has func(since version.Version) bool) int {
	switch {
	case has(version.Redis74):
		return rdb.Version12
	case has(version.Redis72):
		return rdb.Version11
	}
	return rdb.Version10
}

// FormatRead returns the newest RDB version that a node reads.
func FormatRead(speaks version.Version) int { return rdbVersionFor(speaks.Offers) }

// FormatWritten returns the RDB version that a node writes if no field of a hash expires. Such fields need rdb.Version12.
func FormatWritten(speaks version.Version) int { return rdbVersionFor(speaks.Writes) }
