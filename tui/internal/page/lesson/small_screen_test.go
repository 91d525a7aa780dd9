package lesson_test

import (
	"slices"
	"strings"
	"testing"

	"redislab/exercises"
	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/exercises/walkthrough"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
)

// lastScreensOf takes a lesson without its tasks at 80x24, and returns the screen with which each step ends.
func lastScreensOf(t *testing.T, ex kit.Exercise, lang kit.Lang, lingersIn ...string) (screens map[string]string) {
	ex.Steps = slices.DeleteFunc(slices.Clone(ex.Steps), func(s kit.Step) bool { return s.IsTask })
	inproc.Bubble(t, func(t *testing.T) {
		h := habits{mode: kit.Watch, nextWay: always(byEnter), width: 80, height: 24, lang: lang}
		l := startLearner(t, ex, walkOf(ex), h, inproc.Sim())
		l.lingersIn = lingersIn
		l.finish()
		screens = l.lastScreens
	})
	return screens
}

// A cluster's diagram leaves nine rows, so most steps with a question or many messages can't fit.
func TestStepsKeepTheirStartOnASmallScreen(t *testing.T) {
	testset.Release.Only(t)
	const maxScrolledPercent = 65 // 57 are usual; the number of messages varies from run to run
	for _, lang := range kit.Langs() {
		var scrolled []string
		steps := 0
		for _, id := range []string{"document-4", "document-5"} {
			route, _ := walkthrough.FindRoute(id)
			for _, ex := range exercises.Pick(exercises.All(), route.Lessons()) {
				for name, screen := range lastScreensOf(t, ex, lang) {
					steps++
					if strings.Contains(screen, "▲ pgup") {
						scrolled = append(scrolled, ex.ID+"/"+name)
					}
				}
			}
		}
		t.Logf("%s: %d of %d steps end with their start scrolled away", lang, len(scrolled), steps)
		if steps == 0 || 100*len(scrolled) > maxScrolledPercent*steps {
			t.Errorf("%s: want at most %d %% of the steps, got %v", lang, maxScrolledPercent, scrolled)
		}
	}
}

func TestTheDiagramShowsTheOpinionsOfItsStep(t *testing.T) {
	testset.All.Only(t)
	// That step ends with the first suspicion, and its checks may see it before the diagram does.
	screens := lastScreensOf(t, lessonByID(documents.OperateID), kit.En, "two-masters")
	diagram := func(step string) string {
		picture, _, _ := strings.Cut(screens[step], "\n ── ")
		return picture
	}
	for step, wants := range map[string][]string{
		"suspect":     {"fail? by node-1"},
		"stranded":    {"sees node-3,4 fail ", "sees the rest fail?", "killed     fail?"},
		"heal":        {"node-4 announces"},
		"two-masters": {"That's one opinion"},
	} {
		for _, want := range wants {
			if !strings.Contains(diagram(step), want) {
				t.Errorf("step %s: the diagram lacks %q:\n%s", step, want, diagram(step))
			}
		}
	}
	if strings.Count(diagram("stranded"), "fail ") != 1 {
		t.Errorf("the small side shows the large side's view:\n%s", diagram("stranded"))
	}
	if strings.Contains(diagram("behind"), "announces") {
		t.Errorf("the caption has outlasted its step:\n%s", diagram("behind"))
	}
}
