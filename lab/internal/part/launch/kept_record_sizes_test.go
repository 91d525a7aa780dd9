package launch_test

import (
	"os"
	"path/filepath"
	"testing"

	"redislab/lab"
	"redislab/lab/base/textfile"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/labtest"
	"redislab/lab/internal/tests/testkit"
)

func TestOversizedRecordIsRefusedAndStays(t *testing.T) {
	const size = textfile.MaxLogSize + 1
	for _, c := range []struct{ topology, file string }{
		{"single", "redislab-members.json"},
		{"single", "node-1/redis.conf"},
		{"single tls=yes", "ca.crt"},
		{"sentinel:1,0", "sentinel-1/sentinel.conf"},
		{"cluster:3,0", "node-2/nodes.conf"},
	} {
		t.Run(c.file, func(t *testing.T) {
			inproc.Bubble(t, func(t *testing.T) {
				dir := t.TempDir()
				path := filepath.Join(dir, c.file)
				testkit.Must(t, os.MkdirAll(filepath.Dir(path), 0o755))
				testkit.Must(t, os.WriteFile(path, nil, 0o644))
				testkit.Must(t, os.Truncate(path, size))
				_, err := lab.Start(t.Context(), labtest.TopologyOf(t, c.topology), inproc.Sim(), lab.Dir(dir))
				testkit.Match(t, "Start", err, "…"+path+" is larger than the limit of 16 MB: …")
				info, err := os.Stat(path)
				testkit.Must(t, err)
				testkit.Equal(t, "size", info.Size(), size)
			})
		})
	}
}
