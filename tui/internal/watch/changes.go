package watch

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"redislab/lab/evidence"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Change is a difference between two snapshots. It is also a line of JSON.
type Change struct {
	At   time.Time `json:"at"`
	Type string    `json:"type"` // "node", "problem", "question", "solved", "milestone", or "lost" if a milestone no longer holds
	Text string    `json:"text"`

	Node   string    `json:"node,omitempty"`
	State  string    `json:"state,omitempty"` // "up", "silent" or "stopped"
	Role   view.Role `json:"role,omitempty"`
	Master string    `json:"master,omitempty"` // of a replica, or the first one that a sentinel names
	Link   string    `json:"link,omitempty"`   // of a replica: "up", "syncing" or "down"
	Slots  string    `json:"slots,omitempty"`

	ID     int            `json:"id,omitempty"`     // of a problem or a question; its line of the type "solved" repeats it
	Reason Reason         `json:"reason,omitempty"` // why it is solved
	Kind   string         `json:"kind,omitempty"`   // of a problem or a milestone
	Tense  evidence.Tense `json:"tense,omitempty"`
	Cure   string         `json:"cure,omitempty"`
	Next   string         `json:"next,omitempty"`
	Lesson string         `json:"lesson,omitempty"`
}

// Reporter turns snapshots into changes. It needs only its Lang.
type Reporter struct {
	Lang say.Lang
	told []fact
}

// fact is something that holds until a snapshot lacks its key.
type fact struct {
	key     string
	isState bool   // of a milestone: it can end
	nodes   string // that a problem is about
	repeats int    // of a problem
	Change
}

// differsFrom reports whether a fact must be told again.
func (f fact) differsFrom(told fact) bool {
	hasNodeChanged := f.Type == "node" && f.Change != told.Change
	hasBegun := f.Tense == evidence.Now && told.Tense != evidence.Now
	return hasNodeChanged || hasBegun || f.Type != told.Type || f.nodes != told.nodes || f.repeats != told.repeats
}

// Changes returns what is new in a snapshot.
func (r *Reporter) Changes(s *Snapshot) (changes []Change) {
	facts, before := r.factsOf(s), r.told
	find := func(list []fact, key string) int {
		return slices.IndexFunc(list, func(f fact) bool { return f.key == key })
	}
	for _, f := range before {
		switch c := (Change{ID: f.ID, Kind: f.Kind, Text: f.Text}); {
		case find(facts, f.key) >= 0:
		case f.Type == "problem" || f.Type == "question":
			c.Type, c.Reason = "solved", cmp.Or(s.Ended[f.ID], Refuted)
			changes = append(changes, c)
		case f.Type == "milestone" && f.isState:
			c.Type = "lost"
			changes = append(changes, c)
		}
	}
	for _, f := range facts {
		i := find(before, f.key)
		if i < 0 || f.differsFrom(before[i]) {
			changes = append(changes, f.Change)
		}
	}
	for i := range changes {
		changes[i].At = s.At
	}
	r.told = facts
	return changes
}

func (r *Reporter) factsOf(s *Snapshot) (facts []fact) {
	var problems []Problem
	for _, g := range s.Groups {
		for _, n := range g.View.Nodes {
			facts = append(facts, fact{key: n.ID, Change: describeNode(n, r.Lang)})
		}
		for _, m := range g.Milestones {
			if text := say.Sprintf(r.Lang, "%s: %s", "%s：%s", m.Name, m.Seen); m.IsReached {
				c := Change{Type: "milestone", Kind: m.ID, Text: text, Next: m.Next.Text.In(r.Lang), Lesson: m.Next.Lesson}
				facts = append(facts, fact{key: fmt.Sprint(g.ID, m.ID, m.At), isState: m.At.IsZero(), Change: c})
			}
		}
		problems = append(problems, g.Problems...)
	}
	problems = slices.Concat(UrgentFirst(problems), s.Starts, s.Engine)
	if len(s.Groups) == 0 && len(s.Waiting) > 0 {
		problems = append(problems, Problem{Kind: "waiting", IsQuestion: true,
			Text: say.Textf("Nothing listens at %s yet.", "%s 上还没有节点在监听。", s.Waiting[0])})
	}
	for _, p := range problems {
		c := Change{Type: "problem", ID: p.ID, Kind: string(p.Kind), Tense: p.Tense,
			Text: p.Text.In(r.Lang), Cure: p.Cure.In(r.Lang), Lesson: p.Lesson}
		if p.IsQuestion {
			c.Type = "question"
		}
		key := fmt.Sprint("problem ", p.ID)
		wasTold := slices.ContainsFunc(r.told, func(f fact) bool { return f.key == key })
		if !p.IsSymptom || wasTold { // a problem that gets a cause hasn't ended
			nodes := fmt.Sprint(slices.Sorted(slices.Values(p.Nodes)))
			facts = append(facts, fact{key: key, nodes: nodes, repeats: p.repeats, Change: c})
		}
	}
	return facts
}

// Words returns the reason as a phrase.
func (r Reason) Words() say.Text {
	switch r {
	case FileChanged:
		return say.Textf("its file has changed", "它的文件已改动")
	case Unlisted:
		return say.Textf("the node has stopped, and its peers no longer list it", "该节点已停止，其他节点也不再列出它")
	case Dismissed:
		return say.Textf("dismissed", "已忽略")
	case Outdated:
		return say.Textf("it is out of date, but no node has confirmed a fix", "它已过时，但没有节点证实问题已修复")
	}
	return say.Textf("a new check no longer shows it", "重新检查后已不再出现")
}

func describeNode(n view.NodeView, lang say.Lang) Change {
	c := Change{Type: "node", Node: n.ID, State: "up", Role: n.Role}
	var text say.Text
	switch {
	case n.Ended():
		c.State, text = "stopped", say.Textf("has stopped", "已停止")
	case !n.Answers():
		c.State, text = "silent", say.Textf("gives no replies", "没有响应")
	case n.Role == view.Replica:
		c.Master, c.Link = cmp.Or(n.MasterID, n.MasterAddr), n.LinkStatus
		if n.SyncInProgress {
			c.Link = "syncing"
		}
		link := map[string]say.Text{"up": {En: "up", Zh: "正常"}, "syncing": {En: "syncing", Zh: "正在同步"}, "down": {En: "down", Zh: "断开"}}[c.Link]
		text = say.Textf("is a replica of %s, link %s", "是 %s 的从节点，复制连接%s", c.Master, link)
	case n.Sentinel != nil:
		var masters []say.Text
		for _, w := range n.Sentinel.Masters {
			c.Master = cmp.Or(c.Master, w.Gives())
			masters = append(masters, say.Text{En: w.Name + " = " + w.Gives() + downFlag(w)})
		}
		text = say.Textf("is a sentinel: %s", "是哨兵：%s", say.Join(masters, ", ", "，"))
	case n.Cluster.Me() != nil:
		c.Slots = view.FormatSlots(n.Cluster.Me().Slots)
		text = say.Textf("is a master, slots: %s", "是主节点，槽：%s", cmp.Or(c.Slots, "-"))
	default:
		text = say.Textf("is a master", "是主节点")
	}
	c.Text = n.ID + " " + text.In(lang)
	return c
}

func downFlag(w view.WatchView) string {
	switch {
	case w.ODown:
		return " (o_down)"
	case w.SDown:
		return " (s_down)"
	}
	return ""
}
