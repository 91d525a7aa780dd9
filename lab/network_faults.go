package lab

import (
	"slices"
	"strings"
	"time"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

// The methods in this file return an error for a fault that the backend lacks, or that names an unknown node. If the
// lab's test ignores this error, it fails.

// Cut stops all traffic between two ends, or only that of the given classes. Open connections stay open but silent, and new ones hang. An
// end is a node's ID, "master" for the node that is master now, a zone or a host, "*" for every node, or ClientEnd.
//
// What was sent over a cut link arrives after Heal, as with TCP, even if its sender was killed in the meantime. So if a write must be lost with
// its master, keep the cut until there is another master.
func (l *Lab) Cut(a, b string, classes ...Class) error {
	return l.applyFault(view.Fault{Kind: rule.Cut, From: a, To: b}, classes)
}

// CutOneWay stops what from sends to to. The other direction keeps working.
func (l *Lab) CutOneWay(from, to string, classes ...Class) error {
	return l.applyFault(view.Fault{Kind: rule.Cut, From: from, To: to, OneWay: true}, classes)
}

// Isolate cuts a node off from every other node, or a zone or host from all nodes outside of it. Clients still reach it, unless you also call Cut(id, lab.ClientEnd).
func (l *Lab) Isolate(id string, classes ...Class) error {
	return l.applyFault(view.Fault{Kind: rule.Cut, From: id, To: rule.AnyNode}, classes)
}

// Partition cuts every link between nodes of different groups. Nodes that are in no group keep all their links.
func (l *Lab) Partition(groups ...[]string) error {
	entry := faultlog.Fault{Line: partitionText(groups), Meets: faultlog.Connections}
	err := l.partition(&entry, groups)
	entry.Undo = "heal"
	return l.record(entry, failsThroughAll, err)
}

func (l *Lab) partition(entry *faultlog.Fault, groups [][]string) error {
	sides := make([][]string, len(groups))
	for i, g := range groups {
		var err error
		if sides[i], err = l.resolveLinkEnds(g...); err != nil {
			return say.Errorf("partition: %w", "网络分区：%w", err)
		}
	}
	if err := validatePartitionSides(sides); err != nil {
		return say.Errorf("partition: %w", "网络分区：%w", err)
	}
	for i, g := range sides {
		for _, other := range sides[i+1:] {
			for _, a := range g {
				for _, b := range other {
					if err := l.applyRule(entry, view.Fault{Kind: rule.Cut, From: a, To: b}, AnyClass); err != nil {
						return err
					}
				}
			}
		}
	}
	entry.Line = partitionText(sides)
	l.Note("", EventFault, entry.Line, map[string]string{"kind": "partition"}) // one event that sums up all the cuts
	return nil
}

// partitionText returns a partition in the form in which it is typed.
func partitionText(sides [][]string) string {
	text := "partition"
	for _, side := range sides {
		text += " " + strings.Join(side, ",")
	}
	return text
}

// Delay makes every byte between two ends arrive later by d, in each direction. So a round trip takes 2d longer, and a new connection
// that begins with a greeting 4d. d is at most an hour.
func (l *Lab) Delay(a, b string, d time.Duration, classes ...Class) error {
	return l.applyFault(view.Fault{Kind: rule.Delay, From: a, To: b, Delay: d}, classes)
}

// Drop loses each packet between two ends with probability p, above 0 and at most 1. Since TCP sends lost packets again after 200 ms, 400
// ms …, the ends notice stalls, and a reset when a packet is lost too often.
func (l *Lab) Drop(a, b string, p float64, classes ...Class) error {
	return l.applyFault(view.Fault{Kind: rule.Drop, From: a, To: b, Probability: p}, classes)
}

// Apply adds a fault, for example one that rule.ParseRule has read from text. [Lab.Do] takes the text itself.
func (l *Lab) Apply(f view.Fault) error { return l.applyFault(f, nil) }

// Heal ends all faults, including those of [Lab.Answer].
func (l *Lab) Heal() error {
	plane := l.backend.Faults()
	if plane == nil {
		return l.recordRefusal("heal", backend.Lacks(l.backend, CanFault))
	}
	plane.Heal()
	l.cannedAnswers.Clear()
	l.names.Repair(l.Nodes()...)
	l.publishEvent("", EventHealed, say.Textf("all links healed", "所有链路已恢复"), nil)
	return l.record(change("heal"), failsIfUnknown, nil)
}

// HealLink ends the faults that were set between exactly these two ends, in either order. Its event names the faults
// that it leaves on those ends, such as that of [Lab.Isolate].
func (l *Lab) HealLink(a, b string) error {
	_, err := l.healLink(a, b)
	return err
}

// healLink is HealLink, and returns the faults that it leaves, as a list in text.
func (l *Lab) healLink(a, b string) (left string, err error) {
	plane, line := l.backend.Faults(), "heal "+a+" "+b
	if plane == nil {
		return "", l.recordRefusal(line, backend.Lacks(l.backend, CanFault))
	}
	a, b, links, err := l.resolveLinks(a, b)
	if err != nil {
		return "", l.recordRefusal(line, say.Errorf("heal: %w", "恢复链路：%w", err))
	}
	before := len(plane.Rules())
	for _, ends := range links {
		plane.HealLink(ends[0], ends[1])
	}
	after := plane.Rules()
	hasEnded := len(after) < before
	entry, text := namedRepair("heal "+a+" "+b, hasEnded), say.Textf("link %s %s healed", "链路 %s %s 已恢复", a, b)
	if !hasEnded {
		text = say.Textf("no fault was set between %s and %s", "%s 和 %s 之间没有设置故障", a, b)
	}
	if left = describeFaultsOn(links, after); left != "" {
		entry.Hint = say.Textf("still in force: %s", "仍然生效：%s", left)
		text = say.Textf("%s; %s", "%s；%s", text, entry.Hint)
	}
	l.publishEvent("", EventHealed, text, map[string]string{"from": a, "to": b})
	return left, l.record(entry, failsIfUnknown, nil)
}

// describeFaultsOn lists the first few faults that name an end of some links, or affect one of those links.
func describeFaultsOn(links [][2]string, faults []view.Fault) string {
	const maxListed = 3
	isNear := func(f view.Fault) bool {
		return slices.ContainsFunc(links, func(ends [2]string) bool {
			namesAnEnd := func(end string) bool { return end != rule.AnyNode && slices.Contains(ends[:], end) }
			isOnLink := f.Touches(ends[0], ends[1], f.Class) || f.Touches(ends[1], ends[0], f.Class)
			return namesAnEnd(f.From) || namesAnEnd(f.To) || isOnLink
		})
	}
	lines := lists.Map(lists.Filter(faults, isNear), view.Fault.String)
	if len(lines) > maxListed {
		lines = append(lines[:maxListed], "…")
	}
	return strings.Join(lines, ", ")
}

// Faults returns the faults in force.
func (l *Lab) Faults() []view.Fault {
	if plane := l.backend.Faults(); plane != nil {
		return plane.Rules()
	}
	return nil
}

// restoreFaults applies faults that Faults has returned, without events.
func (l *Lab) restoreFaults(faults []view.Fault) error {
	for _, f := range faults {
		if need, ok := missingCapability(l.backend.Capabilities(), f); ok {
			return backend.Lacks(l.backend, need)
		}
		if err := l.backend.Faults().Apply(f); err != nil {
			return err
		}
	}
	return nil
}

// applyFault applies a fault to some classes of links, and records it.
func (l *Lab) applyFault(f view.Fault, classes []Class) error {
	if len(classes) == 0 {
		classes = []Class{f.Class}
	}
	f.Class = AnyClass
	entry := faultlog.Fault{Line: f.String(), Meets: faultlog.Connections, Duration: f.Delay}
	err := l.applyRule(&entry, f, classes...)
	if !slices.Contains(classes, AnyClass) {
		for _, class := range classes {
			entry.Line += " " + string(class)
		}
	}
	return l.record(entry, failsThroughAll, err)
}

// applyRule applies a fault to some classes of the links between its ends, and adds them to an entry for the record.
// It gives that entry a line with the real ends, but without the classes.
func (l *Lab) applyRule(entry *faultlog.Fault, f view.Fault, classes ...Class) (err error) {
	asked := f
	asked.Class = classes[0]
	defer func() {
		if err != nil {
			err = say.Errorf("fault %q: %w", "故障 %q：%w", asked, err)
		}
	}()
	from, to, links, err := l.resolveLinks(f.From, f.To)
	if err != nil {
		return err
	}
	f.From, f.To = from, to
	if need, ok := missingCapability(l.backend.Capabilities(), f); ok {
		return backend.Lacks(l.backend, need)
	}
	if f.Kind == rule.Cut && l.wasViewed.Load() && len(l.Faults()) == 0 {
		l.View(l.ctx) // islands count their writes from the last View, so take one now
	}
	plane, line := l.backend.Faults(), f.String()
	for _, class := range classes {
		f.Class, asked.Class = class, class
		for _, ends := range links {
			one := f
			one.From, one.To = ends[0], ends[1]
			if err := plane.Apply(one); err != nil {
				return err
			}
			entry.Links = append(entry.Links, one)
			if plane, ok := plane.(meteredPlane); ok {
				entry.Meters = append(entry.Meters, plane.Meter(one))
			}
		}
		entry.Line, entry.Undo = line, "heal "+from+" "+to
		entry.OtherUndos = []string{"heal " + to + " " + from}
		l.Note("", EventFault, f.String(), map[string]string{"from": f.From, "to": f.To, "kind": string(f.Kind)})
	}
	return nil
}

// resolveLinkEnds returns the ends of links that names stand for. A role stands for the node that has it now, and a zone or host for its nodes.
func (l *Lab) resolveLinkEnds(names ...string) (ends []string, err error) {
	for _, name := range names {
		if name == endpointName && l.EndpointAddr() != "" {
			name = view.EndpointEnd
		}
		if name == rule.AnyNode || rule.IsClient(name) {
			ends = append(ends, name)
			continue
		}
		nodes, err := l.FindNodes(l.ctx, name)
		if err != nil {
			return nil, say.Errorf("%w; %q stands for all nodes, %q for clients", "%w；%q 表示所有节点，%q 表示客户端",
				err, rule.AnyNode, ClientEnd)
		}
		for _, n := range nodes {
			ends = append(ends, n.ID())
		}
	}
	return ends, nil
}

// resolveLinks returns the links between two names, and the names for events, in which a role is replaced by its node. Opposite a zone or
// host with several nodes, "*" means the nodes outside of it.
func (l *Lab) resolveLinks(a, b string) (from, to string, links [][2]string, err error) {
	names, sides := [2]string{a, b}, [2][]string{}
	for i, name := range names {
		if sides[i], err = l.resolveLinkEnds(name); err != nil {
			return "", "", nil, err
		}
		if len(sides[i]) == 1 {
			names[i] = sides[i][0]
		}
	}
	for i, name := range names {
		if other := sides[1-i]; name == rule.AnyNode && len(other) > 1 {
			sides[i] = slices.DeleteFunc(l.nodeIDs(), func(id string) bool { return slices.Contains(other, id) })
		}
	}
	for _, x := range sides[0] {
		for _, y := range sides[1] {
			if x != y || len(sides[0])+len(sides[1]) == 2 {
				links = append(links, [2]string{x, y})
			}
		}
	}
	return names[0], names[1], links, nil
}

func missingCapability(c Capabilities, f view.Fault) (Capability, bool) {
	switch {
	case !c.Faults:
		return CanFault, true
	case f.OneWay && !c.OneWay:
		return CanOneWay, true
	case f.Kind != rule.Cut && !c.Delay:
		return CanDelay, true
	}
	return "", false
}

// validatePartitionSides says what is wrong with the sides of a partition.
func validatePartitionSides(groups [][]string) error {
	if len(groups) < 2 {
		return say.Errorf("a partition has two groups of nodes or more, not %d", "网络分区至少要有两组节点，现在是 %d 组", len(groups))
	}
	all := slices.Concat(groups...)
	for i, name := range all {
		if name == "" {
			return say.Errorf("a node has no name", "有个节点没有名字")
		}
		if slices.Contains(all[:i], name) {
			return say.Errorf("%q is named twice", "%q 写了两次", name)
		}
	}
	return nil
}

// Bandwidth limits the link between two ends to a number of bytes per second, in each direction. The connections of one class share that.
func (l *Lab) Bandwidth(a, b string, perSecond int64, classes ...Class) error {
	return l.applyFault(view.Fault{Kind: rule.Bandwidth, From: a, To: b, Bandwidth: perSecond}, classes)
}

// applyBandwidths limits the healthy links of nodes as their settings say.
func (l *Lab) applyBandwidths(nodes []NodeSpec) error {
	for _, s := range nodes {
		perSecond := s.SizeSetting(backend.BandwidthSetting)
		if perSecond == 0 {
			continue
		}
		plane, ok := l.backend.Faults().(interface{ SetBandwidth(string, int64) error })
		if !ok {
			return backend.Lacks(l.backend, CanDelay)
		}
		if err := plane.SetBandwidth(s.ID, perSecond); err != nil {
			return say.Errorf("node %s: %w", "%s：%w", s.ID, err)
		}
	}
	return nil
}
