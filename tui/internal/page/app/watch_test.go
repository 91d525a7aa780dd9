package app

import (
	"strings"
	"testing"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/tui/internal/page"
	"redislab/tui/internal/page/follow"
	"redislab/tui/internal/ui/widget"
	"redislab/tui/internal/watch"
)

// idleSource has no nodes, and counts how often it is closed.
type idleSource struct {
	follow.Source
	closed int
}

func (*idleSource) Snapshots() <-chan *watch.Snapshot { return nil }

func (s *idleSource) Close() { s.closed++ }

func TestOnlyOwnersMayFollowATutorial(t *testing.T) {
	for _, isGuest := range []bool{false, true} {
		source := new(idleSource)
		cfg := (&fakeApp{store: newMemoryStore()}).config()
		cfg.ShowStartScreen, cfg.IsGuest, cfg.StartWatching = true, isGuest, func() follow.Source { return source }
		m := New(cfg)
		sendMsg(m, runesKey("m"))
		if isOffered := strings.Contains(m.View(), "Follow a tutorial"); isOffered == isGuest {
			t.Errorf("guest: %v; the start screen offers it: %v", isGuest, isOffered)
		}
		if isGuest {
			continue
		}
		for _, step := range []struct {
			msg  tea.Msg
			want string
		}{
			{page.OpenWatch, "read-only"},
			{page.ToggleHelp{}, "dismiss"},
			{widget.Press("x")[0], "read-only"},
			{page.LeavePage{}, "Library"},
		} {
			if m.Update(step.msg); !strings.Contains(m.View(), step.want) {
				t.Fatalf("after %T, want %q in:\n%s", step.msg, step.want, m.View())
			}
		}
		if source.closed != 1 {
			t.Errorf("the source was closed %d times, want once", source.closed)
		}
	}
}
