package config

import (
	"path/filepath"
	"strings"
	"testing"
)

// The values are those of Redis 7.0.15, Redis 8.8 and Valkey 9.1.0.
func TestSaveLinesAfterAnInclude(t *testing.T) {
	files := map[string]string{"saves": "save 1 1\nsave 2 2\n", "nested": "include empty\nsave 1 1\nsave 2 2\n"}
	read := func(path string) ([]byte, error) { return []byte(files[filepath.Base(path)]), nil }
	for text, want := range map[string]string{
		"include empty\nsave 8 8\nsave 9 9":                "9 9",
		"save 7 7\nsave 8 8\ninclude empty":                "7 7 8 8",
		"save 7 7\ninclude saves":                          "7 7 1 1 2 2",
		"include saves\nsave 8 8":                          "8 8",
		"include empty\nsave 8 8\ninclude saves":           "1 1 2 2",
		"save 7 7\ninclude empty\nsave 8 8\ninclude saves": "8 8 1 1 2 2",
		"include nested":                                   "2 2",
		"include none*\nsave 8 8\nsave 9 9":                "9 9",
	} {
		s, err := Parse([]string{"-"}, strings.NewReader(text), read)
		if err != nil {
			t.Fatal(err)
		}
		if got := s.String("save"); got != want {
			t.Errorf("%q: save = %q, want %q", text, got, want)
		}
	}
}
