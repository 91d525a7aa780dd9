package rules

import (
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/say"
)

// Restart is a watcher's samples of INFO on both sides of a master's restart.
type Restart struct {
	Name   string
	Before *state.Source // of the master or a replica
	After  *state.Source
	Gap    time.Duration // between the samples
	Run    *state.Run    // of the new process; nil without its log
}

// JudgeRestart returns the finding about a wipe, or false if the master kept its data.
func JudgeRestart(r Restart) (Finding, bool) {
	w, ok := r.wipe()
	if !ok {
		return Finding{}, false
	}
	entry := lists.First(wipeRules, func(o rule) bool { return o.kind == w.kind() })
	f := findingOf(new(state.State), &entry, w.match, true, nil)
	f.Fix = sentence.Join(runbook.CopyWarning(), reloadCure)
	if f.IsOpen {
		f.Fix = sentence.Join(runbook.CopyWarning(), checkKeysCure)
	}
	return f, true
}

func (r Restart) wipe() (w wipe, ok bool) {
	had, kept := r.Before.Keyspace().Keys, keptAtMost(r.After)
	if r.hasLoadedNothing() {
		kept = 0
	}
	words := unclearLossWords
	switch {
	case r.hasLatestSnapshot():
		return w, false
	case !isFarFewer(kept, had) && !r.mayBeRefilled():
		return w, false
	case !isFarFewer(kept, had):
		words = refilledWords
	case r.hasWholeAOF() && r.After.Writes() == 0: // the file has the deletions
		return w, false
	case !r.hasWholeAOF() && isFarFewer(kept, had-r.mayHaveLeft(kept)):
		words, w.isShown, w.hasOldFiles = sampledWipeWords, true, r.After.LoadedKeys() > 0
	}
	w.match = saying(say.Textf(words.En, words.Zh, r.Name, had, kept))
	return w, true
}

// keptAtMost returns how many keys a server can have started with, including those that it dropped by itself.
func keptAtMost(s *state.Source) int64 {
	switch {
	case s.HasLoadedNothing():
		return 0
	case s.KnowsLoadedKeys():
		return s.LoadedKeys()
	}
	return max(s.LoadedKeys(), s.Keyspace().Keys+s.Get("expired_keys")+s.Get("evicted_keys"))
}

func (r Restart) hasLoadedNothing() bool {
	isLogged := r.Run != nil && r.Run.Start != nil && r.Run.Ready != nil
	return r.After.HasLoadedNothing() || isLogged && r.Run.Loaded == nil
}

// hasLatestSnapshot reports whether the master continues its replication history from the first sample or later.
func (r Restart) hasLatestSnapshot() bool {
	isSameHistory := r.After.Info["master_replid2"] == r.Before.Info["master_replid"]
	isLater := r.After.Get("second_repl_offset") > r.Before.Get("master_repl_offset")
	return r.Before.Get("repl_backlog_active") == 1 && isSameHistory && isLater
}

// hasWholeAOF reports whether the master seems to have replayed the file that it was appending to.
func (r Restart) hasWholeAOF() bool {
	hasShrunk := r.After.Get("aof_current_size") < r.Before.Get("aof_current_size")
	hasBoth := r.Before.HasAOF() && r.After.HasAOF()
	return hasBoth && !hasShrunk && !r.hasLoadedNothing()
}

// mayBeRefilled reports whether new writes can account for the keys, while nothing shows that they were loaded.
func (r Restart) mayBeRefilled() bool {
	isLoadLogged := r.Run != nil && r.Run.Loaded != nil
	if r.After.KnowsLoadedKeys() || r.hasWholeAOF() || isLoadLogged {
		return false
	}
	keptAtLeast := max(r.After.LoadedKeys(), keptAtMost(r.After)-r.After.Writes())
	return isFarFewer(keptAtLeast, r.Before.Keyspace().Keys)
}

// mayHaveLeft returns how many keys can have expired, or been evicted or deleted, without either sample counting them.
func (r Restart) mayHaveLeft(kept int64) int64 {
	const minChurn = 10 // keys, such as locks and queues
	before := r.Before.Keyspace()
	var count int64
	if before.MinAverageTTL < 2*r.Gap {
		count = before.Expiring
	}
	if kept == 0 { // eviction and churn leave some keys
		return count
	}
	mayEvict := r.Before.Get("maxmemory") > 0 && r.Before.Info["maxmemory_policy"] != "noeviction"
	hasFlushedSince := !r.After.KnowsLoadedKeys() && r.After.Calls("calls", "flushall flushdb") > 0
	if mayEvict || hasFlushedSince {
		return before.Keys
	}
	if r.Before.AllWrites() > r.Before.Writes() {
		return before.Expiring + max(minChurn, before.Keys/4)
	}
	return before.Expiring
}

// The words take the master, and its key counts before and after.
var (
	sampledWipeWords = say.Text{
		En: "Data loss: the master %s restarted, and its key count fell from %d to %d.",
		Zh: "数据丢失：主节点 %s 重启后，键数从 %d 降到了 %d。",
	}
	unclearLossWords = say.Text{
		En: "The master %s restarted, and its key count fell from %d to %d. " +
			"Can't tell data loss from expiry, eviction or deletion.",
		Zh: "主节点 %s 重启后，键数从 %d 降到了 %d。无法判断是数据丢失，还是过期、淘汰或删除。",
	}
	refilledWords = say.Text{
		En: "The master %s restarted, and its key count went from %d to %d. " +
			"Can't tell whether those are the old keys or new writes.",
		Zh: "主节点 %s 重启后，键数从 %d 变为 %d。无法判断它们是原有的键，还是新写入的。",
	}
)

// What to do once the files are copied.
var (
	reloadCure = say.Text{
		En: "Then back up any replica that still has the keys. To go back to a snapshot, " +
			"send `SHUTDOWN NOSAVE` to the replicas and then the master, put the snapshot in the master's folder, " +
			"and start it first, with `appendonly no`. That erases newer writes.",
		Zh: "然后备份仍有这些键的从节点。要恢复到某个快照，请先后向从节点和主节点发送 `SHUTDOWN NOSAVE`，" +
			"把快照放进主节点的目录，再用 `appendonly no` 先启动主节点。之后的写入会被清除。",
	}
	checkKeysCure = say.Text{
		En: "Then look for a key that should have survived, and read in the master's log what it loaded.",
		Zh: "然后查找一个本应还在的键，并在主节点的日志里查看它加载了什么。",
	}
)
