package acl

import (
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"slices"
	"strings"

	"redislab/node/redis/version"
	"redislab/node/resp"
)

// User has passwords and rights. A nil *User may do everything.
type User struct {
	Name string

	enabled        bool
	noPass         bool
	sanitizeRule   string   // the rule about RESTORE's payloads, "" if there was none
	passwordHashes []string // their SHA-256 in hexadecimal
	selectors      []selector
	unrestricted   bool // one selector allows everything
}

const (
	sanitizePayloadRule = "sanitize-payload"
	skipSanitizeRule    = "skip-sanitize-payload"
)

// Unlimited reports whether the user may do everything, so that nothing need be checked.
func (u *User) Unlimited() bool { return u == nil || u.unrestricted }

// Enabled reports whether the user can log in.
func (u *User) Enabled() bool { return u.enabled }

// NoPass reports whether any password is accepted.
func (u *User) NoPass() bool { return u.noPass }

// Accepts reports whether the user can log in with a password. It takes the same time for a wrong password as for a right one.
func (u *User) Accepts(password []byte) bool {
	if u == nil || !u.enabled || u.noPass {
		return u != nil && u.enabled
	}
	given, right := []byte(hashPassword(password)), 0
	for _, p := range u.passwordHashes {
		right |= subtle.ConstantTimeCompare(given, []byte(p))
	}
	return right == 1
}

func hashPassword[T string | []byte](password T) string {
	sum := sha256.Sum256([]byte(password))
	return hex.EncodeToString(sum[:])
}

// clone returns a user that can be changed without changing u.
func (u *User) clone() *User {
	own := *u
	own.passwordHashes = slices.Clone(u.passwordHashes)
	own.selectors = make([]selector, len(u.selectors))
	for i := range u.selectors {
		own.selectors[i] = u.selectors[i].clone()
	}
	return &own
}

// ruleApplier applies rules to users.
type ruleApplier struct {
	catalog     *Catalog
	allChannels bool // what a new selector begins with
}

func (r ruleApplier) newUser(name string) *User {
	u := &User{Name: name, selectors: []selector{{allChannels: r.allChannels}}}
	if r.catalog.version.Behaves(sanitizeByDefaultSince) {
		u.sanitizeRule = sanitizePayloadRule
	}
	return u
}

// apply applies one rule to a user.
func (r ruleApplier) apply(u *User, rule string) error {
	defer u.updateUnrestricted()
	switch word := toLowerASCII(rule); word {
	case "":
	case "on", "off":
		u.enabled = word == "on"
	case sanitizePayloadRule, skipSanitizeRule:
		u.sanitizeRule = word
	case "nopass", "resetpass":
		u.noPass, u.passwordHashes = word == "nopass", nil
	case "clearselectors":
		u.selectors = u.selectors[:1]
	case "reset":
		*u = *r.newUser(u.Name)
		u.sanitizeRule = sanitizePayloadRule
	default:
		switch {
		case strings.IndexByte(">#<!", rule[0]) >= 0:
			return u.changePassword(rule[0], rule[1:])
		case rule[0] == '(' && strings.HasSuffix(rule, ")"):
			return r.addSelector(u, rule[1:len(rule)-1])
		}
		return u.selectors[0].apply(r.catalog, rule)
	}
	return nil
}

// changePassword adds (> or #) or removes (< or !) a password. given is the password itself (> or <) or its hash (# or !).
func (u *User) changePassword(sign byte, given string) error {
	hashed := given
	if sign == '>' || sign == '<' {
		hashed = hashPassword(given)
	}
	if len(hashed) != sha256.Size*2 || strings.Trim(hashed, "0123456789abcdef") != "" {
		return errBadPasswordHash
	}
	at := slices.Index(u.passwordHashes, hashed)
	if sign == '<' || sign == '!' {
		if at < 0 {
			return errNoSuchPassword
		}
		u.passwordHashes = slices.Delete(u.passwordHashes, at, at+1)
		return nil
	}
	if at < 0 {
		u.passwordHashes = append(u.passwordHashes, hashed)
	}
	u.noPass = false
	return nil
}

func (r ruleApplier) addSelector(u *User, rules string) error {
	s := selector{allChannels: r.allChannels}
	words, _ := resp.SplitArgs(rules) // unbalanced quotes give no words, as in Redis
	for _, rule := range words {
		if err := s.apply(r.catalog, rule); err != nil {
			return err
		}
	}
	u.selectors = append(u.selectors, s)
	return nil
}

// updateUnrestricted must be called after each change.
func (u *User) updateUnrestricted() {
	all := allCommands()
	u.unrestricted = slices.ContainsFunc(u.selectors, func(s selector) bool {
		reachesAllData := s.allKeys && s.allChannels && !s.databases.isLimited
		return reachesAllData && s.commands == all
	})
}

// joinSelectors joins each "(…)" that is spread over several words into one rule.
func (r ruleApplier) joinSelectors(words []string) ([]string, error) {
	strict := r.catalog.version != version.All && r.catalog.version.Behaves(noNestedParenSince) // by default, the files of 7.0 must load
	var rules []string
	open := -1
	for i, word := range words {
		switch {
		case strings.HasPrefix(word, "(") && !strings.HasSuffix(word, ")") && (open < 0 || !strict):
			open = i // an earlier "(" that is still open is forgotten, as in Redis 7.0
		case open < 0:
			rules = append(rules, word)
		case strings.HasSuffix(word, ")"):
			rules = append(rules, strings.Join(words[open:i+1], " "))
			open = -1
		}
	}
	if open >= 0 {
		return nil, &OpenError{words[open], open}
	}
	return rules, nil
}
