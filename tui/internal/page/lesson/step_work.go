package lesson

import (
	"context"
	"slices"
	"strings"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/lab/callopt"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/tui/internal/lesson/step"
)

// What the step machine asks of the lab runs in the background. Its result comes back as an input of the machine.

// checkRound is the latest round of the checks.
type checkRound struct {
	cancel context.CancelFunc
	done   chan struct{} // closed when the round no longer uses the session; nil before the first round
}

func (m *stepModel) startRound(run func(context.Context, Session) step.Input) tea.Cmd {
	ctx, cancel := context.WithCancel(m.run.ctx)
	s, done := m.run.session, make(chan struct{})
	m.round = checkRound{cancel, done}
	return m.run.tagWithSession(func() tea.Msg {
		defer close(done)
		defer cancel()
		return run(ctx, s)
	})
}

func (m *stepModel) startChecks(c step.Check) tea.Cmd {
	check := m.checker()
	return m.startRound(func(ctx context.Context, s Session) step.Input {
		if p, ok := s.(peeker); ok && c.IsQuick {
			if results := p.Glance(ctx); !kit.AllOK(results) {
				return step.Checked{Round: c.Round, Verdict: step.Verdict{Results: results}}
			}
		}
		return step.Checked{Round: c.Round, Verdict: check(ctx, s)}
	})
}

// checker returns the function that runs the current step's checks. If all hold, it computes the answer to the
// question, and saves a checkpoint. So a step is on disk before the screen calls it passed.
func (m *stepModel) checker() func(context.Context, Session) step.Verdict {
	save := m.own.passSaver(m.Index())
	return func(ctx context.Context, s Session) step.Verdict {
		v := step.Verdict{Results: s.Check(ctx)}
		if !kit.AllOK(v.Results) {
			return v
		}
		if v.Outcome, v.Err = s.Answer(ctx); v.Err == nil {
			save()
		}
		return v
	}
}

// peeker is a Session that can look at the checks without changing the lab: see kit.Runner.Peek.
type peeker interface {
	Peek(ctx context.Context) (holding int)
	PeekEach(ctx context.Context) []bool
	Glance(ctx context.Context) []kit.Result // unlike a peek, it may write
}

func (m *stepModel) canPeek() bool {
	_, ok := m.run.session.(peeker)
	return ok
}

func (m *stepModel) startPeek(p step.Peek) tea.Cmd {
	return m.startRound(func(ctx context.Context, s Session) step.Input {
		began, seen := time.Now(), step.Peeked{Peek: p}
		seen.Calls.Before = countCalls(ctx, s, p.Line)
		if p.AsksEach {
			seen.Holds = s.(peeker).PeekEach(ctx)
			seen.Holding = slices.Index(append(seen.Holds, false), false)
		} else {
			seen.Holding = s.(peeker).Peek(ctx)
		}
		seen.Calls.After = countCalls(ctx, s, p.Line)
		seen.Took = time.Since(began)
		return seen
	})
}

// countCalls returns how often a line's node has run or refused its command, or step.NoCount.
func countCalls(ctx context.Context, s Session, c kit.Cmd) int {
	if c.Node == "" {
		return step.NoCount
	}
	ctx, cancel := context.WithTimeout(ctx, viewTimeout)
	defer cancel()
	replies, err := s.Probe(ctx, c.Node, []string{"INFO", "commandstats"})
	if err != nil || replies[0].Err() != nil {
		return step.NoCount
	}
	return step.CountCalls(replies[0].Text, c)
}

func (m *stepModel) startWork(w step.Work) tea.Cmd {
	check := m.checker()
	return m.run.beginOperation(m.round.done, func(ctx context.Context, s Session) (done operationDoneMsg) {
		if w != step.Solution {
			done.Err = s.RunDo(ctx)
		}
		if w == step.Setup || done.Err != nil {
			return done
		}
		if done.Err = s.Solve(ctx); done.Err == nil {
			done.Verdict = check(ctx, s)
		}
		return done
	})
}

// startCommand runs a command for the lab, beside any checks. Esc cancels it.
func (m *stepModel) startCommand(run func(context.Context, Session) operationDoneMsg) tea.Cmd {
	m.feed(step.CommandBegan)
	return m.run.beginOperation(nil, run)
}

// runLabCommand runs a command for the lab that the learner chose in a menu.
func (m *stepModel) runLabCommand(text string) tea.Cmd {
	c, lang := kit.AtLab(text), m.common.Lang
	m.text.beginTurn()
	if !m.admit(c) {
		return m.console.send(c.Input())
	}
	m.text.writeCommand(c)
	return m.startCommand(func(ctx context.Context, s Session) operationDoneMsg {
		done := operationDoneMsg{command: text}
		ctx = callopt.WithTerminal(ctx, callopt.Terminal{Lang: lang}) // so that it is answered and recorded like a typed line
		if done.Reply, done.Err = s.RunLabCommand(ctx, text); done.Err != nil {
			done.Reply = "(error) " + say.In(lang, done.Err)
		}
		return done
	})
}

// requestView requests a view of the lab. With poll it repeats this on its own.
func (m *stepModel) requestView(poll bool) tea.Cmd {
	if !m.run.isUp() {
		return nil
	}
	at := m.Position()
	view := m.run.query(func(ctx context.Context, s Session) tea.Msg {
		v := s.View(ctx)
		return viewMsg{v, v.Reflected(s.Events()), poll, step.Seen{Trouble: s.Trouble(), At: at}}
	})
	return tea.Batch(view, m.requestDockerOffer())
}

// handleProgress takes what the lab reports while it works: the lines that it types, and what its checks see.
func (m *stepModel) handleProgress(p kit.Progress) {
	if p.Typed == nil {
		m.feed(step.Progress{Progress: p})
		return
	}
	m.text.noteCommand(p.Typed.Cmd)
	m.text.writeCommand(p.Typed.Cmd)
	m.text.log.Reply(p.Typed.Reply)
	if r, ok := view.ParseRedirect(strings.TrimPrefix(p.Typed.Reply, "(error) ")); ok && m.run.session != nil {
		r.From = p.Typed.Cmd.Node
		m.run.session.RecordRedirect(r)
	}
}
