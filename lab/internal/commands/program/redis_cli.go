package program

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"

	"redislab/lab/base/lists"
	"redislab/lab/say"
	"redislab/node/client/cli"
)

// clusterCommand returns the word after --cluster, or "".
func (p *process) clusterCommand() string { return optionValue(p.Args, "--cluster") }

func optionValue(args []string, name string) string {
	if i := slices.Index(args, name); i >= 0 && i+1 < len(args) {
		return args[i+1]
	}
	return ""
}

// isEndless reports whether the program is a redis-cli that prints until it is cancelled.
func (p *process) isEndless() bool {
	streams := []string{"monitor", "subscribe", "psubscribe", "ssubscribe", "--stat"}
	isStream := func(arg string) bool { return slices.Contains(streams, strings.ToLower(arg)) }
	repeatsForever := strings.HasPrefix(optionValue(p.Args, "-r"), "-")
	return p.Program == "redis-cli" && (repeatsForever || slices.ContainsFunc(p.Args, isStream))
}

// redisCLI runs redis-cli as a client that can reach only the lab's addresses and files.
func (p *process) redisCLI(ctx context.Context) (int, error) {
	s, server, args := p.shell, p.defaultServer(), p.shell.resolveNodeNames(p.Args)
	if asksVersion(args) {
		fmt.Fprintln(p.stdout, "redis-cli", server.Version().RedisRelease())
		return 0, nil
	}
	if err := p.checkPeers(possibleCommands(args, p.Input)); err != nil {
		return 1, err
	}
	if !slices.Contains([]string{"check", "info", "help"}, p.clusterCommand()) {
		p.record(s.withNodeNames(args, server)...)
	}
	var foreign atomic.Pointer[string]
	dial := func(ctx context.Context, network, addr string) (net.Conn, error) {
		addr = strings.Replace(addr, "localhost:", "127.0.0.1:", 1)
		conn, err := p.shell.host.Dial(ctx, network, addr, slices.Contains(args, "--tls"))
		if errors.Is(err, ErrForeign) {
			foreign.Store(&addr)
			return nil, syscall.ENETUNREACH
		}
		return conn, err
	}
	if ask := p.terminal.Ask; ask != nil && p.clusterCommand() == "" { // without a command, it would wait for input after it failed to connect
		p.terminal.Ask = func() (string, error) {
			if foreign.Load() != nil {
				return "", io.EOF
			}
			return ask()
		}
	}
	members := s.membersNamed(args) // before the run, in which a node may get a new ID
	onFailure := p.terminal.OnFailure
	if c := p.clusterCommand(); c != "" && c != "call" { // these can succeed without some node, and their exit status is reliable
		onFailure = nil
	}
	status := cli.Run(ctx, args, cli.Env{Stdin: p.stdin, Stdout: p.stdout, Stderr: p.stderr, Terminal: p.Filters == nil,
		Dial: dial, ReadFile: p.readFile, DefaultAddr: server.Addr(), OnFailure: onFailure})
	if addr := foreign.Load(); addr != nil && (status != 0 || p.clusterCommand() == "") {
		return status, s.errForeignAddr(*addr)
	}
	if status == 0 {
		p.shell.host.NoteMembers(p.clusterCommand(), members)
	}
	return status, nil
}

// possibleCommands returns the lines of the input and each tail of the arguments, one of which is the command.
func possibleCommands(args []string, input string) (commands [][]string) {
	for i := range args {
		commands = append(commands, args[i:])
	}
	for line := range strings.Lines(input) {
		commands = append(commands, strings.Fields(line))
	}
	return commands
}

// defaultServer returns the node that -h or -p names, or else the terminal's.
func (p *process) defaultServer() Node {
	host, port := optionValue(p.Args, "-h"), optionValue(p.Args, "-p")
	for _, n := range append([]Node{p.terminal.Home}, p.shell.host.Nodes()...) {
		if host == n.ID() || port == n.ID() || port == strconv.Itoa(n.Port()) || port == "" && host == n.Host() {
			return n
		}
	}
	return p.terminal.Home
}

func (s *Shell) errForeignAddr(addr string) error {
	host, port, _ := net.SplitHostPort(addr) // the path of a socket has neither
	if n := s.node(s.addrs().MeantBy(host, port)); n != nil {
		return say.Errorf("%s is not in this lab. For %s, use %s or its name", "%s 不在这个实验环境中。要连接 %s，请使用 %s 或节点名", addr, n.ID(), n.Addr())
	}
	own := lists.Map(s.host.Nodes(), func(n Node) string { return n.Addr() + " (" + n.ID() + ")" })
	return say.Errorf("%s is not in this lab. Use a node's address or name: %s", "%s 不在这个实验环境中。请使用节点的地址或名称：%s",
		addr, strings.Join(own, ", "))
}

// membersNamed returns the nodes that redis-cli --cluster is to take in or remove.
func (s *Shell) membersNamed(args []string) (ids []string) {
	for _, n := range s.host.Nodes() {
		switch command := optionValue(args, "--cluster"); {
		case command == "create" && slices.Contains(args, n.Addr()):
			ids = append(ids, n.ID())
		case command == "add-node" && optionValue(args, command) == n.Addr(), command == "del-node" && slices.Contains(args, n.ClusterID()):
			return []string{n.ID()}
		}
	}
	return ids
}
