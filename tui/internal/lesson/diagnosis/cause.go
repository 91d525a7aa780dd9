package diagnosis

import (
	"regexp"
	"strings"

	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/tui/internal/ui/widget"
)

// Cause is something that is wrong in a lab, or that has lost data there.
type Cause struct {
	Kind     kinds.Kind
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
