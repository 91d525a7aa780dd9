package cluster_test

import (
	"flag"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/node/machine/sim"
	"redislab/node/redis/version"
	"redislab/node/testkit/recording"
)

var (
	rewriteFlag = flag.Bool("rewrite", false, "write what the scripts in testdata say now into them")
	seedCount   = flag.Int("seeds", 0, "how many seeds TestChaos plays")
	firstSeed   = flag.Int("first", 0, "the seed that TestChaos begins with")
)

// TestScripts plays testdata/*.txt: commands, and below ---- their results. In addition to those of sim.Script, there are:
//
//	new key=value …        a cluster that is up: masters, replicas (of each), timeout (ms), seed, speaks; 0 masters are 6 nodes alone
//	set X key=value …      settings: no-failover, migration, coverage, barrier, factor, link-limit, hostname
//	tell X FORGET <Y>      a CLUSTER command, with its reply; <Y> is an ID
//	jump X 10s             its clock jumps
//	offset X 5             how far it is in the replication stream
//	why X                  what it knows of masters that do not answer and are not replaced
//	state                  what the nodes believe of themselves
func TestScripts(t *testing.T) {
	recording.PlayScripts(t, *rewriteFlag, func(text string) string {
		s := &scriptRun{}
		play := sim.ScriptRunner{RunCommand: s.do, World: s.currentWorld, Normalize: func(text string) string { return s.names.Replace(text) }}
		return play.Play(text)
	})
}

// scriptRun is a script that is being played.
type scriptRun struct{ *world }

func (s *scriptRun) currentWorld() *sim.World {
	if s.world == nil {
		return nil
	}
	return s.World
}

// do runs one command.
func (s *scriptRun) do(name string, args []string) string {
	switch name {
	case "new":
		s.begin(args)
	case "set":
		s.set(args[0], args[1:])
	case "tell":
		for i, a := range args {
			if name, ok := strings.CutPrefix(a, "<"); ok {
				args[i] = s.nodeNamed(strings.TrimSuffix(name, ">")).Machine().MyID()
			}
		}
		reply := strings.ReplaceAll(s.nodeNamed(args[0]).Command(args[1:]...), "\r\n", " ")
		return "  " + strings.TrimSpace(s.names.Replace(reply))
	case "jump":
		d, err := time.ParseDuration(args[1])
		if err != nil {
			panic(err)
		}
		s.nodeNamed(args[0]).ClockSkew += d
	case "offset":
		n, _ := strconv.Atoi(args[1])
		s.nodeNamed(args[0]).Redis.Offset = uint64(n)
	case "why":
		return s.names.Replace(s.explainNodes(args[0]))
	case "state":
		return s.names.Replace(s.describeState())
	default:
		panic("no such command: " + name)
	}
	return ""
}

func (s *scriptRun) begin(args []string) {
	values := map[string]int{"masters": 3, "replicas": 1, "timeout": 5000, "seed": 1}
	speaks := version.Redis70
	for _, a := range args {
		key, value, _ := strings.Cut(a, "=")
		if v, err := version.Parse(value); key == "speaks" && err == nil {
			speaks = v
			continue
		}
		n, err := strconv.Atoi(value)
		if _, known := values[key]; !known || err != nil {
			panic(a)
		}
		values[key] = n
	}
	nodes := values["masters"] * (1 + values["replicas"])
	if nodes == 0 {
		nodes = 6
	}
	s.world = newWorld(uint64(values["seed"]), values["masters"], nodes, options(time.Duration(values["timeout"])*time.Millisecond), speaks)
	s.Run(4 * time.Second)
}

func (s *scriptRun) set(name string, args []string) {
	c := s.nodeNamed(name)
	o := &c.Options
	for _, a := range args {
		key, value, _ := strings.Cut(a, "=")
		n, _ := strconv.Atoi(value)
		switch key {
		case "no-failover":
			o.ReplicaNoFailover = value == "yes"
		case "migration":
			o.AllowReplicaMigration = value == "yes"
		case "coverage":
			o.RequireFullCoverage = value == "yes"
		case "barrier":
			o.MigrationBarrier = n
		case "factor":
			o.ReplicaValidityFactor = n
		case "hostname":
			o.AnnounceHostname = value
		default:
			panic("no such setting: " + a)
		}
	}
	c.Machine().SetOptions(*o)
}

func (s *scriptRun) explainNodes(name string) string {
	var b strings.Builder
	for _, n := range s.nodeNamed(name).Machine().View().Nodes {
		for _, r := range n.Why {
			fmt.Fprintf(&b, "  %s %s: %s\n", n.ID, r.Rule, r)
		}
	}
	return strings.TrimRight(b.String(), "\n")
}

// describeState reports what the nodes say about themselves, and which nodes they cannot reach.
func (s *scriptRun) describeState() string {
	var b strings.Builder
	for i, h := range s.hosts {
		n := s.node(i)
		if n == nil {
			fmt.Fprintf(&b, "%s: down\n", h.Name)
			continue
		}
		v := n.Machine().View()
		fmt.Fprintf(&b, "%s: %s", h.Name, map[bool]string{true: "up", false: "FAIL"}[v.Up])
		for _, o := range v.Nodes {
			flags := strings.Join(o.Flags, ",")
			switch {
			case o.ID == v.ID && o.Master != "":
				fmt.Fprintf(&b, ", replica of %s", o.Master)
			case o.ID == v.ID:
				fmt.Fprintf(&b, ", master of %s, epoch %d", o.Slots.String(), o.ConfigEpoch)
			}
			if strings.Contains(flags, "fail") && o.ID != v.ID {
				fmt.Fprintf(&b, ", %s %s", o.ID, flags)
			}
		}
		b.WriteString("\n")
	}
	return strings.TrimRight(b.String(), "\n")
}
