// Package fault describes a fault or another command as plain data, for the parser, the menu, the search and the manual.
// It also knows which Redis commands are faults.
package fault

import (
	"regexp"
	"slices"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/internal/faults/readonly"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Menu says how the faults menu offers a command. The menu asks for the node or link with which the command's arguments begin.
type Menu struct {
	Key         string // one that is free on its page; "" leaves the command out
	Label, Note say.Text
	Needs       backend.Capability // of a repair: what its fault needs

	More         bool   // it is on the second page, which hides what the lab can't do
	Setting      string // there, it needs a node with this deployment setting
	FollowsOther bool   // it makes sense only after another fault, so the first page doesn't mention it

	States                            []view.NodeState // the node must be in one of them; nil means any
	OneNode, AllNodes, SkipsSentinels bool             // usually it takes any node, zone or host

	Question say.Text // asks for one of Choices, or for the size of a fault on a link
	Choices  []Choice
}

// Choice is one way to end a command.
type Choice struct {
	Words   string
	Meaning say.Text
}

// Search says how the search for failures uses a command.
type Search struct {
	Weight        int // how often it is drawn; 0 leaves the command out
	HitsSentinels bool
	Exclusive     bool     // it changes the node itself, so a node has one such fault at a time
	OneOff        bool     // it has no duration worth varying
	Endings       []string // one of them follows the node
}

var redisCommandPattern = regexp.MustCompile(`(?i)^(shutdown|debug|replicaof|slaveof|failover|flushall|flushdb|swapdb|migrate|` +
	`(bg)?save|bgrewriteaof|config +set|client +(kill|pause|unblock)|acl +(setuser|deluser|load)|(script|function) +(flush|kill)|` +
	`sentinel +(failover|set|reset|remove|monitor|config +set|simulate-failure|debug)|` +
	`cluster +(failover|reset|forget|meet|replicate|setslot|bumpepoch|migration|(add|del|flush|migrate)slots\w*))( |$)`)

var (
	debugReadPattern = regexp.MustCompile(`(?i)^debug +(help|object|digest\S*|jmap|log|sdslen|listpack|quicklist|htstats\S*|stringmatch-len|protocol)( |$)`)
	// scriptFaultPattern finds a loop, which can block the node, and a call of any command that is not a literal.
	scriptFaultPattern = regexp.MustCompile(`\b(while|for|repeat|function)\b|\.p?call\b\s*($|[^(\s]|\(\s*[^\s'"\\])`)
	scriptCallPattern  = regexp.MustCompile(`\.p?call\s*\(\s*\\?['"](\w*)`)
)

// IsRedisCommand reports whether a line is a Redis command that can disturb a node. An [Effect] tells whether it did.
func IsRedisCommand(line string) bool {
	if name, script, _ := strings.Cut(line, " "); strings.EqualFold(name, "eval") {
		// There is no script if redis-cli takes it from a file.
		mayWrite := func(call []string) bool { return !readonly.Always(call[1]) }
		return script == "" || scriptFaultPattern.MatchString(script) || slices.ContainsFunc(scriptCallPattern.FindAllStringSubmatch(script, -1), mayWrite)
	}
	return redisCommandPattern.MatchString(line) && !debugReadPattern.MatchString(line)
}
