// Package slots shows the slots of a cluster at three zoom levels. The first is a map of all 16384 slots with their masters. The
// second lists the slots of one cell with their key counts. The third shows one slot in detail: which master has
// which key, and what the two masters and a cluster client reply for it now. The pane's owner passes it keys and views of
// the lab, and runs its queries:
//
//	m := slots.New()
//	m.SetSize(76, 11)
//	m.SetView(view)
//	line, taken := m.HandleKey(key)            // a line for the lab, if the key asks for one: "move-keys 866 1"
//	if q, ok := m.NextQuery(true); ok {        // in the background
//		m.SetResult(q.Run(ctx, probe))
//	}
//	lines := m.View(theme, kit.En)
package slots
