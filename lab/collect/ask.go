package collect

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/resp"
)

// settingPatterns select the settings that matter for availability. None of them matches a password. Before Redis 7, CONFIG GET takes
// only one pattern.
var settingPatterns = []string{"bind", "save", "appendonly", "appendfsync", "maxmemory", "maxmemory-policy", "client-output-buffer-limit",
	"repl-*", "replica-*", "min-replicas-*", "cluster-*", "dir", "dbfilename", "appenddirname", "maxclients",
	"maxmemory-clients", "timeout", "stop-writes-on-bgsave-error", "proto-max-bulk-len", "client-query-buffer-limit",
	"protected-mode", "databases", "appendfilename", "aof-*", "shutdown-*"}

// latencyLine matches the lines of INFO that are many, and that nothing reads.
var latencyLine = regexp.MustCompile(`(?m)^(# Latencystats|latency_percentiles_).*\n`)

// secretSetting guards against servers that have more settings than Redis and Valkey.
var secretSetting = regexp.MustCompile(`(?i)pass|auth|secret|token`)

// ask returns one node's replies. The caller must close the node's connection.
func (o Options) ask(ctx context.Context, t target) (*Node, error) {
	c, err := o.connect(ctx, t)
	if err != nil {
		return nil, o.explainError(ctx, err)
	}
	n, err := o.askOn(ctx, c, t)
	if err != nil {
		c.close()
	}
	return n, err
}

func (o Options) askOn(ctx context.Context, c *conn, t target) (*Node, error) {
	c.logIn(o.loginsFor(t))
	n := &Node{Addr: t.addr, dialed: c.addr, skipped: c.skipped, addrs: []string{t.addr}, target: t, conn: c}
	reply := c.do(infoCommand)[0]
	if reply.Err() != nil {
		return nil, c.explainRefusal(reply)
	}
	n.first = sample{time.Now(), reply}
	info := view.ParseInfo(reply.Text)
	n.isHere = !o.OnlyFirst && c.isLocal() && o.hasPassword() && c.traceRoute(info).isDirect
	n.info, n.Role = info, string(roleIn(info))
	switch {
	case c.err != nil:
	case roleIn(info) == view.SentinelRole:
		n.askSentinel(c)
	case info["role"] == "":
		return nil, errNoRole
	case info["cluster_enabled"] == "1":
		n.askSettings(c)
		n.addClusterPeers(n.record(c, []string{"CLUSTER", "INFO"}, []string{"CLUSTER", "NODES"})[1].Text)
	default:
		n.askSettings(c)
		n.addReplicationPeers(info)
		if t.isFirst && !o.OnlyFirst && c.err == nil {
			n.listenForSentinels(ctx, c)
			return n, nil // the wait may end with a timeout
		}
	}
	if c.err != nil {
		return nil, o.explainError(ctx, c.err)
	}
	return n, nil
}

var errNoRole = say.Errorf("its reply to INFO has no role: name a server or a sentinel, not a proxy",
	"它的 INFO 回复里没有角色：请指定服务器或哨兵，而不是代理")

func roleIn(info map[string]string) view.Role {
	switch {
	case cmp.Or(info["redis_mode"], info["server_mode"]) == "sentinel":
		return view.SentinelRole
	case info["role"] == "master":
		return view.Master
	}
	return view.Replica
}

var replicaPattern = regexp.MustCompile(`^ip=([^,]+),port=(\d+)`)

func (n *Node) addReplicationPeers(info map[string]string) {
	n.addPeer(info["master_host"], info["master_port"], target{master: n.target.master})
	for i := 0; info[fmt.Sprint("slave", i)] != ""; i++ {
		if m := replicaPattern.FindStringSubmatch(info[fmt.Sprint("slave", i)]); m != nil {
			n.addPeer(m[1], m[2], target{master: n.target.master})
		}
	}
}

// loginsFor returns the logins to try. Whether the first node is a sentinel isn't known before it answers.
func (o Options) loginsFor(t target) []Login {
	switch {
	case t.isFirst:
		return []Login{o.Login, o.SentinelLogin}
	case t.isSentinel && o.SentinelLogin.Password != "":
		return []Login{o.SentinelLogin}
	}
	for name, password := range o.MasterPasswords {
		if t.master != "" && !t.isSentinel && variableName(name) == variableName(t.master) {
			return []Login{{o.Login.User, password}}
		}
	}
	return []Login{o.Login}
}

var notInVariable = regexp.MustCompile(`[^\pL\pN]`)

func variableName(master string) string {
	return notInVariable.ReplaceAllString(strings.ToUpper(master), "_")
}

func (o Options) hasPassword() bool {
	return o.Login.Password != "" || o.SentinelLogin.Password != "" || len(o.MasterPasswords) > 0
}

// announcedPattern matches the ID, the port and the host name in a line of CLUSTER NODES.
var announcedPattern = regexp.MustCompile(`(?m)^(\S+) \S*:(\d+)@\d+,([\w.-]+)[, ]`)

func (n *Node) askSettings(c *conn) {
	var commands [][]string
	for _, pattern := range settingPatterns {
		commands = append(commands, []string{"CONFIG", "GET", pattern})
	}
	// A refusal counts in the server's statistics and ACL LOG, so one is enough.
	if n.record(c, commands[0])[0].Err() == nil {
		n.record(c, commands[1:]...)
	}
}

func (n *Node) addClusterPeers(nodes string) {
	announced := map[string][]string{}
	for _, m := range announcedPattern.FindAllStringSubmatch(nodes, -1) {
		announced[m[1]] = []string{net.JoinHostPort(m[3], m[2])}
	}
	for _, m := range view.ParseCluster("", nodes).Members {
		if m.Me {
			n.memberID = m.ID
		} else if i := strings.LastIndexByte(m.Addr, ':'); i >= 0 && !slices.Contains(m.Flags, "handshake") {
			n.addPeer(m.Addr[:i], m.Addr[i+1:], target{id: m.ID, dials: announced[m.ID]})
		}
	}
}

// askSentinel asks about all masters in one pipeline, so that a distant sentinel with many masters answers within the timeout.
func (n *Node) askSentinel(c *conn) *view.SentinelView {
	replies := n.record(c, []string{"SENTINEL", "MYID"}, []string{"SENTINEL", "MASTERS"})
	v, masters := new(view.SentinelView), replies[1].Items
	if replies[0].Err() == nil {
		v.MyID, n.memberID = replies[0].Text, replies[0].Text
	}
	var commands [][]string
	for _, master := range masters {
		name := master.Fields()["name"]
		commands = append(commands, []string{"SENTINEL", "REPLICAS", name}, []string{"SENTINEL", "SENTINELS", name})
	}
	lists := n.record(c, commands...)
	for m, master := range masters {
		for i, list := range [][]resp.Value{{master}, lists[2*m].Items, lists[2*m+1].Items} {
			for _, item := range list {
				fields := item.Fields()
				peer := target{id: fields["runid"], isSentinel: i == 2, master: master.Fields()["name"]}
				n.addPeer(fields["ip"], fields["port"], peer)
			}
		}
		w := view.ParseWatch(master.Fields())
		w.ReadPeers(lists[2*m], lists[2*m+1])
		v.Masters = append(v.Masters, w)
	}
	return v
}

const (
	helloChannel = "__sentinel__:hello"
	helloWait    = 3 * time.Second // a sentinel says hello every two seconds
)

// listenForSentinels finds the sentinels that watch a server. The server doesn't know their ports, but they announce themselves on a
// channel to which each of them subscribes.
func (n *Node) listenForSentinels(ctx context.Context, c *conn) {
	count := c.do([]string{"PUBSUB", "NUMSUB", helloChannel})[0]
	if count.Err() != nil {
		n.Refused = append(n.Refused, "PUBSUB NUMSUB")
	}
	if len(count.Items) != 2 || count.Items[1].Int == 0 {
		return
	}
	c.limit(ctx, helloWait)
	if c.do([]string{"SUBSCRIBE", helloChannel})[0].Err() != nil {
		n.Refused = append(n.Refused, "SUBSCRIBE")
		return
	}
	defer c.close() // a subscriber can't ask for INFO, and the user may not be allowed to unsubscribe
	for heard := map[string]bool{}; len(heard) < int(min(count.Items[1].Int, MaxAddrs)) && c.err == nil; {
		if message := c.read(); len(message.Items) == 3 {
			if words := strings.Split(message.Items[2].Text, ","); len(words) == 8 && !heard[words[0]+" "+words[1]] { // "IP,PORT,ID,…"
				heard[words[0]+" "+words[1]] = true
				n.addPeer(words[0], words[1], target{isSentinel: true})
			}
		}
	}
}

var hostPattern = regexp.MustCompile(`^[\w.:%-]{1,253}$`)

// joinAddr returns "" for what can't be dialed, such as the ":0" of a cluster node without an address.
func joinAddr(host, port string) string {
	host = strings.Trim(host, "[]")
	if number, err := strconv.ParseUint(port, 10, 16); err != nil || number == 0 || !hostPattern.MatchString(host) {
		return ""
	}
	return net.JoinHostPort(host, port)
}

func (n *Node) addPeer(host, port string, t target) {
	t.addr = joinAddr(host, port)
	if t.addr != "" {
		t.dials = append(t.dials, t.addr)
		n.peers = append(n.peers, t)
	}
}

// exchange is a command and its reply.
type exchange struct {
	command []string
	reply   resp.Value
}

// record sends commands, and adds them and their replies to the transcript.
func (n *Node) record(c *conn, commands ...[]string) []resp.Value {
	replies := c.do(commands...)
	for i, reply := range replies {
		name := strings.Join(commands[i][:min(2, len(commands[i]))], " ")
		if name == "CONFIG GET" {
			reply.Items = withoutSecrets(reply.Items)
		}
		if reply.Err() != nil && !slices.Contains(n.Refused, name) {
			n.Refused = append(n.Refused, name)
		}
		n.transcript = append(n.transcript, exchange{commands[i], reply})
	}
	return replies
}

// format returns a command and its reply as redis-cli shows them. An error becomes a comment.
func (n *Node) format(command []string, reply resp.Value) string {
	text := reply.String()
	switch {
	case reply.Err() != nil:
		text = "# (error) " + errorCode(reply)
	case reply.Kind == resp.BulkString:
		text = strings.TrimSpace(latencyLine.ReplaceAllString(reply.Text, ""))
	}
	prompt := n.Addr + ">"
	for _, word := range command {
		prompt += " " + resp.Word(word)
	}
	return prompt + "\n" + printable(text) + "\n"
}

func withoutSecrets(pairs []resp.Value) (kept []resp.Value) {
	for pair := range slices.Chunk(pairs, 2) {
		if !secretSetting.MatchString(pair[0].Text) {
			kept = append(kept, pair...)
		}
	}
	return kept
}
