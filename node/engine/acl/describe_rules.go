package acl

import (
	"cmp"
	"math"
	"strings"

	"redislab/node/resp"
)

// Rules are the rights of one selector, as ACL GETUSER shows them.
type Rules struct {
	Commands, Keys, Channels string
	Databases                string // see [Users.ShowsDatabases]
}

// Flags returns the rules about the user itself.
func (u *User) Flags() []string {
	flags := []string{"off"}
	if u.enabled {
		flags[0] = "on"
	}
	if u.noPass {
		flags = append(flags, "nopass")
	}
	if u.sanitizeRule != "" {
		flags = append(flags, u.sanitizeRule)
	}
	return flags
}

// Passwords returns the hashes of the passwords.
func (u *User) Passwords() []string { return u.passwordHashes }

// Rules returns the user's own rights, followed by those in parentheses.
func (us *Users) Rules(u *User) []Rules {
	list := make([]Rules, len(u.selectors))
	for i := range u.selectors {
		s := &u.selectors[i]
		list[i] = Rules{s.describeCommands(us.catalog), s.describeKeys(), s.describeChannels(), s.databases.describe()}
	}
	return list
}

// Describe returns the rules that would create the user. Quotes have a meaning inside parentheses, so a rule that contains quotes must be
// quoted itself. Redis forgets that, and cannot read such rules again.
func (us *Users) Describe(u *User) string {
	words := u.Flags()
	for _, p := range u.passwordHashes {
		words = append(words, "#"+p)
	}
	for i, r := range us.Rules(u) {
		text := strings.TrimLeft(r.Keys+" ", " ")
		if !u.selectors[i].allChannels {
			text += "resetchannels "
		}
		text += strings.TrimLeft(r.Channels+" ", " ")
		if us.ShowsDatabases(u) {
			text += cmp.Or(r.Databases, "resetdbs") + " "
		}
		text += r.Commands
		if i > 0 {
			text = "(" + quoteWords(text) + ")"
		}
		words = append(words, text)
	}
	return strings.Join(words, " ")
}

func quoteWords(text string) string {
	words := strings.Split(text, " ")
	for i, word := range words {
		// Control bytes stay raw, as in Redis's ACL LIST. A closing parenthesis would end the selector.
		if word == "" || strings.ContainsAny(word, "\t\n\v\f\r\"'\x00") || strings.HasSuffix(word, ")") {
			words[i] = resp.Quote(word)
		}
	}
	return strings.Join(words, " ")
}

func (s *selector) describeKeys() string {
	if s.allKeys {
		return "~*"
	}
	var words []string
	for _, k := range s.keys {
		sign := map[Access]string{Read: "%R~", Write: "%W~", Read | Write: "~"}[k.access]
		words = append(words, sign+k.pattern)
	}
	return strings.Join(words, " ")
}

func (s *selector) describeChannels() string {
	if s.allChannels {
		return "&*"
	}
	var words []string
	for _, pattern := range s.channels {
		words = append(words, "&"+pattern)
	}
	return strings.Join(words, " ")
}

// describeCommands returns the command rules. Given in order, they name no command that the user didn't name. So an older server can
// read them, although it lacks some commands of a category.
func (s *selector) describeCommands(c *Catalog) string {
	if !c.version.Behaves(rulesInOrderSince) {
		return s.deriveCommandRules(c)
	}
	first := "-@all"
	if s.commands.has(futureCommandsBit) {
		first = "+@all"
	}
	return strings.Join(append([]string{first}, s.commandRules...), " ")
}

// deriveCommandRules finds rules that allow the same commands: first all or none, then the categories that come nearest, then single
// commands. It tracks what the rules allow so far, so that it adds only what is still wrong.
func (s *selector) deriveCommandRules(c *Catalog) string {
	words, sign, described := []string{"-@all"}, "+", commandSet{}
	if s.commands.has(futureCommandsBit) {
		words, sign, described = []string{"+@all"}, "-", allCommands()
	}
	add := sign == "+"
	left, used := s.commands, [len(categoryNames)]bool{}
	for {
		at := c.bestCategory(&left, add, &used)
		if at < 0 {
			break
		}
		used[at] = true
		described.addOrRemove(&c.categories[at].withSubcommands, add)
		left.addOrRemove(&c.categories[at].withSubcommands, !add)
		words = append(words, sign+"@"+categoryNames[at])
	}
	for id, name := range c.names {
		if allowed := s.commands.has(id); allowed != described.has(id) {
			all := c.withSubcommands(id)
			described.addOrRemove(&all, allowed)
			words = append(words, map[bool]string{true: "+", false: "-"}[allowed]+name)
		}
		if s.commands.has(id) {
			continue
		}
		for _, arg := range s.allowedFirstArgs[id] {
			words = append(words, "+"+name+"|"+arg)
		}
	}
	return strings.Join(words, " ")
}

// bestCategory returns the category for the next rule, or -1 if there is none. More than half of its commands must need the change. Among such
// categories, it chooses the one with the fewest commands that don't.
func (c *Catalog) bestCategory(left *commandSet, add bool, used *[len(categoryNames)]bool) int {
	best, minWrong, maxRight := -1, math.MaxInt, 0
	for at := range c.categories {
		if used[at] {
			continue
		}
		right, wrong := left.countOverlap(&c.categories[at].members)
		if !add {
			right, wrong = wrong, right
		}
		if right > wrong && (wrong < minWrong || wrong == minWrong && right > maxRight) {
			best, minWrong, maxRight = at, wrong, right
		}
	}
	return best
}
