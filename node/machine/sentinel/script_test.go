package sentinel_test

import (
	"flag"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/node/machine/sentinel"
	"redislab/node/machine/sim"
	"redislab/node/testkit/recording"
)

var rewriteFlag = flag.Bool("rewrite", false, "write what the scripts in testdata say now into them")

// TestScripts plays testdata/*.txt: commands, and below ---- their results. In addition to those of sim.Script, there are:
//
//	new key=value …          a world: sentinels, replicas, quorum, down-after, failover-timeout (ms), parallel-syncs,
//	                         masters, seed, sync (ms), reboot-down-after, scripts, speaks; it runs for 8 s
//	trap EVENT               the next sentinel that says EVENT is killed at once
//	redis X key=value …      settings of a server: priority, offset, loading (ms of the next start), password
//	tell s1 FAILOVER m1      a SENTINEL command, with its reply
//	why s1                   why there is no failover
//	state                    who follows whom, and what the sentinels believe
//
// Servers are named 9001, 9002 …, those of a second master 9101 …, and sentinels s1, s2 …
func TestScripts(t *testing.T) {
	recording.PlayScripts(t, *rewriteFlag, func(text string) string {
		s := &scriptRun{}
		play := sim.ScriptRunner{RunCommand: s.do, World: s.world, Normalize: func(text string) string { return s.replaceIDs(text) }}
		return play.Play(text)
	})
}

// scriptRun is a script that is being played.
type scriptRun struct {
	*deployment
	crashOnEvents []string
}

func (s *scriptRun) world() *sim.World {
	if s.deployment == nil {
		return nil
	}
	return s.w
}

// do runs one command.
func (s *scriptRun) do(name string, args []string) string {
	switch name {
	case "new":
		s.deployment = newDeployment(parseTopology(args))
		s.onEvent = s.crashIfTrapped
		s.w.Run(6 * time.Second)
	case "trap":
		s.crashOnEvents = append(s.crashOnEvents, args[0])
	case "redis":
		s.applySettings(s.disk(args[0]), args[1:])
	case "tell":
		return indent(s.replaceIDs(s.sentinel(args[0]).Command(args[1:]...)))
	case "why":
		return s.replaceIDs(s.explainMasters(args[0]))
	case "state":
		return s.describeState()
	default:
		panic("no such command: " + name)
	}
	return ""
}

// crashIfTrapped kills the sentinel if there is a trap for the event.
func (s *scriptRun) crashIfTrapped(h *sim.Host, e sentinel.Event) {
	if i := slices.Index(s.crashOnEvents, e.Name); i >= 0 {
		s.crashOnEvents = slices.Delete(s.crashOnEvents, i, i+1)
		h.Logf("is killed")
		h.Crash()
	}
}

func (s *scriptRun) applySettings(d *sim.RedisDisk, args []string) {
	for _, a := range args {
		key, value, _ := strings.Cut(a, "=")
		n, _ := strconv.Atoi(value)
		switch key {
		case "priority":
			d.Priority = n
		case "offset":
			d.Offset = uint64(n)
		case "loading":
			d.LoadDuration = time.Duration(n) * time.Millisecond
		case "password":
			d.Password = value
		default:
			panic("no such setting: " + a)
		}
	}
}

func (s *scriptRun) explainMasters(name string) string {
	var b strings.Builder
	for _, mv := range s.sentinel(name).Machine().View().Masters {
		fmt.Fprintf(&b, "%s:", mv.Name)
		if len(mv.Why) == 0 {
			b.WriteString(" nothing\n")
			continue
		}
		b.WriteString("\n")
		for _, r := range mv.Why {
			fmt.Fprintf(&b, "  %s: %s\n", r.Rule, r)
		}
	}
	return strings.TrimRight(b.String(), "\n")
}

func indent(s string) string {
	return "  " + strings.TrimRight(strings.ReplaceAll(s, "\r\n", " "), " ")
}
