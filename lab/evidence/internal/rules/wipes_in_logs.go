package rules

import (
	"cmp"
	"slices"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// loggedRestart is two processes in the log of a master.
type loggedRestart struct {
	node          *state.Node
	before, after *state.Run // before is the last one that served clients
}

func loggedRestarts(st *state.State) (all []loggedRestart) {
	for _, n := range st.Nodes {
		var before *state.Run
		for _, r := range n.Runs {
			hasStarted := r.Start != nil && r.Ready != nil
			if hasStarted && !n.IsSentinel && wasMaster(before, r) {
				all = append(all, loggedRestart{n, before, r})
			}
			if r.Ready != nil || r.Start == nil {
				before = r
			}
		}
	}
	return all
}

// wasMaster reports whether a process, which may be nil, ended as a master. A cluster's member may log nothing that
// shows its role, but keeps that role in the next process.
func wasMaster(r, next *state.Run) bool {
	if r == nil {
		return false
	}
	return r.LastRole == view.Master || r.LastRole == "" && next.HasPassedDataOn()
}

// asWatched returns false unless a watcher has counted the keys on both sides of the restart.
func (r loggedRestart) asWatched(st *state.State) (seen state.CheckedRestart, ok bool) {
	served := lists.Filter(r.node.Runs, func(run *state.Run) bool { return run.Ready != nil })
	checked := st.Observed(r.node).CheckedRestarts
	i := len(checked) - len(served) + slices.Index(served, r.after) // both lists end with the present process
	if i < 0 {
		return seen, false
	}
	return checked[i], true
}

// hasSuccessor reports whether another node took over with the data from before the restart. A replica that has copied
// the restarted master no longer has that data.
func (r loggedRestart) hasSuccessor() bool {
	run := r.after
	if r.before.WasReplaced || run.Ready.Role == 'S' {
		return true
	}
	isSoon := func(e *state.Entry) bool { return e != nil && e.At.Sub(run.Ready.At) < time.Minute }
	isSoonReplaced := run.WasReplaced && isSoon(run.Last) || isSoon(run.Demoted)
	wasNeverMaster := run.Demoted == nil && run.LastRole == view.Replica
	return (isSoonReplaced || wasNeverMaster) && !run.HasPassedDataOn()
}

// wipeCause returns nil if the master loaded all that it had.
func (r loggedRestart) wipeCause() *wipeCause {
	before, run := r.before, r.after
	isEmpty := run.Loaded == nil
	isFromAOF := !isEmpty && run.Loaded.IsAOF
	savedOnlySnapshot := before.FinalRDB != nil && before.FinalAOF == nil
	areDated := before.FinalRDB != nil && run.Snapshot != nil && !run.Snapshot.Untimed
	isOlder := areDated && before.FinalRDB.At.Sub(run.Snapshot.At.Add(-run.Snapshot.Age)) > time.Second
	switch {
	case isEmpty && run.NewAOF != nil && savedOnlySnapshot:
		return &ignoredSnapshot
	case isEmpty && (before.FinalRDB != nil || before.FinalAOF != nil):
		return &missedFiles
	case isEmpty:
		return &loadedNothing
	case isFromAOF && savedOnlySnapshot:
		return &loadedOldAOF
	case isFromAOF:
		return nil
	case before.NewAOF != nil && before.FinalRDB == nil:
		return &ignoredAOF
	case before.FinalRDB == nil, isOlder:
		return &loadedOldSnapshot
	}
	return nil
}

func wipesInOwnLogs(st *state.State) (all []wipe) {
	for _, r := range loggedRestarts(st) {
		cause, run := r.wipeCause(), r.after
		seen, isWatched := r.asWatched(st)
		mayBeRecent := seen.KeptKeys && r.before.FinalRDB == nil
		if cause == &loadedOldSnapshot && mayBeRecent { // old files can lose writes without losing keys
			cause = &loadedRecentSnapshot
		}
		isSettled := run.Loaded == nil && isWatched || cause == &loadedRecentSnapshot && seen.WasSaved
		if cause == nil || r.hasSuccessor() || isSettled {
			continue
		}
		m := wipeOf(r.node, cause.words).quoting(r.before.Last.Quote, run.Start.Quote, run.Snapshot.QuoteOrNone(),
			run.Loaded.QuoteOrNone(), run.Ready.Quote)
		switch cause {
		case &ignoredSnapshot:
			m = m.quoting(run.NewAOF.Quote)
		case &ignoredAOF:
			m = m.quoting(r.before.NewAOF.Quote)
		}
		m.effect, m.deciding = cause.effect, cmp.Or(run.Snapshot, run.Loaded, run.Start).Quote
		if run.Loaded == nil && r.before.Keys.KeyCount() > 0 {
			m.effect = LosesData
		}
		w := wipe{match: m, isShown: cause != &loadedRecentSnapshot, hasOldFiles: run.Loaded != nil}
		all = append(all, w.loggedAt(st, run.Ready, cause.later))
	}
	return all
}

// wipesInSentinelLogs suspects the restarts of a master whose own log is missing.
func wipesInSentinelLogs(st *state.State) (all []wipe) {
	for _, e := range st.Timeline {
		if e.Name() != event.Reboot || e.Fields["role"] != "master" {
			continue
		}
		n := st.ByKey[e.Fields["master_addr"]]
		if n != nil && len(n.Runs) == 0 && !wasBeingReplaced(st, n, e) {
			w := wipe{match: wipeOf(n, rebootWords).quoting(e.Quote)}
			all = append(all, w.loggedAt(st, e, pastIfLoaded))
		}
	}
	return all
}

// wasBeingReplaced reports whether a replica took over at about the time of a reboot, too soon to have copied it.
func wasBeingReplaced(st *state.State, n *state.Node, reboot *state.Entry) bool {
	return slices.ContainsFunc(st.Failovers, func(f state.Failover) bool {
		stages := f.Lanes.Stages
		if f.Old != n.Name || f.Outcome != state.Replaced || len(stages) == 0 {
			return false
		}
		hasBegun := f.Start().Sub(reboot.At) < time.Second
		return hasBegun && reboot.At.Sub(stages[len(stages)-1].At) < 10*time.Second
	})
}

// wipesInReplicaLogs suspects a master without a log if its offset went back, and its replica then got far fewer keys.
// That replica's earlier count may be old, so it proves nothing.
func wipesInReplicaLogs(st *state.State) (all []wipe) {
	for _, n := range st.Nodes {
		for _, r := range n.Runs {
			for _, c := range r.Copies {
				if !suggestsWipe(c) {
					continue
				}
				m := wipeOf(c.Master, smallCopyWords, n, c.Keys.KeyCount()).
					quoting(c.KeysBefore.QuoteOrNone(), c.Request.QuoteOrNone(), c.Begin.Quote, c.Keys.Quote)
				all = append(all, wipe{match: m}.loggedAt(st, c.Begin, pastIfLoaded))
			}
		}
	}
	return all
}

func suggestsWipe(c state.FullSync) bool {
	const bytesPerKey = 1000 // of the replication stream, at which a copy is suspiciously small
	if c.Master == nil || c.Master.LogsAt(c.Begin.At) || c.WasReplaced {
		return false
	}
	requested, offered := c.Request.ReplicationOffset(), c.Begin.ReplicationOffset()
	wentBack := c.IsSameMaster && requested > 2*max(offered, 0)
	had, has := c.KeysBefore.KeyCount(), c.Keys.KeyCount()
	if had <= 0 { // it got all its keys through the stream
		had = requested / bytesPerKey
	}
	return wentBack && has > 0 && isFarFewer(has, had) // an empty copy is a finding about the replica
}

// pastIfLoaded is for a master's restart that only its peers have logged.
func pastIfLoaded(st *state.State, m match) Tense {
	s := m.nodes[0].Reply()
	if s.Source != nil && !s.HasLoadedNothing() && (s.LoadedKeys() > 0 || s.HasAOF() && s.Node.Keys() > 0) {
		return pastOnceReplied(st, m)
	}
	return pastAfterADay(st, m)
}

// wipeCause is why a master lacks its data, by its own log.
type wipeCause struct {
	effect Effect
	later  ending
	words  say.Text
}

var (
	rebootWords = say.Text{
		En: "%s restarted and was still the master. Whether it kept its data is unknown.",
		Zh: "%s 重启后仍是主节点，它的数据是否还在未知。",
	}
	smallCopyWords = say.Text{
		En: "The master %s seems to have restarted, and %s then copied few keys from it (%d). " +
			"Whether others were lost, deleted, expired or evicted is unknown.",
		Zh: "主节点 %s 似乎重启过，之后 %s 只从它复制到 %d 个键。其余的键是丢失了，还是被删除、过期或被淘汰，无法判断。",
	}
)

// The causes.
var (
	ignoredSnapshot = wipeCause{LosesData, pastAfterADay, say.Text{
		En: "The master %s restarted with appendonly newly on, so it ignored its snapshot and came up empty.",
		Zh: "主节点 %s 重启时新开启了 appendonly，因此忽略了快照，启动后是空的。",
	}}
	missedFiles = wipeCause{LosesData, pastAfterADay, say.Text{
		En: "The master %s saved its data, but restarted without it. Probably `dir`, dbfilename, " +
			"the volume or appendonly has changed.",
		Zh: "主节点 %s 保存了数据，重启时却没有加载。很可能是 `dir`、dbfilename、存储卷或 appendonly 变了。",
	}}
	loadedNothing = wipeCause{MayLoseData, pastIfCache, say.Text{
		En: "The master %s restarted without loading any data, so whatever it held is gone from its memory.",
		Zh: "主节点 %s 重启时没有加载任何数据，之前如果有数据，现在已不在内存里。",
	}}
	ignoredAOF = wipeCause{MayLoseData, pastAfterADay, say.Text{
		En: "The master %s restarted with appendonly off, from an old snapshot. " +
			"Its append-only file may still have the later writes.",
		Zh: "主节点 %s 重启时没有开启 appendonly，加载的是旧快照。之后的写入可能还在它的 AOF 文件里。",
	}}
	loadedOldAOF = wipeCause{LosesData, pastAfterADay, say.Text{
		En: "The master %s restarted from an append-only file that it hadn't kept up, and ignored its newer snapshot.",
		Zh: "主节点 %s 重启时加载了此前并未更新的 AOF 文件，忽略了较新的快照。",
	}}
	loadedRecentSnapshot = wipeCause{MayLoseData, pastIfCache, say.Text{
		En: "The master %s ended without saving, and restarted from a snapshot with as many keys. " +
			"Can't tell whether it took writes after that snapshot.",
		Zh: "主节点 %s 退出时没有保存，重启时加载的快照里键数没有减少。无法判断快照之后是否还有写入。",
	}}
	loadedOldSnapshot = wipeCause{MayLoseData, pastIfCache, say.Text{
		En: "The master %s restarted from a snapshot that wasn't taken when it ended. " +
			"Any writes after that snapshot are lost.",
		Zh: "主节点 %s 重启时加载的快照并不是它退出时生成的，快照之后如有写入，都已丢失。",
	}}
)
