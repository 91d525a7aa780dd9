package report

import (
	"cmp"
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/rules"
	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
)

// ofProduction are the kinds that say nothing to somebody who runs all nodes on one machine on purpose, and types
// commands by hand.
var ofProduction = []kinds.Kind{kinds.SharedHost, kinds.LoopbackAddress, kinds.FailedCommands}

// minorInPractice are the kinds that keep no tutorial from working.
var minorInPractice = []kinds.Kind{kinds.SharedFiles, kinds.NoPersistence, kinds.ReplicaDiffers, kinds.FileDiffers,
	kinds.SmallBuffer, kinds.SlowFailover}

func withoutKinds(findings []rules.Finding, unwanted []kinds.Kind) []rules.Finding {
	return slices.DeleteFunc(findings, func(f rules.Finding) bool { return slices.Contains(unwanted, f.Kind) })
}

// shorten gives findings their short cures. Nodes on this machine may still hold somebody's only copy of the data, so a
// procedure stays if it protects keys.
func (v *adviser) shorten(findings []rules.Finding) {
	for i := range findings {
		f := &findings[i]
		if f.IsWipe() && f.Kind != kinds.Emptied {
			continue
		}
		cure, risk := f.PracticeCure()
		if needsMaster(f) {
			risk = runbook.StartsMaster // whatever keeps it from running, the reader will start it next
		}
		if runbook.Erases(f.Steps) && risk.Among(v.servers) != runbook.NoRisk {
			f.Risk = cmp.Or(f.Risk, risk)
		} else {
			f.Fix, f.Risk, f.Steps = cure, risk, nil
		}
	}
}

// needsMaster reports whether a finding is about a master that is down, and that no replica has replaced.
func needsMaster(f *rules.Finding) bool {
	isRecovery := func(p runbook.Procedure) bool { return p.Name == runbook.RecoverMaster.Name }
	return runbook.Erases(f.Steps) && slices.ContainsFunc(f.Repair.Procedures, isRecovery)
}

// orderForPractice puts the first minor finding of each kind behind the others.
func orderForPractice(findings []rules.Finding) []rules.Finding {
	var minor []rules.Finding
	for _, f := range findings {
		if slices.Contains(minorInPractice, f.Kind) &&
			!slices.ContainsFunc(minor, func(o rules.Finding) bool { return o.Kind == f.Kind }) {
			minor = append(minor, f)
		}
	}
	isMeeting := func(f rules.Finding) bool { return f.Kind == kinds.Handshake && f.Cause == "" }
	meetings := lists.Filter(findings, isMeeting) // the reader has just typed that, and it shows only for seconds
	findings = slices.DeleteFunc(findings, isMeeting)
	findings = slices.Concat(meetings, withoutKinds(findings, minorInPractice), minor)
	isOver := func(f rules.Finding) bool { return !f.Tense.IsCurrent() }
	return append(slices.DeleteFunc(slices.Clone(findings), isOver), lists.Filter(findings, isOver)...)
}

// noteEdits adds to the cure of the worst finding that a node has yet to read its corrected file.
func noteEdits(st *state.State, findings []rules.Finding) {
	i := slices.IndexFunc(st.Observations, st.HasUnreadEdit)
	if i < 0 || len(findings) == 0 || findings[0].Tense != rules.Now {
		return
	}
	o := st.Observations[i]
	edited := say.Textf("%s has changed since %s started, so restart that node.", "%s 在 %s 启动之后有改动，请重启该节点。",
		o.EditedFile, o.Addr)
	findings[0].Fix = sentence.Join(edited, findings[0].Fix)
	findings[0].Risk = runbook.ResetsNode // its backups also cover the other risks
}
