package app

import (
	"slices"
	"testing"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/lab/inproc"
)

// Typed and accepted lines finish a hands-on lesson in any mix. It counts for do mode only if all lines were typed.
func TestTypedAndAcceptedLinesFinishAHandsOnLesson(t *testing.T) {
	for _, c := range []struct {
		name    string
		isTyped func(step, line int) bool
		want    kit.Mode
	}{
		{"all typed", func(_, _ int) bool { return true }, kit.Do},
		{"first step accepted", func(step, _ int) bool { return step > 0 }, kit.Watch},
		{"first step typed", func(step, _ int) bool { return step == 0 }, kit.Watch},
		{"every other line typed", func(_, line int) bool { return line%2 == 0 }, kit.Watch},
	} {
		t.Run(c.name, func(t *testing.T) {
			inproc.Bubble(t, func(t *testing.T) {
				b := newBuilder(t, t.TempDir(), "inproc")
				b.takeSection(1)
				b.sendAllLines(c.isTyped)
				isUnfinished := func(m kit.Mode) bool { return !b.diskStore.Finished(documents.ReplicasID, string(m)) }
				got := slices.DeleteFunc(kit.Modes(), isUnfinished)
				if !slices.Equal(got, []kit.Mode{c.want}) {
					t.Errorf("finished in the modes %v, want only %s", got, c.want)
				}
				if !b.lessonList.Finished(documents.ReplicasID) {
					t.Error("the list shows the lesson as unfinished")
				}
			})
		})
	}
}

// sendAllLines takes the open lesson to its end. Tab stands in for typing, since it puts the line on the prompt.
func (b *builder) sendAllLines(isTyped func(step, line int) bool) {
	b.t.Helper()
	line := 0
	for range 100 {
		if b.shows(finishedHint) {
			return
		}
		if b.shows(offerHint) {
			if isTyped(b.Status().Step, line) {
				sendMsg(b.Model, tea.KeyMsg{Type: tea.KeyTab})
			}
			line++
		}
		b.goOn()
	}
	b.t.Fatalf("the lesson does not end:\n%s", b.View())
}
