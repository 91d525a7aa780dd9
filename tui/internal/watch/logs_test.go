package watch

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestLogFileFollowsOneProcess(t *testing.T) {
	const start = "1:M old\n2:M other\n"
	path := filepath.Join(t.TempDir(), "redis.log")
	var f logFile
	for _, c := range []struct{ name, text, wantAll, wantFresh string }{
		{"what was there isn't new", start, "1:M old", ""},
		{"half a line waits", start + "1:M ne", "1:M old", ""},
		{"forks and bare lines count", start + "1:M new\r\nbare\n3:C fork\n4:C Redis is starting now\n",
			"1:M old|1:M new|bare|3:C fork", "1:M new|bare|3:C fork"},
		{"emptied", "1:M again\n", "1:M old|1:M new|bare|3:C fork|1:M again", "1:M again"},
	} {
		if err := os.WriteFile(path, []byte(c.text), 0o600); err != nil {
			t.Fatal(err)
		}
		f.read(path, time.Time{})
		all, fresh := f.linesOf(1)
		if strings.Join(all, "|") != c.wantAll || strings.Join(fresh, "|") != c.wantFresh {
			t.Errorf("%s: lines = %q, fresh = %q; want %q, %q", c.name, all, fresh, c.wantAll, c.wantFresh)
		}
	}
}
