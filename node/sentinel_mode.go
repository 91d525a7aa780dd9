package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"time"

	"redislab/node/config"
	"redislab/node/event"
	"redislab/node/link"
	"redislab/node/resp"
	"redislab/node/sentinel"
)

// A node in sentinel mode (the argument --sentinel) keeps no data: it monitors other nodes. Package sentinel decides what to do.
// The files sentinel_*.go carry that out: connections, the configuration file, scripts, events.
//
//	redislab-node sentinel.conf --sentinel

// sentinelShell connects the sentinel's state machine to the node. It may be used only between enter and leave.
type sentinelShell struct {
	cfg                sentinel.Config
	initialState       sentinel.State // as loaded, for the machine to begin with
	machine            *sentinel.Machine
	links              *link.Links[sentinel.ConnID, resp.Value]
	cancelByScriptID   map[int]context.CancelFunc
	lastCommandID      uint64                     // ID of the last Command
	repliesByCommandID map[uint64]sentinel.Answer // by ID of the Command, until cmdSentinel takes them
	stalledSinceTick   time.Duration              // by look-ups of host names
	stallsSinceTick    int
	saveFailed         bool
}

// ErrSimulatedCrash is the error that Err returns after SENTINEL SIMULATE-FAILURE has ended the node. Its exit status is 99.
var ErrSimulatedCrash = errors.New("the sentinel has crashed as SENTINEL SIMULATE-FAILURE told it to")

// SentinelArgs puts a command line that begins with "--sentinel file" into the order that redis-server expects, "file
// --sentinel". It returns other command lines unchanged.
func SentinelArgs(args []string) []string {
	if len(args) < 2 || args[0] != "--sentinel" || strings.HasPrefix(args[1], "-") {
		return args
	}
	return append(append([]string{args[1]}, args[2:]...), args[0])
}

// loadSentinelConfig reads the "sentinel …" lines of the configuration. It does nothing in other modes.
func (n *Node) loadSentinelConfig() error {
	if !n.directives.Sentinel() {
		return nil
	}
	s := &sentinelShell{links: n.newSentinelLinks(), cancelByScriptID: map[int]context.CancelFunc{},
		repliesByCommandID: map[uint64]sentinel.Answer{},
		cfg: sentinel.Config{Speaks: n.version, LogLevel: n.directives.String("loglevel"), RequirePass: n.directives.String("requirepass"),
			Age: n.cfg.SentinelAge, Tried: n.cfg.SentinelTried, Executable: n.isExecutable,
			Resolve: n.resolveForSentinel, Now: func() time.Time { return n.now }}}
	var directives []sentinel.Directive
	for _, line := range n.directives.SentinelLines() {
		directives = append(directives, sentinel.Directive{Args: line.Args, Line: line.Num, Text: line.Text})
	}
	state, err := sentinel.Load(directives, s.cfg)
	var refused *sentinel.LoadError
	if errors.As(err, &refused) {
		d := refused.Directive
		return &config.FatalError{Line: d.Line, Text: d.Text, Reason: refused.Reason}
	}
	if err != nil {
		return fmt.Errorf("reading the sentinel directives: %w", err)
	}
	s.initialState, n.sentinel = state, s
	n.host.SetLogRole('X')
	return n.checkSentinelFile()
}

// checkSentinelFile checks that the sentinel can save its state.
func (n *Node) checkSentinelFile() error {
	var err error
	if path := n.directives.File(); path == "" {
		err = errors.New("Sentinel needs config file on disk to save state. Exiting...")
	} else if f, e := os.OpenFile(path, os.O_WRONLY, 0); e != nil {
		err = fmt.Errorf("Sentinel config file %s is not writable: %w. Exiting...", path, rootCause(e))
	} else {
		f.Close()
	}
	if err != nil {
		n.warnf("%v", err)
	}
	return err
}

// isExecutable reports whether path is an executable file.
func (n *Node) isExecutable(path string) bool {
	if !n.cfg.inWorkDir(n.filePath(path)) {
		return false
	}
	info, err := os.Stat(n.filePath(path))
	return err == nil && info.Mode().Perm()&0o111 != 0
}

// startSentinel listens and then creates the state machine, which has to know the port. Clients wait for both.
func (n *Node) startSentinel() error {
	if !n.enter() {
		return nil // it has ended already
	}
	defer n.leave()
	if err := n.listen(); err != nil {
		return err
	}
	s := n.sentinel
	s.cfg.Port = n.replicationPort()
	s.machine = sentinel.New(s.cfg, s.initialState, n.rand)
	n.startCrons()
	if s.initialState.Options.ResolveHostnames {
		n.host.Freeze() // the first tick looks up names, which the start doesn't wait for
		n.host.Go(func() {
			if n.host.Reenter() {
				defer n.leave()
				n.sentinelTick()
			}
		})
	} else {
		n.sentinelTick()
	}
	n.emitEvent(event.Ready, "addr", n.server.Addr().String(), "runid", n.runID)
	return nil
}

func (n *Node) sentinelTick() {
	n.sentinel.stalledSinceTick, n.sentinel.stallsSinceTick = 0, 0
	n.sentinel.machine.Tick(n.now)
	n.runSentinelOutputs()
}

// sentinelStep passes an input to the state machine and carries out what the machine wants then.
func (n *Node) sentinelStep(in sentinel.Input) {
	n.sentinel.machine.Step(n.now, in)
	n.runSentinelOutputs()
	if s := n.sentinel; (s.stalledSinceTick > maxStallWithoutTick || s.stallsSinceTick > maxStallsWithoutTick) && !n.host.Ended() {
		n.sentinelTick()
	}
}

func (n *Node) runSentinelOutputs() {
	for _, out := range n.sentinel.machine.Drain() {
		if n.host.Ended() {
			return
		}
		n.runSentinelOutput(out)
	}
}

func (n *Node) runSentinelOutput(out sentinel.Output) {
	s := n.sentinel
	switch out := out.(type) {
	case sentinel.Save:
		n.saveSentinelConfig(out)
	case sentinel.Dial:
		s.links.Dial(out.Conn, net.JoinHostPort(out.IP, strconv.Itoa(out.Port)))
	case sentinel.Send:
		s.links.Send(out.Conn, resp.AppendCommand(nil, out.Args...))
	case sentinel.Close:
		s.links.Close(out.Conn)
	case sentinel.Event:
		n.emitSentinelEvent(out)
	case sentinel.Log:
		n.logf(sentinelLogLevel(out.Level), "%s", out.Text)
	case sentinel.SetLogLevel:
		if err := n.directives.SetInternal("loglevel", out.Name); err != nil {
			n.warnf("loglevel: %v", err)
		}
		n.host.SetLogLevel(n.directives.String("loglevel"))
	case sentinel.Script:
		n.runSentinelScript(out)
	case sentinel.KillScript:
		if kill := s.cancelByScriptID[out.ID]; kill != nil {
			kill()
		}
	case sentinel.Answer:
		s.repliesByCommandID[out.ID] = out
	case sentinel.Crash:
		n.host.End(ErrSimulatedCrash)
	}
}

// SentinelView returns what the sentinel knows. ok is false if the node is not a sentinel.
func (n *Node) SentinelView() (view sentinel.View, ok bool) {
	n.host.Inspect(func() {
		if n.sentinel != nil && n.sentinel.machine != nil {
			view, ok = n.sentinel.machine.View(), true
		}
	})
	return view, ok
}

// sentinelInputs tells the sentinel's state machine what happens on its connections.
type sentinelInputs struct{ n *Node }

func (n *Node) newSentinelLinks() *link.Links[sentinel.ConnID, resp.Value] {
	links := link.New(n.host, sentinelInputs{n}, func() link.Parser[resp.Value] {
		p := resp.Parser{Max: 64 << 20} // INFO is by far the largest reply
		return p.Next
	})
	links.Connect = n.dialReplication
	return links
}

// LinkUp implements link.Machine.
func (s sentinelInputs) LinkUp(id sentinel.ConnID, local net.Addr) {
	s.n.sentinelStep(sentinel.LinkUp{Conn: id, Local: hostOfAddr(addrString(local))})
}

// Receive implements link.Machine.
func (s sentinelInputs) Receive(id sentinel.ConnID, reply resp.Value) {
	s.n.sentinelStep(sentinel.Reply{Conn: id, Value: reply})
}

// LinkDown implements link.Machine.
func (s sentinelInputs) LinkDown(id sentinel.ConnID, err error) {
	s.n.sentinelStep(sentinel.LinkDown{Conn: id, Err: rootCause(err).Error()})
}
