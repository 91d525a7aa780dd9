package cli

import (
	"strings"
	"testing"
)

func TestPracticeWithoutGo(t *testing.T) {
	for _, tt := range []struct {
		args string
		code int
		want string
	}{
		{"--list", exitOK, " 3  retry            A retried write runs twice"},
		{"--hint retry", exitOK, "redislab sentinel/twice-done"},
		{"--lang zh --hint 3", exitOK, "调用方也会重试"},
		{"--solution", exitOK, "func (p *Prices) Lookup"},
		{"99", exitUsage, "a number from 1 to 2"},
		{"--check", exitFailed, "https://go.dev/dl"},
	} {
		t.Setenv("PATH", "")
		var out strings.Builder
		args := append([]string{"--lang", "en", "practice", "--dir", t.TempDir()}, strings.Fields(tt.args)...)
		if code := execute(t.Context(), args, &out, &out); code != tt.code || !strings.Contains(out.String(), tt.want) {
			t.Errorf("practice %s: status %d:\n%s\nwant %d and %q", tt.args, code, &out, tt.code, tt.want)
		}
	}
}
