package evidence

import (
	"cmp"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/report"
	"redislab/lab/evidence/internal/rules"
	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/verdict"
	"redislab/lab/view"
)

// Report is what the evidence shows.
type Report struct {
	// Failed with findings that are current; Passed only if something is shown to work, and no unknown is open
	Verdict verdict.Verdict `json:"verdict"`
	Summary Summary         `json:"summary"`
	Checks  []report.Check  `json:"checks"` // what the verdict covers, and what it doesn't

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

// The parts of a report that the internal packages define.
type (
	Summary  = report.Summary
	Text     = sentence.Text
	Tense    = rules.Tense
	File     = state.File
	Quote    = state.Quote
	Setting  = state.Setting
	Entry    = state.Entry
	Failover = state.Failover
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

// The outcomes of a failover.
const (
	Replaced  = state.Replaced
	Recovered = state.Recovered
	Blocked   = state.Blocked
	Unknown   = state.Unknown
)

// The tenses, the worst first.
const (
	Now    = rules.Now
	Latent = rules.Latent
	Past   = rules.Past
	Note   = rules.Note
)

// WithoutCause returns the text of a symptom that nothing explains.
func WithoutCause(symptom Text) Text { return Text(rules.WithoutCause(say.Text(symptom))) }

// Finding is a conclusion with the lines that support it.
type Finding struct {
	Kind     kinds.Kind `json:"kind" anonymize:"no"` // a blocking rule, or one of the kinds in the manual
	Tense    Tense      `json:"tense,omitempty" anonymize:"no"`
	At       time.Time  `json:"at,omitzero"` // when a log last showed it, on the timeline's clock
	Text     Text       `json:"text"`
	Evidence []Quote    `json:"evidence"`
	Fix      Text       `json:"fix" anonymize:"no"`
	Lesson   string     `json:"lesson,omitempty" anonymize:"no"` // the ID of the lesson that teaches it

	// Nodes are those that it is about, each by its address if that is known. Kind and the first of them identify it.
	Nodes []string `json:"nodes,omitempty"`

	Steps []Step `json:"steps,omitempty"` // what to do now, in order
	// of a symptom: the Kind of the last finding before it that has no Cause
	Cause  kinds.Kind `json:"cause,omitempty" anonymize:"no"`
	IsOver bool       `json:"over,omitempty"` // it is past, and it lost no data
	IsOpen bool       `json:"open,omitempty"` // of an unknown: it rules out a good verdict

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
