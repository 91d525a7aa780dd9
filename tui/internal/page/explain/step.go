package explain

import (
	"slices"
	"strings"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab/evidence"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/tui/internal/draw/topo"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// Stepper is a screen that steps through the timeline of a report, and draws the deployment at each event.
type Stepper struct {
	common *page.Common
	keys   page.KeyMap
	report *evidence.Report
	replay *evidence.Replay
	nodes  *nodeIndex
	starts []int      // the moments at which failovers begin
	stage  topo.Stage // keeps each node in its shard's place

	index         int
	moment        evidence.Moment
	showsTimeline bool // in place of the failover, if there is no room for both
	notice        string
	pager         *widget.Pager // the findings or the help; nil if neither is open
}

// pageStep is how many events PgUp and PgDn move.
const pageStep = 100

// NewStepper returns a screen at the start of the first failover, or else at the first event.
func NewStepper(report *evidence.Report, t *widget.Theme, lang say.Lang) *Stepper {
	s := &Stepper{common: page.NewCommon(t, lang), keys: page.IncidentKeys(), report: report, replay: report.Replay()}
	s.nodes = indexNodes(report)
	s.nodes.titles = nil // the replay's sentences and pictures have names
	s.starts = s.replay.FailoverStarts()
	if len(report.Nodes) <= maxStaged {
		s.stage.AddView(shardsOf(report, s.replay.Moment(max(0, s.replay.Len()-2)).View))
	}
	if len(s.starts) > 0 {
		s.index = s.starts[0]
	}
	s.goTo(s.index)
	return s
}

// maxStaged is the most nodes whose places are worked out in advance, which takes quadratic time.
const maxStaged = 1000

// shardsOf returns a view in which all nodes of a shard follow one of them, as far as the report and the last event show the shards.
func shardsOf(r *evidence.Report, lastEvent view.View) (v view.View) {
	parent := map[string]string{}
	root := func(name string) string {
		for parent[name] != "" {
			name = parent[name]
		}
		return name
	}
	join := func(a, b string) {
		if r.View.Node(a).ID == "" || r.View.Node(b).ID == "" {
			return
		}
		if a, b = root(a), root(b); a != b {
			parent[max(a, b)] = min(a, b)
		}
	}
	for _, n := range r.View.Nodes {
		if join(n.ID, n.MasterID); n.Role == "" {
			join(n.ID, lastEvent.Node(n.ID).MasterID)
		}
	}
	for _, f := range r.Failovers {
		join(f.Old, f.New)
	}
	for _, n := range r.View.Nodes {
		if n.MasterID = root(n.ID); n.MasterID == n.ID {
			n.MasterID = ""
		}
		v.Nodes = append(v.Nodes, view.NodeView{ID: n.ID, Role: n.Role, MasterID: n.MasterID})
	}
	return v
}

// Init implements tea.Model.
func (s *Stepper) Init() tea.Cmd { return nil }

// Update implements tea.Model.
func (s *Stepper) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	switch msg := msg.(type) {
	case tea.WindowSizeMsg:
		s.common.SetSize(msg.Width, msg.Height)
	case tea.KeyMsg:
		if slices.ContainsFunc(widget.SplitRunes(msg), s.press) {
			return s, tea.Quit
		}
	}
	if s.pager != nil {
		s.pager.SetSize(s.common.Width, s.common.Height-2)
	}
	return s, nil
}

func (s *Stepper) press(key tea.KeyMsg) (quits bool) {
	action := s.keys.Match(key)
	if s.notice = ""; s.pager != nil {
		if closed, _ := s.pager.HandleKey(key); closed || action == page.ShowFindings || action == page.ShowHelp {
			s.pager = nil
		}
		return key.Type == tea.KeyCtrlC
	}
	switch action {
	case page.EarlierStep, page.LaterStep, page.PageUp, page.PageDown:
		s.goTo(s.index + map[page.Action]int{page.EarlierStep: -1, page.LaterStep: 1, page.PageUp: -pageStep, page.PageDown: pageStep}[action])
	case page.Home:
		s.goTo(0)
	case page.End:
		s.goTo(s.replay.Len())
	case page.EarlierFailover:
		k, _ := slices.BinarySearch(s.starts, s.index)
		s.goToFailover(k-1, s.say("No failover begins before this event.", "在这个事件之前没有故障转移。"))
	case page.LaterFailover:
		k, _ := slices.BinarySearch(s.starts, s.index+1)
		s.goToFailover(k, s.say("No failover begins after this event.", "在这个事件之后没有新的故障转移。"))
	case page.ToggleEvents:
		s.showsTimeline = !s.showsTimeline
	case page.ToggleLang:
		s.common.SetLang(i18n.OtherLang(s.common.Lang))
	case page.ShowFindings:
		s.pager = &widget.Pager{Title: s.say("Findings", "发现的问题"), Text: s.findingLines()}
	case page.ShowHelp:
		s.pager = &widget.Pager{Title: s.say("Help", "帮助"), Text: s.helpLines()}
	}
	return action == page.QuitProgram
}

func (s *Stepper) goTo(index int) {
	s.index = max(0, min(index, s.replay.Len()-1))
	s.moment = s.replay.Moment(s.index)
}

func (s *Stepper) goToFailover(k int, ifNone string) {
	if k < 0 || k >= len(s.starts) {
		s.notice = ifNone
		return
	}
	s.goTo(s.starts[k])
}

func (s *Stepper) page() Page {
	return Page{Report: s.report, Lang: s.common.Lang, Width: s.common.Width - 4, index: s.nodes}
}

func (s *Stepper) say(en, zh string, args ...any) string { return s.page().say(en, zh, args...) }

func (s *Stepper) findingLines() []string {
	p := s.page()
	p.index = indexNodes(s.report)
	sections := append(p.conclusions(), section{p.say("Unknown", "未知"), p.unknowns(false)})
	var out strings.Builder
	_ = writeText(&out, s.common.Theme, p.Width, sections) // a Builder never fails
	return append(p.summaryLines(s.common.Theme), strings.Split(strings.TrimRight("\n"+out.String(), "\n"), "\n")...)
}

func (s *Stepper) helpLines() (lines []string) {
	for _, row := range [][2]string{
		{"← →", s.say("the previous or next event; also ↑ ↓, h l, k j", "上一个或下一个事件；也可用 ↑ ↓、h l、k j")},
		{"pgup pgdn", s.say("%d events back or forward", "后退或前进 %d 个事件", pageStep)},
		{"p n", s.say("the start of the previous or next failover", "上一次或下一次故障转移的开头")},
		{"g G", s.say("the first event, or the last known state; also home, end", "第一个事件，或最后已知的状态；也可用 home、end")},
		{"f", s.say("all findings, with their evidence and fixes", "所有问题及其证据和修复办法")},
		{"e", s.say("the timeline in place of the failover, or back", "在故障转移和时间线之间切换")},
		{"L", i18n.OtherLanguageName.In(s.common.Lang)},
		{"q", i18n.QuitKeyLabel.In(s.common.Lang)},
		{},
		{"▸", s.say("the node that wrote the line", "写下这一行的节点")},
		{"?", s.say("a role, link or owner of slots that no line has shown yet", "还没有哪一行显示过的角色、复制连接或槽的归属")},
		{"s_down", s.say("a sentinel considers the node down", "有哨兵认为该节点已下线")},
		{"o_down", s.say("a quorum of sentinels considers the master down", "认为主节点已下线的哨兵达到了 quorum")},
		{"fail", s.say("a majority of a cluster's masters can't reach the node", "集群的多数主节点联系不到该节点")},
		{},
	} {
		lines = append(lines, s.common.Theme.Key.Render(widget.FitWidth(row[0], 11))+row[1])
	}
	return append(lines, s.say("The picture shows what the logs have said so far. A node that is killed logs nothing, so it looks unchanged until another node reports it. "+
		"Logs don't list slots: their ranges come from nodes.conf or CLUSTER NODES, so an earlier reshard isn't shown.",
		"图中只有日志到此为止说过的内容。被杀死的节点不会写日志，所以在其他节点报告之前，它看起来没有变化。"+
			"日志不记录槽：槽的范围来自 nodes.conf 或 CLUSTER NODES，因此看不到更早的槽迁移。"))
}
