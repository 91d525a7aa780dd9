package evidence

import (
	"cmp"
	"fmt"
	"time"

	"redislab/lab/evidence/internal/rules"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/internal/kinds"
	"redislab/lab/internal/lists"
	"redislab/lab/say"
	"redislab/lab/secret"
	"redislab/lab/verdict"
	"redislab/lab/view"
)

// Report is what the evidence shows.
type Report struct {
	// Failed with findings that are current; Passed only if something is shown to work, and no unknown is open
	Verdict verdict.Verdict `json:"verdict"`
	Summary Summary         `json:"summary"`
	Checks  []Check         `json:"checks"` // what the verdict covers, and what it doesn't

	// IsExcerpt says that the evidence is only pasted lines or one log. Rely only on Summary.Happened and Next.
	IsExcerpt bool `json:"excerpt,omitempty"`

	Files []File  `json:"files"`
	Nodes []*Node `json:"nodes"`
	// the last known state, for pictures. A node is StatePlanned unless it answered or was reported down.
	View      view.View  `json:"-"`
	Timeline  []*Entry   `json:"timeline"`
	Failovers []Failover `json:"failovers"`
	Findings  []Finding  `json:"findings"` // what is or was wrong, the worst first, and then notes
	Unknowns  []Finding  `json:"unknowns"` // what the evidence leaves open; Fix says what to collect
	Warnings  []Warning  `json:"warnings"` // that no rule knows, and that aren't routine

	// Symptoms keep the evidence from showing that all is well, whatever the rules find. One that no finding explains
	// is also among Findings, or among Unknowns if it has IsOpen.
	Symptoms []Finding `json:"-"`

	state        *state.State
	nodes        map[*state.Node]*Node
	byName       map[string]*Node
	privateNames func() map[string]string // for Anonymize
}

// Summary answers the first questions of someone on call.
type Summary struct {
	Writes   Text `json:"writes"`   // do they work?
	Master   Text `json:"master"`   // who is it?
	Happened Text `json:"happened"` // the cause, or what a good verdict covers
	Data     Text `json:"data"`     // was any lost?
	Next     Text `json:"next"`     // what to do now
}

// Check is an item of the list on which a good verdict rests.
type Check struct {
	ID     CheckID `json:"id" anonymize:"no"`
	IsDone bool    `json:"done"`         // the evidence has all that it takes. What the check found is in Report.Findings
	Text   Text    `json:"text"`         // what it covers
	Gap    Text    `json:"gap,omitzero"` // what the evidence lacks, unless it is done
}

// CheckID names a Check.
type CheckID string

// The checks. Only the first is required for a good verdict.
const (
	CheckWorks   CheckID = "works"
	CheckPresent CheckID = "present"
	CheckHistory CheckID = "history"
	CheckFiles   CheckID = "files"
)

// Warning is a group of lines that differ only in numbers, IDs and addresses.
type Warning struct {
	Quote Quote    `json:"quote"` // the first of them
	Count int      `json:"count"`
	Nodes []string `json:"nodes,omitempty"` // that logged them; none for lines outside a log
}

// Title returns the address of the node with a name. It returns the name if the address is unknown.
func (r *Report) Title(name string) string {
	if n := r.byName[name]; n != nil {
		return n.String()
	}
	return name
}

// nameOf returns the name that the report has for a node of its state, or "" for nil.
func (r *Report) nameOf(n *state.Node) string {
	if published := r.nodes[n]; published != nil {
		return published.Name
	}
	return ""
}

// File is one file of the input.
type File struct {
	Name               string `json:"name"`
	Lines              int    `json:"lines"`
	NotUnderstood      int    `json:"not_understood"`
	FirstNotUnderstood int    `json:"first_not_understood,omitempty"` // a line number
	// it is a data file, or a link or device inside a folder
	Skipped bool `json:"skipped,omitempty"`
	Error   Text `json:"error,omitzero"` // why it wasn't read to its end
}

// Quote is a line of the input, without its prefix and time. A field of a SENTINEL reply has its name or its node's
// address before it.
type Quote struct {
	File string `json:"file"`
	Line int    `json:"line"`
	Text string `json:"text"`
}

func (q Quote) String() string { return fmt.Sprintf("%s:%d: %s", q.File, q.Line, q.Text) }

// Text is a sentence in both languages.
type Text struct {
	En string `json:"en"`
	Zh string `json:"zh"`
}

// In returns the sentence in one language.
func (t Text) In(l say.Lang) string { return say.Text(t).In(l) }

func (t Text) String() string { return t.En }

func textf(en, zh string, args ...any) Text { return Text(say.Textf(en, zh, args...)) }

// Node is a server or a sentinel. What the evidence doesn't show has its zero value.
type Node struct {
	Name   string    `json:"name"` // unique: from a file's name or a log prefix, or else its address or ID
	Role   view.Role `json:"role,omitempty"`
	Master string    `json:"master,omitempty"` // the Name of the node that it replicates
	IsDown bool      `json:"down,omitempty"`   // others consider it down at the end of the evidence
	// logs or files know it, but the replies from collect no longer list it
	IsRetired bool         `json:"retired,omitempty"`
	IDs       []string     `json:"ids,omitempty"`   // its sentinel or cluster IDs
	Addrs     []string     `json:"addrs,omitempty"` // the latest one is last
	Host      string       `json:"host,omitempty"`  // of the latest address
	Version   string       `json:"version,omitempty"`
	Slots     []view.Slots `json:"slots,omitempty"`
	Watches   []Watch      `json:"watches,omitempty"`
	Settings  []Setting    `json:"settings,omitempty"` // those that matter for availability
	Files     []string     `json:"files,omitempty"`    // its own; none if only other nodes mention it

	// added to the times in its logs, which are in another time zone
	ClockShift time.Duration `json:"clock_shift_ns,omitempty"`

	// Label is what sentences call a node whose Name is only a part of a path, such as "Sentinel". Others have none.
	Label string `json:"-"`

	state *state.Node
}

// String returns the node's latest address, or else its name.
func (n *Node) String() string { return cmp.Or(lists.Last(n.Addrs), n.Name) }

// Watch is a master that a sentinel monitors.
type Watch struct {
	Name   string `json:"name"`
	Master string `json:"master"` // a node's Name
	Quorum int    `json:"quorum,omitempty"`

	key string // Name before Anonymize
}

// Setting is a directive. A sentinel's has a name of two words, such as "sentinel monitor". A password's Args are
// replaced by [Hidden].
type Setting struct {
	Name  string   `json:"name"`
	Args  []string `json:"args"`
	Quote Quote    `json:"quote"`
}

// Hidden stands for a password.
const Hidden = secret.Hidden

// Entry is a line of the merged timeline.
type Entry struct {
	At    time.Time `json:"at"` // as the logs write it, moved to one time zone; the year is 0 if no log has one
	Node  string    `json:"node"`
	Kind  string    `json:"kind" anonymize:"no"`
	Quote Quote     `json:"quote"`
	Count int       `json:"count"` // how often the node logged it in a row

	Untimed bool `json:"untimed,omitempty"` // its line has no date, so At only keeps the order of its log
}

// Outcome is how a failover ended.
type Outcome string

// The outcomes.
const (
	Replaced  Outcome = "replaced"  // a replica took over
	Recovered Outcome = "recovered" // the master came back first
	Blocked   Outcome = "blocked"   // a rule prevented it, and the evidence shows no later success
	Unknown   Outcome = "unknown"   // the evidence ends, or lacks the log that would tell
)

// Failover is a master's failure or planned replacement.
type Failover struct {
	Name    string  `json:"name,omitempty"` // that sentinels know the master by; "" in a cluster
	Old     string  `json:"old"`            // a node's Name; "" when not known
	New     string  `json:"new,omitempty"`
	Outcome Outcome `json:"outcome"`
	Manual  bool    `json:"manual,omitempty"`
	Rule    string  `json:"rule,omitempty" anonymize:"no"` // that blocked or delayed it
	Stages  []Stage `json:"stages"`

	// NoMaster is a lower bound for the time without a reachable master, measured between the two lines in
	// NoMasterEvidence.
	NoMaster         time.Duration `json:"no_master_ns,omitempty"`
	NoMasterEvidence []Quote       `json:"no_master_evidence,omitempty"`

	Lanes view.Failover `json:"-"` // the stages, for pictures
}

// Stage is a step of a failover. Its Name is one of package view's stages.
type Stage struct {
	Name  string    `json:"name"`
	Node  string    `json:"node"`
	At    time.Time `json:"at"`
	Quote Quote     `json:"quote"`
}

// Tense says when a finding holds, which decides its weight.
type Tense string

// The tenses, the worst first.
const (
	Now    Tense = "now"    // the newest evidence shows it
	Latent Tense = "latent" // all works, but the next failure will hurt
	Past   Tense = "past"   // it hurt, and newer evidence shows that it has ended
	Note   Tense = "note"   // it is not a fault of the deployment
)

// IsCurrent reports whether a finding with this tense still needs a repair. The zero value does.
func (t Tense) IsCurrent() bool { return rules.Tense(t).IsCurrent() }

// The kinds of finding that a watcher treats in a way of their own.
const (
	NeedsPassword  = string(kinds.NeedsPassword)  // nodes have refused its login
	UnusedFile     = string(kinds.UnusedFile)     // a file has no node, for no known reason
	Suspended      = string(kinds.Suspended)      // the system has stopped a node's process
	RefusedCommand = string(kinds.RefusedCommand) // it holds only between two samples, although its reader may look later
)

// The kinds of a symptom.
const (
	Unexplained     = string(kinds.Unexplained)
	UnexplainedLoss = string(kinds.UnexplainedLoss) // a lab's client misses acknowledged writes
)

// WithoutCause returns the text of a symptom that nothing explains.
func WithoutCause(symptom Text) Text { return Text(rules.WithoutCause(say.Text(symptom))) }

// Finding is a conclusion with the lines that support it.
type Finding struct {
	Kind     string    `json:"kind" anonymize:"no"` // a blocking rule, or one of the kinds in the manual
	Tense    Tense     `json:"tense,omitempty" anonymize:"no"`
	At       time.Time `json:"at,omitzero"` // when a log last showed it, on the timeline's clock
	Text     Text      `json:"text"`
	Evidence []Quote   `json:"evidence"`
	Fix      Text      `json:"fix" anonymize:"no"`
	Lesson   string    `json:"lesson,omitempty" anonymize:"no"` // the ID of the lesson that teaches it

	// Nodes are those that it is about, each by its address if that is known. Kind and the first of them identify it.
	Nodes []string `json:"nodes,omitempty"`

	Steps []Step `json:"steps,omitempty"` // what to do now, in order
	// of a symptom: the Kind of the last finding before it that has no Cause
	Cause  string `json:"cause,omitempty" anonymize:"no"`
	IsOver bool   `json:"over,omitempty"` // it is past, and it lost no data
	IsOpen bool   `json:"open,omitempty"` // of an unknown: it rules out a good verdict

	// IsWipe is true if the finding is current, and shows or suggests that a master restarted without its data.
	// All current advice of its report then begins with [WipeWarning], unless a provider runs the servers.
	IsWipe bool `json:"-"`

	failover int // its index in Report.Failovers plus one
}

// Step is one step of a procedure.
type Step struct {
	Text    Text   `json:"text"`
	Addr    string `json:"addr,omitempty"`    // of the node that it acts on, if that is known
	Command string `json:"command,omitempty"` // a line for a shell; "" if the text says all
	Erases  Text   `json:"erases,omitzero"`   // the data that it destroys
}

// Lessons returns the IDs of the lessons that findings name.
func Lessons() []string { return rules.Lessons() }
