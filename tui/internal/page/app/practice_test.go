package app

import (
	"context"
	"errors"
	"strings"
	"testing"

	"redislab/tui/internal/page"
	"redislab/tui/internal/page/coding"
)

func TestGuestsNeverRunTheirOwnCode(t *testing.T) {
	for _, isGuest := range []bool{false, true} {
		wasOpened := false
		cfg := (&fakeApp{store: newMemoryStore()}).config()
		cfg.ShowStartScreen, cfg.IsGuest = true, isGuest
		cfg.OpenWorkspace = func(context.Context) (coding.Workspace, error) {
			wasOpened = true
			return nil, errors.New("no module")
		}
		m := New(cfg)
		isOffered := strings.Contains(m.View(), "Exercises in Go")
		m.Update(page.OpenPractice)
		m.Update(page.LeavePage{}) // waits for the page's work
		if isOffered == isGuest || wasOpened == isGuest {
			t.Errorf("guest: %t; offered: %t, opened: %t; want both only for the owner", isGuest, isOffered, wasOpened)
		}
		if !strings.Contains(m.View(), "Open a playground") {
			t.Errorf("after leaving, want the start screen, got:\n%s", m.View())
		}
	}
}
