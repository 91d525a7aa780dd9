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

	"redislab/node/engine/persist"
	"redislab/node/internal/part/core"
	"redislab/node/io/host"
	"redislab/node/redis/event"
	"redislab/node/redis/version"
)

// Limits for what the report shows of a command and of the clients.
const (
	maxCrashReportArgs     = 32
	maxCrashReportArgBytes = 128 // bytes
	maxCrashReportCommands = 10
	maxCrashReportClients  = 100
)

// handlePanic ends the node because of a panic. The lock is held. The panic may have left the node's state half changed.
func (n *Node) handlePanic(panicValue any) {
	stack := stackOfPanic()
	if carried, ok := panicValue.(*persist.Panic); ok {
		panicValue, stack = carried.Value, carried.Stack+"\n"+stack
	}
	c := &Crash{Reason: fmt.Sprint(panicValue), Command: stringOrPanicNote(n.currentCommand), Signal: n.signalForPanic(panicValue)}
	activity := "No command was being carried out."
	if c.Command != "" {
		activity = "While carrying out: " + c.Command
	}
	events := stringOrPanicNote(n.formatRecentEvents)
	c.Report = fmt.Sprintf("%s\n%s\n\nLast events:\n%s\nLast commands of clients:\n%s\n%s", c.Reason, activity, events, stringOrPanicNote(n.lastCommandPerClient), stack)
	n.crash = c
	headline := fmt.Sprintf("Guru Meditation: %s %s", c.Reason, panicLocation())
	if c.Signal == syscall.SIGSEGV {
		headline = n.signalCrashHeadline(c.Signal) + " " + panicLocation()
	}
	n.logCrash(n.env.Directives.Product(), headline, stack, func() { n.logCrashState(events) })
	n.env.EmitEvent(event.Crashed, "reason", c.Reason, "command", c.Command, "report", c.Report, "wanted", fmt.Sprint(n.env.Debug.CrashRequested))
	if n.env.Config.Crashed != nil {
		n.env.Config.Crashed(c)
	}
	n.env.Host.End(c)
}

// stackOfPanic returns the stack of the calling goroutine from the panic on, without the frames that recovered from it.
func stackOfPanic() string {
	head, frames, _ := strings.Cut(string(debug.Stack()), "\n")
	if at := strings.Index(frames, "\npanic("); at >= 0 {
		frames = frames[at+1:]
	}
	return head + "\n" + frames
}

// signalForPanic returns the signal that would have ended Redis after the same fault.
func (n *Node) signalForPanic(panicValue any) syscall.Signal {
	err, ok := panicValue.(runtime.Error)
	switch {
	case ok && strings.Contains(err.Error(), "invalid memory address"):
		return syscall.SIGSEGV
	case n.env.Directives.Bool("use-exit-on-panic"):
		return 0
	}
	return syscall.SIGABRT
}

// panicLocation returns the line of the node's code that panicked, as "#file.go:12".
func panicLocation() string {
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

// stringOrPanicNote returns what f says, or a note if f panics, because anything in the node may be broken.
func stringOrPanicNote(f func() string) (text string) {
	defer func() {
		if panicValue := recover(); panicValue != nil {
			text = fmt.Sprintf("(not to be told: %v)", panicValue)
		}
	}()
	return f()
}

// currentCommand returns the command that is running, without passwords. With hide-user-data-from-log it returns only the name.
func (n *Node) currentCommand() string {
	c := n.clients.Current
	if c == nil {
		return ""
	}
	text := ""
	if c.LastCommand != nil {
		text = c.LastCommand.FullName()
	}
	if n.env.HidesUserData() {
		return text
	}
	if argv := c.Ctx.Argv; argv != nil && c.Ctx.Spec != nil {
		text = formatCommand(core.RedactPasswords(n.env.Directives, c.Ctx.Spec, argv))
	}
	if call := n.scripts.LatestCall(); call != nil {
		text += " (a script calls " + formatCommand(core.RedactPasswords(n.env.Directives, call.Spec, call.Argv)) + ")"
	}
	return text
}

func formatCommand(argv [][]byte) string {
	var words []string
	for i, a := range argv {
		switch {
		case i == maxCrashReportArgs:
			return strings.Join(append(words, "…"), " ")
		case len(a) > maxCrashReportArgBytes:
			words = append(words, fmt.Sprintf("%q…", a[:maxCrashReportArgBytes]))
		case len(a) > 0 && !strings.ContainsFunc(string(a), func(r rune) bool { return r <= ' ' || r == '"' || r > '~' }):
			words = append(words, string(a))
		default:
			words = append(words, fmt.Sprintf("%q", a))
		}
	}
	return strings.Join(words, " ")
}

func (n *Node) formatRecentEvents() string {
	var b strings.Builder
	for _, e := range n.env.Host.RecentEvents() {
		fmt.Fprintf(&b, "%s %s", e.At.Format("15:04:05.000"), e.Kind)
		for _, name := range slices.Sorted(maps.Keys(e.Fields)) {
			fmt.Fprintf(&b, " %s=%s", name, e.Fields[name])
		}
		b.WriteByte('\n')
	}
	return b.String()
}

// lastCommandPerClient lists the last command of each client, the most recent first. One of them started whatever ran in the background.
func (n *Node) lastCommandPerClient() string {
	var b strings.Builder
	for i, c := range n.clients.Connected().SortedByActivity() {
		if c.LastCommand != nil && i < maxCrashReportCommands {
			fmt.Fprintf(&b, "%s %s (client %d, %s)\n", time.UnixMilli(c.LastActiveAt).Format("15:04:05.000"), c.LastCommand.FullName(), c.ID, c.Addr)
		}
	}
	return b.String()
}

// signalCrashHeadline returns the headline of a crash by a signal.
func (n *Node) signalCrashHeadline(signal syscall.Signal) string {
	name := n.env.RedisOrValkeyText("Redis", "valkey")
	return fmt.Sprintf("%s %s crashed by signal: %d", name, n.env.Version.Release(), signal)
}

// abortLockTimeout is how long Abort waits for the lock. A command may hold the lock forever; the stack then shows that command.
const abortLockTimeout = time.Second

// Abort writes the report of a crash by a signal such as SIGABRT, unless crash-log-enabled is off. If it does not get the lock in time,
// it always writes the report, but without the node's state. The caller must end the process afterwards.
func (n *Node) Abort(signal syscall.Signal) {
	buf := make([]byte, 1<<20)
	stacks := string(buf[:runtime.Stack(buf, true)])
	headline := n.signalCrashHeadline(signal)
	entered := make(chan func(), 1)
	reported := make(chan struct{})
	go n.env.Host.Inspect(func() {
		entered <- func() { n.logCrashState(stringOrPanicNote(n.formatRecentEvents)) }
		<-reported // keeps the lock, so that the state does not change
	})
	defer close(reported)
	select {
	case state := <-entered:
		if n.env.Directives.Bool("crash-log-enabled") {
			n.logCrash(n.env.Directives.Product(), headline, stacks, state)
		}
	case <-time.After(abortLockTimeout):
		n.logCrash(n.env.Version.Product(), headline, stacks, func() {}) // the directives need the lock
	}
}

// logCrash writes the report of a crash in Redis's form, because other programs look for its headings. state writes
// the parts that need the lock.
func (n *Node) logCrash(product, headline, stack string, state func()) {
	n.env.Host.LogText(host.LevelWarning, "\n\n=== "+strings.ToUpper(product)+" BUG REPORT START: Cut & paste starting from here ===\n")
	n.env.Warnf("%s", headline)
	n.logCrashSection("STACK TRACE", stack)
	state()
	n.env.Host.LogText(host.LevelWarning, "\n=== "+strings.ToUpper(product)+" BUG REPORT END. Make sure to include from START to END. ===\n\n")
}

func (n *Node) logCrashSection(title, text string) {
	text = strings.ReplaceAll(strings.TrimRight(text, "\r\n"), "\r\n", "\n")
	n.env.Host.LogText(host.LevelWarning, fmt.Sprintf("\n------ %s ------\n%s\n", title, text))
}

func (n *Node) logCrashState(events string) {
	n.logCrashSection("LAST EVENTS", events)
	n.logCrashSection("INFO OUTPUT", stringOrPanicNote(func() string { return n.info.Text([][]byte{[]byte("all")}) }))
	n.logCrashSection("CLIENT LIST OUTPUT", stringOrPanicNote(func() string {
		var b strings.Builder
		for i, c := range n.clients.Connected().SortedByActivity() {
			if i < maxCrashReportClients {
				b.WriteString(c.LogLine() + "\n")
			}
		}
		return b.String()
	}))
	if c := n.clients.Current; c != nil {
		n.logCrashSection("CURRENT CLIENT INFO", stringOrPanicNote(func() string {
			text := c.LogLine()
			if c.Ctx.Spec != nil {
				for i, a := range core.RedactPasswords(n.env.Directives, c.Ctx.Spec, c.Ctx.Argv) {
					if i < maxCrashReportArgs {
						text += fmt.Sprintf("\nargv[%d]: %s", i, n.crashReportArg(i, a))
					}
				}
			}
			return text
		}))
	}
}

// crashReportArg returns word i of the command that was running, as the report shows it.
func (n *Node) crashReportArg(i int, arg []byte) string {
	switch {
	case i == 0 || !n.env.HidesUserData():
		return fmt.Sprintf("'%q'", arg[:min(len(arg), maxCrashReportArgBytes)])
	case n.env.Version.Behaves(version.Valkey80):
		return fmt.Sprintf("%d bytes", len(arg))
	}
	return core.UserDataPlaceholder
}
