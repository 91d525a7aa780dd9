package cli

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab/backend"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/page/app"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/i18n"
)

// cue is a key, and the text that a newcomer must see before pressing it. Without a key, the newcomer only looks.
type cue struct{ wantText, key string }

// newcomer follows cues, and then only watches until a step is passed and all texts were on the screen.
type newcomer struct {
	*app.Model
	cues   []cue
	passed func() bool
	unseen []string // since the last key
	keys   int      // pressed so far
}

// readOn is the cue that a newcomer follows whenever a text goes on.
var readOn = cue{"[enter] " + i18n.ReadOn.In(kit.En), "enter"}

// These cues answer a question with its second choice, and send what the prompt offers.
var (
	predict   = cue{"] " + i18n.AnswerKeyLabel.En, "2"}
	sendOffer = cue{"[enter] " + i18n.SendKeyLabel.En, "enter"}
)

func (n *newcomer) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	_, cmd := n.Model.Update(msg)
	for len(n.cues) > 0 {
		if !strings.Contains(n.View(), n.cues[0].wantText) {
			if !strings.Contains(n.View(), readOn.wantText) {
				break
			}
			n.cues = slices.Insert(n.cues, 0, readOn)
		}
		if n.cues[0].key == "" {
			n.cues = n.cues[1:]
			continue
		}
		n.keys++
		key := tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune(n.cues[0].key)}
		if n.cues[0].key == "enter" {
			key = tea.KeyMsg{Type: tea.KeyEnter}
		}
		_, more := n.Model.Update(key)
		cmd, n.cues = tea.Batch(cmd, more), n.cues[1:]
	}
	if len(n.cues) > 0 {
		return n, cmd
	}
	screen := n.View()
	if n.unseen = slices.DeleteFunc(n.unseen, func(text string) bool { return strings.Contains(screen, text) }); len(n.unseen) == 0 && n.passed() {
		return n, tea.Quit
	}
	return n, cmd
}

// From an empty home, the demonstration's failover is two keys away, and each of the tour's subjects at most six. The
// keys include a prediction. A step passes only if its event took place on the nodes.
func TestNewcomerReachesFirstStep(t *testing.T) {
	testset.All.Only(t)
	lang := kit.En
	jump := func(label, key string, offers ...cue) []cue {
		return append([]cue{{i18n.MenuMore.In(lang), "m"}, {label, key}, predict}, offers...)
	}
	for _, c := range []struct {
		name, lesson, step string
		shows              []string
		cues               []cue
		maxKeys            int
	}{
		{
			"a failover", play.Demo().ID, "dies", []string{"✗ killed", "▶promotion"},
			[]cue{{i18n.MenuMore.In(lang), "d"}, predict}, 2,
		},
		{
			"hash tags", exercises.TourID, "tags", []string{"CRC16(user:48)"},
			jump(i18n.MenuTourHashTags.In(lang), "h", sendOffer, cue{wantText: "▲ 9744  CROSSSLOT"}, sendOffer), 6,
		},
		{
			"kill a master and the election", exercises.TourID, "kill",
			[]string{"✗ killed", "▶fail?", "votes 1/2", "▶client"},
			jump(i18n.MenuTourElection.In(lang), "e", sendOffer), 6,
		},
		{
			"reshard", exercises.TourID, "reshard", []string{"node-2 → node-1", "slots moved: "},
			jump(i18n.MenuTourReshard.In(lang), "r", sendOffer), 6,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			inproc.Bubble(t, func(t *testing.T) {
				if keys := followCues(t, c.cues, c.lesson, c.step, c.shows); keys > c.maxKeys {
					t.Errorf("%d keys, want at most %d", keys, c.maxKeys)
				}
			})
		})
	}
}

// followCues runs the program in simulated time until a step is passed and the screen has shown some texts. It returns the number of keys.
func followCues(t *testing.T, cues []cue, lesson, step string, shows []string) (keys int) {
	sim := backendChoice{name: "sim", open: func(settings) (backend.Backend, error) { return inproc.Sim(), nil }}
	cfg, reg, err := newAppConfigOn(sim, settings{backend: "inproc", ports: "free", lang: "en", stateDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	cfg.Theme = golden.PlainTheme()
	n := &newcomer{Model: app.New(cfg), cues: cues, unseen: shows, passed: func() bool { return cfg.Store.Passed(lesson, string(kit.Watch), step) }}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	p := tea.NewProgram(n, tea.WithInput(nil), tea.WithOutput(io.Discard), tea.WithoutRenderer(), tea.WithoutSignalHandler(), tea.WithContext(ctx))
	go p.Send(tea.WindowSizeMsg{Width: 80, Height: 24})
	if _, err := p.Run(); err != nil {
		t.Errorf("%v with the keys %v left and %q not shown, at\n%s", err, n.cues, n.unseen, n.View())
	}
	n.CancelBackgroundWork()
	if err := reg.CloseAll(); err != nil {
		t.Error(err)
	}
	return n.keys
}

func TestSummaryNeverOverwrites(t *testing.T) {
	dir := t.TempDir()
	missing := filepath.Join(dir, "missing")
	for _, c := range [][2]string{{"one", "redislab-summary-1.md"}, {"two", "redislab-summary-2.md"}, {"one", "redislab-summary-1.md"}} {
		file, err := saveSummary(c[0], missing, dir)
		if text, _ := os.ReadFile(file); err != nil || file != filepath.Join(dir, c[1]) || string(text) != c[0] {
			t.Errorf("saved %q as %s with %q, %v; want %s", c[0], file, text, err, c[1])
		}
	}
	if file, err := saveSummary("three", missing); err == nil {
		t.Errorf("saved as %s in a folder that doesn't exist", file)
	}
}
