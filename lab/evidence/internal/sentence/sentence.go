// Package sentence puts the sentences of a report together, in both languages.
//
//	sentence.Join(reason, say.Textf("Down: %s.", "已宕机：%s。", sentence.List(nodes)))
package sentence

import (
	"strings"

	"redislab/lab/say"
)

// Text is a sentence in both languages. Unlike say.Text, it has keys in lower case in JSON.
type Text struct {
	En string `json:"en"`
	Zh string `json:"zh"`
}

// In returns the sentence in one language.
func (t Text) In(l say.Lang) string { return say.Text(t).In(l) }

func (t Text) String() string { return t.En }

// Join ignores empty ones.
func Join(sentences ...say.Text) (all say.Text) {
	for _, s := range sentences {
		all = say.Text{En: strings.TrimSpace(all.En + " " + strings.TrimSpace(s.En)), Zh: all.Zh + s.Zh}
	}
	return all
}

// List returns the first few names or nodes.
func List[T any](items []T) say.Text {
	const maxListed = 6
	if len(items) > maxListed {
		return say.Textf("%s and %d more", "%s 等（另有 %d 个）", List(items[:maxListed]), len(items)-maxListed)
	}
	var names []say.Text
	for _, item := range items {
		names = append(names, say.Textf("%v", "%v", item))
	}
	return say.Join(names, ", ", "、")
}
