package lab

import (
	"slices"
	"time"
)

// ClientView shows how an observed client is doing.
type ClientView struct {
	Name   string    `json:"name"`              // its name on the lab's network
	NodeID string    `json:"node_id,omitempty"` // the node it connected to last; "" for a cluster client, which uses several
	Sent   int       `json:"sent"`              // commands
	Failed int       `json:"failed"`            // of those, without the redirections that a cluster client follows
	Since  time.Time `json:"since,omitzero"`    // start of its longest current outage; zero while its writes work
	Tries  int       `json:"tries,omitempty"`   // writes that failed in that outage
	Slots  string    `json:"slots,omitempty"`   // the slots to which this outage is limited, in a cluster that takes other writes

	// Load is set if the client belongs to a program of [Lab.Load]. Sent and Failed include go-redis's retries and the lab's checks, so
	// the figures to show for it are those in View.Loads.
	Load LoadKind `json:"load,omitempty"`
}

// clientShown is how long a View keeps showing a client that has become quiet.
const clientShown = 3 * time.Second

// clientViews returns the observed clients that are active.
func (l *Lab) clientViews(now time.Time, byAddr map[string]string) []ClientView {
	l.mu.Lock()
	observers := slices.Clone(l.observers)
	l.mu.Unlock()
	var out []ClientView
	for _, o := range observers {
		if v, busy := o.view(now, byAddr); busy {
			out = append(out, v)
		}
	}
	return out
}

func (o *Observer) view(now time.Time, byAddr map[string]string) (v ClientView, busy bool) {
	several, slots := len(o.lab.members()) > 0, map[string]string{}
	for _, n := range o.lab.Nodes() {
		if len(n.spec.Slots) > 0 {
			slots[n.spec.ID] = slotsText(n.spec.Slots)
		}
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	v = ClientView{Name: o.end, Sent: o.seen.Commands, Failed: o.seen.Failed, Load: o.load}
	if several {
		v.Failed -= o.seen.Redirects
	}
	for i := len(o.seen.Dials) - 1; i >= 0 && !several && v.NodeID == ""; i-- {
		d := o.seen.Dials[i]
		if d.Error != "" { // without a master there are thousands of them
			continue
		}
		if n := o.lab.Node(byAddr[d.Addr]); n != nil && !n.spec.Sentinel {
			v.NodeID = n.spec.ID
		}
	}
	if out := o.outages.longestOpen(); out != nil {
		v.Since, v.Tries, v.Slots = out.From, out.Failed, slots[out.Shard]
		if all, _ := together(o.outages.all, max(1, len(slots)), now); all > 0 { // no shard takes any
			v.Since, v.Slots = now.Add(-all), ""
		}
	}
	return v, o.seen.Commands > 0 && now.Sub(o.last) < clientShown
}
