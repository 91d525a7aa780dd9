package watch

import (
	"slices"
	"time"

	"redislab/exercises/kit"
	"redislab/lab/base/secret"
	"redislab/lab/collect"
	"redislab/lab/evidence"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Snapshot is all that a Watcher knows at one moment. Nobody changes it.
type Snapshot struct {
	At      time.Time
	Groups  []Group
	Starts  []Problem      // why nodes have exited at once, or would
	Engine  []Problem      // why the list of containers may be wrong
	Ended   map[int]Reason // the problems of the last minute, by ID
	Waiting []string       // the targets at which nothing has listened yet

	FindsNodes      bool  // it adds the user's processes by itself
	FindsContainers bool  // it adds those instead
	ScanErr         error // why it can't, although it has no targets

	secrets []string // sources for secret.Hide
}

// Kind says what the nodes of a group have in common.
type Kind string

// The kinds of groups.
const (
	Singles     Kind = "single" // servers that nothing connects
	Replication Kind = "replication"
	Sentinels   Kind = "sentinel"
	Unjoined    Kind = "unjoined" // nodes in cluster mode that know no other
	Cluster     Kind = "cluster"
)

// Group is nodes that belong together.
type Group struct {
	ID        int
	Kind      Kind
	View      view.View // a node's ID is its address
	Nodes     []Node    // in the order of View.Nodes
	Failovers []view.Failover
	ChangedAt time.Time // when a role, a link or a state last changed

	IsJudged   bool      // the rules have seen its present state, and have nothing to say beyond Problems
	Problems   []Problem // its outages, its wipes, and then the worst first
	Milestones []Milestone
	Next       Suggestion

	result     collect.Result
	mayBeWiped bool
}

// Node is what a view leaves out.
type Node struct {
	Addr       string
	Info       string
	Settings   map[string]string
	Log        []string // its end. It may have passwords: see Snapshot.Hide
	HasLog     bool
	NeedsLogin bool
}

// Problem is a finding that still holds, or a question that the rules leave open.
type Problem struct {
	ID         int // it stays the same for as long as the problem lasts
	Kind       kinds.Kind
	Nodes      []string  // that it is about; may be empty
	LastSeen   time.Time // if it is no longer seen, because a node that showed it doesn't answer
	Tense      evidence.Tense
	IsQuestion bool
	IsSymptom  bool // of the problem before it
	IsWipe     bool // a master was seen to restart without its data, or may have; it can be dismissed
	CauseID    int  // of an outage: the problem that explains it, or 0
	Text, Cure say.Text
	Lesson     string // may be empty
	Quotes     []string
	Steps      []evidence.Step // of its repair, if there is a procedure

	sources      []string  // the address or the file behind each quote
	loggedAt     time.Time // zero unless a log shows it
	suspectsWipe bool      // as evidence.Finding.IsWipe
	saysToCopy   bool      // its Cure begins with evidence.WipeWarning
	repeats      int       // how often it has happened again
}

// Sentence returns Text, with a note if nothing shows the problem now.
func (p Problem) Sentence() say.Text {
	if p.LastSeen.IsZero() {
		return p.Text
	}
	return say.Textf("Last seen at %s, and not checked since: %s", "最后一次看到是在 %s，之后无法再确认：%s",
		p.LastSeen.Format(time.TimeOnly), p.Text)
}

// Milestone is something that tutorials lead to.
type Milestone struct {
	ID        string
	Name      say.Text
	IsReached bool      // the replies show it, and its assertions have passed
	Seen      say.Text  // what the replies show, if it is reached
	At        time.Time // when it happened, if it is an event and not a state
	Expected  string    // by its assertions
	Result    kit.Result
	Next      Suggestion // for when it is reached
}

// Suggestion is the next thing to try, and the lesson that explains it.
type Suggestion struct {
	Text   say.Text
	Lesson string
}

// markAsSpare is for nodes in cluster mode beside a cluster that works. That they serve no slots hurts nobody now.
func (g *Group) markAsSpare() {
	for i, p := range g.Problems {
		if p.Kind == kinds.UnassignedSlots {
			g.Problems[i].Tense = evidence.Latent
		}
	}
}

func (s *Snapshot) omitLessons() {
	omit := func(problems []Problem) {
		for i := range problems {
			problems[i].Lesson = ""
		}
	}
	omit(s.Starts)
	for i := range s.Groups {
		g := &s.Groups[i]
		omit(g.Problems)
		g.Milestones, g.Next = nil, Suggestion{}
	}
}

// UrgentFirst moves the outages and then the wipes to the front of some problems, and returns that slice.
func UrgentFirst(problems []Problem) []Problem {
	rank := func(p Problem) int {
		switch {
		case p.IsOutage():
			return 0
		case p.IsWipe:
			return 1
		}
		return 2
	}
	slices.SortStableFunc(problems, func(x, y Problem) int { return rank(x) - rank(y) })
	return problems
}

// Hide hides the passwords in a text from a server.
func (s *Snapshot) Hide(text string) string { return secret.Hide(text, s.secrets...) }

// Save writes a group's replies and logs to a new folder, as collect does.
func (s *Snapshot) Save(g Group, dir string) error {
	r := g.result
	if len(r.Nodes) == 0 {
		return say.Errorf("none of these nodes answers, so there is nothing to save", "这些节点都没有响应，没有可保存的内容")
	}
	r.Logs = nil
	for _, l := range g.result.Logs {
		l.Lines = s.HideAll(l.Lines)
		r.Logs = append(r.Logs, l)
	}
	return r.Write(dir)
}

// HideAll is Hide for each of some lines.
func (s *Snapshot) HideAll(lines []string) []string {
	return secret.HideAll(append([]string(nil), lines...), s.secrets...)
}
