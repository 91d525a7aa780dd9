package lineends_test

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"redislab/lab/base/lineends"
)

func TestOnlyCROnlyFilesChange(t *testing.T) {
	for text, want := range map[string]string{
		"a\rb\r":        "a\nb\n",
		"a\r\rb":        "a\n\nb",
		"a\rb\r\n":      "a\nb\n",
		"a\rb\n":        "a\nb\n",
		"a\r\nb\r\n":    "a\r\nb\r\n",
		"a\r\r\n":       "a\r\r\n",
		"1%\r9%\nlog\n": "1%\r9%\nlog\n",
		"":              "",
	} {
		if got, wasCROnly := lineends.ToLF(text); got != want || wasCROnly != (text != want) {
			t.Errorf("ToLF(%q) = %q, %v; want %q", text, got, wasCROnly, want)
		}
		r, wasCROnly := lineends.NewReader(strings.NewReader(text))
		got, err := io.ReadAll(iotest.OneByteReader(r))
		if string(got) != want || err != nil || wasCROnly != (text != want) {
			t.Errorf("NewReader(%q) yields %q, %v, %v; want %q", text, got, err, wasCROnly, want)
		}
	}
}
