package app

import (
	"fmt"
	"strings"
	"testing"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/follow"
)

// probe is a page that the root doesn't know. It lists what reaches it.
type probe struct {
	page.Idle
	traits page.Traits
	got    []string
}

// cover is a page of another type.
type cover struct{ probe }

func (p *probe) View() string          { return strings.Repeat("\n", page.MinHeight-1) }
func (p *probe) Traits() page.Traits   { return p.traits }
func (p *probe) CancelBackgroundWork() { p.got = append(p.got, "cancel") }

func (p *probe) HandleKey(key tea.KeyMsg) tea.Cmd {
	p.got = append(p.got, key.String())
	return nil
}

func (p *probe) Update(msg tea.Msg) tea.Cmd {
	p.got = append(p.got, fmt.Sprintf("%T", msg))
	return nil
}

func (p *probe) want(t *testing.T, want string) {
	t.Helper()
	if got := strings.Join(p.got, " "); got != want {
		t.Errorf("the page got %q, want %q", got, want)
	}
}

func TestWhatReachesEachPage(t *testing.T) {
	_, m := newFakeApp()
	below := &probe{traits: page.Traits{Notice: new(string)}}
	top := &cover{probe{traits: page.Traits{HelpTitle: kit.T("About the cover", ""), Keys: page.RecapKeys()}}}
	m.pages.push(below)
	m.pages.push(top)
	if sendMsg(m, page.ToggleHelp{}); !strings.Contains(m.View(), "About the cover") {
		t.Errorf("want the top page's help, got:\n%s", m.View())
	}
	for _, msg := range []tea.Msg{
		page.ToggleHelp{}, tea.WindowSizeMsg{Width: 90, Height: 30}, page.SwitchLang{}, runesKey("x"),
		tea.MouseMsg{Button: tea.MouseButtonLeft}, page.Notice{Text: "hello"}, page.LeavePage{}, runesKey("y"), page.Quit{},
	} {
		sendMsg(m, msg)
	}
	top.want(t, "tea.WindowSizeMsg page.LangSwitched x widget.Pointer cancel")
	below.want(t, "tea.WindowSizeMsg page.LangSwitched y cancel")
	if got := *below.traits.Notice; got != "hello" {
		t.Errorf("notice = %q, want hello", got)
	}
}

func TestAPageChoosesItsInput(t *testing.T) {
	for input, want := range map[page.Input]string{
		page.KeyInput:  "down cancel", // ctrl+c quits
		page.TextInput: "[text] down ctrl+c",
		page.AllInput:  "[text] widget.Pointer ctrl+c",
	} {
		_, m := newFakeApp()
		p := &probe{traits: page.Traits{Input: input}}
		m.pages.push(p)
		sendMsg(m, tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune("text"), Paste: true})
		sendMsg(m, tea.MouseMsg{Button: tea.MouseButtonWheelDown})
		sendMsg(m, tea.KeyMsg{Type: tea.KeyCtrlC})
		p.want(t, want)
	}
}

// Two keys in one read send their messages before either takes effect.
func TestRepeatedKeysOpenAndCloseOnePage(t *testing.T) {
	s := newAppDriver(t, t.TempDir())
	s.press("b cc qq")
	if s.pages.top() != s.startScreen() {
		t.Errorf("want the start screen, got:\n%s", s.View())
	}
}

func TestTheExampleCardCoversTheStartScreen(t *testing.T) {
	s := newAppDriver(t, t.TempDir())
	for _, leave := range []string{"q", "enter"} {
		s.press("t d 1")
		s.wantText("func Test")
		s.press(leave)
		s.wantText("Open a playground")
	}
}

func TestLeavingTheOnlyPageEndsTheProgram(t *testing.T) {
	source := new(idleSource)
	cfg := (&fakeApp{store: newMemoryStore()}).config()
	cfg.OnlyPage, cfg.StartWatching = page.OpenWatch, func() follow.Source { return source }
	m := New(cfg)
	m.Init()
	if hasEnded := sendMsg(m, runesKey("q")); !hasEnded || source.closed != 1 {
		t.Errorf("ended: %t, source closed %d times; want true and once", hasEnded, source.closed)
	}
}
