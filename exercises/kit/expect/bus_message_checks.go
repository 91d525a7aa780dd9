package expect

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"redislab/exercises/kit"
)

// BusMessages reads a counter of cluster bus messages from CLUSTER INFO, such as "ping_sent". Redis leaves out counters that
// are 0.
func BusMessages(ctx context.Context, r *kit.Run, node, kind string) (int64, error) {
	text, err := Ask(ctx, r, node, "CLUSTER", "INFO")
	if err != nil {
		return 0, err
	}
	_, after, found := strings.Cut(text, "cluster_stats_messages_"+kind+":")
	if !found {
		r.Cite(ctx, "cluster_stats_messages_"+kind+":0", r.Say("Redis omits a count of 0", "Redis 不列出为 0 的计数"))
		return 0, nil
	}
	number, _, _ := strings.Cut(after, "\r\n")
	r.Cite(ctx, "cluster_stats_messages_"+kind+":"+number, "")
	return strconv.ParseInt(number, 10, 64)
}

// BusMessagesRise expects a counter of bus messages, or the sum of several, to grow during the step.
func BusMessagesRise(node string, kinds ...string) kit.Check {
	name := strings.Join(kinds, " + ")
	return increasedBy(kit.T(
		fmt.Sprintf("CLUSTER INFO on %s: messages_%s rises", node, name),
		fmt.Sprintf("%s 的 CLUSTER INFO：messages_%s 增加", node, name)),
		node, "cluster_stats_messages_"+name, 1, true, func(ctx context.Context, r *kit.Run) (sum int64, err error) {
			for _, kind := range kinds {
				n, err := BusMessages(ctx, r, node, kind)
				if err != nil {
					return 0, err
				}
				sum += n
			}
			return sum, nil
		}).In(GossipWithin)
}
