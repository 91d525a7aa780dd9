package coding

import (
	"fmt"
	"slices"
	"time"

	"redislab/lab"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/tui/internal/draw/lanes"
	"redislab/tui/internal/draw/topo"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// The pace of a replay, in ticks.
const (
	ticksPerLine   = 10 // a line of the story stays for a second
	maxTicksPerGap = 20 // and the time until the next line passes in two seconds at most
)

// storyHeight is the height of the pane below the diagram, with its frame.
const storyHeight = 7

// replay plays a test's recording on the diagram.
type replay struct {
	view.Recording
	beats    []beat
	position int // in beats
	waited   int // ticks
	isPaused bool
}

// beat is one picture of a replay.
type beat struct {
	frame  int // index
	told   int // how many lines of the story have happened
	isLine bool
}

func newReplay(recording view.Recording) *replay {
	r := &replay{Recording: recording, beats: []beat{{isLine: true}}}
	frame := 0
	for i, line := range r.Story {
		hasHappened := func(v view.View) bool { return v.Seq >= line.Seq && !v.At.Before(line.At) }
		next := len(r.Frames) - 1
		if ahead := slices.IndexFunc(r.Frames[frame:], hasHappened); ahead >= 0 {
			next = frame + ahead
		}
		r.addGap(frame, next, i)
		r.beats, frame = append(r.beats, beat{next, i + 1, true}), next
	}
	r.addGap(frame, len(r.Frames), len(r.Story))
	return r
}

// addGap adds some of the frames that lie between two others.
func (r *replay) addGap(from, to, told int) {
	for frame := from + 1; frame < to; frame += 1 + (to-from)/maxTicksPerGap {
		r.beats = append(r.beats, beat{frame: frame, told: told})
	}
}

func (r *replay) isOver() bool { return r.position == len(r.beats)-1 }

func (r *replay) tick() {
	if r.isPaused || r.isOver() {
		return
	}
	r.waited++
	if !r.beats[r.position].isLine || r.waited >= ticksPerLine {
		r.position, r.waited = r.position+1, 0
	}
}

func (r *replay) do(action page.Action) {
	switch action {
	case page.PrimaryAction:
		if r.isOver() {
			r.position, r.isPaused = 0, false
		} else {
			r.isPaused = !r.isPaused
		}
	case page.EarlierStep, page.Up:
		r.step(-1)
	case page.LaterStep, page.Down:
		r.step(1)
	}
}

// step pauses at the next line of the story in a direction.
func (r *replay) step(direction int) {
	r.isPaused = true
	for next := r.position + direction; next >= 0 && next < len(r.beats); next += direction {
		r.position = next
		if r.beats[next].isLine {
			return
		}
	}
}

func (r *replay) enterLabel() say.Text {
	switch {
	case r.isOver():
		return i18n.PracticeAgainKey
	case r.isPaused:
		return i18n.PracticeResumeKey
	}
	return i18n.PracticePauseKey
}

func (r *replay) view(c *page.Common, height int) []string {
	b := r.beats[r.position]
	var stage topo.Stage
	for _, frame := range r.Frames[:b.frame+1] {
		stage.AddView(frame)
	}
	scene := r.scene(b)
	diagram := widget.Box{Title: i18n.PracticeYourRun.In(c.Lang), Width: c.Width, Height: height - storyHeight}
	diagram.Note = r.offset(scene.View.At)
	width, room := diagram.InnerSize()
	picture := diagram.Render(c.Theme, stage.Draw(scene, c.Theme, c.Lang, width, room))

	story := widget.Box{Title: i18n.PracticeStory.In(c.Lang), Width: c.Width, Height: storyHeight, Focused: true}
	story.Note = fmt.Sprintf("%d/%d", b.told, len(r.Story))
	_, room = story.InnerSize()
	var lines []string
	for i, line := range r.Story[:b.told] {
		style := c.Theme.Faint
		if i == b.told-1 {
			style = c.Theme.Bold
		}
		if line.Kind == view.StoryFailedCommand {
			style = c.Theme.Bad
		}
		text := r.offset(line.At) + "  " + widget.StripControls(line.Text.In(c.Lang))
		lines = append(lines, widget.WrapStyled(style, text, width)...)
	}
	return append(picture, story.Render(c.Theme, lines[max(0, len(lines)-room):])...)
}

func (r *replay) offset(at time.Time) string {
	return fmt.Sprintf("%+.3f s", at.Sub(r.Frames[0].At).Seconds())
}

// scene returns a beat's frame with the election so far, and with the learner's clients instead of the test's.
func (r *replay) scene(b beat) topo.Scene {
	scene := topo.Scene{View: r.Frames[b.frame], BeatProgress: 1, NeedsFooter: true}
	scene.View.Clients = nil
	for _, line := range r.Story[:b.told] {
		if line.Client == "" {
			continue
		}
		i := slices.IndexFunc(scene.View.Clients, func(c view.ClientView) bool { return c.Name == line.Client })
		if i < 0 {
			i, scene.View.Clients = len(scene.View.Clients), append(scene.View.Clients, view.ClientView{Name: line.Client})
		}
		client := &scene.View.Clients[i]
		client.NodeID, client.Sent = line.Node, client.Sent+line.Count
		if line.Key != "" {
			scene.Keys = topo.TypedKeys{Keys: []string{line.Key}}
		}
	}
	events := scene.View.Reflected(r.Events)
	failovers := append(view.Failovers(events, lab.MyMaster), view.Elections(events)...)
	scene.Election = lanes.Current(failovers, scene.View)
	return scene
}
