package inspect

import (
	"os"
	"strings"

	"github.com/charmbracelet/bubbles/cursor"
	"github.com/charmbracelet/bubbles/textarea"
	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab/say"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
)

// The editor would silently cut off a longer file.
const maxEditBytes, maxEditLines = 256 << 10, 5000

// editor edits a configuration file. It is built in, because a class must not start other programs.
type editor struct {
	area    textarea.Model
	opened  string      // the file's text at the start
	lastKey tea.KeyType // a key that would lose something counts the second time
}

func (m *Model) openEditor() {
	data, err := os.ReadFile(m.node.ConfigFile())
	text := string(data)
	if err != nil {
		m.notice = say.In(m.common.Lang, err)
		return
	}
	if len(text) > maxEditBytes || strings.Count(text, "\n") > maxEditLines {
		m.notice = i18n.InspectTooLong.In(m.common.Lang)
		return
	}
	t, area := m.common.Theme, textarea.New()
	area.Prompt, area.MaxHeight, area.CharLimit = "", maxEditLines, maxEditBytes
	area.FocusedStyle = textarea.Style{LineNumber: t.Faint, CursorLineNumber: t.Key}
	area.Cursor.Style = t.Bold
	area.Cursor.SetMode(cursor.CursorStatic)
	area.SetValue(text)
	m.editor = &editor{area: area, opened: text}
	m.editor.area.Focus()
}

func (e *editor) view(width, height int) []string {
	e.area.SetWidth(width)
	e.area.SetHeight(height)
	e.area.View() // the area scrolls to its cursor in Update, but only within what it has drawn
	e.area, _ = e.area.Update(nil)
	return strings.Split(e.area.View(), "\n")
}

func (m *Model) edit(msg tea.KeyMsg) page.Action {
	e, lang := m.editor, m.common.Lang
	repeated := e.lastKey == msg.Type
	e.lastKey = msg.Type
	switch msg.Type {
	case tea.KeyEsc:
		if e.area.Value() != e.opened && !repeated {
			m.notice = i18n.InspectUnsaved.In(lang)
			return page.NoAction
		}
	case tea.KeyCtrlS:
		if now, _ := os.ReadFile(m.node.ConfigFile()); string(now) != e.opened && !repeated {
			m.notice = i18n.InspectConflict.In(lang)
			return page.NoAction
		}
		text := strings.TrimRight(e.area.Value(), "\n") + "\n"
		if err := m.save(m.node, text); err != nil {
			m.notice = say.In(lang, err)
			return page.NoAction
		}
		m.notice = i18n.InspectSaved.In(lang)
	default:
		e.area, _ = e.area.Update(msg) // its only command would read the server's clipboard
		return page.NoAction
	}
	m.editor = nil
	return page.NextPane
}
