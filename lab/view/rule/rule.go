// Package rule describes faults on network links as plain data, and parses and formats them. Package netfault applies them.
//
// The manual doesn't show this package's names, so it promises nothing.
package rule

import (
	"cmp"
	"slices"
	"strings"

	"redislab/lab/say"
)

// Class is the kind of traffic a connection carries.
type Class string

// The classes of links. AnyClass in a rule stands for all of them.
const (
	AnyClass    Class = ""
	Client      Class = "client"
	Replication Class = "replication"
	Bus         Class = "bus"
	Sentinel    Class = "sentinel"
)

// Classes lists the classes that a rule can name.
func Classes() []Class { return []Class{Client, Replication, Bus, Sentinel} }

// AnyNode in a rule stands for every node, but not for clients.
const AnyNode = "*"

// ClientEnd is the end of a link at which there is a client. A client of the lab can have a name of its own, which starts with it
// ("client-east"). In a rule, ClientEnd stands for all clients.
const ClientEnd = "client"

// IsClient reports whether an end of a link is a client.
func IsClient(end string) bool {
	return end == ClientEnd || strings.HasPrefix(end, ClientEnd+"-")
}

// Touches reports whether the rule affects what from sends to to on a link of the given class.
func (r Rule) Touches(from, to string, class Class) bool {
	if r.Class != AnyClass && r.Class != class {
		return false
	}
	if matchesEnd(r.From, from) && matchesEnd(r.To, to) {
		return true
	}
	return !r.OneWay && matchesEnd(r.From, to) && matchesEnd(r.To, from)
}

func matchesEnd(pattern, end string) bool {
	if pattern == AnyNode {
		return !IsClient(end)
	}
	if pattern == ClientEnd { // every client, named or not
		return IsClient(end)
	}
	return pattern == end
}

// String returns the rule in the form that ParseRule reads.
func (r Rule) String() string {
	var b strings.Builder
	b.WriteString(string(r.Kind))
	if r.OneWay {
		b.WriteString(oneWaySuffix)
	}
	b.WriteString(" " + r.From + " " + r.To)
	if row, _ := r.Kind.spec(); row.strength != nil {
		b.WriteString(" " + row.strength.format(r))
	}
	if r.Class != AnyClass {
		b.WriteString(" " + string(r.Class))
	}
	return b.String()
}

// Validate returns an error if the rule cannot be applied.
func (r Rule) Validate() error {
	if err := cmp.Or(validateEnd(r.From), validateEnd(r.To)); err != nil {
		return err
	}
	if r.From == r.To && r.From != AnyNode {
		return say.Errorf("a link has two ends: %q is named twice", "链路要有不同的两端：%q 写了两次", r.From)
	}
	if r.Class != AnyClass && !slices.Contains(Classes(), r.Class) {
		return say.Errorf("unknown class of link %q: use one of %v", "未知的链路类别 %q：可用 %v", r.Class, Classes())
	}
	row, ok := r.Kind.spec()
	switch {
	case !ok:
		return errUnknownKind(string(r.Kind))
	case row.strength != nil:
		return row.strength.validate(r)
	}
	return nil
}

func validateEnd(end string) error {
	if end == "" {
		return say.Errorf("an end of a link has no name", "链路的一端没有名字")
	}
	for _, r := range end {
		if r <= ' ' || r == ',' || r == 0x7f || r == 0xfffd {
			return say.Errorf("the name %q of a link's end has a character that names cannot have", "链路一端的名字 %q 含有不允许的字符", end)
		}
	}
	return nil
}

func (r Rule) Replaces(old Rule) bool {
	same := r.From == old.From && r.To == old.To || !r.OneWay && r.From == old.To && r.To == old.From
	return same && r.Kind == old.Kind && r.OneWay == old.OneWay && r.Class == old.Class
}

// oneWaySuffix is the end of a rule's name when the rule is for one direction.
const oneWaySuffix = "-one-way"

// ParseRule parses a rule:
//
//	cut m r               cut-one-way m r
//	delay m r 200ms       delay-one-way m r 1s
//	drop m r 0.1          drop-one-way m r 0.5
//
// A class of link may follow, if only that is meant: "cut m r replication".
func ParseRule(text string) (Rule, error) {
	r, err := parseRule(strings.Fields(text))
	if err != nil {
		return Rule{}, say.Errorf("fault %q: %w", "故障 %q：%w", text, err)
	}
	return r, nil
}

func parseRule(words []string) (Rule, error) {
	if len(words) == 0 {
		return Rule{}, say.Errorf("is empty: write for example \"cut m r\"", "是空的：例如可以写 \"cut m r\"")
	}
	name, one := strings.CutSuffix(words[0], oneWaySuffix)
	r := Rule{Kind: Kind(name), OneWay: one}
	row, ok := r.Kind.spec()
	if !ok {
		return Rule{}, errUnknownKind(words[0])
	}
	args := 2
	if row.strength != nil {
		args = 3
	}
	rest := words[1:]
	switch len(rest) {
	case args:
	case args + 1:
		r.Class = Class(rest[args])
	default:
		return Rule{}, say.Errorf("%s takes %s", "%s 需要%s", words[0], row.argsText())
	}
	r.From, r.To = rest[0], rest[1]
	if row.strength != nil && row.strength.parse(&r, rest[2]) != nil {
		return Rule{}, say.Errorf("%q is not %s", "%q 不是%s", rest[2], row.strength.example)
	}
	return r, r.Validate()
}

func (k kindSpec) argsText() say.Text {
	if k.strength == nil {
		return say.Textf("two ends, and optionally a class of links: %s node-1 node-2", "链路的两端，还可以加类别：%s node-1 node-2", k.name)
	}
	return say.Textf("two ends and %s, and optionally a class of links: %s node-1 node-2 %s", "链路的两端和%s，还可以加类别：%s node-1 node-2 %s", k.strength.example, k.name, k.suggestedStrengths[0])
}

// ErrUnknownKind is wrapped in the error for a rule whose first word is not a kind of fault.
var ErrUnknownKind = say.Errorf("unknown fault", "未知的故障")

func errUnknownKind(name string) error {
	return say.Errorf("%w %q: use one of %v, with %s for one direction", "%w %q：可用 %v，加 %s 表示单向", ErrUnknownKind, name, Kinds(), oneWaySuffix)
}
