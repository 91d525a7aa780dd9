package fleet_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/base/clock"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/view"
	"redislab/node/redis/version"
)

// The lab's configuration files are shown in lessons and kept in users' folders, so they must not change by accident.
//
//	make generate PKG=./lab/internal/part/fleet
func TestGeneratedConfigs(t *testing.T) {
	ours := backend.Capabilities{Events: true}
	redis62 := backend.Capabilities{RealRedis: true, Version: version.Redis62}
	redis72 := backend.Capabilities{RealRedis: true, Version: version.Redis72}
	var got strings.Builder
	for _, c := range []struct {
		name     string
		backend  *configRecorder
		topology string
		commands []string
	}{
		{"replicas", &configRecorder{can: ours}, `tree:1,1 requirepass="a b" appendonly=yes save="60 1" node-3.user="app on >pw ~* +@all"`, nil},
		{"old server", &configRecorder{can: redis62, hasProxy: true}, "one-to-many:1 enable-debug-command=yes names=yes", nil},
		{"sentinels", &configRecorder{can: ours}, "sentinel:2,1 requirepass=pw down-after-milliseconds=1500 speaks=7.2 zones=2", nil},
		{"sentinels by name", &configRecorder{can: redis72, hasProxy: true}, "sentinel:2,1 names=yes ips=own tls=yes speaks=7.2", nil},
		{"sentinels that discover", &configRecorder{can: ours}, "sentinel:1,2 node-3.replica-announce-port=1 sentinel-1.disk=lost",
			[]string{"restart sentinel-1"}},
		{"cluster", &configRecorder{can: ours}, "cluster:2,1 speaks=7.0", nil},
		{"cluster behind proxies", &configRecorder{can: redis72, hasProxy: true}, "cluster:1,1 names=yes ips=own tls=yes", []string{"new-ip node-2"}},
		{"edited file", &configRecorder{can: ours}, "single", []string{`echo "daemonize yes" > node-1/redis.conf`, "restart node-1"}},
	} {
		plan, err := lab.ParseTopology(c.topology)
		if err == nil {
			err = c.backend.run(t.Context(), plan, c.commands)
		}
		if err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}
		fmt.Fprintf(&got, "=== %s: %s\n%s", c.name, c.topology, shortenIDs(c.backend.launches.String()))
	}
	const golden = "testdata/generated_configs.txt"
	if *rewriteDocs {
		if err := os.WriteFile(golden, []byte(got.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(golden)
	if err != nil {
		t.Fatal(err)
	}
	if diff := gocmp.Diff(string(want), got.String()); diff != "" {
		t.Errorf("%s (-want +got):\n%s", golden, diff)
	}
}

// shortenIDs cuts the IDs of sentinels, shards and the nodes of a cluster to eight digits.
func shortenIDs(text string) string {
	return regexp.MustCompile(`\b([0-9a-f]{8})[0-9a-f]{32}\b`).ReplaceAllString(text, "$1…")
}

// configRecorder is a backend that runs nothing. It records the files and options that each node would start with.
type configRecorder struct {
	can      backend.Capabilities
	hasProxy bool // it places nodes as the backends for processes and containers do
	placed   int
	launches strings.Builder
}

// run starts a lab, runs commands on it, and closes it.
func (r *configRecorder) run(ctx context.Context, t lab.Topology, commands []string, opts ...lab.Option) error {
	r.can.SimulatedTime = true // so the nodes' IDs are always the same
	r.can.Cluster, r.can.Ages, r.can.OwnPorts, r.can.Resolves, r.can.ChangesIPs = true, true, true, true, true
	l, err := lab.Start(ctx, t, r, opts...)
	if err != nil {
		return err
	}
	for _, line := range commands {
		fmt.Fprintf(&r.launches, "$ %s\n", line)
		for _, n := range l.Nodes() {
			awaitEnd(n)
		}
		err = cmp.Or(err, l.Do(ctx, line))
	}
	return cmp.Or(err, l.Close())
}

// awaitEnd returns when the lab has noticed that a node has ended.
func awaitEnd(n *lab.Node) {
	for n.State() == view.StateUp {
		runtime.Gosched()
	}
}

func (r *configRecorder) Place(_ context.Context, s backend.NodeSpec) (backend.Place, error) {
	return r.PlaceAt(s, "127.0.0.1", cmp.Or(s.Port, 7001+r.placed))
}

func (r *configRecorder) PlaceAt(s backend.NodeSpec, ip string, port int) (backend.Place, error) {
	r.placed++
	port = cmp.Or(port, 6379)
	p := backend.Place{Addr: fmt.Sprint(ip, ":", port), Directives: []backend.Directive{lab.Set("bind", ip)}}
	if s.Cluster {
		p.Bus = fmt.Sprint(ip, ":", port+10000)
	}
	switch {
	case r.hasProxy && s.HasOwnIP():
		p.ListenPort = 9000
	case r.hasProxy:
		p.Announce, p.Directives = ip, []backend.Directive{lab.Set("bind", fmt.Sprint("127.0.1.", r.placed))}
	}
	return p, nil
}

func (r *configRecorder) Launch(_ context.Context, s backend.LaunchSpec) (backend.Instance, error) {
	config, err := os.ReadFile(s.ConfigFile)
	members, _ := os.ReadFile(filepath.Join(s.Dir, "nodes.conf")) // only in a cluster
	title := strings.Join(append([]string{"---", s.ID + "/" + filepath.Base(s.ConfigFile)}, s.Options...), " ")
	withoutDir := strings.NewReplacer(topology.QuoteValue(s.Dir), "DIR", s.Dir, "DIR")
	fmt.Fprint(&r.launches, filepath.ToSlash(withoutDir.Replace(title)), "\n", withoutDir.Replace(string(config)), string(members))
	return endedInstance{}, err
}

func (r *configRecorder) Name() string                       { return "recorder" }
func (r *configRecorder) Capabilities() backend.Capabilities { return r.can }
func (r *configRecorder) Faults() backend.FaultPlane         { return nil }
func (r *configRecorder) Clock() clock.Clock                 { return clock.Wall{} }
func (r *configRecorder) Vacate(backend.Place)               {}
func (r *configRecorder) Close() error                       { return nil }

func (r *configRecorder) Dial(context.Context, string, string) (net.Conn, error) {
	return nil, errors.New("no node runs")
}

// endedInstance is a node that ends as soon as it starts, so the lab doesn't wait for it.
type endedInstance struct{}

func (endedInstance) PID() int                   { return 0 }
func (endedInstance) Kill() error                { return nil }
func (endedInstance) Stop(context.Context) error { return nil }
func (endedInstance) Pause() error               { return nil }
func (endedInstance) Resume() error              { return nil }
func (endedInstance) Err() error                 { return nil }

func (endedInstance) Done() <-chan struct{} {
	done := make(chan struct{})
	close(done)
	return done
}
