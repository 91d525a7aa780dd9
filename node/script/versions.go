package script

import (
	"strings"

	lua "github.com/yuin/gopher-lua"

	"redislab/node/version"
)

// What later releases have added or changed.
const (
	shortNumbers    = version.Redis72
	oneReplArgument = version.Redis72
	withClock       = version.Redis74 | version.Valkey80
	evictsScripts   = version.Redis74 | version.Valkey80
	namesLogLevel   = version.Redis74 | version.Valkey80
	withServer      = version.Valkey80 // "server" is another name of the table "redis"
	valkeyWords     = version.Valkey80
	loadingKeeps    = version.Valkey80 // SCRIPT LOAD saves a script of EVAL from eviction
)

// hasEnvironments reports whether scripts have getfenv, setfenv and newproxy. The releases after 7.0 that we compare with have them,
// while our build of 7.0.15 has a later security fix, which removes them. By default, they stay out too.
func (e *Engine) hasEnvironments() bool {
	return e.speaks != version.All && e.speaks.Offers(version.Redis72)
}

// pick returns the text that the engine's version has.
func (e *Engine) pick(before string, since version.Version, after string) string {
	if e.speaks.Behaves(since) {
		return after
	}
	return before
}

// worded returns a text about a function of the table "redis" with the name that the version prefers for that table.
func (e *Engine) worded(text string) string {
	return e.pick(text, valkeyWords, strings.Replace(text, "redis.", "server.", 1))
}

// versionFields returns the fields of the table "redis" that say what the server is.
func (e *Engine) versionFields() map[string]lua.LValue {
	release := e.speaks.RedisRelease()
	fields := map[string]lua.LValue{"REDIS_VERSION": lua.LString(release), "REDIS_VERSION_NUM": lua.LNumber(versionNumber(release))}
	if !e.speaks.Offers(withServer) {
		return fields
	}
	if release = withServer.Release(); e.speaks.IsValkey() {
		release = e.speaks.Release()
	}
	fields["VALKEY_VERSION"], fields["VALKEY_VERSION_NUM"] = lua.LString(release), lua.LNumber(versionNumber(release))
	fields["SERVER_NAME"] = lua.LString(strings.ToLower(e.speaks.Product()))
	return fields
}

// versionNumber returns a release as a number, with a byte for each part.
func versionNumber(release string) (n int64) {
	for part := range strings.SplitSeq(release, ".") {
		n = n<<8 | integer([]byte(part))
	}
	return n
}

// openServer gives the table "redis" among globals its second name.
func (e *Engine) openServer(globals *lua.LTable) {
	if e.speaks.Offers(withServer) {
		globals.RawSetString("server", globals.RawGetString("redis"))
	}
}
