package widget

import (
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"
)

// KeepDistinct returns short, which is name cut with "…", if it fits none of the other names. Otherwise it returns a
// part of name that is as wide and that no other name has, if there is one.
func KeepDistinct(name, short string, names []string) string {
	isShared := func(short string) bool {
		return slices.ContainsFunc(names, func(other string) bool {
			lacks := func(part string) bool { return !strings.Contains(other, part) }
			return other != name && !slices.ContainsFunc(strings.Split(short, "…"), lacks)
		})
	}
	if short == name || !isShared(short) {
		return short
	}
	for cut := range Width(name) {
		part := Truncate(ansi.TruncateLeft(name, cut, "…"), Width(short))
		if !isShared(part) {
			return part
		}
	}
	return short
}
