package rules

import (
	"redislab/lab/evidence/internal/runbook"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
)

// masterFileRules are about the file that a watched master was started with.
var masterFileRules = []rule{{
	kind: kinds.CommentedMaster, tense: Latent, unless: found(kinds.ForgotMaster),
	test: inMasterFile{
		matters: func(st *state.State, n *state.Node) bool { return isLoneMaster(st, n) && !hasBeenPromoted(n.Reply()) },
		flaw: func(f state.ConfigFile) (match, bool) {
			line := f.CommentedMaster
			return saying(line.Number, f.Name, line.Shown), line.Number > 0 && f.Value("replicaof", "slaveof") == ""
		},
	},
	words: say.Text{
		En: "Line %d of %s is a comment, so that node has no master: `%s`.",
		Zh: "%[2]s 的第 %[1]d 行是注释，因此该节点没有主节点：`%[3]s`。",
	},
	advice: advice{risk: runbook.ResetsNode, lesson: "replication/start-all",
		text: say.Text{En: "If it should be a replica, remove the # and restart it.", Zh: "如果它应当是从节点，请去掉 # 后重启。"}},
}, {
	kind: kinds.NoPassword, tense: Latent,
	test: inMasterFile{
		matters: func(st *state.State, n *state.Node) bool {
			hasFailover := st.IsCluster || len(n.Sentinels) > 0
			return hasFailover && n.Role == view.Master && len(n.Replicas) > 0
		},
		flaw: func(f state.ConfigFile) (match, bool) {
			return saying(f.Name), f.Value("requirepass") != "" && f.Value("masterauth", "primaryauth", "include") == ""
		},
	},
	words: say.Text{
		En: "%s has `requirepass` but no `masterauth`. After a failover, " +
			"that node can't log in to a new master with a password.",
		Zh: "%s 有 `requirepass` 却没有 `masterauth`。故障转移之后，该节点无法登录有密码的新主节点。",
	},
	advice: advice{risk: runbook.ResetsNode, lesson: "replication/passwords", text: say.Text{
		En: "Put `masterauth` in every server's file, the master's too, and restart.",
		Zh: "请在每台服务器（包括主节点）的配置里写上 `masterauth`，然后重启。",
	}},
}}

// inMasterFile is a test for a flaw of a file, which matters only for some nodes.
type inMasterFile struct {
	matters func(*state.State, *state.Node) bool
	flaw    func(state.ConfigFile) (match, bool)
}

func (t inMasterFile) matches(st *state.State, r *rule) []match {
	return inObservation(func(st *state.State, n *state.Node, o state.Observation) (match, bool) {
		m, ok := t.flaw(o.File)
		m.advice = &r.advice // no short cure may replace it
		return m, ok && n != nil && t.matters(st, n)
	}).matches(st, r)
}
