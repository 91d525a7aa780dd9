// Package rule describes faults on network links as plain data, and parses and formats them. Package netfault applies them.
package rule

import (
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
	if matches(r.From, from) && matches(r.To, to) {
		return true
	}
	return !r.OneWay && matches(r.From, to) && matches(r.To, from)
}

func matches(pattern, end string) bool {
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
	if row, _ := r.Kind.spec(); row.size != nil {
		b.WriteString(" " + row.size.write(r))
	}
	if r.Class != AnyClass {
		b.WriteString(" " + string(r.Class))
	}
	return b.String()
}

// Validate returns an error if the rule cannot be applied.
func (r Rule) Validate() error {
	if err := validEnd(r.From); err != nil {
		return err
	}
	if err := validEnd(r.To); err != nil {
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
		return errUnknown(string(r.Kind))
	case row.size != nil:
		return row.size.check(r)
	}
	return nil
}

func validEnd(end string) error {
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
