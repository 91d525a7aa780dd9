package ports_test

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/tui/internal/ui/ports"
)

func TestApply(t *testing.T) {
	fixed := lab.Sentinel(2, 1).WithSplitPorts(9101, 19101)
	for _, c := range []struct {
		flag     string
		topology lab.Topology
		want     []int
	}{
		{"lesson", fixed, []int{9101, 9102, 19101, 19102}},
		{"lesson", lab.OneToOne(), []int{0, 0}},
		{"free", fixed, []int{0, 0, 0, 0}},
		{"", fixed, []int{0, 0, 0, 0}},
		{"seed", lab.OneToOne(), []int{8001, 8002}},
		{"seed", fixed, []int{9001, 9002, 19001, 19002}},
		{"7000", fixed, []int{7000, 7001, 7002, 7003}},
	} {
		p, err := ports.Parse(c.flag)
		if err != nil {
			t.Errorf("%q: %v", c.flag, err)
			continue
		}
		var got []int
		for _, n := range p.Apply(c.topology).Nodes {
			got = append(got, n.Port)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%q on %s: %v, want %v", c.flag, c.topology.Name, got, c.want)
		}
	}
	for _, flag := range []string{"0", "-1", "65536", "many", "80.5", "Free"} {
		if _, err := ports.Parse(flag); err == nil || !strings.Contains(err.Error(), "use lesson, free, seed or the first port") {
			t.Errorf("%q: %v; want an error containing %q", flag, err, "use lesson, free, seed or the first port")
		}
	}
}

func TestCheckRange(t *testing.T) {
	p, err := ports.Parse("65533")
	if err != nil || p.CheckRange(3) != nil || p.CheckRange(4) == nil || !strings.Contains(p.CheckRange(4).Error(), "up to 65532") {
		t.Errorf("got %v, %v, %v; want no error, p.Fit(3) = nil, p.Fit(4) other than nil, p.Fit(4).Error() to contain %q",
			err, p.CheckRange(3), p.CheckRange(4), "up to 65532")
	}
	if p, err := ports.Parse("free"); err != nil || p.CheckRange(100) != nil {
		t.Errorf("free: %v, %v; want no error, p.Fit(100) = nil", err, p.CheckRange(100))
	}
}

// The error for a taken port says what to do.
func TestWithPortAdvice(t *testing.T) {
	busy, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = busy.Close() }()
	port := busy.Addr().(*net.TCPAddr).Port
	l, err := lab.Start(t.Context(), lab.Single().WithPorts(port), inproc.New())
	if err == nil {
		t.Fatalf("got %v, want an error", errors.Join(errors.New("the lab started on a port that is taken"), l.Close()))
	}
	if got := ports.WithPortAdvice(err).Error(); !strings.Contains(got, fmt.Sprint(port)) || !strings.HasSuffix(got, "use --ports free") {
		t.Errorf("got %s; want it to contain %q, it to end with %q", got, fmt.Sprint(port), "use --ports free")
	}
	if other := errors.New("no such file"); !errors.Is(ports.WithPortAdvice(other), other) || ports.WithPortAdvice(other).Error() != other.Error() || ports.WithPortAdvice(nil) != nil {
		t.Error("other errors change")
	}
}

// If another program uses a port, the lab starts anyway: that node gets a free port, and the others
// keep theirs.
func TestAvoidBusyPorts(t *testing.T) {
	busy, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = busy.Close() }()
	asked := lab.OneToOne()
	asked.Nodes[0].Port = busy.Addr().(*net.TCPAddr).Port
	got, taken := ports.NewChooser(lessonPorts(t), false).Choose("own/lesson", asked)
	if len(taken) != 1 || taken[0] != asked.Nodes[0].Port || got.Nodes[0].Port != 0 || asked.Nodes[0].Port == 0 {
		t.Errorf("taken %v, nodes %+v; want len(taken) = 1, taken[0] = asked.Nodes[0].Port, got.Nodes[0].Port = 0, asked.Nodes[0].Port > 0",
			taken, got.Nodes)
	}
}

func TestNodeLinesKeepTheirPorts(t *testing.T) {
	topology, err := lab.ParseTopology("node a master port=21379")
	free, parseErr := ports.Parse(ports.UseFreePorts)
	if err = errors.Join(err, parseErr); err != nil {
		t.Fatal(err)
	}
	if got := free.Apply(topology).Nodes[0].Port; got != 21379 {
		t.Errorf("got port %d, want 21379", got)
	}
}
