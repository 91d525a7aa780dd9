package graph_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/tui/internal/draw/graph"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/widget"
)

// graphSample has a single lost write, a single failed one, and then an outage.
func graphSample() graph.Writes {
	w := graph.Writes{Now: time.Unix(30, 0), Events: []view.Event{
		{At: time.Unix(10, 0), Kind: view.EventFault}, {At: time.Unix(12, 0), Kind: view.EventHealed},
		{At: time.Unix(30, 0), Kind: view.EventStarted, Node: "node-1"},
	}}
	for i := range int64(30) {
		w.Seconds = append(w.Seconds, view.WritesInSecond{Start: time.Unix(i, 0), Acknowledged: 1000 - 10*int(i)})
	}
	w.Seconds[1].Lost, w.Seconds[3].Failed = 1, 1
	w.Seconds[10].Lost, w.Seconds[11].Acknowledged, w.Seconds[11].Failed = 900, 0, 500
	return w
}

func TestGraphGolden(t *testing.T) {
	draw := func(lang say.Lang, width, height int) string {
		return strings.Join(graphSample().Draw(golden.PlainTheme(), lang, width, height), "\n") + "\n"
	}
	golden.CompareText(t, "writes", draw(say.En, 76, 12)+draw(say.Zh, 60, 7)+widget.ToASCII(draw(say.En, 76, 7)))
}

func TestItFitsAtAnyTime(t *testing.T) {
	w := graphSample()
	for _, now := range []int64{-1, 0, 11, 80, 86400} {
		w.Now = time.Unix(now, 0)
		for more := range 12 {
			const minWidth, minHeight = 30, 3 // below which nothing is drawn
			width, height := minWidth+7*more, minHeight+more
			lines := w.Draw(golden.PlainTheme(), say.Zh, width, height)
			if len(lines) != height || slices.ContainsFunc(lines, func(l string) bool { return widget.Width(l) > width }) {
				t.Errorf("at %d s, want %d×%d cells:\n%s", now, width, height, strings.Join(lines, "\n"))
			}
		}
	}
}
