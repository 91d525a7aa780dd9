package faults

import (
	"context"
	"slices"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/internal/part/audit"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

func partition() Fault {
	return Fault{
		Name: "partition", Args: "NODE,NODE NODE,NODE", Help: text("split the nodes into groups", "制造网络分区"),
		Undo:  "heal",
		parse: parsePartition, states: linkStates(), Needs: backend.CanFault, Meets: faultlog.Connections,
		Events: []string{view.EventFault},
		Example: fault.Example{
			Topology: "one-to-many:1", Args: "node-1 node-2", Changes: "links", Miss: "partition node-3 node-2",
			MissOn: "one-to-many:2",
		},
		Menu:   fault.Menu{Key: "g", Label: text("partition", "分区"), Note: text("nodes on two sides", "把节点分成两边")},
		Search: fault.Search{Weight: 4, HitsSentinels: true},
	}
}

func parsePartition(args []string) (Run, error) {
	groups := lists.Map(args, func(g string) []string { return strings.Split(g, ",") })
	return replyingOK(func(ctx context.Context, p *Part) error { return p.Partition(ctx, groups...) }), validatePartitionSides(groups)
}

// Partition cuts every link between nodes of different groups.
func (p *Part) Partition(ctx context.Context, groups ...[]string) error {
	entry := faultlog.Fault{Line: partitionText(groups), Meets: faultlog.Connections}
	err := p.cutBetween(&entry, groups)
	entry.Undo = "heal"
	return p.audit.Record(ctx, entry, audit.FailsThroughAll, err)
}

func (p *Part) cutBetween(entry *faultlog.Fault, groups [][]string) error {
	sides := make([][]string, len(groups))
	for i, g := range groups {
		var err error
		if sides[i], err = p.resolveLinkEnds(g...); err != nil {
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
					if err := p.applyRule(entry, view.Fault{Kind: rule.Cut, From: a, To: b}, view.AnyClass); err != nil {
						return err
					}
				}
			}
		}
	}
	entry.Line = partitionText(sides)
	p.fleet.Note("", view.EventFault, entry.Line, map[string]string{"kind": "partition"}) // one event that sums up all the cuts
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
