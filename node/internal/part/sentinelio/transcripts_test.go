package sentinelio_test

import (
	"context"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"redislab/node"
	"redislab/node/internal/nodetest"
)

func TestTranscripts(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the sentinel's scripts need a Unix shell")
	}
	system := net.DefaultResolver
	defer func() { net.DefaultResolver = system }()
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		t.Error("a sentinel asked the DNS, want no query")
		return nil, net.ErrClosed
	}}
	scripts := map[string]string{
		"fails":  "#!/bin/sh\necho $1\nexit 3",
		"dies":   "#!/bin/sh\nkill -9 $$",
		"broken": "not a program",
	}
	nodetest.Run(t, nodetest.Setups{
		"no-resolver": func(c *node.Config) { c.Resolve = nil },
		"no-folder": func(c *node.Config) {
			if err := os.RemoveAll(c.WorkDir); err != nil {
				t.Error(err)
			}
		},
		"scripts": func(c *node.Config) {
			for name, text := range scripts {
				if err := os.WriteFile(filepath.Join(c.WorkDir, name), []byte(text), 0o700); err != nil {
					t.Error(err)
				}
			}
		},
	})
}
