package startup_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/lab/backend"
	"redislab/lab/internal/nodes/adminconn"
	"redislab/lab/internal/nodes/startup"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/view"
)

type node struct {
	file       string
	isSentinel bool
	server     *testkit.Server
	state      view.NodeState
}

func (n node) State() view.NodeState      { return n.state }
func (n node) ConfigFile() string         { return n.file }
func (n node) AdminConn() *adminconn.Conn { return adminconn.New(n.server.Dial, "") }

func (n node) Spec() backend.NodeSpec {
	return backend.NodeSpec{ID: "a", Sentinel: n.isSentinel, Cluster: !n.isSentinel}
}

func TestHoldAndRelease(t *testing.T) {
	const monitor, downAfter = "sentinel monitor m h 1 2\n", "sentinel down-after-milliseconds "
	for _, c := range []struct{ config, added, sent string }{
		{"\nuser ann on\n", "cluster-node-timeout 600000\n", "CONFIG SET cluster-node-timeout 15000"},
		{"Cluster-Node-Timeout 9\n", "cluster-node-timeout 600000\n", "CONFIG SET cluster-node-timeout 9"},
		{monitor, downAfter + "\"m\" 600000\n", "SENTINEL SET m down-after-milliseconds 30000"},
		{monitor + downAfter + "m 9\n", downAfter + "\"m\" 600000\n", "SENTINEL SET m down-after-milliseconds 9"},
		{"user default off\n", "", ""},
		{"rename-command CONFIG x\n", "", ""},
	} {
		t.Run(c.config, func(t *testing.T) {
			s := testkit.NewServer(t, testkit.Replies{})
			n := node{filepath.Join(t.TempDir(), "conf"), strings.HasPrefix(c.config, monitor), s, view.StateUp}
			testkit.Must(t, os.WriteFile(n.file, []byte(c.config), 0o600))
			var h startup.Hold
			var during []byte
			testkit.Must(t, h.Launch(n, func() (err error) {
				during, err = os.ReadFile(n.file)
				return err
			}))
			testkit.Equal(t, "file at launch", string(during), c.config+c.added)
			after, _ := os.ReadFile(n.file)
			testkit.Equal(t, "file is restored", string(after) == c.config, !n.isSentinel)

			testkit.Equal(t, "a refusal is reported", h.Release(t.Context()) != nil, c.added != "")
			s.Set(strings.ToLower(c.sent), "OK")
			testkit.Equal(t, "second Release", h.Release(t.Context()), nil)
			testkit.Equal(t, "commands", s.Received(), c.sent)
			testkit.Equal(t, "IsHeld", h.IsHeld(), false)

			set := view.Observation{Kind: view.EventSentinel, Fields: map[string]string{"name": "+set"}}
			testkit.Equal(t, "caused another event", h.Caused("a", view.Observation{Kind: set.Kind}), false)
			testkit.Equal(t, "caused the first +set", h.Caused("a", set), n.isSentinel)
			testkit.Equal(t, "caused the second +set", h.Caused("a", set), false)
		})
	}
}

func TestReleaseDoesNotWaitForADeadNode(t *testing.T) {
	n := node{file: filepath.Join(t.TempDir(), "conf"), state: view.StateKilled}
	n.server = testkit.NewServer(t, testkit.Replies{})
	testkit.Must(t, os.WriteFile(n.file, nil, 0o600))
	var h startup.Hold
	testkit.Must(t, h.Launch(n, func() error { return nil }))
	testkit.Equal(t, "missing", len(h.Release(t.Context())), 0)
	testkit.Equal(t, "IsHeld", h.IsHeld(), false)
}
