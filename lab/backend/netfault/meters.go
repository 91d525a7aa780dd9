package netfault

import (
	"cmp"
	"iter"
	"maps"
	"slices"

	"redislab/lab/internal/sockets/meter"
	"redislab/lab/view/rule"
)

// Meter returns a function that counts the connections and dials that a rule has met, also after the rule has ended.
// Call it right after Apply. A rule that has ended by then counts as having met one.
func (f *Fabric) Meter(r rule.Rule) (read func() (count int, isInForce bool)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return cmp.Or(f.meters[r], meter.At(1)).Read
}

// endRules removes some rules, and ends their meters. The caller holds f.mu, and updates the links.
func (f *Fabric) endRules(isEnded func(rule.Rule) bool) {
	f.rules = slices.DeleteFunc(slices.Clone(f.rules), func(r rule.Rule) bool {
		if !isEnded(r) {
			return false
		}
		f.meters[r].End()
		delete(f.meters, r)
		return true
	})
}

// meets reports whether a rule affects either direction of a connection.
func meets(r rule.Rule, e linkKey) bool {
	return r.Touches(e.from, e.to, e.class) || r.Touches(e.to, e.from, e.class)
}

// openUnder returns how many open ends of connections a rule affects. The caller holds f.mu.
func (f *Fabric) openUnder(r rule.Rule) (open int) {
	for l := range f.linksNear(r) {
		if meets(r, l.linkKey) {
			open += int(l.open.Load())
		}
	}
	return open
}

// linksNear yields at least the links between a rule's ends. It avoids a search through all links where it can:
// a partition of a large cluster has thousands of rules, and ten thousands of links.
func (f *Fabric) linksNear(r rule.Rule) iter.Seq[*link] {
	if r.From == rule.AnyNode || r.To == rule.AnyNode || rule.IsClient(r.From) || rule.IsClient(r.To) {
		return maps.Values(f.links)
	}
	var links []*link
	for _, class := range rule.Classes() {
		for _, e := range []linkKey{{r.From, r.To, class}, {r.To, r.From, class}} {
			if l := f.links[e]; l != nil {
				links = append(links, l)
			}
		}
	}
	return slices.Values(links)
}

// countDial counts a new connection for the rules that affect it. The caller holds f.mu.
func (f *Fabric) countDial(e linkKey) {
	if e.from == LabEnd || e.to == LabEnd {
		return
	}
	for _, r := range f.rules {
		if meets(r, e) {
			f.meters[r].Add(1)
		}
	}
}
