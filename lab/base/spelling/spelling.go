// Package spelling suggests the name that somebody has probably meant.
//
// The manual doesn't show this package's names, so it promises nothing.
package spelling

import (
	"cmp"
	"slices"
	"strings"

	"redislab/lab/base/textfile"
)

// Closest returns the known name that is most like name. One that only lengthens it counts as two edits away.
func Closest(name string, known []string) string {
	name = strings.ReplaceAll(name[:min(len(name), 64)], "_", "-")
	cost := func(k string) int {
		if len(name) > 3 && strings.Contains(k, name) {
			return min(2, len(k)-len(name))
		}
		return textfile.Distance(name, k)
	}
	return slices.MinFunc(known, func(a, b string) int { return cmp.Compare(cost(a), cost(b)) })
}
