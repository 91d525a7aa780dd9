package rule

import (
	"strings"

	"redislab/lab/say"
)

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
		return Rule{}, errUnknown(words[0])
	}
	args := 2
	if row.size != nil {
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
	if row.size != nil && row.size.read(&r, rest[2]) != nil {
		return Rule{}, say.Errorf("%q is not %s", "%q 不是%s", rest[2], row.size.example)
	}
	return r, r.Validate()
}

func (k kindSpec) argsText() say.Text {
	if k.size == nil {
		return say.Textf("two ends, and a class if wanted: %s m r", "链路的两端，还可以加类别：%s m r", k.name)
	}
	return say.Textf("two ends and %s, and a class if wanted: %s m r %s", "链路的两端和%s，还可以加类别：%s m r %s", k.size.example, k.name, k.choices[0])
}

// ErrUnknownKind is wrapped in the error for a rule whose first word is not a kind of fault.
var ErrUnknownKind = say.Errorf("unknown fault", "未知的故障")

func errUnknown(name string) error {
	return say.Errorf("%w %q: use one of %v, with %s for one direction", "%w %q：可用 %v，加 %s 表示单向", ErrUnknownKind, name, Kinds(), oneWaySuffix)
}
