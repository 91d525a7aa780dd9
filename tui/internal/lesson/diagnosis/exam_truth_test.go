package diagnosis_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
	"redislab/lab/view/rule"
	"redislab/node/redis/rdb"
)

// What really happened in a lab. None of this comes from the rules, or from the logs and replies that they read.

// writeSet has keys, and the entries of the load's lists as "KEY ENTRY".
type writeSet map[string]bool

// without returns how many of the writes another set lacks.
func (s writeSet) without(other writeSet) (count int) {
	for w := range s {
		if !other[w] {
			count++
		}
	}
	return count
}

// except returns the writes that another set lacks.
func (s writeSet) except(other writeSet) writeSet {
	rest := maps.Clone(s)
	maps.DeleteFunc(rest, func(w string, _ bool) bool { return other[w] })
	return rest
}

func (s writeSet) overlaps(other writeSet) bool { return other.without(s) < len(other) }

// nodeTruth is a node's part of a checkpoint.
type nodeTruth struct {
	State        view.NodeState
	IsPoweredOff bool `json:"powered_off"`
	ClusterDown  bool `json:"cluster_down"`
	Image        struct {
		Config    string
		NodesConf string `json:"nodes_conf"`
		Data      []byte
		Master    string
		Offset    int64
		IsLinked  bool `json:"is_linked"`
		HadLink   bool `json:"had_link"`
	}
	Files map[string][]byte `json:"disk_files"`

	id, addr string
	memory   writeSet
}

// moment is the state of a lab, as a checkpoint has it.
type moment struct {
	Nodes  map[string]*nodeTruth
	Links  []rule.Rule
	Damage map[string]struct{ Disk backend.DiskFault }

	at          time.Time
	acked       int             // how many writes had been acknowledged
	holdsWrites map[string]bool // the nodes that have got CLIENT PAUSE or SHUTDOWN
}

// truth is the history of one lab.
type truth struct {
	lab     *lab.Lab
	moments []*moment
	pauses  map[string]bool // see moment.holdsWrites
	typed   writeSet        // the keys that the schedule has set, and that were acknowledged

	mu      sync.Mutex
	acked   []string
	refusal map[string]time.Time // when a node last gave the load an error, by "NODE PREFIX"
}

func (h *truth) follow(l *lab.Lab) {
	h.lab, h.moments, h.refusal, h.pauses = l, nil, map[string]time.Time{}, map[string]bool{}
	h.typed = writeSet{}
	l.Parts().Clients.WatchLoadCalls(func(node string, cmd redis.Cmder, err error) {
		h.mu.Lock()
		defer h.mu.Unlock()
		if err != nil {
			prefix, _, _ := strings.Cut(err.Error(), " ")
			h.refusal[node+" "+prefix] = l.Clock().Now()
		} else if words := strings.Fields(cmd.String()); cmd.Name() == "rpush" {
			h.acked = append(h.acked, words[1]+" "+strings.TrimSuffix(words[2], ":"))
		}
	})
}

// noteCommand follows typed writes, and the pauses of clients, which no checkpoint has. A command that timed out may
// arrive later.
func (h *truth) noteCommand(node, line string, err error) {
	if words := strings.Fields(line); words[0] == "SET" && err == nil {
		h.typed[words[1]] = true
	}
	isPause := strings.HasPrefix(line, "CLIENT PAUSE") || strings.HasPrefix(line, "SHUTDOWN") // it waits for replicas
	if isPause || line == "CLIENT UNPAUSE" && err == nil {
		h.pauses[node] = line != "CLIENT UNPAUSE"
	}
}

func (h *truth) ackedCount() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.acked)
}

// ackedBetween returns the writes that were acknowledged after the first few, and up to a count.
func (h *truth) ackedBetween(from, to int) writeSet {
	h.mu.Lock()
	defer h.mu.Unlock()
	set := writeSet{}
	for _, w := range h.acked[from:to] {
		set[w] = true
	}
	return set
}

// ackedWithin returns how many writes were acknowledged in a while before a moment, or in a little more than that.
func (h *truth) ackedWithin(while time.Duration, m *moment) int {
	for _, o := range slices.Backward(h.moments) {
		if m.at.Sub(o.at) >= while {
			return m.acked - o.acked
		}
	}
	return m.acked
}

func (h *truth) forgetWritesAfter(count int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.acked = h.acked[:count]
}

// lastRefusal returns when a node last refused the load with an error such as "OOM".
func (h *truth) lastRefusal(node, prefix string) time.Time {
	h.mu.Lock()
	defer h.mu.Unlock()
	return cmp.Or(h.refusal[node+" "+prefix], h.refusal["FailoverClient "+prefix]) // that client names no node
}

// hasRefusalSince reports whether the load has got any error since some time.
func (h *truth) hasRefusalSince(since time.Time) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.ContainsFunc(slices.Collect(maps.Values(h.refusal)), since.Before)
}

// record adds the present moment, and returns it. It returns the one before if a node is too busy for a checkpoint.
func (h *truth) record(p patient) *moment {
	file := struct{ State *moment }{&moment{at: h.lab.Clock().Now(), acked: h.ackedCount()}}
	data, err := h.lab.Checkpoint(p.t.Context())
	if err != nil && len(h.moments) > 0 {
		return h.moments[len(h.moments)-1]
	}
	if err != nil || json.Unmarshal(data, &file) != nil {
		p.t.Fatalf("no checkpoint: %v", err)
	}
	for id, n := range file.State.Nodes {
		n.id, n.addr = id, h.lab.Node(id).Addr()
		h.pauses[id] = h.pauses[id] && !n.isEnded()
	}
	file.State.holdsWrites = maps.Clone(h.pauses)
	h.moments = append(h.moments, file.State)
	return file.State
}

// heldWithin reports whether something was true at a moment of the last while.
func (h *truth) heldWithin(while time.Duration, holds func(*moment) bool) bool {
	since := h.lab.Clock().Now().Add(-while)
	for _, m := range slices.Backward(h.moments) {
		if m.at.Before(since) {
			break
		}
		if holds(m) {
			return true
		}
	}
	return false
}

// events returns a node's events of a kind.
func (h *truth) events(node, kind string) []view.Event {
	all := slices.Clone(h.lab.Events()) // the lab's own list
	return slices.DeleteFunc(all, func(e view.Event) bool { return e.Node != node || e.Kind != kind })
}

func (n *nodeTruth) isUp() bool       { return n.State == view.StateUp }
func (n *nodeTruth) isEnded() bool    { return !n.isUp() && n.State != view.StatePaused }
func (n *nodeTruth) isSentinel() bool { return strings.HasPrefix(n.id, "sentinel") }
func (n *nodeTruth) isMaster() bool   { return !n.isEnded() && !n.isSentinel() && n.Image.Master == "" }

// setting returns "" for a directive that has its default.
func (n *nodeTruth) setting(name string) (value string) {
	for line := range strings.Lines(n.Image.Config) {
		if rest, ok := strings.CutPrefix(line, name+" "); ok {
			value = strings.Trim(rest, "\"\n")
		}
	}
	return value
}

// ownLine returns the words of a cluster node's line about itself.
func (n *nodeTruth) ownLine() []string {
	for line := range strings.Lines(n.Image.NodesConf) {
		if strings.Contains(line, "myself") {
			return strings.Fields(line)
		}
	}
	return nil
}

const wordsBeforeSlots = 8

func (n *nodeTruth) hasSlots() bool { return len(n.ownLine()) > wordsBeforeSlots }

func (n *nodeTruth) inMemory() writeSet {
	if n.memory == nil {
		n.memory = writeSet{}
		n.memory.addSnapshot(n.Image.Data)
	}
	return n.memory
}

func (s writeSet) addSnapshot(data []byte) {
	// A damaged file still has the keys before the damage.
	_, _ = rdb.Decode(bytes.NewReader(data), rdb.Handler{Newest: rdb.AnyVersion, Entry: func(e *rdb.Entry) error {
		if len(e.Value.Elems) == 0 {
			s[string(e.Key)] = true
		}
		for _, entry := range e.Value.Elems {
			s[string(e.Key)+" "+string(entry)] = true
		}
		return nil
	}})
}

var (
	loggedWrite = regexp.MustCompile(`(?i)\n(rpush|set)\r\n\$\d+\r\n(\S+)\r\n\$\d+\r\n(\S+)\r`)
	loggedFlush = regexp.MustCompile(`(?i)\nflush(all|db)\r\n`)
)

// anywhere returns what the node has in memory or on its disk.
func (n *nodeTruth) anywhere() writeSet {
	all := maps.Clone(n.inMemory())
	for name, data := range n.Files {
		if flushes := loggedFlush.FindAllIndex(data, -1); len(flushes) > 0 { // a start would erase what comes before
			data = data[flushes[len(flushes)-1][0]:]
		}
		if strings.HasSuffix(name, ".rdb") {
			all.addSnapshot(data)
		}
		for _, w := range loggedWrite.FindAllStringSubmatch(string(data), -1) {
			if strings.EqualFold(w[1], "rpush") {
				w[2] += " " + w[3]
			}
			all[w[2]] = true
		}
	}
	return all
}

// anywhere returns what some node or disk has.
func (m *moment) anywhere() writeSet {
	all := writeSet{}
	for _, n := range m.Nodes {
		maps.Copy(all, n.anywhere())
	}
	return all
}

func (m *moment) count(is func(*nodeTruth) bool) (count int) {
	for _, n := range m.Nodes {
		if is(n) {
			count++
		}
	}
	return count
}

func (m *moment) some(is func(*nodeTruth) bool) bool { return m.count(is) > 0 }

// masterOf returns nil for a master, and for a node that has ended.
func (m *moment) masterOf(replica *nodeTruth) *nodeTruth {
	for _, n := range m.Nodes {
		if n.addr == replica.Image.Master {
			return n
		}
	}
	return nil
}

// isImpaired reports whether two nodes don't talk as they should, with any kind of traffic.
func (m *moment) isImpaired(a, b *nodeTruth) bool {
	return !m.isResponsive(a) || !m.isResponsive(b) || slices.ContainsFunc(m.Links, func(r rule.Rule) bool {
		return a != b && (r.Touches(a.id, b.id, r.Class) || r.Touches(b.id, a.id, r.Class))
	})
}

func (m *moment) isResponsive(n *nodeTruth) bool { return n.isUp() && m.Damage[n.id].Disk.Slow == 0 }

// isMissed reports whether some running node doesn't hear from a node as it should. A full disk makes PING fail.
func (m *moment) isMissed(n *nodeTruth) bool {
	return !m.isResponsive(n) || m.Damage[n.id].Disk.Full || m.some(func(o *nodeTruth) bool {
		return m.isResponsive(o) && m.isImpaired(n, o)
	})
}

// isClientLeftBehind reports whether the client knows only the address of a former master.
func (m *moment) isClientLeftBehind() bool {
	knowsOneAddress := !m.some((*nodeTruth).isSentinel) && !m.some((*nodeTruth).hasSlots)
	return knowsOneAddress && !m.Nodes["node-1"].isMaster() && m.some((*nodeTruth).isMaster)
}
