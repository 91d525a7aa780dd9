package sentinel

import (
	"slices"
	"strconv"
	"time"
)

// The limits of scripts.
const (
	maxQueuedScripts  = 256
	maxRunningScripts = 16
	maxScriptTries    = 10
)

// scriptJob is a program that runs or waits to run.
type scriptJob struct {
	id       int
	argv     []string
	pid      int
	running  bool
	at       time.Time // when it started or, if it waits, the earliest time to start it
	attempts int
	killed   bool
}

// scriptQueue holds the scripts, the oldest first.
type scriptQueue struct {
	list   []*scriptJob
	lastID int
}

func (q *scriptQueue) countRunning() int {
	n := 0
	for _, s := range q.list {
		if s.running {
			n++
		}
	}
	return n
}

func (q *scriptQueue) find(id int) *scriptJob {
	for _, s := range q.list {
		if s.id == id && s.running {
			return s
		}
	}
	return nil
}

func (q *scriptQueue) remove(s *scriptJob) {
	q.list = slices.DeleteFunc(q.list, func(o *scriptJob) bool { return o == s })
}

// scheduleScript queues a script. If the queue is full, it drops the oldest script that is not running.
func (m *Machine) scheduleScript(argv ...string) {
	if m.crashed {
		return
	}
	q := &m.scripts
	q.lastID++
	q.list = append(q.list, &scriptJob{id: q.lastID, argv: argv})
	if len(q.list) <= maxQueuedScripts {
		return
	}
	if i := slices.IndexFunc(q.list, func(s *scriptJob) bool { return !s.running }); i >= 0 {
		q.list = slices.Delete(q.list, i, i+1)
	}
}

// scheduleReconfigScript schedules the script that tells clients about a new master.
func (m *Machine) scheduleReconfigScript(g *masterGroup, role string, from, to Addr) {
	if g.ClientReconfig == "" {
		return
	}
	m.scheduleScript(g.ClientReconfig, g.name, role, "start",
		m.options.announcedHost(from), strconv.Itoa(from.Port), m.options.announcedHost(to), strconv.Itoa(to.Port))
}

// runScripts starts waiting scripts, as many as may run at the same time.
func (m *Machine) runScripts() {
	running := m.scripts.countRunning()
	for _, s := range m.scripts.list {
		if running >= maxRunningScripts {
			return
		}
		if s.running || s.at.After(m.now) {
			continue
		}
		s.running, s.killed, s.at = true, false, m.now
		s.attempts++
		running++
		m.emit(Script{ID: s.id, Argv: slices.Clone(s.argv)})
	}
}

func (m *Machine) onScriptStarted(in ScriptStarted) {
	if s := m.scripts.find(in.ID); s != nil {
		s.pid = in.PID
		m.emitEvent(Debug, "+script-child", nil, "%d", in.PID)
	}
}

// onScriptDone removes a script that has ended. If the script was killed by a signal, or asks for it with its exit status, it is tried again
// later. The delay doubles each time.
func (m *Machine) onScriptDone(in ScriptDone) {
	s := m.scripts.find(in.ID)
	if s == nil {
		return
	}
	pid := s.pid
	s.running, s.pid = false, 0
	if in.Failed { // Redis reports signal 99 and tries again at the next tick
		m.emitEvent(Warning, "-script-error", nil, "%s %d %d", s.argv[0], 99, 0)
		return
	}
	m.emitEvent(Debug, "-script-child", nil, "%d %d %d", pid, in.Exit, in.Signal)
	if (in.Signal != 0 || in.Exit == 1) && s.attempts != maxScriptTries {
		s.at = m.now.Add(m.timing.ScriptRetryDelay << (s.attempts - 1))
		return
	}
	if in.Signal != 0 || in.Exit != 0 {
		m.emitEvent(Warning, "-script-error", nil, "%s %d %d", s.argv[0], in.Signal, in.Exit)
	}
	m.scripts.remove(s)
}

// killTimedOutScripts kills the scripts that have run for too long.
func (m *Machine) killTimedOutScripts() {
	for _, s := range m.scripts.list {
		if s.running && !s.killed && m.now.Sub(s.at) > m.timing.ScriptMaxRuntime {
			s.killed = true
			m.emitEvent(Warning, "-script-timeout", nil, "%s %d", s.argv[0], s.pid)
			m.emit(KillScript{ID: s.id})
		}
	}
}
