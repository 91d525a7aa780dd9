package expect

import (
	"cmp"
	"context"
	"strings"

	"redislab/exercises/kit"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// A master's counters add up the resyncs of all its replicas, and every PSYNC that somebody types. So the checks in
// this file also read the events, which say whose resync it was.

// Resync is a master's reply to PSYNC.
type Resync string

// The kinds of resync.
const (
	NoResync      Resync = ""
	FullResync    Resync = "FULLRESYNC"
	PartialResync Resync = "CONTINUE"
)

func (kind Resync) text() kit.Text {
	if kind == FullResync {
		return kit.T("a full resync", "全量复制")
	}
	return kit.T("a partial resync", "部分复制")
}

func (s Syncs) count(kind Resync) int64 {
	if kind == FullResync {
		return s.Full
	}
	return s.Partial
}

// syncsStoredAtVal is the number of the last event before StoreSyncs.
func syncsStoredAtVal(master string) kit.Key[uint64] { return kit.Key[uint64]("syncs-at:" + master) }

func eventsSinceSyncsStored(r *kit.Run, master string) (since []view.Event) {
	from := syncsStoredAtVal(master).Or(r, 0)
	for _, e := range r.Events() {
		if e.Seq > from {
			since = append(since, e)
		}
	}
	return since
}

// resyncIn returns the resync that an event's node has got as a replica.
func resyncIn(e view.Event) Resync {
	switch {
	case e.Fields["replica"] != "": // a master's side of it
		return NoResync
	case e.Kind == event.FullSync:
		return FullResync
	case e.Kind == event.Continue:
		return PartialResync
	}
	return NoResync
}

// resyncOf returns a replica's latest resync. If the replica has been down, it returns the one with which it came back.
func resyncOf(replica string, events []view.Event) (got Resync) {
	hasEnded := false
	for _, e := range events {
		if e.Node != replica {
			continue
		}
		isSettled := hasEnded && got != NoResync
		if e.Kind == view.EventKilled || e.Kind == view.EventStopped || e.Kind == view.EventExited {
			got, hasEnded = NoResync, true
		} else if resyncIn(e) != NoResync && !isSettled {
			got = resyncIn(e)
		}
	}
	return got
}

func latestResyncOf(replica string, events []view.Event) (got Resync) {
	for _, e := range events {
		if e.Node == replica {
			got = cmp.Or(resyncIn(e), got)
		}
	}
	return got
}

// ReplicaResynced expects a replica to be attached to a master, after a resync of this kind since StoreSyncs. The
// latest resync counts, or the first one after the replica was down. Those of other replicas and clients don't.
func ReplicaResynced(replica, master string, want Resync) kit.Check {
	return resynced(replica, master, want, resyncOf)
}

// ReplicaReconnected is like ReplicaResynced for a step about a broken link. The latest resync counts, even if the
// replica was down before it.
func ReplicaReconnected(replica, master string, want Resync) kit.Check {
	return resynced(replica, master, want, latestResyncOf)
}

func resynced(replica, master string, want Resync, pick func(string, []view.Event) Resync) kit.Check {
	name := kit.Textf("%s has got %s from %s", "%[1]s 从 %[3]s 完成了%[2]s", replica, want.text(), master)
	return That(name.En, name.Zh, func(ctx context.Context, r *kit.Run) (string, error) {
		n, err := r.Node(replica)
		if err != nil {
			return "", err
		}
		from, err := r.Node(master)
		if err != nil {
			return "", err
		}
		info, err := Section(ctx, r, replica, "replication")
		if err != nil {
			return "", err
		}
		events := eventsSinceSyncsStored(r, master)
		got := pick(n.ID(), events)
		if got == NoResync {
			return "", r.Errorf("%s hasn't resynced in this step", "%s 在这一步里还没有重新同步", replica)
		}
		seen := r.Say("its PSYNC got %s", "它的 PSYNC 得到 %s", string(got))
		if got != want {
			return seen, r.Errorf("expected %s", "应为 %s", string(want))
		}
		if !isAttached(info, from) {
			return seen, r.Errorf("not attached to %s", "没有连到 %s", from.Addr())
		}
		r.NextClause(ctx) // the master's counters don't say which replica it has served
		// The lab reads a real server's log a moment later, so the event may be from before StoreSyncs.
		served, err := servedSince(ctx, r, master, want)
		if err != nil {
			return "", err
		}
		r.CiteFrom(ctx, n.ID(), "master_link_status:up",
			r.Say("its log: PSYNC got %s", "它的日志：PSYNC 得到 %s", string(got)))
		return seen, ErrorIf(r, served == 0, "%s hasn't served it in this step", "这不是 %s 在这一步里提供的", master)
	}).In(SyncWithin)
}

// servedSince returns how many resyncs of a kind a master has served since StoreSyncs, or since it has started again.
func servedSince(ctx context.Context, r *kit.Run, master string, kind Resync) (int64, error) {
	n, err := r.Node(master)
	if err != nil {
		return 0, err
	}
	for _, e := range eventsSinceSyncsStored(r, master) {
		if Kind(view.EventStarted, n.ID())(e) {
			all, err := readSyncCounters(ctx, r, master)
			return all.count(kind), err
		}
	}
	grown, err := SyncsSince(ctx, r, master)
	return grown.count(kind), err
}

// PSyncGot expects a master to have given this reply to a PSYNC that the learner has typed during the step.
func PSyncGot(master string, want Resync) kit.Check {
	name := kit.Textf("%s has answered your PSYNC with %s", "%s 用 %s 回复了你的 PSYNC", master, string(want))
	c := That(name.En, name.Zh, func(ctx context.Context, r *kit.Run) (string, error) {
		ofReplicas, isAsked := int64(0), false
		for _, e := range eventsSinceSyncsStored(r, master) {
			if resyncIn(e) == want {
				ofReplicas++
			}
			isNameless := strings.Contains(e.Fields["replica"]+e.Text, "<unknown-replica-port>") // it sent no REPLCONF
			isAsked = isAsked || e.Kind == event.PSync && isNameless
		}
		field := Either(want == FullResync, "sync_full", "sync_partial_ok")
		served, err := servedSince(ctx, r, master, want)
		if err != nil {
			return "", err
		}
		seen := r.Say("%s %+d", "%s %+d", field, served)
		return seen, ErrorIf(r, !isAsked || served <= ofReplicas,
			"no PSYNC of yours has got %s", "你的 PSYNC 还没有得到 %s", string(want))
	})
	c.Begin = StoreSyncs(master)
	return c.In(SyncWithin).Once()
}
