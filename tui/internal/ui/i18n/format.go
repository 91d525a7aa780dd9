package i18n

import "redislab/lab/say"

// Format fills in a text in both languages. An argument may be such a text too.
func Format(text say.Text, args ...any) say.Text { return say.Textf(text.En, text.Zh, args...) }
