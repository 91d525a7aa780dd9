package lab

import (
	"context"
	"io"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"

	"redislab/lab/say"
	"redislab/node/cli"
)

// clusterCommand returns the word after --cluster, or "".
func (p *programRun) clusterCommand() string { return optionValue(p.Args, "--cluster") }

func optionValue(args []string, name string) string {
	if i := slices.Index(args, name); i >= 0 && i+1 < len(args) {
		return args[i+1]
	}
	return ""
}

// redisCLI runs redis-cli as a client that can reach only the lab's addresses and files.
func (p *programRun) redisCLI(ctx context.Context) (int, error) {
	l, server, args := p.lab, p.defaultServer(), p.lab.resolveNodeNames(p.Args)
	if !slices.Contains([]string{"check", "info", "help"}, p.clusterCommand()) {
		p.record(l.withNodeNames(args, server)...)
	}
	var foreign atomic.Pointer[string]
	dial := func(ctx context.Context, network, addr string) (net.Conn, error) {
		addr = strings.Replace(addr, "localhost:", "127.0.0.1:", 1)
		if e := l.endpoint.View(); network == "unix" || l.addresses.NodeIDs()[addr] == "" && (e == nil || e.Addr != addr) {
			foreign.Store(&addr)
			return nil, syscall.ENETUNREACH
		}
		if slices.Contains(args, "--tls") { // otherwise the lab does the handshake
			return l.backend.Dial(ctx, ClientEnd, addr)
		}
		return l.Dialer(ClientEnd)(ctx, network, addr)
	}
	if ask := p.ask; ask != nil && p.clusterCommand() == "" { // without a command, it would wait for input after it failed to connect
		p.ask = func() (string, error) {
			if foreign.Load() != nil {
				return "", io.EOF
			}
			return ask()
		}
	}
	names := l.idsByClusterID()
	var onFailure func(string)
	if c := p.clusterCommand(); c == "" || c == "call" { // the others can succeed without some node, and their exit status is reliable
		onFailure, _ = ctx.Value(failureKey{}).(func(string))
	}
	status := cli.Run(ctx, args, cli.Env{Stdin: p.stdin, Stdout: p.stdout, Stderr: p.stderr, Terminal: p.Filters == nil,
		Dial: dial, ReadFile: p.readFile, DefaultAddr: server.Addr(), OnFailure: onFailure})
	if addr := foreign.Load(); addr != nil && (status != 0 || p.clusterCommand() == "") {
		return status, l.errForeignAddr(*addr)
	}
	if status == 0 {
		l.noteMembership(args, names)
	}
	return status, nil
}

// defaultServer returns the node that -h or -p names, or else the terminal's.
func (p *programRun) defaultServer() *Node {
	host, port := optionValue(p.Args, "-h"), optionValue(p.Args, "-p")
	for _, n := range append([]*Node{p.home}, p.lab.Nodes()...) {
		if host == n.ID() || port == n.ID() || port == strconv.Itoa(n.Port()) || port == "" && host == n.Host() {
			return n
		}
	}
	return p.home
}

func (l *Lab) errForeignAddr(addr string) error {
	var own []string
	for _, n := range l.Nodes() {
		own = append(own, n.Addr()+" ("+n.ID()+")")
	}
	return say.Errorf("%s is not in this lab. Use a node's address or name: %s", "%s 不在这个实验环境中。请使用节点的地址或名称：%s",
		addr, strings.Join(own, ", "))
}

// takesClusterID reports whether redis-cli expects a node's ID after these arguments.
func takesClusterID(before []string) bool {
	return clusterIDPlace.MatchString(" " + strings.Join(before, " "))
}

var (
	clusterIDPlace = regexp.MustCompile(`(?i) (--cluster-(from|to|master-id|weight( \S+=\S+)*)|--cluster del-node \S+|` +
		`cluster (replicate|forget|replicas|slaves|count-failure-reports|setslot \d+ \w+))$`)
	namePattern = regexp.MustCompile(`[\w.-]+`)
)

// withClusterIDs replaces the names of nodes by their IDs in the cluster.
func (l *Lab) withClusterIDs(text string) string {
	return namePattern.ReplaceAllStringFunc(text, func(name string) string {
		if n := l.Node(name); n != nil && n.spec.Cluster {
			return n.ClusterID()
		}
		return name
	})
}

// resolveNodeNames replaces the names of nodes wherever redis-cli expects a host, a port, an address or an ID.
func (l *Lab) resolveNodeNames(args []string) []string {
	out := slices.Clone(args)
	for i := 1; i < len(args); i++ {
		switch n, command := l.Node(args[i]), optionValue(args[:i], "--cluster"); {
		case takesClusterID(args[:i]):
			out[i] = l.withClusterIDs(args[i])
		case n == nil:
		case args[i-1] == "-h":
			out[i] = n.Host()
		case args[i-1] == "-p":
			out[i] = strconv.Itoa(n.Port())
		case command != "" && (command != "call" || args[i-1] == "call"):
			out[i] = n.Addr()
		}
	}
	return out
}

// withNodeNames undoes resolveNodeNames, and names the server. Where a name would be data, it writes a placeholder.
func (l *Lab) withNodeNames(args []string, server *Node) []string {
	if !slices.Contains(args, "--cluster") && !slices.Contains(args, "-p") {
		args = append([]string{"-p", strconv.Itoa(server.Port())}, args...)
	}
	out := mapWords(args, l.withPlaceholders)
	for i, word := range out {
		if m := addrPlaceholder.FindStringSubmatch(word); m != nil && l.resolveNodeNames(append(args[:i:i], m[2]))[i] == args[i] {
			out[i] = m[2]
		}
	}
	return out
}

// withPlaceholders undoes withAddresses. It takes a number for a port only after a host, -p or "port".
func (l *Lab) withPlaceholders(text string) string {
	for _, n := range l.Nodes() {
		host, port := "{host:"+n.ID()+"}", strconv.Itoa(n.Port())
		if id := n.ClusterID(); id != "" {
			text = strings.ReplaceAll(text, id, "{id:"+n.ID()+"}")
		}
		if n.spec.HasOwnIP() {
			text = regexp.MustCompile(`\b`+regexp.QuoteMeta(n.Host())+`\b`).ReplaceAllString(text, host)
		}
		if strings.Contains(text, port) {
			hosts := `localhost|` + regexp.QuoteMeta(n.Host()) + `|` + regexp.QuoteMeta(host) + `|` + regexp.QuoteMeta(n.HostName())
			text = regexp.MustCompile(`((?:-p|port|`+hosts+`)[: \x00]+)`+port+`\b`).ReplaceAllString(text, "${1}{port:"+n.ID()+"}")
		}
	}
	return text
}

// noteMembership records which nodes a successful redis-cli --cluster has taken in or left out. names has the nodes by their cluster IDs.
func (l *Lab) noteMembership(args []string, names map[string]string) {
	for _, n := range l.clusterNodes() {
		switch command := optionValue(args, "--cluster"); {
		case command == "create":
			n.isSpare.Store(!slices.Contains(args, n.Addr()))
		case command == "add-node" && optionValue(args, command) == n.Addr():
			n.isSpare.Store(false)
			l.publishEvent(n.ID(), EventJoin, say.Textf("%s has joined the cluster", "%s 已加入集群", n.ID()), nil)
		case command == "del-node" && slices.ContainsFunc(args, func(a string) bool { return names[a] == n.ID() }):
			n.isSpare.Store(true)
			l.publishEvent(n.ID(), EventLeave, say.Textf("%s has left the cluster", "%s 已离开集群", n.ID()), nil)
		}
	}
}

// withoutSpares returns the view without the nodes that were left out of the cluster on purpose and have not met it since.
func (l *Lab) withoutSpares(v View) View {
	all := v.Nodes
	v.Nodes = slices.DeleteFunc(slices.Clone(all), func(s NodeView) bool {
		n := l.Node(s.ID)
		return n != nil && n.isSpare.Load() && (s.Cluster == nil || len(s.Cluster.Members) == 1) &&
			!slices.ContainsFunc(all, func(o NodeView) bool { return o.ID != s.ID && o.Cluster != nil && o.Cluster.Member(s.ID) != nil })
	})
	return v
}
