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

// maxErrorCodes limits the number of codes, because scripts can make them up.
const maxErrorCodes = 128

// The codes with which later versions show that there were too many.
const (
	errorStatsDisabledCode = "ERRORSTATS_DISABLED"
	errorStatsOverflowCode = "ERRORSTATS_OVERFLOW"
)

// countError counts an error by its code. Beyond maxErrorCodes, Redis 7.4 stops counting until CONFIG RESETSTAT, and Valkey counts the
// new codes of scripts together.
func (n *Node) countError(code string) {
	e := n.errorStats
	switch {
	case e[errorStatsDisabledCode] > 0 && n.version.Behaves(version.Redis74):
	case e[code] > 0 || len(e) < maxErrorCodes:
		e[code]++
	case n.version.Behaves(version.Valkey80):
		if c := n.currentClient; len(e) >= 2*maxErrorCodes || c != nil && c.lastCommand != nil && (c.lastCommand.Group == "scripting" || c.lastCommand.Name == "exec") {
			code = errorStatsOverflowCode
		}
		e[code]++
	case n.version.Behaves(version.Redis74):
		n.warnf("Errorstats stopped adding new errors because the number of errors reached the limit, may be misuse of lua error_reply, " +
			"please check INFO ERRORSTATS, this can be re-enabled via CONFIG RESETSTAT.")
		n.warnf("Current errors code list: %s", strings.Join(slices.Sorted(maps.Keys(e)), ", "))
		clear(e)
		e[errorStatsDisabledCode] = 1
	}
}

// writeInfo adds the lines of INFO errorstats.
func (e errorCounts) writeInfo(t *infoText) {
	for _, code := range slices.Sorted(maps.Keys(e)) {
		t.addLine("errorstat_"+code, fmt.Sprintf("count=%d", e[code]))
	}
}
