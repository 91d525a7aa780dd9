package program

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/say"
	"redislab/node/redis/confline"
)

// redisServer starts the node whose configuration file is named, and prints what the node logs until it accepts connections.
func (p *process) redisServer(ctx context.Context) (int, error) {
	if asksVersion(p.Args) {
		fmt.Fprintln(p.stdout, p.serverVersion())
		return 0, nil
	}
	args := slices.Clone(p.Args)
	isSentinel := p.Program == "redis-sentinel" || slices.Contains(args, "--sentinel")
	if len(args) > 1 && args[0] == "--sentinel" {
		args = append(args[1:], args[0])
	}
	if isSentinel && !p.terminal.Home.Spec().Sentinel { // so that a bare sentinel.conf, and the advice for a wrong name, are a sentinel's
		p.terminal.Home = cmp.Or(lists.First(p.shell.host.Nodes(), func(n Node) bool { return n.Spec().Sentinel }), p.terminal.Home)
	}
	n, err := p.configOwner(cmp.Or(args...))
	if err != nil {
		return 1, err
	}
	if isSentinel != n.Spec().Sentinel {
		program := map[bool]string{true: "redis-sentinel", false: "redis-server"}[n.Spec().Sentinel]
		return 1, say.Errorf("%s can't run in this mode. Type: %s %s", "%s 不能以这种模式运行。请输入：%s %s", n.ID(), program, ConfigName(n))
	}
	options := args[1:]
	if err := p.checkPeers(directivesOf(n, options)); err != nil {
		return 1, say.Errorf("%s is not started: %w", "%s 没有启动：%w", n.ID(), err)
	}
	p.record(append([]string{ConfigName(n)}, mapWords(options, p.shell.WithPlaceholders)...)...)
	return p.shell.host.StartServer(ctx, n.ID(), options, p.stdout, p.stderr)
}

func asksVersion(args []string) bool {
	return len(args) == 1 && (args[0] == "--version" || args[0] == "-v")
}

// serverVersion returns the answer to --version for the terminal's node. Of a real server's build, the lab knows only the release.
func (p *process) serverVersion() string {
	if name, release, isReal := strings.Cut(p.shell.host.RealServer(), " "); isReal {
		return name + " server v=" + release
	}
	v := p.terminal.Home.Version()
	return fmt.Sprintf("%s server v=%s sha=00000000:0 malloc=go bits=64 build=redislab", v.Product(), v.Release())
}

// directivesOf returns the words of each directive with which a node would start. Of several replicaof lines, only the last one counts.
func directivesOf(n Node, options []string) (directives [][]string) {
	file, _ := os.ReadFile(n.ConfigFile()) // the server reports a missing file
	text := string(file) + strings.ReplaceAll(" "+strings.Join(options, " "), " --", "\n")
	var master []string
	for line := range confline.All(text) {
		switch line.Name() {
		case "replicaof", "slaveof":
			master = line.Fields()
		default:
			directives = append(directives, line.Fields())
		}
	}
	return append(directives, master)
}

// checkPeers refuses a tutorial's address in commands or directives that a person has typed. A script may name a server outside the lab.
func (p *process) checkPeers(lines [][]string) error {
	if p.terminal.Ask == nil {
		return nil
	}
	addrs := p.shell.addrs()
	for _, words := range lines {
		if err := addrs.CheckPeer(words); err != nil {
			return err
		}
	}
	return nil
}
