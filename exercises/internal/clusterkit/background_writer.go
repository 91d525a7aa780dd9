package clusterkit

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// WritesRecovered returns an error unless the program's writes have failed for a while and now work.
func WritesRecovered(r *kit.Run) error {
	_, found, err := WriterOutages(r)
	switch {
	case err != nil:
		return err
	case len(found) == 0:
		return r.Errorf("no write has failed", "还没有写入失败")
	case found[len(found)-1].To.IsZero():
		return r.Errorf("writes still fail", "写入仍然失败")
	}
	return nil
}

// IgnoreOutages waits until the program can write again. The next step ignores all outages so far.
func IgnoreOutages(ctx context.Context, r *kit.Run) error {
	err := r.Until(ctx, ElectionTimeout, r.Say("writes work again", "写入恢复"), func(context.Context) error { return WritesRecovered(r) })
	if err != nil {
		return err
	}
	seen, _, err := WriterOutages(r)
	IgnoredOutageCountVal.Set(r, len(seen.Outages))
	return err
}

// StartWriter starts a program that writes to all three masters all the time.
func StartWriter(ctx context.Context, r *kit.Run) error {
	return KeepWriting(ctx, r, []int{FirstSlot1, FirstSlot2, FirstSlot3})
}

// StartRedirectedWriter is like StartWriter, but the program learns that a slot has moved only from a redirection. Other programs reload
// their slot map every second, to get past a dead master, and so may never be redirected.
func StartRedirectedWriter(ctx context.Context, r *kit.Run) error {
	return KeepWriting(ctx, r, []int{FirstSlot1, FirstSlot2, FirstSlot3}, func(o *redis.ClusterOptions) { o.ClusterStateReloadInterval = time.Hour })
}

// ProgramKey returns the list in a slot to which a lesson's program writes, such as "orders:2817".
func ProgramKey(slot int) string {
	for i := 1; ; i++ {
		key := "orders:" + strconv.Itoa(i)
		if view.SlotOf(key) == slot {
			return key
		}
	}
}

// KeepWriting starts a program that writes to one key in each of these slots, in turn. A slot that is listed again
// gets another key.
func KeepWriting(ctx context.Context, r *kit.Run, slots []int, opts ...func(*redis.ClusterOptions)) error {
	var keys []string
	for i, slot := range slots {
		key := ProgramKey(slot)
		if slices.Contains(keys, key) {
			key = "{" + key + "}:" + strconv.Itoa(i)
		}
		keys = append(keys, key)
	}
	seen := r.Lab.NewObserver()
	client := seen.ClusterClient(append(opts, func(o *redis.ClusterOptions) {
		o.ConnMaxIdleTime = time.Second // drop idle connections, because their node may have restarted; go-redis only notices that on its own connections, not on the lab's
	})...)
	const limit = 20 * time.Second // each master either answers or is dead, so only a busy machine is slow
	return expect.KeepWriting(ctx, r, seen, client, limit, keys...)
}

// IgnoredWritesVal has the writes to ignore in CountLostWrites: they belong to an earlier step.
const IgnoredWritesVal kit.Key[lab.Report] = "ledger-before"

// CountLostWrites returns how many acknowledged writes the cluster no longer has, and says so.
func CountLostWrites(ctx context.Context, r *kit.Run) (n int, seen string, err error) {
	c := r.Lab.ClusterClient()
	defer func() { _ = c.Close() }()
	if err := r.Lab.Ledger().Verify(ctx, c); err != nil {
		return 0, "", err
	}
	now, before := r.Lab.Ledger().Report(), IgnoredWritesVal.Or(r, lab.Report{})
	n = now.Lost - before.Lost
	all := now.Acknowledged - before.Acknowledged
	seen = r.Say("all %d writes found", "%d 次写入全部找到", all)
	if n != 0 {
		seen = r.Say("%d of %d writes lost", "写入丢失 %d 次，共 %d 次", n, all)
	}
	r.Cite(ctx, "", seen)
	return n, seen, nil
}

// IsAnythingLost reports whether the cluster lacks acknowledged writes.
func IsAnythingLost(ctx context.Context, r *kit.Run) (bool, error) {
	n, _, err := CountLostWrites(ctx, r)
	return n > 0, err
}

// NoWritesLost expects the cluster to have every acknowledged write.
func NoWritesLost() kit.Check {
	return expect.That("no acknowledged write is lost", "已确认的写入一条也没有丢", func(ctx context.Context, r *kit.Run) (string, error) {
		n, seen, err := CountLostWrites(ctx, r)
		if err == nil && n > 0 {
			err = r.Errorf("the cluster lacks %s", "集群中缺少 %s 条已确认的写入", kit.Count(n, "acknowledged write", "acknowledged writes"))
		}
		return seen, err
	})
}

// SomeWritesLost expects the cluster to lack acknowledged writes.
func SomeWritesLost() kit.Check {
	return expect.That("writes that it had acknowledged are gone", "它确认过的部分写入已丢失", func(ctx context.Context, r *kit.Run) (string, error) {
		n, seen, err := CountLostWrites(ctx, r)
		if err != nil {
			return "", err
		}
		if n == 0 {
			return seen, r.Errorf("all acknowledged writes are still there", "已确认的写入都还在")
		}
		r.Measure("acknowledged and lost", "已确认却丢失的写入", n)
		return seen, nil
	})
}

// IgnoredOutageCountVal is the number of outages to ignore in NoFailedWrites: the learner caused them in an earlier step.
const IgnoredOutageCountVal kit.Key[int] = "outages-before"

// SlotNotServedReply is the error of a node that knows no master for a slot.
const SlotNotServedReply = "CLUSTERDOWN Hash slot not served"

// IsHandoverGap reports whether an outage is only the moment of a failover in which Redis 7.0 returns SlotNotServedReply: a node has heard from the
// old master that it is a replica now, but not yet from the new one that it has the slots. Whether a program meets it depends on the speed
// of the machine.
//
// The new master has told all nodes before the old one gives up. A node that hears nothing from it for the node timeout considers it
// failed, so no moment lasts that long. At any other time, the slot really has no master.
func IsHandoverGap(events []view.Event, o view.Outage, timeout time.Duration) bool {
	if !strings.Contains(o.First, SlotNotServedReply) || o.To.IsZero() {
		return false
	}
	return slices.ContainsFunc(handoverTimes(events, o.Shard), func(at time.Time) bool {
		// The write may have been sent before the handover: the old master holds writes back during a manual failover.
		return !o.To.Before(at) && !o.To.After(at.Add(timeout)) && o.To.Sub(o.From) < timeout
	})
}

// handoverTimes returns when a master of the shard began to follow the node that had replaced it.
func handoverTimes(events []view.Event, shard string) (at []time.Time) {
	master := shard
	for _, e := range events {
		if e.Kind == event.ClusterFollow && e.Node == master {
			at, master = append(at, e.At), e.Fields["node"]
		}
	}
	return at
}

// WriterOutages returns what the program has experienced so far, and how often its writes failed for a while. It omits handover gaps.
func WriterOutages(r *kit.Run) (seen lab.Seen, found []view.Outage, err error) {
	program, err := expect.Program.Get(r)
	if err != nil {
		return seen, nil, err
	}
	seen = program.Seen()
	r.CiteSource(kit.FromProgram)
	events, timeout := r.Lab.Events(), NodeTimeoutVal.Or(r, 0)
	found = slices.DeleteFunc(slices.Clone(seen.Outages[IgnoredOutageCountVal.Or(r, 0):]), func(o view.Outage) bool { return IsHandoverGap(events, o, timeout) })
	return seen, found, nil
}

// NoFailedWrites expects that none of the program's writes has failed, and that settle has passed since a node was last started.
func NoFailedWrites(settle time.Duration) kit.Check {
	c := expect.That("the program saw no failed write", "程序没有遇到失败的写入", func(_ context.Context, r *kit.Run) (string, error) {
		seen, found, err := WriterOutages(r)
		if err != nil {
			return "", err
		}
		if len(found) > 0 {
			err = r.Errorf("writes failed, first with %s", "写入失败，第一个错误：%s", found[0].First)
		} else if settle > 0 && wasStartedWithin(r, settle) {
			err = r.Errorf("writes must work for %s after the last restart", "最后一次重启之后，写入要保持正常 %s", kit.Seconds(settle))
		}
		return r.Say("%s, %s, %s", "命令 %s 条，重定向 %s 次，写入中断 %s 次",
			kit.Count(seen.Commands, "command", "commands"), kit.Count(seen.Redirects, "redirection", "redirections"),
			kit.Count(len(found), "write outage", "write outages")), err
	})
	c.Lost = func(r *kit.Run) bool {
		_, found, err := WriterOutages(r)
		now, timeout := r.Lab.Clock().Now(), NodeTimeoutVal.Or(r, 0)
		return err == nil && slices.ContainsFunc(found, func(o view.Outage) bool {
			// The moment between two owners may still go on, and real nodes may report the failover late.
			return !strings.Contains(o.First, SlotNotServedReply) || now.Sub(o.From) > timeout
		})
	}
	return c
}

// wasStartedWithin reports whether a node was started less than d ago.
func wasStartedWithin(r *kit.Run, d time.Duration) bool {
	starts := EventsOfKind(r, view.EventStarted, "")
	return len(starts) > 0 && r.Lab.Clock().Now().Sub(starts[len(starts)-1].At) < d
}
