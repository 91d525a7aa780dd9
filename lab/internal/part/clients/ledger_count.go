package clients

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"redislab/lab/internal/clients/ledger"
	"redislab/lab/internal/commands/expect"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/say"
	"redislab/lab/view"
)

// CountWrites reads back the acknowledged writes of the lab's ledger, and adds what it finds to w.
func (p *Part) CountWrites(ctx context.Context, w expect.Writes) expect.Writes {
	g := p.Ledger()
	counts, _ := g.Counts()
	w.Acknowledged += counts.Acknowledged
	w.Lost += g.account.LostBeforeTrim()
	fates, err := p.readBack(ctx, g, g.account.Keys())
	w.Err = cmp.Or(w.Err, err)
	for _, fate := range fates {
		w.Lost += len(fate.Lost)
		w.AtRisk += fate.AtRisk
	}
	return w
}

// readBack returns what has become of the writes to some keys of the ledger. Both CountWrites and the load of writes
// count this way. It leaves out the keys that can't be read now, and returns the first such error.
func (p *Part) readBack(ctx context.Context, g *Ledger, keys []string) (map[string]ledger.Fate, error) {
	// The view must be newer than the writes. Otherwise they may have gone to a master that the view doesn't know.
	now := g.account.Now()
	v := p.fleet.ViewToJudge(ctx)
	fates := map[string]ledger.Fate{}
	var firstErr error
	for _, key := range keys {
		if _, isWritten := g.account.Lookup(key); !isWritten {
			continue
		}
		fate, err := p.readBackKey(ctx, g, v, key, now)
		if err != nil {
			firstErr = cmp.Or(firstErr, err)
			continue
		}
		fates[key] = fate
	}
	return fates, firstErr
}

func (p *Part) readBackKey(ctx context.Context, g *Ledger, v view.View, key string, now ledger.Time) (ledger.Fate, error) {
	m, err := p.MasterOf(v, key, "")
	if err != nil {
		return ledger.Fate{}, err
	}
	var findings []ledger.Finding
	for _, id := range append([]string{m.Node}, m.Successors...) {
		n := p.fleet.Node(id)
		if n == nil { // it was removed after the view
			return ledger.Fate{}, p.fleet.NoSuchNode(id)
		}
		f, err := p.compareWrites(ctx, n, g, key, now, id != m.Node)
		if err != nil {
			return ledger.Fate{}, err
		}
		findings = append(findings, f)
	}
	return ledger.FateOf(findings[0], findings[1:]...), nil
}

// compareWrites compares the node's value of a key with the writes that were acknowledged before the logical time now.
func (p *Part) compareWrites(ctx context.Context, n *fleet.Node, g *Ledger, key string, now ledger.Time, asReplica bool) (ledger.Finding, error) {
	isList, _ := g.account.Lookup(key)
	commands := [][]string{{"GET", key}}
	if isList {
		commands = [][]string{{"LRANGE", key, "0", "-1"}}
	}
	// A master that has just given away its last slot may be a replica without the key. It must reply MOVED.
	if n.Spec().Cluster && asReplica {
		commands = slices.Insert(commands, 0, []string{"READONLY"})
	}
	conn := n.ReaderConn() // not the prober's, which READONLY would change
	defer conn.Close()
	ctx, cancel := context.WithTimeout(ctx, fleet.QueryTimeout)
	defer cancel()
	replies, err := conn.Do(ctx, commands...)
	if err == nil {
		err = replies[len(replies)-1].Err()
	}
	if err != nil {
		return ledger.Finding{}, say.Errorf("node %s: %w", "%s：%w", n.ID(), err)
	}
	reply := replies[len(replies)-1]
	if isList {
		return g.account.CompareList(key, reply.Strings(), now), nil
	}
	stamp, _ := strconv.ParseUint(reply.Text, 10, 64) // 0 for no value, and for one that isn't the ledger's
	return ledger.Finding{Lost: g.account.Missed(key, stamp, now)}, nil
}
