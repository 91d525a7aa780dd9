package cli

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	tea "github.com/charmbracelet/bubbletea"
	"github.com/charmbracelet/lipgloss"
	"github.com/charmbracelet/x/ansi"
	"github.com/muesli/termenv"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/node/testset"
	"redislab/tui/app"
	"redislab/tui/golden"
	"redislab/tui/i18n"
	"redislab/tui/widget"
)

var (
	pictureFile = flag.String("picture", "", "write the tour as an animated picture to this file")
	screensDir  = flag.String("screens", "", "write the main screens of the tour and the demonstration to this folder")
)

// display is what a lesson is watched on.
type display struct {
	width, height int
	dark          bool
	lang          kit.Lang
}

// TestPicture films the tour on real nodes: make picture. The film begins with the election.
func TestPicture(t *testing.T) {
	if *pictureFile == "" {
		testset.Release.Only(t)
		*pictureFile = filepath.Join(t.TempDir(), "screen.svg")
	}
	shots := film(t, exercises.TourID, display{80, 24, true, kit.En})
	first := find(t, shots, "▶silence")[0]
	shots = slices.Concat(shots[first:], shots[find(t, shots, " keys ")[0]:first])
	save(t, *pictureFile, golden.SVG(true, middle(find(t, shots, "votes 1/2")), shots...))
}

// TestScreenshots keeps a screen of each part of the story, on all kinds of terminal: make screens.
func TestScreenshots(t *testing.T) {
	if *screensDir == "" {
		testset.Release.Only(t)
		*screensDir = t.TempDir()
	}
	for _, size := range [][2]int{{80, 24}, {120, 40}, {200, 50}} {
		var all sync.WaitGroup // they mostly wait, so more run at once than -parallel allows
		for _, lang := range kit.Langs() {
			for _, dark := range []bool{true, false} {
				on := display{size[0], size[1], dark, lang}
				name := fmt.Sprintf("%dx%d-%s-%s", on.width, on.height, map[bool]string{true: "dark", false: "light"}[dark], lang)
				all.Go(func() { t.Run(name, func(t *testing.T) { screenshots(t, on, name) }) })
			}
		}
		all.Wait()
	}
}

func screenshots(t *testing.T, on display, name string) {
	lang := on.lang
	shots := append(film(t, exercises.TourID, on), film(t, play.Demo().ID, on)...)
	begin := func(format string) string { before, _, _ := strings.Cut(format, "%"); return before }
	for i, scene := range [][2]string{
		{"crossslot", "CRC16(user:48:name)"}, {"tag", "CRC16(user:48)"}, {"silence", "▶" + i18n.PhaseSilence.In(lang)}, {"pfail", "▶fail? "}, {"fail", "▶fail "},
		{"request", "▶" + i18n.PhaseRequest.In(lang)}, {"vote", fmt.Sprintf(i18n.StageVotesFmt.In(lang), 1, 2)}, {"promotion", "▶" + i18n.PhasePromotion.In(lang)},
		{"slots", "▶" + i18n.PhaseSlots.In(lang)}, {"client", "▶" + i18n.PhaseClient.In(lang)}, {"ask", " ASK   "}, {"reshard", begin(i18n.StageMovedFmt.In(lang))},
		{"sentinels", "▶" + i18n.PhaseLeader.In(lang)}, {"split-brain", begin(i18n.StageTwoMastersFmt.In(lang))},
	} {
		shot := shots[middle(find(t, shots, scene[1]))]
		save(t, filepath.Join(*screensDir, fmt.Sprintf("%s-%02d-%s.svg", name, i+1, scene[0])), golden.SVG(on.dark, 0, shot))
	}
}

// find returns the indices of the first shots in a row that have a text.
func find(t *testing.T, shots []golden.Shot, text string) (found []int) {
	t.Helper()
	for i, s := range shots {
		if strings.Contains(ansi.Strip(s.Screen), text) {
			found = append(found, i)
		} else if len(found) > 0 {
			break
		}
	}
	if len(found) == 0 {
		t.Fatalf("no screen has %q", text)
	}
	return found
}

func middle(indices []int) int { return indices[len(indices)/2] }

func save(t *testing.T, file, text string) {
	t.Helper()
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// film watches a lesson to its end in the real program, and returns its screens.
func film(t *testing.T, lesson string, on display) []golden.Shot {
	cfg, reg, err := configure(settings{backend: "inproc", ports: "free", lang: string(on.lang), stateDir: t.TempDir(), lesson: lesson})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := reg.CloseAll(); err != nil {
			t.Error(err)
		}
	}()
	cfg.Mode = kit.Watch
	colours := lipgloss.NewRenderer(io.Discard)
	colours.SetColorProfile(termenv.ANSI256)
	cfg.Theme = widget.NewTheme(colours, on.dark, false)
	w := &watcher{Model: app.New(cfg), lang: on.lang, answers: rightChoices(t, lesson)}
	p := tea.NewProgram(w, tea.WithInput(nil), tea.WithOutput(io.Discard), tea.WithoutRenderer(), tea.WithoutSignalHandler(), tea.WithContext(t.Context()))
	go p.Send(tea.WindowSizeMsg{Width: on.width, Height: on.height})
	if _, err := p.Run(); err != nil {
		t.Fatal(err)
	}
	if !w.finished {
		t.Fatalf("%s did not end:\n%s", lesson, ansi.Strip(w.Model.View()))
	}
	return w.shots
}

// rightChoices returns the keys that choose the right answers of the tour. For other lessons it returns none.
func rightChoices(t *testing.T, lesson string) (keys []string) {
	text, err := os.ReadFile("../../exercises/testdata/answers.json")
	var answers map[string]string
	if err != nil || json.Unmarshal(text, &answers) != nil {
		t.Fatalf("cannot read the answers: %v; want no error, json.Unmarshal(text, &answers) = nil", err)
	}
	for _, ex := range exercises.All() {
		for _, step := range ex.Steps {
			if ex.ID == lesson && step.Question != nil {
				keys = append(keys, fmt.Sprint(1+slices.IndexFunc(step.Question.Choices, func(c kit.Choice) bool { return c.Key == answers[lesson+"/"+step.Name] })))
			}
		}
	}
	return keys
}

const (
	shotEvery = 150 * time.Millisecond
	readShots = 24   // how long the watcher reads a question or an answer
	maxShots  = 1400 // of a lesson that gets stuck
)

type shotMsg struct{}

// watcher is somebody who follows a lesson and presses enter whenever the footer asks for it.
type watcher struct {
	tea.Model
	lang     i18n.Lang
	answers  []string
	shots    []golden.Shot
	asked    int // for how many shots the footer has asked
	finished bool
}

func nextShot() tea.Cmd { return tea.Tick(shotEvery, func(time.Time) tea.Msg { return shotMsg{} }) }

func (w *watcher) Init() tea.Cmd { return tea.Batch(w.Model.Init(), nextShot()) }

// View draws nothing: the watcher looks by itself.
func (w *watcher) View() string { return "" }

func (w *watcher) Update(msg tea.Msg) (_ tea.Model, cmd tea.Cmd) {
	if _, ok := msg.(shotMsg); !ok {
		w.Model, cmd = w.Model.Update(msg)
		return w, cmd
	}
	screen, lang := w.Model.View(), w.lang
	w.shots = append(w.shots, golden.Shot{Screen: screen, Lasts: shotEvery})
	offers := func(labels ...string) bool {
		return slices.ContainsFunc(labels, func(l string) bool { return strings.Contains(ansi.Strip(screen), "[enter] "+l) })
	}
	if w.asked++; !offers(i18n.Answer.In(lang), i18n.RunStep.In(lang), i18n.NextStep.In(lang), i18n.SeeAnswer.In(lang), i18n.NextLesson.In(lang), i18n.DemoNext.In(lang)) {
		w.asked = 0
	}
	switch {
	case len(w.shots) == maxShots:
		return w, tea.Quit
	case w.asked == readShots*2/3 && offers(i18n.Answer.In(lang)) && len(w.answers) > 0:
		msg, w.answers = tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune(w.answers[0])}, w.answers[1:]
	case w.asked == readShots && offers(i18n.NextLesson.In(lang), i18n.DemoNext.In(lang)):
		w.finished = true
		return w, tea.Quit
	case w.asked == readShots || w.asked == 3 && offers(i18n.RunStep.In(lang)):
		msg, w.asked = tea.KeyMsg{Type: tea.KeyEnter}, 0
	default:
		return w, nextShot()
	}
	w.Model, cmd = w.Model.Update(msg)
	return w, tea.Batch(cmd, nextShot())
}
