package state

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"redislab/lab/evidence/internal/address"
	"redislab/lab/evidence/kinds"
	"redislab/node/redis/event"
)

// joiner works out which sources and addresses are the same node, and puts all logs on one timeline.
type joiner struct{ *State }

func (j *joiner) join() {
	j.joinSources()
	j.Unaligned = j.alignClocks()
	j.alignByReplies()
	for _, s := range j.Sources {
		j.Timeline = append(j.Timeline, s.Entries...)
	}
	slices.SortStableFunc(j.Timeline, func(x, y *Entry) int { return x.At.Compare(y.At) })
	j.joinMentions()
	j.nameNodes()
	j.zoneMin, j.zoneMax = j.timelineOffset()
	j.dropOldReplies()
	j.Snapshots = j.findLatestSnapshots()
	for _, s := range j.Sources {
		if s.IsCollected && s.Info["cluster_stats_messages_received"] == "0" { // the cluster may know only its old address
			j.mention(s.ID, s.Addr, false)
		}
	}
}

// Others returns the addresses of the source's master, replicas and peers.
func (s *Source) Others() (addrs []string) {
	for _, d := range s.Settings {
		if w := d.Args; d.Name == "replicaof" || d.Name == "slaveof" {
			addrs = append(addrs, address.Join(w[0], w[1]))
		} else if d.Name == "sentinel known-sentinel" && len(w) == 4 {
			addrs = append(addrs, address.Join(w[1], w[2]))
		}
	}
	for _, fields := range s.InfoList("slave") {
		addrs = append(addrs, address.Join(fields["ip"], fields["port"]))
	}
	for _, in := range s.Instances {
		addrs = append(addrs, in.Addr())
	}
	return append(addrs, address.Join(s.Info["master_host"], s.Info["master_port"]))
}

// knows reports whether n lists an address of o as that of another node.
func (n *Node) knows(o *Node) bool {
	return len(o.Addrs) > 0 && slices.ContainsFunc(n.Sources, func(s *Source) bool {
		return slices.ContainsFunc(s.Others(), func(addr string) bool {
			return slices.Contains(o.Addrs, addr) && !slices.Contains(n.Addrs, addr)
		})
	})
}

// differsFrom reports whether two sources that may announce the same address show different servers.
func (s *Source) differsFrom(t *Source) bool {
	isSame := func(x, y Setting) bool { return x.Quote.Wording() == y.Quote.Wording() }
	if s.Kind == ConfigSource && t.Kind == ConfigSource && s.IsAnnounced && t.IsAnnounced && s.Addr != "" &&
		s.Addr == t.Addr && s.ID == "" {
		return !slices.EqualFunc(s.Settings, t.Settings, isSame)
	}
	x, y := s.Info["run_id"], t.Info["run_id"]
	return x != "" && y != "" && x != y && (s.Addr == "" || s.IsAnnounced) && s.Label == ""
}

// genericWords say nothing about which node a file belongs to.
var genericWords = []string{"redis", "valkey", "sentinel", "server", "nodes", "cluster", "input", "paste", "output",
	"info", "role", "masters", "sentinels", "replicas", "stdin",
	"log", "logs", "conf", "config", "etc", "var", "data", "out", "txt"}

// IsGenericWord reports whether a word in a path says nothing about which node it belongs to.
func IsGenericWord(word string) bool { return slices.Contains(genericWords, word) }

var fileSuffixPattern = regexp.MustCompile(`(\.(log|conf|txt|md|out)([.-][\d-]+)?)?(\.gz)?$`)

// fileIdentity returns a key that the files of one node share, such as "a/redis-1.log" and "a/redis-1.conf", and a name
// for that node.
func fileIdentity(file string) (key, name string) {
	path := fileSuffixPattern.ReplaceAllString(filepath.ToSlash(file), "")
	var words []string
	for part := range strings.SplitSeq(path, "/") {
		own := slices.DeleteFunc(strings.FieldsFunc(part, func(r rune) bool {
			return r == '-' || r == '_'
		}), func(w string) bool {
			return IsGenericWord(w) || strings.Trim(w, ".") == ""
		})
		if words = append(words, own...); len(own) > 0 {
			name = part
		}
	}
	return strings.Join(words, " "), name
}

// joinSources makes a node of the sources that belong together for certain: by ID, address, prefix or file name.
func (j *joiner) joinSources() {
	slices.SortStableFunc(j.Sources, func(x, y *Source) int {
		return cmp.Or(int(x.Kind-y.Kind), x.First.Compare(y.First))
	})
	byLink := map[string][]*Source{} // not their nodes, which a later link may merge into others
	for _, isOwnFile := range []bool{false, true} {
		// only after the first round is it known which files have a single node
		owners := j.fileOwners()
		for _, s := range j.Sources {
			links := s.links()
			if !isOwnFile {
				s.Node = &Node{Sources: []*Source{s}, IsSentinel: s.IsSentinel, Port: s.Port, IDs: AppendNew(nil, s.ID),
					Addrs: AppendNew(slices.Clone(s.Aliases), s.Addr)}
				j.Nodes = append(j.Nodes, s.Node)
			} else if key, name := fileIdentity(s.File); owners[s.File] != nil && s.Label == "" && s.mayBeNamed(name) {
				s.isAlone = true
				links = []string{"file " + key}
			}
			for _, link := range links {
				known := byLink[link]
				i := slices.IndexFunc(known, func(o *Source) bool { return o.Node == s.Node || o.Node.accepts(s.Node) })
				if i >= 0 {
					j.merge(known[i].Node, s.Node)
				} else {
					byLink[link] = append(known[max(0, len(known)-maxCandidates):], s)
				}
			}
		}
	}
	j.joinProcesses()
	j.Nodes = slices.DeleteFunc(j.Nodes, func(n *Node) bool { return len(n.Sources) == 0 })
	for _, n := range j.Nodes {
		j.index(n)
	}
}

// maxCandidates bounds the work on many nodes that share a key.
const maxCandidates = 50

// joinProcesses joins INFO with the only log of its process. Where process IDs repeat, the log must have the start that
// INFO dates.
func (j *joiner) joinProcesses() {
	logs := map[int][]*Source{}
	for _, s := range j.Sources {
		if s.Kind == LogSource && !s.IsUntimed {
			logs[s.PID] = append(logs[s.PID], s)
		}
	}
	matches, claims := map[*Source][]*Source{}, map[*Source]int{}
	for _, s := range j.Sources {
		pid := Number([]byte(s.Info["process_id"]))
		at, hasTime := s.ReplyTime()
		start := at.Add(-time.Duration(Number([]byte(s.Info["uptime_in_seconds"]))) * time.Second)
		for i := 0; i < len(logs[pid]) && len(logs[pid]) <= maxCandidates; i++ {
			log := logs[pid][i]
			d := log.First.Sub(start)
			isSameStart := hasTime && log.HasStart && d.Abs() <= maxZoneOffset+time.Minute &&
				(d-d.Round(ZoneStep)).Abs() < 2*time.Second
			if (pid >= MinHostPID || isSameStart) && (log.Node == s.Node || log.Node.accepts(s.Node)) {
				matches[s] = append(matches[s], log)
				claims[log]++
			}
		}
	}
	for _, s := range j.Sources {
		if logs := matches[s]; len(logs) == 1 && claims[logs[0]] == 1 && logs[0].Node.accepts(s.Node) {
			j.merge(logs[0].Node, s.Node)
		}
	}
}

// mayBeNamed reports whether a name from the source's file can be that of its node. A collected file is named after the
// node's address.
func (s *Source) mayBeNamed(name string) bool {
	return s.Kind != ReplySource || strings.ContainsAny(name, "0123456789") && (!s.IsCollected || s.Addr == "")
}

// MinHostPID is the lowest process ID that tells servers apart. Those in containers all have the same low one.
const MinHostPID = 100

// links returns keys that two sources of the same node may share.
func (s *Source) links() (keys []string) {
	for kind, value := range map[string]string{"addr": s.Addr, "id": s.ID, "label": s.Label} {
		if value != "" {
			keys = append(keys, kind+" "+value)
		}
	}
	slices.Sort(keys)
	if s.Kind == LogSource {
		keys = append(keys, fmt.Sprint("section ", s.File, " ", s.Label, " ", s.Section))
	}
	if s.HasOwnPrompt {
		keys = append(keys, fmt.Sprint("prompt ", s.File, " ", s.Label, " ", s.PromptRun))
	}
	if pid := max(s.PID, Number([]byte(s.Info["process_id"]))); pid >= MinHostPID && s.Port != "" {
		keys = append(keys, fmt.Sprint("listener ", pid, " ", s.Port))
	}
	if s.PID >= MinHostPID {
		keys = append(keys, fmt.Sprint("process ", s.File, " ", s.Label, " ", s.PID))
	}
	return keys
}

// fileOwners returns the node of each file that has only one.
func (j *joiner) fileOwners() map[string]*Node {
	owners := map[string]*Node{}
	for _, s := range j.Sources {
		if n, seen := owners[s.File]; !seen {
			owners[s.File] = s.Node
		} else if n != s.Node {
			owners[s.File] = nil
		}
	}
	return owners
}

// accepts reports whether nothing speaks against two nodes being the same.
func (n *Node) accepts(o *Node) bool {
	sharesID := slices.ContainsFunc(o.IDs, func(id string) bool { return slices.Contains(n.IDs, id) })
	if len(n.Sources) == 0 || n.IsSentinel != o.IsSentinel || n.Port != "" && o.Port != "" && n.Port != o.Port ||
		len(n.IDs) > 0 && len(o.IDs) > 0 && !sharesID || n.knows(o) || o.knows(n) {
		return false
	}
	for _, s := range o.Sources {
		isContinued := sharesID || s.HasStart
		for _, t := range n.Sources {
			switch {
			case s.Overlaps(t) && (s.PID != t.PID || s.PID < MinHostPID || s.File != t.File):
				// the same process overlaps itself when summer time ends
				return false
			case s.Addr != "" && t.Addr != "" && s.Addr != t.Addr && s.Kind == t.Kind, s.differsFrom(t):
				return false
			}
			isContinued = isContinued || s.PID == t.PID
		}
		if s.Kind == LogSource && !isContinued &&
			slices.ContainsFunc(n.Sources, func(t *Source) bool { return t.File == s.File }) {
			return false
		}
	}
	return true
}

// merge moves all that is known about o into n.
func (j *joiner) merge(n, o *Node) {
	if n == o {
		return
	}
	for _, s := range o.Sources {
		s.Node = n
	}
	n.Sources, n.Port = append(n.Sources, o.Sources...), cmp.Or(n.Port, o.Port)
	for _, id := range o.IDs {
		n.IDs = AppendNew(n.IDs, id)
	}
	for _, addr := range o.Addrs {
		n.Addrs = AppendNew(n.Addrs, addr)
	}
	for _, key := range slices.Concat(o.IDs, o.Addrs) {
		if j.ByKey[key] == o {
			j.ByKey[key] = n
		}
	}
	*o = Node{}
}

func (j *joiner) index(n *Node) {
	for _, key := range slices.Concat(n.IDs, n.Addrs) {
		j.ByKey[key] = n
	}
}

// maxNodes bounds the work on logs that mention ever new addresses.
const maxNodes = 10_000

// mention records that somebody knows a node by an ID, an address or both. Nodes with different IDs stay apart even if
// they share an address, because addresses are reused.
func (j *joiner) mention(id, addr string, isSentinel bool) {
	if address.IsMaskedID(id) || isSentinel && !address.IsID(id) {
		id = ""
	}
	if _, port := address.Split(addr); port == "0" || port == "" || address.IsMasked(addr) {
		addr = ""
	}
	n, there := j.ByKey[id], j.ByKey[addr]
	switch {
	case id == "" && (there != nil || addr == ""):
		return
	case there != nil && len(there.IDs) == 0 && there.IsSentinel == isSentinel:
		n = cmp.Or(n, there)
		j.merge(n, there)
	case n == nil && len(j.Nodes) < maxNodes:
		n = &Node{IsSentinel: isSentinel}
		j.Nodes = append(j.Nodes, n)
	case n == nil:
		return
	}
	n.IDs = AppendNew(n.IDs, id)
	if addr != "" {
		n.Addrs = append(slices.DeleteFunc(n.Addrs, func(old string) bool { return old == addr }), addr)
		n.Addrs = n.Addrs[max(0, len(n.Addrs)-20):]
	}
	j.index(n)
}

// joinMentions adds the nodes that others talk about, and joins them with the nodes that have sources.
func (j *joiner) joinMentions() {
	j.joinObservedAliases()
	for _, s := range j.Sources {
		j.readOwnVotes(s)
		j.readClusterLog(s)
	}
	for _, e := range j.Timeline {
		j.mention("", e.Fields["master_addr"], false)
		if e.Fields["role"] == "sentinel" {
			j.mention(e.Fields["instance"], e.Fields["addr"], true)
		} else {
			j.mention("", e.Fields["addr"], false)
		}
		j.mention(e.Fields["voter"], "", true)
	}
	for _, s := range j.Sources {
		j.readSnapshotMentions(s)
	}
	for _, u := range j.Unanswered {
		j.mention("", u.Addr, false)
	}
	j.Nodes = slices.DeleteFunc(j.Nodes, (*Node).isMerged)
	j.findAddresses()
	j.Nodes = slices.DeleteFunc(j.Nodes, (*Node).isMerged)
}

func (n *Node) isMerged() bool { return len(n.Sources)+len(n.IDs)+len(n.Addrs) == 0 }

// readOwnVotes finds a sentinel's ID in a log that lacks its start: a candidate votes for itself at once.
func (j *joiner) readOwnVotes(s *Source) {
	for i := 1; i < len(s.Entries) && len(s.Node.IDs) == 0; i++ {
		try, vote := s.Entries[i-1], s.Entries[i]
		if id := vote.Fields["leader"]; try.Name() == event.TryFailover && vote.Name() == event.VoteForLeader &&
			address.IsID(id) {
			if n := j.ByKey[id]; n != nil && n.accepts(s.Node) {
				j.merge(n, s.Node)
			} else if s.Node.IDs = []string{id}; n == nil {
				j.index(s.Node)
			}
		}
	}
}

func (j *joiner) readSnapshotMentions(s *Source) {
	for _, d := range s.Settings {
		switch w := d.Args; {
		case d.Name == "sentinel monitor",
			len(w) == 3 && (d.Name == "sentinel known-replica" || d.Name == "sentinel known-slave"):
			j.mention("", address.Join(w[1], w[2]), false)
		case d.Name == "sentinel known-sentinel" && len(w) == 4:
			j.mention(w[3], address.Join(w[1], w[2]), true)
		case d.Name == "replicaof" || d.Name == "slaveof":
			j.mention("", address.Join(w[0], w[1]), false)
		}
	}
	j.mention("", address.Join(s.Info["master_host"], s.Info["master_port"]), false)
	for _, fields := range s.InfoList("master") {
		j.mention("", address.Join(address.Split(fields["address"])), false)
	}
	for _, fields := range s.InfoList("slave") {
		j.mention("", address.Join(fields["ip"], fields["port"]), false)
	}
	for _, in := range s.Instances {
		if in.HasFlag("sentinel") {
			j.mention(in.Fields["runid"], in.Addr(), true)
		} else {
			j.mention("", in.Addr(), false)
		}
	}
	for i := 0; s.Cluster != nil && i < len(s.Cluster.Members); i++ {
		m := s.Cluster.Members[i]
		if m.Me && s.IsCollected && s.Dialed == "" && s.Addr != "" && !slices.Contains(s.Aliases, m.Addr) {
			m.Addr = s.Addr // after a move, a node goes on listing its old address
		}
		j.mention(m.ID, m.Addr, false)
	}
}

// InfoList returns the values of INFO's numbered fields, such as "slave0:ip=…,port=…". The key "" has the field's name.
func (s *Source) InfoList(name string) (list []map[string]string) {
	for i := 0; s.Info[fmt.Sprint(name, i)] != ""; i++ {
		fields := map[string]string{"": fmt.Sprint(name, i)}
		for pair := range strings.SplitSeq(s.Info[fields[""]], ",") {
			if key, value, _ := strings.Cut(pair, "="); key != "" {
				fields[key] = value
			}
		}
		list = append(list, fields)
	}
	return list
}

// readClusterLog joins a cluster's IDs with addresses, and sets the field master of a replica's election, which its log
// doesn't name.
func (j *joiner) readClusterLog(s *Source) {
	var masterID, masterAddr string
	isManual := false
	for i, e := range s.Entries {
		switch e.Kind {
		case event.ClusterFollow:
			masterID, masterAddr = e.Fields["node"], ""
		case kinds.Connecting:
			if masterAddr != "" && masterAddr != e.Fields["addr"] {
				masterID = ""
			}
			masterAddr = e.Fields["addr"]
			j.mention(masterID, masterAddr, false)
		case event.ClusterDelay, event.ClusterStuck:
			within := map[kinds.Kind]time.Duration{event.ClusterDelay: time.Second, event.ClusterStuck: detectionTime}[e.Kind]
			if ids := failsBefore(s.Entries[:i], e.At, within); masterID == "" && len(ids) == 1 && !isManual {
				masterID = ids[0]
				j.mention(masterID, masterAddr, false)
			}
			fallthrough
		case event.ClusterElection, event.ClusterWon, event.ClusterManual:
			isManual = e.Kind == event.ClusterManual || isManual && e.Kind != event.ClusterWon
			if e.Fields["state"] != "requested" && e.Fields["state"] != "timeout" { // a master logs these
				e.Fields["candidate"], e.Fields["master"] = "yes", cmp.Or(masterID, masterAddr)
			}
			if e.Kind == event.ClusterWon || e.Fields["state"] == "takeover" {
				masterID, masterAddr = "", ""
			}
		}
		if e.IsOfCluster() {
			for _, m := range e.Members {
				j.mention(m.ID, m.Addr, false)
			}
			j.mention(e.Fields["node"], "", false)
		}
	}
}

// failsBefore returns the IDs of the nodes that were marked as failed shortly before a time.
func failsBefore(entries []*Entry, at time.Time, within time.Duration) (ids []string) {
	for i := len(entries) - 1; i >= 0 && at.Sub(entries[i].At) <= within; i-- {
		if len(entries)-i > 100 { // too much happened at once
			return nil
		}
		if e := entries[i]; e.Kind == event.ClusterFail {
			ids = AppendNew(ids, e.Fields["node"])
		}
	}
	return ids
}
