package lesson_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab/backend"
	"redislab/lab/inproc"
	"redislab/lab/view"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/lesson/session"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/lesson"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/i18n"
)

// Every lesson opens at its first line, and its picture shows the faults: at both sizes, in both languages.
func TestLessonsKeepTheirPicture(t *testing.T) {
	quick := []string{"sentinel/wait", "replication/read-only", "clusterwork/old-data"}
	lessons := append(testset.Sample(8, exercises.All()), play.Demo())
	for _, ex := range append(exercises.All(), play.Demo()) {
		isSampled := slices.ContainsFunc(lessons, func(o kit.Exercise) bool { return o.ID == ex.ID })
		runs := slices.Contains(quick, ex.ID) || isSampled && testset.All.Runs()
		if !runs {
			continue
		}
		t.Run(ex.ID, func(t *testing.T) {
			inproc.Bubble(t, func(t *testing.T) {
				r := startLessonReader(t, ex)
				r.onEachScreen(r.wantFirstLine, r.wantSamePlaces, r.wantSignsInLegend)
				for i := range ex.Steps {
					r.takeStep(i)
					r.onEachScreen(r.wantFaults, r.wantSamePlaces, r.wantSignsInLegend)
				}
			})
		})
	}
}

func TestPictureDoesNotAnswerTheQuestion(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		r := startLessonReader(t, exercises.Path().Lessons[0])
		r.takeStep(0)
		r.takeStep(1)
		if screen := r.press("enter").m.View(); !strings.Contains(screen, "Which role does it report?") || strings.Contains(screen, "MASTER") {
			t.Errorf("want the question about the role, and no role in the picture:\n%s", screen)
		}
		r.press("1").wantText("MASTER")
	})
}

// lessonReader takes a real lesson on the real page, in simulated time.
type lessonReader struct {
	*driver
	ex      kit.Exercise
	session *session.Session
	places  map[string]string // by size and language: where the title and the lasting keys are
}

func startLessonReader(t *testing.T, ex kit.Exercise) *lessonReader {
	return startLessonReaderIn(t, ex, kit.Do)
}

func startLessonReaderIn(t *testing.T, ex kit.Exercise, mode kit.Mode) *lessonReader {
	return startLessonReaderOn(t, ex, mode, inproc.Sim())
}

func startLessonReaderOn(t testing.TB, ex kit.Exercise, mode kit.Mode, b backend.Backend) *lessonReader {
	if len(kit.Missing(ex, b)) > 0 {
		t.Skip("the lesson doesn't run in simulated time")
	}
	c := page.NewCommon(golden.PlainTheme(), kit.En)
	c.Mode, c.WrapWaitingCmd = mode, func(tea.Cmd) tea.Cmd { return nil }
	r := &lessonReader{driver: &driver{t: t, common: c, rec: &recorder{}}, ex: ex, places: map[string]string{}}
	r.session = session.NewRegistry().Open(ex, b, mode, kit.En)
	open := func(kit.Exercise) (lesson.Session, error) { return r.session, nil }
	r.m = lesson.New(c, lesson.Visit{Lesson: ex}, open, r.rec)
	t.Cleanup(func() {
		r.m.CancelBackgroundWork()
		if err := r.session.Close(); err != nil {
			t.Error(err)
		}
	})
	r.start()
	return r
}

// takeStep presses enter until the step with this index has passed, and lets the lab solve it.
func (r *lessonReader) takeStep(index int) {
	const maxKeys = 20
	r.resize(page.MinWidth, page.MinHeight, kit.En)
	for range maxKeys {
		r.m.SkipReplay()
		switch screen := r.m.View(); {
		case r.m.Passed() != nil && r.session.At() == index:
			return
		case strings.Contains(screen, "[enter] check") && r.session.Step().Solvable():
			r.press("/", "s", "s")
		case strings.Contains(screen, "[1-"):
			r.press("1")
		case r.m.EnterReadsOn():
			r.readOn()
		default:
			r.press("enter")
		}
	}
	r.t.Fatalf("step %d doesn't pass:\n%s", index+1, r.m.View())
}

func (r *lessonReader) resize(w, h int, lang kit.Lang) {
	r.common.SetSize(w, h)
	r.common.SetLang(lang)
	r.m.SetLang()
}

// onEachScreen applies rules, which return what is wrong, to the screen at both sizes and in both languages.
func (r *lessonReader) onEachScreen(rules ...func(screen []string) error) {
	for _, size := range [][2]int{{80, 24}, {120, 40}} {
		for _, lang := range kit.Langs() {
			r.resize(size[0], size[1], lang)
			screen := r.m.View()
			for _, rule := range rules {
				if err := rule(strings.Split(screen, "\n")); err != nil {
					r.t.Errorf("step %s, %v, %s: %v\n%s", r.session.Step().Name, size, lang, err, screen)
				}
			}
		}
	}
}

func (r *lessonReader) picture(screen []string) string {
	return strings.Join(screen[1:1+r.m.StageHeight()], "\n")
}

// compact removes what wrapping and Markdown change.
func compact(s ...string) string {
	return strings.Map(func(c rune) rune {
		if unicode.IsSpace(c) || strings.ContainsRune("`*│┃", c) {
			return -1
		}
		return c
	}, strings.Join(s, ""))
}

// beginning returns enough of a text to recognize it.
func beginning(s string) string {
	runes := []rune(compact(s))
	return string(runes[:min(len(runes), 12)])
}

func (r *lessonReader) wantFirstLine(screen []string) error {
	want := beginning(r.ex.Summary.In(r.common.Lang))
	if first := screen[2+r.m.StageHeight()]; want == "" || !strings.HasPrefix(compact(first), want) {
		return fmt.Errorf("the first line is %q, want the introduction", first)
	}
	return nil
}

// wantSamePlaces looks for the title right below the picture, and compares the keys at the end of the footer with the
// first screen. TestNoScreenShakes counts the changes of the picture's height.
func (r *lessonReader) wantSamePlaces(screen []string) error {
	var rows []int
	for y, line := range screen {
		if y > r.m.StageHeight() && strings.HasPrefix(line, " ── ") {
			rows = append(rows, y-r.m.StageHeight())
		}
	}
	footer := screen[len(screen)-1]
	lastKeys := footer[strings.LastIndex(footer, " / ")+1:] // a long hint may reach up to them
	got, size := fmt.Sprint(rows, lastKeys), fmt.Sprint(r.common.Width, r.common.Lang)
	if want, ok := r.places[size]; ok && got != want {
		return fmt.Errorf("the title and the keys are at %s, want %s", got, want)
	}
	r.places[size] = got
	return nil
}

func (r *lessonReader) wantFaults(screen []string) error {
	picture, l := r.picture(screen), r.session.Lab()
	for _, n := range l.Nodes() {
		sign, isDown := map[view.NodeState]string{view.StateKilled: "✗", view.StatePaused: "‖", view.StateStopped: "■"}[n.State()]
		if isDown && (!strings.Contains(picture, sign) || !strings.Contains(picture, n.ID())) {
			return fmt.Errorf("the picture doesn't show that %s is %s", n.ID(), n.State())
		}
	}
	hasIslands := strings.Contains(picture, "┐ ╳ ┌")
	if len(l.Faults()) > 0 && !hasIslands && !strings.Contains(picture, "⚠ "+i18n.TopoFaults.In(r.common.Lang)) {
		return fmt.Errorf("the picture has none of the faults %v", l.Faults())
	}
	return nil
}

var (
	// notSigns are frames, wires and the punctuation of the picture's sentences.
	notSigns   = "─│╭╮╰╯├┤┬┴┼╤╧═║╔╗╚╝╌╎┌┐└┘" + `.,:;'"()[]{}<>/-_+=%#*|` + "–，。：；（）、“”"
	shortEpoch = regexp.MustCompile(`\be[0-9]+\b`)
)

func (r *lessonReader) wantSignsInLegend(screen []string) error {
	var signs string
	for _, legend := range i18n.Legend() {
		signs += legend.In(r.common.Lang)
	}
	picture := r.picture(screen)
	for _, c := range picture {
		if !unicode.IsLetter(c) && !unicode.IsDigit(c) && !unicode.IsSpace(c) && !strings.ContainsRune(notSigns+signs, c) {
			return fmt.Errorf("the legend lacks %q", c)
		}
	}
	if shortEpoch.MatchString(picture) && !shortEpoch.MatchString(signs) {
		return fmt.Errorf("the legend lacks %q", shortEpoch.FindString(picture))
	}
	return nil
}
