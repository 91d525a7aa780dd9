package slots

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"redislab/lab/view"
	"redislab/node/resp"
)

// Asker sends commands to a node in one batch. An error reply is a value, not an error.
type Asker func(ctx context.Context, node string, commands ...[]string) ([]resp.Value, error)

// Question says what to ask the nodes for the visible part of the pane.
type Question struct {
	of     view.Slots // the slots of the list, or the single slot
	level  level
	owners map[int]string // masters of the slots in the list
	move   migration
	named  string
	top    int
	rows   int
	view   view.View
	before string // the state that is already known
}

// Answer has the nodes' replies.
type Answer struct {
	of     view.Slots
	level  level
	counts map[int]int64 // number of keys in each slot of the list

	state  string // of the slot: while it stays the same, only values can differ
	totals [2]int64
	keys   []keyLocation // the slot's keys, sorted
	rows   []row         // for the visible keys, and for the questions below them
}

// keyLocation is a key, and which of the two masters has it.
type keyLocation struct {
	name string
	at   [2]bool
}

// row is one command with the replies of the source and the target, and the result for a client of the cluster.
type row struct {
	keyLocation
	command []string
	replies [2]resp.Value
	client  resp.Value
	by      string // the last redirection that the client followed
}

// noReply stands for a missing reply.
func noReply() resp.Value { return resp.Value{Kind: resp.SimpleError} }

// Question returns what to ask now, or false if there is nothing to ask. If nothing has moved, it repeats questions only
// if fresh is set.
func (m *Model) Question(fresh bool) (Question, bool) {
	q := Question{level: m.level, of: m.cursorSpan(), view: m.view}
	switch m.level {
	case someSlots:
		q.owners = map[int]string{}
		for n := q.of.First; n <= q.of.Last; n++ {
			q.owners[n] = m.owner(n)
		}
		return q, fresh || !m.answerIsCurrent()
	case oneSlot:
		q.of = view.Slots{First: m.slot, Last: m.slot}
		q.move, q.named, q.top, q.rows = m.move(), m.named, m.top, m.keyRows()
		if !fresh && m.answerIsCurrent() {
			q.before = m.answer.state
		}
		return q, q.move.from != ""
	}
	return q, false
}

// answerIsCurrent reports whether the current answer is about the visible part.
func (m *Model) answerIsCurrent() bool {
	of := m.cursorSpan()
	if m.level == oneSlot {
		of = view.Slots{First: m.slot, Last: m.slot}
	}
	return m.answer.level == m.level && m.answer.of == of
}

// Take stores an answer. It ignores the answer if the pane shows something else by now or nothing has changed.
func (m *Model) Take(a Answer) {
	old := m.answer
	m.answer = a
	if !m.answerIsCurrent() || a.state != "" && a.rows == nil {
		m.answer = old
	}
}

// Ask sends the question to the nodes.
func (q Question) Ask(ctx context.Context, ask Asker) Answer {
	a := Answer{of: q.of, level: q.level}
	if q.level == someSlots {
		a.counts = q.countKeys(ctx, ask)
		return a
	}
	q.listKeys(ctx, ask, &a)
	if a.state != q.before {
		a.rows = q.probe(ctx, ask, a.keys)
	}
	return a
}

// countKeys asks each master for the number of keys in each of its slots.
func (q Question) countKeys(ctx context.Context, ask Asker) map[int]int64 {
	slots, counts := map[string][]int{}, map[int]int64{}
	for n, owner := range q.owners {
		slots[owner] = append(slots[owner], n)
	}
	for _, owner := range slices.Sorted(maps.Keys(slots)) {
		var commands [][]string
		for _, n := range slots[owner] {
			commands = append(commands, []string{"CLUSTER", "COUNTKEYSINSLOT", strconv.Itoa(n)})
		}
		replies, err := ask(ctx, owner, commands...)
		for i, r := range replies {
			if err == nil && r.Err() == nil {
				counts[slots[owner][i]] = r.Int
			}
		}
	}
	return counts
}

// keyBatchSize is how many more keys of a slot to ask for when the learner scrolls to the last known one.
const keyBatchSize = 50

// listKeys asks both masters for the keys that they have.
func (q Question) listKeys(ctx context.Context, ask Asker, a *Answer) {
	slot, maximum := strconv.Itoa(q.of.First), (q.top+q.rows)/keyBatchSize*keyBatchSize+keyBatchSize
	at := map[string][2]bool{}
	for i, node := range [2]string{q.move.from, q.move.to} {
		if node == "" {
			continue
		}
		replies, err := ask(ctx, node, []string{"CLUSTER", "COUNTKEYSINSLOT", slot}, []string{"CLUSTER", "GETKEYSINSLOT", slot, strconv.Itoa(maximum)})
		if err != nil {
			continue
		}
		a.totals[i] = replies[0].Int
		for _, name := range replies[1].Strings() {
			has := at[name]
			has[i] = true
			at[name] = has
		}
	}
	for _, name := range slices.Sorted(maps.Keys(at)) {
		a.keys = append(a.keys, keyLocation{name, at[name]})
	}
	a.state = fmt.Sprint(q.move, a.totals, a.keys, q.top, q.rows, q.named)
}

// probe asks for the visible keys, for two keys at once, and for a key that does not exist.
func (q Question) probe(ctx context.Context, ask Asker, keys []keyLocation) []row {
	var rows []row
	for _, k := range keys[min(q.top, len(keys)):min(q.top+q.rows, len(keys))] {
		rows = append(rows, row{keyLocation: k, command: []string{"GET", k.name}})
	}
	if len(keys) > 1 {
		one, other := pickKeyPair(keys)
		rows = append(rows, row{command: []string{"MGET", one, other}})
	}
	absent := q.named
	if absent == "" || slices.ContainsFunc(keys, func(k keyLocation) bool { return k.name == absent }) {
		absent = view.KeyIn(q.of.First)
	}
	rows = append(rows, row{keyLocation: keyLocation{name: absent}, command: []string{"GET", absent}})
	commands := make([][]string, len(rows))
	for i := range rows {
		commands[i] = rows[i].command
	}
	for end, node := range [2]string{q.move.from, q.move.to} {
		replies, err := ask(ctx, node, commands...)
		for i := range rows {
			rows[i].replies[end] = noReply()
			if err == nil {
				rows[i].replies[end] = replies[i]
			}
		}
	}
	for i := range rows {
		rows[i].by, rows[i].client = q.followRedirects(ctx, ask, rows[i].command, rows[i].replies[0])
	}
	return rows
}

// pickKeyPair chooses two keys, if possible one from each master.
func pickKeyPair(keys []keyLocation) (one, other string) {
	for _, k := range keys[1:] {
		if k.at != keys[0].at {
			return keys[0].name, k.name
		}
	}
	return keys[0].name, keys[1].name
}

// maxRedirects is how many redirections a client follows before it gives up.
const maxRedirects = 5

// followRedirects does what a cluster client does with the reply of the slot's master. It returns the last redirection and the last
// reply.
func (q Question) followRedirects(ctx context.Context, ask Asker, command []string, reply resp.Value) (by string, last resp.Value) {
	for range maxRedirects {
		to, redirected := view.ParseRedirect(reply.Text)
		if reply.Err() == nil || !redirected {
			break
		}
		by = to.Kind()
		commands := [][]string{command}
		if to.Ask {
			commands = [][]string{{"ASKING"}, command}
		}
		replies, err := ask(ctx, q.view.NodeAt(to.To), commands...)
		if err != nil {
			return by, noReply()
		}
		reply = replies[len(replies)-1]
	}
	return by, reply
}
