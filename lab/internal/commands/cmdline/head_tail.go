package cmdline

import (
	"regexp"
	"strings"

	"redislab/lab/say"
)

// defaultLines is the count of a head or tail without options.
const defaultLines = 10

// lineCountPattern matches the arguments of head or tail: "-n 5", "-n5", "-5" or "-n +5".
var lineCountPattern = regexp.MustCompile(`^-(?:n ?(\+?))?(\d+)$`)

func parseHeadOrTail(program string, args []string) (stage, error) {
	count, isFromStart := defaultLines, false
	if len(args) > 0 {
		found := lineCountPattern.FindStringSubmatch(strings.Join(args, " "))
		if found == nil {
			return nil, say.Errorf("%[1]s takes only a number of lines here: %[1]s -n 5",
				"这里的 %[1]s 只接受行数：%[1]s -n 5", program)
		}
		count, _ = parseCount(found[2]) // the pattern takes only digits
		isFromStart = found[1] == "+"
	}
	switch {
	case program == "head":
		return head(count), nil
	case isFromStart:
		return tailFrom(count), nil
	}
	return tail(count), nil
}

// head passes on this many lines.
type head int

func (h head) start(emit func(string)) stageRun { return &headRun{left: int(h), emit: emit} }

type headRun struct {
	left int
	emit func(string)
}

func (r *headRun) add(line string) {
	if r.left > 0 {
		r.emit(line)
		r.left--
	}
}

func (r *headRun) isDone() bool { return r.left == 0 }

func (r *headRun) end() bool { return true }

// tail passes on this many of the last lines.
type tail int

func (t tail) start(emit func(string)) stageRun { return &tailRun{lastLines{limit: int(t)}, emit} }

type tailRun struct {
	lastLines
	emit func(string)
}

func (r *tailRun) isDone() bool { return false }

func (r *tailRun) end() bool {
	r.drain(r.emit)
	return true
}

// tailFrom passes on the line with this number, and all later ones.
type tailFrom int

func (t tailFrom) start(emit func(string)) stageRun {
	return &tailFromRun{toSkip: int(t) - 1, emit: emit}
}

type tailFromRun struct {
	toSkip int
	emit   func(string)
}

func (r *tailFromRun) add(line string) {
	if r.toSkip > 0 {
		r.toSkip--
		return
	}
	r.emit(line)
}

func (r *tailFromRun) isDone() bool { return false }

func (r *tailFromRun) end() bool { return true }
