package node

import (
	"fmt"
	"maps"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"time"

	"redislab/node/event"
	"redislab/node/host"
	"redislab/node/persist"
	"redislab/node/version"
)

// Crash is the error of a node that was ended by a panic in its own code. Nothing was saved. Other nodes in the
// process were not affected.
type Crash struct {
	Reason  string         // the value of the panic
	Command string         // the command that was running, with its arguments; "" if there was none
	Report  string         // reason, command, the last events and the stack
	Signal  syscall.Signal // the signal that would have ended Redis, 0 for an exit with status 1: see use-exit-on-panic
}

func (c *Crash) Error() string {
	if c.Command == "" {
		return "crashed: " + c.Reason
	}
	return fmt.Sprintf("crashed by %s: %s", c.Command, c.Reason)
}

// errCrashed is the error that a script gets when its command has ended the node.
const errCrashed = "the node has crashed"

// Limits for what the report shows of a command and of the clients.
const (
	toldArgs     = 32
	toldArg      = 128 // bytes
	toldCommands = 10
	toldClients  = 100
)

// crashed ends the node because of a panic. The lock is held. The panic may have left the node's state half changed.
func (n *Node) crashed(wrong any) {
	stack := stackOfPanic()
	if carried, ok := wrong.(*persist.Panic); ok {
		wrong, stack = carried.Value, carried.Stack+"\n"+stack
	}
	c := &Crash{Reason: fmt.Sprint(wrong), Command: attempt(n.presentCommand), Signal: n.signalOf(wrong)}
	doing := "No command was being carried out."
	if c.Command != "" {
		doing = "While carrying out: " + c.Command
	}
	events := attempt(n.latestEvents)
	c.Report = fmt.Sprintf("%s\n%s\n\nLast events:\n%s\nLast commands of clients:\n%s\n%s", c.Reason, doing, events, attempt(n.latestCommands), stack)
	n.crash = c
	headline := fmt.Sprintf("Guru Meditation: %s %s", c.Reason, panickedAt())
	if c.Signal == syscall.SIGSEGV {
		headline = n.crashedBy(c.Signal) + " " + panickedAt()
	}
	n.logCrash(n.set.Product(), headline, stack, func() { n.logState(events) })
	n.emit(event.Crashed, "reason", c.Reason, "command", c.Command, "report", c.Report, "wanted", fmt.Sprint(n.debug.crashWanted))
	if n.cfg.Crashed != nil {
		n.cfg.Crashed(c)
	}
	n.host.End(c)
}

// stackOfPanic returns the stack of the calling goroutine from the panic on, without the frames that recovered from it.
func stackOfPanic() string {
	head, frames, _ := strings.Cut(string(debug.Stack()), "\n")
	if at := strings.Index(frames, "\npanic("); at >= 0 {
		frames = frames[at+1:]
	}
	return head + "\n" + frames
}

// signalOf returns the signal that would have ended Redis after the same fault.
func (n *Node) signalOf(wrong any) syscall.Signal {
	err, ok := wrong.(runtime.Error)
	switch {
	case ok && strings.Contains(err.Error(), "invalid memory address"):
		return syscall.SIGSEGV
	case n.set.Bool("use-exit-on-panic"):
		return 0
	}
	return syscall.SIGABRT
}

// panickedAt returns the line of the node's code that panicked, as "#file.go:12".
func panickedAt() string {
	pcs := make([]uintptr, 64)
	frames := runtime.CallersFrames(pcs[:runtime.Callers(1, pcs)])
	for panicked := false; ; {
		f, more := frames.Next()
		switch {
		case f.Function == "runtime.gopanic":
			panicked = true // the first one found is the latest panic
		case panicked && !strings.HasPrefix(f.Function, "runtime."):
			return fmt.Sprintf("#%s:%d", f.File[strings.LastIndexByte(f.File, '/')+1:], f.Line)
		}
		if !more {
			return ""
		}
	}
}

// attempt returns what f says, or a note if f panics, because anything in the node may be broken.
func attempt(f func() string) (text string) {
	defer func() {
		if wrong := recover(); wrong != nil {
			text = fmt.Sprintf("(not to be told: %v)", wrong)
		}
	}()
	return f()
}

// presentCommand returns the command that is running, without passwords. With hide-user-data-from-log it returns only the name.
func (n *Node) presentCommand() string {
	c := n.current
	if c == nil {
		return ""
	}
	text := ""
	if c.last != nil {
		text = c.last.FullName()
	}
	if n.hidesUserData() {
		return text
	}
	if argv := c.ctx.Argv; argv != nil && c.ctx.Spec != nil {
		text = shownCommand(redacted(n.set, c.ctx.Spec, argv))
	}
	if s := n.scripts.client; n.scripts.run != nil && s != nil && s.ctx.Argv != nil {
		text += " (a script calls " + shownCommand(redacted(n.set, s.ctx.Spec, s.ctx.Argv)) + ")"
	}
	return text
}

func shownCommand(argv [][]byte) string {
	var words []string
	for i, a := range argv {
		switch {
		case i == toldArgs:
			return strings.Join(append(words, "…"), " ")
		case len(a) > toldArg:
			words = append(words, fmt.Sprintf("%q…", a[:toldArg]))
		case len(a) > 0 && !strings.ContainsFunc(string(a), func(r rune) bool { return r <= ' ' || r == '"' || r > '~' }):
			words = append(words, string(a))
		default:
			words = append(words, fmt.Sprintf("%q", a))
		}
	}
	return strings.Join(words, " ")
}

func (n *Node) latestEvents() string {
	var b strings.Builder
	for _, e := range n.host.Latest() {
		fmt.Fprintf(&b, "%s %s", e.At.Format("15:04:05.000"), e.Kind)
		for _, name := range slices.Sorted(maps.Keys(e.Fields)) {
			fmt.Fprintf(&b, " %s=%s", name, e.Fields[name])
		}
		b.WriteByte('\n')
	}
	return b.String()
}

// latestCommands lists the last command of each client, the most recent first. One of them started whatever ran in the background.
func (n *Node) latestCommands() string {
	var b strings.Builder
	for i, c := range n.clients.byActivity() {
		if c.last != nil && i < toldCommands {
			fmt.Fprintf(&b, "%s %s (client %d, %s)\n", time.UnixMilli(c.lastActive).Format("15:04:05.000"), c.last.FullName(), c.id, c.addr)
		}
	}
	return b.String()
}

// crashedBy returns the headline of a crash by a signal.
func (n *Node) crashedBy(signal syscall.Signal) string {
	name := "Redis"
	if n.speaks.IsValkey() {
		name = "valkey"
	}
	return fmt.Sprintf("%s %s crashed by signal: %d", name, n.speaks.Release(), signal)
}

// abortPatience is how long Abort waits for the lock. A command may hold the lock forever; the stack then shows that command.
const abortPatience = time.Second

// Abort writes the report of a crash by a signal such as SIGABRT, unless crash-log-enabled is off. If it does not get the lock in time,
// it always writes the report, but without the node's state. The caller must end the process afterwards.
func (n *Node) Abort(signal syscall.Signal) {
	buf := make([]byte, 1<<20)
	stacks := string(buf[:runtime.Stack(buf, true)])
	headline := n.crashedBy(signal)
	entered := make(chan func(), 1)
	told := make(chan struct{})
	go n.host.Look(func() {
		entered <- func() { n.logState(attempt(n.latestEvents)) }
		<-told // keeps the lock, so that the state does not change
	})
	defer close(told)
	select {
	case state := <-entered:
		if n.set.Bool("crash-log-enabled") {
			n.logCrash(n.set.Product(), headline, stacks, state)
		}
	case <-time.After(abortPatience):
		n.logCrash(n.speaks.Product(), headline, stacks, func() {}) // the directives need the lock
	}
}

// logCrash writes the report of a crash in Redis's form, because other programs look for its headings. state writes
// the parts that need the lock.
func (n *Node) logCrash(product, headline, stack string, state func()) {
	n.host.LogText(host.LevelWarning, "\n\n=== "+strings.ToUpper(product)+" BUG REPORT START: Cut & paste starting from here ===\n")
	n.warnf("%s", headline)
	n.logPart("STACK TRACE", stack)
	state()
	n.host.LogText(host.LevelWarning, "\n=== "+strings.ToUpper(product)+" BUG REPORT END. Make sure to include from START to END. ===\n\n")
}

func (n *Node) logPart(title, text string) {
	text = strings.ReplaceAll(strings.TrimRight(text, "\r\n"), "\r\n", "\n")
	n.host.LogText(host.LevelWarning, fmt.Sprintf("\n------ %s ------\n%s\n", title, text))
}

func (n *Node) logState(events string) {
	n.logPart("LAST EVENTS", events)
	n.logPart("INFO OUTPUT", attempt(func() string { return n.infoFor([][]byte{[]byte("all")}) }))
	n.logPart("CLIENT LIST OUTPUT", attempt(func() string {
		var b strings.Builder
		for i, c := range n.clients.byActivity() {
			if i < toldClients {
				b.WriteString(c.logLine() + "\n")
			}
		}
		return b.String()
	}))
	if c := n.current; c != nil {
		n.logPart("CURRENT CLIENT INFO", attempt(func() string {
			text := c.logLine()
			if c.ctx.Spec != nil {
				for i, a := range redacted(n.set, c.ctx.Spec, c.ctx.Argv) {
					if i < toldArgs {
						text += fmt.Sprintf("\nargv[%d]: %s", i, n.loggedArg(i, a))
					}
				}
			}
			return text
		}))
	}
}

// loggedArg returns word i of the command that was running, as the report shows it.
func (n *Node) loggedArg(i int, arg []byte) string {
	switch {
	case i == 0 || !n.hidesUserData():
		return fmt.Sprintf("'%q'", arg[:min(len(arg), toldArg)])
	case n.speaks.Behaves(version.Valkey80):
		return fmt.Sprintf("%d bytes", len(arg))
	}
	return hiddenData
}
