package sim

import (
	"slices"
	"strings"
	"time"
)

// ScriptRunner runs commands on a world, one per line, and writes down their output. It knows these commands itself:
//
//	run 5s                   time passes; the output is the world's log
//	until TEXT 30s           the same until a line of the log begins with TEXT, "TEXT@HOST" for a line of one host
//	crash X, restart X, pause X, resume X, cut X Y, oneway X Y, isolate X, heal, delay X Y 100ms
//
// Hosts are given by their names. With only=a,b the output of a command has only the lines that begin with one of these texts.
type ScriptRunner struct {
	// RunCommand runs all other commands and returns their output. "new" makes a world; what is logged meanwhile is not written down.
	RunCommand func(name string, args []string) string
	// World returns the current world, or nil before the first one.
	World func() *World
	// Normalize replaces text that differs from run to run, such as IDs.
	Normalize func(string) string
}

// Play runs a script: blocks of commands, each followed by an empty line. It returns the text with the output of each block below a line
// ----, and ignores the output that was there. Lines that begin with # are comments.
func (s *ScriptRunner) Play(text string) string {
	var out strings.Builder
	for block := range strings.SplitSeq(strings.TrimSpace(text), "\n\n") {
		input, _, _ := strings.Cut(block, "\n----")
		out.WriteString(input)
		if result := s.playBlock(input); result != "" {
			out.WriteString("\n----\n" + result)
		}
		out.WriteString("\n\n")
	}
	return strings.TrimRight(out.String(), "\n") + "\n"
}

func (s *ScriptRunner) playBlock(block string) string {
	var out strings.Builder
	for line := range strings.SplitSeq(block, "\n") {
		words := strings.Fields(line)
		if len(words) == 0 || words[0] == "#" {
			continue
		}
		from := 0
		if w := s.World(); w != nil {
			from = len(w.log)
		}
		only, words := cutOnlyFilter(words)
		if text := s.run(words[0], words[1:]); text != "" {
			out.WriteString(text + "\n")
		}
		if words[0] == "new" {
			continue
		}
		for _, e := range s.World().log[from:] {
			if only == nil || slices.ContainsFunc(only, func(o string) bool { return strings.HasPrefix(e.Text, o) }) {
				out.WriteString(s.Normalize(e.String()) + "\n")
			}
		}
	}
	return strings.TrimRight(out.String(), "\n")
}

func cutOnlyFilter(words []string) (only, rest []string) {
	for i, w := range words {
		if list, ok := strings.CutPrefix(w, "only="); ok {
			return strings.Split(list, ","), slices.Delete(slices.Clone(words), i, i+1)
		}
	}
	return nil, words
}

// run runs one command.
func (s *ScriptRunner) run(name string, args []string) string {
	w := s.World()
	addr := func(i int) string { return w.FindHost(args[i]).Addr }
	switch name {
	case "run":
		w.Run(mustParseDuration(args[0]))
	case "until":
		return w.awaitLine(args[0], mustParseDuration(args[1]))
	case "crash":
		w.FindHost(args[0]).Crash()
	case "restart":
		w.FindHost(args[0]).Start()
	case "pause":
		w.FindHost(args[0]).Pause()
	case "resume":
		w.FindHost(args[0]).Resume()
	case "cut":
		w.Cut(addr(0), addr(1))
	case "oneway":
		w.CutOneWay(addr(0), addr(1))
	case "isolate":
		w.Isolate(addr(0))
	case "heal":
		w.Heal()
	case "delay":
		w.Delay(addr(0), addr(1), mustParseDuration(args[2]))
	default:
		return s.RunCommand(name, args)
	}
	return ""
}

// awaitLine lets time pass until a certain line is logged.
func (w *World) awaitLine(what string, limit time.Duration) string {
	text, host, _ := strings.Cut(what, "@")
	next := len(w.log)
	seen := func() bool {
		for ; next < len(w.log); next++ {
			if e := w.log[next]; strings.HasPrefix(e.Text, text) && (host == "" || host == e.HostName) {
				return true
			}
		}
		return false
	}
	if !w.RunUntil(seen, limit) {
		return "not seen: " + what
	}
	return ""
}

func mustParseDuration(s string) time.Duration {
	d, err := time.ParseDuration(s)
	if err != nil {
		panic(err) // it comes from a test's own script
	}
	return d
}
