package command

import "redislab/node/version"

// fieldExpirySince are the releases since which the fields of a hash can expire.
const fieldExpirySince = version.Redis74 | version.Valkey90

// addedIn has the releases that introduced each command that Redis 7.0 does not have.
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

	"hgetdel": version.Redis80,
	"hgetex":  version.Redis80 | version.Valkey90,
	"hsetex":  version.Redis80 | version.Valkey90,
	"xackdel": version.Redis82,
	"xdelex":  version.Redis82,
	"delex":   version.Redis84,
	"digest":  version.Redis84,
	"msetex":  version.Redis84,

	"client|capa":        version.Valkey80,
	"cluster|slot-stats": version.Valkey80 | version.Redis82,
	"script|show":        version.Valkey80,
	"delifeq":            version.Valkey90,

	"sentinel|get-primary-addr-by-name": version.Valkey80,
	"sentinel|is-primary-down-by-addr":  version.Valkey80,
	"sentinel|primaries":                version.Valkey80,
	"sentinel|primary":                  version.Valkey80,
}

// Added returns the releases that introduced the command, or version.All if Redis 7.0 has it.
func (s *Spec) Added() version.Version { return addedIn[s.FullName()] }
