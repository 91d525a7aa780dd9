package sweep

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/internal/story"
	"redislab/lab/internal/tap"
	"redislab/lab/internal/traffic"
)

// point is a command of the operation at which a fault can strike.
type point struct {
	node, command string
	key           string // the first one; of a transaction, that of its first command
	text          string // as it is typed, shortened
	kind          traffic.Kind
	inCluster     bool

	// Set by identify:
	isKeyed    bool // only commands with this key count as occurrences
	occurrence int  // from 1
}

// matches reports whether a command counts as an occurrence of p.
func (p point) matches(other point) bool {
	return p.node == other.node && p.command == other.command && (!p.isKeyed || p.key == other.key)
}

func (p point) occurrencesIn(commands []point) (count int) {
	for _, other := range commands {
		if p.matches(other) {
			count++
		}
	}
	return count
}

// differsByKey reports whether commands has p's command with another key. MULTI is sent before its key is known.
func (p point) differsByKey(commands []point) bool {
	hasOtherKey := func(other point) bool { return p.matches(other) && p.key != other.key }
	return p.command != "MULTI" && slices.ContainsFunc(commands, hasOtherKey)
}

func hasSeveralKeys(commands []point) bool {
	return slices.ContainsFunc(commands, func(p point) bool { return p.differsByKey(commands) })
}

// identify numbers the commands of a run. Concurrent commands change their order, so it tells them apart by their keys
// where a second run has used the same ones.
func identify(commands, again []point) (points []point) {
	for i, p := range commands {
		keyed := p
		keyed.isKeyed = true
		p.isKeyed = p.differsByKey(commands) && keyed.occurrencesIn(commands) == keyed.occurrencesIn(again)
		p.occurrence = p.occurrencesIn(commands[:i+1])
		points = append(points, p)
	}
	return points
}

// strike is a case: one fault at one command.
type strike struct {
	point
	kind faultKind
}

// awkwardInNames matches what go test -run or a shell would need escaped.
var awkwardInNames = regexp.MustCompile(`[^\pL\pN:_-]+`)

// name returns the name of the case's sub-test: "node-1,SET,2,lose-reply".
func (s strike) name() string {
	command := s.command
	if s.isKeyed {
		command += fmt.Sprintf(" %.40s", s.key)
	}
	return fmt.Sprintf("%s,%s,%d,%s", s.node, awkwardInNames.ReplaceAllString(command, "_"), s.occurrence, s.kind.name)
}

// handshakes lists the commands with which libraries connect, discover nodes and check their health.
const handshakes = " ASKING AUTH CLIENT CLUSTER COMMAND HELLO INFO PING QUIT READONLY READWRITE ROLE SELECT "

func isHandshake(route tap.Route, command tap.Command) bool {
	return route.ToSentinel || strings.Contains(handshakes, " "+command.Name+" ")
}

// pointReader finds the points among the commands of one connection.
type pointReader struct {
	route     tap.Route
	inCluster bool
	multi     *point // of the open transaction
}

// read returns nil for a command that isn't struck. A transaction is struck at MULTI and at EXEC only.
func (r *pointReader) read(command tap.Command) *point {
	if isHandshake(r.route, command) || command.IsUnsubscribe() {
		return nil
	}
	p := &point{node: r.route.Node, command: command.Name, text: story.CommandText(command), inCluster: r.inCluster}
	p.key, p.kind = traffic.KeyOf(command.Args), traffic.KindOf(command.Args)
	switch {
	case p.command == "WATCH":
		p.key, p.kind = command.Arg(1), traffic.Reading
	case p.command == "MULTI":
		r.multi = p
	case r.multi == nil:
	case p.command == "EXEC" || p.command == "DISCARD":
		p.key, r.multi = r.multi.key, nil
	default:
		r.multi.key = cmp.Or(r.multi.key, p.key)
		return nil
	}
	return p
}
