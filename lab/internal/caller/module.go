package caller

import (
	"reflect"
	"strings"
)

// module is the path of this module and a slash. An export may have another path than the repository.
var module = strings.TrimSuffix(reflect.TypeFor[Call]().PkgPath(), "lab/internal/caller")

// InModule puts the path of this module before a name, such as "lab/sweep.Run", as stack traces do.
func InModule(name string) string { return module + name }

// IsOurs reports whether a function of a stack trace belongs to Redis Lab. A user's module may lie below our path.
func IsOurs(function string) bool {
	rest, ok := strings.CutPrefix(function, module)
	end := strings.IndexAny(rest, "./")
	if !ok || end < 0 {
		return false
	}
	switch rest[:end] {
	case "lab", "node", "docker", "exercises", "tui":
		return true
	}
	return false
}
