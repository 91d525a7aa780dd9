package config

import "testing"

func TestMemoryUnits(t *testing.T) {
	for _, c := range []struct {
		s    string
		want int64
		ok   bool
	}{
		{"0", 0, true}, {"1", 1, true}, {"1b", 1, true}, {"1k", 1000, true}, {"1KB", 1024, true}, {"2m", 2e6, true},
		{"2Mb", 2 << 20, true}, {"3g", 3e9, true}, {"3gB", 3 << 30, true}, {"1tb", 0, false}, {"-1", 0, false}, {"1.5g", 0, false},
		{"18446744073709551615", -1, true}, {"99999999999999999999", -1, true},
	} {
		if got, ok := parseMemory(c.s); got != c.want || ok != c.ok {
			t.Errorf("parseMemory(%q) = %d, %v; want %d, %v", c.s, got, ok, c.want, c.ok)
		}
	}
	for n, want := range map[uint64]string{1<<64 - 1: "18446744073709551615", 0: "0", 1000: "1000", 1024: "1kb", 3 << 20: "3mb", 5 << 30: "5gb", 1<<20 + 1: "1048577"} {
		if got := formatMemory(n); got != want {
			t.Errorf("formatMemory(%d) = %s, want %s", n, got, want)
		}
	}
}
