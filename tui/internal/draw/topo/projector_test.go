package topo_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"redislab/lab/view"
	"redislab/tui/internal/draw/topo"
	"redislab/tui/internal/testkit/golden"
)

func TestProjector(t *testing.T) {
	var lines []string
	for _, views := range []map[string]view.View{sampleViews(), sentinelViews(), {"cluster": golden.ClusterView()}} {
		for _, name := range slices.Sorted(maps.Keys(views)) {
			lines = append(lines, name)
			lines = append(lines, topo.DrawProjector(views[name], golden.PlainTheme(), topoEnglish, 78, 8)...)
		}
	}
	golden.CompareText(t, "projector", strings.Join(lines, "\n")+"\n")
}
