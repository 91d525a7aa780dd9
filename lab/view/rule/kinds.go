package rule

import (
	"cmp"
	"math"
	"strconv"
	"strings"
	"time"

	"redislab/lab/base/bytesize"
	"redislab/lab/say"
)

// Kind is what a rule does to a link.
type Kind string

// The kinds of rules.
const (
	Cut   Kind = "cut"   // bytes stop; nothing is closed; new dials hang
	Delay Kind = "delay" // every byte arrives later
	Drop  Kind = "drop"  // packets get lost, so TCP stalls while it sends them again

	Bandwidth Kind = "bandwidth" // the link carries a limited number of bytes per second
)

// Rule is one fault on the links between two ends.
type Rule struct {
	Kind        Kind          `json:"kind"`
	From        string        `json:"from"` // a node's ID, AnyNode, or a client's name
	To          string        `json:"to"`
	OneWay      bool          `json:"one_way,omitempty"`     // only what From sends to To
	Class       Class         `json:"class,omitempty"`       // AnyClass: all
	Delay       time.Duration `json:"delay,omitempty"`       // of a Delay
	Probability float64       `json:"probability,omitempty"` // of a Drop: 0 to 1
	Bandwidth   int64         `json:"bandwidth,omitempty"`   // of a Bandwidth: bytes per second
}

// Effect is the state of a link in one direction.
type Effect struct {
	Cut   bool
	Delay time.Duration
	Drop  float64

	Bandwidth int64 // bytes per second; 0 for no limit
}

func (c Effect) IsZero() bool { return c == Effect{} }

// EffectOf returns the combined effect of the rules on what from sends to to.
func EffectOf(rules []Rule, from, to string, class Class) Effect {
	var c Effect
	for _, r := range rules {
		if !r.Touches(from, to, class) {
			continue
		}
		if row, ok := r.Kind.spec(); ok {
			row.apply(&c, r)
		}
	}
	return c
}

// kindSpec describes a kind of rule. A new kind needs a row at the end of kinds, and code for the effect of its condition: on bytes in
// netfault/flow.go, and on new connections in netfault/fabric.go (handshake). It also needs its entries in
// lab/internal/part/faults/links.go. Links show the size of the fault, or a cut if it has none: see faultMark in tui/internal/draw/topo/link_faults.go.
type kindSpec struct {
	name               Kind
	label              say.Text
	apply              func(*Effect, Rule) // to a link
	strength           *strengthSpec       // what follows the two ends in a command; nil for nothing
	suggestedStrengths []string            // sizes worth trying
}

// strengthSpec describes how the strength of a fault is read, written and checked. The value itself is in a field of Rule.
type strengthSpec struct {
	placeholder      string   // "DURATION"
	example          say.Text // "a duration like 200ms"
	parse            func(r *Rule, word string) error
	format           func(Rule) string // as read takes it
	formatForDisplay func(Rule) string // for people
	validate         func(Rule) error
}

func kindSpecs() []kindSpec {
	return []kindSpec{
		{name: Cut, label: say.Text{En: "cut", Zh: "切断"}, apply: func(c *Effect, _ Rule) { c.Cut = true }},
		{
			name: Delay, label: say.Text{En: "delay", Zh: "延迟"},
			apply: func(c *Effect, r Rule) { c.Delay = max(c.Delay, r.Delay) }, // the longest counts
			strength: &strengthSpec{
				placeholder: "DURATION", example: say.Text{En: "a duration like 200ms", Zh: "时长（例如 200ms）"},
				parse:            func(r *Rule, word string) (err error) { r.Delay, err = time.ParseDuration(word); return err },
				format:           func(r Rule) string { return r.Delay.String() },
				formatForDisplay: func(r Rule) string { return strings.Replace(r.Delay.String(), "m0s", "m", 1) },
				validate: func(r Rule) error {
					if r.Delay <= 0 || r.Delay > time.Hour {
						return say.Errorf("a delay is more than 0 and at most 1h, not %s", "延迟要大于 0，最多 1h，不能是 %s", r.Delay)
					}
					return nil
				},
			},
			suggestedStrengths: []string{"50ms", "200ms", "1s", "5s"},
		},
		{
			name: Drop, label: say.Text{En: "drop", Zh: "丢包"},
			apply: func(c *Effect, r Rule) { c.Drop = 1 - (1-c.Drop)*(1-r.Probability) },
			strength: &strengthSpec{
				placeholder: "PROBABILITY", example: say.Text{En: "a probability like 0.1", Zh: "概率（例如 0.1）"},
				parse:            func(r *Rule, word string) (err error) { r.Probability, err = strconv.ParseFloat(word, 64); return err },
				format:           func(r Rule) string { return strconv.FormatFloat(r.Probability, 'g', -1, 64) },
				formatForDisplay: func(r Rule) string { return strconv.FormatFloat(100*r.Probability, 'g', 4, 64) + "%" },
				validate: func(r Rule) error {
					if math.IsNaN(r.Probability) || r.Probability <= 0 || r.Probability > 1 {
						return say.Errorf("a drop probability is more than 0 and at most 1, not %v", "丢包概率要大于 0，最多是 1，不能是 %v", r.Probability)
					}
					return nil
				},
			},
			suggestedStrengths: []string{"0.1", "0.3", "0.6", "1"},
		},
		bandwidthSpec(),
	}
}

// minBandwidth is the lowest bandwidth, in bytes per second.
const minBandwidth = 1000

func bandwidthSpec() kindSpec {
	return kindSpec{
		name: Bandwidth, label: say.Text{En: "bandwidth", Zh: "限速"},
		// The lowest counts.
		apply: func(c *Effect, r Rule) { c.Bandwidth = min(cmp.Or(c.Bandwidth, r.Bandwidth), r.Bandwidth) },
		strength: &strengthSpec{
			placeholder: "SIZE", example: say.Text{En: "a size per second like 10mb", Zh: "每秒的字节数（例如 10mb）"},
			parse:            func(r *Rule, word string) (err error) { r.Bandwidth, err = bytesize.Parse(word); return err },
			format:           func(r Rule) string { return bytesize.Format(r.Bandwidth) },
			formatForDisplay: func(r Rule) string { return bytesize.Format(r.Bandwidth) + "/s" },
			validate: func(r Rule) error {
				if r.Bandwidth < minBandwidth || r.Bandwidth > bytesize.Max {
					return say.Errorf("a bandwidth is 1k to 1024gb per second, not %d", "带宽是每秒 1k 到 1024gb，不能是 %d", r.Bandwidth)
				}
				return nil
			},
		},
		suggestedStrengths: []string{"10kb", "1mb", "10mb", "100mb"},
	}
}

// spec returns the description of a kind; false when there is no such kind.
func (k Kind) spec() (kindSpec, bool) {
	for _, row := range kindSpecs() {
		if row.name == k {
			return row, true
		}
	}
	return kindSpec{}, false
}

// Kinds returns the kinds of rules.
func Kinds() []Kind {
	var out []Kind
	for _, row := range kindSpecs() {
		out = append(out, row.name)
	}
	return out
}

// Label returns what menus and pictures call the kind; the zero Text if there is no such kind.
func (k Kind) Label() say.Text {
	row, _ := k.spec()
	return row.label
}

// Choices returns sizes worth trying, in the form that ParseRule reads; none for a kind that has no size.
func (k Kind) Choices() []string {
	row, _ := k.spec()
	return row.suggestedStrengths
}

// Size returns the strength of the fault, for people: "200ms", "10%"; "" for a kind that has no size.
func (r Rule) Size() string {
	row, _ := r.Kind.spec()
	if row.strength == nil {
		return ""
	}
	return row.strength.formatForDisplay(r)
}

// Usage returns how rules of each kind are written, for both directions and for one.
func Usage() []string {
	var out []string
	for _, row := range kindSpecs() {
		args := " "
		if row.strength != nil {
			args += row.strength.placeholder + " "
		}
		out = append(out, string(row.name)+" NODE NODE"+args+"[CLASS]", string(row.name)+oneWaySuffix+" FROM TO"+args+"[CLASS]")
	}
	return out
}
