package labtest

import (
	"os"
	"testing"

	"redislab/lab"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/view"
)

// KeptDataNotices returns what a start has said about the data in a kept folder, one line each.
func KeptDataNotices(l *lab.Lab) (text string) {
	for _, e := range l.Events() {
		if e.Kind == view.EventKeptData {
			text += e.Text + "\n"
		}
	}
	return text
}

// AsAfterKill returns a copy of a lab's folder as it is now, which is what a kill of the lab would leave.
func AsAfterKill(t *testing.T, l *lab.Lab) string {
	dir := t.TempDir()
	testkit.Must(t, os.CopyFS(dir, os.DirFS(l.Dir())))
	return dir
}
