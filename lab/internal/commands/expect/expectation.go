// Package expect parses the expect lines of scenarios, and judges them by what a lab has observed.
//
//	e, err := expect.Parse("expect at most 5 lost writes")
//	outcome, seen := e.JudgeWrites(expect.Writes{Acknowledged: 200, Lost: 66})
package expect

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/lab/say"
	"redislab/lab/view"
)

// Subject is what an expectation is about.
type Subject int

// The subjects.
const (
	LostWrites Subject = iota
	Outage
	Master
	State
	Log
	Role
	Restarts
	Errors
)

// Rule is a parsed expect line.
type Rule struct {
	Subject Subject
	Node    string        // the node that is named; "" for the logs of all nodes
	Key     string        // Master: the key after master-of; "" for none
	Load    view.LoadKind // the load that the rule needs; "" for none
	Limit   time.Duration // Outage

	negated bool   // Master: any other node; Outage: longer than Limit; State: down
	count   bounds // LostWrites, Log, Restarts, Errors
	text    string // Log: the text; Errors: their kind, or "" for all
	role    view.Role
	follows string // Role: the replica's master; "" for any
}

// bounds are the least and the greatest count that meet a rule.
type bounds struct{ min, max int }

func atLeast(n int) bounds { return bounds{n, math.MaxInt} }

func (b bounds) has(n int) bool { return b.min <= n && n <= b.max }

const usage = "no lost writes, at most N lost writes, lost writes, [read] outage under|over DURATION, master [not] NODE, " +
	"master-of KEY [not] NODE, NODE up|down, NODE is master|replica|replica-of NODE, NODE never restarts, " +
	"NODE restarts [at most|at least] N times, [no|at most N|at least N] [CODE] errors, NODE|any [never] logs TEXT [at least N times]"

var (
	logPattern      = regexp.MustCompile(`^expect (\S+) (never )?logs (.+?)(?: at least (\d{1,9}) times?)?$`)
	lossPattern     = regexp.MustCompile(`^expect (?:(no|at most \S+|at least \S+) )?lost writes?$`)
	errorsPattern   = regexp.MustCompile(`^expect (?:(no|at most \S+|at least \S+) )?(?:(\S+) )?errors?$`)
	restartsPattern = regexp.MustCompile(`^expect (\S+) (?:(never) restarts|restarts(?: (.+) times?)?)$`)
)

// Is reports whether a line, without its time, is an expectation.
func Is(line string) bool {
	words := strings.Fields(line)
	return len(words) > 0 && words[0] == "expect"
}

// Parse parses a line that begins with "expect".
func Parse(line string) (Rule, error) {
	words := strings.Fields(line)
	line = strings.Join(words, " ")
	if m := logPattern.FindStringSubmatch(line); m != nil && (m[2] == "" || m[4] == "") {
		return logRule(m[1], m[2] != "", m[3], m[4]), nil
	}
	if m := lossPattern.FindStringSubmatch(line); m != nil {
		count, err := parseBounds(m[1])
		return Rule{Subject: LostWrites, Load: view.LoadWrites, count: count}, err
	}
	if m := errorsPattern.FindStringSubmatch(line); m != nil {
		return errorsRule(m[1], m[2])
	}
	if m := restartsPattern.FindStringSubmatch(line); m != nil {
		count, err := parseBounds(m[2] + m[3])
		return Rule{Subject: Restarts, Node: m[1], count: count}, err
	}
	matches := func(pattern string) bool {
		return slices.EqualFunc(strings.Fields("expect "+pattern), words, func(p, w string) bool {
			return slices.Contains(strings.Split(p, "|"), w) || p == "_" && w != "not"
		})
	}
	switch last := len(words) - 1; {
	case matches("outage under|over _"), matches("read|write outage under|over _"):
		d, err := time.ParseDuration(words[last])
		if err != nil || d <= 0 {
			return Rule{}, say.Errorf("%q is not a duration like 500ms or 10s", "%q 不是时长；例如 500ms 或 10s", words[last])
		}
		r := Rule{Subject: Outage, Load: view.LoadWrites, Limit: d, negated: words[last-1] == "over"}
		if words[1] == "read" {
			r.Load = view.LoadReads
		}
		return r, nil
	case matches("master _"), matches("master not _"):
		return Rule{Subject: Master, Node: words[last], negated: len(words) == 4}, nil
	case matches("master-of _ _"), matches("master-of _ not _"):
		return Rule{Subject: Master, Node: words[last], Key: unquote(words[2]), negated: len(words) == 5}, nil
	case matches("_ up|down"):
		return Rule{Subject: State, Node: words[1], negated: words[2] == "down"}, nil
	case matches("_ is master|replica"):
		return Rule{Subject: Role, Node: words[1], role: view.Role(words[3])}, nil
	case matches("_ is replica-of _"):
		return Rule{Subject: Role, Node: words[1], role: view.Replica, follows: words[4]}, nil
	}
	return Rule{}, say.Errorf("unknown expectation %q; after expect, write one of: %s", "未知的期望 %q；expect 后面可以写：%s", line, usage)
}

// parseBounds parses "no", "never", "3", "at most 3", "at least 3", and "" for at least one.
func parseBounds(text string) (bounds, error) {
	switch text {
	case "":
		return atLeast(1), nil
	case "no", "never":
		return bounds{}, nil
	}
	text, isMax := strings.CutPrefix(text, "at most ")
	text, isMin := strings.CutPrefix(text, "at least ")
	switch n, err := strconv.Atoi(text); {
	case err != nil || n < 0:
		return bounds{}, say.Errorf("%q is not a number like 0 or 5", "%q 不是次数；例如 0 或 5", text)
	case isMin && n == 0:
		return bounds{}, say.Errorf("at least 0 is always true: write 1 or more", "at least 0 恒成立：请写 1 或更大的数")
	case isMin:
		return atLeast(n), nil
	case isMax:
		return bounds{0, n}, nil
	default:
		return bounds{n, n}, nil
	}
}

func logRule(node string, never bool, text, times string) Rule {
	r := Rule{Subject: Log, text: strings.ToLower(unquote(text))}
	if node != "any" {
		r.Node = node
	}
	if n, _ := strconv.Atoi(times); !never {
		r.count = atLeast(max(n, 1))
	}
	return r
}

// unquote removes the quotes around a text. A comment may have taken the closing one.
func unquote(text string) string {
	const quotes = "\"'`“”‘’"
	if strings.IndexAny(text, quotes) != 0 {
		return strings.TrimRight(text, `"`)
	}
	return strings.Trim(strings.NewReplacer(`\"`, `"`, `\'`, `'`).Replace(text), quotes)
}

// errorKinds are those that a load can get. With any other, such as a typo, "no errors" would always hold.
const errorKinds = "READONLY LOADING MASTERDOWN NOREPLICAS MISCONF OOM BUSY CLUSTERDOWN NOAUTH WRONGPASS NOPERM WRONGTYPE ERR " +
	"timeout refused closed no-sentinel other"

func errorsRule(count, kind string) (r Rule, err error) {
	r, kinds := Rule{Subject: Errors, Load: view.LoadWrites}, strings.Fields(errorKinds)
	if i := slices.IndexFunc(kinds, func(k string) bool { return strings.EqualFold(k, kind) }); i >= 0 {
		r.text = kinds[i]
	} else if kind != "" {
		return r, say.Errorf("the lab's client doesn't report %q errors; write one of: %s", "实验环境的客户端不会报告 %q 错误；可以写：%s", kind, errorKinds)
	}
	r.count, err = parseBounds(count)
	return r, err
}

// Validate returns an error if the rule makes no sense in a topology with these nodes, which for a rule about the master are its data nodes. With a misspelled node, "master not" would
// always hold.
func (r Rule) Validate(nodes []string, isCluster bool) error {
	switch {
	case r.Subject != Master && r.Node != "" && !slices.Contains(nodes, r.Node):
		return say.Errorf("the topology has no node %q, only %s", "拓扑中没有节点 %q，只有 %s", r.Node, strings.Join(nodes, ", "))
	case r.follows != "":
		return Rule{Node: r.follows}.Validate(nodes, isCluster)
	case r.Subject != Master:
		return nil
	case !slices.Contains(nodes, r.Node):
		return say.Errorf("%q can't be a master: the topology's data nodes are %s", "%q 不可能是主节点：拓扑中的数据节点有 %s", r.Node, strings.Join(nodes, ", "))
	case isCluster && r.Key == "":
		return say.Errorf("a cluster has several masters: write expect master-of KEY %s", "集群有多个主节点：请写 expect master-of KEY %s", r.Node)
	}
	return nil
}
