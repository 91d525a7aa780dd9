// Package follow is the page of redislab watch. It draws the nodes that the user has started, and says what is wrong with them and
// what they have achieved.
//
//	m := follow.New(common, watch.Start(ctx, options))
//	cmd := m.Init()
package follow

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/bubbles/cursor"
	"github.com/charmbracelet/bubbles/textinput"
	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab/evidence"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/tui/internal/draw/topo"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/inspect"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
	"redislab/tui/internal/watch"
)

// Source is what the page needs of a watch.Watcher.
type Source interface {
	Snapshots() <-chan *watch.Snapshot
	Add(words []string) error
	SetPassword(password string)
	Dismiss()
	Close()
}

// choiceTime is how long the group that the learner has chosen stays selected while others change.
const choiceTime = 15 * time.Second

// Model is the page.
type Model struct {
	page.Idle
	common *page.Common
	keys   page.KeyMap
	source Source
	shot   *watch.Snapshot
	stages map[int]*topo.Stage // by the ID of a group

	selected int       // the ID of a group
	chosenAt time.Time // when the learner selected it
	notice   string    // until the next key

	inspector *inspect.Watched // nil unless a node is open
	details   page.Action      // the key whose text the pager shows, or NoAction
	pager     widget.Pager
	question  page.Action // the key whose answer the learner is typing, or NoAction
	input     textinput.Model
}

type snapshotMsg struct {
	source Source
	shot   *watch.Snapshot
}

// New returns the page. It closes the source when it is closed itself.
func New(c *page.Common, source Source) *Model {
	return &Model{common: c, keys: page.WatchKeys(), source: source, shot: new(watch.Snapshot)}
}

// Init waits for the first snapshot.
func (m *Model) Init() tea.Cmd {
	source := m.source
	return m.common.WrapWaitingCmd(func() tea.Msg { return snapshotMsg{source, <-source.Snapshots()} })
}

// CancelBackgroundWork stops watching.
func (m *Model) CancelBackgroundWork() { m.source.Close() }

// Traits implements page.Page.
func (m *Model) Traits() page.Traits {
	traits := page.Traits{Keys: m.keys, HelpTitle: i18n.HelpWatchHeading, HasLegend: true}
	if m.Typing() {
		traits.Input = page.TextInput
	}
	return traits
}

// Typing reports whether letters are text.
func (m *Model) Typing() bool { return m.question != page.NoAction }

// Update takes snapshots and clicks.
func (m *Model) Update(msg tea.Msg) tea.Cmd {
	switch msg := msg.(type) {
	case snapshotMsg:
		if msg.source == m.source && msg.shot != nil {
			m.Show(msg.shot)
			return m.Init()
		}
	case widget.Pointer:
		m.point(msg)
	}
	return nil
}

// Show takes the next snapshot.
func (m *Model) Show(s *watch.Snapshot) {
	before, stages := m.shot, map[int]*topo.Stage{}
	for _, g := range s.Groups {
		// A pool has no shards to remember: two nodes that meet again there are no rivals.
		if stages[g.ID] = m.stages[g.ID]; stages[g.ID] == nil || g.Kind == watch.Singles {
			stages[g.ID] = &topo.Stage{MayMissCuts: true}
		}
		stages[g.ID].AddView(g.View)
	}
	m.shot, m.stages = s, stages
	if before.At.IsZero() && s.ScanErr != nil {
		m.ask(page.AddNodes)
	}
	if m.indexOf(m.selected) < 0 || m.inspector == nil && m.details == page.NoAction && s.At.Sub(m.chosenAt) > choiceTime {
		m.followNews(before)
	}
	m.refreshDetails()
}

// followNews selects the group that has a new problem, or else the one that has changed last.
func (m *Model) followNews(before *watch.Snapshot) {
	var best *watch.Group
	for i, g := range m.shot.Groups {
		was := slices.IndexFunc(before.Groups, func(o watch.Group) bool { return o.ID == g.ID })
		if isWrong(g) && (was < 0 || !isWrong(before.Groups[was])) {
			m.selected = g.ID
			return
		}
		isNews := g.ChangedAt.After(before.At) || m.indexOf(m.selected) < 0
		if isNews && (best == nil || len(g.Nodes) > len(best.Nodes)) {
			best = &m.shot.Groups[i]
		}
	}
	if current, ok := m.group(); best != nil && (!ok || m.shot.At.Sub(current.ChangedAt) > time.Second) {
		m.selected = best.ID
	}
}

// isWrong reports whether something in a group is wrong now.
func isWrong(g watch.Group) bool {
	return len(g.Problems) > 0 && isWrongNow(g.Problems[0])
}

func isWrongNow(p watch.Problem) bool {
	return p.Tense == evidence.Now || p.Kind == kinds.RefusedCommand
}

func (m *Model) indexOf(id int) int {
	return slices.IndexFunc(m.shot.Groups, func(g watch.Group) bool { return g.ID == id })
}

// group returns the selected group, or false if there is none.
func (m *Model) group() (watch.Group, bool) {
	if i := m.indexOf(m.selected); i >= 0 {
		return m.shot.Groups[i], true
	}
	return watch.Group{}, false
}

// HandleKey implements page.Page.
func (m *Model) HandleKey(msg tea.KeyMsg) tea.Cmd {
	m.notice = ""
	defer m.refreshDetails()
	action := m.keys.Match(msg)
	switch {
	case msg.Type == tea.KeyCtrlC:
		return page.QuitProgram.Cmd()
	case m.Typing():
		m.answer(msg)
	case action == page.ToggleLang || action == page.ShowHelp:
		return action.Cmd()
	case m.inspector != nil:
		m.handleInspectorKey(msg)
	case m.details != page.NoAction:
		if closed, taken := m.pager.HandleKey(msg); closed || action == m.details {
			m.details = page.NoAction
		} else if !taken {
			return m.do(action)
		}
	default:
		return m.do(action)
	}
	return nil
}

func (m *Model) do(action page.Action) tea.Cmd {
	g, hasGroup := m.group()
	switch count := len(m.shot.Groups); {
	case action == page.GoBack:
		return action.Cmd()
	case action == page.AddNodes || action == page.EnterPassword:
		m.ask(action)
	case action == page.DismissStopped:
		m.source.Dismiss()
	case action == page.ShowFindings, hasGroup && (action == page.ShowAssertions || action == page.ToggleFailoverLanes):
		m.details, m.pager = action, widget.Pager{}
	case !hasGroup:
	case action == page.NextPane:
		m.selected, m.chosenAt = m.shot.Groups[(m.indexOf(g.ID)+1)%count].ID, m.shot.At
	case action == page.PrevPane:
		m.selected, m.chosenAt = m.shot.Groups[(m.indexOf(g.ID)+count-1)%count].ID, m.shot.At
	case action == page.OpenNode:
		m.inspector = inspect.NewWatched(m.common, g.Nodes[0])
	case action == page.SaveScenario:
		m.save(g)
	}
	return nil
}

func (m *Model) save(g watch.Group) {
	dir := m.shot.At.Format("redis-20060102-150405")
	m.notice = fmt.Sprintf(i18n.WatchSavedFmt.In(m.common.Lang), dir)
	if err := m.shot.Save(g, dir); err != nil {
		m.notice = say.In(m.common.Lang, err)
	}
}

// point opens the node or selects the group that the learner has clicked.
func (m *Model) point(p widget.Pointer) {
	for _, target := range p.Targets {
		switch target := target.(type) {
		case groupTarget:
			m.selected, m.chosenAt = int(target), m.shot.At
			return
		case topo.NodeTarget:
			if g, i := m.findNode(string(target)); i >= 0 {
				m.selected, m.inspector = g.ID, inspect.NewWatched(m.common, g.Nodes[i])
				m.refreshDetails()
				return
			}
		}
	}
}

// findNode returns a node's group and its index there, or -1.
func (m *Model) findNode(addr string) (watch.Group, int) {
	for _, g := range m.shot.Groups {
		if i := slices.IndexFunc(g.Nodes, func(n watch.Node) bool { return n.Addr == addr }); i >= 0 {
			return g, i
		}
	}
	return watch.Group{}, -1
}

func (m *Model) handleInspectorKey(msg tea.KeyMsg) {
	g, i := m.findNode(m.inspector.Addr) // refreshDetails has closed the inspector of a node that is gone
	switch msg.String() {
	case "left":
		m.inspector.Open(g.Nodes[(i+len(g.Nodes)-1)%len(g.Nodes)].Addr)
	case "right":
		m.inspector.Open(g.Nodes[(i+1)%len(g.Nodes)].Addr)
	default:
		if m.inspector.HandleKey(msg) {
			m.inspector = nil
		}
	}
}

// refreshDetails brings the inspector or the pager up to date.
func (m *Model) refreshDetails() {
	if m.inspector != nil {
		if g, i := m.findNode(m.inspector.Addr); i >= 0 {
			m.inspector.Show(m.shot, g.View, g.Nodes[i])
		} else {
			m.inspector = nil
		}
	}
	if m.details != page.NoAction {
		m.pager.SetSize(m.common.Width, m.common.Height-2)
		m.pager.SetText(m.detailLines(), m.details == page.ToggleFailoverLanes)
	}
}

func (m *Model) ask(question page.Action) {
	m.question, m.input, m.details = question, textinput.New(), page.NoAction
	m.input.Prompt = ""
	m.input.Cursor.SetMode(cursor.CursorStatic)
	if m.input.Focus(); question == page.EnterPassword {
		m.input.EchoMode = textinput.EchoPassword
	}
}

func (m *Model) answer(msg tea.KeyMsg) {
	switch text := m.input.Value(); {
	case msg.Type == tea.KeyEsc, msg.Type == tea.KeyEnter && text == "":
	case msg.Type != tea.KeyEnter:
		m.input, _ = m.input.Update(msg)
		if m.question == page.AddNodes && strings.Contains(m.input.Value(), "://:") { // a password follows
			m.input.EchoMode = textinput.EchoPassword
		}
		return
	case m.question == page.EnterPassword:
		m.source.SetPassword(text)
	default:
		if err := m.source.Add(strings.Fields(strings.NewReplacer(",", " ", "，", " ").Replace(text))); err != nil {
			m.notice = say.In(m.common.Lang, err)
			return
		}
	}
	m.question = page.NoAction
}
