package command

import (
	"strings"

	"redislab/node/version"
)

// sentinelForms returns the syntax in SENTINEL HELP of a version, made from that of Redis 7.0. Valkey lists only its own names.
func sentinelForms(forms []string, v version.Version) (own []string) {
	var changes []string
	if v.Behaves(version.Redis72) {
		changes = append(changes, "CONFIG SET <param> <value>", "CONFIG SET param value [param value ...]",
			"CONFIG GET <param>", "CONFIG GET <param> [param param param ...]")
	}
	if v.IsValkey() {
		changes = append(changes, "MASTERS", "PRIMARIES", "MASTER", "PRIMARY", "master", "primary")
	}
	r := strings.NewReplacer(changes...)
	for _, form := range forms {
		own = append(own, r.Replace(form))
	}
	if v.IsValkey() {
		return own
	}
	return append(own, addedForms("sentinel", v)...)
}
