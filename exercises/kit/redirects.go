package kit

import (
	"regexp"
	"slices"
	"strconv"
	"sync"

	"redislab/lab/view"
)

// redirectLog has the redirections that the learner's lines have got during a step. A node only counts them, and
// doesn't say for which slot.
type redirectLog struct {
	mu  sync.Mutex
	all []view.Redirect
}

func (l *redirectLog) add(r view.Redirect) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all = append(l.all, r)
}

func (l *redirectLog) clear() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all = nil
}

// redirectLine matches a redirection as redis-cli prints it, without and with -c.
var redirectLine = regexp.MustCompile(`(?m)^(?:(?:\(error\) )?(MOVED|ASK) |-> Redirected to slot \[)(\d{1,5})\b`)

func (l *redirectLog) addPrinted(output string) {
	for _, match := range redirectLine.FindAllStringSubmatch(output, -1) {
		slot, _ := strconv.Atoi(match[2]) // the pattern allows only a few digits
		l.add(view.Redirect{Slot: slot, Ask: match[1] == "ASK"})
	}
}

// Redirects returns the redirections that the learner's lines have got since their turn began. It lacks those of the
// learner's own clients. Only Slot and Ask are always set.
func (r *Run) Redirects() []view.Redirect {
	r.redirects.mu.Lock()
	defer r.redirects.mu.Unlock()
	return slices.Clone(r.redirects.all)
}

// RecordRedirect tells the checks about a redirection that the learner has got at a node's prompt.
func (r *Runner) RecordRedirect(redirect view.Redirect) {
	if run := r.currentRun(); run != nil {
		run.redirects.add(redirect)
	}
}

// RecordOutput tells the checks what a line for the lab, such as redis-cli, has printed for the learner.
func (r *Runner) RecordOutput(output string) {
	if run := r.currentRun(); run != nil {
		run.redirects.addPrinted(output)
	}
}
