package evidence

import (
	"slices"

	"redislab/lab/internal/lists"
)

// Check is an item of the list on which a good verdict rests.
type Check struct {
	ID     CheckID `json:"id" anonymize:"no"`
	IsDone bool    `json:"done"`         // the evidence has all that it takes. What the check found is in Report.Findings
	Text   Text    `json:"text"`         // what it covers
	Gap    Text    `json:"gap,omitzero"` // what the evidence lacks, unless it is done
}

// CheckID names a Check.
type CheckID string

// The checks. Only the first is required for a good verdict.
const (
	CheckWorks   CheckID = "works"
	CheckPresent CheckID = "present"
	CheckHistory CheckID = "history"
	CheckFiles   CheckID = "files"
)

// checklist says which parts of a deployment the evidence lets the rules judge.
func (st *state) checklist() []Check {
	return []Check{
		newCheck(CheckWorks, Text{"Redis at work", "Redis 是否在工作"}, st.gapInWork()),
		newCheck(CheckPresent, Text{"roles, links and failover readiness", "角色、复制连接和故障转移的条件"}, st.gapInReplies()),
		newCheck(CheckHistory, Text{"earlier data loss", "此前的数据丢失"}, st.gapInSources(logSource, noLogWords)),
		newCheck(CheckFiles, Text{"passwords and the next restart", "密码和下一次重启"}, st.gapInSources(configSource, noFileWords)),
	}
}

func newCheck(id CheckID, text, gap Text) Check { return Check{id, gap == Text{}, text, gap} }

var (
	noReplyWords = Text{"no reply from %s", "没有%s的回复"}
	noLogWords   = Text{"no log of %s", "没有%s的日志"}
	noFileWords  = Text{"no configuration file of %s", "没有%s的配置文件"}
)

func (st *state) gapInWork() Text {
	if _, works := st.whatWorks(); works {
		return Text{}
	}
	return Text{"nothing shows a working server", "看不到正常工作的服务器"}
}

func (st *state) gapInReplies() Text {
	if st.present == nil {
		return Text{"no folder from collect", "没有 collect 生成的文件夹"}
	}
	return st.present.gapInSources(replySource, noReplyWords)
}

// gapInSources names the members that have no source of a kind. Once nodes have replied, only the nodes that they list
// count.
func (st *state) gapInSources(kind sourceKind, words Text) Text {
	members := st.members()
	if st.present != nil {
		members = lists.Filter(members, st.present.lists)
	}
	isOfKind := func(s *source) bool { return s.kind == kind && (kind != configSource || len(s.settings) > 0) }
	lacking := lists.Filter(members, func(n *Node) bool { return !slices.ContainsFunc(n.sources, isOfKind) })
	switch {
	case !slices.ContainsFunc(st.sources, isOfKind):
		return textf(words.En, words.Zh, Text{"any node", "任何节点"})
	case len(lacking) > 0:
		return textf(words.En, words.Zh, textf("%s", " %s ", listOf(lacking)))
	}
	return Text{}
}

// checklistRules keep a good verdict from evidence that fails a required check.
var checklistRules = []rule{{
	kind: "no-evidence", standing: question, tense: Now, unless: foundAny,
	test: inState(func(st *state) []match {
		isOnlyObserved := len(st.observations) > 0 && len(st.sources) == 0 // their watcher sees that none answers
		if isOnlyObserved || st.gapInWork() == (Text{}) {
			return nil
		}
		return []match{{}}
	}),
	words: Text{"Nothing here shows a problem, but nothing shows a working server either.",
		"这些材料没有显示问题，但也没有显示服务器在正常工作。"},
	advice: advice{text: Text{
		"Run `redislab collect redis://HOST:PORT`, and add its folder, the servers' whole logs and the client's error.",
		"请运行 `redislab collect redis://HOST:PORT`，并提供它生成的文件夹、服务器的完整日志和客户端的错误信息。"}},
}}
