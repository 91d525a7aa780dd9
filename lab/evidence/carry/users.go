package carry

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// LacksAny reports whether one file has a directive with a name that another file lacks in that form. An unrestricted default user
// needs no line.
func LacksAny(file, other []Directive, name string) bool {
	return slices.ContainsFunc(other, func(d Directive) bool {
		isSame := func(own Directive) bool { return own.Name == name && slices.Equal(rulesOf(own), rulesOf(d)) }
		return d.Name == name && (!isDefaultUser(d) || isRestricted(d)) && !slices.ContainsFunc(file, isSame)
	})
}

// LacksUsers reports whether a replica's file denies clients a login or a right that its master's file grants.
func LacksUsers(replica, master []Directive) bool {
	return LacksAny(replica, master, "user") || slices.ContainsFunc(replica, isRestricted) && !slices.ContainsFunc(master, isRestricted)
}

func isDefaultUser(d Directive) bool { return d.Name == "user" && d.Args[0] == "default" }

func isRestricted(d Directive) bool {
	return isDefaultUser(d) && (!slices.Contains(d.Args, "~*") || d.Args[len(d.Args)-1] != "+@all")
}

var ruleSpellings = strings.NewReplacer("allkeys", "~*", "allchannels", "&*", "allcommands", "+@all", "resetchannels", "", "-@all", "")

// rulesOf is equal for a directive as typed and as CONFIG REWRITE spells it.
func rulesOf(d Directive) []string {
	return slices.Sorted(strings.FieldsSeq(ruleSpellings.Replace(strings.Join(d.Args, " "))))
}

var (
	databaseRule   = regexp.MustCompile(`^(?i:alldbs|resetdbs|db=[\d,]+)$`)
	moduleCategory = regexp.MustCompile(`^[+-]@(json|search|timeseries|bloom|cuckoo|cms|topk|tdigest)$`)
)

// databaseLimit returns a rule about databases in one spelling, or nothing if the rule allows all.
func databaseLimit(rule string) []string {
	rule = strings.ToLower(rule)
	if rule == "alldbs" {
		return nil
	}
	if list, ok := strings.CutPrefix(rule, "db="); ok {
		numbers := slices.Sorted(strings.SplitSeq(list, ","))
		rule = "db=" + strings.Join(slices.Compact(numbers), ",")
	}
	return []string{rule}
}

// BearsOnFailover reports whether a twin needs a user's rule. Replicas and sentinels use no module, and rules about
// databases don't apply to their commands.
func BearsOnFailover(rule string) bool {
	return !databaseRule.MatchString(rule) && !moduleCategory.MatchString(rule)
}

// Login is a user and a password, as stand-ins. The user may be "" for the default one.
type Login struct{ User, Password string }

// userRules returns the rules of a user in a file, or false if the file has no line for that user.
func userRules(file []Directive, user string) (rules []string, ok bool) {
	for _, d := range file {
		if d.Name == "user" && d.Args[0] == cmp.Or(user, "default") {
			rules, ok = d.Args[1:], true
		}
	}
	return rules, ok
}

// Refuses reports whether a server's file shows that it rejects a login. It is false if the users or the password may be elsewhere.
func Refuses(file []Directive, l Login) bool {
	if rules, ok := userRules(file, l.User); ok {
		return !slices.Contains(rules, "on") || !slices.Contains(rules, "nopass") && !slices.Contains(rules, ">"+l.Password)
	}
	var password string
	hasUsers := false
	for _, d := range file {
		if hasUsers = hasUsers || d.Name == "user"; d.Name == "requirepass" {
			password = d.Args[0]
		}
	}
	if l.User != "" && l.User != "default" {
		return hasUsers
	}
	return password != "" && password != l.Password
}

// Forbidden returns the first of some commands, such as "config|rewrite", that a file denies a user, or "". It judges only users who
// get all commands or single ones, since a category may hold any.
func Forbidden(file []Directive, user string, commands ...string) string {
	rules, ok := userRules(file, user)
	for _, command := range commands {
		parent, _, _ := strings.Cut(command, "|")
		isAllowed := !ok
		for _, rule := range rules {
			switch {
			case rule == "-@all", rule == "nocommands", rule == "-"+command, rule == "-"+parent:
				isAllowed = false
			case strings.HasPrefix(rule, "+@"), rule == "allcommands", rule == "+"+command, rule == "+"+parent:
				isAllowed = true
			}
		}
		if !isAllowed {
			return command
		}
	}
	return ""
}
