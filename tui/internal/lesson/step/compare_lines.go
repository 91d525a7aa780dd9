package step

import (
	"regexp"
	"slices"
	"strings"

	"redislab/exercises/kit"
	"redislab/lab/callopt"
	"redislab/lab/commands"
	"redislab/node/resp"
)

// isSameCommand reports whether two lines do the same, as far as their words tell. Both are as the console resolves
// them.
func isSameCommand(a, b kit.Cmd) bool {
	return a.Node == b.Node && slices.Equal(wordsOf(a), wordsOf(b))
}

// wordsOf returns a line's words without what people may spell as they like.
func wordsOf(c kit.Cmd) []string {
	line := strings.ToLower(c.Line)
	words, ok := resp.SplitArgs(line)
	if !ok || c.Node == kit.LabNode {
		words = strings.Fields(strings.NewReplacer(`"`, "", "'", "").Replace(line))
	}
	if len(words) < 3 {
		return words
	}
	switch words[0] {
	case "slaveof":
		words[0] = "replicaof"
	case "cut":
		slices.Sort(words[1:3])
	case "reshard":
		if pace := slices.Index(words, "over"); pace >= 0 {
			words = words[:pace]
		}
	}
	return words
}

// canSwap reports whether the order of two lines doesn't matter: both only read, or they do the same to different
// nodes, keys or files.
func canSwap(a, b kit.Cmd) bool {
	wordsA, wordsB := wordsOf(a), wordsOf(b)
	switch verbOf(a) {
	case "asking", "readonly", "select", "multi", "wait", "replicaof", "cluster setslot": // what follows builds on these
		return a.Node != b.Node && slices.Equal(wordsA, wordsB)
	case "set", "config set", "sentinel set", "mset", "echo", "restart", "cluster meet":
		return verbOf(a) == verbOf(b) && (a.Node != b.Node || subjectOf(wordsA) != subjectOf(wordsB))
	}
	return callopt.OnlyReads(wordsA) && callopt.OnlyReads(wordsB) || verbOf(a) == verbOf(b) && a.Node != b.Node
}

// subjectOf returns a command without the value that it sets.
func subjectOf(words []string) string {
	if slices.Contains(words, "set") {
		words = words[:len(words)-1]
	}
	return strings.Join(words, " ")
}

// withoutFilter returns a line without any "| grep", "| head" or "| tail".
func withoutFilter(c kit.Cmd) kit.Cmd {
	c.Line, _, _ = commands.CutGrep(c.Line) // it also cuts off a faulty filter
	return c
}

var serverPattern = regexp.MustCompile(`redis-(server|sentinel) +[^-]`)

// StartsServers reports whether a line starts servers from their files.
func StartsServers(line string) bool { return serverPattern.MatchString(line) }

// clusterToolPattern matches what a line asks of redis-cli --cluster. The rest has too many spellings to compare.
var clusterToolPattern = regexp.MustCompile(`--cluster +[\w-]+`)

func usesSameClusterTool(a, b string) bool {
	tool := clusterToolPattern.FindString(a)
	return tool != "" && tool == clusterToolPattern.FindString(b)
}

// verbOf returns what a line does, without its node and arguments. All ways to end a node have the same verb.
func verbOf(c kit.Cmd) string {
	if tool := clusterToolPattern.FindString(c.Line); tool != "" {
		return tool
	}
	words := append(wordsOf(c), "", "")
	switch words[0] {
	case "kill", "stop", "shutdown":
		return "kill"
	case "redis-server", "redis-sentinel":
		return "restart"
	case "cluster", "config", "sentinel", "client":
		return words[0] + " " + words[1]
	case "redis-cli":
		return strings.Join(words, " ")
	}
	return words[0]
}
