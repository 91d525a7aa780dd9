package repl_test

import (
	"flag"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/node/machine/repl"
	"redislab/node/machine/sim"
	"redislab/node/testkit/recording"
)

var rewriteFlag = flag.Bool("rewrite", false, "write what the scripts in testdata say now into them")

// TestScripts plays testdata/*.txt: commands, and below ---- their results. In addition to those of sim.Script, there are:
//
//	new 3                    three servers a, b and c, all of them masters
//	slow X 5s                how long X takes to make a snapshot and to load one
//	swap X                   X keeps its old data until the new data is loaded
//	write X TEXT             appends to the data of X
//	save X                   writes the data to disk, for the next start
//	follow X Y               REPLICAOF; "follow X nobody" makes X a master
//	failover X [Y] [5s] [force]
//	abort X                  FAILOVER ABORT
//	state                    role, place in the history and data of each server
func TestScripts(t *testing.T) {
	recording.PlayScripts(t, *rewriteFlag, func(text string) string {
		s := &scriptRun{}
		play := sim.ScriptRunner{RunCommand: s.do, World: s.currentWorld, Normalize: s.replaceIDs}
		return play.Play(text)
	})
}

// scriptRun is a script that is being played.
type scriptRun struct {
	*world
	ids map[string]string // names of replication IDs, in the order in which they are seen
}

func (s *scriptRun) currentWorld() *sim.World {
	if s.world == nil {
		return nil
	}
	return s.World
}

var replIDPattern = regexp.MustCompile(`[0-9a-f]{40}`)

func (s *scriptRun) replaceIDs(text string) string {
	text, _, _ = strings.Cut(text, ", using my own master parameters")
	return replIDPattern.ReplaceAllStringFunc(text, func(id string) string {
		if s.ids[id] == "" && id != repl.NoID {
			s.ids[id] = fmt.Sprintf("<id %d>", len(s.ids)+1)
		}
		return s.ids[id]
	})
}

func (s *scriptRun) disk(name string) *serverDisk {
	for _, d := range s.disks {
		if d.host.Name == name {
			return d
		}
	}
	panic("no such server: " + name)
}

// do runs one command.
func (s *scriptRun) do(name string, args []string) string {
	if name == "new" {
		servers, _ := strconv.Atoi(args[0])
		s.world, s.ids = newWorld(1, servers), map[string]string{}
		s.Run(0)
		return ""
	}
	if name == "state" {
		return s.describeState()
	}
	d := s.disk(args[0])
	switch name {
	case "slow":
		d.snapshotDuration, _ = time.ParseDuration(args[1])
	case "swap":
		d.usesSwapDB = true
	case "write":
		s.server(d).write(args[1])
	case "save":
		s.server(d).save()
	case "follow":
		s.follow(d, args[1])
	case "failover":
		in := repl.Failover{}
		for _, a := range args[1:] {
			if limit, err := time.ParseDuration(a); err == nil {
				in.Timeout = limit
			} else if a == "force" {
				in.Force = true
			} else {
				in.Host, in.Port = s.address(a)
			}
		}
		s.failover(d, in)
	case "abort":
		s.server(d).step(repl.AbortFailover{Reason: "Failover manually aborted"})
	default:
		panic("no such command: " + name)
	}
	return ""
}

func (w *world) address(name string) (host string, port int) {
	host, _, _ = strings.Cut(w.FindHost(name).Addr, ":")
	return host, 6379
}

// follow makes a server follow another one, or nobody.
func (w *world) follow(d *serverDisk, master string) {
	s := w.server(d)
	if master == "nobody" {
		s.step(repl.Unfollow{})
		return
	}
	host, port := w.address(master)
	if s.f.View().Master != (repl.Address{Host: host, Port: port}) {
		s.step(repl.Follow{Host: host, Port: port})
	}
}

func (w *world) failover(d *serverDisk, in repl.Failover) {
	s := w.server(d)
	s.forcedFailover = in.Force
	s.step(in)
}

// describeState reports what the servers have.
func (s *scriptRun) describeState() string {
	var b strings.Builder
	for _, d := range s.disks {
		x := s.server(d)
		if x == nil {
			fmt.Fprintf(&b, "%s: down\n", d.host.Name)
			continue
		}
		v := x.f.View()
		role := "master"
		if x.f.HasMaster() {
			role = fmt.Sprintf("%s to %s", v.State, s.FindHost(v.Master.String()).Name)
		}
		fmt.Fprintf(&b, "%s: %s, %s:%d %s\n", d.host.Name, role, s.replaceIDs(x.history.ID), x.history.Offset, strings.ReplaceAll(x.dataSet, ".", ""))
	}
	return strings.TrimRight(b.String(), "\n")
}
