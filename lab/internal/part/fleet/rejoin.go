package fleet

import (
	"context"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/internal/nodes/nodeconf"
	"redislab/lab/say"
	"redislab/lab/view"
)

// prepareRestart acts on the settings disk and rejoin before any start of the node but its first. With a lost disk, only the log stays.
// With the topology's configuration, a node has its first role, and a sentinel has a new ID and knows only its first master.
func (n *Node) prepareRestart(ctx context.Context, isNewPod bool) error {
	labHasStarted := n.fleet.Orchestrator.HasStarted()
	disk := n.spec.Setting(backend.DiskSetting)
	losesDisk := disk == "lost" || disk == "emptydir" && isNewPod
	if life, _ := n.processStateLocked(); !labHasStarted || life == 0 || !losesDisk && !n.spec.Uses(backend.RejoinSetting) {
		return nil
	}
	var config nodeconf.Start
	text := say.Textf("%s gets an empty disk and its first configuration", "%s 换上了空磁盘和最初的配置", n.ID())
	if n.spec.Setting(backend.RejoinSetting) == "sentinels" {
		config = nodeconf.Start{Masters: n.askSentinels(ctx), SentinelLines: nodeconf.SentinelIDLines(n.readConfig())}
		text = say.Textf("%s gets an empty disk", "%s 换上了空磁盘", n.ID())
	}
	if losesDisk {
		if err := n.DeleteFiles(); err != nil {
			return err
		}
		n.setSelfMember(view.Member{})
		n.fleet.Publish(n.ID(), view.EventDiskLost, text, nil)
	}
	defer n.fleet.SyncFiles()
	return n.writeConfigWith(config)
}

// askSentinels returns [nodeconf.Start.Masters]. For each master, the first sentinel that the node can reach decides.
func (n *Node) askSentinels(ctx context.Context) map[string]string {
	masters := map[string]string{}
	for _, s := range n.fleet.Sentinels() {
		for _, w := range s.Planned().Watches {
			if masters[w.Master] != "" || !n.canAsk(s) {
				continue
			}
			if replies, err := AsOrchestrated(s).SendProbe(ctx, []string{"SENTINEL", "GET-MASTER-ADDR-BY-NAME", w.Name}); err == nil {
				masters[w.Master] = strings.Join(replies[0].Strings(), " ")
			}
		}
	}
	return masters
}

// canAsk reports whether a script on the node's host reaches the sentinel.
func (n *Node) canAsk(sentinel *Node) bool {
	return sentinel.State() == view.StateUp && !n.fleet.IsCut(n.ID(), sentinel.ID(), view.SentinelLink)
}
