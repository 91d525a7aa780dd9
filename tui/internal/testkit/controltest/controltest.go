// Package controltest helps to test that control bytes in a user's data never reach a terminal or a saved file.
//
//	for seed := range controltest.Seeds() {
//		data := controltest.NewData(seed)
//		controltest.WantNone(t, "the report", reportAbout(data.Key))
//	}
package controltest

import (
	"math/rand/v2"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"redislab/node/testkit/testset"
)

// Seeds returns how many seeds the selected set of tests tries.
func Seeds() uint64 { return uint64(testset.Count(1, testset.SampleSize(5, 30))) }

// Data is what a user gives to Redis. Each field has several kinds of control bytes.
type Data struct {
	Key, Value string
	Password   string // has no NUL, which ends a password in Redis's configuration
	Setting    string // for a line of redis.conf; has no NUL or line end
}

// NewData returns the same data for the same seed.
func NewData(seed uint64) Data {
	r := rand.New(rand.NewPCG(seed, 0))
	return Data{
		Key: draw(r, "k", ""), Value: draw(r, "v", ""),
		Password: draw(r, "p", "\x00"), Setting: draw(r, "s", "\x00\r\n"),
	}
}

// draw returns a prefix and a shuffled piece of each kind. It leaves out the pieces that are in except.
func draw(r *rand.Rand, prefix, except string) string {
	pick := func(from ...string) string { return from[r.IntN(len(from))] }
	pieces := []string{
		pick("\x1b]0;title\a", "\x1b[2J", "\x1b[8m", "\x1bc", "\x1bP"),
		string(rune(r.IntN(0x20))),
		pick("\x7f", "\u202e", "\u2028", "\x00", "\r", "\n"),
		string(rune(0x80 + r.IntN(0x20))),
		string([]byte{'-', byte(0x80 + r.IntN(0x80)), '-'}),
		pick("城", "é", " ", " # ", "'", `"`, `\`, `\x41`, "$", "%s", "`"),
	}
	r.Shuffle(len(pieces), func(i, j int) { pieces[i], pieces[j] = pieces[j], pieces[i] })
	for _, piece := range pieces {
		if !strings.Contains(except, piece) {
			prefix += piece
		}
	}
	return prefix
}

// WantNone fails a test if text has invalid UTF-8, or any control other than tabs and line feeds. It doesn't use the
// product's escaping, so that it can judge it.
func WantNone(t testing.TB, what, text string) {
	t.Helper()
	isControl := func(r rune) bool {
		return unicode.IsControl(r) && r != '\t' && r != '\n' || r == '\u202e' || r == '\u2028'
	}
	for line := range strings.Lines(text) {
		if !utf8.ValidString(line) || strings.ContainsFunc(line, isControl) {
			t.Errorf("%s has raw control bytes: %q", what, line)
			return
		}
	}
}
