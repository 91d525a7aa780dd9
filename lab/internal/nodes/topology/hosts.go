package topology

import (
	"cmp"
	"fmt"
	"strings"
)

// Beside returns the IDs of the replicas on the same host as their master.
func (t Plan) Beside() []string {
	host := map[string]string{}
	for _, s := range t.Nodes {
		host[s.ID] = s.Host
	}
	var found []string
	for _, s := range t.Nodes {
		if s.Follows != "" && s.Host != "" && s.Host == host[s.Follows] {
			found = append(found, s.ID)
		}
	}
	return found
}

// OnHost returns the IDs of the nodes on a host, or in a rack or zone.
func (t Plan) OnHost(label string) []string {
	var ids []string
	for _, s := range t.Nodes {
		if s.Host == label || strings.HasPrefix(s.Host, label+"/") || strings.HasSuffix(s.Host, "/"+label) {
			ids = append(ids, s.ID)
		}
	}
	return ids
}

// PlanText describes the plan for people: one line for each node, masters first.
func (t Plan) PlanText() string {
	var masters, replicas strings.Builder
	for _, s := range t.Nodes {
		host := cmp.Or(s.Host, "-")
		switch {
		case s.Follows != "":
			fmt.Fprintf(&replicas, "%s on %s: replica of %s\n", s.ID, host, s.Follows)
		case len(s.Slots) > 0:
			first, last := s.Slots[0].First, s.Slots[0].Last
			fmt.Fprintf(&masters, "%s on %s: master of slots %d-%d (%d)\n", s.ID, host, first, last, last-first+1)
		}
	}
	text := masters.String() + replicas.String()
	if beside := t.Beside(); len(beside) > 0 {
		text += "Warning: on the same host as its master: " + strings.Join(beside, ", ") + "\n"
	}
	return strings.TrimSuffix(text, "\n")
}
