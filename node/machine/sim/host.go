package sim

import "time"

// Process is what runs on a host.
type Process interface {
	// Accept is called when another host has connected.
	Accept(c *Conn)
	// Connected is called when a connection that this host has requested is up.
	Connected(c *Conn)
	// Receive is called for every message.
	Receive(c *Conn, msg any)
	// Closed is called when a connection was refused, or closed by the other side. It is not called after Close.
	Closed(c *Conn, why string)
}

// Host is an address on which a process may run.
type Host struct {
	Name          string // in the log
	Addr          string
	world         *World
	newProcess    func(*Host) Process
	proc          Process
	startCount    int // number of starts
	paused        bool
	deferredCalls []func() // what waits for a paused process
	conns         []*Conn
}

// AddHost adds a host. Each Start calls start to make a new process.
func (w *World) AddHost(name, addr string, start func(*Host) Process) *Host {
	h := &Host{Name: name, Addr: addr, world: w, newProcess: start}
	w.hosts[addr] = h
	w.hostsInOrder = append(w.hostsInOrder, h)
	return h
}

// FindHost returns the host with a name or an address, or nil if there is none.
func (w *World) FindHost(name string) *Host {
	if h := w.hosts[name]; h != nil {
		return h
	}
	for _, h := range w.hostsInOrder {
		if h.Name == name {
			return h
		}
	}
	return nil
}

// Hosts lists the hosts in the order they were added.
func (w *World) Hosts() []*Host { return w.hostsInOrder }

// Process returns the host's process, or nil if there is none.
func (h *Host) Process() Process { return h.proc }

// Start starts the process.
func (h *Host) Start() {
	if h.proc == nil {
		h.startCount++
		h.proc = h.newProcess(h)
	}
}

// Crash kills the process. The machine under it keeps running, so the other ends of its connections are told, if the message gets through.
func (h *Host) Crash() {
	if h.proc == nil {
		return
	}
	h.proc, h.deferredCalls, h.paused = nil, nil, false
	conns := h.conns
	h.conns = nil
	for _, c := range conns {
		c.Close()
	}
}

// Pause pauses the process as SIGSTOP does: it keeps its connections, and others can still connect.
func (h *Host) Pause() { h.paused = h.proc != nil }

// Resume lets the process continue, beginning with what has arrived meanwhile.
func (h *Host) Resume() {
	if !h.paused {
		return
	}
	h.paused = false
	life := h.startCount
	for len(h.deferredCalls) > 0 && !h.paused && h.proc != nil && h.startCount == life {
		f := h.deferredCalls[0]
		h.deferredCalls = h.deferredCalls[1:]
		f()
	}
}

// Paused reports whether the process is paused.
func (h *Host) Paused() bool { return h.paused }

// After runs f after d, unless the process that runs now has ended by then.
func (h *Host) After(d time.Duration, f func()) {
	life := h.startCount
	h.world.After(d, func() {
		if h.startCount == life {
			h.run(f)
		}
	})
}

// run runs f in the process, now or when it is resumed. It does nothing if there is no process.
func (h *Host) run(f func()) {
	switch {
	case h.proc == nil:
	case h.paused:
		h.deferredCalls = append(h.deferredCalls, f)
	default:
		f()
	}
}

// Logf adds a line to the world's log.
func (h *Host) Logf(format string, args ...any) { h.world.Logf(h.Name, format, args...) }
