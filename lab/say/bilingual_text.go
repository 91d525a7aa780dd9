// Package say formats texts and errors in English and Chinese. Programs see the English text, and code that shows it to people
// can ask for either language.
//
//	err := say.Errorf("no node %q", "没有节点 %q", id)
//	err.Error()             // no node "node-9"
//	say.In(say.Zh, err)     // 没有节点 "node-9"
package say

import (
	"fmt"
	"strings"

	"redislab/node/base/bilingual"
)

// Lang names a language.
type Lang = bilingual.Lang

// The languages.
const (
	En = bilingual.En
	Zh = bilingual.Zh
)

// Text is a text in both languages: struct{ En, Zh string }. Its method In returns one of them. Package fmt prints the English
// one, while Errorf, Sprintf and Textf choose by language.
type Text = bilingual.Text

// Textf is like Errorf, for a text that is not an error.
func Textf(en, zh string, args ...any) Text {
	return Text{En: Sprintf(En, en, zh, args...), Zh: Sprintf(Zh, en, zh, args...)}
}

// Join is like strings.Join, with a separator for each language.
func Join(texts []Text, en, zh string) Text {
	var ens, zhs []string
	for _, t := range texts {
		ens, zhs = append(ens, t.En), append(zhs, t.In(Zh))
	}
	return Text{En: strings.Join(ens, en), Zh: strings.Join(zhs, zh)}
}

// bilingualError is an error in both languages.
type bilingualError struct {
	error
	zh string
}

func (p *bilingualError) Unwrap() error { return p.error }

// Errorf is like fmt.Errorf, with a format for each language. The Chinese one may take the arguments in another order: %[2]s.
func Errorf(en, zh string, args ...any) error {
	return &bilingualError{fmt.Errorf(en, args...), Sprintf(Zh, en, zh, args...)}
}

// Sprintf formats a text in one of the languages. Errors, Texts and other arguments with a method In(Lang) string are in that language too.
func Sprintf(l Lang, en, zh string, args ...any) string {
	if l != Zh || zh == "" {
		return fmt.Sprintf(strings.ReplaceAll(en, "%w", "%v"), args...)
	}
	translated := make([]any, len(args))
	for i, a := range args {
		switch a := a.(type) {
		case error:
			translated[i] = In(l, a)
		case interface{ In(Lang) string }:
			translated[i] = a.In(l)
		default:
			translated[i] = a
		}
	}
	return fmt.Sprintf(strings.ReplaceAll(zh, "%w", "%v"), translated...)
}

// In returns the text of an error in a language. Parts that exist only in English stay as they are.
func In(l Lang, err error) string {
	text := err.Error()
	if l != Zh {
		return text
	}
	if p, ok := err.(*bilingualError); ok {
		return p.zh
	}
	if p, ok := err.(interface{ In(Lang) string }); ok {
		return p.In(l)
	}
	var inner []error
	switch err := err.(type) {
	case interface{ Unwrap() error }:
		if e := err.Unwrap(); e != nil {
			inner = []error{e}
		}
	case interface{ Unwrap() []error }:
		inner = err.Unwrap()
	}
	if inner == nil {
		return systemErrorTranslator.Replace(text)
	}
	for _, e := range inner {
		if en := e.Error(); en != "" {
			text = strings.Replace(text, en, In(l, e), 1)
		}
	}
	return text
}

// systemErrorTranslator translates common errors from Go and the operating system.
var systemErrorTranslator = strings.NewReplacer(
	"context deadline exceeded", "等待超时",
	"context canceled", "已取消",
	"connection refused", "连接被拒绝",
	"i/o timeout", "读写超时",
	"address already in use", "地址已被占用",
	"Address already in use", "地址已被占用", // as nodes write it
)
