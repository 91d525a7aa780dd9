package diagnosis

import (
	"regexp"
	"strings"

	"redislab/lab/evidence"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/tui/internal/ui/widget"
)

// Cause is something that is wrong in a lab, or that has lost data there.
type Cause struct {
	Kind     Kind
	Nodes    []string // the IDs of the nodes that it is about, the main one first
	Summary  say.Text // it fits in SummaryLines of SummaryWidth
	Evidence []Evidence
	Next     NextStep

	IsSymptom bool // of the last cause before it that is not a symptom
	IsLoss    bool // it is over, but data is gone. It stays until a reset
	IsRisk    bool // all works, but the next failure will hurt

	// Blocks is the master whose failover it holds up, or "". The cause then says what lanes.ExplainNoFailover would.
	Blocks string
}

// The size of a summary.
const SummaryLines, SummaryWidth = 2, 76

// Evidence is a line that shows a cause.
type Evidence struct {
	Node    string
	Command string // whose reply has the line, such as "INFO replication"; "" for a line of the node's log
	Line    string // without a log's prefix and time
}

// Kind is the kind of a finding of package evidence. The constants are those that this package treats in a way of
// their own.
type Kind string

// The kinds.
const (
	NoQuorum   Kind = view.RuleNoQuorum
	NotAgreed  Kind = view.RuleNotAgreed
	NoMajority Kind = view.RuleNoMajority
	NoReplica  Kind = view.RuleNoReplica
	OldData    Kind = view.RuleOldData
	Election   Kind = view.RuleElection
	Cooldown   Kind = view.RuleCooldown
	Promotion  Kind = "promotion"
	Tilt       Kind = view.RuleTilt

	MasterDown    Kind = "master-down"
	NodeDown      Kind = "node-down"
	FailedNode    Kind = "failed-node"
	DeadSentinels Kind = "dead-sentinels"
	OpenFailover  Kind = "unknown"
	LinkDown      Kind = "link-down"
	ReplicaAuth   Kind = "replica-auth"
	SentinelAuth  Kind = "sentinel-auth"
	EmptyReplica  Kind = "empty-replica"
	BufferLimit   Kind = "buffer-limit"
	SyncTimeout   Kind = "sync-timeout"
	OpenSlot      Kind = "open-slot"
	OutOfMemory   Kind = "out-of-memory"
	HostMemory    Kind = "host-memory"
	Unprotected   Kind = "unprotected-master"

	ClientUnreachable Kind = "client-unreachable"
	ClientRefused     Kind = "client-refused"
	CopiedID          Kind = "copied-id"
	NeedsPassword     Kind = "needs-password"
	BadConfig         Kind = "bad-config"
	MissingPermission Kind = "missing-permission"

	EmptyRestart    Kind = "empty-restart"
	OldSnapshot     Kind = "old-snapshot"
	RestartedMaster Kind = "restarted-master"
	Emptied         Kind = "emptied"
	StalePromotion  Kind = "stale-promotion"
	LostWrites      Kind = "lost-writes"
	Evictions       Kind = "evictions"
	AOFTruncated    Kind = "aof-truncated"

	Unexplained     = Kind(evidence.Unexplained)
	UnexplainedLoss = Kind(evidence.UnexplainedLoss)
)

var (
	addrPattern     = regexp.MustCompile(`[\w.-]+:\d+`)
	sentencePattern = regexp.MustCompile(`(?s).*?(\. |。|$)`)
)

// summarize returns the first sentences of a text that fit, with the nodes' names in place of their addresses.
func summarize(text say.Text, v view.View) say.Text {
	in := func(l say.Lang) string {
		named := addrPattern.ReplaceAllStringFunc(text.In(l), func(addr string) string {
			n := v.Node(v.NodeAt(addr))
			if n.FormerAddrs.Has(addr) {
				return say.Sprintf(l, "%s's old address", "%s 的旧地址", n.ID)
			}
			return v.NodeAt(addr)
		})
		var kept string
		for _, sentence := range sentencePattern.FindAllString(v.WithNames(named), -1) {
			lines := widget.WrapLines(strings.TrimSpace(kept+sentence), SummaryWidth)
			if len(lines) > SummaryLines && kept == "" {
				return widget.Truncate(sentence, SummaryLines*SummaryWidth*7/8) // wrapping wastes some columns
			} else if len(lines) > SummaryLines {
				break
			}
			kept += sentence
		}
		return strings.TrimSpace(kept)
	}
	return say.Text{En: in(say.En), Zh: in(say.Zh)}
}
