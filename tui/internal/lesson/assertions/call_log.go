package assertions

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// maxSeries is how many series a CallLog keeps.
const maxSeries = 40

// CallLog keeps the go-redis calls of a program that runs all the time. Calls of one command on one key that end alike are a series, of
// which it keeps the first call. The zero value is ready to use, also by several goroutines.
type CallLog struct {
	mu     sync.Mutex
	series []callSeries // in the order of their first calls
}

type callSeries struct {
	subject string // the command and its key
	outcome string // the node and the kind of reply
	first   kit.Call
	count   int
}

// Add is a callopt.CallFunc.
func (l *CallLog) Add(node string, cmd redis.Cmder, err error) {
	if cmd.Name() == "cluster" || cmd.Name() == "command" { // go-redis sends these by itself
		return
	}
	args := cmd.Args()
	next := callSeries{fmt.Sprint(args[:min(2, len(args))]), node + " " + kindOfError(err), kit.Call{Node: node, Cmd: cmd, Err: err}, 1}
	l.mu.Lock()
	defer l.mu.Unlock()
	for i, s := range slices.Backward(l.series) {
		if s.subject != next.subject {
			continue
		}
		if s.outcome == next.outcome {
			l.series[i].count++
			return
		}
		break
	}
	l.series = append(l.series[max(0, len(l.series)-maxSeries+1):], next)
}

// kindOfError returns the part of an error that is the same when it happens again: Redis's prefix, or the cause after a connection's addresses.
func kindOfError(err error) string {
	var reply redis.Error
	switch {
	case err == nil || errors.Is(err, redis.Nil):
		return ""
	case errors.As(err, &reply):
		prefix, _, _ := strings.Cut(reply.Error(), " ")
		return prefix
	}
	return err.Error()[strings.LastIndex(err.Error(), ":")+1:]
}

// Lines describes the series, the oldest first. It returns nil if there was no call.
func (l *CallLog) Lines(t *widget.Theme, lang kit.Lang) (lines []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, s := range l.series {
		mark, count := t.Good.Render("✓"), ""
		if kindOfError(s.first.Err) != "" {
			mark = t.Bad.Render("✗")
		}
		if s.count > 1 {
			count = "  " + t.Faint.Render(fmt.Sprintf(i18n.FirstOfCalls.In(lang), s.count))
		}
		lines = append(lines, mark+" "+s.first.Node+"  "+t.Accent.Render(oneLine(goCall(s.first)))+count)
		lines = append(lines, "    → "+oneLine(strings.Join(replyLines(s.first), " ")))
	}
	return lines
}
