package twin

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"redislab/lab"
	"redislab/lab/base/lists"
	"redislab/lab/evidence"
	"redislab/lab/say"
	"redislab/lab/twin/internal/deploy"
	"redislab/lab/view"
)

// original is a node of the real deployment.
type original struct {
	evidence.Node
	evidence.Facts
	zone, pod string
	unreached []string          // as in deploy.Process
	platform  map[string]string // the lab's settings for how it is run

	directives [][]string // as in deploy.Process
}

// builder is a Twin in the making.
type builder struct {
	Twin
	Options
	all     []*original            // copies, which it may change
	members []*original            // those in the twin, in the order of Nodes
	joined  map[*original][]string // the names of the files that a member was assumed to have
	watched string                 // the master's name in the evidence
	labels  map[[2]string]string   // by kind and name in the evidence

	report     *evidence.Report // nil if the input has only deployment files
	deployment deploy.Deployment
	paths      []string // the files and folders that were read; a report's other files have only names

	sharedConfig *original // whose settings the nodes without a configuration got last
}

func newBuilder(o Options) *builder {
	return &builder{Twin: Twin{original: &observation{}}, Options: o, joined: map[*original][]string{}, labels: map[[2]string]string{}}
}

func (b *builder) build() (*Twin, error) {
	b.IsCluster = b.Master == "" && slices.ContainsFunc(b.all, func(n *original) bool { return len(n.Slots) > 0 })
	find := b.findMembers
	if b.IsCluster {
		find = b.findClusterMembers
	}
	for range 2 { // the files that are joined with a master may list more replicas
		if err := find(); err != nil {
			return nil, err
		}
		b.joinFiles()
	}
	b.addPlatform()
	b.addNodes()
	for i, n := range b.Nodes {
		b.takeSettings(n, b.members[i])
	}
	b.takeLogins()
	b.takeSizes()
	b.listLeftOut()
	if err := cmp.Or(b.checkCounts(), b.place()); err != nil {
		return nil, err
	}
	b.takeOrigin()
	b.observeOriginal()
	b.listUnseen()
	b.assume(textf("Links have no delay, so no write is in flight when a master dies.", "链路没有延迟，因此主节点宕机时没有尚在传输的写入。"))
	b.assume(textf("The client is go-redis with a timeout of 1 s. It follows the sentinels or the cluster, if there are any, and never fails itself.",
		"客户端是 go-redis，超时为 1 秒。有哨兵或集群时它会跟随切换，自身不会出故障。"))
	if asked := running(b.sentinels()); len(asked) > 1 {
		b.assume(textf("The client listens to %s. A client whose sentinel is isolated with the master keeps writing there, and loses more.",
			"客户端听从 %s。如果客户端的哨兵和主节点一起被隔离，它会继续向旧主节点写入，丢失更多。", asked[0].ID))
	}
	_, err := b.Topology()
	return &b.Twin, err
}

func isSentinel(n *original) bool { return n.Role == view.SentinelRole }

func (b *builder) find(name string) *original {
	return lists.First(b.all, func(n *original) bool { return n.Name == name })
}

// checkCounts returns an error if the input evidently lacks nodes.
func (b *builder) checkCounts() error {
	count := len(b.sentinels())
	isWhole := !slices.ContainsFunc(b.members, func(n *original) bool { return len(n.Files) == 0 })
	for i, s := range b.Nodes {
		reply := b.members[i].Masters[b.watched]
		for _, c := range []struct {
			field, command string
			known          int
		}{{"num-slaves", "REPLICAS", len(b.all) - count - 1}, {"num-other-sentinels", "SENTINELS", count - 1}} {
			if counted := int(view.Number(reply, c.field, 0)); counted > max(0, c.known) && len(b.members[i].SeesDown) <= len(b.members[i].Masters) {
				return say.Errorf("%s reports %s %d, but the input shows %d: add the output of SENTINEL %s, or run `redislab collect`",
					"%s 报告 %s 为 %d，但输入里只有 %d 个：请补上 SENTINEL %s 的输出，或运行 `redislab collect`", s.ID, c.field, counted, c.known, c.command)
			}
		}
		if s.number(quorum) <= count {
			continue
		}
		if !isWhole && reply == nil {
			return say.Errorf("the quorum is %d, but the number of sentinels in the input is %d: add the files of the others. If there are none, no failover can happen",
				"quorum 是 %d，但输入里只有 %d 个哨兵：请补上其他哨兵的文件。如果没有其他哨兵，就不可能发生故障转移", s.number(quorum), count)
		}
		s.State.Changed = map[string]string{quorum: s.value(quorum)}
		s.Settings[quorum] = strconv.Itoa(count) // no lab starts with more
	}
	return nil
}

func (b *builder) findClusterMembers() error {
	b.members = lists.Filter(b.all, func(n *original) bool { return n.Role == view.Master && len(n.IDs) > 0 && !n.IsDown })
	unserved := view.SlotCount
	for _, n := range b.members {
		for _, s := range n.Slots {
			unserved -= s.Last - s.First + 1
		}
	}
	if unserved > 0 {
		return say.Errorf("the input shows no running master for %d of the slots: see redislab explain",
			"输入显示有 %d 个槽没有在运行的主节点：请查看 redislab explain", unserved)
	}
	b.members = append(b.members, lists.Filter(b.all, func(n *original) bool {
		return n.Role == view.Replica && len(n.IDs) > 0 && slices.Contains(b.members, b.find(n.Master))
	})...)
	return nil
}

// findMembers finds a master, all replicas below it, and its sentinels.
func (b *builder) findMembers() error {
	master, err := b.chooseMaster()
	if err != nil {
		return err
	}
	master.Role, master.Master = view.Master, ""
	for _, s := range lists.Filter(b.all, func(s *original) bool { return len(s.Masters) == 1 && s.Masters[b.watched] != nil }) {
		for _, n := range lists.Filter(b.all, func(n *original) bool { return n.IsDown && n.Role == "" && s.SeesDown[n.Name] }) {
			n.Role, n.Master = view.Replica, master.Name // as the sentinel lists it
		}
	}
	b.members = []*original{master}
	for i := 0; i < len(b.members); i++ {
		b.members = append(b.members, lists.Filter(b.all, func(n *original) bool { return !isSentinel(n) && n.Master == b.members[i].Name })...)
	}
	b.members = append(b.members, lists.Filter(b.all, func(n *original) bool {
		return isSentinel(n) && b.watched != "" && (len(n.Watches) == 0 || slices.ContainsFunc(n.Watches, func(w evidence.Watch) bool {
			return w.Name == b.watched
		}))
	})...)
	return nil
}

func portOf(n *original) (port string) {
	for _, d := range n.Settings {
		if d.Name == "port" && d.Args[0] != "0" {
			port = d.Args[0]
		}
	}
	return port
}

// chooseMaster returns the master that most sentinels name, or without sentinels the one that has replicas.
func (b *builder) chooseMaster() (*original, error) {
	votes := map[string][]string{}
	for _, n := range b.all {
		for _, w := range n.Watches {
			votes[w.Name] = append(votes[w.Name], w.Master)
		}
	}
	isWatched := len(votes) > 0
	servers := lists.Filter(b.all, func(n *original) bool { return !isSentinel(n) })
	for _, n := range servers {
		if slices.ContainsFunc(n.Settings, func(d evidence.Setting) bool { return d.Name == "cluster-enabled" && d.Args[0] == "yes" }) && !isWatched {
			return nil, say.Errorf("a cluster's twin needs its slots: add nodes.conf or the output of CLUSTER NODES, and name no master",
				"集群的孪生环境需要槽的分配：请补上 nodes.conf 或 CLUSTER NODES 的输出，并且不要指定主节点")
		}
		hasReplica := slices.ContainsFunc(servers, func(o *original) bool { return o.Master == n.Name })
		if !isWatched && n.Master == "" && (hasReplica || len(servers) == 1 && n.Role != view.Replica) {
			votes[n.Name] = []string{n.Name}
		}
	}
	names, name := slices.Sorted(maps.Keys(votes)), b.Master
	if name == "" && (len(names) == 1 || len(slices.Compact(slices.Concat(slices.Collect(maps.Values(votes))...))) == 1) { // one master
		name = slices.MaxFunc(names, func(x, y string) int { return len(votes[x]) - len(votes[y]) })
	}
	switch {
	case len(names) == 0:
		return nil, say.Errorf("the input doesn't show which node is the master: add sentinel.conf, nodes.conf, or the output of INFO from a replica",
			"从输入看不出哪个节点是主节点：请补上 sentinel.conf、nodes.conf，或从节点的 INFO 输出")
	case votes[name] == nil:
		return nil, say.Errorf("a twin has one master: choose among %q with redislab whatif --master NAME",
			"一个孪生环境只有一个主节点：请用 redislab whatif --master NAME 从 %q 中选择", names)
	case isWatched:
		b.watched = name
	}
	count := func(name string, in []string) int {
		return len(lists.Filter(in, func(o string) bool { return o == name }))
	}
	master := b.find(slices.MaxFunc(votes[name], func(x, y string) int { return count(x, votes[name]) - count(y, votes[name]) }))
	master = cmp.Or(b.find(master.Master), master) // a sentinel's file may be older than a failover
	if master.IsDown || isSentinel(master) || (master.HasReplied && master.Role == view.Replica) {
		return nil, say.Errorf("the input shows no running master: see redislab explain", "输入显示没有在运行的主节点：请查看 redislab explain")
	}
	return master, nil
}

func (b *builder) addNodes() {
	id := func(n *original) string {
		kind := map[bool]string{true: "sentinel", false: "node"}[isSentinel(n)]
		if names := b.joined[n]; len(names) > 0 {
			return b.label(kind, names[0])
		}
		return b.label(kind, n.Name)
	}
	for _, from := range b.members {
		n := &Node{ID: id(from), Role: from.Role, IsDown: from.IsDown, State: stateOf(from)}
		if !b.Anonymize {
			n.Name = from.Name
		}
		switch n.Role {
		case view.Master:
			n.Slots = from.Slots
		case view.Replica:
			n.Master = id(b.find(from.Master))
		}
		if b.Nodes = append(b.Nodes, n); b.joined[from] != nil {
			b.assume(textf("The files of these nodes don't have their addresses. Each was matched with an address by its role and port.",
				"这些节点的文件里没有自己的地址，已按角色和端口与地址对应。"), n.ID)
		}
		if n.IsDown {
			b.assume(textf("These nodes are reported down. They stay down, and the others still know them.", "这些节点被报告为下线。它们保持下线，其他节点仍然记得它们。"), n.ID)
		} else if len(from.Files) == 0 {
			b.assume(textf("Only other nodes mention these nodes. They are assumed to be running.", "这些节点只被其他节点提到，假定它们正在运行。"), n.ID)
		}
	}
	if !b.IsCluster {
		if b.MasterName = lab.MyMaster; isLabel(b.watched) && !b.Anonymize {
			b.MasterName = b.watched
		}
	}
}

// listLeftOut names the nodes of the evidence that the twin lacks. A cluster's list of nodes and its shared configuration are not nodes.
func (b *builder) listLeftOut() {
	for _, n := range b.all {
		isOnlyFile := b.IsCluster && len(n.Addrs)+len(n.IDs) == 0 && (len(n.Settings) == 0 || n == b.sharedConfig)
		switch {
		case slices.Contains(b.members, n) || isOnlyFile:
		case n.IsDown:
			b.assume(textf("These nodes are left out: they are reported down, and the input doesn't show that they replicate a master of the twin.",
				"这些节点被报告为下线，从输入也看不出它们复制孪生环境里的主节点，因此没有包含它们。"), b.title(n))
		default:
			b.doubtLeftOut(n)
			b.takeStrayConfig(n)
			b.assume(textf("These nodes are left out, since the input doesn't show that they are part of this deployment.",
				"从输入看不出这些节点属于这套部署，因此没有包含它们。"), b.title(n))
		}
	}
}

// title returns what the report calls a node of the evidence.
func (b *builder) title(n *original) string {
	if i := slices.Index(b.members, n); i >= 0 {
		return b.Nodes[i].ID
	}
	if b.Anonymize {
		return b.label("other", n.Name)
	}
	if len(n.Addrs) == 0 && len(n.Files) > 0 {
		return n.Files[0]
	}
	return n.Name
}

var labelPattern = regexp.MustCompile(`^[A-Za-z0-9][\w.-]{0,39}$`)

// isLabel reports whether a name is safe in a scenario and in a file's name, and means nothing else to the lab.
func isLabel(name string) bool {
	return labelPattern.MatchString(name) && !strings.HasPrefix(name, "client") && !slices.Contains([]string{"lab", "master", "endpoint", "any"}, name)
}

// label returns a name for a node, host or zone that nothing else in the twin has: its own if possible, or else a numbered one.
func (b *builder) label(kind, name string) string {
	key := [2]string{kind, name}
	if kind == "zone" || kind == "host" { // East and east fail together
		key[1] = strings.ToLower(name)
	}
	if b.labels[key] != "" {
		return b.labels[key]
	}
	taken := slices.Collect(maps.Values(b.labels))
	isFree := func(label string) bool {
		return !slices.ContainsFunc(taken, func(o string) bool { return strings.EqualFold(o, label) })
	}
	label := name
	if isNode := kind == "node" || kind == "sentinel"; b.Anonymize || !isLabel(name) || isNode && name[0] <= '9' {
		label = ""
	}
	if name == "master" && kind == "node" && !b.Anonymize { // in a scenario, that word is the role
		label = "master-1"
	}
	for i := 1; label == "" || !isFree(label); i++ {
		if label = fmt.Sprint(kind, "-", i); !b.Anonymize && b.find(label) != nil {
			label = "" // that is another node's own name
		}
	}
	b.labels[key] = label
	return label
}
