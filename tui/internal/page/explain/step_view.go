package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/charmbracelet/bubbles/key"
	"github.com/charmbracelet/x/ansi"

	"redislab/lab/evidence"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/tui/internal/draw/lanes"
	"redislab/tui/internal/draw/topo"
	"redislab/tui/internal/page"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// The heights of the panes, with their frames.
const (
	eventHeight       = 6
	minLowerHeight    = 7  // of the pane that has the failover or the timeline
	maxFailoverHeight = 10 // if the timeline fits below it
	minTimelineHeight = 5
)

// View implements tea.Model.
func (s *Stepper) View() string {
	c := s.common
	var lines []string
	switch {
	case c.TooSmall():
		return c.Theme.Finish(c.TooSmallView())
	case s.pager != nil:
		footer := c.Footer(widget.KeyHint("↑↓", i18n.ScrollKeys.In(c.Lang)), widget.KeyHint("q", i18n.BackKeyLabel.In(c.Lang)))
		lines = slices.Concat([]string{s.header(0)}, s.pager.View(c.Theme), []string{footer})
	default:
		picture, drawn := s.picture(c.Height - 2 - eventHeight - minLowerHeight)
		lower := s.lowerPanes(c.Height - 2 - eventHeight - len(picture))
		lines = slices.Concat([]string{s.header(drawn)}, picture, s.eventPane(), lower, []string{s.footer()})
	}
	return c.Theme.Finish(c.Screen(lines))
}

// header names the event, and how many nodes are drawn if those aren't all.
func (s *Stepper) header(drawn int) string {
	position, nodes := s.say("end of the evidence", "材料结束"), ""
	if s.moment.Entry != nil {
		position = s.say("event %d of %d", "第 %d/%d 个事件", s.index+1, len(s.report.Timeline))
	}
	if all := len(s.report.Nodes); drawn > 0 && drawn < all {
		nodes = s.say("%d of %d nodes", "%d/%d 个节点", drawn, all)
	}
	return s.common.Header([]string{"explain", position}, nodes, s.say("findings: %d", "%d 个问题", len(s.report.Findings)))
}

func (s *Stepper) footer() string {
	c := s.common
	if s.notice != "" {
		return " " + c.Theme.Warn.Render(s.notice)
	}
	actions := []page.Action{page.LaterStep, page.LaterFailover, page.ShowFindings, page.QuitProgram, page.ToggleEvents, page.Home, page.PageDown, page.ToggleLang, page.ShowHelp}
	var hints []key.Binding
	for _, a := range actions {
		if len(s.starts) > 0 || a != page.LaterFailover && a != page.ToggleEvents {
			hints = append(hints, s.keys.FooterHint(c.Lang, a, ""))
		}
	}
	return c.Footer(hints...)
}

// picture draws the deployment in at most room lines, and returns the number of nodes in it. Its height doesn't change from event to event.
func (s *Stepper) picture(room int) (lines []string, drawn int) {
	c, m := s.common, s.moment
	if len(m.View.Nodes) == 0 {
		return nil, 0
	}
	known := &topo.Evidence{Marks: map[string]string{}, Former: m.Former, Slots: m.Slots}
	for name, mark := range m.Marks {
		known.Marks[name] = mark.In(c.Lang)
	}
	if m.Entry != nil {
		known.Actors = []string{m.Entry.Node, m.Subject}
	}
	scene := topo.Scene{View: m.View, Evidence: known, IsCluster: slices.ContainsFunc(m.View.Nodes, func(n view.NodeView) bool { return n.ClusterMode })}
	ranked, width := s.rankNodes(), c.Width-2
	var heights []int
	for drawn = min(len(ranked), maxDrawnInSteps); ; drawn-- {
		scene.View.Nodes = slices.DeleteFunc(slices.Clone(m.View.Nodes), func(n view.NodeView) bool { return !slices.Contains(ranked[:drawn], n.ID) })
		if heights = s.stage.LayoutHeights(scene, c.Theme, c.Lang, width); drawn == 1 || slices.Min(heights) <= room {
			break
		}
		drawn -= drawn / 8
	}
	if i := slices.IndexFunc(heights, func(h int) bool { return h <= room }); i >= 0 && drawn == len(ranked) {
		room = heights[i]
	}
	return widget.Indent(" ", widget.FitBlock(s.stage.Draw(scene, c.Theme, c.Lang, width, room), width, room)), drawn
}

// maxDrawnInSteps is the most nodes in the picture of an event.
const maxDrawnInSteps = 120

// rankNodes returns the names of the nodes, those that matter most to the event first.
func (s *Stepper) rankNodes() (names []string) {
	m := s.moment
	ranks := map[string]int{} // 0 for the others
	for _, n := range m.View.Nodes {
		if names = append(names, n.ID); m.Marks[n.ID] != (evidence.Text{}) || n.Role == view.Master {
			ranks[n.ID] = -1
		}
	}
	if m.Failover >= 0 {
		f := s.report.Failovers[m.Failover]
		ranks[f.Old], ranks[f.New] = -2, -2
	}
	if m.Entry != nil {
		ranks[m.Entry.Node], ranks[m.Subject] = -3, -3
	}
	slices.SortStableFunc(names, func(x, y string) int { return ranks[x] - ranks[y] })
	return names
}

// eventPane has the event's sentence and its line.
func (s *Stepper) eventPane() []string {
	c, e := s.common, s.moment.Entry
	box := widget.Box{Title: s.say("Last known state", "最后已知的状态"), Width: c.Width, Height: eventHeight, Focused: true}
	width, height := box.InnerSize()
	var lines []string
	for _, line := range clip(widget.WrapLines(s.moment.Sentence.In(c.Lang), width), width, 2) {
		lines = append(lines, c.Theme.Bold.Render(line))
	}
	if e == nil {
		return box.Render(c.Theme, lines)
	}
	box.Title = formatTime(e.At)
	if e.Untimed {
		box.Title = s.say("Time unknown", "时间未知")
	}
	if e.Count > 1 {
		box.Title += s.say(" · first of %d times", " · 共 %d 次，这是第一次", e.Count)
	}
	box.Note = s.stageNote()
	place := fmt.Sprintf("%s:%d:", e.Quote.File, e.Quote.Line)
	if over := widget.Width(place) - width/2; over > 0 { // the end of a path tells files apart
		place = ansi.TruncateLeft(place, over+1, "…")
	}
	quote := widget.WrapLines(c.Theme.Faint.Render(place)+" "+e.Quote.LineText, width)
	return box.Render(c.Theme, append(lines, clip(quote, width, height-len(lines))...))
}

// stageNote names the stage that the event is, or else the last one before it.
func (s *Stepper) stageNote() string {
	c, stages := s.common, s.moment.Lanes.Stages
	name := func(stage string) string { return cmp.Or(stageNames[stage].In(c.Lang), stage) }
	switch {
	case s.moment.Stage != "":
		return c.Theme.Selected.Render(s.say("stage: %s", "阶段：%s", name(s.moment.Stage)))
	case len(stages) > 0:
		return c.Theme.Faint.Render(s.say("last stage: %s", "上一阶段：%s", name(stages[len(stages)-1].Name)))
	}
	return ""
}

// stageNames has the stages that Redis has no word of its own for. Those with a column in the lanes have its heading.
var stageNames = map[string]say.Text{
	view.StageTry: i18n.LaneAskForVotes, view.StageVote: i18n.LaneVote, view.StageElected: i18n.LaneElected, view.StageSelected: i18n.LaneSelected,
	view.StagePromoted: i18n.LanePromoted, view.StageSwitch: i18n.LaneSwitchMaster,
	view.StageReconf:  {En: "replicas follow", Zh: "从节点改为复制新主节点"},
	view.StageDemoted: {En: "the old master follows", Zh: "原主节点改做从节点"},
	view.StageAbort:   {En: "attempt given up", Zh: "放弃尝试"},
	view.StageBack:    {En: "no longer down", Zh: "不再被认为下线"},
	view.StageManual:  {En: "manual failover", Zh: "手动故障转移"},
	view.StageDelay:   {En: "election delay", Zh: "等待选举"},
	view.StageRefused: {En: "vote refused", Zh: "拒绝投票"},
	view.StageStuck:   {En: "waiting", Zh: "等待"},
}

// clip returns at most n lines, and marks the cut.
func clip(lines []string, width, n int) []string {
	if len(lines) <= n || n < 1 {
		return lines[:max(0, min(n, len(lines)))]
	}
	return append(lines[:n-1:n-1], widget.Truncate(lines[n-1]+" "+strings.TrimSpace(lines[n])+strings.Repeat(" ", width), width))
}

// lowerPanes has the failover or the finding that the event belongs to, and the timeline in the room that is left.
func (s *Stepper) lowerPanes(height int) []string {
	switch {
	case s.showsTimeline || s.moment.Failover < 0 && s.moment.Finding == nil:
		return s.timelinePane(height)
	case height < maxFailoverHeight+minTimelineHeight:
		return s.failoverPane(height)
	}
	return append(s.failoverPane(maxFailoverHeight), s.timelinePane(height-maxFailoverHeight)...)
}

func (s *Stepper) failoverPane(height int) []string {
	c, m := s.common, s.moment
	box := widget.Box{Title: s.say("Finding", "发现的问题"), Width: c.Width, Height: height}
	width, room := box.InnerSize()
	var lines []string
	if m.Finding != nil {
		heading := "[" + string(m.Finding.Kind) + "] " + m.Finding.Text.In(c.Lang)
		for _, line := range clip(widget.WrapLines(heading, width), width, room-1) {
			lines = append(lines, c.Theme.Bad.Render(line))
		}
	}
	var table []string
	if m.Failover >= 0 {
		f := s.report.Failovers[m.Failover]
		box.Title = s.say("Failover %d/%d · %s", "故障转移 %d/%d · %s", m.Failover+1, len(s.report.Failovers), s.page().outcome(f))
		if table = s.lanes(width, room-len(lines)); len(m.Lanes.Stages) == 0 && m.Finding == nil {
			table = widget.WrapLines(c.Theme.Faint.Render(s.say("No node has reported the master down yet.", "还没有节点报告主节点下线。")), width)
		}
	}
	if m.Finding != nil && len(table) == 0 {
		table = clip(widget.WrapLines("→ "+m.Finding.Fix.In(c.Lang), width), width, room-len(lines))
	}
	return box.Render(c.Theme, append(lines, table...))
}

// maxStages is how many stages at each end of a failover are drawn. One that is retried for days has thousands.
const maxStages = 200

// lanes draws the stages so far in at most room lines, or nothing if too few rows fit.
func (s *Stepper) lanes(width, room int) []string {
	c, f := s.common, s.moment.Lanes
	if n := len(f.Stages); n > 2*maxStages {
		f.Stages = slices.Concat(f.Stages[:maxStages], f.Stages[n-maxStages:])
	}
	whole := s.report.Failovers[s.moment.Failover]
	if len(f.Stages) == 0 || room < 3 || !s.page().isTimed(whole) {
		return nil
	}
	f, v := s.page().lanesOf(whole, f)
	return lanes.DrawSoFar(f, v, c.Theme, c.Lang, width, room)
}

// timelinePane lists the events around the present one.
func (s *Stepper) timelinePane(height int) []string {
	c, entries := s.common, s.report.Timeline
	box := widget.Box{Title: s.say("Timeline", "时间线"), Width: c.Width, Height: height}
	_, room := box.InnerSize()
	if len(entries) == 0 {
		return box.Render(c.Theme, []string{s.say("The input has no events. Add the nodes' logs to see what happened.", "输入里没有事件。加上各节点的日志才能看到经过。")})
	}
	var lines []string
	first := max(0, min(s.index-room/2, s.replay.Len()-room))
	for i := first; i < min(first+room, s.replay.Len()); i++ {
		clock, sentence := strings.Repeat(" ", 12), s.say("Last known state", "最后已知的状态")
		if i < len(entries) {
			_, clock = dateAndClock(entries[i])
			sentence = s.replay.Sentence(i).In(c.Lang)
		}
		switch {
		case i == s.index:
			lines = append(lines, c.Theme.Selected.Render("▸ "+clock+" "+sentence))
		case i > s.index:
			lines = append(lines, c.Theme.Faint.Render("  "+clock+" "+sentence))
		default:
			lines = append(lines, "  "+c.Theme.Faint.Render(clock)+" "+sentence)
		}
	}
	return box.Render(c.Theme, lines)
}
