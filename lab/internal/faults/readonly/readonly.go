// Package readonly tells which calls to a Redis server change nothing.
//
//	readonly.Is([]string{"SISMEMBER", "k", "a"})     // true
//	readonly.Is([]string{"SORT", "k", "STORE", "d"}) // false
package readonly

import (
	"regexp"
	"slices"
	"strings"
)

// reports lists the commands that only report on the server. Redis's table has no flag for that: it doesn't tell
// CONFIG GET from CONFIG SET. A command without subcommands here reads with any arguments.
var reports = map[string][]string{
	"command": nil, "info": nil, "lastsave": nil, "ping": nil, "pubsub": nil, "role": nil, "time": nil,

	"acl":    {"cat", "dryrun", "getuser", "list", "users", "whoami"},
	"client": {"getname", "getredir", "id", "info", "list", "trackinginfo"},
	"cluster": {
		"count-failure-reports", "countkeysinslot", "getkeysinslot", "getslotmigrations", "info", "keyslot", "links",
		"myid", "myshardid", "nodes", "replicas", "shards", "slaves", "slot-stats", "slots",
	},
	"config":   {"get"},
	"debug":    {"digest", "digest-value", "object"},
	"function": {"dump", "list", "stats"},
	"latency":  {"doctor", "graph", "histogram", "history", "latest"},
	"memory":   {"doctor", "malloc-stats", "stats"},
	"module":   {"list"},
	"script":   {"exists", "show"},
	"sentinel": {
		"ckquorum", "get-master-addr-by-name", "get-primary-addr-by-name", "info-cache", "master", "masters", "myid",
		"pending-scripts", "primaries", "primary", "replicas", "sentinels", "slaves",
	},
	"slowlog": {"get", "len"},
}

// writingOptions lists the commands that write only with one of these options.
var writingOptions = map[string][]string{
	"acl log":           {"reset"},
	"bitfield":          {"set", "incrby"},
	"georadius":         {"store", "storedist"},
	"georadiusbymember": {"store", "storedist"},
	"getex":             {"ex", "px", "exat", "pxat", "persist"},
	"hgetex":            {"ex", "px", "exat", "pxat", "persist"},
	"sentinel config":   {"set"},
	"sort":              {"store"},
}

// Is reports whether a command with its arguments only reads. It returns false for an unknown command.
func Is(words []string) bool {
	if len(words) == 0 {
		return false
	}
	name, second := strings.ToLower(words[0]), ""
	if len(words) > 1 {
		second = strings.ToLower(words[1])
	}
	switch name {
	case "eval":
		return len(words) > 1 && isReadingScript(words[1])
	case "echo": // with more words, it is the shell's
		return len(words) == 2
	}
	for _, command := range []string{name, name + " " + second} {
		if Always(command) {
			return true
		}
		if options, ok := writingOptions[command]; ok {
			writes := func(word string) bool { return slices.Contains(options, strings.ToLower(word)) }
			return !slices.ContainsFunc(words[min(2, len(words)):], writes)
		}
	}
	return false
}

// Always reports whether a command such as "get" or "config get" only reads, whatever its arguments are.
func Always(command string) bool {
	command = strings.ToLower(command)
	name, sub, _ := strings.Cut(command, " ")
	subcommands, isListed := reports[name]
	isReport := isListed && (subcommands == nil || slices.Contains(subcommands, sub))
	return isReport || flagged[command] || command == "echo"
}

// serverUsePattern matches each mention of the server in a script, and the command if it is called by its name.
var serverUsePattern = regexp.MustCompile(`\b(?:redis|server)\b(?:\.p?call\s*\(\s*['"](\w+)['"]\s*[,)])?`)

func isReadingScript(script string) bool {
	mayWrite := func(use []string) bool { return !Always(use[1]) }
	return !slices.ContainsFunc(serverUsePattern.FindAllStringSubmatch(script, -1), mayWrite)
}
