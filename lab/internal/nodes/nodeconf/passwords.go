package nodeconf

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"redislab/node/redis/confline"
)

// Password returns the default user's password on a server that starts with a configuration and command-line options.
// It returns "" if there is none, or if it is unknown.
//
// As in Redis, a line "user default" overrides requirepass. If that line has only hashes, Password looks for a match
// among the configuration's other passwords, and then among the guesses.
func Password(text string, options []string, guesses func() []string) string {
	password := ParseSettings(text, options)["requirepass"]
	rules, ok := defaultUser(text)
	switch {
	case !ok:
		return password
	case slices.Contains(rules, "nopass"):
		return ""
	}
	for _, rule := range slices.Backward(rules) {
		if plain, ok := strings.CutPrefix(rule, ">"); ok {
			return plain
		}
	}
	if own := findByHash(rules, append([]string{password}, Passwords(text)...)); own != "" {
		return own
	}
	return findByHash(rules, guesses())
}

func findByHash(rules, passwords []string) string {
	for _, password := range passwords {
		if slices.Contains(rules, fmt.Sprintf("#%x", sha256.Sum256([]byte(password)))) {
			return password
		}
	}
	return ""
}

// defaultUser returns the rules of a configuration's line "user default", which each rewrite of the file adds.
func defaultUser(text string) (rules []string, ok bool) {
	for line := range confline.All(text) {
		if line.HasPrefix("user default") {
			rules, ok = line.Words[2:], true
		}
	}
	return rules, ok
}

// Passwords returns the passwords that a configuration asks for, or sends to masters and other sentinels.
func Passwords(text string) (passwords []string) {
	for line := range confline.All(text) {
		switch line.Name() {
		case "requirepass", "masterauth", "primaryauth", "sentinel auth-pass", "sentinel sentinel-pass":
			passwords = append(passwords, line.Words[len(line.Words)-1])
		}
	}
	return passwords
}
