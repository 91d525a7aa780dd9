package miniredis

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// T is what the Check methods need of a [testing.T].
type T interface {
	Helper()
	Errorf(string, ...any)
}

// CheckGet fails t unless key is a string with the expected value.
func (m *Miniredis) CheckGet(t T, key, expected string) {
	t.Helper()
	got, err := m.Get(key)
	check(t, "string", key, []string{got}, []string{expected}, err)
}

// CheckList fails t unless key is a list of the expected elements.
func (m *Miniredis) CheckList(t T, key string, expected ...string) {
	t.Helper()
	got, err := m.List(key)
	check(t, "list", key, got, expected, err)
}

// CheckSet fails t unless key is a set of the expected members, in any order.
func (m *Miniredis) CheckSet(t T, key string, expected ...string) {
	t.Helper()
	got, err := m.Members(key)
	check(t, "set", key, got, slices.Sorted(slices.Values(expected)), err)
}

func check(t T, kind, key string, got, want []string, err error) {
	t.Helper()
	if err != nil {
		t.Errorf("%s %q: %v, want %q", kind, key, err, want)
	} else if !slices.Equal(got, want) {
		t.Errorf("%s %q has %q, want %q", kind, key, got, want)
	}
}

// DumpMaxLineLen is the length in bytes from which [Miniredis.Dump] shortens a value.
var DumpMaxLineLen = 60

// Dump returns the keys of the selected database with their values, as text for people.
func (m *Miniredis) Dump() string {
	var b strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&b, "   "+format+"\n", args...) }
	for _, key := range m.Keys() {
		fmt.Fprintf(&b, "- %s\n", key)
		var values []string
		switch m.Type(key) {
		case "string":
			values = []string{m.must("GET", key).Text}
		case "list":
			values, _ = m.List(key)
		case "set":
			values, _ = m.Members(key)
		case "hash":
			for pair := range slices.Chunk(m.must("HGETALL", key).Strings(), 2) {
				line("%s: %s", pair[0], shorten(pair[1]))
			}
		case "zset":
			for pair := range slices.Chunk(m.must("ZRANGE", key, "0", "-1", "WITHSCORES").Strings(), 2) {
				line("%f: %s", parseFloat(pair[1]), shorten(pair[0]))
			}
		case "stream":
			entries, _ := m.Stream(key)
			for _, e := range entries {
				line("%s", e.ID)
				for pair := range slices.Chunk(e.Values, 2) {
					line("   %s: %s", shorten(pair[0]), shorten(pair[1]))
				}
			}
		}
		for _, v := range values {
			line("%s", shorten(v))
		}
	}
	return b.String()
}

// shorten quotes a value. A long one is cut, and followed by its length.
func shorten(v string) string {
	if len(v) <= DumpMaxLineLen {
		return strconv.Quote(v)
	}
	suffix := fmt.Sprintf("...(%d)", len(v))
	return strconv.Quote(v[:max(0, DumpMaxLineLen-len(suffix))]) + suffix
}
