package console

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab/callopt"
	"redislab/lab/commands"
	"redislab/lab/say"
	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/ui/i18n"
)

const (
	maxJobs        = 4                     // in the background
	outputInterval = 80 * time.Millisecond // how long a job's output gathers before it is shown
	maxUnreadBytes = 256 << 10
)

// job is a line that the lab is working on.
type job struct {
	target, line string
	node         string // at which it was typed; "" for the lab
	hidesState   bool
	cancel       context.CancelFunc
	news         chan struct{} // has a value if there is output or a question
	answers      chan string
	done         chan DoneMsg

	mu     sync.Mutex
	unread []byte
	asks   bool

	// Only Update and View use these.
	openLine       string // output after the last line feed
	waitsForAnswer bool
}

// jobMsg reports that a job has output or a question.
type jobMsg struct{ job *job }

func (j *job) Write(p []byte) (int, error) {
	j.report(func() {
		j.unread = append(j.unread, p...)
		j.unread = j.unread[max(0, len(j.unread)-maxUnreadBytes):]
	})
	return len(p), nil
}

func (j *job) report(change func()) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if change(); len(j.news) == 0 {
		j.news <- struct{}{}
	}
}

func (j *job) run(ctx context.Context, t Target, lang say.Lang) {
	defer j.cancel()
	ask := func() (string, error) {
		j.report(func() { j.asks = true })
		select {
		case line := <-j.answers:
			return line, nil
		case <-ctx.Done():
			return "", ctx.Err()
		}
	}
	terminal := callopt.Terminal{Node: j.node, Lang: lang, Out: j, Ask: ask, HidesState: j.hidesState}
	out, err := t.Line(callopt.WithTerminal(ctx, terminal), j.line)
	msg := DoneMsg{Target: t.ID, Output: out, job: j, command: command{args: strings.Fields(j.line), typed: j.line}}
	switch exit := new(commands.ExitError); {
	case ctx.Err() != nil:
		msg.Output, msg.GivenUp = i18n.ConsoleStopped.In(lang), true
	case errors.As(err, &exit):
		msg.Output = fmt.Sprintf(i18n.JobExitStatus.In(lang), exit.Status)
	case err != nil:
		msg.Output = "(error) " + say.In(lang, err)
	default:
		msg.isPrinted = commands.IsProgramLine(j.line)
	}
	j.done <- msg
}

// wait returns the job's next message. One wait is under way for as long as the job runs.
func (j *job) wait() tea.Msg {
	var gathered <-chan time.Time
	for news := j.news; ; {
		select {
		case msg := <-j.done:
			return msg
		case <-news:
			news, gathered = nil, time.After(outputInterval)
		case <-gathered:
			return jobMsg{j}
		}
	}
}

// watchedPattern matches the lines that start a node or change a cluster.
var watchedPattern = regexp.MustCompile(`redis-(server|sentinel) |--cluster +(create|add-node|del-node|reshard|rebalance|fix)`)

// ChangesTopology reports whether the line was one that starts a node or changes a cluster.
func (d DoneMsg) ChangesTopology() bool { return watchedPattern.MatchString(d.typed) }

// sendToLab starts a job for a line that was typed at the target with the index at.
func (m Model) sendToLab(t Target, at int, line string) (Model, tea.Cmd) {
	ctx, cancel := m.markBusy(t)
	j := &job{target: t.ID, line: line, cancel: cancel, news: make(chan struct{}, 1), answers: make(chan string, 1), done: make(chan DoneMsg, 1)}
	j.hidesState = m.isStateHidden()
	if m.foreground = j; m.targets[at].ID != t.ID {
		j.node = m.targets[at].ID
	}
	if strings.HasSuffix(line, "&") && !strings.Contains(line, "redis-se") && len(m.queuedLines) == 0 { // a server's start is short
		m.detach()
	}
	lang := m.lang
	return m, func() tea.Msg {
		go j.run(ctx, t, lang)
		return j.wait()
	}
}

// printOutput prints a job's new lines, and the open line too if it is a question or the last one.
func (m *Model) printOutput(j *job, isLast bool) {
	j.mu.Lock()
	text, asks := strings.ReplaceAll(j.openLine+string(j.unread), "\r\n", "\n"), j.asks
	j.unread, j.asks = nil, false
	j.mu.Unlock()
	end := strings.LastIndex(text, "\n") + 1
	if asks || isLast || len(text)-end > transcript.MaxLineBytes {
		end = len(text)
	}
	if j.openLine, j.waitsForAnswer = text[end:], j.waitsForAnswer || asks; end > 0 {
		m.log.Output(text[:end])
	}
}

// Asking reports whether the next line answers a program's question.
func (m Model) Asking() bool { return m.foreground != nil && m.foreground.waitsForAnswer }

// CanDetach reports whether Interrupt would let the running command continue in the background.
func (m Model) CanDetach() bool { return m.foreground != nil && !m.Asking() }

// serveQuestions gives an unused prompt to a job that has a question, and the next entered line to the job that has the prompt.
func (m *Model) serveQuestions() {
	if i := slices.IndexFunc(m.background, func(j *job) bool { return j.waitsForAnswer }); i >= 0 && !m.Busy() && m.Empty() {
		j := m.background[i]
		m.foreground, m.busyTargetID, m.cancel = j, j.target, j.cancel
		m.background = slices.Delete(slices.Clone(m.background), i, i+1)
	}
	if m.Asking() && len(m.queuedLines) > 0 {
		m.log.Add(transcript.Command{Prompt: m.Prompt(), Line: m.queuedLines[0]})
		m.foreground.answers <- m.queuedLines[0]
		m.foreground.waitsForAnswer, m.queuedLines = false, m.queuedLines[1:]
	}
}

// detach frees the prompt while its job goes on.
func (m *Model) detach() {
	if len(m.background) >= maxJobs {
		m.Print(i18n.TooManyJobs.In(m.lang))
		return
	}
	m.background = append(slices.Clip(m.background), m.foreground)
	m.foreground, m.busyTargetID, m.cancel, m.queuedLines = nil, "", nil, nil
	m.Print(i18n.JobInBackground.In(m.lang))
}

// endJob prints the rest of a job's output, and reports whether the job had the prompt.
func (m *Model) endJob(j *job) bool {
	m.printOutput(j, true)
	m.log.EndOutput()
	if j == m.foreground {
		m.foreground = nil
		return true
	}
	m.background = slices.DeleteFunc(slices.Clone(m.background), func(o *job) bool { return o == j })
	m.Print(i18n.JobEnded.In(m.lang) + j.line)
	return false
}

// Interrupt frees the prompt: a command for the lab continues in the background, and anything else is cancelled. It returns false if the
// prompt is free already.
func (m *Model) Interrupt() bool {
	if m.CanDetach() {
		m.detach()
		return true
	}
	return (m.Busy() || len(m.queuedLines) > 0) && m.Cancel()
}

// Cancel cancels the running command or stream. On an empty line, it otherwise drops the lines that wait, or cancels
// the newest command in the background. It returns false if there is nothing to cancel.
func (m *Model) Cancel() bool {
	switch {
	case m.Busy():
		m.cancel()
		m.queuedLines = nil
	case len(m.queuedLines) > 0 && m.Empty():
		m.DropWaiting()
	case len(m.background) > 0 && m.Empty():
		m.background[len(m.background)-1].cancel()
	default:
		return false
	}
	return true
}

// ProgramSucceeded reports whether the line ran a program, which ended with status 0.
func (d DoneMsg) ProgramSucceeded() bool { return d.isPrinted }
