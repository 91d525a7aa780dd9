package lab

import (
	"context"
	"os"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/say"
)

// startConfig is the part of a node's configuration that may differ from one start to the next.
type startConfig struct {
	masters       map[string]string // "host port" of the present master, by the ID of the first one
	sentinelLines []string
}

// prepareRestart acts on the settings disk and rejoin before any start of the node but its first. With a lost disk, only the log stays.
// With the topology's configuration, a node has its first role, and a sentinel has a new ID and knows only its first master.
func (n *Node) prepareRestart(ctx context.Context, isNewPod bool) error {
	labHasStarted := n.lab.orchestrator.HasStarted()
	disk := n.spec.Setting(backend.DiskSetting)
	losesDisk := disk == "lost" || disk == "emptydir" && isNewPod
	if life, _ := n.processStateLocked(); !labHasStarted || life == 0 || !losesDisk && !n.spec.Uses(backend.RejoinSetting) {
		return nil
	}
	var config startConfig
	text := say.Textf("%s gets an empty disk and its first configuration", "%s 换上了空磁盘和最初的配置", n.ID())
	if n.spec.Setting(backend.RejoinSetting) == "sentinels" {
		config = startConfig{n.askSentinels(ctx), n.sentinelIDLines()}
		text = say.Textf("%s gets an empty disk", "%s 换上了空磁盘", n.ID())
	}
	if losesDisk {
		if err := n.deleteFiles(); err != nil {
			return err
		}
		n.setSelfMember(Member{})
		n.lab.publishEvent(n.ID(), EventDiskLost, text, nil)
	}
	defer n.lab.syncNodeFiles()
	return n.writeConfigWith(config)
}

// askSentinels returns [startConfig.masters]. For each master, the first sentinel that the node can reach decides.
func (n *Node) askSentinels(ctx context.Context) map[string]string {
	masters := map[string]string{}
	for _, s := range n.lab.Sentinels() {
		for _, w := range s.spec.Watches {
			if masters[w.Master] != "" || !n.canAsk(s) {
				continue
			}
			if replies, err := asOrchestrated(s).SendProbe(ctx, []string{"SENTINEL", "GET-MASTER-ADDR-BY-NAME", w.Name}); err == nil {
				masters[w.Master] = strings.Join(replies[0].Strings(), " ")
			}
		}
	}
	return masters
}

// canAsk reports whether a script on the node's host reaches the sentinel.
func (n *Node) canAsk(sentinel *Node) bool {
	return sentinel.State() == StateUp && !n.lab.isCut(n.ID(), sentinel.ID(), SentinelLink)
}

// sentinelIDLines returns the line with the ID in a sentinel's configuration file, if there is one.
func (n *Node) sentinelIDLines() []string {
	text, _ := os.ReadFile(n.ConfigFile()) // without a file, the sentinel gets a new ID
	for line := range strings.Lines(string(text)) {
		if id, ok := strings.CutPrefix(line, "sentinel myid "); ok {
			return []string{"myid " + strings.TrimSpace(id)}
		}
	}
	return nil
}

// replicaOf returns the value of replicaof for a data node; "" for a master.
func (c startConfig) replicaOf(n *Node) string {
	addr := c.masters[n.firstMasterID()]
	switch {
	case n.spec.Cluster, n.hasAddr(addr): // in a cluster nodes.conf says it
		return ""
	case addr == "":
		return n.addrOfID(n.spec.Follows)
	}
	return addr
}

// addrOfID is addrOf for an ID; "" if the lab has no such node.
func (n *Node) addrOfID(id string) string {
	if other := n.lab.Node(id); other != nil {
		return n.addrOf(other)
	}
	return ""
}

// firstMasterID returns the master at the top of the node's chain in the topology, which may be the node itself.
func (n *Node) firstMasterID() string {
	id := n.ID()
	for range n.lab.Nodes() { // nodes that were removed and added again may form a loop
		if o := n.lab.Node(id); o != nil && o.spec.Follows != "" {
			id = o.spec.Follows
		}
	}
	return id
}

// hasAddr reports whether "host port" names the node.
func (n *Node) hasAddr(addr string) bool {
	host, port, _ := strings.Cut(addr, " ")
	return port == strconv.Itoa(n.Port()) && slices.Contains([]string{n.Host(), n.HostName()}, host)
}
