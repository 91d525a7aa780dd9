package binding

import (
	"context"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/view"
)

// usageMarks change when somebody changes a node. They spare a loan its own reset, if the last loan's is still good.
type usageMarks map[string]string

// routineCommand matches what the lab, the replicas and the sentinels send all the time. None of it changes a node.
var routineCommand = regexp.MustCompile(`^cmdstat_(ping|info|role|auth|hello|select|dbsize|replconf|psync|publish|` +
	`subscribe|config\|get|client\|(setname|setinfo|list)|cluster\|(info|nodes|myid))$`)

// usageMarks returns how often each data node has run each other command, and the file in which each sentinel saves
// every change. It returns nil if it can't tell.
func (p *Part) usageMarks(ctx context.Context) usageMarks {
	if len(p.fleet.Sentinels()) > 0 {
		p.fleet.SyncFiles()
	}
	marks := usageMarks{}
	for _, n := range p.fleet.Nodes() {
		if n.Spec().Sentinel {
			config, err := os.ReadFile(n.ConfigFile())
			if err != nil {
				return nil
			}
			marks[n.ID()] = string(config)
			continue
		}
		replies, err := n.Probe(ctx, []string{"INFO", "commandstats"})
		if err != nil || replies[0].Err() != nil {
			return nil
		}
		for name, stats := range view.ParseInfo(replies[0].Text) {
			if !routineCommand.MatchString(name) {
				marks[n.ID()+" "+name], _, _ = strings.Cut(stats, ",")
			}
		}
	}
	return marks
}

// isAsResetLeftIt reports whether the lab was reset for a loan, and nobody has changed it since.
func (p *Part) isAsResetLeftIt(ctx context.Context) bool {
	before := p.afterReset
	isFault := func(e faultlog.Entry) bool { return e.Line != "reset" }
	if before == nil || slices.ContainsFunc(p.audit.EntriesSinceReset(), isFault) {
		return false
	}
	now := p.usageMarks(ctx)
	return now != nil && maps.Equal(before, now)
}
