package inproc_test

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/lab/evidence"
	"redislab/lab/inproc"
	"redislab/lab/verdict"
	"redislab/node"
	"redislab/node/io/host"
)

// Real servers wrote the files in testdata/rewritten after a failover, with CONFIG REWRITE, ACL SAVE,
// SENTINEL FLUSHCONFIG and CLUSTER SAVECONFIG. Only the values of dir and availability-zone were changed.
var rewritingVersions = []string{"7.0", "8.8", "valkey-9.1"}

// offlineNet keeps a node away from the addresses in its files.
type offlineNet struct{ host.SystemNet }

func (n *offlineNet) Listen(string, string) (net.Listener, error) {
	return n.SystemNet.Listen("tcp", "127.0.0.1:0")
}

func (*offlineNet) Dial(context.Context, string, string) (net.Conn, error) {
	return nil, errors.New("the test has no peers")
}

func TestRewrittenFilesStartANode(t *testing.T) {
	for _, v := range rewritingVersions {
		for _, role := range []string{"watched/master", "watched/replica", "watched/sentinel", "cluster/redis"} {
			path := filepath.Join("testdata", "rewritten", v, role+".conf")
			t.Run(v+"/"+role, func(t *testing.T) {
				startFromCopy(t, path, v)
				startFromCopy(t, path, "all")
			})
		}
	}
}

func startFromCopy(t *testing.T, path, speaks string) {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(filepath.Dir(path))); err != nil {
		t.Fatal(err)
	}
	args := []string{filepath.Join(dir, filepath.Base(path)), "--dir", dir, "--speaks", speaks}
	if strings.HasSuffix(path, "sentinel.conf") {
		args = append(args, "--sentinel")
	}
	cfg := node.Config{Args: args, Net: &offlineNet{}, Logger: slog.New(slog.DiscardHandler)}
	n, err := node.Start(t.Context(), cfg)
	if err != nil {
		t.Fatalf("speaks %s: %v", speaks, err)
	}
	n.Kill()
}

func TestRewrittenFilesRaiseNoFinding(t *testing.T) {
	for _, v := range rewritingVersions {
		for _, kind := range []string{"watched", "cluster"} {
			t.Run(v+"/"+kind, func(t *testing.T) {
				r := explainFolder(t, filepath.Join("testdata", "rewritten", v, kind))
				if r.Verdict != verdict.Passed || len(r.Findings) > 0 {
					t.Errorf("got %v with %+v, want a pass without findings", r.Verdict, r.Findings)
				}
			})
		}
	}
}

func explainFolder(t *testing.T, dir string) *evidence.Report {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	in := evidence.Input{Checker: new(inproc.Backend)}
	for _, e := range entries {
		text, err := os.ReadFile(filepath.Join(dir, e.Name()))
		if err != nil {
			t.Fatal(err)
		}
		if err := in.Add(e.Name(), strings.NewReader(string(text))); err != nil {
			t.Fatal(err)
		}
	}
	r, err := in.Explain()
	if err != nil {
		t.Fatal(err)
	}
	return r
}
