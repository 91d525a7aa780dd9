package slots

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"redislab/lab/view"
	"redislab/node/resp"
	"redislab/tui/internal/ui/widget"
)

// BatchSender sends commands to a node in one batch. An error reply is a value, not an error.
type BatchSender func(ctx context.Context, node string, commands ...[]string) ([]resp.Value, error)

// Query says what to ask the nodes for the visible part of the pane.
type Query struct {
	slotRange    view.Slots // the slots of the list, or the single slot
	level        zoomLevel
	ownerBySlot  map[int]string // masters of the slots in the list
	migration    migration
	searchedKey  string
	scrollOffset int
	visibleRows  int
	view         view.View
	knownState   string // the state that is already known
}

// QueryResult has the nodes' replies.
type QueryResult struct {
	slotRange      view.Slots
	level          zoomLevel
	keyCountBySlot map[int]int64 // number of keys in each slot of the list

	slotState        string // of the slot: while it stays the same, only values can differ
	keyCountByMaster [2]int64
	keys             []keyLocation // the slot's keys, sorted
	rows             []replyRow    // for the visible keys, and for the questions below them
}

// keyLocation is a key, and which of the two masters has it.
type keyLocation struct {
	name       string
	isOnMaster [2]bool
}

// replyRow is one command with the replies of the source and the target, and the result for a client of the cluster.
type replyRow struct {
	keyLocation
	command      []string
	replies      [2]resp.Value
	clientReply  resp.Value
	lastRedirect string // the last redirection that the client followed
}

// noReply stands for a missing reply.
func noReply() resp.Value { return resp.Value{Kind: resp.SimpleError} }

// NextQuery returns what to ask now, or false if there is nothing to ask. If nothing has moved, it repeats questions only
// if fresh is set.
func (m *Model) NextQuery(fresh bool) (Query, bool) {
	q := Query{level: m.level, slotRange: m.cursorSlotRange(), view: m.view}
	switch m.level {
	case cellSlots:
		q.ownerBySlot = map[int]string{}
		for n := q.slotRange.First; n <= q.slotRange.Last; n++ {
			q.ownerBySlot[n] = m.slotOwner(n)
		}
		return q, fresh || !m.resultIsCurrent()
	case oneSlot:
		q.slotRange = view.Slots{First: m.cursorSlot, Last: m.cursorSlot}
		q.migration, q.searchedKey, q.scrollOffset, q.visibleRows = m.currentMigration(), m.searchedKey, m.scrollOffset, m.keyRows()
		if !fresh && m.resultIsCurrent() {
			q.knownState = m.result.slotState
		}
		return q, q.migration.from != ""
	}
	return q, false
}

// resultIsCurrent reports whether the current answer is about the visible part.
func (m *Model) resultIsCurrent() bool {
	of := m.cursorSlotRange()
	if m.level == oneSlot {
		of = view.Slots{First: m.cursorSlot, Last: m.cursorSlot}
	}
	return m.result.level == m.level && m.result.slotRange == of
}

// SetResult stores an answer. It ignores the answer if the pane shows something else by now or nothing has changed.
func (m *Model) SetResult(a QueryResult) {
	old := m.result
	m.result = a
	if !m.resultIsCurrent() || a.slotState != "" && a.rows == nil {
		m.result = old
	}
}

// Run sends the question to the nodes.
func (q Query) Run(ctx context.Context, ask BatchSender) QueryResult {
	a := QueryResult{slotRange: q.slotRange, level: q.level}
	if q.level == cellSlots {
		a.keyCountBySlot = q.countKeys(ctx, ask)
		return a
	}
	q.listKeys(ctx, ask, &a)
	if a.slotState != q.knownState {
		a.rows = q.probeKeys(ctx, ask, a.keys)
	}
	return a
}

// countKeys asks each master for the number of keys in each of its slots.
func (q Query) countKeys(ctx context.Context, ask BatchSender) map[int]int64 {
	slots, counts := map[string][]int{}, map[int]int64{}
	for n, owner := range q.ownerBySlot {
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
func (q Query) listKeys(ctx context.Context, ask BatchSender, a *QueryResult) {
	slot, maximum := strconv.Itoa(q.slotRange.First), (q.scrollOffset+q.visibleRows)/keyBatchSize*keyBatchSize+keyBatchSize
	at := map[string][2]bool{}
	for i, node := range [2]string{q.migration.from, q.migration.to} {
		if node == "" {
			continue
		}
		replies, err := ask(ctx, node, []string{"CLUSTER", "COUNTKEYSINSLOT", slot}, []string{"CLUSTER", "GETKEYSINSLOT", slot, strconv.Itoa(maximum)})
		if err != nil {
			continue
		}
		a.keyCountByMaster[i] = replies[0].Int
		for _, name := range replies[1].Strings() {
			has := at[name]
			has[i] = true
			at[name] = has
		}
	}
	for _, name := range slices.Sorted(maps.Keys(at)) {
		a.keys = append(a.keys, keyLocation{name, at[name]})
	}
	a.slotState = fmt.Sprint(q.migration, a.keyCountByMaster, a.keys, q.scrollOffset, q.visibleRows, q.searchedKey)
}

// probeKeys asks for the visible keys, for two keys at once, and for a key that does not exist.
func (q Query) probeKeys(ctx context.Context, ask BatchSender, keys []keyLocation) []replyRow {
	var rows []replyRow
	for _, k := range keys[min(q.scrollOffset, len(keys)):min(q.scrollOffset+q.visibleRows, len(keys))] {
		rows = append(rows, replyRow{keyLocation: k, command: []string{"GET", k.name}})
	}
	if len(keys) > 1 {
		one, other := pickKeyPair(keys)
		rows = append(rows, replyRow{command: []string{"MGET", one, other}})
	}
	absent := q.searchedKey
	if absent == "" || slices.ContainsFunc(keys, func(k keyLocation) bool { return k.name == absent }) {
		absent = view.KeyIn(q.slotRange.First)
	}
	rows = append(rows, replyRow{keyLocation: keyLocation{name: absent}, command: []string{"GET", absent}})
	commands := make([][]string, len(rows))
	for i := range rows {
		commands[i] = rows[i].command
	}
	for end, node := range [2]string{q.migration.from, q.migration.to} {
		replies, err := ask(ctx, node, commands...)
		for i := range rows {
			rows[i].replies[end] = noReply()
			if err == nil {
				rows[i].replies[end] = clipped(replies[i])
			}
		}
	}
	for i := range rows {
		rows[i].lastRedirect, rows[i].clientReply = q.followRedirects(ctx, ask, rows[i].command, rows[i].replies[0])
	}
	return rows
}

// maxShownBytes is more than a column shows of a key or a value.
const maxShownBytes = 256

// clipped shortens the values in a reply, since each frame formats them.
func clipped(reply resp.Value) resp.Value {
	if reply.Err() == nil {
		reply.Text = widget.Clip(reply.Text, maxShownBytes)
	}
	for i, item := range reply.Items {
		reply.Items[i] = clipped(item)
	}
	return reply
}

// pickKeyPair chooses two keys, if possible one from each master.
func pickKeyPair(keys []keyLocation) (one, other string) {
	for _, k := range keys[1:] {
		if k.isOnMaster != keys[0].isOnMaster {
			return keys[0].name, k.name
		}
	}
	return keys[0].name, keys[1].name
}

// maxRedirects is how many redirections a client follows before it gives up.
const maxRedirects = 5

// followRedirects does what a cluster client does with the reply of the slot's master. It returns the last redirection and the last
// reply.
func (q Query) followRedirects(ctx context.Context, ask BatchSender, command []string, reply resp.Value) (by string, last resp.Value) {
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
		reply = clipped(replies[len(replies)-1])
	}
	return by, reply
}
