package transcript

import (
	"testing"

	"redislab/exercises/kit"
)

func TestCommandsStayAboveWhatPushesThemOut(t *testing.T) {
	l, f := logOf("a"), frame(3)
	l.PinCommands()
	kill := l.Add(Command{"> ", "kill n"})
	l.Reply("OK")
	l.Add(Command{"> ", "INFO"})
	l.Reply("a long line of the reply\nand one more of that kind")
	wantWindow(t, l.Window(f), "> kill n → OK · > INFO → …|a long line of the reply|and one more of that kind", false)

	from := l.Next()
	for _, line := range []string{"x", "y", "z"} {
		l.Add(Message{Text: kit.T(line, line)})
	}
	l.Present(from)
	wantWindow(t, l.Window(f), "> kill n → OK · > INFO → …|x|y", true)
	if l.Window(f).HasLeft(kill) {
		t.Error("HasLeft = true for a pinned command, want false")
	}
	l.Window(f).ReadOn()
	wantWindow(t, l.Window(f), "x|y|z", false)
}

func TestScrollingAndANewPageEndThePins(t *testing.T) {
	l, f := New(), frame(3)
	l.PinCommands()
	l.Add(Command{"> ", "GET k"})
	l.Reply("1")
	for _, line := range []string{"a", "b", "c"} {
		l.Say(Plain, line)
	}
	wantWindow(t, l.Window(f), "> GET k → 1|b|c", false)
	l.Window(f).Scroll(-2)
	wantWindow(t, l.Window(f), "1|a|b", false)
	l.NewPage()
	l.Say(Plain, "d")
	wantWindow(t, l.Window(f), "d", false)
}
