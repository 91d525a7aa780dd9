package assertions

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"

	"redislab/exercises/kit"
	"redislab/tui/internal/ui/i18n"
)

// withBaselines adds what the calls of a comparison replied before the learner's turn.
func withBaselines(proofs []Proof, r kit.Result, lang kit.Lang) []Proof {
	var before []Proof
	for _, c := range r.Trace.Citations {
		if c.Before {
			if c.Part == "" && isLong(c.Call) {
				c.Part = cmp.Or(mentionedLines(c.Call, r), unknownPart)
			}
			before = addPart(before, proofOf(c, r, lang))
		}
	}
	for _, b := range mergeNodes(before) {
		same := slices.IndexFunc(proofs, b.isSameCall)
		if same >= 0 {
			proofs[same].Parts = compared(proofs[same].Parts, b.Parts, lang)
			continue
		}
		b.Parts[len(b.Parts)-1].Note = i18n.BeforeTheStep.In(lang)
		proofs = slices.Insert(proofs, 0, b)
	}
	return proofs
}

// compared notes beside each part what it was before. If some parts have changed, these come first, and the others are
// only called unchanged.
func compared(now, before []Part, lang kit.Lang) []Part {
	var changed, others, all []Part
	for _, part := range now {
		old, ok := earlierText(part, before, len(now) == 1)
		noted := part
		if ok {
			noted.Note = joinOnce(part.Note, fmt.Sprintf(i18n.WasBeforeFmt.In(lang), changedValues(old, part.Text)))
		}
		all = append(all, noted)
		if ok && old != part.Text {
			changed = append(changed, noted)
			continue
		}
		if ok {
			part.Note = joinOnce(part.Note, i18n.Unchanged.In(lang))
		}
		others = append(others, part)
	}
	if changed == nil {
		return all
	}
	return append(changed, others...)
}

// earlierText returns the earlier part with the same fields. An only part is compared with any only part.
func earlierText(part Part, before []Part, isOnly bool) (string, bool) {
	for _, b := range before {
		if b.Text != unknownPart && (hasSameFields(b.Text, part.Text) || isOnly && len(before) == 1) {
			return b.Text, true
		}
	}
	return "", false
}

// fieldNamePattern matches what stands before a value in INFO, such as "errorstat_MOVED:count=".
var fieldNamePattern = regexp.MustCompile(`\b[A-Za-z][\w|-]*: ?(?:\w+=)?`)

func hasSameFields(a, b string) bool {
	return slices.Equal(fieldNamePattern.FindAllString(a, -1), fieldNamePattern.FindAllString(b, -1))
}

// changedValues returns an earlier reply without the names of its fields, if the present reply has the same ones.
func changedValues(before, now string) string {
	if !hasSameFields(before, now) {
		return before
	}
	return fieldNamePattern.ReplaceAllString(before, "")
}
