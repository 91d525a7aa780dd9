package report

import (
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/present"
	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/say"
)

// Check is an item of the list on which a good verdict rests.
type Check struct {
	ID     CheckID       `json:"id" anonymize:"no"`
	IsDone bool          `json:"done"`         // the evidence has all that it takes. What it shows is in the findings
	Text   sentence.Text `json:"text"`         // what it covers
	Gap    sentence.Text `json:"gap,omitzero"` // what the evidence lacks, unless it is done
}

func newCheck(id CheckID, text, gap say.Text) Check {
	return Check{ID: id, IsDone: gap == say.Text{}, Text: sentence.Text(text), Gap: sentence.Text(gap)}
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

// checklist says which parts of a deployment the evidence lets the rules judge. now may be nil.
func checklist(st *state.State, now *present.Present) []Check {
	return []Check{
		newCheck(CheckWorks, say.Text{En: "Redis at work", Zh: "Redis 是否在工作"}, gapInWork(st)),
		newCheck(CheckPresent, say.Text{En: "roles, links and failover readiness", Zh: "角色、复制连接和故障转移的条件"},
			gapInReplies(now)),
		newCheck(CheckHistory, say.Text{En: "earlier data loss", Zh: "此前的数据丢失"},
			gapInSources(st, now, state.LogSource, noLogWords)),
		newCheck(CheckFiles, say.Text{En: "passwords and the next restart", Zh: "密码和下一次重启"},
			gapInSources(st, now, state.ConfigSource, noFileWords)),
	}
}

var (
	noReplyWords = say.Text{En: "no reply from %s", Zh: "没有%s的回复"}
	noLogWords   = say.Text{En: "no log of %s", Zh: "没有%s的日志"}
	noFileWords  = say.Text{En: "no configuration file of %s", Zh: "没有%s的配置文件"}
)

func gapInWork(st *state.State) say.Text {
	if st.HasEnoughToPass() {
		return say.Text{}
	}
	return say.Text{En: "nothing shows a working server", Zh: "看不到正常工作的服务器"}
}

func gapInReplies(now *present.Present) say.Text {
	if now == nil {
		return say.Text{En: "no folder from collect", Zh: "没有 collect 生成的文件夹"}
	}
	return gapOf(noReplyWords, now.Unasked())
}

// gapInSources names the members that have no source of a kind. Once nodes have replied, only the nodes that they list
// count.
func gapInSources(st *state.State, now *present.Present, kind state.SourceKind, words say.Text) say.Text {
	members := st.Members()
	if now != nil {
		members = lists.Filter(members, now.Lists)
	}
	isOfKind := func(s *state.Source) bool {
		return s.Kind == kind && (kind != state.ConfigSource || len(s.Settings) > 0)
	}
	lacking := lists.Filter(members, func(n *state.Node) bool { return !slices.ContainsFunc(n.Sources, isOfKind) })
	if !slices.ContainsFunc(st.Sources, isOfKind) {
		return say.Textf(words.En, words.Zh, say.Text{En: "any node", Zh: "任何节点"})
	}
	return gapOf(words, lists.Map(lacking, (*state.Node).String))
}

// gapOf returns the zero Text if no node lacks anything.
func gapOf(words say.Text, lacking []string) say.Text {
	if len(lacking) == 0 {
		return say.Text{}
	}
	return say.Textf(words.En, words.Zh, say.Textf("%s", " %s ", sentence.List(lacking)))
}
