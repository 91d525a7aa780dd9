package command

import (
	"cmp"
	"strings"
	"sync"
	"unicode"
)

// commandDoc are our own descriptions of a command; its Spec holds the facts. The summary of a sub-command is its
// explanation in HELP too.
type commandDoc struct {
	summary        string
	complexityNote string            // follows the O(…) of Spec.Complexity: what is counted
	history        []string          // what changed in each version of Spec.History, as Redis 7.0 lists them
	laterHistory   map[string]string // what changed in the versions that later servers add to Spec.History
	replacedBy     string            // what to use instead of a deprecated command
	keyNotes       []string          // notes on the key specs, in their order
	extraHelpLines []string          // further lines in HELP
	helpSyntax     string            // how HELP shows a sub-command that Redis 7.0 does not have
}

// complexity returns the sentence that begins with order, an O(…). Without one, only a cost that is a whole sentence is returned.
func (s commandDoc) complexity(order string) string {
	if order == "" && s.complexityNote != "" && unicode.IsLower(rune(s.complexityNote[0])) {
		return ""
	}
	return strings.TrimSpace(order + " " + s.complexityNote)
}

// changeNotes returns what changed in each of the versions, as far as there are sentences for them.
func (s commandDoc) changeNotes(versions []string) (list []string) {
	older := s.history
	for _, v := range versions {
		if change, found := s.laterHistory[v]; found {
			list = append(list, change)
		} else if len(older) > 0 {
			list, older = append(list, older[0]), older[1:]
		}
	}
	return list
}

// dependsOnSubcommand is the cost of container commands.
const dependsOnSubcommand = "That of the sub-command."

// newerDocsGroup is where allDocs has newerDocs, whatever group their commands are in.
const newerDocsGroup = "later"

// allDocs returns the sentences by group and full name. It makes them at the first call, so that a node can start without
// them.
var allDocs = sync.OnceValue(func() map[string]map[string]commandDoc {
	return map[string]map[string]commandDoc{
		newerDocsGroup: newerDocs(),
		"bitmap":       bitmapDocs(),
		"cluster":      clusterDocs(),
		"connection":   connectionDocs(),
		"generic":      genericDocs(),
		"geo":          geoDocs(),
		"hash":         hashDocs(),
		"hyperloglog":  hyperloglogDocs(),
		"list":         listDocs(),
		"pubsub":       pubsubDocs(),
		"scripting":    scriptingDocs(),
		"sentinel":     sentinelDocs(),
		"server":       serverDocs(),
		"set":          setDocs(),
		"sorted-set":   sortedSetDocs(),
		"stream":       streamDocs(),
		"string":       stringDocs(),
		"transactions": transactionsDocs(),
	}
})

func (s *Spec) doc() commandDoc {
	if s.Name == "help" {
		return commandDoc{summary: "Lists the sub-commands and what they do."}
	}
	return docOf(s.Group, s.FullName())
}

// docOf returns the sentences of a command, with what later releases add to them.
func docOf(group, full string) commandDoc {
	own, later := allDocs()[group][full], allDocs()[newerDocsGroup][full]
	own.summary, own.complexityNote, own.replacedBy = cmp.Or(own.summary, later.summary), cmp.Or(own.complexityNote, later.complexityNote), cmp.Or(own.replacedBy, later.replacedBy)
	own.helpSyntax = cmp.Or(own.helpSyntax, later.helpSyntax)
	if own.laterHistory == nil {
		own.laterHistory = later.laterHistory
	}
	return own
}
