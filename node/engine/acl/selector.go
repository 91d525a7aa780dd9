package acl

import (
	"maps"
	"slices"
	"strings"

	"redislab/node/redis/glob"
)

// selector is one set of rights: commands on keys and channels.
type selector struct {
	commands         commandSet
	allowedFirstArgs map[int][]string // for commands that are allowed only with one of these first arguments
	commandRules     []string         // the command rules since the last +@all or -@all, without those that a later one repeats

	allKeys     bool
	keys        []keyPattern
	allChannels bool
	channels    []string
	databases   databaseSet
}

type keyPattern struct {
	access  Access
	pattern string
}

// Access is what is done to a key.
type Access uint8

// A key may be read, written or both.
const (
	Read Access = 1 << iota
	Write
)

func (s *selector) clone() selector {
	own := *s
	own.keys, own.channels, own.allowedFirstArgs = slices.Clone(s.keys), slices.Clone(s.channels), maps.Clone(s.allowedFirstArgs)
	own.commandRules = slices.Clone(s.commandRules)
	for id, args := range own.allowedFirstArgs {
		own.allowedFirstArgs[id] = slices.Clone(args)
	}
	return own
}

// apply applies one rule to the rights.
func (s *selector) apply(c *Catalog, rule string) error {
	word := toLowerASCII(rule)
	if isDatabaseRule(word) && c.version.Offers(databaseRulesSince) {
		return s.databases.apply(word)
	}
	switch word {
	case "":
		return errSyntax
	case "allkeys", "~*":
		s.allKeys, s.keys = true, nil
	case "resetkeys":
		s.allKeys, s.keys = false, nil
	case "allchannels", "&*":
		s.allChannels, s.channels = true, nil
	case "resetchannels":
		s.allChannels, s.channels = false, nil
	case "allcommands", "+@all":
		s.commands, s.allowedFirstArgs, s.commandRules = allCommands(), nil, nil
	case "nocommands", "-@all":
		s.commands, s.allowedFirstArgs, s.commandRules = commandSet{}, nil, nil
	default:
		return s.applyPlusMinusRule(c, rule[0], rule[1:])
	}
	return nil
}

// applyPlusMinusRule applies a rule that begins with a sign.
func (s *selector) applyPlusMinusRule(c *Catalog, sign byte, rest string) error {
	switch sign {
	case '~':
		return s.addKeys(Read|Write, rest)
	case '%':
		access, pattern, ok := cutAccessPrefix(rest)
		if !ok && !s.allKeys {
			return errSyntax
		}
		return s.addKeys(access, pattern)
	case '&':
		return s.addChannels(rest)
	case '+', '-':
		if err := s.applyCommandRule(c, rest, sign == '+'); err != nil {
			return err
		}
		s.recordRule(sign, toLowerASCII(rest))
		return nil
	}
	return errSyntax
}

// applyCommandRule allows or forbids a category, a command or a part of a command.
func (s *selector) applyCommandRule(c *Catalog, name string, allow bool) error {
	if category, ok := strings.CutPrefix(name, "@"); ok {
		return s.changeCategory(c, category, allow)
	}
	if allow && strings.Contains(name, "|") {
		return s.allowSubcommand(c, name)
	}
	return s.changeCommand(c, toLowerASCII(name), allow)
}

// recordRule keeps a command rule. It replaces the earlier rules about the same name and about parts of it.
func (s *selector) recordRule(sign byte, name string) {
	s.commandRules = slices.DeleteFunc(s.commandRules, func(rule string) bool {
		rest, found := strings.CutPrefix(rule[1:], name)
		return found && (rest == "" || rest[0] == '|')
	})
	s.commandRules = append(s.commandRules, string(sign)+name)
}

// cutAccessPrefix parses the "RW~" of "%RW~pattern". Like Redis, it does not insist on the ~.
func cutAccessPrefix(rule string) (access Access, pattern string, ok bool) {
	letters, pattern, _ := strings.Cut(rule, "~")
	for _, letter := range toLowerASCII(letters) {
		one := map[rune]Access{'r': Read, 'w': Write}[letter]
		if one == 0 || access&one != 0 {
			return 0, "", false
		}
		access |= one
	}
	return access, pattern, access != 0
}

func (s *selector) addKeys(access Access, pattern string) error {
	switch {
	case s.allKeys:
		return errPatternAfterAllKeys
	case hasSpace(pattern):
		return errSyntax
	}
	at := slices.IndexFunc(s.keys, func(k keyPattern) bool { return k.pattern == pattern })
	if at < 0 {
		s.keys = append(s.keys, keyPattern{access, pattern})
	} else {
		s.keys[at].access |= access
	}
	return nil
}

func (s *selector) addChannels(pattern string) error {
	switch {
	case s.allChannels:
		return errPatternAfterAllChannels
	case hasSpace(pattern):
		return errSyntax
	case !slices.Contains(s.channels, pattern):
		s.channels = append(s.channels, pattern)
	}
	return nil
}

func (s *selector) changeCategory(c *Catalog, name string, allow bool) error {
	if toLowerASCII(name) == "array" && c.version.Offers(arrayCategorySince) {
		return nil // the server has none of its commands
	}
	at := categoryID(name)
	if at < 0 {
		return ErrUnknown
	}
	group := &c.categories[at]
	s.commands.addOrRemove(&group.withSubcommands, allow)
	maps.DeleteFunc(s.allowedFirstArgs, func(id int, _ []string) bool { return group.members.has(id) })
	return nil
}

func (s *selector) changeCommand(c *Catalog, name string, allow bool) error {
	id := c.ID(name)
	if id < 0 {
		return ErrUnknown
	}
	all := c.withSubcommands(id)
	s.commands.addOrRemove(&all, allow)
	delete(s.allowedFirstArgs, id)
	return nil
}

// allowSubcommand allows a sub-command or, for a command that has none, a certain first argument.
func (s *selector) allowSubcommand(c *Catalog, name string) error {
	at := strings.LastIndexByte(name, '|')
	id, arg := c.ID(toLowerASCII(name[:at])), name[at+1:]
	switch {
	case id < 0:
		return ErrUnknown
	case strings.Contains(name[:at], "|"):
		return errFirstArgOfSubcommand
	case arg == "" || hasSpace(arg): // Redis accepts blanks, and then cannot read its own file
		return errSyntax
	case c.subcommandCounts[id] > 0:
		return s.changeCommand(c, toLowerASCII(name), true)
	case s.allowsFirstArg(id, arg):
		return nil
	}
	if s.allowedFirstArgs == nil {
		s.allowedFirstArgs = map[int][]string{}
	}
	s.allowedFirstArgs[id] = append(s.allowedFirstArgs[id], arg)
	return nil
}

// hasSpace reports whether a rule with s in it would become two when it is written and read again.
func hasSpace(s string) bool { return strings.ContainsAny(s, " \t\n\v\f\r\x00") }

// allowsKey reports whether a single pattern allows everything that is done to a key.
func (s *selector) allowsKey(key string, access Access) bool {
	return s.allKeys || slices.ContainsFunc(s.keys, func(k keyPattern) bool {
		return k.access&access == access && glob.Match(k.pattern, key, false)
	})
}

// allowsChannel reports whether a channel is allowed. A pattern of channels is allowed only if exactly the same pattern is in the rules.
func (s *selector) allowsChannel(name string, isPattern bool) bool {
	if isPattern {
		return s.allChannels || slices.Contains(s.channels, name)
	}
	return s.allChannels || slices.ContainsFunc(s.channels, func(pattern string) bool { return glob.Match(pattern, name, false) })
}

func (s *selector) allowsFirstArg(id int, arg string) bool {
	return slices.ContainsFunc(s.allowedFirstArgs[id], func(allowed string) bool { return toLowerASCII(allowed) == toLowerASCII(arg) })
}
