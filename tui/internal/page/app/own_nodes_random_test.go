package app

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/saved/kept"
)

// randomLearner acts at random in two terminals, and notes which keys each checkpoint must have.
type randomLearner struct {
	t         *testing.T
	rand      *rand.Rand
	dir       string
	limit     int64
	terminals [2]*builder // nil while the program doesn't run
	keys      map[kept.ID]string
	files     map[kept.ID][]byte
	leftKeys  *string // nil if a lab has started or saved since the learner last left one
}

// Whatever a learner does, the menu of checkpoints leads back to the keys of each.
func TestRandomHistoriesLoseNoKeys(t *testing.T) {
	count := uint64(testset.SampleSize(testset.Count(2, 4), 1000))
	for seed := range count {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			inproc.Bubble(t, func(t *testing.T) {
				l := randomLearner{t: t, rand: rand.New(rand.NewPCG(seed, 0)), dir: t.TempDir(), limit: kept.DefaultLimit}
				l.keys, l.files = map[kept.ID]string{}, map[kept.ID][]byte{}
				if seed%2 == 1 {
					l.limit = 16 << 10
				}
				for n := range 20 {
					l.act(fmt.Sprint(n))
				}
				l.visitAll()
			})
		})
	}
}

func (l *randomLearner) act(newKey string) {
	terminal := l.rand.IntN(4) / 3 // mostly the first
	b := l.terminals[terminal]
	if b == nil || b.lesson() == nil {
		l.open(terminal)
		return
	}
	if l.rand.IntN(3) > 0 {
		b.write(newKey)
	}
	before := b.keys()
	actions := []string{"pass", "pass", "pass", "go back", "go back", "leave", "close the terminal", "crash"}
	action := actions[l.rand.IntN(len(actions))]
	l.t.Logf("terminal %d, step %d, keys %q: %s", terminal, b.Status().Step, before, action)
	switch action {
	case "pass":
		if b.shows(finishedHint) {
			return
		}
		b.passStep()
		l.leftKeys = nil
	case "go back":
		b.press("/r")
		for b.shows("esc cancel") {
			pressDown(b, l.rand.IntN(5))
			b.press("enter")
		}
		l.leftKeys = nil
	case "leave":
		b.leave()
		l.leftKeys = &before
	case "close the terminal":
		must(l.t, b.session.Close())
		l.terminals[terminal], l.leftKeys = nil, &before
	case "crash":
		b.crash()
		l.terminals[terminal] = nil
		return
	}
	if !l.noteCheckpoints(b, before) {
		l.t.Fatalf("no checkpoint was saved, at\n%s", b.View())
	}
}

func pressDown(b *builder, times int) {
	for range times {
		sendMsg(b.Model, tea.KeyMsg{Type: tea.KeyDown})
	}
}

// open continues the walkthrough, or jumps to a section.
func (l *randomLearner) open(terminal int) {
	b := newBuilder(l.t, l.dir, "inproc")
	b.history.Limit, l.terminals[terminal] = l.limit, b
	current, section := b.history.Current(), 1+l.rand.IntN(4)
	if b.cfg.LastWalk.Document != "" && l.rand.IntN(2) == 0 {
		b.press("c")
		section = 0
	} else {
		b.takeSection(section)
	}
	l.t.Logf("terminal %d: open section %d, after %s", terminal, section, current.ID)
	must(l.t, b.Status().StartErr)
	if section == 0 {
		b.wantKeys(l.keys[current.ID])
	}
	if b.shows("as you left them") && (l.leftKeys == nil || *l.leftKeys != b.keys()) {
		l.t.Fatalf("the keys %q are not as they were left, at\n%s", b.keys(), b.View())
	}
	l.leftKeys = nil
	l.noteCheckpoints(b, "")
}

// noteCheckpoints checks that no checkpoint has changed, and that only the limit has dropped any. It reports whether
// there is a new one of the nodes that had the given keys.
func (l *randomLearner) noteCheckpoints(b *builder, keys string) (isSaved bool) {
	all, size := b.history.List(), 0
	for _, c := range all {
		data, err := os.ReadFile(filepath.Join(b.folder(), string(c.ID)))
		must(l.t, err)
		old, isOld := l.files[c.ID]
		switch {
		case isOld && !bytes.Equal(data, old):
			l.t.Fatalf("%s has changed", c.ID)
		case isOld:
		case c.Kind == kept.Prepared:
			l.keys[c.ID] = b.keys()
		default:
			l.keys[c.ID], isSaved = keys, true
		}
		l.files[c.ID] = data
		size += len(data)
	}
	const maxSpared = 4
	if int64(size) > l.limit && len(all) > maxSpared {
		l.t.Fatalf("%d checkpoints take %d bytes, want at most %d", len(all), size, l.limit)
	}
	if l.limit == kept.DefaultLimit && len(all) != len(l.files) {
		l.t.Fatalf("%d checkpoints are left, want %d", len(all), len(l.files))
	}
	return isSaved
}

// visitAll opens each checkpoint from the menu.
func (l *randomLearner) visitAll() {
	b := newBuilder(l.t, l.dir, "inproc")
	all := b.history.List()
	b.takeSection(1)
	for _, c := range all {
		b.press("/r")
		b.pick("any checkpoint")
		pressDown(b, slices.IndexFunc(b.history.List(), func(o kept.Checkpoint) bool { return o.ID == c.ID }))
		b.press("enter")
		must(l.t, b.Status().StartErr)
		b.wantKeys(l.keys[c.ID])
	}
}
