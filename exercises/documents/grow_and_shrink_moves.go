package documents

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/view"
)

const labKeyPrefix = "item:"

// labKeys returns the names of count keys. Up to half of them come in groups that share a slot, so that its move takes
// a full MIGRATE of ten keys and a second one. The groups are spread evenly, from the last slots down.
func labKeys(count int) (keys []string) {
	const groupSize = 12
	groups := count / 2 / groupSize
	for group, tag := 0, 0; group < groups; tag++ {
		stride := view.SlotCount / groups
		below := view.SlotCount - group*stride - view.SlotOf(strconv.Itoa(tag))
		if below <= 0 || below > stride/2 {
			continue
		}
		for i := range groupSize {
			keys = append(keys, fmt.Sprintf("%s{%d}:%d", labKeyPrefix, tag, i))
		}
		group++
	}
	for i := len(keys); i < count; i++ {
		keys = append(keys, fmt.Sprint(labKeyPrefix, i))
	}
	return keys
}

// addKeys writes to each master directly, since the lab's cluster client may ask the two new nodes for the slot map.
func addKeys(count int) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		l, err := clusterkit.ReadLayout(ctx, r)
		if err != nil {
			return err
		}
		keys := labKeys(count)
		for _, master := range l.Masters() {
			pipe := r.Lab.MustNode(master).Client().Pipeline()
			for i, key := range keys {
				if l.Owner(view.SlotOf(key)) == master {
					pipe.SetNX(ctx, key, i, 0)
				}
			}
			if _, err := pipe.Exec(ctx); err != nil {
				return err
			}
		}
		return nil
	}
}

// countLabKeys counts those of the lab's keys that are on the masters of their slots.
func countLabKeys(ctx context.Context, r *kit.Run, l clusterkit.Layout) (count int, err error) {
	for _, master := range l.Masters() {
		keys, err := r.Lab.MustNode(master).Client().Keys(ctx, labKeyPrefix+"*").Result()
		if err != nil {
			return 0, err
		}
		for _, key := range keys {
			if l.Owner(view.SlotOf(key)) == master {
				count++
			}
		}
	}
	return count, nil
}

// keysAtStart is what the masters had when the learner's turn began.
type keysAtStart struct {
	Masters   []string
	Keys      int
	Deletions int64
}

// countDeletions counts the commands with which a learner may remove keys. A master doesn't count MIGRATE among them.
func countDeletions(ctx context.Context, r *kit.Run, masters []string) (int64, error) {
	return countCalls(ctx, r, masters, "del", "unlink", "getdel", "rename", "expire", "pexpire", "flushall", "flushdb")
}

// expectNoKeyLost expects the masters to have a key of the learner's, and all of the lab's keys that they had when the
// step began. The lab's keys don't count if the learner has deleted keys or disturbed a node, since no command brings
// them back.
func expectNoKeyLost(key string) kit.Check {
	const startVal kit.Key[keysAtStart] = "keys-at-start"
	name := kit.Textf("the masters have %s, and the move has lost no key", "主节点上有 %s，且迁移没有丢失任何键", key)
	judge := func(ctx context.Context, r *kit.Run, l clusterkit.Layout) (string, error) {
		start := startVal.Or(r, keysAtStart{})
		count, err := countLabKeys(ctx, r, l)
		if err != nil {
			return "", err
		}
		seen := r.Say("%d of %d on all masters", "各主节点共有 %d 个，原有 %d 个", count, start.Keys)
		for _, master := range l.Masters() {
			r.CiteFrom(ctx, master, "…", seen)
		}
		if count >= start.Keys || len(expect.Events(r, isUpheaval)) > 0 {
			return seen, nil
		}
		deletions, err := countDeletions(ctx, r, start.Masters)
		if err != nil {
			return "", err
		}
		return seen, expect.ErrorIf(r, deletions == start.Deletions, "keys are missing", "缺少一些键")
	}
	c := clusterkit.AboutLayout(name.En, name.Zh, judge)
	c.Begin = func(ctx context.Context, r *kit.Run) error {
		l, err := clusterkit.ReadLayout(ctx, r)
		if err != nil {
			return err
		}
		start := keysAtStart{Masters: l.Masters()}
		if start.Keys, err = countLabKeys(ctx, r, l); err != nil {
			return err
		}
		if start.Deletions, err = countDeletions(ctx, r, start.Masters); err != nil {
			return err
		}
		startVal.Set(r, start)
		return expect.MarkTurn(ctx, r)
	}
	return expect.Provided(c, clusterkit.Stored(key))
}

// expectFollowsTaker expects an emptied master that has become a replica to follow a master with one of its slots,
// unless the learner has given it another.
func expectFollowsTaker(leaver kit.Role) kit.Check {
	const slotsVal kit.Key[[]view.Slots] = "last-slots"
	c := aboutLayout(func(ctx context.Context, r *kit.Run, l clusterkit.Layout) (string, error) {
		id, had := leaver.In(r), slotsVal.Or(r, nil)
		master := l.MasterOf(id)
		wasOurs := func(slot int) bool {
			return slices.ContainsFunc(had, func(s view.Slots) bool { return s.First <= slot && slot <= s.Last })
		}
		if master == "" || len(had) == 0 || slices.ContainsFunc(slotsOf(l, master), wasOurs) {
			return "", nil
		}
		orders, err := countCalls(ctx, r, []string{id}, "cluster|replicate")
		if err != nil {
			return "", err
		}
		return "", expect.ErrorIf(r, orders == 0, "it replicates %s, which took none of its slots",
			"它在复制 %s，而后者没有接收它的槽", master)
	})
	c.Begin = func(ctx context.Context, r *kit.Run) error {
		own, err := ownView(ctx, r, leaver.In(r))
		if err == nil {
			slotsVal.Set(r, own.Me().Slots)
		}
		return err
	}
	return c
}

// expectSizeOfMasters expects cluster_size to count only the masters that have slots.
func expectSizeOfMasters(member string) kit.Check {
	return aboutLayout(func(ctx context.Context, r *kit.Run, l clusterkit.Layout) (string, error) {
		return expect.ClusterInfo(member, "cluster_size", fmt.Sprint(len(l.Masters()))).Probe(ctx, r)
	})
}

// hadJoinedVal is set if the new master was a member before the learner's turn, and so may have been given slots.
const hadJoinedVal kit.Key[bool] = "had-joined"

func noteMembership(node kit.Role) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		l, err := clusterkit.ReadLayout(ctx, r)
		hadJoinedVal.Set(r, l.Has(node.In(r)))
		return err
	}
}

func answerSlotsOfNewcomer(node kit.Role) func(context.Context, *kit.Run) (string, error) {
	return func(ctx context.Context, r *kit.Run) (string, error) {
		l, err := clusterkit.ReadLayout(ctx, r)
		switch slots := l.Slots(node.In(r)); {
		case slots == 0 || hadJoinedVal.Or(r, false):
			return "none", err
		case slots == view.SlotCount/4:
			return "share", err
		}
		return "gradual", err
	}
}
