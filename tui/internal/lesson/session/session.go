// Package session connects a lesson's page to a running lesson. It wraps a kit.Runner and its lab in the interface
// that the page needs.
//
//	reg := session.NewRegistry()
//	defer reg.CloseAll()                       // no lab may outlive the program
//	s := reg.Open(ex, backend, kit.Watch, kit.En)
//	err := s.Start(ctx)
package session

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/base/clock"
	"redislab/lab/base/secret"
	"redislab/lab/view"
	"redislab/node/resp"
	"redislab/tui/internal/lesson/savedtest"
	"redislab/tui/internal/ui/ports"
)

// Session is one run of a lesson.
type Session struct {
	*kit.Runner
	BusyPorts []int // the lesson's ports that other programs use, so that its nodes got others; set by Start

	backend   backend.Backend
	reg       *Registry
	closeOnce sync.Once
	closeErr  error
	journal   *savedtest.Journal
	lastSave  lastSave
	diagnosis sessionDiagnosis

	startMu sync.Mutex // held while the lab starts
	ctx     context.Context
	cancel  context.CancelFunc
}

// Registry knows all open sessions.
type Registry struct {
	ScenarioDir string // where to keep scenarios; "" means the working directory

	mu          sync.Mutex
	sessions    map[*Session]bool
	lastJournal *savedtest.Journal // of the session that started last, to which a playground may go back
}

// NewRegistry returns a registry without sessions.
func NewRegistry() *Registry { return &Registry{sessions: map[*Session]bool{}} }

// Open returns a session on a backend. The session owns the backend and closes it.
func (r *Registry) Open(ex kit.Exercise, b backend.Backend, mode kit.Mode, l kit.Lang, opts ...kit.Option) *Session {
	if ex.Free { // the learner may ask for the messages at any time
		opts = append(slices.Clip(opts), kit.RecordMessages())
	}
	s := &Session{Runner: kit.New(ex, b, mode, l, opts...), backend: b, reg: r, journal: new(savedtest.Journal)}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	r.mu.Lock()
	defer r.mu.Unlock()
	r.sessions[s] = true
	return s
}

func (r *Registry) open() []*Session {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Collect(maps.Keys(r.sessions))
}

// forEach calls f for each open session, and joins the errors.
func (r *Registry) forEach(f func(*Session) error) error {
	var errs []error
	for _, s := range r.open() {
		errs = append(errs, f(s))
	}
	return errors.Join(errs...)
}

// CloseAll closes all labs that still run.
func (r *Registry) CloseAll() error { return r.forEach((*Session).Close) }

// Len returns the number of open sessions.
func (r *Registry) Len() int { return len(r.open()) }

// Labs lists the running labs.
func (r *Registry) Labs() (all []*lab.Lab) {
	for _, s := range r.open() {
		if l := s.Lab(); l != nil {
			all = append(all, l)
		}
	}
	return all
}

// Start starts the lab. If a port is taken, the error says what to do. Close cancels a start in progress.
func (s *Session) Start(ctx context.Context) error {
	s.startMu.Lock()
	defer s.startMu.Unlock()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(s.ctx, cancel)()
	if err := s.ctx.Err(); err != nil {
		return err
	}
	if err := s.Runner.Start(ctx); err != nil {
		if s.Exercise().From != nil {
			return ports.WithFixedPortAdvice(err)
		}
		return ports.WithPortAdvice(err)
	}
	s.reg.mu.Lock()
	defer s.reg.mu.Unlock()
	if s.Exercise().Free && s.Exercise().From != nil && s.reg.lastJournal != nil {
		s.journal.Continue(s.reg.lastJournal, journaledLab{s.Lab()})
	}
	s.reg.lastJournal = s.journal
	return nil
}

// Close closes the lab, or the backend if no lab was started. It may be called several times and while the lab is
// starting. Every call returns only when everything is closed.
func (s *Session) Close() error {
	s.cancel()
	s.closeOnce.Do(func() {
		s.startMu.Lock()
		defer s.startMu.Unlock()
		s.closeErr = errors.Join(s.lastSave.run(), s.Runner.Close())
		if s.Lab() == nil {
			s.closeErr = errors.Join(s.closeErr, s.backend.Close())
		}
		s.reg.mu.Lock()
		delete(s.reg.sessions, s)
		s.reg.mu.Unlock()
	})
	return s.closeErr
}

// Capabilities returns what the backend can do.
func (s *Session) Capabilities() backend.Capabilities { return s.backend.Capabilities() }

// Dial connects to a node like any client, so faults on client links affect the connection.
func (s *Session) Dial(ctx context.Context, addr string) (net.Conn, error) {
	return s.Lab().Parts().Clients.Dial(ctx, lab.ClientEnd, addr)
}

// TakenPorts lists the lesson's ports that other programs use.
func (s *Session) TakenPorts() []int { return s.BusyPorts }

// Events lists the events so far, for reading only.
func (s *Session) Events() []view.Event { return s.Lab().Parts().Fleet.Events() }

// Subscribe returns a channel of new events and a function that ends the subscription.
func (s *Session) Subscribe() (<-chan view.Event, func()) { return s.Lab().Parts().Fleet.Subscribe() }

// RecordRedirect shows a redirection that the console received to the lab's views, and to the step's checks.
func (s *Session) RecordRedirect(r view.Redirect) {
	s.Lab().Parts().Clients.Redirected(r)
	s.Runner.RecordRedirect(r)
}

// Clock returns the lab's clock if it can be controlled.
func (s *Session) Clock() (clock.Control, bool) { return s.Lab().ControlClock() }

// RunLabCommand runs a command for the lab.
func (s *Session) RunLabCommand(ctx context.Context, line string) (string, error) {
	defer s.diagnosis.noteLabCommand(ctx, line)
	if !s.Exercise().Free {
		output, err := s.Lab().Exec(ctx, line)
		s.RecordOutput(output)
		return output, err
	}
	_ = s.Lab().Remember()
	return s.journal.Exec(ctx, journaledLab{s.Lab()}, line)
}

// SaveCheckpoint keeps the current state of a playground, because something is about to be done. Not every backend can do that: CheckpointBefore says so.
func (s *Session) SaveCheckpoint() {
	if s.Exercise().Free {
		s.journal.BeforeSending(s.ctx, journaledLab{s.Lab()})
		_ = s.Lab().Remember()
	}
}

// CheckpointBefore returns the state from just before the given line of the scenario; nil if it is not known.
func (s *Session) CheckpointBefore(line int) *lab.Moment {
	return s.Lab().Moment(s.Scenario().Lines[line].At, line)
}

// RecordCommand records a command that was typed at a node.
func (s *Session) RecordCommand(node, line string) { s.Lab().Parts().Commands.Record(node, line) }

// RecordReply records the reply to the command of the last RecordCommand, as redis-cli prints it.
func (s *Session) RecordReply(reply string) {
	s.diagnosis.commands.Add(1)
	s.journal.Reply(journaledLab{s.Lab()}, reply)
}

// RecordGivenUp records a command whose reply the learner didn't wait for.
func (s *Session) RecordGivenUp(node, line string) {
	s.diagnosis.addGivenUp(kit.At(node, line))
	if s.Exercise().Free {
		s.journal.GivenUp(journaledLab{s.Lab()}, line)
	}
}

// SaveTest writes everything that was done so far as a Go test, to a new folder in the registry's. A guest runs the test on
// another machine, so it gets no path of this one, and no copy of the lab.
func (s *Session) SaveTest(ctx context.Context, lang kit.Lang, isGuest bool) (savedtest.Saved, error) {
	test, err := s.journal.Test(ctx, journaledLab{s.Lab()}, lang)
	if err != nil {
		return savedtest.Saved{}, err
	}
	clone := ""
	if !isGuest {
		clone = savedtest.FindClone()
	}
	return savedtest.Save(ctx, s.reg.ScenarioDir, clone, test)
}

// Scenario returns everything that was done so far.
func (s *Session) Scenario() lab.Scenario { return s.Lab().Scenario() }

const maxSavedScenarios = 999 // scenarios in a folder

// SaveScenario writes everything that was done so far to a new file in the registry's folder, and returns the file's
// name.
func (s *Session) SaveScenario() (file string, err error) {
	done := s.Lab().Scenario()
	if done.Name == "" {
		return "", errors.New("the topology of a lesson has no name to play it again by")
	}
	text := done.String()
	for n := 1; n <= maxSavedScenarios; n++ {
		file = fmt.Sprintf("playground-%d.txt", n)
		path := filepath.Join(s.reg.ScenarioDir, file)
		f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, secret.FileMode(text))
		if errors.Is(err, os.ErrExist) {
			continue
		}
		if err != nil {
			return "", fmt.Errorf("keeping the scenario: %w", err)
		}
		_, err = f.WriteString(text)
		if err = errors.Join(err, f.Close()); err != nil {
			return "", errors.Join(fmt.Errorf("keeping the scenario: %w", err), os.Remove(path)) // a part of it would play as if it were whole
		}
		return file, nil
	}
	return "", fmt.Errorf("there are %d scenarios already", maxSavedScenarios)
}

// Probe sends commands to a node, to show what a client gets.
func (s *Session) Probe(ctx context.Context, node string, commands ...[]string) ([]resp.Value, error) {
	n := s.Lab().Node(node)
	if n == nil {
		return nil, fmt.Errorf("%s is none of the lab's nodes", node)
	}
	return n.Part().Probe(ctx, commands...)
}

// View returns the current view of the lab. A stopped node without a log has yet to be started, so it has no master.
func (s *Session) View(ctx context.Context) view.View {
	v := s.journal.Look(ctx, journaledLab{s.Lab()})
	s.diagnosis.view.Store(new(v))
	v.Nodes = slices.Clone(v.Nodes)
	for i := range v.Nodes {
		n := &v.Nodes[i]
		node := s.Lab().Node(n.ID)
		if n.State != view.StateStopped || node == nil || s.Exercise().Free {
			continue
		}
		if _, err := os.Stat(node.Part().LogFile()); errors.Is(err, os.ErrNotExist) {
			n.Unstarted, n.MasterID, n.MasterAddr = true, "", ""
		}
	}
	return v
}
