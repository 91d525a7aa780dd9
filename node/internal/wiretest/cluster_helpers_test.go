package wiretest

import (
	"bytes"
	"fmt"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/node"
	"redislab/node/redis/slot"
	"redislab/node/redis/version"
	"redislab/node/testkit/freeport"
	"redislab/node/testkit/recording"
)

// clusterMember is a cluster node under test: one of ours in this process, or a real redis-server. The test can kill it and start it again with
// the same address and folder.
type clusterMember struct {
	t             testing.TB
	isReal        bool
	speaks        version.Version
	dir           string
	port, busPort int
	id            string
	c             *redis.Client
	node          *node.Node // nil for a real one
	kill          func()     // ends the node as kill -9 does
}

// startMembers starts one node per letter: o is ours, r the real one.
func startMembers(t testing.TB, kinds string, args ...string) []*clusterMember {
	t.Helper()
	if strings.Contains(kinds, "r") {
		recording.RequireServer(t)
	}
	var list []*clusterMember
	for _, kind := range kinds {
		list = append(list, startMember(t, kind == 'r', version.Redis70, args...))
	}
	return list
}

// startMember starts a real server of a version, or our node that speaks it.
func startMember(t testing.TB, real bool, v version.Version, args ...string) *clusterMember {
	t.Helper()
	m := &clusterMember{t: t, isReal: real, speaks: v, dir: t.TempDir(), port: freeport.For(t), busPort: freeport.For(t)}
	m.c = testClient(t, m.addr())
	m.start(args...)
	m.id = m.c.Do(t.Context(), "cluster", "myid").Val().(string)
	return m
}

func (m *clusterMember) addr() string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(m.port)) }

func (m *clusterMember) String() string {
	if m.isReal {
		return m.speaks.Title() + " at " + m.addr()
	}
	return "our node at " + m.addr()
}

// start starts the node, also after it has ended.
func (m *clusterMember) start(args ...string) {
	m.t.Helper()
	file := filepath.Join(m.dir, "redis.conf")
	conf := fmt.Sprintf("bind 127.0.0.1\nport %d\ncluster-port %d\ndir %s\nsave \"\"\ncluster-enabled yes\ncluster-node-timeout 500\n"+
		"repl-diskless-sync-delay 0\nenable-debug-command yes\n", m.port, m.busPort, m.dir)
	if err := os.WriteFile(file, []byte(conf), 0o644); err != nil {
		m.t.Fatal(err)
	}
	all := append([]string{file}, args...)
	if m.isReal {
		m.startReal(all)
	} else {
		m.node = startNodeOnPort(m.t, node.Config{Args: append(all, "--speaks", m.speaks.String()), Logger: slog.New(slog.DiscardHandler)})
		m.kill = m.node.Kill
	}
	m.t.Cleanup(m.kill)
	eventually(m.t, "the node answers", func() error { return m.c.Ping(m.t.Context()).Err() })
}

func (m *clusterMember) startReal(args []string) {
	m.t.Helper()
	cmd := exec.Command(recording.RequireServerOf(m.t, m.speaks), args...)
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	if err := cmd.Start(); err != nil {
		m.t.Fatal(err)
	}
	ended := false
	m.kill = func() {
		if !ended {
			ended = true
			_ = cmd.Process.Kill()
			_ = cmd.Wait()
			if m.t.Failed() {
				m.t.Logf("%v: %s", m, out.String())
			}
		}
	}
}

// do runs a command that must succeed.
func (m *clusterMember) do(words ...any) any {
	m.t.Helper()
	v, err := m.c.Do(m.t.Context(), words...).Result()
	if err != nil {
		m.t.Fatalf("%v: %v: %v", m, words, err)
	}
	return v
}

// checkHealthy returns an error while the cluster does not work as this node sees it. In a healthy cluster all nodes are known and up, all
// slots are served, and a replica has its master's data.
func (m *clusterMember) checkHealthy(nodes int) error {
	state, err := m.c.ClusterInfo(m.t.Context()).Result()
	if err != nil {
		return fmt.Errorf("%v: %w", m, err)
	}
	view := m.c.ClusterNodes(m.t.Context()).Val()
	up := strings.Count(view, " connected")
	role, err := replicationInfo(m.c)
	switch {
	case !strings.Contains(state, "cluster_state:ok") || up != nodes || strings.Contains(view, "fail"):
		return fmt.Errorf("%v sees\n%s%s", m, state, view)
	case role["role"] == "slave" && role["master_link_status"] != "up":
		return fmt.Errorf("%v has no link to its master", m)
	}
	return err
}

// awaitHealth waits until all members are healthy and see the same masters, replicas and slots.
func awaitHealth(t testing.TB, members []*clusterMember) {
	t.Helper()
	await(t, "the cluster is healthy", func() error {
		for _, m := range members {
			if err := m.checkHealthy(len(members)); err != nil {
				return err
			}
			if mine, other := m.view(), members[0].view(); mine != other {
				return fmt.Errorf("%v sees\n%s%v sees\n%s", m, mine, members[0], other)
			}
		}
		return nil
	})
}

// view returns the role and the slots of each node, as this member sees them.
func (m *clusterMember) view() string {
	var lines []string
	for line := range strings.Lines(m.c.ClusterNodes(m.t.Context()).Val()) {
		f := strings.Fields(line)
		lines = append(lines, fmt.Sprintln(f[0], strings.TrimPrefix(f[2], "myself,"), f[3], f[8:]))
	}
	slices.Sort(lines)
	return strings.Join(lines, "")
}

// awaitRole waits until the node is a replica of master, or a master itself if master is nil.
func (m *clusterMember) awaitRole(master *clusterMember) {
	m.t.Helper()
	await(m.t, "roles change", func() error {
		role, err := replicationInfo(m.c)
		switch {
		case err != nil:
			return err
		case master == nil && role["role"] != "master":
			return fmt.Errorf("%v is a replica", m)
		case master != nil && role["master_port"] != strconv.Itoa(master.port):
			return fmt.Errorf("%v is not a replica of %v but %v", m, master, role)
		}
		return nil
	})
}

// formCluster joins the members to one cluster by commands. The first half are masters. Each master has one replica, at the
// same place in the second half.
func formCluster(t testing.TB, members []*clusterMember) {
	t.Helper()
	formShards(t, members, len(members)/2, members...)
}

// formShards joins members to one cluster. The first ones are masters; the others replicate those in follows.
func formShards(t testing.TB, members []*clusterMember, masters int, follows ...*clusterMember) {
	t.Helper()
	for i, m := range members[:masters] {
		m.do("cluster", "addslotsrange", i*slot.Count/masters, (i+1)*slot.Count/masters-1)
		m.do("cluster", "set-config-epoch", i+1)
	}
	for _, m := range members[1:] {
		members[0].do("cluster", "meet", "127.0.0.1", m.port, m.busPort)
	}
	for i, m := range members[masters:] {
		await(t, "the replica knows its master", func() error {
			return m.c.Do(t.Context(), "cluster", "replicate", follows[i].id).Err()
		})
	}
	awaitHealth(t, members)
}
