package sweep

import (
	"regexp"
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/traffic"
)

// mistakePattern matches the errors about a command or a script that can't work. It doesn't match those that a script
// raises on purpose.
var mistakePattern = regexp.MustCompile(`(?i)` + strings.Join([]string{
	`^NOSCRIPT `,
	`ERR (unknown (sub)?command|wrong number of arguments|syntax error($|,| script)|invalid expire time)`,
	`ERR (function not found|error compiling|number of keys can't)`,
	`command (called|is not allowed) from (lua )?script|wrong number of args calling`,
	`arguments must be strings or integers|specify at least one argument for|wrong number or type of arguments`,
	`^(WRONGTYPE|ERR .*value is not an? ).* script: `, // which redis.call raises
	`:\d+: attempt to (index|call|perform|compare|concatenate|get length|modify a readonly)`,
	`:\d+: (script attempted to|bad argument #|'for' |table index is|invalid value \(|stack overflow)`,
	`:\d+: (expected .* but found .* at character|cannot serialise)`, // cjson
}, "|"))

func (e exchange) isMistake() bool { return e.failure != "" && mistakePattern.MatchString(e.failure) }

// fatalMistake returns the mistake that keeps an operation from working. err is what the operation has returned.
// An operation may try a command that the server lacks, and then do its work in another way, or do without it.
func fatalMistake(operation []exchange, err error) (exchange, bool) {
	for _, mistake := range slices.Backward(lists.Filter(operation, exchange.isMistake)) {
		isReturned := err != nil && strings.Contains(err.Error(), mistake.failure)
		isOptional := err == nil && hasWritten(operation)
		if isReturned || !isOptional && !hasFallback(operation, mistake) {
			return mistake, true
		}
	}
	return exchange{}, false
}

func hasWritten(operation []exchange) bool {
	return slices.ContainsFunc(operation, func(e exchange) bool { return e.failure == "" && e.changesData() })
}

// wrongDataPattern matches the errors about a key whose value doesn't fit a command.
var wrongDataPattern = regexp.MustCompile(`^WRONGTYPE |^ERR (hash )?value is not an? `)

// refusedWrite returns the command at which an operation has failed to write anything, because of its set-up: the key
// has another type, or the node doesn't serve it. A test may want that, so only a strict one asks.
func refusedWrite(operation []exchange) (exchange, bool) {
	refused := lists.First(operation, func(e exchange) bool {
		isRefusal := refusalPattern.MatchString(e.failure) || wrongDataPattern.MatchString(e.failure)
		return isRefusal && e.isWrite()
	})
	return refused, refused.failure != "" && !hasWritten(operation)
}

// hasFallback reports whether the operation goes on with its work after a mistake. To return to the key of an earlier
// command, such as a lock, is only to clean up.
func hasFallback(operation []exchange, mistake exchange) bool {
	earlierKeys := map[string]bool{}
	for _, e := range operation {
		isWork := traffic.KindOf(e.Args) != "" || slices.Contains([]string{"EXEC", "SCRIPT", "FUNCTION"}, e.Name)
		hasRun := !e.isQueued && !e.isMistake() && !strings.HasPrefix(e.failure, "EXECABORT")
		isCleanUp := earlierKeys[e.key()] && e.key() != mistake.key() && mistake.key() != ""
		switch {
		case e.number < mistake.number && e.key() != "" && e.isWrite():
			earlierKeys[e.key()] = true
		case e.number >= mistake.next && isWork && hasRun && !isCleanUp:
			return true
		}
	}
	return false
}
