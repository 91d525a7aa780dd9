package acl

import (
	"fmt"
	"slices"
	"strings"

	"redislab/node/redis/version"
)

// What later releases have changed.
const (
	rulesInOrderSince      = version.Redis72                    // command rules are described as they were given
	sanitizeByDefaultSince = version.Redis72                    // a new user has the flag sanitize-payload
	noNestedParenSince     = version.Redis72                    // a "(" inside a selector is an error
	loadKeepsUsersSince    = version.Redis74 | version.Valkey80 // ACL LOAD changes users instead of replacing them
	emptyLogSkipsIDsSince  = version.Redis74 | version.Valkey80 // a log without room uses up no IDs
	arrayCategorySince     = version.Redis88                    // rules can name @array
	fileCommentsSince      = version.Redis88                    // the ACL file may have comments
)

// Command is something that rules can name: a command, or a sub-command by its full name ("config|get").
type Command struct {
	Name       string
	Categories []string // without @
}

// Catalog numbers the commands and holds their categories. It never changes, so any number of Users may share it.
type Catalog struct {
	version          version.Version
	names            []string
	idByName         map[string]int
	subcommandCounts []int // number of sub-commands that follow a command
	categories       [len(categoryNames)]category
}

type category struct {
	members         commandSet // the commands in the category itself
	withSubcommands commandSet // … and the sub-commands of its members
}

// categoryNames are the categories of Redis 7.0 in its order, which decides how rules are described.
var categoryNames = [...]string{
	"keyspace", "read", "write", "set", "sortedset", "list", "hash", "string", "bitmap", "hyperloglog", "geo", "stream", "pubsub",
	"admin", "fast", "slow", "blocking", "dangerous", "connection", "transaction", "scripting",
}

// Categories returns the names of all categories.
func Categories() []string { return categoryNames[:] }

// NewCatalog returns a catalog whose users follow the rules of version v. Sub-commands must follow their command.
func NewCatalog(v version.Version, commands []Command) *Catalog {
	if len(commands) > futureCommandsBit {
		panic(fmt.Sprintf("acl: %d commands, there is room for %d", len(commands), futureCommandsBit))
	}
	c := &Catalog{
		version: v, names: make([]string, len(commands)), idByName: make(map[string]int, len(commands)), subcommandCounts: make([]int, len(commands)),
	}
	parent := 0
	for i, command := range commands {
		c.names[i], c.idByName[command.Name] = command.Name, i
		if strings.Contains(command.Name, "|") {
			c.subcommandCounts[parent]++
		} else {
			parent = i
		}
	}
	for i, command := range commands {
		for _, name := range command.Categories {
			if at := categoryID(name); at >= 0 {
				group, all := &c.categories[at], c.withSubcommands(i)
				group.members.add(i)
				group.withSubcommands.addOrRemove(&all, true)
			}
		}
	}
	return c
}

// ID returns the number of a command, or -1 if there is none. name must be the full name in lower case.
func (c *Catalog) ID(name string) int {
	if id, known := c.idByName[name]; known {
		return id
	}
	return -1
}

// Names returns the full names of all commands and sub-commands.
func (c *Catalog) Names() []string { return slices.Clone(c.names) }

// In returns the names of the commands and sub-commands in a category. ok is false if there is no such category.
func (c *Catalog) In(name string) (commands []string, ok bool) {
	at := categoryID(name)
	if at < 0 {
		return nil, false
	}
	for i, command := range c.names {
		if c.categories[at].members.has(i) {
			commands = append(commands, command)
		}
	}
	return commands, true
}

// withSubcommands returns the set of a command and its sub-commands.
func (c *Catalog) withSubcommands(id int) (s commandSet) {
	for i := range c.subcommandCounts[id] + 1 {
		s.add(id + i)
	}
	return s
}

func categoryID(name string) int {
	name = toLowerASCII(name)
	for i, n := range categoryNames {
		if n == name {
			return i
		}
	}
	return -1
}

// toLowerASCII changes only ASCII letters, so that no other letter can be taken for one of them.
func toLowerASCII(s string) string {
	for i := range len(s) {
		if 'A' <= s[i] && s[i] <= 'Z' {
			b := []byte(s)
			for ; i < len(b); i++ {
				if 'A' <= b[i] && b[i] <= 'Z' {
					b[i] += 'a' - 'A'
				}
			}
			return string(b)
		}
	}
	return s
}
