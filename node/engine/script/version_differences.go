package script

import (
	"strings"

	lua "github.com/yuin/gopher-lua"

	"redislab/node/redis/version"
)

// What later releases have added or changed.
const (
	shortNumbersSince    = version.Redis72
	oneReplArgumentSince = version.Redis72
	osClockSince         = version.Redis74 | version.Valkey80
	scriptEvictionSince  = version.Redis74 | version.Valkey80
	namedLogLevelSince   = version.Redis74 | version.Valkey80
	serverAliasSince     = version.Valkey80 // "server" is another name of the table "redis"
	valkeyWordingSince   = version.Valkey80
	loadPinsScriptSince  = version.Valkey80 // SCRIPT LOAD saves a script of EVAL from eviction
	unnamedFailureSince  = version.Valkey91 // the error of a script doesn't name the script
	serverHandlerSince   = version.Valkey91 // the error handler has a second name
	lateNameCheckSince   = version.Valkey91 // the names of functions are checked after their library has run
	engineLookupSince    = version.Valkey91 // a shebang with an unknown engine gets another error
	arityCheckSince      = version.Redis88  // redis.acl_check_cmd checks the number of arguments
	markedArraysSince    = version.Redis88  // cjson can tell an empty array from an empty object
)

// hasGetfenv reports whether scripts have getfenv, setfenv and newproxy. A security fix removed them, which our builds of 7.0.15, Redis 8.8 and
// Valkey 9.1 have. By default, they stay out too.
func (e *Engine) hasGetfenv() bool {
	return e.version != version.All && e.version.Offers(version.Redis72) && !e.version.Offers(version.Redis88|version.Valkey91)
}

// textByVersion returns the text that the engine's version has.
func (e *Engine) textByVersion(before string, since version.Version, after string) string {
	if e.version.Behaves(since) {
		return after
	}
	return before
}

// wordingForVersion returns a text about a function of the table "redis" with the name that the version prefers for that table.
func (e *Engine) wordingForVersion(text string) string {
	return e.textByVersion(text, valkeyWordingSince, strings.Replace(text, "redis.", "server.", 1))
}

// versionFields returns the fields of the table "redis" that say what the server is.
func (e *Engine) versionFields() map[string]lua.LValue {
	release := e.version.RedisRelease()
	fields := map[string]lua.LValue{"REDIS_VERSION": lua.LString(release), "REDIS_VERSION_NUM": lua.LNumber(versionNumber(release))}
	if !e.version.Offers(serverAliasSince) {
		return fields
	}
	if release = serverAliasSince.Release(); e.version.IsValkey() {
		release = e.version.Release()
	}
	fields["VALKEY_VERSION"], fields["VALKEY_VERSION_NUM"] = lua.LString(release), lua.LNumber(versionNumber(release))
	fields["SERVER_NAME"] = lua.LString(strings.ToLower(e.version.Product()))
	return fields
}

// versionNumber returns a release as a number, with a byte for each part.
func versionNumber(release string) (n int64) {
	for part := range strings.SplitSeq(release, ".") {
		n = n<<8 | parseInt([]byte(part))
	}
	return n
}

// addServerAlias gives the table "redis" among globals its second name.
func (e *Engine) addServerAlias(globals *lua.LTable) {
	if e.version.Offers(serverAliasSince) {
		globals.RawSetString("server", globals.RawGetString("redis"))
	}
}
