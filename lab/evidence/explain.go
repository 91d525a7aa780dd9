package evidence

import (
	"slices"
	"time"
)

// Explain returns what the evidence shows, or an error if the input has nothing from Redis. It empties the Input.
func (in *Input) Explain() (*Report, error) {
	st, err := in.state()
	if err != nil {
		return nil, err
	}
	return st.report(rules), nil
}

// state empties the Input.
func (in *Input) state() (*state, error) {
	j := joiner{warnings: in.warnings, hostZone: in.hostZone, state: &state{
		Report: emptyReport(in.files), circumstances: circumstances{in.IsPractice, in.Today, in.Observations},
		sources: in.sources, unanswered: in.unanswered, errors: in.relevantErrors(),
	}}
	if in.zone != nil {
		j.statedZone = time.Duration(*in.zone) * time.Minute
	}
	in.attachUsers()
	unusable, checker, configs := in.checkUsable(), in.Checker, in.wholeConfigs
	*in = Input{}
	if unusable != nil {
		return nil, unusable
	}
	j.join()
	j.present = newPresent(j.state)
	reduce(j.state)
	j.refused = j.findRefusedLines(checker, configs)
	return j.state, nil
}

func emptyReport(files []File) Report {
	return Report{Files: files, Timeline: []*Entry{}, Failovers: []Failover{}, Warnings: []Warning{},
		byKey: map[string]*Node{}, byName: map[string]*Node{}}
}

// joiner is the last reader. It works out which sources and addresses are the same node, and puts all logs on one timeline.
type joiner struct {
	*state
	warnings   warnings
	statedZone time.Duration  // of the logs that state theirs
	hostZone   *time.Duration // of the machine on which the logs were read, if their files say so
}

func (j *joiner) join() {
	j.addYears()
	j.foldSamples()
	for _, s := range j.sources {
		s.parseEntries()
		s.parseSnapshots()
	}
	j.joinSources()
	j.unaligned = j.alignClocks()
	j.alignByReplies()
	for _, s := range j.sources {
		j.Timeline = append(j.Timeline, s.entries...)
	}
	slices.SortStableFunc(j.Timeline, func(x, y *Entry) int { return x.At.Compare(y.At) })
	j.joinMentions()
	j.nameNodes()
	j.listWarnings()
	j.zoneMin, j.zoneMax = j.timelineOffset()
	j.dropOldReplies()
	j.snapshots = j.findLatestSnapshots()
	for _, s := range j.sources {
		if s.isCollected && s.info["cluster_stats_messages_received"] == "0" { // the cluster may know only its old address
			j.mention(s.id, s.addr, false)
		}
	}
}
