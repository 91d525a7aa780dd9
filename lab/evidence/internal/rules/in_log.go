package rules

import (
	"cmp"
	"slices"
	"time"

	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/node/redis/event"
)

// inLog is the test for a line that is a finding by itself. The rule's words take the nodes that logged it.
type inLog struct {
	lines    []string // each is a prefix of the message after the level mark, or "PREFIX…LATER PART"
	endLines []string // prefixes of the lines that show that it has ended
	isFatal  bool     // a server that is starting exits with this error

	selects func(*state.Entry) bool                    // in place of the entry's kind; may be nil
	refine  func(*state.State, *match, []*state.Entry) // adds what only some of these entries show; may be nil
}

// matches returns one match for each tense. A node's last entry decides which one it is in.
func (t inLog) matches(st *state.State, r *rule) (all []match) {
	var nodes []*state.Node
	byNode := map[*state.Node][]*state.Entry{}
	for _, e := range st.Timeline {
		if t.selects == nil && e.Kind == r.kind || t.selects != nil && t.selects(e) {
			if n := e.Source.Node; byNode[n] == nil {
				nodes = append(nodes, n)
			}
			byNode[e.Source.Node] = append(byNode[e.Source.Node], e)
		}
	}
	byTense := map[Tense][]*state.Entry{}
	for _, n := range nodes {
		last := slices.MaxFunc(byNode[n], func(x, y *state.Entry) int { return x.Last.Compare(y.Last) })
		tense := r.tenseOf(st, match{
			entry: last, interval: intervalBefore(last, byNode[n]), hasRecovered: t.hasRecovered(last),
		})
		byTense[tense] = append(byTense[tense], byNode[n]...)
	}
	for _, tense := range []Tense{Now, Latent, Past, Note} {
		if entries := byTense[tense]; len(entries) > 0 {
			all = append(all, t.matchOf(st, entries, tense))
		}
	}
	return all
}

// intervalBefore returns how long before an entry its node logged the same, or 0 if it didn't in that burst.
func intervalBefore(last *state.Entry, entries []*state.Entry) (interval time.Duration) {
	if last.Count > 1 {
		return last.Last.Sub(last.At) / time.Duration(last.Count-1)
	}
	for _, e := range entries {
		if d := last.At.Sub(e.Last); d > 0 && d < state.BurstTime {
			interval = d
		}
	}
	return interval
}

// hasRecovered reports whether the writer of an entry has logged one of the endLines since, or has started again.
func (t inLog) hasRecovered(e *state.Entry) bool {
	n := e.Source.Node
	if r := n.Now().Run; r != nil && r.Start != nil && r.Start.At.After(e.Last) && (r.Ready != nil || n.IsSentinel) &&
		r.End == nil {
		return true
	}
	return slices.ContainsFunc(n.Sources, func(s *state.Source) bool {
		return slices.ContainsFunc(t.endLines, func(line string) bool { return s.LastTimes[line].After(e.Last) })
	})
}

func (t inLog) matchOf(st *state.State, entries []*state.Entry, tense Tense) match {
	m := match{tense: tense, detail: systemError(entries), entry: entries[0]}
	count, isQuoted := map[*state.Node]int{}, map[state.Wording]bool{}
	for _, e := range entries {
		n := e.Source.Node
		isStranger := n.Role == "" && len(st.Unanswered) == 0 // it may as well be a replica or a sentinel
		if e.IsFatal && n.Now().Ended != "" && m.effect == 0 && count[n] < 3 && !isStranger && st.MayBeMaster(n) {
			m.effect |= StopsWrites
		}
		if count[n] == 0 {
			m.nodes = append(m.nodes, n)
		}
		if count[n] == 0 || count[n] < 3 && !isQuoted[e.Quote.Wording()] {
			m.quotes, isQuoted[e.Quote.Wording()] = append(m.quotes, e.Quote), true
			count[n]++
		}
		if e.Last.After(m.entry.Last) {
			m.entry = e
		}
	}
	m.args = []any{sentence.List(m.nodes)}
	if t.refine != nil {
		t.refine(st, &m, entries)
	}
	return m
}

// noteExit is for trouble that a process usually survives, but not while it starts.
func noteExit(_ *state.State, m *match, _ []*state.Entry) {
	if m.entry.IsFatal && m.tense.IsCurrent() && m.entry.Source.Node.Now().Ended != "" {
		m.tense, m.detail = Now, sentence.Join(say.Textf("It has exited.", "它已经退出。"), m.detail)
	}
}

// systemError returns a sentence with the latest error of the operating system among entries, if they have one.
func systemError(entries []*state.Entry) say.Text {
	for _, e := range slices.Backward(entries) {
		if e.SystemError != "" {
			return say.Textf("The reason in the log: %s.", "日志里的原因：%s。", e.SystemError)
		}
	}
	return say.Text{}
}

// repeated is the test for an event that is normal once, and a finding if a node logs it again and again in the same
// words. The rule's words take the node and the count. Each tense has at most one match.
type repeated struct {
	event kinds.Kind
	count int
	pause time.Duration // the longest between two of them
}

func (t repeated) matches(st *state.State, r *rule) (all []match) {
	if st.IsPractice && t.event == event.ReplicaGone { // a learner's next experiment doesn't repeat the last one
		t.pause = min(t.pause, 2*lastingPracticeLink)
	}
	for _, s := range st.Sources {
		if run := t.lastRun(s); run != nil {
			m := runMatch(s.Node, run)
			if m.tense = r.tenseOf(st, m); !slices.ContainsFunc(all, func(o match) bool { return o.tense == m.tense }) {
				all = append(all, m)
			}
		}
	}
	return all
}

// lastRun returns the latest run that is long enough, or nil.
func (t repeated) lastRun(s *state.Source) (last []*state.Entry) {
	runs := map[state.Wording][]*state.Entry{}
	hasRestarted := map[string]bool{} // by address, since it was last reported down
	for _, e := range s.Entries {
		addr, text := cmp.Or(e.Fields["addr"], e.Fields["master_addr"]), e.Quote.Wording()
		if e.Name() == event.Reboot || e.Name() == event.SDown {
			hasRestarted[addr] = e.Name() == event.Reboot
		}
		if e.Kind == event.Role && t.event == event.Continue { // somebody has given it another master
			clear(runs)
		}
		if e.Name() != t.event || e.Name() == event.SDownEnd && hasRestarted[addr] && len(runs[text]) < t.count-1 {
			continue // a restart is no stall
		}
		if run := runs[text]; len(run) > 0 && e.At.Sub(run[len(run)-1].At).Abs() > t.pause {
			runs[text] = nil
		}
		if runs[text] = append(runs[text], e); len(runs[text]) >= t.count {
			last = runs[text]
		}
	}
	return last
}

// runMatch returns the match for two or more entries in a row. Its args are the node and their number.
func runMatch(n *state.Node, run []*state.Entry) match {
	last := run[len(run)-1]
	m := saying(n, len(run)).about(n).at(last)
	m.interval, m.hasRecovered = last.At.Sub(run[len(run)-2].At), true
	for _, e := range run {
		m.quotes = append(m.quotes, e.Quote)
	}
	return m
}
