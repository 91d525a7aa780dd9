package command

import "redislab/node/redis/version"

// fieldExpirySince are the releases since which the fields of a hash can expire.
const fieldExpirySince = version.Redis74 | version.Valkey90

// The releases that added options to older commands.
const (
	SetIfEqual     = version.Redis84 | version.Valkey81 // SET … IFEQ
	SetIfOthers    = version.Redis84                    // SET … IFNE, IFDEQ and IFDNE
	BitopSetLogic  = version.Redis82                    // BITOP DIFF, DIFF1, ANDOR and ONE
	TrimReferences = version.Redis82                    // KEEPREF, DELREF and ACKED of XADD and XTRIM
	ReadGroupClaim = version.Redis84                    // XREADGROUP … CLAIM
	AggregateCount = version.Redis88                    // AGGREGATE COUNT of ZUNION, ZINTER and their STORE forms
	SearchPolygon  = version.Valkey90                   // GEOSEARCH … BYPOLYGON
)

// defaultOptionsFrom has the commands whose documented arguments the default version takes from a release other than the one that it behaves like.
var defaultOptionsFrom = map[version.Version][]string{
	version.Valkey80: {"bitcount", "client|kill", "client|list", "cluster|setslot", "zscan"},
	version.Redis88:  {"bitop", "set", "xadd", "xreadgroup", "xtrim", "zinter", "zinterstore", "zunion", "zunionstore"},
	version.Valkey91: {"cluster|replicate", "geosearch", "geosearchstore", "sentinel|failover"},
}

// addedIn has the releases that introduced each command that Redis 7.0 does not have. The generator makes rows only for these.
var addedIn = map[string]version.Version{
	"client|no-touch":   version.Redis72,
	"client|setinfo":    version.Redis72,
	"cluster|myshardid": version.Redis72,
	"waitaof":           version.Redis72,

	"hexpire":      fieldExpirySince,
	"hexpireat":    fieldExpirySince,
	"hexpiretime":  fieldExpirySince,
	"hpersist":     fieldExpirySince,
	"hpexpire":     fieldExpirySince,
	"hpexpireat":   fieldExpirySince,
	"hpexpiretime": fieldExpirySince,
	"hpttl":        fieldExpirySince,
	"httl":         fieldExpirySince,

	"hgetdel": version.Redis80 | version.Valkey91,
	"hgetex":  version.Redis80 | version.Valkey90,
	"hsetex":  version.Redis80 | version.Valkey90,
	"xackdel": version.Redis82,
	"xdelex":  version.Redis82,
	"delex":   version.Redis84,
	"digest":  version.Redis84,
	"msetex":  version.Redis84 | version.Valkey91,

	"client|capa":        version.Valkey80,
	"cluster|slot-stats": version.Valkey80 | version.Redis82,
	"script|show":        version.Valkey80,
	"clusterscan":        version.Valkey91,
	"delifeq":            version.Valkey90,

	"cluster|cancelslotmigrations": version.Valkey90,
	"cluster|flushslot":            version.Valkey90,
	"cluster|getslotmigrations":    version.Valkey90,
	"cluster|migrateslots":         version.Valkey90,
	"cluster|syncslots":            version.Valkey90, // Redis 8.4 has another command of this name

	"sentinel|get-primary-addr-by-name": version.Valkey80,
	"sentinel|is-primary-down-by-addr":  version.Valkey80,
	"sentinel|primaries":                version.Valkey80,
	"sentinel|primary":                  version.Valkey80,
}

// Added returns the releases that introduced the command, or version.All if Redis 7.0 has it.
func (s *Spec) Added() version.Version { return addedIn[s.FullName()] }
