package configcheck

import (
	"regexp"
	"strings"
	"unicode"

	"redislab/lab/internal/carry"
	"redislab/lab/internal/lists"
	"redislab/lab/secret"
)

var (
	passwordLine = regexp.MustCompile(`(?i)^(\s*(?:sentinel\s+auth-pass\s+\S+|(?:sentinel\s+)?\S*(?:` + secret.Directives + `))\s)(.*)`)
	aclPassword  = regexp.MustCompile(`\s(?:"[<>#!](?:[^"\\]|\\.)*|'[<>#!][^']*|[<>#!]\S*)`)
	firstWord    = regexp.MustCompile(`^\s*\S*`)
)

// Masked returns the configuration without its passwords, for a worker process or to be kept in memory. The parser judges both alike.
func (c Config) Masked() Config {
	c.Lines = lists.Map(c.Lines, maskLine)
	return c
}

func maskLine(line string) string {
	name, _, _ := strings.Cut(directiveOf(line), " ")
	switch m := passwordLine.FindStringSubmatch(line); {
	case strings.HasPrefix(name, "#"):
		return ""
	case m != nil:
		return m[1] + mask(m[2])
	case name == "user":
		return aclPassword.ReplaceAllStringFunc(line, mask)
	case name != "sentinel" && !carry.IsKnown(name): // it may be a misspelt requirepass
		word := firstWord.FindString(line)
		return word + mask(line[len(word):])
	}
	return line
}

// mask keeps only the shape of a text: its quotes, its spaces, the signs of a template, and whether it could be a hash.
func mask(text string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case unicode.IsSpace(r), strings.ContainsRune(`"'\<>#!${}(*`, r):
			return r
		case strings.ContainsRune("0123456789abcdef", r):
			return '0'
		}
		return 'Z'
	}, text)
}
