package program

import (
	"context"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/internal/commands/cmdline"
	"redislab/lab/internal/faults/fault"
	"redislab/node/client/cli"
)

// Completions returns candidates for the last word of a program line that is typed at a node: options, addresses, IDs or files.
// The caller picks those that begin with the word.
func (s *Shell) Completions(node, line string) (found []string) {
	words := strings.Split(line, " ")
	before, word := words[:len(words)-1], words[len(words)-1]
	previous, isCLI := strings.Join(lists.Tail(before, 1), ""), strings.Contains(line, "redis-cli ")
	switch isOption := strings.HasPrefix(word, "-"); {
	case previous == "--cluster":
		return strings.Fields("create check info fix reshard rebalance add-node del-node call help")
	case isOption && isCLI:
		var help strings.Builder
		cli.Run(context.Background(), []string{"--help"}, cli.Env{Stdout: &help})
		cli.Run(context.Background(), []string{"--cluster", "help"}, cli.Env{Stdout: &help, Stderr: &help})
		return regexp.MustCompile(`\B--?\w[\w-]*`).FindAllString(help.String(), -1)
	case isOption && path.Base(previous) == "redis-check-aof":
		return []string{"--fix", "--truncate-to-timestamp"}
	case isOption:
		return strings.Fields("--sentinel --port --replicaof --appendonly --save --maxmemory --cluster-enabled --loglevel")
	}
	for _, n := range s.host.Nodes() {
		switch dir, _ := path.Split(word); {
		case !isCLI:
			if found = append(found, n.ID()+"/"); n.ID() == node || node == "" && len(found) == 1 {
				names, _ := (&process{shell: s, terminal: Terminal{Home: n}}).listFolder(dir) // a wrong folder has no candidates
				for _, name := range names {
					found = append(found, dir+name)
				}
			}
		case word != "" && strings.HasPrefix(n.ID(), word):
			found = append(found, n.ID())
		case takesClusterID(before):
			found = append(found, n.ClusterID())
		case previous == "-p":
			found = append(found, strconv.Itoa(n.Port()))
		case previous == "-h":
			found = append(found, n.Host())
		case slices.Contains(before, "--cluster"):
			found = append(found, n.Addr())
		}
	}
	return found
}

// Equivalent returns the lab's own command for what a program line does to nodes: "restart node-1" for "redis-server node-1/redis.conf",
// and "stop node-1" for "redis-cli -p node-1 shutdown". It is "" for other program lines. Any other line is returned as it is.
func (s *Shell) Equivalent(line string) string {
	calls, err := cmdline.Parse(line)
	if !cmdline.Is(line) || err != nil || len(s.host.Nodes()) == 0 {
		return line
	}
	verb, names := "", ""
	for _, c := range calls {
		p := &process{Call: c, shell: s, terminal: Terminal{Home: s.host.Nodes()[0]}}
		for _, arg := range c.Args {
			if n, err := p.configOwner(arg); err == nil && (c.Program == "redis-server" || c.Program == "redis-sentinel") {
				verb, names = "restart", names+" "+n.ID()
			} else if c.Program == "redis-cli" && strings.EqualFold(arg, "shutdown") {
				verb, names = "stop", names+" "+p.defaultServer().ID()
			}
		}
	}
	return verb + names
}

// Commands returns, for each redis-cli of a program line, the Redis commands that it sends.
func Commands(line string) [][]string {
	calls, _ := cmdline.Parse(line) // a line that is wrong does nothing
	return lists.Map(lists.Filter(calls, func(c cmdline.Call) bool { return c.Program == "redis-cli" }),
		func(c cmdline.Call) []string { return cli.Commands(c.Args, c.Input) })
}

// IsFault reports whether a program line moves slots, removes a node or sends a command that disturbs one.
func IsFault(line string) bool {
	calls, _ := cmdline.Parse(line) // a line that is wrong does nothing
	return slices.ContainsFunc(calls, func(c cmdline.Call) bool {
		return c.Program == "redis-cli" && (slices.Contains([]string{"reshard", "rebalance", "del-node"}, optionValue(c.Args, "--cluster")) ||
			slices.ContainsFunc(cli.Commands(c.Args, c.Input), fault.IsRedisCommand))
	})
}
