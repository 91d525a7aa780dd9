package sweep

import (
	"regexp/syntax"
	"slices"
	"strings"

	"redislab/lab/base/lists"
)

// selection has examples of the sub-tests that go test -run asks for, one for each alternative in its pattern. Package
// testing only says whether a given name matches.
type selection []string

// selectionBelow returns the selection among the sub-tests of a test.
func selectionBelow(test, pattern string) (s selection) {
	depth := strings.Count(test, "/") + 1
	for _, example := range examplesOfPattern(pattern) {
		levels := strings.SplitN(example, "/", depth+1)
		if len(levels) > depth {
			s = append(s, levels[depth])
		}
	}
	return s
}

func examplesOfPattern(pattern string) []string {
	tree, err := syntax.Parse(pattern, syntax.Perl)
	if err != nil {
		return nil
	}
	return examplesOf(tree)
}

const maxExamples = 1000

// examplesOf returns short texts that a regular expression matches.
func examplesOf(tree *syntax.Regexp) (examples []string) {
	switch tree.Op {
	case syntax.OpLiteral:
		return []string{string(tree.Rune)}
	case syntax.OpAnyChar, syntax.OpAnyCharNotNL:
		return []string{"_"}
	case syntax.OpCharClass: // the parser makes one of "1|2" too
		for bounds := range slices.Chunk(tree.Rune, 2) {
			for r := max(bounds[0], '!'); r <= bounds[1] && len(examples) < maxExamples; r++ {
				examples = append(examples, string(r))
			}
		}
	case syntax.OpCapture, syntax.OpPlus, syntax.OpAlternate:
		examples = slices.Concat(lists.Map(tree.Sub, examplesOf)...)
	case syntax.OpRepeat:
		return examplesOf(tree.Simplify())
	case syntax.OpConcat:
		examples = []string{""}
		for _, part := range tree.Sub {
			examples = combine(examples, examplesOf(part))
		}
	default:
		return []string{""}
	}
	return examples
}

func combine(heads, tails []string) (texts []string) {
	for _, head := range heads {
		for _, tail := range tails[:min(len(tails), maxExamples-len(texts))] {
			texts = append(texts, head+tail)
		}
	}
	return texts
}

// namesFor returns names for a sub-test that must run in any case. go test -run lets at least one of them through.
func (s selection) namesFor(name string) []string {
	return append([]string{name}, lists.Map(s, func(example string) string { return example + "/" + name })...)
}

func topLevel(name string) string {
	top, _, _ := strings.Cut(name, "/")
	return top
}

// caseNames returns the cases that are selected by their whole name.
func (s selection) caseNames() []string {
	return lists.Filter(lists.Map(s, topLevel), caseNamePattern.MatchString)
}

// names reports whether a sub-test is selected by a case's whole name.
func (s selection) names(subTest string) bool {
	return slices.Contains(s.caseNames(), topLevel(subTest))
}

// strayNames returns the selected names that none of the cases has.
func (s selection) strayNames(strikes []strike) []string {
	return slices.DeleteFunc(s.caseNames(), func(name string) bool {
		name, _, _ = strings.Cut(name, "#") // a test's second sweep has numbered names
		return slices.ContainsFunc(strikes, func(at strike) bool { return at.name == name })
	})
}
