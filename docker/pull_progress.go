package docker

import (
	"strings"

	"redislab/lab/say"
)

// PullProgress says how far the engine has got with pulling an image.
type PullProgress struct {
	Image              string
	Layers, LayersDone int   // 0 until the registry has answered
	Bytes              int64 // downloaded so far; the engine learns the total only as it reaches each layer
	HasEnded           bool  // with or without success
}

// Text returns the progress as a line for people.
func (p PullProgress) Text() say.Text {
	if p.Layers == 0 {
		return say.Textf("pulling %s", "正在拉取 %s", p.Image)
	}
	return say.Textf("pulling %s: %.1f MB, %d/%d layers done", "正在拉取 %s：%.1f MB，已完成 %d/%d 层",
		p.Image, float64(p.Bytes)/1e6, p.LayersDone, p.Layers)
}

// WithPullProgress calls report while the engine pulls the [Image]. To cancel a pull, cancel the context.
func WithPullProgress(report func(PullProgress)) Option {
	return func(s *settings) { s.reportPull = report }
}

// pullTracker adds up the engine's messages about a pull.
type pullTracker struct {
	image  string
	layers map[string]pulledLayer
	report func(PullProgress) // may be nil
}

type pulledLayer struct {
	downloaded, size int64
	isDone           bool
}

func (t pullTracker) add(m engineMessage) {
	if m.ID == "" || strings.HasPrefix(m.Status, "Pulling from") { // about the whole image
		return
	}
	layer := t.layers[m.ID]
	switch m.Status {
	case "Downloading":
		layer.downloaded, layer.size = m.ProgressDetail.Current, m.ProgressDetail.Total
	case "Download complete":
		layer.downloaded = max(layer.downloaded, layer.size)
	case "Pull complete", "Already exists":
		layer.isDone = true
	}
	t.layers[m.ID] = layer
	t.publish(false)
}

func (t pullTracker) publish(hasEnded bool) {
	if t.report == nil {
		return
	}
	p := PullProgress{Image: t.image, Layers: len(t.layers), HasEnded: hasEnded}
	for _, layer := range t.layers {
		p.Bytes += layer.downloaded
		if layer.isDone {
			p.LayersDone++
		}
	}
	t.report(p)
}
