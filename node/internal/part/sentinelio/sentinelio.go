// Package sentinelio runs the state machine of package sentinel in a node: it owns the links, rewrites the configuration file, looks
// up names and runs scripts.
package sentinelio

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"strconv"
	"time"

	"redislab/node/base/syserr"
	"redislab/node/engine/config"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/core"
	"redislab/node/io/host"
	"redislab/node/io/link"
	"redislab/node/machine/sentinel"
	"redislab/node/redis/event"
	"redislab/node/resp"
)

// Shell carries out what the machine decides. It is idle unless the node is a sentinel.
type Shell struct {
	Needs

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

// Needs is what a Shell uses of the node's other parts.
type Needs struct {
	*core.Env
	Clients *clients.Registry
}

// ErrSimulatedCrash is the error that Err returns after SENTINEL SIMULATE-FAILURE has ended the node. Its exit status is 99.
var ErrSimulatedCrash = errors.New("the sentinel has crashed as SENTINEL SIMULATE-FAILURE told it to")

// LoadConfig reads the "sentinel …" lines of the configuration. It does nothing in other modes.
func (sh *Shell) LoadConfig() error {
	if !sh.Directives.Sentinel() {
		return nil
	}
	sh.links, sh.cancelByScriptID, sh.repliesByCommandID = sh.newSentinelLinks(), map[int]context.CancelFunc{}, map[uint64]sentinel.Answer{}
	sh.cfg = sentinel.Config{Speaks: sh.Version, LogLevel: sh.Directives.String("loglevel"), RequirePass: sh.Directives.String("requirepass"),
		Age: sh.Config.SentinelAge, Tried: sh.Config.SentinelTried, Executable: sh.isExecutable,
		Resolve: sh.resolveForSentinel, Now: func() time.Time { return sh.Now }}
	var directives []sentinel.Directive
	for _, line := range sh.Directives.SentinelLines() {
		directives = append(directives, sentinel.Directive{Args: line.Args, Line: line.Num, Text: line.Text})
	}
	state, err := sentinel.Load(directives, sh.cfg)
	var refused *sentinel.LoadError
	if errors.As(err, &refused) {
		d := refused.Directive
		return &config.FatalError{Line: d.Line, Text: d.Text, Reason: refused.Reason}
	}
	if err != nil {
		return fmt.Errorf("reading the sentinel directives: %w", err)
	}
	sh.initialState = state
	sh.Host.SetLogRole('X')
	if sh.Config.Image != nil {
		return nil // a sentinel that runs survives the loss of its file
	}
	return sh.checkSentinelFile()
}

// checkSentinelFile checks that the sentinel can save its state.
func (sh *Shell) checkSentinelFile() error {
	var err error
	if path := sh.Directives.File(); path == "" {
		err = errors.New("Sentinel needs config file on disk to save state. Exiting...")
	} else if f, e := os.OpenFile(path, os.O_WRONLY, 0); e != nil {
		err = fmt.Errorf("Sentinel config file %s is not writable: %w. Exiting...", path, syserr.Plain(e))
	} else {
		f.Close()
	}
	if err != nil {
		sh.Warnf("%v", err)
	}
	return err
}

// isExecutable reports whether path is an executable file.
func (sh *Shell) isExecutable(path string) bool {
	if !core.InWorkDir(&sh.Config, sh.FilePath(path)) {
		return false
	}
	info, err := os.Stat(sh.FilePath(path))
	return err == nil && info.Mode().Perm()&0o111 != 0
}

// Start listens and then creates the state machine, which has to know the port. Clients wait for both.
func (sh *Shell) Start(listen func() error, startCrons func()) error {
	if !sh.Enter() {
		return nil // it has ended already
	}
	defer sh.Leave()
	if err := listen(); err != nil {
		return err
	}
	sh.cfg.Port = sh.ReplicationPort()
	sh.machine = sentinel.New(sh.cfg, sh.initialState, sh.Rand)
	startCrons()
	if sh.initialState.Options.ResolveHostnames {
		sh.Host.Freeze() // the first tick looks up names, which the start doesn't wait for
		sh.Host.Go(func() {
			if sh.Host.Reenter() {
				defer sh.Leave()
				sh.Tick()
			}
		})
	} else {
		sh.Tick()
	}
	sh.EmitEvent(event.Ready, "addr", sh.Transport.Addr().String(), "runid", sh.RunID)
	return nil
}

func (sh *Shell) Tick() {
	sh.stalledSinceTick, sh.stallsSinceTick = 0, 0
	sh.machine.Tick(sh.Now)
	sh.runSentinelOutputs()
}

// sentinelStep passes an input to the state machine and carries out what the machine wants then.
func (sh *Shell) sentinelStep(in sentinel.Input) {
	sh.machine.Step(sh.Now, in)
	sh.runSentinelOutputs()
	if (sh.stalledSinceTick > maxStallWithoutTick || sh.stallsSinceTick > maxStallsWithoutTick) && !sh.Host.Ended() {
		sh.Tick()
	}
}

func (sh *Shell) runSentinelOutputs() {
	for _, out := range sh.machine.Drain() {
		if sh.Host.Ended() {
			return
		}
		sh.runSentinelOutput(out)
	}
}

func (sh *Shell) runSentinelOutput(out sentinel.Output) {
	switch out := out.(type) {
	case sentinel.Save:
		sh.saveSentinelConfig(out)
	case sentinel.Dial:
		sh.links.Dial(out.Conn, net.JoinHostPort(out.IP, strconv.Itoa(out.Port)))
	case sentinel.Send:
		sh.links.Send(out.Conn, resp.AppendCommand(nil, out.Args...))
	case sentinel.Close:
		sh.links.Close(out.Conn)
	case sentinel.Event:
		sh.emitSentinelEvent(out)
	case sentinel.Log:
		sh.Logf(sentinelLogLevel(out.Level), "%s", out.Text)
	case sentinel.SetLogLevel:
		if err := sh.Directives.SetInternal("loglevel", out.Name); err != nil {
			sh.Warnf("loglevel: %v", err)
		}
		sh.Host.SetLogLevel(sh.Directives.String("loglevel"))
	case sentinel.Script:
		sh.runSentinelScript(out)
	case sentinel.KillScript:
		if kill := sh.cancelByScriptID[out.ID]; kill != nil {
			kill()
		}
	case sentinel.Answer:
		sh.repliesByCommandID[out.ID] = out
	case sentinel.Crash:
		sh.Host.End(ErrSimulatedCrash)
	}
}

func (sh *Shell) newSentinelLinks() *link.Links[sentinel.ConnID, resp.Value] {
	links := link.New(sh.Host, sh, func() link.Parser[resp.Value] {
		p := resp.Parser{Max: 64 << 20} // INFO is by far the largest reply
		return p.Next
	})
	links.Connect = sh.DialReplication
	return links
}

// LinkUp implements link.Machine.
func (sh *Shell) LinkUp(id sentinel.ConnID, local net.Addr) {
	sh.sentinelStep(sentinel.LinkUp{Conn: id, Local: core.HostOfAddr(core.AddrString(local))})
}

// Receive implements link.Machine.
func (sh *Shell) Receive(id sentinel.ConnID, reply resp.Value) {
	sh.sentinelStep(sentinel.Reply{Conn: id, Value: reply})
}

// LinkDown implements link.Machine.
func (sh *Shell) LinkDown(id sentinel.ConnID, err error) {
	sh.sentinelStep(sentinel.LinkDown{Conn: id, Err: syserr.Plain(err).Error()})
}

// Machine returns the state machine for reading; nil unless the node runs as a sentinel.
func (sh *Shell) Machine() *sentinel.Machine { return sh.machine }

// ConfigLines returns the sentinel's state as lines of its file; nil unless the node runs as a sentinel.
func (sh *Shell) ConfigLines() []config.SentinelLine {
	if sh.machine == nil {
		return nil
	}
	return toConfigLines(sh.machine.Lines())
}

func toConfigLines(from []sentinel.Line) []config.SentinelLine {
	lines := make([]config.SentinelLine, len(from))
	for i, l := range from {
		lines[i] = config.SentinelLine(l)
	}
	return lines
}

// saveSentinelConfig writes the sentinel's state to the configuration file.
// If that fails, the sentinel continues, as in Redis.
func (sh *Shell) saveSentinelConfig(out sentinel.Save) {
	err := sh.Directives.RewriteSentinel(toConfigLines(out.Lines), sentinel.Owned())
	sh.saveFailed = err != nil
	if err != nil {
		sh.Warnf("WARNING: Sentinel was not able to save the new configuration on disk!!!: %v", err)
		return
	}
	sh.Noticef("Sentinel new configuration saved on disk")
}

// emitSentinelEvent sends an event to the log, the subscribers and the observer.
func (sh *Shell) emitSentinelEvent(e sentinel.Event) {
	sh.Logf(sentinelLogLevel(e.Level), "%s %s", e.Name, e.Payload)
	if e.Level != sentinel.Debug {
		sh.Clients.Publish(e.Name, e.Payload)
	}
	role := ""
	if e.Role != 0 {
		role = e.Role.String()
	}
	sh.EmitEvent(event.Sentinel, "name", e.Name, "payload", e.Payload, "level", sentinelLogLevels[e.Level].name,
		"master", e.Master, "role", role, "instance", e.Instance, "addr", e.Addr)
}

var sentinelLogLevels = [...]struct {
	name  string
	level slog.Level
}{
	sentinel.Debug:   {"debug", slog.LevelDebug},
	sentinel.Verbose: {"verbose", host.LevelVerbose},
	sentinel.Notice:  {"notice", host.LevelNotice},
	sentinel.Warning: {"warning", slog.LevelWarn},
}

func sentinelLogLevel(l sentinel.Level) slog.Level { return sentinelLogLevels[l].level }
