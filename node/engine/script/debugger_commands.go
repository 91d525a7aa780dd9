package script

import (
	"bytes"
	"errors"
	"slices"
	"strconv"
	"strings"

	lua "github.com/yuin/gopher-lua"

	"redislab/node/engine/script/syntax"
	"redislab/node/resp"
)

// debuggerCommand is a command that can be given while a script is stopped.
type debuggerCommand struct {
	name, letter string
	minArgs      int // least number of arguments
	usage, help  string
	do           func(d *Debugger, args []string) (resume bool, err error)
}

// debuggerCommands are the commands that Redis has. redis-cli has two more of its own, restart and quit.
var debuggerCommands = []debuggerCommand{
	{"step", "s", 0, "", "carry out this line, and stop at the next", (*Debugger).cmdStep},
	{"next", "n", 0, "", "the same as step", (*Debugger).cmdStep},
	{"continue", "c", 0, "", "go on to the next breakpoint", func(*Debugger, []string) (bool, error) { return true, nil }},
	{"list", "l", 0, "[line] [around]", "the script near here or near a line, with so many lines around it", nonResumingCommand((*Debugger).cmdList)},
	{"whole", "w", 0, "", "the whole script", nonResumingCommand(func(d *Debugger, _ []string) { d.printLines(1, len(d.sourceLines)) })},
	{"print", "p", 0, "[variable]", "the local variables, or one of them, KEYS or ARGV", nonResumingCommand((*Debugger).cmdPrint)},
	{"break", "b", 0, "[line|-line|0]", "the breakpoints; set one, remove it, remove all", nonResumingCommand((*Debugger).cmdBreak)},
	{"trace", "t", 0, "", "which function was called from where", nonResumingCommand((*Debugger).cmdTrace)},
	{"eval", "e", 0, "<code>", "run some Lua, which does not see the local variables", nonResumingCommand((*Debugger).cmdEval)},
	{"redis", "r", 1, "<command>", "run a command of the server", nonResumingCommand((*Debugger).cmdRedis)},
	{"maxlen", "m", 0, "[bytes]", "how much of a value or reply is shown, 0 for all of it", nonResumingCommand((*Debugger).cmdMaxlen)},
	{"abort", "a", 0, "", "end the script; in sync mode its changes stay", func(*Debugger, []string) (bool, error) { return true, errAborted }},
}

var errAborted = errors.New("script aborted for user request")

// nonResumingCommand makes a command from a function after which the script is still stopped.
func nonResumingCommand(f func(d *Debugger, args []string)) func(*Debugger, []string) (bool, error) {
	return func(d *Debugger, args []string) (bool, error) {
		f(d, args)
		return false, nil
	}
}

// runCommand runs a command of the console. resume reports whether the script continues.
func (d *Debugger) runCommand(words [][]byte) (resume bool, err error) {
	var args []string
	for _, word := range words[1:] {
		args = append(args, string(word))
	}
	name := strings.ToLower(string(words[0]))
	if name == "h" || name == "help" {
		d.cmdHelp()
		return false, nil
	}
	if (name == "v" || name == "valkey" || name == "server") && d.engine.version.Offers(serverAliasSince) {
		name = "redis"
	}
	for _, c := range debuggerCommands {
		if (name == c.name || name == c.letter) && len(args) >= c.minArgs {
			return c.do(d, args)
		}
	}
	d.printf("<error> There is no such command, or it needs an argument. 'help' lists them.")
	return false, nil
}

func (d *Debugger) cmdHelp() {
	d.printf("Commands of the debugger. The first letter is enough.")
	for _, c := range debuggerCommands {
		if c.name == "redis" {
			c.name = d.engine.textByVersion(c.name, valkeyWordingSince, "valkey")
		}
		d.printf("%-24s %s", strings.TrimSpace(c.name+" "+c.usage), c.help)
	}
	d.printf("%-24s %s", "help", "this list")
	d.printf("%-24s %s", d.engine.wordingForVersion("redis.breakpoint()"), "called by the script: stop at the line after it")
	d.printf("%-24s %s", d.engine.wordingForVersion("redis.debug(value, ...)"), "called by the script: show values here")
}

func (d *Debugger) cmdStep([]string) (resume bool, err error) {
	d.stepping = true
	return true, nil
}

// intArg parses an argument as C's atoi does.
func intArg(args []string, i int) int {
	if i >= len(args) {
		return 0
	}
	text := strings.TrimLeft(args[i], " ")
	end := 0
	for end < len(text) && (isDigit(text[end]) || end == 0 && (text[0] == '-' || text[0] == '+')) {
		end++
	}
	n, _ := strconv.Atoi(text[:end])
	return n
}

func (d *Debugger) cmdList(args []string) {
	line, around := d.line, 5
	if n := intArg(args, 0); n > 0 {
		line = n
	}
	if len(args) > 1 {
		around = intArg(args, 1)
	}
	d.printLines(line-around, line+around)
}

func (d *Debugger) printLines(first, last int) {
	for line := max(first, 1); line <= min(last, len(d.sourceLines)); line++ {
		d.printLine(line)
	}
}

const maxBreakpoints = 64

func (d *Debugger) cmdBreak(args []string) {
	if len(args) == 0 {
		if len(d.breakpoints) == 0 {
			d.printf("There are no breakpoints. 'break <line>' sets one.")
			return
		}
		d.printf("%d breakpoints set:", len(d.breakpoints))
		for _, line := range d.breakpoints {
			d.printLine(line)
		}
		return
	}
	for _, arg := range args {
		d.setBreakpoint(arg)
	}
}

func (d *Debugger) setBreakpoint(arg string) {
	line, err := strconv.Atoi(arg)
	at := slices.Index(d.breakpoints, max(line, -line))
	switch {
	case err != nil:
		d.printf("'%s' is no line number.", arg)
	case line == 0:
		d.breakpoints = nil
		d.printf("All breakpoints are removed.")
	case line < 0 && at < 0:
		d.printf("That line has no breakpoint.")
	case line < 0:
		d.breakpoints = slices.Delete(d.breakpoints, at, at+1)
		d.printf("The breakpoint is removed.")
	case len(d.breakpoints) == maxBreakpoints:
		d.printf("There are too many breakpoints. Remove one first.")
	case at >= 0 || line > len(d.sourceLines):
		d.printf("That line has a breakpoint already, or is not in the script.")
	default:
		d.breakpoints = append(d.breakpoints, line)
		d.printLines(line-1, line+1)
	}
}

func (d *Debugger) cmdMaxlen(args []string) {
	const least = 60
	if len(args) == 1 {
		d.truncationHintShown = true
		if d.maxValueLen = intArg(args, 0); d.maxValueLen != 0 {
			d.maxValueLen = max(d.maxValueLen, least)
		}
	}
	if d.maxValueLen == 0 {
		d.printf("<value> replies are unlimited.")
		return
	}
	d.printf("<value> replies are truncated at %d bytes.", d.maxValueLen)
}

// cmdTrace shows the functions that are running, the innermost first.
func (d *Debugger) cmdTrace([]string) {
	L := d.currentThread()
	word := "In"
	for level := 0; ; level++ {
		f, own, ok := d.frame(L, level)
		if !ok {
			return
		}
		if !own {
			continue
		}
		_, _ = L.GetInfo("n", f.Debug, nil)
		d.printf("%s %s:", word, functionName(f.Name))
		d.printLine(f.CurrentLine)
		word = "From"
	}
}

// functionName extracts the function's name from the machine's description of a call, such as "local 'f'".
func functionName(call string) string {
	_, name, named := strings.Cut(syntax.OperandName(call, 0), "'")
	if !named {
		return "top level"
	}
	return strings.TrimSuffix(name, "'")
}

// cmdRedis runs a command as redis.call does.
func (d *Debugger) cmdRedis(args []string) {
	d.stepping = true
	argv := resp.ConvertWords[[]byte](args)
	d.showCommand(argv)
	d.showReply(d.engine.host.Call(argv, d.engine.resp3))
	d.stepping = false
}

// cmdEval runs Lua code on a stack of its own: an expression or, if it isn't one, statements.
func (d *Debugger) cmdEval(args []string) {
	e, code := d.engine, strings.Join(args, " ")
	options := syntax.Options{Name: "ldb_eval"}
	_, proto, err := e.prepare("return "+code, options)
	if err != nil {
		_, proto, err = e.prepare(code, options)
	}
	if err != nil {
		d.printf("<error> %s", err)
		return
	}
	was, depth, reply := d.currentThread(), e.libraryCallDepth, bytes.Clone(e.lastReply)
	defer func() { e.state.G.CurrentThread, e.libraryCallDepth, e.lastReply = was, depth, reply }()
	L, _ := e.state.NewThread()
	L.SetContext(d)
	e.state.G.CurrentThread = L
	L.Push(L.NewFunctionFromProto(proto))
	if err := L.PCall(0, 1, nil); err != nil {
		text, _ := failureText(err.(*lua.ApiError))
		d.printf("<error> %s", strings.TrimPrefix(text, "ERR "))
		return
	}
	d.printValue("<retval> ", e.appendValue(nil, L.Get(-1), 0))
}
