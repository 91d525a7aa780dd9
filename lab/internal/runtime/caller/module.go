package caller

import (
	"reflect"
	"runtime"
	"strings"
)

// module is the path of this module and a slash. An export may have another path than the repository.
var module = moduleOf(reflect.TypeFor[Call]().PkgPath())

// moduleOf returns the path of this module and a slash, given the path of any package below lab/internal.
func moduleOf(internalPackage string) string {
	return internalPackage[:strings.LastIndex(internalPackage, "/"+string(machinery))+1]
}

// InModule puts the path of this module before a name, such as "lab", as imports and stack traces do.
func InModule(name string) string { return module + name }

// Code is a part of Redis Lab, given as the start of its functions' names after the module's path.
type Code string

// The parts that the lab recognizes in a stack trace. The compiler can't check these paths, and a wrong one can turn a
// failure into a pass. So name each part here and nowhere else, and add it to TestEveryCodeIsWhereItsPathSays.
const (
	Sweep        Code = "lab/sweep."
	SweepCase    Code = "lab/sweep.(*Case)."
	Search       Code = "lab/explore."
	InProcess    Code = "lab/inproc."
	Network      Code = "lab/backend/netfault."
	NodeParts    Code = "node/"
	PracticeShop Code = "exercises/practice/shop."

	frontDoor Code = "lab."
	parts     Code = "lab/internal/part/"
	language  Code = "lab/commands."
	machinery Code = "lab/internal/"
)

// Has reports whether a function of a stack trace belongs to this part.
func (c Code) Has(function string) bool {
	rest, ok := strings.CutPrefix(function, module)
	return ok && strings.HasPrefix(rest, string(c))
}

// isInside reports whether a frame belongs to package lab or to one of its parts. Their tests count as users.
func isInside(f runtime.Frame) bool {
	isLabs := frontDoor.Has(f.Function) || parts.Has(f.Function) || language.Has(f.Function)
	return isLabs && !strings.HasSuffix(f.File, "_test.go")
}

// IsOurs reports whether a function of a stack trace belongs to Redis Lab. A user's module may lie below our path.
func IsOurs(function string) bool { return topFolder(function) != "" }

// IsOfLabOrNode reports whether a function of a stack trace belongs to the lab or to our server.
func IsOfLabOrNode(function string) bool {
	folder := topFolder(function)
	return folder == "lab" || folder == "node"
}

// topFolder returns which of the repository's five folders has a function, or "".
func topFolder(function string) string {
	rest, ok := strings.CutPrefix(function, module)
	end := strings.IndexAny(rest, "./")
	if !ok || end < 0 {
		return ""
	}
	switch folder := rest[:end]; folder {
	case "lab", "node", "docker", "exercises", "tui":
		return folder
	}
	return ""
}
