package widget

import (
	"cmp"
	"slices"
	"strings"
)

// JoinNames sorts names, and lists them without repeating what they share: "sentinel-1,2,3".
func JoinNames(names []string) string {
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) })
	short, lastKind := make([]string, len(names)), ""
	for i, name := range names {
		short[i] = name
		kind := name[:strings.LastIndex(name, "-")+1]
		if kind == lastKind {
			short[i] = strings.TrimPrefix(name, kind)
		}
		lastKind = kind
	}
	return strings.Join(short, ",")
}
