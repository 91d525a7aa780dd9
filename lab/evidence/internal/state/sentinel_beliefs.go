package state

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/address"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/redis/event"
	"redislab/node/redis/why"
)

// Watch is what one sentinel believes about one master.
type Watch struct {
	Sentinel    *Node
	Name        string
	Addr        string
	AddrQuote   Quote
	AddrSource  *Source
	Quorum      int
	QuorumQuote Quote
	downAfter   time.Duration

	Peers       map[string]*Peer // the other sentinels, by ID
	Replicas    map[string]*Peer // by address
	Voters      int              // the sentinels that it knows, itself included, if a reply or its file says so
	VotersQuote Quote
	monitored   time.Time           // of +monitor; zero if the log mentions a peer that it hasn't announced since
	found       map[kinds.Kind]bool // "+slave" and "+sentinel", if they followed +monitor soon
	DownQuote   Quote
	DownFor     time.Duration // if a reply says so
	SeesReplica bool          // by the master's last INFO, which may be ten seconds old

	ReplicaCount      int // if ReplicaCountQuote says so
	ReplicaCountQuote Quote

	sdown, odown, try *Entry            // of the present suspicion
	agreed            int               // sentinels, at the o_down
	epoch, ownID      string            // of the attempt
	votes             map[string]*Entry // of peers, in that epoch
	isDisturbed       bool              // a later epoch began during the attempt
	hasVoted          bool
	isVoteOld         bool   // its last vote was about an earlier failure
	delay             *Entry // the last "Next failover delay"
	switched          time.Time
	Opinion
}

// Opinion is the part of a watch that pictures show.
type Opinion struct {
	view.WatchView // without names
	Master         *Node
	Chosen         *Node // the replica that it is promoting
	Candidate      *Node // that it has voted for
}

// WatchKey names a master as one sentinel monitors it.
type WatchKey struct {
	Sentinel *Node
	Master   string
}

// Peer is a replica or another sentinel as a sentinel sees it.
type Peer struct {
	Addr  string
	Quote Quote // the last line about it
	why.Replica
}

func (n *Node) watch(name string) *Watch {
	if n.Watches == nil {
		n.Watches = map[string]*Watch{}
	}
	if n.Watches[name] == nil {
		n.Watches[name] = &Watch{Sentinel: n, Name: name, Peers: map[string]*Peer{}, Replicas: map[string]*Peer{}}
	}
	return n.Watches[name]
}

// SortedWatches returns a sentinel's watches by name.
func (n *Node) SortedWatches() []*Watch {
	return slices.SortedFunc(maps.Values(n.Watches), func(x, y *Watch) int { return cmp.Compare(x.Name, y.Name) })
}

// IsFrom reports whether a source of that kind gave the master's address.
func (w *Watch) IsFrom(kind SourceKind) bool { return w.AddrSource != nil && w.AddrSource.Kind == kind }

// knownVoters returns how many sentinels it knows, itself included, or 0 if the evidence may lack some. A sentinel
// doesn't log the peers that it loads from its file, so a log has all of them only if it shows the sentinel starting
// from nothing.
func (w *Watch) knownVoters() int {
	if w.Voters == 0 && !w.monitored.IsZero() && w.found[event.NewReplica] && w.found[event.NewSentinel] {
		return 1 + len(w.Peers)
	}
	return w.Voters
}

// DownPeers returns the lines that report other sentinels down.
func (w *Watch) DownPeers() (quotes []Quote) {
	for _, id := range slices.Sorted(maps.Keys(w.Peers)) {
		if p := w.Peers[id]; p.SDown {
			quotes = append(quotes, p.Quote)
		}
	}
	return quotes
}

// attemptStates has the state of a sentinel's own failover after each event, as SENTINEL MASTER names it.
var attemptStates = map[kinds.Kind]string{event.TryFailover: "wait_start", event.ElectedLeader: "select_slave",
	event.SelectedReplica: "send_slaveof_noone",
	event.WaitPromotion:   "wait_promotion", event.PromotedReplica: "reconf_slaves"}

// MaxWatches bounds the masters of one sentinel, since each of its lines may concern them all.
const MaxWatches = 1000

// readSentinel works out what a sentinel believes, and why its suspicions and attempts led to nothing.
func (r *reducer) readSentinel() {
	e, n, s := r.Entry, r.writer, r.edit(r.writer)
	n.suspicions = slices.DeleteFunc(n.suspicions, func(w *Watch) bool {
		isDue := w.sdown != nil && e.At.Sub(w.sdown.At) > agreementTime
		if isDue && e.Kind != kinds.Start {
			r.judgeSuspicion(w, true)
		}
		return isDue || w.sdown == nil
	})
	if name := e.Fields["master"]; name != "" {
		*r.Focus.Edit(r.index) = e
		if n.Watches[name] == nil && len(n.Watches) >= MaxWatches {
			r.Overflow = cmp.Or(r.Overflow, e)
			return
		}
		w := n.watch(name)
		r.readAboutMaster(w)
		r.show(w)
		return
	}
	switch e.Name() {
	case kinds.Start: // it forgets who was down, and loads its peers from its file without a word
		for _, w := range n.Watches {
			*w = Watch{Sentinel: n, Name: w.Name}
			r.show(w)
		}
		n.Watches = nil
	case event.NewEpoch:
		s.Epoch, _ = strconv.ParseUint(e.Fields["payload"], 10, 64) // 0 stands for unknown
	case event.Tilt:
		s.Tilt = e
	case event.TiltEnd:
		s.Tilt = nil
	}
	for _, w := range n.Watches {
		if e.Kind == kinds.Cooldown && len(n.Watches) == 1 { // the line names no master
			w.delay = e
			r.judgeCooldown(w)
		}
		if peer := w.Peers[e.Fields["instance"]]; peer != nil && e.Name() == event.SDownEnd { // the line is cut
			peer.SDown, r.edit(r.Subject(e)).Down = false, ""
		}
		if e.Name() == event.VoteForLeader {
			w.hasVoted, w.isVoteOld = true, false
		}
		w.isDisturbed = w.isDisturbed || e.Name() == event.NewEpoch || e.Name() == event.Tilt
		if w.try != nil && w.ownID == "" && e.Name() == event.VoteForLeader { // a candidate votes for itself at once
			w.ownID, w.epoch = e.Fields["leader"], e.Fields["epoch"]
		}
		if w.try != nil && e.Kind == kinds.PeerVote && e.Fields["epoch"] == w.epoch {
			w.votes[e.Fields["voter"]] = e
		}
	}
	from, to := r.Vote(e)
	if about := cmp.Or(r.lastTried[to], r.lastTried[nil], r.Focus.At(r.index)); from != nil && to != nil && about != nil {
		r.edit(from).Down, *r.Focus.Edit(r.index) = "", about
		o := r.editOpinion(WatchKey{from, about.Fields["master"]})
		o.Candidate, o.VotedEpoch = to, uint64(max(0, Number([]byte(e.Fields["epoch"]))))
		if w := from.Watches[about.Fields["master"]]; w != nil {
			w.Opinion = *o
		}
	}
}

// show records what pictures need of a watch.
func (r *reducer) show(w *Watch) {
	w.WatchView.Quorum, w.SDown, w.ODown, w.Agree = max(0, w.Quorum), w.DownQuote.Line > 0, w.ODown && w.odown != nil, 0
	if w.ODown {
		w.Agree = max(0, w.agreed)
	}
	if w.Master = r.ByKey[w.Addr]; w.Failover == "reconf_slaves" {
		// after a promotion, the leader's lines still name the old master
		w.Master = w.Chosen
	}
	key := WatchKey{w.Sentinel, w.Name}
	if o := r.Opinions[key].At(r.index); o.Master != w.Master || o.Chosen != w.Chosen || o.Candidate != w.Candidate ||
		!reflect.DeepEqual(o.WatchView, w.WatchView) {
		*r.editOpinion(key) = w.Opinion
	}
}

func (r *reducer) editOpinion(key WatchKey) *Opinion {
	h := r.Opinions[key]
	o := h.Edit(r.index)
	r.Opinions[key] = h
	return o
}

// readAboutMaster reads an event that names a master.
func (r *reducer) readAboutMaster(w *Watch) {
	e, master, about := r.Entry, r.ByKey[r.Fields["master_addr"]], r.Subject(r.Entry)
	w.Addr, w.AddrQuote, w.AddrSource = e.Fields["master_addr"], e.Quote, e.Source
	for _, n := range []*Node{master, about} {
		if n != nil && !n.IsSentinel {
			n.Groups = AppendNew(n.Groups, w.Name)
		}
	}
	if s := r.edit(master); s.hasNoRole() {
		s.leave(view.Master)
	}
	w.Failover = cmp.Or(attemptStates[e.Name()], w.Failover)
	r.readReport(w, master, about)
	if e.Name() == event.InvalidAddress { // it is logged for one master, but holds for all
		for _, other := range r.writer.Watches {
			other.readAboutPeer(e)
		}
	}
	if role := e.Fields["role"]; role == "sentinel" || role == "slave" {
		w.readAboutPeer(e)
	} else {
		r.readProgress(w)
	}
}

// readReport reads what a sentinel's event shows about the node that it names.
func (r *reducer) readReport(w *Watch, master, about *Node) {
	s, isMaster := r.edit(about), r.Fields["role"] == "master"
	switch name := r.Name(); name {
	case event.SDown:
		if s.Down != view.StageODown || !isMaster {
			r.reportDown(about, view.StageSDown)
		}
	case event.ODown:
		r.reportDown(about, view.StageODown)
	case event.ODownEnd:
		if s.Down == view.StageODown {
			s.Down = view.StageSDown
		}
	case event.SDownEnd, event.AddressSwitch:
		s.Down = ""
	case event.Reboot:
		if !isMaster { // a sentinel may go on suspecting a master that has restarted
			s.Down = ""
		}
	case event.SelectedReplica:
		w.Chosen = about
		r.mark(about, say.Textf("chosen", "被选中"))
	case event.PromotedReplica, event.SwitchMaster:
		if w.Chosen = about; r.masters[w.Name] != about { // a sentinel that was cut off may report it much later
			r.masters[w.Name] = about
			r.promote(about, master)
		}
	case event.ReconfInProgress, event.ReconfDone:
		r.hearsay(about).follow(w.Chosen)
	case event.ConvertToReplica, event.FixReplica:
		s.Down = ""
		r.hearsay(about).follow(master)
	}
	switch s = r.hearsay(about); {
	case r.Fields["role"] != "slave":
	case !s.hasNoRole() && (s.Role != view.Replica || s.Master == master || r.Name() != event.NewReplica ||
		len(about.Sources) > 0):
	case r.At.Sub(w.switched) < time.Second: // it lists all others as replicas of the new master, without asking them
		s.follow(nil)
	default:
		s.follow(master)
	}
}

// readProgress reads an event about the master itself.
func (r *reducer) readProgress(w *Watch) {
	switch e := r.Entry; e.Name() {
	case event.Monitor:
		*w = Watch{Sentinel: w.Sentinel, Name: w.Name, Addr: w.Addr, AddrQuote: e.Quote, AddrSource: e.Source,
			monitored: e.At, found: map[kinds.Kind]bool{},
			Peers: map[string]*Peer{}, Replicas: map[string]*Peer{}}
		fallthrough
	case event.Set:
		switch e.Option {
		case "quorum":
			w.Quorum, w.QuorumQuote = e.Quorum, e.Quote
		case "failover-timeout":
			w.delay = nil
		}
	case event.MonitorEnd:
		w.Addr, w.Opinion = "", Opinion{}
		delete(r.writer.Watches, w.Name)
	case event.ResetMaster:
		w.Peers, w.monitored, w.found = map[string]*Peer{}, e.At, map[kinds.Kind]bool{event.NewReplica: true}
		fallthrough
	case event.SwitchMaster:
		w.Addr, w.Replicas, w.Opinion = cmp.Or(e.Fields["addr"], w.Addr), map[string]*Peer{}, Opinion{}
		w.sdown, w.odown, w.try, w.delay, w.DownQuote, w.isVoteOld = nil, nil, nil, nil, Quote{}, w.hasVoted
		if e.Name() == event.SwitchMaster {
			w.switched = e.At
		}
	case event.SDown:
		w.sdown, w.odown, w.DownQuote = e, nil, e.Quote
		r.writer.suspicions = append(r.writer.suspicions, w)
	case event.SDownEnd:
		w.sdown, w.odown, w.DownQuote, w.isVoteOld = nil, nil, Quote{}, w.hasVoted
	case event.ODown:
		w.odown, w.DownQuote, w.ODown = e, e.Quote, true
		if e.Agreed != 0 {
			w.agreed, w.Quorum, w.QuorumQuote = e.Agreed, e.Quorum, e.Quote
		}
		r.judgeCooldown(w)
	case event.ODownEnd:
		w.ODown = false
	case event.TryFailover:
		w.try, w.ownID, w.epoch, w.votes, w.isDisturbed, w.Chosen = e, "", "", map[string]*Entry{}, false, nil
		r.lastTried[r.writer], r.lastTried[nil] = e, e
	case event.AbortNotElected, event.AbortNoReplica, event.AbortTimeout:
		r.blockers[e] = r.judgeAbort(w, e)
		r.edit(w.Chosen).Mark = say.Text{}
		w.try, w.Failover, w.Chosen = nil, "", nil
	}
}

func (w *Watch) readAboutPeer(e *Entry) {
	peers, key := w.Replicas, e.Fields["addr"]
	if e.Fields["role"] == "sentinel" {
		peers, key = w.Peers, e.Fields["instance"]
	}
	switch name := e.Name(); name {
	case event.NewSentinel, event.NewReplica, event.SDown, event.SDownEnd:
		isNew := name == event.NewSentinel || name == event.NewReplica
		if !isNew && peers[key] == nil {
			w.monitored = time.Time{}
		} else if isNew && e.At.Sub(w.monitored) < time.Minute && w.found != nil {
			w.found[name] = true
		}
		if len(peers) < 1000 {
			peers[key] = &Peer{Addr: e.Fields["addr"], Quote: e.Quote, Replica: why.Replica{SDown: name == event.SDown}}
		}
	case event.AddressSwitch: // it has moved, and no -sdown follows
		w.Peers[key] = &Peer{Addr: e.Fields["addr"], Quote: e.Quote}
	case event.InvalidAddress, event.DuplicateSentinel: // whether it still counts depends on the version
		delete(peers, key)
		w.monitored = time.Time{}
	}
}

// readWatchSettings reads sentinel.conf.
func (n *Node) readWatchSettings(s *Source) {
	known := map[*Watch]int{}
	for _, d := range s.Settings {
		if _, isMonitored := s.Setting("sentinel monitor", d.Args[0]); !isMonitored || len(d.Args) < 2 {
			continue
		}
		switch w := n.watch(d.Args[0]); d.Name {
		case "sentinel monitor":
			if w.Quorum <= 0 {
				w.Quorum, w.QuorumQuote = Number([]byte(d.Args[3])), d.Quote
			}
			if w.Addr == "" { // a log knows better: the file may be the one that the sentinel started with
				w.Addr, w.AddrQuote, w.AddrSource = address.Join(d.Args[1], d.Args[2]), d.Quote, s
			}
		case "sentinel down-after-milliseconds":
			w.downAfter = time.Duration(max(0, Number([]byte(d.Args[1])))) * time.Millisecond
		case "sentinel known-sentinel":
			if len(d.Args) == 4 {
				known[w]++
				w.Voters, w.VotersQuote = 1+known[w], d.Quote
				w.Peers[d.Args[3]] = cmp.Or(w.Peers[d.Args[3]], &Peer{Addr: address.Join(d.Args[1], d.Args[2]), Quote: d.Quote})
			}
		case "sentinel known-replica", "sentinel known-slave":
			if addr := address.Join(d.Args[1], lists.Last(d.Args)); w.AddrSource == s {
				w.Replicas[addr] = &Peer{Addr: addr, Quote: d.Quote}
			}
		}
	}
	for w := range known {
		w.Voters = max(w.Voters, 1+len(w.Peers))
	}
}

// readWatchReplies reads a sentinel's INFO and its replies to SENTINEL.
func (r *reducer) readWatchReplies(n *Node, s *Source) {
	for _, f := range s.InfoList("master") {
		w, q := n.watch(f["name"]), s.InfoQuotes[f[""]]
		w.Addr, w.AddrQuote, w.AddrSource, w.DownQuote = address.Join(address.Split(f["address"])), q, s, Quote{}
		w.Voters, w.VotersQuote = int(view.Number(f, "sentinels", 0)), q
		w.ReplicaCount, w.ReplicaCountQuote = int(view.Number(f, "slaves", -1)), q
		if f["status"] == "sdown" || f["status"] == "odown" {
			w.DownQuote = q
		}
	}
	for _, in := range s.Instances {
		if !in.HasFlag("master") {
			continue
		}
		w, seen := n.watch(in.Master), view.ParseWatch(in.Fields)
		w.Addr, w.AddrQuote, w.AddrSource, w.DownQuote, w.downAfter = in.Addr(), in.Quote, s, Quote{}, seen.DownAfter
		if seen.SDown {
			w.DownQuote = in.Quote
		}
		if q, ok := in.Quotes["num-other-sentinels"]; ok {
			w.Voters, w.VotersQuote = seen.Voters, q
		}
		if q, ok := in.Quotes["num-slaves"]; ok {
			w.ReplicaCount, w.ReplicaCountQuote = int(view.Number(in.Fields, "num-slaves", -1)), q
		}
		w.DownFor = time.Duration(view.Number(in.Fields, "s-down-time", 0)) * time.Millisecond
		w.SeesReplica = in.Fields["role-reported"] == "slave"
		if q, ok := in.Quotes["quorum"]; ok {
			w.Quorum, w.QuorumQuote = seen.Quorum, q
		}
		if s.count(in.Master, "sentinel") == w.Voters-1 { // the reply's list is whole, so it replaces that of logs and files
			clear(w.Peers)
		}
		if s.count(in.Master, "slave") == w.ReplicaCount {
			clear(w.Replicas)
		}
	}
	for _, in := range s.Instances {
		name := in.Master
		if name == "" && len(n.Watches) == 1 {
			name = n.SortedWatches()[0].Name
		}
		p := &Peer{Addr: in.Addr(), Quote: in.Quote, Replica: why.Replica{
			SDown: in.HasFlag("s_down"), Disconnected: in.HasFlag("disconnected"),
			PriorityZero: cmp.Or(in.Fields["slave-priority"], in.Fields["replica-priority"]) == "0",
			LinkDown:     time.Duration(view.Number(in.Fields, "master-link-down-time", 0)) * time.Millisecond,
		}}
		switch {
		case in.HasFlag("sentinel"):
			n.watch(cmp.Or(name, Unnamed)).Peers[in.Fields["name"]] = p
		case in.HasFlag("slave"):
			n.watch(cmp.Or(name, Unnamed)).Replicas[p.Addr] = p
		}
	}
}

// count returns how many instances with a flag the source lists under a master.
func (s *Source) count(master, flag string) (n int) {
	for _, in := range s.Instances {
		if in.Master == master && in.HasFlag(flag) {
			n++
		}
	}
	return n
}

// Unnamed stands for a master or a node that the evidence doesn't name.
const Unnamed = "?"

// IsCollected reports whether the sentinel has just told collect of this master.
func (w *Watch) IsCollected() bool { return w.IsFrom(ReplySource) && w.AddrSource.IsCollected }

// IsLeading reports whether the sentinel's reply says that it is carrying out a failover.
func (w *Watch) IsLeading() bool {
	return slices.ContainsFunc(w.AddrSource.Instances, func(in Instance) bool {
		return in.Master == w.Name && in.HasFlag("failover_in_progress")
	})
}

// HasNeverReached reports whether a sentinel considers its master down, and knows no replica. It learns of them only
// from the master.
func (w *Watch) HasNeverReached() bool {
	return w.DownQuote.Line > 0 && w.ReplicaCountQuote.Line > 0 && w.ReplicaCount == 0
}

// IsCutOffFrom reports whether a server has answered at about the time of the sentinel's reply: to collect, or in the
// same paste.
func (w *Watch) IsCutOffFrom(n *Node) bool {
	s := n.Now().Reply
	return s != nil && !n.IsDown && w.IsFrom(ReplySource) && (s.IsCollected || s.File == w.AddrSource.File)
}
