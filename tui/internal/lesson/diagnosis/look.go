package diagnosis

import (
	"cmp"
	"context"
	"errors"
	"net"
	"os"
	"slices"
	"strings"
	"time"

	"redislab/lab"
	"redislab/lab/base/textfile"
	"redislab/lab/collect"
	"redislab/lab/commands"
	"redislab/lab/evidence"
	"redislab/lab/view"
	"redislab/node/resp"
)

const (
	maxLogBytes    = 12 << 10 // of each node: about 120 lines
	maxConfigBytes = 256 << 10
	zoneStep       = 15 * time.Minute // by which time zones differ
	logSuffix      = ".log"
)

// nodeHistory is what earlier looks have shown of a node.
type nodeHistory struct {
	runID        string
	samples      []sample // of that process, oldest first
	repliedAt    time.Time
	password     *string   // its requirepass at its last reply
	firstBind    string    // its directive bind at its first reply
	memberID     string    // its last ID in a cluster with other nodes
	role         view.Role // by its last reply
	wasOnlySlow  bool      // the last faults on its links were not cuts
	replID       string    // by its last reply
	master       string    // the ID of the node that it last followed; "" for a master
	formerMaster string    // that of the process before, unless the present one has been a replica too
}

type sample struct {
	at   time.Time
	info evidence.Exchange
}

// look is the evidence of one moment, and what the rules have found in it.
type look struct {
	lab      *lab.Lab
	view     view.View
	replies  map[string]evidence.Replies // by node
	report   *evidence.Report            // nil if there is nothing to judge
	findings []evidence.Finding
	losses   *lossWatch

	passwords map[string]string // of each node's default user, as last known
	promoted  map[string]string // the node that somebody has promoted in place of each master; "" for none

	logTime time.Time // the view's time, in the zone of the logs
}

var (
	errRefused = errors.New("connection refused")
	errSilent  = errors.New("no answer (timeout)")
	errNowhere = errors.New("unreachable, since no node of the lab has that address")
)

// look collects the evidence, and applies the rules.
func (d *Diagnoser) look(ctx context.Context, l *lab.Lab) *look {
	transcripts := l.Parts().Fleet.Transcripts(ctx)
	k := &look{lab: l, view: l.View(ctx), replies: map[string]evidence.Replies{}, losses: &d.losses,
		passwords: map[string]string{}, promoted: map[string]string{}}
	in := evidence.Input{IsPractice: true, Today: k.view.At, Client: clientOf(k.view)}
	histories, named := map[string]*nodeHistory{}, namedAddrs(k.view)
	cutOff := cutOffMasters(l.Events(), k.view)
	for _, n := range k.view.Nodes {
		node, h := l.Node(n.ID), d.nodes[n.ID]
		if h == nil {
			h = new(nodeHistory)
		}
		histories[n.ID] = h
		t, hasAnswered := transcripts[n.ID]
		if node == nil || isAside(n, t, named) && !isListed(k.view, h.memberID) {
			continue
		}
		h.noteFaults(k.view, n.ID)
		k.promoted[n.ID] = h.promotedInPlaceOf(k.view, n)
		o := evidence.Observation{Addr: n.Addr, Name: n.ID, FormerAddrs: n.FormerAddrs.All(), Role: cmp.Or(h.role, n.Role),
			IsSuspended: n.State == view.StatePaused, IsReplaced: k.promoted[n.ID] != "",
			WasCutOff: cutOff[n.ID] && !h.wasOnlySlow}
		switch {
		case n.Ended(), !hasAnswered, errors.Is(t.Err, os.ErrDeadlineExceeded):
			o.IsSilent = !n.Ended()
			in.AddUnanswered(n.Addr, silenceOf(n))
		case t.Err == nil:
			k.replies[n.ID] = h.take(n, t, k.view.At)
			in.AddReplies(k.replies[n.ID])
			o.FormerMaster, o.File = h.formerMaster, configOf(node).Named(n.ID)
			o.LacksWrites = n.Role == view.Master && d.losses.hasJustMissedWrites()
		case strings.HasPrefix(t.Err.Error(), "NOAUTH"):
			o.NeedsLogin = true
		default:
			in.AddUnanswered(n.Addr, t.Err)
		}
		if password, ok := k.settings(n.ID)["requirepass"]; ok {
			h.password = &password
		}
		k.passwords[n.ID] = *cmp.Or(h.password, new(node.Spec().Password()))
		if !n.Ended() { // the rules' words for a container fit a lab's node, which has no shell and no Ctrl-Z
			o.PID, o.Container = max(1, n.PID), n.ID
		}
		if t.Exchanges == nil {
			o.LastReply = h.repliedAt
		}
		in.Observations = append(in.Observations, o)
		if lines := node.Part().RecentLog(maxLogBytes); len(lines) > 0 {
			k.logTime = k.inZoneOf(node, lines)
			header := evidence.LogHeader + " " + k.logTime.Format("-07:00") + " " + n.Addr + "\n"
			_ = in.Add(n.ID+logSuffix, strings.NewReader(header+strings.Join(lines, "\n"))) // only gigabytes fail
		}
	}
	d.nodes = histories
	for _, addr := range named {
		host, _, _ := net.SplitHostPort(addr) // "" is no loopback address
		switch {
		case k.view.Node(k.view.NodeAt(addr)).Addr == addr:
		case net.ParseIP(host).IsLoopback():
			in.AddUnanswered(addr, errRefused)
		default:
			in.AddUnanswered(addr, errNowhere)
		}
	}
	if report, err := in.Explain(); err == nil {
		k.report, k.findings = report, slices.Concat(report.Findings, report.Unknowns)
		k.findings = slices.DeleteFunc(k.findings, isSymptom) // a lab knows more causes than the rules do
	}
	return k
}

func silenceOf(n view.NodeView) error {
	if n.Ended() && !n.PoweredOff {
		return errRefused
	}
	return errSilent
}

// isAside reports whether no other node misses a node, and it is switched off or waits to join a cluster. A waiting
// node counts once it has refused a client.
func isAside(n view.NodeView, t commands.Transcript, named []string) bool {
	isWaiting := n.Cluster != nil && len(n.Cluster.Members) == 1 && len(n.Cluster.Members[0].Slots) == 0 &&
		len(t.Exchanges) > 0 && !strings.Contains(t.Exchanges[0].Reply.Text, "errorstat_CLUSTERDOWN")
	return (n.State == view.StateStopped || isWaiting) && !slices.Contains(named, n.Addr)
}

// isListed reports whether a running node counts a cluster ID among its peers.
func isListed(v view.View, id string) bool {
	return slices.ContainsFunc(view.ClusterNodes(v), func(n view.NodeView) bool {
		return slices.ContainsFunc(n.Cluster.Members, func(m view.Member) bool { return m.ID == id && !m.Me })
	})
}

// take returns a node's replies with an earlier sample of INFO before them, which shows the counters that grow.
func (h *nodeHistory) take(n view.NodeView, t commands.Transcript, now time.Time) evidence.Replies {
	r := evidence.Replies{Dialed: n.Addr, Addrs: []string{n.Addr}}
	if n.HostName != "" {
		r.Addrs = []string{view.NamedAddr(n.ID, n.Addr), n.Addr}
	}
	for _, e := range t.Exchanges {
		if e.Command[0] == "CONFIG" {
			e.Reply.Items = h.withoutOwnBind(e.Reply.Items)
		}
		r.Exchanges = append(r.Exchanges, evidence.Exchange(e))
	}
	if n.RunID != h.runID {
		*h = nodeHistory{runID: n.RunID, formerMaster: h.master, memberID: h.memberID, firstBind: h.firstBind}
	}
	if n.Cluster != nil && len(n.Cluster.Members) > 1 {
		h.memberID = n.Cluster.MyID
	}
	h.repliedAt, h.role, h.master, h.replID = now, n.Role, n.MasterID, n.ReplID
	if n.MasterID == n.ID { // a restart that ends this forgets no master
		h.master = ""
	}
	if n.Role == view.Replica {
		h.formerMaster = ""
	}
	for len(h.samples) > 1 && now.Sub(h.samples[1].at) >= collect.DefaultInterval {
		h.samples = h.samples[1:]
	}
	latest := r.Exchanges[0]
	if len(h.samples) > 0 && now.Sub(h.samples[0].at) > time.Second/2 {
		r.Exchanges = append(r.Exchanges, latest)
		r.Exchanges[0] = h.samples[0].info
	}
	if len(h.samples) == 0 || now.Sub(h.samples[len(h.samples)-1].at) > time.Second/2 {
		h.samples = append(h.samples, sample{now, latest})
	}
	return r
}

// withoutOwnBind removes the directive bind from a node's settings unless it has changed. The lab may run a node at
// another address than the one it shows, behind the proxy that injects faults.
func (h *nodeHistory) withoutOwnBind(pairs []resp.Value) (kept []resp.Value) {
	for pair := range slices.Chunk(pairs, 2) {
		if pair[0].Text == "bind" && len(pair) == 2 {
			if h.firstBind = cmp.Or(h.firstBind, pair[1].Text); h.firstBind == pair[1].Text {
				continue
			}
		}
		kept = append(kept, pair...)
	}
	return kept
}

// namedAddrs returns the addresses at which the running nodes expect other nodes. A node's host name counts as its
// address.
func namedAddrs(v view.View) (addrs []string) {
	for _, n := range v.Nodes {
		if n.Ended() {
			continue
		}
		addrs = append(addrs, n.MasterAddr)
		for i := 0; n.Sentinel != nil && i < len(n.Sentinel.Masters); i++ {
			w := n.Sentinel.Masters[i]
			addrs = append(addrs, w.Addr)
			for _, peer := range slices.Concat(w.Replicas, w.Sentinels) {
				addrs = append(addrs, peer.Addr)
			}
		}
		for i := 0; n.Cluster != nil && i < len(n.Cluster.Members); i++ {
			if m := n.Cluster.Members[i]; !m.Me {
				addrs = append(addrs, m.Addr)
			}
		}
	}
	slices.Sort(addrs)
	addrs = slices.Compact(addrs)
	for i, addr := range addrs {
		if n := v.Node(v.NodeAt(strings.Replace(addr, "localhost:", "127.0.0.1:", 1))); n.ID != "" &&
			!n.FormerAddrs.Has(addr) {
			addrs[i] = n.Addr
		}
	}
	return slices.DeleteFunc(addrs, func(addr string) bool { return addr == "" || addr[0] == ':' })
}

func configOf(n *lab.Node) *evidence.ConfigFile {
	text, _ := textfile.ReadBytes(n.ConfigFile(), maxConfigBytes) // an unreadable file shows nothing
	return evidence.ParseConfigFile(n.ConfigFile(), time.Time{}, string(text))
}

// inZoneOf returns the view's time in the zone of a log. A container may have another one than this machine, so it
// compares the last line's time with the time of the file.
func (k *look) inZoneOf(n *lab.Node, lines []string) time.Time {
	const layout = "02 Jan 2006 15:04:05.000"
	at, can := k.view.At, k.lab.Backend().Capabilities()
	_, last, _ := strings.Cut(lines[len(lines)-1], " ")
	written, err := time.Parse(layout, last[:min(len(last), len(layout))])
	if info, statErr := os.Stat(n.Part().LogFile()); err == nil && statErr == nil && !can.ClockControl && !can.SimulatedTime {
		at = at.In(time.FixedZone("", int(written.Sub(info.ModTime()).Round(zoneStep).Seconds())))
	}
	return at
}

// evidenceOf returns the lines that a finding quotes from logs and replies.
func (k *look) evidenceOf(f evidence.Finding) (all []Evidence) {
	for _, q := range f.Evidence {
		if id, isLog := strings.CutSuffix(q.File, logSuffix); isLog {
			all = append(all, Evidence{Node: id, Line: q.LineText})
		} else if r, ok := k.replies[k.view.NodeAt(q.File)]; ok {
			e := Evidence{Node: k.view.NodeAt(q.File), Command: r.CommandAt(q.Line), Line: q.LineText}
			if name, _, _ := strings.Cut(q.LineText, " "); e.Command == "CONFIG GET *" && name != "(error)" {
				e.Command = "CONFIG GET " + name
			}
			all = append(all, e)
		} else if addr, reason, ok := strings.Cut(q.LineText, ": "); ok &&
			k.view.Node(k.view.NodeAt(addr)).Addr == addr {
			all = append(all, Evidence{Node: k.view.NodeAt(addr), Command: "PING", Line: reason})
		}
	}
	return all
}

// settings returns a node's directives, or nil if it hasn't answered.
func (k *look) settings(node string) map[string]string {
	for _, e := range k.replies[node].Exchanges {
		if e.Command[0] == "CONFIG" {
			return e.Reply.Fields()
		}
	}
	return nil
}
