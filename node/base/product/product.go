// Package product reports the version of the program that it is linked into, and recognizes the copies of our server that
// `redislab programs` writes under Redis's names.
//
// The manual doesn't show this package's names, so it promises nothing.
package product

import (
	"reflect"
	"runtime/debug"
	"strings"
)

// Stamp is the release and its commit, as in "v0.3.0+bef50713". The linker sets it: see the Makefile.
var Stamp string

// modulePath is not a constant, since an export may have another path than the repository.
func modulePath() string {
	here := reflect.TypeFor[Mark]().PkgPath()
	return here[:strings.LastIndex(here, "/node/")]
}

// Version returns the Stamp. In a program that only go built, it returns what Go knows: a release, or a time and a commit; "devel" if Go knows
// nothing.
func Version() string {
	if Stamp != "" {
		return Stamp
	}
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, m := range append(info.Deps, &info.Main) {
			if m.Path != modulePath() {
				continue
			}
			if m.Replace != nil {
				m = m.Replace
			}
			if m.Version != "" && m.Version != "(devel)" {
				return m.Version
			}
		}
	}
	return "devel"
}
