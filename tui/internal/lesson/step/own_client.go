package step

import (
	"regexp"
	"strconv"
	"strings"

	"redislab/exercises/kit"
	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/ui/i18n"
)

// The page can't see what the learner sends from their own client. But a node counts its commands, so the peeks watch
// the counter of the next line's command. That says nothing about the arguments: if the checks then fail, the line is
// offered again.

// CallCounts are two readings of such a counter, around the calls of a peek itself.
type CallCounts struct{ Before, After int }

// NoCount stands for a counter that wasn't read.
const NoCount = -1

// callWatch tells a single call by the learner from the steady traffic of programs and other nodes.
type callWatch struct {
	line       kit.Cmd
	last       int
	quietPeeks int
	isBusy     bool // others send this command too
}

// minQuietPeeks is how long the counter must have stood still.
const minQuietPeeks = 2

// sawCall takes the counts for a line, and reports whether the learner has sent it since the last peek.
func (w *callWatch) sawCall(line kit.Cmd, counts CallCounts) bool {
	if line != w.line {
		*w = callWatch{line: line, last: NoCount}
	}
	last := w.last
	w.last = counts.After
	switch {
	case last == NoCount || counts.Before < last: // the node was down, or has restarted
	case counts.Before == last:
		w.quietPeeks++
	case counts.Before == last+1 && w.quietPeeks >= minQuietPeeks && !w.isBusy:
		*w = callWatch{}
		return true
	default:
		w.isBusy = true
	}
	return false
}

// watchedLine returns the next line if the learner could send it from their own client, or else the zero value.
func (m *Machine) watchedLine() kit.Cmd {
	open := m.state().offer.lines.open()
	if m.cfg.IsGuest || m.IsRepairing() || m.OnlyLooks() || m.HidesSolution() || len(open) == 0 {
		return kit.Cmd{}
	}
	c := m.world.Resolve(open[0].Cmd)
	if !m.world.Answers(c.Node) || polledPattern.MatchString(c.Line) {
		return kit.Cmd{}
	}
	return c
}

var (
	// polledPattern matches what the lab, sentinels and cluster clients ask now and then.
	polledPattern      = regexp.MustCompile(`(?i)^(info|ping|role|publish|cluster (info|nodes|slots|shards))\b`)
	commandStatPattern = regexp.MustCompile(`cmdstat_([^:]+):calls=(\d+)(?:.*rejected_calls=(\d+))?`)
)

// CountCalls returns how often a node has run or refused a line's command, given its INFO commandstats.
func CountCalls(commandStats string, c kit.Cmd) (count int) {
	words := append(wordsOf(c), "", "")
	for _, stat := range commandStatPattern.FindAllStringSubmatch(commandStats, -1) {
		name := stat[1]
		if name == words[0] || name == words[0]+"|"+words[1] || name == "slaveof" && words[0] == "replicaof" {
			calls, _ := strconv.Atoi(stat[2])
			refused, _ := strconv.Atoi(stat[3]) // 0 on a server that doesn't count them
			count += calls + refused
		}
	}
	return count
}

// noteCalls finishes the next line if a peek has seen the learner send it.
func (m *Machine) noteCalls(line kit.Cmd, counts CallCounts) {
	offer := &m.state().offer
	if line.Node == "" || line != m.watchedLine() || !offer.calls.sawCall(line, counts) {
		return
	}
	offer.lines.open()[0].isInferred = true
	offer.lines.finishNext()
	offer.detourAt = offer.lines.doneCount()
	name, _, _ := strings.Cut(line.Line, " ")
	m.say(transcript.Quiet, i18n.Format(i18n.SentElsewhere, line.Node, strings.ToUpper(name)))
}
