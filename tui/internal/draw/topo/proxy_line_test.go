package topo_test

import (
	"strings"
	"testing"

	"redislab/lab/view"
	"redislab/tui/internal/draw/topo"
	"redislab/tui/internal/testkit/golden"
)

func TestProxyShowsTheWayOfItsLatestCommand(t *testing.T) {
	v := golden.ClusterView()
	v.Proxy = &view.ProxyView{Addr: "127.0.0.1:7100", Command: "GET", Node: "node-2"}
	const want = "GET ────▶ [proxy :7100] ────▶ node-2"
	got := strings.Join(topo.Draw(v, golden.PlainTheme(), topoEnglish, 78, 12), "\n")
	if !strings.Contains(got, want) {
		t.Errorf("the diagram lacks %q:\n%s", want, got)
	}
}
