// Package carry decides which directives of a real deployment may reach its twin, and replaces their secrets.
//
//	var f carry.Filter
//	d, ok := f.Apply([]string{"requirepass", "hunter2"}) // requirepass secret-1
//
// The manual doesn't show this package's names, so it promises nothing.
package carry

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Directive is a line of a configuration under its current name. A sentinel's has a name of two words.
// Without Args, the directive is unknown or can't be carried over, and may matter.
type Directive struct {
	Name     string
	Args     []string
	Spelling string // its name in the line, if some version doesn't know that. A line that matters only for this has no Name
}

// Filter gives equal secrets equal stand-ins. The zero value is ready to use.
type Filter struct{ standIns map[string]string }

var (
	ofModule   = regexp.MustCompile(`\.|^(search|ts|bf|cf|vset|gopher)-`)
	plainValue = regexp.MustCompile(`^[\w .%$-]{0,200}$`)
	plainRule  = regexp.MustCompile(`^([+-]@?[\w|-]+|[~&]\*|&__sentinel(__:hello|_*:?\*)|on|off|nopass|(all|no|reset)(keys|channels|commands|pass)|reset)$`)

	notCarried      = []string{"include", "aclfile", "loadmodule", "sentinel notification-script", "sentinel client-reconfig-script"}
	sentinelNumbers = []string{"down-after-milliseconds", "failover-timeout", "parallel-syncs", "master-reboot-down-after-period"}
)

// IsOfModule reports whether a directive belongs to a module, also to one that Redis 8 includes.
func IsOfModule(name string) bool { return ofModule.MatchString(name) }

// IsPlainValue reports whether a value is safe in a topology's text.
func IsPlainValue(value string) bool { return plainValue.MatchString(value) }

// Apply returns the words of a line as a twin may have them, or false if a twin has no use for the line.
func (f *Filter) Apply(words []string) (Directive, bool) {
	if len(words) < 2 {
		return Directive{}, false
	}
	d, ok := f.clean(words)
	if !ok {
		d = Directive{}
	}
	if spelling := strings.ToLower(words[0]); table()[spelling].Lacking[spelling] != "" {
		d.Spelling, ok = spelling, true
	}
	return d, ok
}

func (f *Filter) clean(words []string) (Directive, bool) {
	name, args := Name(words[0]), slices.Clone(words[1:])
	if name == "sentinel" && len(args) > 1 {
		name, args = "sentinel "+Name(args[0]), args[1:]
	}
	last := len(args) - 1
	short, isOfSentinel := strings.CutPrefix(name, "sentinel ")
	switch short {
	case "requirepass", "masterauth", "auth-pass", "sentinel-pass", "masteruser", "auth-user", "sentinel-user":
		args[last] = f.standIn(args[last])
		return Directive{Name: name, Args: args}, last == 0 || last == 1 && strings.HasPrefix(short, "auth-")
	case "rename-command":
		if last == 0 || !IsPlainValue(args[last-1]) {
			return Directive{}, false
		}
		args[last-1], args[last] = strings.ToLower(args[last-1]), f.standIn(strings.ToLower(args[last]))
		return Directive{Name: name, Args: args}, last == 1 || isOfSentinel && last == 2
	case "user":
		return Directive{Name: name, Args: append([]string{f.standIn(args[0])}, f.rules(args[1:])...)}, !isOfSentinel
	}
	switch {
	case isOfSentinel && slices.Contains(sentinelNumbers, short):
		return Directive{Name: name, Args: args}, last == 1 && IsPlainValue(args[1])
	case IsPlain(name), name == "availability-zone":
		return Directive{Name: name, Args: args}, IsPlainValue(strings.Join(args, " "))
	}
	isUnknown := !isOfSentinel && !IsKnown(name) && !ofModule.MatchString(name) && IsPlainValue(name)
	return Directive{Name: name}, isUnknown || slices.Contains(notCarried, name) && args[last] != ""
}

// rules returns a user's rules without selectors. The patterns for an application's keys and channels become stand-ins.
// A limit on databases comes last.
func (f *Filter) rules(all []string) (kept []string) {
	isInSelector := false
	var databases []string
	for _, rule := range all {
		switch {
		case isInSelector || strings.HasPrefix(rule, "("):
			isInSelector = !strings.HasSuffix(rule, ")")
		case strings.HasPrefix(rule, ">"):
			kept = append(kept, ">"+f.standIn(rule[1:]))
		case strings.HasPrefix(rule, "#"):
			kept = append(kept, ">"+f.standInForHash(rule[1:]))
		case databaseRule.MatchString(rule):
			databases = databaseLimit(rule)
		case strings.EqualFold(rule, "reset"):
			kept, databases = append(kept, "reset"), nil
		case plainRule.MatchString(strings.ToLower(rule)):
			kept = append(kept, strings.ToLower(rule))
		case strings.HasPrefix(rule, "&"):
			kept = append(kept, "&"+f.standIn(rule))
		case strings.Contains(rule, "~"):
			kept = append(kept, "~"+f.standIn(rule))
		}
	}
	return append(kept, databases...)
}

func (f *Filter) standIn(secret string) string {
	if secret == "" || secret == "default" {
		return secret
	}
	return f.standInForHash(fmt.Sprintf("%x", sha256.Sum256([]byte(secret))))
}

// standInForHash goes by the hash, since that is all that an ACL rule may have.
func (f *Filter) standInForHash(hash string) string {
	if f.standIns == nil {
		f.standIns = map[string]string{}
	}
	if f.standIns[hash] == "" {
		f.standIns[hash] = fmt.Sprint("secret-", len(f.standIns)+1)
	}
	return f.standIns[hash]
}
