// Package bilingual defines the type for text that exists in English and Chinese. It lives under node so that every layer can
// import it. Package lab/say has aliases for its names, and adds formatting and errors.
//
//	t := bilingual.Text{En: "replica", Zh: "从节点"}
//	t.In(bilingual.Zh) // 从节点
//
// The manual doesn't show this package's names, so it promises nothing.
package bilingual

// Lang names a language.
type Lang string

// The languages.
const (
	En Lang = "en"
	Zh Lang = "zh"
)

// Text is a text in both languages.
type Text struct{ En, Zh string }

// In returns the text in language l. It falls back to English if there is no translation.
func (t Text) In(l Lang) string {
	if l == Zh && t.Zh != "" {
		return t.Zh
	}
	return t.En
}

// String returns the English text.
func (t Text) String() string { return t.En }

// Incomplete reports whether a language is missing.
func (t Text) Incomplete() bool { return t.En == "" || t.Zh == "" }
