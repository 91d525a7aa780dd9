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
	"redislab/node/testkit/testset"
	"redislab/tui/internal/page/app"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

var (
	pictureFile = flag.String("picture", "", "write the tour as an animated picture to this file")
	screensDir  = flag.String("screens", "", "write the main screens of the tour and the demonstration to this folder")
)

// displaySettings is what a lesson is watched on.
type displaySettings struct {
	width, height int
	dark          bool
	lang          kit.Lang
}

// TestPicture films the tour on real nodes: make picture. The film begins with the offer to kill a master.
func TestPicture(t *testing.T) {
	if *pictureFile == "" {
		testset.Release.Only(t)
		*pictureFile = filepath.Join(t.TempDir(), "screen.svg")
	}
	shots := recordLesson(t, exercises.TourID, displaySettings{80, 24, true, kit.En})
	first := findShots(t, shots, "@lab kill ")[0]
	shots = slices.Concat(shots[first:], shots[findShots(t, shots, " keys ")[0]:first])
	saveFile(t, *pictureFile, golden.SVG(true, middleIndex(findShots(t, shots, "votes 1/2")), shots...))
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
				on := displaySettings{size[0], size[1], dark, lang}
				name := fmt.Sprintf("%dx%d-%s-%s", on.width, on.height, map[bool]string{true: "dark", false: "light"}[dark], lang)
				all.Go(func() { t.Run(name, func(t *testing.T) { screenshots(t, on, name) }) })
			}
		}
		all.Wait()
	}
}

func screenshots(t *testing.T, on displaySettings, name string) {
	lang := on.lang
	shots := append(recordLesson(t, exercises.TourID, on), recordLesson(t, play.Demo().ID, on)...)
	begin := func(format string) string { before, _, _ := strings.Cut(format, "%"); return before }
	for i, scene := range [][2]string{
		{"crossslot", "CRC16(user:48:name)"}, {"tag", "CRC16(user:48)"}, {"silence", "▶" + i18n.ElectionPhaseSilence.In(lang)}, {"pfail", "▶fail? "}, {"fail", "▶fail "},
		{"request", "▶" + i18n.ElectionPhaseRequest.In(lang)}, {"vote", fmt.Sprintf(i18n.DiagramVotesFmt.In(lang), 1, 2)}, {"promotion", "▶" + i18n.ElectionPhasePromotion.In(lang)},
		{"slots", "▶" + i18n.ElectionPhaseSlots.In(lang)}, {"client", "▶" + i18n.ElectionPhaseClient.In(lang)}, {"ask", " ASK   "}, {"reshard", begin(i18n.DiagramSlotsMovedFmt.In(lang))},
		{"sentinels", "▶" + i18n.ElectionPhaseLeader.In(lang)}, {"split-brain", begin(i18n.DiagramSplitBrainFmt.In(lang))},
	} {
		shot := shots[middleIndex(findShots(t, shots, scene[1]))]
		saveFile(t, filepath.Join(*screensDir, fmt.Sprintf("%s-%02d-%s.svg", name, i+1, scene[0])), golden.SVG(on.dark, 0, shot))
	}
}

// findShots returns the indices of the first shots in a row that have a text.
func findShots(t *testing.T, shots []golden.Shot, text string) (found []int) {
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

func middleIndex(indices []int) int { return indices[len(indices)/2] }

func saveFile(t *testing.T, file, text string) {
	t.Helper()
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// recordLesson watches a lesson to its end in the real program, and returns its screens.
func recordLesson(t *testing.T, lesson string, on displaySettings) []golden.Shot {
	cfg, reg, err := newAppConfig(settings{backend: "inproc", ports: "free", lang: string(on.lang), stateDir: t.TempDir(), openLessonID: lesson})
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
	w := &autoViewer{Model: app.New(cfg), lang: on.lang, answers: correctAnswerKeys(t, lesson)}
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

// correctAnswerKeys returns the keys that choose the right answers of the tour. For other lessons it returns none.
func correctAnswerKeys(t *testing.T, lesson string) (keys []string) {
	text, err := os.ReadFile("../../../exercises/testdata/answers.json")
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
	shotInterval    = 150 * time.Millisecond
	shotsPerReading = 24   // how long the watcher reads a question or an answer
	shotsPerCommand = 14   // how long the watcher reads an offered command
	maxShots        = 1400 // of a lesson that gets stuck
)

type shotMsg struct{}

// autoViewer is somebody who follows a lesson and presses the key that the footer asks for.
type autoViewer struct {
	tea.Model
	lang        i18n.Lang
	answers     []string
	shots       []golden.Shot
	promptShots int // for how many shots the footer has asked
	finished    bool
}

func nextShot() tea.Cmd { return tea.Tick(shotInterval, func(time.Time) tea.Msg { return shotMsg{} }) }

func (w *autoViewer) Init() tea.Cmd { return tea.Batch(w.Model.Init(), nextShot()) }

// View draws nothing: the watcher looks by itself.
func (w *autoViewer) View() string { return "" }

func (w *autoViewer) Update(msg tea.Msg) (_ tea.Model, cmd tea.Cmd) {
	if _, ok := msg.(shotMsg); !ok {
		w.Model, cmd = w.Model.Update(msg)
		return w, cmd
	}
	screen := w.Model.View()
	w.shots = append(w.shots, golden.Shot{Screen: screen, Duration: shotInterval})
	text := ansi.Strip(screen)
	shows := func(key string, label kit.Text) bool {
		return strings.Contains(text, key+label.In(w.lang)+" ")
	}
	offers := func(labels ...kit.Text) bool {
		return slices.ContainsFunc(labels, func(label kit.Text) bool { return shows("[enter] ", label) })
	}
	asks := shows("] ", i18n.AnswerKeyLabel)
	sends := offers(i18n.RunStep) || strings.Contains(text, "[enter] "+i18n.SendKeyLabel.In(w.lang)) // one line or more
	isAtEnd := offers(i18n.NextLesson, i18n.DemoWhatNext)
	goesOn := isAtEnd || offers(i18n.NextStep, i18n.ReadOn)
	w.promptShots++
	if !asks && !sends && !goesOn {
		w.promptShots = 0
	}
	hasRead := w.promptShots >= shotsPerReading || sends && w.promptShots >= shotsPerCommand
	switch {
	case len(w.shots) == maxShots:
		return w, tea.Quit
	case !hasRead:
		return w, nextShot()
	case isAtEnd:
		w.finished = true
		return w, tea.Quit
	case asks:
		msg = tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune(w.nextAnswer())}
	default:
		msg = tea.KeyMsg{Type: tea.KeyEnter}
	}
	w.promptShots = 0
	w.Model, cmd = w.Model.Update(msg)
	return w, tea.Batch(cmd, nextShot())
}

// nextAnswer returns the key for the open question. That is the first choice if the right one isn't known.
func (w *autoViewer) nextAnswer() string {
	if len(w.answers) == 0 {
		return "1"
	}
	key := w.answers[0]
	w.answers = w.answers[1:]
	return key
}
