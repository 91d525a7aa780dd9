package command

import (
	"cmp"
	"strings"
	"sync"
	"unicode"
)

// sentences are our own descriptions of a command; its Spec holds the facts. The summary of a sub-command is its
// explanation in HELP too.
type sentences struct {
	summary  string
	cost     string            // follows the O(…) of Spec.Complexity: what is counted
	history  []string          // what changed in each version of Spec.History, as Redis 7.0 lists them
	later    map[string]string // what changed in the versions that later servers add to Spec.History
	replaced string            // what to use instead of a deprecated command
	keys     []string          // notes on the key specs, in their order
	help     []string          // further lines in HELP
	form     string            // how HELP shows a sub-command that Redis 7.0 does not have
}

// complexity returns the sentence that begins with order, an O(…). Without one, only a cost that is a whole sentence is returned.
func (s sentences) complexity(order string) string {
	if order == "" && s.cost != "" && unicode.IsLower(rune(s.cost[0])) {
		return ""
	}
	return strings.TrimSpace(order + " " + s.cost)
}

// changes returns what changed in each of the versions, as far as there are sentences for them.
func (s sentences) changes(versions []string) (list []string) {
	older := s.history
	for _, v := range versions {
		if change, found := s.later[v]; found {
			list = append(list, change)
		} else if len(older) > 0 {
			list, older = append(list, older[0]), older[1:]
		}
	}
	return list
}

// ofSubcommand is the cost of container commands.
const ofSubcommand = "That of the sub-command."

// laterGroup is where allSentences has laterSentences, whatever group their commands are in.
const laterGroup = "later"

// allSentences returns the sentences by group and full name. It makes them at the first call, so that a node can start without
// them.
var allSentences = sync.OnceValue(func() map[string]map[string]sentences {
	return map[string]map[string]sentences{
		laterGroup:     laterSentences(),
		"bitmap":       bitmapSentences(),
		"cluster":      clusterSentences(),
		"connection":   connectionSentences(),
		"generic":      genericSentences(),
		"geo":          geoSentences(),
		"hash":         hashSentences(),
		"hyperloglog":  hyperloglogSentences(),
		"list":         listSentences(),
		"pubsub":       pubsubSentences(),
		"scripting":    scriptingSentences(),
		"sentinel":     sentinelSentences(),
		"server":       serverSentences(),
		"set":          setSentences(),
		"sorted-set":   sortedSetSentences(),
		"stream":       streamSentences(),
		"string":       stringSentences(),
		"transactions": transactionsSentences(),
	}
})

func (s *Spec) sentences() sentences {
	if s.Name == "help" {
		return sentences{summary: "Lists the sub-commands and what they do."}
	}
	return sentencesOf(s.Group, s.FullName())
}

// sentencesOf returns the sentences of a command, with what later releases add to them.
func sentencesOf(group, full string) sentences {
	own, later := allSentences()[group][full], allSentences()[laterGroup][full]
	own.summary, own.cost, own.replaced = cmp.Or(own.summary, later.summary), cmp.Or(own.cost, later.cost), cmp.Or(own.replaced, later.replaced)
	own.form = cmp.Or(own.form, later.form)
	if own.later == nil {
		own.later = later.later
	}
	return own
}
