package twin

import (
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/carry"
	"redislab/lab/evidence/configcheck"
)

// releaseOf returns the product and release of a node's original. They are zero if the input doesn't show them.
func (b *builder) releaseOf(n *Node) (product string, release int) {
	return configcheck.ParseRelease(b.members[slices.Index(b.Nodes, n)].Version)
}

func (b *builder) isBeforeRedis7(n *Node) bool {
	product, release := b.releaseOf(n)
	return product == "Redis" && release < 700
}

// speaksOwnVersion reports whether a node is known to speak the release of its original. If not, the original's file
// may rightly have words that the node lacks.
func (b *builder) speaksOwnVersion(n *Node) bool {
	product, release := b.releaseOf(n)
	spokenProduct, spokenRelease := configcheck.ParseRelease(n.version().Title())
	return product == spokenProduct && release == spokenRelease
}

// userRules returns the words of a `user` line that a node gets.
func (b *builder) userRules(n *Node, words []string) []string {
	words = lists.Filter(words, carry.BearsOnFailover)
	if b.speaksOwnVersion(n) {
		return words
	}
	return lists.Filter(words, func(rule string) bool { return !carry.LacksRule(n.version(), rule) })
}

// nearestValue returns a value that the node's version takes, and records an assumption if that is another one.
func (b *builder) nearestValue(n *Node, name, value string) string {
	nearest := carry.NearestValue(n.version(), name, value)
	if nearest != value {
		b.assume(textf("%s lacks %s, so the twin uses %s.", "%s 不支持 %s，孪生环境改用 %s。",
			n.version().Title(), settingWord(name, value), settingWord(name, nearest)), n.ID)
	}
	return nearest
}
