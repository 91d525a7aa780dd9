package clusterkit

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"redislab/exercises/kit"
)

func (l Layout) citeEach(ctx context.Context, r *kit.Run, nodes []string) {
	for _, id := range nodes {
		l.cite(ctx, r, id)
	}
}

// citeGroup cites each node's own flags, with a note about all of them: their masters, or else their numbers of slots.
func (l Layout) citeGroup(ctx context.Context, r *kit.Run, nodes []string) {
	var masters, counts []string
	total := 0
	for _, id := range l.Members {
		if slices.Contains(nodes, id) {
			masters = append(masters, l.MasterOf(id))
			counts = append(counts, strconv.Itoa(l.Slots(id)))
			total += l.Slots(id)
		}
	}
	note := r.Say("%s = %d slots", "%s = %d 个槽", strings.Join(counts, "+"), total)
	if !slices.Contains(masters, "") {
		note = r.Say("replicating %s", "复制 %s", strings.Join(slices.Compact(masters), ", "))
	}
	for _, id := range nodes {
		r.CiteFrom(ctx, id, strings.Join(l.running.Node(id).Cluster.Me().Flags, ","), note)
	}
}
