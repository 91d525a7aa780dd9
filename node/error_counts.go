package node

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"redislab/node/version"
)

// errorCounts counts error replies by their code, such as WRONGTYPE.
type errorCounts map[string]int64

// mostCodes limits the number of codes, because scripts can make them up.
const mostCodes = 128

// The codes with which later versions show that there were too many.
const (
	codesDisabled = "ERRORSTATS_DISABLED"
	codesOverflow = "ERRORSTATS_OVERFLOW"
)

// countError counts an error by its code. Beyond mostCodes, Redis 7.4 stops counting until CONFIG RESETSTAT, and Valkey counts the
// new codes of scripts together.
func (n *Node) countError(code string) {
	e := n.errorStats
	switch {
	case e[codesDisabled] > 0 && n.speaks.Behaves(version.Redis74):
	case e[code] > 0 || len(e) < mostCodes:
		e[code]++
	case n.speaks.Behaves(version.Valkey80):
		if c := n.current; len(e) >= 2*mostCodes || c != nil && c.last != nil && (c.last.Group == "scripting" || c.last.Name == "exec") {
			code = codesOverflow
		}
		e[code]++
	case n.speaks.Behaves(version.Redis74):
		n.warnf("Errorstats stopped adding new errors because the number of errors reached the limit, may be misuse of lua error_reply, " +
			"please check INFO ERRORSTATS, this can be re-enabled via CONFIG RESETSTAT.")
		n.warnf("Current errors code list: %s", strings.Join(slices.Sorted(maps.Keys(e)), ", "))
		clear(e)
		e[codesDisabled] = 1
	}
}

// info adds the lines of INFO errorstats.
func (e errorCounts) info(t *infoText) {
	for _, code := range slices.Sorted(maps.Keys(e)) {
		t.line("errorstat_"+code, fmt.Sprintf("count=%d", e[code]))
	}
}
