package lesson_test

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"

	"redislab/exercises"
	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/exercises/walkthrough"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/lesson/transcript"
)

// figure counts how often something had no room.
type figure struct {
	total  int
	misses []string // each names its step, and has the screen
}

// roomFigures say how cramped the screens of some lessons were.
type roomFigures struct {
	pagedSteps   figure // needed "read on"
	goneCommands figure // of the learner, and had left the screen when the page next waited for a key
	bareChecks   figure // were on no screen with their proof

	grownSteps []string // in which the picture has grown
}

// roomCounter looks over a learner's shoulder. A nil counter does nothing.
type roomCounter struct {
	*roomFigures
	l *learner

	step      int
	heights   []int         // of the picture in that step, without repeats
	sentFrom  transcript.ID // where the lines begin whose result is still to come; 0 if there are none
	screens   []string      // the transcripts at which the learner has pressed a key in that step
	firstPage string        // the first of those screens that said "read on"
}

func (c *roomCounter) miss(f *figure, what, screen string) {
	step := path.Join(path.Base(c.l.ex.ID), c.l.ex.Steps[c.step].Name)
	f.misses = append(f.misses, fmt.Sprintf("%s: %s\n%s", step, what, screen))
}

// noteHeight fails the test unless the picture has kept its height in this step, or has grown once.
func (c *roomCounter) noteHeight() {
	if c == nil || !c.l.m.HasView() {
		return
	}
	step := c.l.m.Status().Step
	if step != c.step {
		c.step, c.heights, c.screens, c.firstPage = step, nil, nil, ""
	}
	height := c.l.m.StageHeight()
	if len(c.heights) > 0 && height == c.heights[len(c.heights)-1] {
		return
	}
	c.heights = append(c.heights, height)
	if len(c.heights) > 2 || !slices.IsSorted(c.heights) {
		c.l.failf("the picture's heights are %v, want one growth at most", c.heights)
	}
}

// noteScreen looks at a screen that waits for a key.
func (c *roomCounter) noteScreen() {
	if c == nil || c.l.m.HoldsLab() {
		return
	}
	m, screen := c.l.m, c.l.m.View()
	c.screens = append(c.screens, m.TranscriptIn(screen))
	if m.EnterReadsOn() && c.firstPage == "" {
		c.firstPage = screen
	}
	if c.sentFrom != 0 {
		all, gone := m.CommandsFrom(c.sentFrom)
		c.goneCommands.total += len(all)
		for _, line := range gone {
			c.miss(&c.goneCommands, line, screen)
		}
	}
	c.sentFrom = 0
	if m.WaitsForLine() {
		c.sentFrom = m.NextEntry()
	}
}

// endStep counts a step that has passed.
func (c *roomCounter) endStep() {
	if c == nil {
		return
	}
	c.noteScreen()
	last := c.l.m.View()
	if len(c.heights) > 1 {
		c.grownSteps = append(c.grownSteps, c.l.ex.Steps[c.step].Name)
	}
	c.pagedSteps.total++
	if c.firstPage != "" {
		c.miss(&c.pagedSteps, "read on", c.firstPage+"\n"+last)
	}
	screens := compact(strings.Join(c.screens, "\x00"))
	for _, result := range c.l.m.Passed() {
		c.bareChecks.total++
		if !showsProof(screens, result, c.l.lang) {
			c.miss(&c.bareChecks, result.Check, last)
		}
	}
}

// take counts a lesson as a new user would take it: with enter, and with the first choice of each question.
func (f *roomFigures) take(t *testing.T, ex kit.Exercise, lang kit.Lang, width, height int) {
	t.Run(fmt.Sprintf("%s-%s-%dx%d", path.Base(ex.ID), lang, width, height), func(t *testing.T) {
		inproc.Bubble(t, func(t *testing.T) {
			h := habits{mode: kit.Watch, nextWay: always(byEnter), width: width, height: height, lang: lang}
			l := startLearner(t, ex, walkOf(ex), h, inproc.Sim())
			l.counter = &roomCounter{roomFigures: f, l: l}
			l.finish()
		})
	})
}

func (f *roomFigures) wantAtMost(t *testing.T, pagedSteps, goneCommands, bareChecks int) {
	t.Helper()
	f.pagedSteps.wantAtMost(t, pagedSteps, `steps needed "read on"`)
	f.goneCommands.wantAtMost(t, goneCommands, "commands had left the screen")
	f.bareChecks.wantAtMost(t, bareChecks, "checks came without their proof")
}

func (f figure) wantAtMost(t *testing.T, limit int, what string) {
	t.Helper()
	t.Logf("%d of %d %s:\n%s", len(f.misses), f.total, what, strings.Join(f.misses, "\n"))
	if f.total == 0 || len(f.misses) > limit {
		t.Errorf("%d of %d %s, want at most %d", len(f.misses), f.total, what, limit)
	}
}

// The limits are a third of what a picture of one height left, on the routes that it had.
func TestRoomToReadOnAllRoutes(t *testing.T) {
	testset.Release.Only(t)
	lessons := []kit.Exercise{lessonByID(exercises.TourID)}
	for _, route := range walkthrough.Routes() {
		lessons = append(lessons, exercises.Pick(exercises.All(), route.Lessons())...)
	}
	for lang, before := range map[kit.Lang][3]int{kit.En: {31, 42, 42}, kit.Zh: {24, 41, 38}} {
		t.Run(string(lang), func(t *testing.T) {
			var got roomFigures
			for _, ex := range lessons {
				got.take(t, ex, lang, 80, 24)
			}
			got.wantAtMost(t, before[0]/3, before[1]/3, before[2]/3)
		})
	}
}

func TestRoomToReadInAnElection(t *testing.T) {
	var got roomFigures
	got.take(t, lessonByID(documents.SentinelsID), kit.En, 80, 24)
	got.wantAtMost(t, 1, 0, 1)
	if !slices.Contains(got.grownSteps, "kill") {
		t.Errorf("the picture has grown in the steps %v, want the election among them", got.grownSteps)
	}
}

// Both lessons have an election and a reshard. The counter fails a step whose picture changes its height twice.
func TestNoScreenShakes(t *testing.T) {
	testset.All.Only(t)
	for id, grows := range map[string][]string{exercises.TourID: {"kill"}, documents.ResizeID: {"reshard", "detect"}} {
		if id == documents.ResizeID && !testset.Release.Runs() {
			continue
		}
		var small, large roomFigures
		small.take(t, lessonByID(id), kit.En, 80, 24)
		large.take(t, lessonByID(id), kit.Zh, 120, 40)
		small.goneCommands.wantAtMost(t, 0, "commands had left the screen")
		large.wantAtMost(t, 1, 0, 0)
		for _, step := range grows {
			if !slices.Contains(small.grownSteps, step) {
				t.Errorf("%s: the picture has grown in the steps %v, want %s among them", id, small.grownSteps, step)
			}
		}
	}
}
