package kit

import (
	"cmp"
	"fmt"

	"redislab/lab/say"
)

// Lang names a language that lessons are written in.
type Lang = say.Lang

// The languages every lesson has.
const En, Zh = say.En, say.Zh

// Langs lists the languages every lesson must have.
func Langs() []Lang { return []Lang{En, Zh} }

// Text is one piece of text in every language.
type Text = say.Text

// T makes a Text.
func T(en, zh string) Text { return Text{En: en, Zh: zh} }

// Say formats a text in the learner's language, like fmt.Sprintf. The Chinese text may take the arguments in another order: %[2]s.
func (r *Run) Say(en, zh string, args ...any) string {
	return r.In(say.Textf(en, zh, args...))
}

// Errorf returns an error in both languages, like fmt.Errorf. The learner reads it in one of them.
func (r *Run) Errorf(en, zh string, args ...any) error {
	return say.Errorf(en, zh, args...)
}

// Count returns a number with its English noun, such as "1 key" or "2 keys". The Chinese text is only the number.
//
//	r.Say("%s missing", "缺少 %s 个键", kit.Count(n, "key", "keys"))
func Count[N int | int64](n N, one, many string) Text {
	if n == 1 {
		return T("1 "+one, "1")
	}
	return T(fmt.Sprint(n, " ", many), fmt.Sprint(n))
}

// singleLanguageText returns a text that exists in one language so far.
func singleLanguageText(l Lang, s string) (t Text) {
	setText(&t, l, s)
	return t
}

// mergeText copies the languages that o has into t.
func mergeText(t *Text, o Text) {
	*t = T(cmp.Or(o.En, t.En), cmp.Or(o.Zh, t.Zh))
}

func setText(t *Text, l Lang, s string) {
	if l == Zh {
		t.Zh = s
		return
	}
	t.En = s
}
