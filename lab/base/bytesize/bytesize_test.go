package bytesize_test

import (
	"testing"

	"redislab/lab/base/bytesize"
)

func TestParseAndFormat(t *testing.T) {
	for text, want := range map[string]int64{"0": 0, "512": 512, "1k": 1000, "1kb": 1024, "1.5mb": 3 << 19, "20gb": 20 << 30, "10m": 1e7} {
		if got, err := bytesize.Parse(text); got != want || err != nil || bytesize.Format(want) != text {
			t.Errorf("Parse(%q) = %d, %v and Format(%d) = %q", text, got, err, want, bytesize.Format(want))
		}
	}
	for _, text := range []string{"", "gb", "-1", "1bk", "1tb", "NaN", "1025gb"} {
		if got, err := bytesize.Parse(text); err == nil {
			t.Errorf("Parse(%q) = %d, want an error", text, got)
		}
	}
}
