package diagnosis

import (
	"cmp"
	"strings"

	"redislab/lab/say"
	"redislab/node/redis/why"
)

// spokenBy turns a node's phrase, which is worded for a table, into a sentence without its full stop.
func spokenBy(node string, p why.Phrase) say.Text {
	node, p.Of = cmp.Or(p.Of, node), ""
	text := p.Text()
	zh := node + " " + strings.TrimPrefix(text.Zh, "它")
	if rest, ok := strings.CutPrefix(text.En, "its "); ok {
		return say.Text{En: node + "'s " + rest, Zh: zh}
	} else if rest, ok := strings.CutPrefix(text.En, "it "); ok {
		return say.Text{En: node + " " + rest, Zh: zh}
	}
	switch p.Code {
	case why.TooFewAgree:
		return say.Textf("%[3]s sentinels must agree that it is down, but %[1]s counts only %[2]s",
			"需要 %[3]s 个哨兵同意它已下线，而 %[1]s 只数到 %[2]s 个", node, p.Args[0], p.Args[1])
	case why.QuorumTooHigh:
		return say.Textf("The quorum is %[2]s, but %[1]s knows only %[3]s, itself included",
			"quorum 是 %[2]s，但 %[1]s 已知的哨兵只有 %[3]s 个", node, p.Args[0], p.Args[1])
	case why.WaitingAsked, why.WaitingForVotes, why.VotesMissing:
		return say.Textf("%s is waiting for votes", "%s 正在等待投票", node)
	case why.Tilt, why.TiltAsked:
		return say.Textf("%s is in TILT mode, and makes no decisions", "%s 处于 TILT 模式，不做任何决定", node)
	}
	return say.Textf("%s: %s", "%s：%s", node, text)
}
