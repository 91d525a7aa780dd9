package control

import (
	"context"
	"slices"

	"redislab/lab"
	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/history"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/resp"
)

// writeFinder looks for acknowledged writes, and returns those that are lost. An error means that it can't tell about
// the others.
type writeFinder func(ctx context.Context, writes []history.Write) (lost []string, err error)

// settleAndFind is a writeFinder that settles the lab first.
func (s *Server) settleAndFind(ctx context.Context, writes []history.Write) ([]string, error) {
	if err := s.lab.Do(ctx, "settle"); err != nil {
		return nil, err
	}
	v := s.lab.View(ctx)
	if v.IsCluster() {
		return s.missingAt(ctx, v.SlotMap(), writes)
	}
	master, err := s.lab.Parts().Fleet.FindMaster(ctx)
	if err != nil {
		return nil, err
	}
	return s.missingAt(ctx, allSlotsAt(master.ID()), writes)
}

// findOrRepair is a writeFinder that repairs the lab only if reading can't tell whether a write is lost.
func (s *Server) findOrRepair(ctx context.Context, writes []history.Write) ([]string, error) {
	lost, err := s.findWithoutRepair(ctx, writes)
	if err == nil || len(lost) > 0 || ctx.Err() != nil {
		return lost, err
	}
	return s.repairAndFind(ctx, writes)
}

// findWithoutRepair is a writeFinder that only reads.
func (s *Server) findWithoutRepair(ctx context.Context, writes []history.Write) ([]string, error) {
	v, risks := s.lab.Parts().Faults.DataRisks(ctx)
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	masters, outages := v.Serving(s.lab.Topology().Groups())
	for _, open := range v.Moving() { // a key may be on either node
		outages = append(outages, say.Textf("slot %s is moving", "槽 %s 正在迁移", open.String()))
	}
	if len(outages) > 0 {
		return nil, errCouldBeLost(outages)
	}
	owners := v.SlotMap()
	if !v.IsCluster() {
		if len(masters) > 1 {
			return nil, say.Errorf("there are %d masters", "有 %d 个主节点", len(masters))
		}
		owners = allSlotsAt(masters[0])
	}
	lost, err := s.missingAt(ctx, owners, writes)
	if err == nil && len(risks) > 0 && len(lost) < len(writes) {
		err = errCouldBeLost(risks)
	}
	return lost, err
}

func errCouldBeLost(reasons []say.Text) error {
	const maxShown = 3
	var shown []say.Text
	for _, reason := range reasons {
		shown = lists.AppendNew(shown, reason)
	}
	why := say.Join(shown[:min(len(shown), maxShown)], "; ", "；")
	return say.Errorf("they could still be lost (%s); send check at the end of your test",
		"它们仍可能丢失（%s）；请在测试结束时发送 check", why)
}

func allSlotsAt(master string) []view.Owned {
	return []view.Owned{{Slots: view.Slots{Last: view.SlotCount - 1}, Node: master}}
}

// missingAt returns the writes that the owners of their slots don't have in database 0.
func (s *Server) missingAt(ctx context.Context, owners []view.Owned, writes []history.Write) ([]string, error) {
	return history.Missing(writes, func(w history.Write) (bool, error) {
		slot := view.SlotOf(w[0])
		i := slices.IndexFunc(owners, func(o view.Owned) bool { return o.First <= slot && slot <= o.Last })
		if i < 0 || s.lab.Node(owners[i].Node) == nil {
			return false, say.Errorf("slot %d has no master now", "槽 %d 现在没有主节点", slot)
		}
		return hasWrite(ctx, s.lab.Node(owners[i].Node), w)
	})
}

// hasWrite reports whether a key exists and, if a value is given, whether that is the key's string or one of
// its elements, members, fields or entry IDs.
func hasWrite(ctx context.Context, n *lab.Node, write []string) (bool, error) {
	ask := func(command ...string) (resp.Value, error) {
		replies, err := n.Part().Probe(ctx, command)
		if err != nil { // a sentinel closes a node's connections when it changes its role
			replies, err = n.Part().Probe(ctx, command)
		}
		if err != nil {
			return resp.Value{}, err
		}
		return replies[0], replies[0].Err()
	}
	kind, err := ask("TYPE", write[0])
	if err != nil || kind.Text == "none" || len(write) == 1 {
		return err == nil && kind.Text != "none", err
	}
	key, value := write[0], write[1]
	switch kind.Text {
	case "string":
		got, err := ask("GET", key)
		return !got.Null && got.Text == value, err
	case "set":
		got, err := ask("SISMEMBER", key, value)
		return got.Int == 1, err
	case "stream":
		got, err := ask("XRANGE", key, value, value)
		return len(got.Items) > 0, err
	}
	got, err := ask(map[string]string{"list": "LPOS", "zset": "ZSCORE", "hash": "HGET"}[kind.Text], key, value)
	return !got.Null, err
}
