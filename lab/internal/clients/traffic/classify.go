package traffic

import (
	"bytes"
	"crypto/sha1"
	"encoding/hex"
	"slices"
	"strconv"
	"strings"
)

// commandSpec is what Redis's command table says about a command's effect and its first keys.
type commandSpec struct {
	kind      Kind
	first     int    // the position of the first key, or of their number; 0 for a command without one
	last      int    // the position of the last key; negative from the end, and 0 if only the first matters
	keyword   string // after which the keys begin, instead of first
	isCounted bool   // the number of keys comes before them
}

// keys returns the keys of a call. It returns none if the arguments don't fit.
func (s commandSpec) keys(args [][]byte) [][]byte {
	first, last := s.first, len(args)+s.last
	if s.keyword != "" {
		first = indexOfWord(args, s.keyword) + 1
	}
	if first == 0 || first >= len(args) {
		return nil
	}
	if s.isCounted {
		count, _ := strconv.Atoi(string(args[first])) // the node refuses other words
		return args[first+1:][:max(0, min(count, len(args)-first-1))]
	}
	if s.last == 0 {
		last = first
	}
	return args[first : max(first, last)+1]
}

func indexOfWord(args [][]byte, word string) int {
	return slices.IndexFunc(args, func(a []byte) bool { return bytes.EqualFold(a, []byte(word)) })
}

// call is a command as the part of an activity.
type call struct {
	kind                 Kind
	command, script, key string
}

// housekeeping lists the commands that libraries send by themselves, or as a part of other work.
const housekeeping = "acl asking auth client cluster command config debug discard echo exec failover function hello info multi ping " +
	"pubsub quit readonly readwrite replconf replicaof reset role script select slaveof time unwatch wait waitaof watch"

// scriptIDLength is how many digits of its SHA1 name a script.
const scriptIDLength = 6

func parseCall(args [][]byte) call {
	name, second := strings.ToLower(string(args[0])), ""
	if len(args) > 1 {
		second = string(args[1][:min(len(args[1]), 64)])
	}
	c := call{command: strings.ToUpper(name)}
	switch {
	case isOneOf(name, "client cluster sentinel") && isOneOf(strings.ToLower(second), "kill failover"), name == "failover":
		c.kind = operating
		return c
	case name == "sentinel", name == "cluster" && isOneOf(strings.ToLower(second), "slots shards nodes"):
		c.kind = discovering
		return c
	case isOneOf(name, housekeeping), strings.HasSuffix(name, "unsubscribe"):
		return c
	}
	spec, isKnown := commandTable[name]
	if sub, ok := commandTable[name+" "+strings.ToLower(second)]; ok {
		spec, c.command = sub, c.command+" "+strings.ToUpper(second)
	} else if !isKnown { // as of a module
		spec = commandSpec{kind: Reading, first: 1}
	}
	c.kind = spec.kind
	switch {
	case isOneOf(name, "xread xreadgroup") && indexOfWord(args, "block") > 0:
		c.kind = Blocking
	case isOneOf(name, "eval eval_ro") && second != "": // a client sends EVAL in place of EVALSHA when the node lacks the script
		sum := sha1.Sum(args[1])
		c.command, c.script = "EVAL", hex.EncodeToString(sum[:])[:scriptIDLength]
	case isOneOf(name, "evalsha evalsha_ro"):
		c.command, c.script = "EVAL", strings.ToLower(second[:min(len(second), scriptIDLength)])
	case isOneOf(name, "fcall fcall_ro"):
		c.command, c.script = "FCALL", second
	}
	switch keys := spec.keys(args); {
	case len(keys) == 0:
	case c.kind == Blocking: // workers shuffle their queues, so that none starves
		c.key = string(slices.MinFunc(keys, bytes.Compare))
	default:
		c.key = string(keys[0])
	}
	return c
}

// KindOf returns a command's kind. It is "" for what isn't work, such as PING.
func KindOf(args [][]byte) Kind { return parseCall(args).kind }

// KeyOf returns a command's first key, or "" if it has none.
func KeyOf(args [][]byte) string { return parseCall(args).key }
