package containers_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/network"
	"github.com/moby/moby/client"

	"redislab/tui/internal/watch"
	"redislab/tui/internal/watch/containers"
)

// fake is a container of the fake engine.
type fake struct {
	project, service, command, log string
	state                          container.ContainerState
	published                      uint16 // for the port 6379
}

func (f fake) name() string { return f.project + "-" + f.service + "-1" }

// summary puts the container into a network that this machine isn't in.
func (f fake) summary() container.Summary {
	link := &network.EndpointSettings{IPAddress: netip.MustParseAddr("192.0.2.7"), IPPrefixLen: 30}
	return container.Summary{
		ID: f.name(), Names: []string{"/" + f.name()}, Image: "redis:7", Command: f.command, State: f.state,
		Labels:          map[string]string{"com.docker.compose.project": f.project, "com.docker.compose.service": f.service},
		Ports:           []container.PortSummary{{PrivatePort: 6379, PublicPort: f.published}},
		NetworkSettings: &container.NetworkSettingsSummary{Networks: map[string]*network.EndpointSettings{f.project: link}},
	}
}

// fakeEngine fails the test on any request that doesn't only read.
type fakeEngine struct {
	t   *testing.T
	mu  sync.Mutex
	all []fake
}

func (e *fakeEngine) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	e.mu.Lock()
	defer e.mu.Unlock()
	id, action := path.Base(path.Dir(r.URL.Path)), path.Base(r.URL.Path)
	i := slices.IndexFunc(e.all, func(f fake) bool { return f.name() == id })
	switch {
	case r.Method != http.MethodGet && r.Method != http.MethodHead:
		e.t.Errorf("the engine got %s %s, want only reads", r.Method, r.URL)
	case id == "containers":
		var list []container.Summary
		for _, f := range e.all {
			list = append(list, f.summary())
		}
		_ = json.NewEncoder(w).Encode(list) // the client reports what it misses
	case action == "json":
		_ = json.NewEncoder(w).Encode(container.InspectResponse{ID: id, Name: "/" + id,
			Args:   strings.Fields(e.all[i].command),
			Config: &container.Config{Tty: true}, State: new(container.State)})
	case action == "logs" && e.all[i].log != "" && r.FormValue("since") == "":
		_, _ = fmt.Fprintf(w, "2026-01-01T00:00:00.1Z 1:M 01 Jan 2026 08:00:00.100 * %s\r\n", e.all[i].log)
	}
}

func (e *fakeEngine) lister() *containers.Lister {
	server := httptest.NewServer(e)
	e.t.Cleanup(server.Close)
	engine, err := client.New(client.WithHost("tcp://" + server.Listener.Addr().String()))
	if err != nil {
		e.t.Fatal(err)
	}
	return containers.NewLister(engine, "")
}

func checkList(t *testing.T, l *containers.Lister, want ...string) []watch.Container {
	t.Helper()
	all, err := l.List(t.Context())
	var got []string
	for _, c := range all {
		got = append(got, fmt.Sprintf("%s at %q, password %q, paused %t, stopped %t",
			c.Addr, c.Endpoint, c.Password, c.IsPaused, c.HasStopped))
	}
	if err != nil || !slices.Equal(got, want) {
		t.Fatalf("List = %v\n%s\nwant\n%s", err, strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	return all
}

func TestListsOnlyServers(t *testing.T) {
	const running, exited = container.StateRunning, container.StateExited
	e := &fakeEngine{t: t, all: []fake{
		{"a", "master", "redis-server --requirepass hunter22", "", running, 6380},
		{"a", "sentinel", "/start.sh", "Running mode=sentinel, port=5000.", container.StatePaused, 0},
		{"a", "create", "redis-cli --cluster create", "", exited, 0},
		{"a", "idle", "sleep 600", "", running, 0},
		{"a", "replica", "redis-server --port 7000", "", exited, 0},
		{"b", "master", "redis-server", "", running, 6381},
		{"last-year", "cache", "redis-server", "", exited, 0},
	}}
	checkList(t, e.lister(),
		`master:6379 at "127.0.0.1:6380", password "hunter22", paused false, stopped false`,
		`sentinel:5000 at "", password "", paused true, stopped false`,
		`b-master-1:6379 at "127.0.0.1:6381", password "", paused false, stopped false`,
		`replica:7000 at "", password "", paused false, stopped true`)
}

func TestRemembersAStoppedContainer(t *testing.T) {
	e := &fakeEngine{t: t, all: []fake{{"a", "cache", "/start.sh", "Ready", container.StateRunning, 6380}}}
	l := e.lister()
	checkList(t, l, `cache:6379 at "127.0.0.1:6380", password "", paused false, stopped false`)
	e.mu.Lock()
	e.all[0].state, e.all[0].published = container.StateExited, 0
	e.mu.Unlock()
	c := checkList(t, l, `cache:6379 at "127.0.0.1:6380", password "", paused false, stopped true`)[0]
	if want := (watch.Alias{Network: "a", Addr: "192.0.2.7:6379", IsUnreachable: true}); !slices.Contains(c.Aliases,
		want) {
		t.Errorf("aliases = %v, want %v among them", c.Aliases, want)
	}
	if _, offset := time.Now().In(c.LogZone).Zone(); len(c.Log) != 1 || c.LogCount != 1 || offset != 8*3600 {
		t.Errorf("log = %q of %d lines at UTC%+d s, want one line at UTC+8", c.Log, c.LogCount, offset)
	}
}
