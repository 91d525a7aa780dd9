package runbook

import (
	"io/fs"
	"slices"
	"time"

	"redislab/lab/evidence/kinds"
	"redislab/lab/internal/nodes/holdings"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Lab advises on one running lab. The zero value is ready to use.
type Lab struct {
	view  view.View
	seen  map[string]*sighting
	split splitCount
}

// Host is what a lab knows of a node beyond its view.
type Host struct {
	Replied  *Node             // what its replies show; nil if it doesn't answer
	Settings map[string]string // by its replies

	HasBadDisk bool // the lab has made it full or slow
	WasStopped bool // its last end was a clean one, and the lab hasn't damaged its files since

	// These say how its next start goes.
	MayHaveSnapshot, MayHaveAOF bool
	LoadsAOF                    bool
	StartsAsReplicaOf           string                   // an address
	Folder                      fs.FS                    // of its data; nil if that can't be read
	NextSetting                 func(name string) string // by its configuration file; set with Folder
}

// sighting is a node as it last answered.
type sighting struct {
	view.NodeView
	host Host

	// dataOffset is its offset when its data last changed. Pings and the sentinels' hellos advance only Offset.
	dataOffset int64
	wroteAt    time.Time // when it last took a write as a master

	flushOffset int64 // its offset just after its last flush, or 0

	// former is what its previous process held, if it had an append-only file, which has no replication ID. It is nil
	// once the node has changed its role or reached a master.
	former *holdings.Copy

	wasWritable bool             // it has had replica-read-only no
	waiting     []waitingCommand // that were sent to it since it last answered its clients

	hasEnded bool // that process, so the node has only its files
	ending   holdings.Ending
	files    holdings.CachedReader
	loads    *holdings.Copy // what it would start with; nil if its files can't be read
}

// splitCount counts the acknowledged writes that only a replaced master has.
type splitCount struct {
	before, now int  // of all missing writes
	isSpoiled   bool // something else may have lost writes since the split began

	disturbedAt time.Time // when a master last restarted or stepped down
}

// countingTime is how long it can take until a lost write is counted.
const countingTime = 3 * time.Second

// See takes a new view. The advice is as safe as the views are frequent: pass one about every second.
func (l *Lab) See(v view.View) {
	if l.view = v; l.seen == nil {
		l.seen = map[string]*sighting{}
	}
	for _, n := range v.Nodes {
		if l.seen[n.ID] == nil {
			l.seen[n.ID] = &sighting{NodeView: view.NodeView{Keys: -1, Role: n.Role}}
		}
		s := l.seen[n.ID]
		was := s.NodeView
		s.update(n, v.At)
		if was.Role == view.Master && was.RunID != "" && (s.RunID != was.RunID || s.Role != was.Role) {
			l.split.disturbedAt = v.At
		}
	}
	for _, load := range v.Loads {
		if load.Kind == view.LoadWrites {
			l.split.now = load.Wrong
		}
	}
	scene := l.scene()
	scene.forgetDeliveredCommands()
	replaced := pick(scene.members, (*member).isReplacedMaster)
	isDisturbed := v.At.Sub(l.split.disturbedAt) < countingTime
	l.split.isSpoiled = len(replaced) > 1 || len(replaced) == 1 && (l.split.isSpoiled || isDisturbed)
	if len(replaced) == 0 {
		l.split.before = l.split.now
	}
}

func (s *sighting) update(n view.NodeView, now time.Time) {
	if !n.Answers() || n.RunID == "" && n.Sentinel == nil || n.LoadedPercent > 0 {
		if !s.hasEnded && (n.Ended() || n.PID != s.PID) {
			s.hasEnded, s.ending = true, s.endingOf(n)
		}
		return
	}
	switch {
	case n.Role != s.Role, n.LinkStatus == "up", n.SyncInProgress:
		s.former = nil
	case n.RunID != s.RunID && s.endingOf(n).HadAOF:
		s.former = new(holdings.InMemory(s.NodeView))
	case n.RunID != s.RunID:
		s.former = nil
	}
	if n.RunID != s.RunID || n.Keys != s.Keys || n.Changes != s.Changes || n.Offset < s.dataOffset {
		s.dataOffset = n.Offset
	}
	if n.Role == view.Master && n.RunID == s.RunID && (n.Keys > s.Keys || n.Changes > s.Changes) {
		s.wroteAt = now
	}
	s.NodeView, s.hasEnded, s.files = n, false, holdings.CachedReader{}
}

// endingOf returns how a node that has just ended has left its files.
func (s *sighting) endingOf(n view.NodeView) holdings.Ending {
	if s.host.Replied == nil {
		return holdings.Ending{}
	}
	return holdings.Ending{
		HadAOF:        s.host.Replied.HasAOF,
		HadSavePoints: s.host.Settings["save"] != "",
		WasClean:      n.State == view.StateStopped,
		HadDiskFault:  s.host.HasBadDisk || s.host.Replied.CantAppend || n.PoweredOff,
	}
}

// SeeHost takes what is known of a node of the last view. It keeps the last replies of a node that doesn't answer.
func (l *Lab) SeeHost(id string, h Host) {
	s := l.seen[id]
	if s == nil {
		return
	}
	if h.Replied == nil {
		h.Replied, h.Settings = s.host.Replied, s.host.Settings
	}
	s.noteFlush(h.Replied)
	s.host, s.loads = h, nil
	s.wasWritable = s.wasWritable || h.Settings["replica-read-only"] == "no"
	if s.hasEnded && h.Folder != nil {
		s.loads = s.files.Read(h.Folder, holdings.LayoutOf(h.NextSetting))
	}
}

// noteFlush compares a node's new replies with its last ones.
func (s *sighting) noteFlush(now *Node) {
	switch {
	case now == nil:
	case now.Flushes == 0:
		s.flushOffset = 0
	case s.host.Replied == nil || now.Flushes != s.host.Replied.Flushes:
		s.flushOffset = now.Offset
	}
}

// Remedy is the next step in a lab.
type Remedy struct {
	Actions []Action // at least one
	Hint    say.Text // what to look for, if the actions only look. They are a repair otherwise
	Cost    Cost

	NeedsAdvice bool // the actions only look, and the advice of the problem's rule belongs before Hint
}

// Advise returns a repair that is shown to lose no data, or else the most direct one, or else a command to look with.
// ids are the nodes that the problem is about, the main one first.
func (l *Lab) Advise(problem kinds.Kind, ids []string) Remedy {
	s := l.scene()
	if len(s.members) == 0 {
		return Remedy{}
	}
	var costly []Remedy
	for _, write := range s.planFor(problem, ids).remedies() {
		p := s.planFor(problem, ids)
		write(p)
		r := Remedy{Actions: p.actions()}
		if len(r.Actions) == 0 {
			continue
		}
		if r.Cost = s.costOf(r.Actions); r.Cost == (Cost{}) {
			return r
		}
		costly = append(costly, r)
	}
	if len(costly) > 0 {
		return costly[0]
	}
	return s.planFor(problem, ids).look()
}

func pick(members []*member, keep func(*member) bool) []*member {
	return slices.DeleteFunc(slices.Clone(members), func(m *member) bool { return !keep(m) })
}
