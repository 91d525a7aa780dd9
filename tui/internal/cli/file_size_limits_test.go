package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestLargeFilesAreRefused(t *testing.T) {
	dir := t.TempDir()
	big := filepath.Join(dir, "big.md")
	if err := os.WriteFile(big, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(big, 17<<20); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		args  []string
		limit string
	}{
		{[]string{"run", big}, "16 MB"},
		{[]string{"play", big}, "16 MB"},
		{[]string{"report", big}, "16 MB"},
		{[]string{"lint", big}, "1 MB"},
		{[]string{"list", "--lessons", dir}, "1 MB"},
		{[]string{"serve", "--addr", "127.0.0.1:0", "--state-dir", dir, "--password-file", big}, "1 MB"},
		{[]string{"serve", "--addr", "127.0.0.1:0", "--state-dir", dir, "--keys", big}, "1 MB"},
	} {
		var out bytes.Buffer
		code := execute(t.Context(), append(c.args, "--lang", "en"), &out, &out)
		if code == exitOK || !strings.Contains(out.String(), "big.md: larger than the limit of "+c.limit) {
			t.Errorf("%s: exit code %d: %.300s; want code other than %v, out to contain %q",
				c.args, code, &out, exitOK, "big.md: larger than the limit of "+c.limit)
		}
	}
}
