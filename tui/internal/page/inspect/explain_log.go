package inspect

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// Note explains the lines of a log that end in a text.
type Note struct {
	Line string
	Text say.Text
}

// explainLog returns a log with a note below each important line. The note also names the nodes behind addresses and IDs.
func explainLog(log []string, namesIn func(text string) string, lang say.Lang, notes ...Note) (lines []line) {
	meanings := logMeanings()
	for _, text := range log {
		o, _ := view.ParseLogLine(text, time.Time{})
		if o.Kind == view.EventSentinel {
			o.Kind = o.Fields["name"]
			if m, ok := view.MeaningOf(o.Kind); ok && m.IsMilestone {
				meanings[o.Kind] = m.About(say.Text{En: "This sentinel", Zh: "此哨兵"}, subjectOf(o.Kind))
			}
		}
		noted := slices.IndexFunc(notes, func(n Note) bool { return n.Line != "" && strings.HasSuffix(text, n.Line) })
		switch meaning, ok := meanings[o.Kind]; {
		case noted >= 0:
			lines = append(lines, line{text, important}, line{"  └ " + notes[noted].Text.In(lang), explanation})
		case ok:
			lines = append(lines, line{text, important}, line{"  └ " + meaning.In(lang) + namesIn(o.Text), explanation})
		case strings.Contains(text, " # "): // a warning
			lines = append(lines, line{text, important})
		default:
			lines = append(lines, line{text, plain})
		}
	}
	return lines
}

// namesOfLab returns the nodes of a lab whose address or cluster ID is in a text.
func namesOfLab(text string, nodes []Node) (names string) {
	text = strings.ReplaceAll(text, ":", " ") + " "
	for _, n := range nodes {
		if strings.Contains(text, fmt.Sprintf(" %s %d ", n.Host(), n.Port())) {
			names += fmt.Sprintf(" · %s = %s", strings.TrimPrefix(n.Addr(), "127.0.0.1:"), n.ID())
		}
		if id := n.ClusterID(); id != "" && strings.Contains(text, id) {
			names += fmt.Sprintf(" · %.6s… = %s", id, n.ID())
		}
	}
	return names
}

// logMeanings returns what a line means, by the kind of its event. Package view has the events of sentinels.
func logMeanings() map[string]say.Text {
	t := func(en, zh string) say.Text { return say.Text{En: en, Zh: zh} }
	return map[string]say.Text{
		event.Ready:    t("The node has loaded any saved data, and serves clients", "节点已加载保存的数据（如果有），开始服务客户端"),
		event.Stopping: t("A clean shutdown begins; a killed process logs nothing", "开始正常关闭；被杀掉的进程不会留下日志"),
		event.Role:     t("A command changes the node's role or its master", "一条命令改变了节点的角色或它的主节点"),
		event.PSync: t("A replica asks for data; the master chooses a full or partial resync",
			"从节点请求数据；主节点决定全量还是部分复制"),
		event.PSyncSent:     t("The replica tells its master how far it got", "从节点告诉主节点自己复制到了哪里"),
		event.FullSync:      t("The master's snapshot will replace all data on this replica", "主节点的快照将替换此从节点的全部数据"),
		event.Continue:      t("The master's backlog has the missing writes, so no snapshot is needed", "主节点的积压缓冲区还有缺失的写入，不需要快照"),
		event.LinkUp:        t("The link is up: the master's writes now stream in", "复制连接已建立：主节点的写入会持续传来"),
		event.LinkDown:      t("The replica gets no more writes from that master", "从节点不再收到该主节点的写入"),
		event.ReplicaOnline: t("The master has sent its snapshot, and streams new writes next", "主节点已发送快照，接下来持续发送新的写入"),
		event.ReplicaGone:   t("That replica gets no more writes until it connects again", "该从节点重新连接之前收不到写入"),
		event.SaveBegin:     t("A snapshot begins; later writes won't be in it", "开始生成快照；之后的写入不在其中"),

		event.ClusterState:    t("The node serves keys in state ok, and answers CLUSTERDOWN in state fail", "状态为 ok 时节点正常服务，为 fail 时返回 CLUSTERDOWN"),
		event.ClusterPFail:    t("One node's suspicion; a failover needs a majority of the masters", "这只是一个节点的怀疑；故障转移需要多数主节点同意"),
		event.ClusterFail:     t("A majority of the masters considers that node down", "多数主节点认为该节点已下线"),
		event.ClusterBack:     t("That node no longer counts as down", "该节点不再被视为下线"),
		event.ClusterDelay:    t("The replica with the most data has rank 0, and stands first", "数据最新的从节点排名为 0，最先参选"),
		event.ClusterElection: t("This replica asks the masters for their votes", "此从节点请求各主节点投票"),
		event.ClusterVote:     t("This master gives its only vote of the epoch", "此主节点投出本纪元唯一的一票"),
		event.ClusterRefused:  t("This master refuses to vote for that replica", "此主节点拒绝给该从节点投票"),
		event.ClusterWon:      t("This replica takes over its master's slots", "此从节点接管其主节点的哈希槽"),
		event.ClusterFollow:   t("This node now replicates another master", "此节点改为复制另一个主节点"),
		event.ClusterEpoch:    t("If two masters claim a slot, the higher config epoch wins", "两个主节点争同一个槽时，配置纪元高的获胜"),
	}
}

// subjectOf returns the words for the node that a sentinel's event is about.
func subjectOf(name string) say.Text {
	if name == event.SwitchMaster { // the line names the old master first
		return say.Text{En: "the second node", Zh: "后一个节点"}
	}
	return say.Text{En: "the named node", Zh: "该节点"}
}
