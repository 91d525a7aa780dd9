package app

import (
	"reflect"
	"slices"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/tui/internal/page"
)

// stack has the open pages, at most one of each type. The first is the list of lessons, and the last is shown.
type stack []page.Page

func (s stack) top() page.Page { return s[len(s)-1] }

// push puts a page on top, and removes an earlier one of its type.
func (s *stack) push(p page.Page) {
	s.removeIf(func(old page.Page) bool { return reflect.TypeOf(old) == reflect.TypeOf(p) })
	*s = append(*s, p)
}

// removeIf removes some pages, and cancels their background work.
func (s *stack) removeIf(matches func(page.Page) bool) {
	for i, p := range slices.Backward(*s) {
		if matches(p) {
			p.CancelBackgroundWork()
			*s = slices.Delete(*s, i, i+1)
		}
	}
}

// updateAll passes a message to every page.
func (s stack) updateAll(msg tea.Msg) (cmd tea.Cmd) {
	for _, p := range s {
		cmd = tea.Batch(cmd, p.Update(msg))
	}
	return cmd
}

// showNotice shows a line on the highest page that has a place for it, until that page's next key.
func (s stack) showNotice(text string) {
	for _, p := range slices.Backward(s) {
		if line := p.Traits().Notice; line != nil {
			*line = text
			return
		}
	}
}

// is reports whether a page has the type P.
func is[P page.Page](p page.Page) bool {
	_, ok := p.(P)
	return ok
}

// find returns the open page of a type, or nil.
func find[P page.Page](s stack) (p P) {
	if i := slices.IndexFunc(s, is[P]); i >= 0 {
		return s[i].(P)
	}
	return p
}
