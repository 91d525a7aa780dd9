package lesson_test

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab/inproc"
)

// typist types on a real playground. It keeps the page's timers, which only run when it pauses.
type typist struct {
	*playgroundDriver
	timers []tea.Cmd
}

func withTypist(t *testing.T, test func(*typist)) {
	inproc.Repeat(t, 1, func(t *testing.T, b *inproc.Backend) {
		t.Chdir(t.TempDir()) // for saved files
		p := &typist{playgroundDriver: newPlaygroundDriverOn(t, b, "sentinel", map[string]int{})}
		p.common.SetSize(80, 24)
		p.m.SetSize()
		p.common.WrapWaitingCmd = func(timer tea.Cmd) tea.Cmd {
			p.timers = append(p.timers, timer)
			return func() tea.Msg { return nil }
		}
		test(p)
	})
}

func (p *typist) typeLetters(text string) {
	for _, letter := range text {
		p.timers = nil // the next letter comes sooner
		msg := keyMsg(string(letter))
		if letter == ' ' {
			msg.Type = tea.KeySpace
		}
		p.run(p.m.Update(msg))
	}
}

// pause lets the timers of the last letter run.
func (p *typist) pause() {
	for _, timer := range slices.Clone(p.timers) {
		p.run(timer)
	}
	synctest.Wait()
}

// wantOnPrompt fails unless the console has the line, and nothing else has happened.
func (p *typist) wantOnPrompt(line string) {
	p.t.Helper()
	p.wantText("[Console]", "> "+line+"▏")
	screen, lines := p.m.View(), p.lab.Scenario().Lines
	if strings.Contains(screen, "Saved") || strings.Contains(screen, "Replication") || len(lines) > 0 || len(p.sentToRoot)%2 > 0 {
		p.t.Errorf("%q has acted as keys: the lab did %v, the root got %v\n%s", line, lines, p.sentToRoot, screen)
	}
}

func TestCommandsLandInTheConsole(t *testing.T) {
	lines := []string{
		"TTL k", "TYPE k", "wait 1 0", "sscan s 0", "flushall", "function list", "fcall f 0", "object encoding k", "del k", "append k v",
		"LLEN k", "ls -l", "vim redis.conf", "./start-all.sh", "127.0.0.1:6379> GET k", "$ redis-cli -p 8001", "cluster info", "unlink k", "xlen s",
	}
	withTypist(t, func(p *typist) {
		for _, line := range lines {
			p.sentToRoot = nil
			p.typeLetters(line)
			p.wantOnPrompt(line)
			p.run(p.m.Interrupt()) // clears the line
			p.press("esc")
		}
	})
}

func TestPasteLandsInTheConsole(t *testing.T) {
	withTypist(t, func(p *typist) {
		p.press("c", "x", "y", "esc", "f")
		p.run(p.m.Update(tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune("T k"), Paste: true}))
		p.wantOnPrompt("T k")
	})
}

func TestHeldKeyActsAfterAPause(t *testing.T) {
	withTypist(t, func(p *typist) {
		p.typeLetters("fc") // cut, or FCALL
		if screen := p.m.View(); strings.Contains(screen, "node-1 ⇄ node-2") {
			t.Errorf("c has picked a line at once:\n%s", screen)
		}
		p.pause()
		p.wantText("node-1 ⇄ node-2")
	})
}

func TestPageKeyWorksInTheConsole(t *testing.T) {
	withTypist(t, func(p *typist) {
		p.press("c", "o").wantText("Press enter to use the key o (open a node)", "[enter] open a node")
		p.press("enter").wantText("[enter] select", "sentinel-3")
	})
}

func TestExitLeavesTheConsole(t *testing.T) {
	withTypist(t, func(p *typist) {
		p.typeLetters("exit")
		p.press("enter").wantText("[Playground]")
	})
}
