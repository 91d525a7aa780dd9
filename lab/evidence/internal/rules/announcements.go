package rules

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/evidence/internal/address"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
)

// announcementRules find nodes that reply, but not where they tell others to look for them. That is certain only in
// practice, on one machine: elsewhere, the address may work from where the other nodes are.
var announcementRules = []rule{{
	kind: kinds.WrongAnnounce, tense: Now,
	test: inEach(wrongAnnouncement),
	words: say.Text{
		En: "%s announces the address %s, where nothing answers. Other nodes and clients look for it there.",
		Zh: "%s 对外公布的地址是 %s，但那里没有响应。其他节点和客户端都会去那里找它。",
	},
	advice: announceAdvice, explains: with(explainedBySetup, kinds.BusCut),
}, {
	kind: kinds.WrongAnnounce, tense: Now,
	test: inEach(wrongSentinelAnnouncement),
	words: say.Text{
		En: "%s announces the address %s, where nothing answers. So the other sentinels can't ask it for its vote.",
		Zh: "%s 对外公布的地址是 %s，但那里没有响应，其他哨兵因此无法向它拉票。",
	},
	advice: announceAdvice, explains: with(explainedBySetup, kinds.NoMajority, kinds.NotAgreed, kinds.DeadSentinels),
}, {
	kind: kinds.WrongAnnounce, tense: Now, unless: found(kinds.WrongAnnounce),
	test: inEach(wrongBusPort),
	words: say.Text{
		En: "%s announces the bus port %s (cluster-announce-bus-port), and other nodes can't connect to it there.",
		Zh: "%s 对外公布的总线端口是 %s（cluster-announce-bus-port），其他节点连不上这个端口。",
	},
	advice: announceAdvice, explains: with(explainedByBus, kinds.BusCut),
}}

var announceAdvice = advice{lesson: "sentinel/wrong-address", text: say.Text{
	En: "Remove the announce directive, or set it to an address that leads to this node.",
	Zh: "请删除这条 announce 配置，或把它改成能到达该节点的地址。",
}}

func wrongAnnouncement(st *state.State, n *state.Node) (match, bool) {
	s := n.Reply()
	if !st.IsPractice || s.Source == nil || n.IsSentinel {
		return match{}, false
	}
	prefix := "replica-announce-"
	if st.IsCluster {
		prefix = "cluster-announce-"
	}
	host, port := address.Split(cmp.Or(s.Dialed, s.Addr))
	own := address.Join(host, port)
	addr := address.Join(cmp.Or(s.Value(prefix+"ip"), host), cmp.Or(strings.TrimLeft(s.Value(prefix+"port"), "0"), port))
	silence := silenceAt(st, addr)
	m := saying(n, addr).about(n)
	for _, name := range []string{prefix + "ip", prefix + "port"} {
		if strings.TrimLeft(s.Value(name), "0") != "" {
			m = m.quoting(s.Quotes(name)...)
		}
	}
	m.isOfCluster = true // the rules take that address for another node
	return m.quoting(silence), addr != own && silence.Line > 0
}

func wrongSentinelAnnouncement(st *state.State, n *state.Node) (match, bool) {
	s := n.Reply()
	if !st.IsPractice || s.Source == nil || !n.IsSentinel {
		return match{}, false
	}
	for _, w := range slices.Concat(st.Watches()...) {
		p := w.Peers[s.ID]
		if p == nil || p.Addr == s.Dialed || slices.Contains(st.Observed(n).FormerAddrs, p.Addr) {
			continue
		}
		if silence := silenceAt(st, p.Addr); silence.Line > 0 {
			return saying(n, p.Addr).about(n).quoting(p.Quote, silence), true
		}
	}
	return match{}, false
}

func wrongBusPort(st *state.State, n *state.Node) (match, bool) {
	const directive, busOffset = "cluster-announce-bus-port", 10000
	s := n.Reply()
	if !st.IsPractice || s.Source == nil {
		return match{}, false
	}
	_, port := address.Split(s.Dialed)
	usual := strconv.Itoa(state.Number([]byte(port)) + busOffset)
	if slices.Contains([]string{"", "0", usual, s.Value("cluster-port")}, s.Value(directive)) {
		return match{}, false
	}
	isUnlinked := func(m view.Member) bool { return st.ByKey[m.ID] == n && !m.Me && !m.Linked }
	for _, other := range repliedSnapshots(st) {
		if lines := linesOf(other, isUnlinked); len(lines) > 0 {
			m := saying(n, s.Value(directive)).about(n).quoting(s.Quotes(directive)...).quoting(lines...)
			m.isOfCluster = true
			return m, true
		}
	}
	return match{}, false
}

// silenceAt returns the line that says that nothing has answered at an address, or the zero value.
func silenceAt(st *state.State, addr string) state.Quote {
	return cmp.Or(unansweredFor(st, addr, state.NoListener), unansweredFor(st, addr, state.NoAnswer))
}
