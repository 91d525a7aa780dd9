package report

import (
	"cmp"
	"strings"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/address"
	"redislab/lab/evidence/internal/rules"
	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/view"
)

// adviser holds the last state as package runbook takes it.
type adviser struct {
	base   runbook.Situation
	nodes  map[*state.Node]*runbook.Node
	shards map[*state.Node]*runbook.Shard
	done   map[attempt]bool

	servers []*runbook.Node // of all shards
	wiped   []*runbook.Node // the servers of the shards with a suspected wipe
}

// attempt is a procedure for what it repairs. With a problem, it is one that didn't fit and needn't be tried again.
type attempt struct {
	procedure   string
	problem     kinds.Kind
	node, other *runbook.Node
	shard       *runbook.Shard
	isDown      bool
}

// advise adds procedures to findings that are current, which must be in their final order. A cause and its symptoms get
// one procedure for each shard. The first that ends an outage stands under the cause, so that the summary begins with
// it.
func (v *adviser) advise(findings, unknowns []rules.Finding) {
	var cause *rules.Finding
	var treated map[*runbook.Shard]bool
	for i := range findings {
		f := &findings[i]
		if f.Cause == "" {
			cause, treated = f, map[*runbook.Shard]bool{}
		}
		if !f.Tense.IsCurrent() {
			continue
		}
		shard := v.shards[cmp.Or(f.Nodes...)]
		if f.Steps = f.Repair.Steps; len(f.Steps) > 0 || treated[shard] && f.Effect&rules.RisksData == 0 {
			continue
		}
		f.Steps = v.steps(f)
		treated[shard] = treated[shard] || len(f.Steps) > 0
		if len(cause.Steps) == 0 && f.Effect&(rules.StopsWrites|rules.RisksData) != 0 {
			cause.Steps, f.Steps = f.Steps, cause.Steps
		}
	}
	for i := range unknowns {
		if unknowns[i].IsOpen {
			unknowns[i].Steps = v.steps(&unknowns[i])
		}
	}
}

// warn adds the runbook's warning to advice that can erase keys.
func (v *adviser) warn(findings []rules.Finding) {
	for i := range findings {
		f := &findings[i]
		f.Risk = f.Risk.Among(v.servers)
		f.Fix = sentence.Join(f.Fix, f.Risk.Warning())
	}
}

// situation returns false for a finding that no procedure can act on.
func (v *adviser) situation(f *rules.Finding) (s runbook.Situation, ok bool) {
	s = v.base
	s.Problem = f.Repair.Problem
	s.NeedsNoPassword = f.Repair.LoginFault == state.NeedlessPassword
	s.LacksPermission = f.Repair.LoginFault == state.MissingPermission
	if len(f.Nodes) == 0 { // a pasted error may have only an address, or nothing
		s.Node = &runbook.Node{Name: "HOST:PORT", Keys: -1}
		if address.IsPlain(f.Addr) {
			s.Node.Name = f.Addr
			s.Node.Host, s.Node.Port = address.Split(f.Addr)
		}
		s.Servers = []*runbook.Node{s.Node}
		return s, f.Repair.IsOfError
	}
	n := f.Nodes[0]
	s.Node, s.Shard = v.nodes[n], *v.shards[n]
	if len(f.Nodes) > 1 {
		s.Other = v.nodes[f.Nodes[1]]
	}
	isReplaced := n.Now().IsGone() && (n.Role == view.Replica || n.Part == state.OldMaster)
	return s, !isReplaced && (!n.IsSentinel || f.Kind == kinds.CopiedID)
}

func (v *adviser) steps(f *rules.Finding) (steps []runbook.Step) {
	s, ok := v.situation(f)
	if !ok {
		return nil
	}
	for _, p := range f.Repair.Procedures {
		given := attempt{procedure: p.Name}
		switch p.Scope {
		case runbook.OneNode:
			given.node, given.other = s.Node, s.Other
		case runbook.OneShard:
			given.shard = v.shards[cmp.Or(f.Nodes...)]
		}
		tried := given
		tried.problem, tried.isDown = s.Problem, s.Node.IsDown
		if len(steps) > 0 || v.done[given] || v.done[tried] {
			continue
		}
		steps = p.Steps(s)
		v.done[given], v.done[tried] = len(steps) > 0, true
	}
	return steps
}

func newAdviser(st *state.State) *adviser {
	v := &adviser{base: runbook.Situation{Managed: st.Service.Name}, nodes: map[*state.Node]*runbook.Node{},
		shards: findShards(st), done: map[attempt]bool{}}
	votes := 0
	for _, n := range st.Nodes {
		r := ForRunbook(n)
		v.nodes[n] = r
		if n.IsRetired {
			continue
		}
		v.shards[n].Servers = append(v.shards[n].Servers, r)
		if !n.IsSentinel {
			v.servers = append(v.servers, r)
		}
		if st.IsCluster && !n.IsSentinel {
			v.base.Cluster = append(v.base.Cluster, r)
		}
		if r.HasSlots {
			votes += map[bool]int{false: 1, true: -1}[r.IsDown]
		}
		for _, w := range n.SortedWatches() {
			shard := cmp.Or(v.shards[w.Master], new(runbook.Shard))
			shard.Name, shard.Quorum = w.Name, max(shard.Quorum, w.Quorum)
			if !r.IsDown {
				shard.Sentinels = append(shard.Sentinels, r)
			}
			if !r.IsDown && w.DownQuote.Line > 0 && (shard.Witness == nil || r.HasReplied) {
				shard.Witness = r
			}
		}
	}
	v.base.HasMajority = votes > 0
	return v
}

// findShards gives the same empty shard to nodes that replication, a failover or a sentinel's list ties together.
func findShards(st *state.State) map[*state.Node]*runbook.Shard {
	ties, shards := map[*state.Node][]*state.Node{}, map[*state.Node]*runbook.Shard{}
	tie := func(x, y *state.Node) {
		if x != nil && y != nil && !x.IsSentinel && !y.IsSentinel {
			ties[x], ties[y] = append(ties[x], y), append(ties[y], x)
		}
	}
	for _, n := range st.Nodes {
		tie(n, n.Now().Master)
		for _, w := range n.Watches {
			for addr := range w.Replicas {
				tie(w.Master, st.ByKey[addr])
			}
		}
	}
	for _, p := range st.Promotions {
		if !st.IsCluster || p.Old.Now().IsFormer { // a cluster's replicas can move to another shard
			tie(p.Node, p.Old)
		}
	}
	var join func(*state.Node, *runbook.Shard)
	join = func(n *state.Node, shard *runbook.Shard) {
		if shards[n] == nil {
			shards[n] = shard
			for _, o := range ties[n] {
				join(o, shard)
			}
		}
	}
	for _, n := range st.Nodes {
		join(n, new(runbook.Shard))
	}
	return shards
}

// ForRunbook returns what the evidence shows of a node.
func ForRunbook(n *state.Node) *runbook.Node {
	last := n.Now()
	s := state.Reply{Source: cmp.Or(last.Reply, new(state.Source)), Node: n}
	addr := cmp.Or(lists.Last(n.Addrs), s.Dialed)
	host, port := address.Split(addr)
	unlinkedSeconds := s.Get("master_link_down_since_seconds") // -1 before the first link
	return &runbook.Node{
		Name: cmp.Or(addr, n.Label, n.Name), Host: host, Port: port, ID: lists.Last(n.IDs), Dir: s.Value("dir"),
		Priority: s.Value("replica-priority", "slave-priority"), Keys: n.Keys(), Databases: clusterDatabases(s),
		IsMaster: n.Role == view.Master, IsDown: last.IsGone(), HasSlots: len(n.Slots) > 0,

		HasReplied:    last.Reply != nil,
		Offset:        max(s.Get("slave_repl_offset"), s.Get("master_repl_offset")),
		Memory:        s.Get("used_memory"),
		IsLinked:      s.Info["master_link_status"] == state.LinkUp,
		UnlinkedFor:   time.Duration(max(unlinkedSeconds, 0)) * time.Second,
		NeverLinked:   unlinkedSeconds == -1,
		NeverSynced:   unlinkedSeconds == -1 && s.Get("slave_repl_offset") <= 1,
		HasAOF:        s.Get("aof_enabled") == 1,
		CantSave:      s.Info["rdb_last_bgsave_status"] == "err",
		CantAppend:    s.Info["aof_last_write_status"] == "err" || s.Info["aof_last_bgrewrite_status"] == "err",
		MaxMemory:     s.Get("maxmemory"),
		Flushes:       s.Calls("calls", "flushall flushdb swapdb"),
		IsHandingOver: cmp.Or(s.Info["master_failover_state"], "no-failover") != "no-failover",
		History: runbook.History{
			ID: s.Info["master_replid"], FormerID: s.Info["master_replid2"], ForkedAt: s.Get("second_repl_offset"),
		},
	}
}

// clusterDatabases returns how many databases the node has at least in a cluster, or 0 if it may have several but
// nothing shows that.
func clusterDatabases(s state.Reply) int {
	count := max(0, int(state.Number([]byte(s.Value("cluster-databases")))))
	for name := range s.Info {
		if db, ok := strings.CutPrefix(name, "db"); ok && state.Number([]byte(db)) > 0 {
			count = max(count, int(state.Number([]byte(db)))+1)
		}
	}
	// Valkey's INFO also has a redis_version, which is all that an excerpt may show.
	v := s.Node.Version
	isOlder := strings.HasPrefix(v, "Valkey 7.") || strings.HasPrefix(v, "Valkey 8.") ||
		strings.HasPrefix(v, "Redis ") && v != "Redis 7.2.4"
	if count == 0 && isOlder {
		return 1
	}
	return count
}
