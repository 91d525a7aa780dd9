// Package i18n holds the program's own texts, each as an English and Chinese pair. Texts that contain a % are formats. Lessons
// bring their own texts.
//
//	lang := i18n.FromEnv(os.Getenv)
//	fmt.Println(i18n.CurriculumTitle.In(lang))
package i18n

import (
	"cmp"
	"fmt"
	"strings"

	"redislab/lab/say"
)

// Lang is English or Chinese.
type Lang = say.Lang

func text(en, zh string) say.Text { return say.Text{En: en, Zh: zh} }

// Plural is a text whose English form depends on a number.
type Plural struct{ one, other say.Text }

func plural(one, other, zh string) Plural { return Plural{text(one, zh), text(other, zh)} }

// For returns the form for the number n.
func (p Plural) For(n int) say.Text {
	if n == 1 {
		return p.one
	}
	return p.other
}

// Parse returns the language that a flag names.
func Parse(name string) (Lang, error) {
	for _, l := range []Lang{say.En, say.Zh} {
		if strings.EqualFold(name, string(l)) {
			return l, nil
		}
	}
	return say.En, fmt.Errorf("unknown language %q: use en or zh", name)
}

// FromEnv returns the language of the environment: Chinese if the locale is Chinese, otherwise
// English.
func FromEnv(getenv func(string) string) Lang {
	if locale := cmp.Or(getenv("LC_ALL"), getenv("LC_MESSAGES"), getenv("LANG")); strings.HasPrefix(strings.ToLower(locale), "zh") {
		return say.Zh
	}
	return say.En
}

// LocaleHasUTF8 reports whether the environment's locale has UTF-8, or none says that it has another character set.
func LocaleHasUTF8(getenv func(string) string) bool {
	locale := cmp.Or(getenv("LC_ALL"), getenv("LC_CTYPE"), getenv("LANG"))
	_, charset, named := strings.Cut(strings.ToLower(locale), ".")
	return !named || strings.HasPrefix(charset, "utf-8") || strings.HasPrefix(charset, "utf8")
}

// OtherLang returns the other language.
func OtherLang(l Lang) Lang {
	if l == say.Zh {
		return say.En
	}
	return say.Zh
}
