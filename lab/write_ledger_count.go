package lab

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"redislab/lab/internal/ledger"
	"redislab/lab/say"
)

// CountWrites reads back the acknowledged writes of the lab's [Ledger], such as those of a load. It asks the master that the sentinels or
// the cluster have chosen last, whatever the faults, so a replaced master that still has the writes doesn't hide their loss.
// Nor does a reset while a scenario with expectations plays.
func (l *Lab) CountWrites(ctx context.Context) WriteCount {
	g := l.Ledger()
	now, keys, lostEarlier := g.account.Now(), g.account.Keys(), g.account.LostBeforeTrim()
	w := l.beforeResets.get().writes
	w.Acknowledged, w.Lost = w.Acknowledged+g.Report().Acknowledged, w.Lost+lostEarlier
	v := l.viewToJudge(ctx)
	for _, key := range keys {
		m, err := l.masterOf(v, key, "")
		var missing []int // on the master, and on each successor
		for _, id := range append([]string{m.Node}, m.Successors...) {
			if n := 0; err == nil {
				n, err = l.Node(id).countMissingWrites(ctx, g, key, now)
				missing = append(missing, n)
			}
		}
		if err != nil {
			w.Err = cmp.Or(w.Err, err)
			continue
		}
		w.Lost, w.AtRisk = w.Lost+missing[0], w.AtRisk+slices.Max(missing)-missing[0]
	}
	return w
}

// countMissingWrites returns how many writes to a key of the ledger the node lacks, of those acknowledged before the logical time now.
func (n *Node) countMissingWrites(ctx context.Context, g *Ledger, key string, now ledger.Time) (int, error) {
	isList, _ := g.account.Lookup(key)
	commands := [][]string{{"GET", key}}
	if isList {
		commands = [][]string{{"LRANGE", key, "0", "-1"}}
	}
	if n.spec.Cluster {
		commands = slices.Insert(commands, 0, []string{"READONLY"})
	}
	conn := n.adminConn() // not the prober's, which READONLY would change
	defer conn.Close()
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	replies, err := conn.Do(ctx, commands...)
	if err == nil {
		err = replies[len(replies)-1].Err()
	}
	if err != nil {
		return 0, say.Errorf("node %s: %w", "%s：%w", n.ID(), err)
	}
	reply := replies[len(replies)-1]
	if isList {
		return len(g.account.CompareList(key, reply.Strings(), now).Lost), nil
	}
	stamp, _ := strconv.ParseUint(reply.Text, 10, 64) // 0 for no value, and for one that isn't the ledger's
	return len(g.account.Missed(key, stamp, now)), nil
}
