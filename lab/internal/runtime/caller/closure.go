package caller

import "strings"

// IsWithin reports whether the caller is a closure of the named function, which may have been inlined.
func (c Call) IsWithin(function string) bool {
	return strings.Contains(c.at.Function, "."+function+".")
}
