package configcheck

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/evidence/carry"
)

var pastePattern = regexp.MustCompile("(?m)^(```|\\S*[$#>] +(sudo +)?(cat|grep|egrep) |\\.\\.\\.|\\S+ +\\| )")

// FileLines returns the lines of a file that has a configuration and nothing else. It returns nil for a paste with prose or omissions,
// and for the file of another program.
func FileLines(name, text string) []string {
	lines, isConf := strings.Split(text, "\n"), filepath.Ext(name) == ".conf"
	var known, unknown, others int
	for _, line := range lines {
		switch directive := directiveOf(line); {
		case directive == "":
		case carry.IsKnown(directive), strings.HasPrefix(directive, "sentinel "):
			known++
		case !directivePattern.MatchString(directive):
			others++
		case carry.IsMisspelt(directive):
			known++
		case isConf:
			unknown++
		default:
			others++
		}
		if others > 0 && !isConf {
			return nil
		}
	}
	if others > 0 && pastePattern.MatchString(text) || 2*(others+unknown) > known { // such as a proxy's
		return nil
	}
	return lines
}

// HasSentinelLines reports whether the lines are a sentinel's.
func HasSentinelLines(lines []string) bool {
	return slices.ContainsFunc(lines, func(line string) bool { return strings.HasPrefix(directiveOf(line), "sentinel ") })
}
