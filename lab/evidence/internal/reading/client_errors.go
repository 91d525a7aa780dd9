package reading

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/evidence/internal/clienterror"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
)

// seenErrors is the errors in the input.
type seenErrors struct {
	first        []*state.ClientError
	mentionRedis bool
}

var (
	sentencePattern   = regexp.MustCompile(`^[A-Za-z '-]{0,60}\b`)
	errorStartPattern = regexp.MustCompile(`(READONLY You can't write |\b[A-Z]{3,12} )?[A-Za-z]*$`)
	// errorEndPattern matches the rest of a word, and then slots, or a quoted word after "unknown command".
	errorEndPattern   = regexp.MustCompile("^[A-Za-z]*( replica| slave|(:| state)? \\d[\\d,.:]*| ['`]\\w+['`])?")
	serverAddrPattern = regexp.MustCompile(`\b(\d+\.\d+\.\d+\.\d+|localhost|[\w-]+(?:\.[\w-]+){2,}\.(?:com|net|io|` +
		`local)):(\d{4,5})\b`)
	unknownSentinelPattern = regexp.MustCompile(`(?i)unknown command\W+sentinel\b`)
)

// readClientError reports whether a line has a client's error.
func (f *fileReader) readClientError(q rawLine) bool {
	seen := &f.in.errors
	seen.mentionRedis = seen.mentionRedis || clienterror.MentionsRedis(q.Text)
	m, ok := clienterror.Locate(q.Text)
	if ok && !slices.ContainsFunc(seen.first, func(e *state.ClientError) bool { return e.Kind == m.Kind }) {
		seen.first = append(seen.first, &state.ClientError{Kind: m.Kind, Quote: q.quotedAs(Quotable(errorWords(q.Text, m))),
			Addr: cmp.Or(serverAddrPattern.FindString(q.Text), f.prompt), IsFunction: strings.Contains(q.Text, "FUNCTION KILL"),
			IsSentinelCommand: unknownSentinelPattern.MatchString(q.Text)})
	}
	return ok
}

// readCollectError reads the error with which a server has answered collect.
func (f *fileReader) readCollectError(q rawLine, addr string) {
	known := len(f.in.errors.first)
	if f.readClientError(q); len(f.in.errors.first) > known {
		e := f.in.errors.first[known]
		e.Addr, e.IsOfCollect = addr, true
	}
}

// namelessErrors are those whose sentence from the server names nothing.
var namelessErrors = []kinds.Kind{kinds.ClientMisconf, kinds.ClientOOM, kinds.ClientReadOnly, kinds.ClientNoReplicas,
	kinds.ClientBusy,
	kinds.ClientWrongPass, kinds.ClientNoAuth, kinds.ClientCrossSlot, kinds.ClientWrongType, kinds.ClientExecAbort}

// errorWords returns an error's own words in a line. The rest may have keys, values and names.
func errorWords(line string, m clienterror.Match) string {
	to := m.To
	if slices.Contains(namelessErrors, m.Kind) {
		to += len(sentencePattern.FindString(line[to:]))
	}
	return strings.ToValidUTF8("… "+errorStartPattern.FindString(line[:m.From])+line[m.From:to]+
		errorEndPattern.FindString(line[to:])+" …", "")
}

// relevantErrors leaves out errors that any program can have, if nothing in the input is about Redis.
func (in *Reader) relevantErrors() []*state.ClientError {
	return slices.DeleteFunc(slices.Clone(in.errors.first), func(e *state.ClientError) bool {
		return !in.errors.mentionRedis && len(in.sources) == 0 && clienterror.IsGeneral(e.Kind)
	})
}
