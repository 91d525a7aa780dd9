package rules

import (
	"cmp"
	"slices"

	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
)

// wipe is an event: a master restarted, and it or its replica then held far fewer keys. No later write or failover
// refutes it. Logs, replies and a watcher's samples each describe the restart, and its kind follows from that.
type wipe struct {
	match // its only argument is the sentence

	isShown     bool // or else the evidence only suggests it
	hasOldFiles bool // the master loaded some data
}

func (w wipe) kind() kinds.Kind {
	switch {
	case !w.isShown:
		return kinds.RestartedMaster
	case w.hasOldFiles:
		return kinds.OldSnapshot
	}
	return kinds.EmptyRestart
}

// isFarFewer reports whether a quarter of some keys or more is missing.
func isFarFewer(has, had int64) bool { return had > 0 && 4*has <= 3*had }

// wipeRules has an entry for each kind under which a wipe is reported.
var wipeRules = []rule{{
	kind: kinds.EmptyRestart, tense: Now, effect: MayLoseData, isWipe: true,
	test: inWipes{}, words: ownSentence,
	advice: emptyRestartAdvice, procedures: restore, explains: explainedByRestart,
}, {
	kind: kinds.OldSnapshot, tense: Now, effect: MayLoseData, isWipe: true,
	test: inWipes{}, words: ownSentence,
	advice: oldSnapshotAdvice, procedures: restore, explains: explainedByRestart,
}, {
	kind: kinds.RestartedMaster, standing: question, tense: Now, effect: MayLoseData, isWipe: true,
	test: inWipes{}, words: ownSentence, unless: found(kinds.EmptyRestart, kinds.OldSnapshot),
	advice: restartedMasterAdvice, procedures: restore,
}}

var explainedByRestart = []kinds.Kind{kinds.Emptied, kinds.LostWrites, kinds.NoReplica, kinds.ClientLoading}

// inWipes is the test for the wipes of a rule's kind.
type inWipes struct{}

func (inWipes) matches(st *state.State, r *rule) (all []match) {
	for _, w := range findWipes(st) {
		if w.kind() == r.kind {
			all = append(all, w.match)
		}
	}
	return all
}

// findWipes asks the sources in the order of how much they know. The first with a current wipe speaks for that master.
func findWipes(st *state.State) []wipe {
	all := wipesInOwnLogs(st)
	others := slices.Concat(observedWipes(st), wipesInReplies(st), wipesInSentinelLogs(st), wipesInReplicaLogs(st))
	for _, w := range others {
		isKnown := slices.ContainsFunc(all, func(o wipe) bool {
			return o.findSubject() == w.findSubject() && o.tense.IsCurrent()
		})
		isSettled := !w.isShown && len(st.Observed(w.findSubject()).CheckedRestarts) > 0
		if !isKnown && !isSettled {
			all = append(all, w)
		}
	}
	return all
}

// observedWipes returns those that a watcher has found with JudgeRestart.
func observedWipes(st *state.State) (all []wipe) {
	for _, o := range st.Observations {
		n := st.ByKey[o.Addr]
		if n == nil {
			continue
		}
		isStillEmpty := o.CameBackEmpty && n.Role == view.Master && n.Keys() == 0
		if !o.WasWiped && !isStillEmpty {
			continue
		}
		m := wipeOf(n, observedWipeWords)
		m.addr, m.effect = o.Addr, LosesData
		all = append(all, wipe{match: m, isShown: true})
	}
	return all
}

// wipeOf returns a match about a master. The words take that master, and then args.
func wipeOf(n *state.Node, words say.Text, args ...any) match {
	return saying(say.Textf(words.En, words.Zh, append([]any{n}, args...)...)).about(n)
}

// loggedAt dates a wipe by a line, and gives it its tense.
func (w wipe) loggedAt(st *state.State, e *state.Entry, later ending) wipe {
	w.entry = e
	w.tense = cmp.Or(later(st, w.match), Now)
	return w
}

var (
	ownSentence       = say.Text{En: "%s", Zh: "%s"}
	observedWipeWords = say.Text{
		En: "The master %s had keys, and has restarted without them.",
		Zh: "主节点 %s 原本有键，重启后这些键却不见了。",
	}
	restartedMasterAdvice = advice{lesson: "operations/empty-master",
		text: say.Text{
			En: "Read its log from that start. Without persistence it came back empty, and its replicas copied that.",
			Zh: "请查看它这次启动后的日志。如果没有持久化，它重启后是空的，从节点也会随之清空。",
		}}
	emptyRestartAdvice = advice{lesson: "operations/empty-master",
		text: say.Text{
			En: "Check that `dir` and dbfilename lead to the old files, on a volume that survives a restart. " +
				"A master without persistence must not restart before a replica has taken over.",
			Zh: "请确认 `dir` 和 dbfilename 指向原有文件，且所在的卷重启后仍在。没有持久化的主节点，在从节点接替之前不能重启。",
		}}
	oldSnapshotAdvice = advice{lesson: "single/append-only",
		text: say.Text{
			En: "Compare the age of the loaded file with the time of the restart. An append-only file narrows that gap, " +
				"but switching it on only in redis.conf makes the next start ignore the snapshot.",
			Zh: "请比较所加载文件的时间和重启的时间。AOF 能缩小这个差距，但如果只在 redis.conf 里开启它，下次启动就会忽略快照。",
		}}
)
