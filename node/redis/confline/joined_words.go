package confline

import (
	"regexp"
	"strings"

	"redislab/node/resp"
)

// A piece of a word is in double quotes, in single quotes or bare.
const pieceSyntax = `"(?:[^"\\]|\\.)*"|'(?:\\'|[^'])*'|[^\s"']+`

var (
	piecePattern = regexp.MustCompile(pieceSyntax)
	wordPattern  = regexp.MustCompile(`(?:` + pieceSyntax + `)+`)
)

// splitJoinedWords splits a line as Valkey 9.1 does, where a word may go on after a closing quote.
// ok is false if a quote stays open.
func splitJoinedWords(line string) (words []string, ok bool) {
	if strings.TrimSpace(wordPattern.ReplaceAllString(line, "")) != "" {
		return nil, false
	}
	for _, word := range wordPattern.FindAllString(line, -1) {
		var pieces []string
		for _, piece := range piecePattern.FindAllString(word, -1) {
			unquoted, ok := resp.SplitArgs(piece)
			if !ok {
				return nil, false
			}
			pieces = append(pieces, unquoted...)
		}
		words = append(words, strings.Join(pieces, ""))
	}
	return words, true
}
