package evidence

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"redislab/lab/view"
	"redislab/node/event"
)

// parseSnapshots parses CLUSTER NODES, and finds the address that a configuration gives its node.
func (s *source) parseSnapshots() {
	if len(s.memberLines) > 0 {
		s.cluster = view.ParseCluster("", strings.Join(s.memberLines, "\n"))
		for i := range s.cluster.Members {
			m := &s.cluster.Members[i]
			if m.Addr = joinAddr(splitAddr(m.Addr)); isMaskedAddr(m.Addr) {
				m.Addr = ""
			}
		}
	}
	value := func(names ...string) string {
		for _, name := range names {
			if d, ok := s.setting(name); ok && len(d.Args) == 1 && d.Args[0] != "0" {
				return d.Args[0]
			}
		}
		return ""
	}
	host := value("sentinel announce-ip", "replica-announce-ip", "slave-announce-ip", "cluster-announce-ip")
	if bind := value("bind"); host == "" && !strings.ContainsAny(bind, "*-") && strings.Trim(bind, "0.:") != "" && !isOnEveryHost(bind+":0") {
		host = bind
	}
	addr := joinAddr(host, cmp.Or(value("sentinel announce-port", "replica-announce-port", "slave-announce-port", "cluster-announce-port"), s.port))
	if !isMaskedAddr(addr) && host != value("bind") {
		s.announced = addr
	}
	if s.addr == "" && !isMaskedAddr(addr) && (host == value("bind") || !slices.Contains(s.others(), addr)) {
		s.addr, s.isAnnounced = addr, addr != ""
	}
}

// others returns the addresses of the source's master, replicas and peers.
func (s *source) others() (addrs []string) {
	for _, d := range s.settings {
		if w := d.Args; d.Name == "replicaof" || d.Name == "slaveof" {
			addrs = append(addrs, joinAddr(w[0], w[1]))
		} else if d.Name == "sentinel known-sentinel" && len(w) == 4 {
			addrs = append(addrs, joinAddr(w[1], w[2]))
		}
	}
	for _, fields := range s.infoList("slave") {
		addrs = append(addrs, joinAddr(fields["ip"], fields["port"]))
	}
	for _, in := range s.instances {
		addrs = append(addrs, in.addr())
	}
	return append(addrs, joinAddr(s.info["master_host"], s.info["master_port"]))
}

// knows reports whether n lists an address of o as that of another node.
func (n *Node) knows(o *Node) bool {
	return len(o.Addrs) > 0 && slices.ContainsFunc(n.sources, func(s *source) bool {
		return slices.ContainsFunc(s.others(), func(addr string) bool { return slices.Contains(o.Addrs, addr) && !slices.Contains(n.Addrs, addr) })
	})
}

// differsFrom reports whether two sources that may announce the same address show different servers.
func (s *source) differsFrom(t *source) bool {
	isSame := func(x, y Setting) bool { return x.Quote.Text == y.Quote.Text }
	if s.kind == configSource && t.kind == configSource && s.isAnnounced && t.isAnnounced && s.addr != "" && s.addr == t.addr && s.id == "" {
		return !slices.EqualFunc(s.settings, t.settings, isSame)
	}
	x, y := s.info["run_id"], t.info["run_id"]
	return x != "" && y != "" && x != y && (s.addr == "" || s.isAnnounced) && s.label == ""
}

// genericWords say nothing about which node a file belongs to.
var genericWords = []string{"redis", "valkey", "sentinel", "server", "nodes", "cluster", "input", "paste", "output", "info", "role", "masters", "sentinels", "replicas", "stdin",
	"log", "logs", "conf", "config", "etc", "var", "data", "out", "txt"}

var fileSuffixPattern = regexp.MustCompile(`(\.(log|conf|txt|md|out)([.-][\d-]+)?)?(\.gz)?$`)

// fileIdentity returns a key that the files of one node share, such as "a/redis-1.log" and "a/redis-1.conf", and a name for that node.
func fileIdentity(file string) (key, name string) {
	path := fileSuffixPattern.ReplaceAllString(filepath.ToSlash(file), "")
	var words []string
	for part := range strings.SplitSeq(path, "/") {
		own := slices.DeleteFunc(strings.FieldsFunc(part, func(r rune) bool { return r == '-' || r == '_' }), func(w string) bool {
			return slices.Contains(genericWords, w) || strings.Trim(w, ".") == ""
		})
		if words = append(words, own...); len(own) > 0 {
			name = part
		}
	}
	return strings.Join(words, " "), name
}

// joinSources makes a node of the sources that belong together for certain: by ID, address, prefix or file name.
func (j *joiner) joinSources() {
	slices.SortStableFunc(j.sources, func(x, y *source) int { return cmp.Or(int(x.kind-y.kind), x.first.Compare(y.first)) })
	byLink := map[string][]*source{}                // not their nodes, which a later link may merge into others
	for _, isOwnFile := range []bool{false, true} { // only after the first round is it known which files have a single node
		owners := j.fileOwners()
		for _, s := range j.sources {
			links := s.links()
			if !isOwnFile {
				s.node = &Node{sources: []*source{s}, isSentinel: s.isSentinel, port: s.port, IDs: appendNew(nil, s.id), Addrs: appendNew(slices.Clone(s.aliases), s.addr)}
				j.Nodes = append(j.Nodes, s.node)
			} else if key, name := fileIdentity(s.file); owners[s.file] != nil && s.label == "" && s.mayBeNamed(name) {
				s.isAlone = true
				links = []string{"file " + key}
			}
			for _, link := range links {
				known := byLink[link]
				i := slices.IndexFunc(known, func(o *source) bool { return o.node == s.node || o.node.accepts(s.node) })
				if i >= 0 {
					j.merge(known[i].node, s.node)
				} else {
					byLink[link] = append(known[max(0, len(known)-maxCandidates):], s)
				}
			}
		}
	}
	j.joinProcesses()
	j.Nodes = slices.DeleteFunc(j.Nodes, func(n *Node) bool { return len(n.sources) == 0 })
	for _, n := range j.Nodes {
		j.index(n)
	}
}

// maxCandidates bounds the work on many nodes that share a key.
const maxCandidates = 50

// joinProcesses joins INFO with the only log of its process. Where process IDs repeat, the log must have the start that INFO dates.
func (j *joiner) joinProcesses() {
	logs := map[int][]*source{}
	for _, s := range j.sources {
		if s.kind == logSource && !s.isUntimed {
			logs[s.pid] = append(logs[s.pid], s)
		}
	}
	matches, claims := map[*source][]*source{}, map[*source]int{}
	for _, s := range j.sources {
		pid := number([]byte(s.info["process_id"]))
		at, hasTime := s.replyTime()
		start := at.Add(-time.Duration(number([]byte(s.info["uptime_in_seconds"]))) * time.Second)
		for i := 0; i < len(logs[pid]) && len(logs[pid]) <= maxCandidates; i++ {
			log := logs[pid][i]
			d := log.first.Sub(start)
			isSameStart := hasTime && log.hasStart && d.Abs() <= maxZoneOffset+time.Minute && (d-d.Round(zoneStep)).Abs() < 2*time.Second
			if (pid >= minHostPID || isSameStart) && (log.node == s.node || log.node.accepts(s.node)) {
				matches[s] = append(matches[s], log)
				claims[log]++
			}
		}
	}
	for _, s := range j.sources {
		if logs := matches[s]; len(logs) == 1 && claims[logs[0]] == 1 && logs[0].node.accepts(s.node) {
			j.merge(logs[0].node, s.node)
		}
	}
}

// mayBeNamed reports whether a name from the source's file can be that of its node. A collected file is named after the node's address.
func (s *source) mayBeNamed(name string) bool {
	return s.kind != replySource || strings.ContainsAny(name, "0123456789") && !(s.isCollected && s.addr != "")
}

// minHostPID is the lowest process ID that tells servers apart. Those in containers all have the same low one.
const minHostPID = 100

// links returns keys that two sources of the same node may share.
func (s *source) links() (keys []string) {
	for kind, value := range map[string]string{"addr": s.addr, "id": s.id, "label": s.label} {
		if value != "" {
			keys = append(keys, kind+" "+value)
		}
	}
	slices.Sort(keys)
	if s.kind == logSource {
		keys = append(keys, fmt.Sprint("section ", s.file, " ", s.label, " ", s.section))
	}
	if s.hasOwnPrompt {
		keys = append(keys, fmt.Sprint("prompt ", s.file, " ", s.label, " ", s.promptRun))
	}
	if pid := max(s.pid, number([]byte(s.info["process_id"]))); pid >= minHostPID && s.port != "" {
		keys = append(keys, fmt.Sprint("listener ", pid, " ", s.port))
	}
	if s.pid >= minHostPID {
		keys = append(keys, fmt.Sprint("process ", s.file, " ", s.label, " ", s.pid))
	}
	return keys
}

// fileOwners returns the node of each file that has only one.
func (j *joiner) fileOwners() map[string]*Node {
	owners := map[string]*Node{}
	for _, s := range j.sources {
		if n, seen := owners[s.file]; !seen {
			owners[s.file] = s.node
		} else if n != s.node {
			owners[s.file] = nil
		}
	}
	return owners
}

// accepts reports whether nothing speaks against two nodes being the same.
func (n *Node) accepts(o *Node) bool {
	sharesID := slices.ContainsFunc(o.IDs, func(id string) bool { return slices.Contains(n.IDs, id) })
	if len(n.sources) == 0 || n.isSentinel != o.isSentinel || n.port != "" && o.port != "" && n.port != o.port ||
		len(n.IDs) > 0 && len(o.IDs) > 0 && !sharesID || n.knows(o) || o.knows(n) {
		return false
	}
	for _, s := range o.sources {
		isContinued := sharesID || s.hasStart
		for _, t := range n.sources {
			switch {
			case s.overlaps(t) && (s.pid != t.pid || s.pid < minHostPID || s.file != t.file): // the same process overlaps itself when summer time ends
				return false
			case s.addr != "" && t.addr != "" && s.addr != t.addr && s.kind == t.kind, s.differsFrom(t):
				return false
			}
			isContinued = isContinued || s.pid == t.pid
		}
		if s.kind == logSource && !isContinued && slices.ContainsFunc(n.sources, func(t *source) bool { return t.file == s.file }) {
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
	for _, s := range o.sources {
		s.node = n
	}
	n.sources, n.port = append(n.sources, o.sources...), cmp.Or(n.port, o.port)
	for _, id := range o.IDs {
		n.IDs = appendNew(n.IDs, id)
	}
	for _, addr := range o.Addrs {
		n.Addrs = appendNew(n.Addrs, addr)
	}
	for _, key := range slices.Concat(o.IDs, o.Addrs) {
		if j.byKey[key] == o {
			j.byKey[key] = n
		}
	}
	*o = Node{}
}

func (j *joiner) index(n *Node) {
	for _, key := range slices.Concat(n.IDs, n.Addrs) {
		j.byKey[key] = n
	}
}

// maxNodes bounds the work on logs that mention ever new addresses.
const maxNodes = 2 * maxSources

// mention records that somebody knows a node by an ID, an address or both. Nodes with different IDs stay apart even if they share an
// address, because addresses are reused.
func (j *joiner) mention(id, addr string, isSentinel bool) {
	if isMaskedID(id) || isSentinel && !isID(id) {
		id = ""
	}
	if _, port := splitAddr(addr); port == "0" || port == "" || isMaskedAddr(addr) {
		addr = ""
	}
	n, there := j.byKey[id], j.byKey[addr]
	switch {
	case id == "" && (there != nil || addr == ""):
		return
	case there != nil && len(there.IDs) == 0 && there.isSentinel == isSentinel:
		n = cmp.Or(n, there)
		j.merge(n, there)
	case n == nil && len(j.Nodes) < maxNodes:
		n = &Node{isSentinel: isSentinel}
		j.Nodes = append(j.Nodes, n)
	case n == nil:
		return
	}
	n.IDs = appendNew(n.IDs, id)
	if addr != "" {
		n.Addrs = append(slices.DeleteFunc(n.Addrs, func(old string) bool { return old == addr }), addr)
		n.Addrs = n.Addrs[max(0, len(n.Addrs)-20):]
	}
	j.index(n)
}

// joinMentions adds the nodes that others talk about, and joins them with the nodes that have sources.
func (j *joiner) joinMentions() {
	for _, s := range j.sources {
		j.readOwnVotes(s)
		j.readClusterLog(s)
	}
	for _, e := range j.Timeline {
		j.mention("", e.fields["master_addr"], false)
		if e.fields["role"] == "sentinel" {
			j.mention(e.fields["instance"], e.fields["addr"], true)
		} else {
			j.mention("", e.fields["addr"], false)
		}
		j.mention(e.fields["voter"], "", true)
	}
	for _, s := range j.sources {
		j.readSnapshotMentions(s)
	}
	for _, q := range j.unanswered {
		addr, _, _ := strings.Cut(q.Text, ": ")
		j.mention("", addr, false)
	}
	j.Nodes = slices.DeleteFunc(j.Nodes, (*Node).isMerged)
	j.findAddresses()
	j.Nodes = slices.DeleteFunc(j.Nodes, (*Node).isMerged)
}

func (n *Node) isAnonymous() bool { return len(n.Addrs)+len(n.IDs) == 0 && n.ownName() == "" }

func (n *Node) isMerged() bool { return len(n.sources)+len(n.IDs)+len(n.Addrs) == 0 }

// readOwnVotes finds a sentinel's ID in a log that lacks its start: a candidate votes for itself at once.
func (j *joiner) readOwnVotes(s *source) {
	for i := 1; i < len(s.entries) && len(s.node.IDs) == 0; i++ {
		try, vote := s.entries[i-1], s.entries[i]
		if id := vote.word(1); try.name() == event.TryFailover && vote.name() == event.VoteForLeader && isID(id) {
			if n := j.byKey[id]; n != nil && n.accepts(s.node) {
				j.merge(n, s.node)
			} else if s.node.IDs = []string{id}; n == nil {
				j.index(s.node)
			}
		}
	}
}

func (j *joiner) readSnapshotMentions(s *source) {
	for _, d := range s.settings {
		switch w := d.Args; {
		case d.Name == "sentinel monitor", len(w) == 3 && (d.Name == "sentinel known-replica" || d.Name == "sentinel known-slave"):
			j.mention("", joinAddr(w[1], w[2]), false)
		case d.Name == "sentinel known-sentinel" && len(w) == 4:
			j.mention(w[3], joinAddr(w[1], w[2]), true)
		case d.Name == "replicaof" || d.Name == "slaveof":
			j.mention("", joinAddr(w[0], w[1]), false)
		}
	}
	j.mention("", joinAddr(s.info["master_host"], s.info["master_port"]), false)
	for _, fields := range s.infoList("master") {
		j.mention("", joinAddr(splitAddr(fields["address"])), false)
	}
	for _, fields := range s.infoList("slave") {
		j.mention("", joinAddr(fields["ip"], fields["port"]), false)
	}
	for _, in := range s.instances {
		if in.hasFlag("sentinel") {
			j.mention(in.fields["runid"], in.addr(), true)
		} else {
			j.mention("", in.addr(), false)
		}
	}
	for i := 0; s.cluster != nil && i < len(s.cluster.Members); i++ {
		j.mention(s.cluster.Members[i].ID, s.cluster.Members[i].Addr, false)
	}
}

// infoList returns the values of INFO's numbered fields, such as "slave0:ip=…,port=…". The key "" has the field's name.
func (s *source) infoList(name string) (list []map[string]string) {
	for i := 0; s.info[fmt.Sprint(name, i)] != ""; i++ {
		fields := map[string]string{"": fmt.Sprint(name, i)}
		for pair := range strings.SplitSeq(s.info[fields[""]], ",") {
			if key, value, _ := strings.Cut(pair, "="); key != "" {
				fields[key] = value
			}
		}
		list = append(list, fields)
	}
	return list
}

// ownName returns the name that a prefix or a file of the node's own gives it.
func (n *Node) ownName() string {
	for _, s := range n.sources {
		if s.label != "" {
			return s.label
		}
	}
	for _, s := range n.sources {
		if _, name := fileIdentity(s.file); s.isAlone && name != "" {
			return name
		}
	}
	return ""
}

func (j *joiner) nameNodes() {
	repeats := map[string]int{}
	for _, n := range j.Nodes {
		name := cmp.Or(n.ownName(), lastOf(n.Addrs))
		switch {
		case name != "":
		case len(n.IDs) > 0:
			name = n.IDs[0][:min(8, len(n.IDs[0]))]
		case n.isSentinel:
			name = "sentinel"
		default:
			name = "server"
		}
		n.Name = name
		for j.byName[n.Name] != nil {
			repeats[name]++
			n.Name = fmt.Sprint(name, "#", repeats[name]+1)
		}
		j.byName[n.Name] = n
	}
	for _, e := range j.Timeline {
		e.Node = e.source.node.Name
	}
	slices.SortStableFunc(j.Nodes, func(x, y *Node) int {
		return cmp.Or(strings.Compare(fmt.Sprint(x.isSentinel), fmt.Sprint(y.isSentinel)), strings.Compare(x.Name, y.Name))
	})
}

var namedIDPattern = regexp.MustCompile(`([0-9a-f]{40}) \(([0-9a-f.:]+:\d+)\)`)

// readClusterLog joins a cluster's IDs with addresses, and sets the field master of a replica's election, which its log doesn't name.
func (j *joiner) readClusterLog(s *source) {
	var masterID, masterAddr string
	isManual := false
	for i, e := range s.entries {
		switch e.Kind {
		case event.ClusterFollow:
			masterID, masterAddr = e.fields["node"], ""
		case kindConnecting:
			if masterAddr != "" && masterAddr != e.fields["addr"] {
				masterID = ""
			}
			masterAddr = e.fields["addr"]
			j.mention(masterID, masterAddr, false)
		case event.ClusterDelay, event.ClusterStuck:
			within := map[string]time.Duration{event.ClusterDelay: time.Second, event.ClusterStuck: detectionTime}[e.Kind]
			if ids := failsBefore(s.entries[:i], e.At, within); masterID == "" && len(ids) == 1 && !isManual {
				masterID = ids[0]
				j.mention(masterID, masterAddr, false)
			}
			fallthrough
		case event.ClusterElection, event.ClusterWon, event.ClusterManual:
			isManual = e.Kind == event.ClusterManual || isManual && e.Kind != event.ClusterWon
			if e.fields["state"] != "requested" && e.fields["state"] != "timeout" { // a master logs these
				e.fields["candidate"], e.fields["master"] = "yes", cmp.Or(masterID, masterAddr)
			}
			if e.Kind == event.ClusterWon || e.fields["state"] == "takeover" {
				masterID, masterAddr = "", ""
			}
		}
		if strings.HasPrefix(e.Kind, "cluster.") {
			for _, m := range namedIDPattern.FindAllStringSubmatch(e.Quote.Text, -1) {
				j.mention(m[1], joinAddr(splitAddr(m[2])), false)
			}
			j.mention(e.fields["node"], "", false)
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
			ids = appendNew(ids, e.fields["node"])
		}
	}
	return ids
}
