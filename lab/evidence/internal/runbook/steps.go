package runbook

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/say"
)

// plan is a procedure's steps in the making.
type plan struct {
	Situation
	steps []Step
}

// add appends a step on a node. The formats take that node, and then args. The result is valid until the next call.
func (p *plan) add(n *Node, command, en, zh string, args ...any) *Step {
	s := Step{Text: say.Textf(en, zh, append([]any{n}, args...)...), Command: command, Action: Action{Node: n}}
	if n.Host != "" {
		s.Addr = n.Name
	}
	p.steps = append(p.steps, s)
	return &p.steps[len(p.steps)-1]
}

func (s *Step) erases(en, zh string, args ...any) { s.Erases = say.Textf(en, zh, args...) }

var plainWord = regexp.MustCompile(`^[\w./:-]+$`)

// quote differs from say.ShellWords on Windows: the commands are for the servers' shell, wherever the report is made.
func quote(word string) string {
	if plainWord.MatchString(word) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

func (n *Node) host() string { return cmp.Or(n.Host, "HOST") }
func (n *Node) port() string { return cmp.Or(n.Port, "PORT") }

// cli returns the line that sends a command to the node. It quotes args, but not the command.
func (n *Node) cli(command string, args ...string) string {
	line := "redis-cli -h " + quote(n.host()) + " -p " + quote(n.port()) + " " + command
	for _, arg := range args {
		line += " " + quote(arg)
	}
	return line
}

// until returns the line that repeats a command until the output of a check has a word.
func until(check, word, command string) string {
	return "until " + check + " | grep -w " + word + "; do " + command + "; sleep 2; done"
}

func filter(nodes []*Node, keep func(*Node) bool) []*Node {
	return slices.DeleteFunc(slices.Clone(nodes), func(n *Node) bool { return !keep(n) })
}

// others returns the shard's running servers except one.
func (p *plan) others(except *Node) []*Node {
	return filter(p.Servers, func(n *Node) bool { return n != except && !n.IsDown })
}

// master returns the shard's running master, or nil unless there is exactly one.
func (p *plan) master() *Node {
	masters := filter(p.Servers, func(n *Node) bool { return n.IsMaster && !n.IsDown })
	if len(masters) != 1 {
		return nil
	}
	return masters[0]
}

// copyCommand returns "" unless the node's folder is known. Each run makes a new backup, so none is overwritten.
// It follows links, since a link to a data file is not a backup.
func (n *Node) copyCommand() string {
	if !path.IsAbs(n.Dir) || path.Clean(n.Dir) == "/" {
		return ""
	}
	return "cp -RLpv " + quote(n.Dir) + ` "$(mktemp -d ~/redis-backup.XXXXXX)"`
}

func (p *plan) copyFiles(nodes ...*Node) {
	for _, n := range nodes {
		p.add(n, n.copyCommand(), "Copy the data folder of %s on its host, before any node restarts or saves.",
			"在任何节点重启或保存之前，先在 %s 的主机上复制它的数据目录。")
	}
}

// save secures the files and the memory of a replica with keys. Without a link to its master, it refuses a download.
func (p *plan) save(n *Node) {
	p.copyFiles(n)
	p.add(n, n.cli("SAVE"), "Save the %[2]d keys of %[1]s, which blocks it meanwhile. Go on only after OK.",
		"保存 %s 的 %d 个键，期间它会阻塞。看到 OK 再继续。", n.Keys).
		erases("Its previous snapshot, which you have just copied.", "它的上一份快照（刚才已复制）。")
	p.add(n, n.copyCommand(), "Copy the data folder of %s again, with the new snapshot.",
		"再次复制 %s 的数据目录，其中有新的快照。")
}

// download secures the memory of a master.
func (p *plan) download(n *Node) {
	p.add(n, n.cli(`--rdb "$(mktemp ~/redis-backup.XXXXXX)"`), "Download a backup of %s, and don't restart it.",
		"下载 %s 的备份，不要重启它。").
		erases("Its previous snapshot, unless repl-diskless-sync is on.", "它的上一份快照，除非开启了 repl-diskless-sync。")
}

// ruleOutSilent has the reader confirm that the servers without a key count are down, and goes on as if they were.
// Without sentinels or a cluster, no evidence would ever show that.
func (p *plan) ruleOutSilent() {
	p.Servers = slices.Clone(p.Servers)
	for i, n := range p.Servers {
		if n.Keys < 0 && !n.IsDown && !n.HasReplied && p.Name == "" && len(p.Cluster) == 0 {
			p.add(n, "", "Find out whether %s runs. If so, stop here and collect from it: it may have the newest data.",
				"查明 %s 是否在运行。如果是，请停下来，从它收集状态：它的数据可能最新。")
			down := *n
			down.IsDown = true
			p.Servers[i] = &down
		}
	}
}

// locate says how to find the data, and reports whether that is needed because a key count is unknown.
func (p *plan) locate(nodes []*Node) bool {
	if !slices.ContainsFunc(nodes, func(n *Node) bool { return n.Keys < 0 && !n.NeverSynced }) {
		return false
	}
	reachable := filter(nodes, func(n *Node) bool { return n.Host != "" })
	if len(reachable) > 0 { // a log without an address is usually from one of these
		nodes = reachable
	}
	for _, n := range nodes {
		p.add(n, n.cli("INFO")+" | grep -E '^(role|master_|db)'",
			"Find out how much data %s has before you restart or promote any node.",
			"重启或提升任何节点之前，先查明 %s 有多少数据。")
	}
	p.collect(nodes[0])
	return true
}

func (p *plan) collect(n *Node) {
	if len(p.Sentinels) > 0 {
		n = p.Sentinels[0]
	}
	host := n.host()
	if strings.Contains(host, ":") {
		host = "[" + host + "]"
	}
	p.add(n, "redislab collect "+quote("redis://"+host+":"+n.port()),
		"Collect from %s and from any running server that this misses. Explain the folders with the logs for the next steps.",
		"从 %s 以及这次没有收集到的运行中的服务器收集状态，连同日志再交给 explain，即可得到后续步骤。")
}

func (p *plan) rewriteConfig(n *Node) {
	p.add(n, n.cli("CONFIG REWRITE"), "Keep the change when %s restarts. If its file is generated, change the template.",
		"让修改在 %s 重启后仍然有效。如果配置文件是生成的，请修改模板。")
}

func (p *plan) makeMaster(n *Node) *Step {
	return p.add(n, "", "Promote %s.", "提升 %s。").sends(promotes, "REPLICAOF", "NO", "ONE")
}

func (p *plan) follow(master *Node, nodes ...*Node) {
	for _, n := range nodes {
		s := p.add(n, "", "Make %s a replica of %s.", "让 %s 复制 %s。", master)
		s.Action.master = master
		s.sends(follows, "REPLICAOF", master.host(), master.port()).overwrites(n, master)
		p.rewriteConfig(n)
	}
}

func (s *Step) overwrites(n, master *Node) {
	s.erases("Whatever %s has that %s lacks.", "%s 上有而 %s 上没有的数据。", n, master)
}

func (s *Step) overwritesReplicas(master *Node) {
	s.erases("Whatever the replicas have that %s lacks.", "从节点上有而 %s 上没有的数据。", master)
}

func (p *plan) redirectClients(n *Node) {
	p.add(n, "", "Point all clients that write at %s.", "让所有写入的客户端都连接 %s。")
}
