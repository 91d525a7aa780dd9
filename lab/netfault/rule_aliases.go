package netfault

import "redislab/lab/netfault/rule"

// The types and constants of package rule, which documents them.
type (
	Rule  = rule.Rule
	Kind  = rule.Kind
	Class = rule.Class
)

// The kinds of rules, the classes of links, and the ends that stand for several.
const (
	Cut, Delay, Drop                             = rule.Cut, rule.Delay, rule.Drop
	AnyClass, Client, Replication, Bus, Sentinel = rule.AnyClass, rule.Client, rule.Replication, rule.Bus, rule.Sentinel
	AnyNode, ClientEnd                           = rule.AnyNode, rule.ClientEnd
)

// ErrUnknownKind is [rule.ErrUnknownKind].
var ErrUnknownKind = rule.ErrUnknownKind

// ParseRule parses a rule such as "delay node-1 node-2 200ms". See [rule.ParseRule].
func ParseRule(text string) (Rule, error) { return rule.ParseRule(text) }

// Usage returns the syntax of each kind of rule.
func Usage() []string { return rule.Usage() }

// Kinds returns the kinds of rules.
func Kinds() []Kind { return rule.Kinds() }

// Classes returns the classes that a rule can name.
func Classes() []Class { return rule.Classes() }

// IsClient reports whether an end of a link is a client.
func IsClient(end string) bool { return rule.IsClient(end) }
