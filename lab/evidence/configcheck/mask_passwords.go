package configcheck

import (
	"regexp"
	"strings"
	"unicode"

	"redislab/lab/base/lists"
	"redislab/lab/base/secret"
	"redislab/lab/evidence/carry"
	"redislab/node/redis/confline"
)

var passwordDirective = regexp.MustCompile(`(` + secret.Directives + `)$`)

// Masked returns the configuration without its passwords, for a worker process or to be kept in memory. The parser judges both alike.
func (c Config) Masked() Config {
	c.Lines = lists.Map(c.Lines, maskLine)
	return c
}

func maskLine(text string) string {
	line := confline.Parse(text)
	name := line.Name()
	shown := len(line.Words)
	switch {
	case name == "sentinel auth-pass":
		shown = min(3, max(2, shown-1)) // the master's name may be missing
	case passwordDirective.MatchString(name):
		shown -= len(line.Args())
	case !strings.HasPrefix(name, "sentinel ") && !carry.IsKnown(name): // it may be a misspelt requirepass
		shown = 1
	}
	for i, word := range line.Words {
		isACLPassword := name == "user" && strings.IndexAny(word, "<>#!") == 0
		space := strings.IndexFunc(word, unicode.IsSpace)
		if i >= shown || isACLPassword {
			line.Words[i] = mask(word)
		} else if i == 0 && space > 0 { // the server takes the arguments for a part of the name
			line.Words[i] = word[:space] + mask(word[space:])
		}
	}
	return line.String()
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
