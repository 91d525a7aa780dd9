package i18n

import "redislab/lab/say"

// Error returns the text of an error. What exists only in English stays so, such as replies of nodes.
func (s *Strings) Error(err error) string { return say.In(s.lang, err) }

// Text returns a text in this language.
func (s *Strings) Text(t say.Text) string { return t.In(s.lang) }

// Said returns text.
//
// Deprecated: texts of checks and of the lab exist in both languages where they arise. Use Error for errors.
func (s *Strings) Said(text string) string { return text }
