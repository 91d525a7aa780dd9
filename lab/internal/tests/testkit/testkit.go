// Package testkit has the comparisons and the scripted [Server] that the tests of lab's small packages share.
// It imports neither go-redis nor the node, so those tests link quickly.
package testkit

import (
	"fmt"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"redislab/lab/base/lists"
)

// Equal fails the test unless got and want are deeply equal.
func Equal[T any](t testing.TB, name string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s = %+v, want %+v", name, got, want)
	}
}

// Match fails the test unless got prints as want. In want, "…" stands for any text.
func Match(t testing.TB, name string, got any, want string) {
	t.Helper()
	pattern := "(?s)^" + strings.ReplaceAll(regexp.QuoteMeta(want), "…", ".*") + "$"
	text := fmt.Sprint(got)
	if !regexp.MustCompile(pattern).MatchString(text) {
		t.Errorf("%s = %q, want %q", name, text, want)
	}
}

// List prints the results of a call with commas between them, for [Match].
func List(values ...any) string {
	return strings.Join(lists.Map(values, func(v any) string { return fmt.Sprint(v) }), ", ")
}

// Must ends the test if err is not nil.
func Must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
