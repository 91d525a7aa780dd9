package evidence

import (
	"cmp"
	"io/fs"
	"slices"
	"strings"

	"redislab/lab/evidence/internal/address"
	"redislab/lab/evidence/internal/report"
	"redislab/lab/evidence/internal/rules"
	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
)

// LabAdviser gives the next step for findings about a running lab. It chooses from the same procedures as a report,
// but it also knows the faults in force, and what each node had when it last answered. The zero value is ready to use.
type LabAdviser struct {
	lab    runbook.Lab
	advice map[subject]Text // of the newest finding on each
}

// subject is a kind of finding, and the ID of its main node.
type subject struct {
	kind kinds.Kind
	node string
}

// LabNode is what a lab knows of a node beyond its view.
type LabNode struct {
	Settings   map[string]string // by CONFIG GET; nil if it doesn't answer
	File       *ConfigFile       // that it would start with; nil if unknown
	Files      []string          // the names in its data folder; nil if unknown
	HasBadDisk bool              // the lab has made it full or slow
	WasStopped bool              // its last end was a clean one, and the lab hasn't damaged its files since
	Folder     fs.FS             // its data folder; nil if that can't be read
}

// The next step in a lab, and its parts.
type (
	Remedy = runbook.Remedy
	Action = runbook.Action
	Verb   = runbook.Verb
)

// The verbs.
const (
	SendCommand = runbook.Send
	StartNode   = runbook.Start
	ResumeNode  = runbook.Resume
	RepairNode  = runbook.RepairHost // give it back its disk and its power, and let it run
	HealNetwork = runbook.Heal
	RepairSlots = runbook.RepairSlots
	RepairAOF   = runbook.RepairAOF
	ShowConfig  = runbook.ShowConfig
	ShowLog     = runbook.ShowLog
)

// SeeView takes a new view of the lab. Call it about once a second.
func (a *LabAdviser) SeeView(v view.View) { a.lab.See(v) }

// SeeGivenUp takes a command that was sent to a node of the last view, and whose sender hasn't waited for the reply. A
// frozen or cut-off node still runs it after its repair, which then states that cost.
func (a *LabAdviser) SeeGivenUp(id string, words []string) { a.lab.SeeGivenUp(id, words) }

// SeeNode takes what is known of a node of the last view. r is the newest report about the lab, and may be nil.
func (a *LabAdviser) SeeNode(n view.NodeView, known LabNode, r *Report) {
	mayHave := func(part string) bool {
		return known.Files == nil || slices.ContainsFunc(known.Files, func(name string) bool {
			return strings.Contains(name, part)
		})
	}
	h := runbook.Host{Settings: known.Settings, HasBadDisk: known.HasBadDisk, WasStopped: known.WasStopped,
		MayHaveSnapshot: mayHave(".rdb"), MayHaveAOF: mayHave("appendonly") || mayHave(".aof")}
	if known.File != nil {
		h.MayHaveSnapshot = h.MayHaveSnapshot || slices.Contains(known.Files, known.File.Value("dbfilename"))
		h.MayHaveAOF = h.MayHaveAOF || slices.Contains(known.Files, known.File.Value("appenddirname"))
		h.Folder, h.NextSetting = known.Folder, known.File.Value
		h.LoadsAOF = known.File.ConfigFile.Value("appendonly") == "yes"
		if master := known.File.Setting("replicaof", "slaveof").Args; len(master) == 2 {
			h.StartsAsReplicaOf = address.Join(master[0], master[1])
		}
	}
	if r != nil && known.Settings != nil && r.state.ByKey[n.Addr] != nil {
		h.Replied = report.ForRunbook(r.state.ByKey[n.Addr])
	}
	a.lab.SeeHost(n.ID, h)
	if r != nil {
		a.keepAdvice(n, slices.Concat(r.Findings, r.Unknowns))
	}
}

// keepAdvice remembers the advice of the findings about a node, since a loss stays on the screen after its finding.
func (a *LabAdviser) keepAdvice(n view.NodeView, worstFirst []Finding) {
	if a.advice == nil {
		a.advice = map[subject]Text{}
	}
	for _, f := range slices.Backward(worstFirst) {
		if main := cmp.Or(f.Nodes...); main == n.ID || main == n.Addr {
			a.advice[subject{f.Kind, n.ID}] = f.Fix
		}
	}
}

// Advise returns a repair that is shown to lose no data, or else one with its cost, or else a command to look with.
// kind is that of a [Finding], and ids are the nodes that it is about, the main one first.
func (a *LabAdviser) Advise(kind kinds.Kind, ids []string) Remedy {
	r := a.lab.Advise(kind, ids)
	if r.NeedsAdvice {
		advice := cmp.Or(say.Text(a.advice[subject{kind, cmp.Or(ids...)}]), rules.AdviceOn(kind))
		r.Hint, r.NeedsAdvice = sentence.Join(advice, r.Hint), false
	}
	return r
}
