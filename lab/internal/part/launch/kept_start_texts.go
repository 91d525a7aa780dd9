package launch

import (
	"os"
	"path/filepath"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/base/textfile"
	"redislab/lab/internal/nodes/nodeconf"
	"redislab/lab/internal/nodes/startup"
	"redislab/lab/say"
	"redislab/lab/view"
)

// notReadyNotice says what a start in a kept folder has given up on.
func (p *Part) notReadyNotice(open []say.Text) say.Text {
	advice := say.Textf("the nodes' logs in %s say why", "原因见 %s 中各节点的日志", p.fleet.Root())
	if !view.SlotsClosed(p.fleet.LastView()).OK {
		advice = say.Textf("the command `fix-slots` closes open slots", "命令 `fix-slots` 可以结束槽的迁移")
	}
	return say.Textf("the lab serves clients, but isn't fully ready: %s; %s",
		"实验环境可以提供服务，但尚未完全就绪：%s；%s", joinFirst(open), advice)
}

func (p *Part) announceOutsider(id string) {
	p.fleet.Publish(id, view.EventKeptData, say.Textf(
		"%s runs, but isn't in the cluster that this folder has kept: the command `add-node %[1]s` adds it",
		"%s 正在运行，但不在此文件夹保存的集群中：可用命令 `add-node %[1]s` 把它加入", id), nil)
}

// orphanedSlotsError says how to start a cluster whose slots lack masters.
func (p *Part) orphanedSlotsError(orphans []view.Owned) error {
	folders := foldersByClusterID(p.fleet.Root())
	var problems []say.Text
	var absent []string
	for _, o := range orphans {
		if name := folders[o.Node]; name != "" {
			absent = lists.AppendNew(absent, name)
			problems = append(problems, say.Textf("slots %s belong to %s", "槽 %s 属于 %s", o.Slots, name))
		} else {
			problems = append(problems, say.Textf("slots %s have no master", "槽 %s 没有主节点", o.Slots))
		}
	}
	advice := partialCoverageAdvice()
	if len(absent) > 0 {
		advice = say.Textf("this topology lacks %s, so start with the topology that you last used in this folder",
			"这个拓扑中没有 %s，请使用上次在此文件夹中使用的拓扑启动", strings.Join(absent, ", "))
	}
	return say.Errorf("the cluster in %s can't serve every slot: %s; %s", "%s 中的集群无法服务所有槽：%s；%s",
		p.fleet.Root(), joinFirst(problems), advice)
}

func partialCoverageAdvice() say.Text {
	return say.Textf("to start it anyway and repair it, add %s=no to the topology",
		"如果仍要启动并修复它，请在拓扑后加上 %s=no", fullCoverageSetting)
}

// outageError says what to do about a start that has stalled without working masters.
func (p *Part) outageError(v view.View, unmet []say.Text) error {
	advice := say.Textf("read the nodes' logs there, and start with the topology and settings that you last used",
		"请查看其中各节点的日志，并使用上次的拓扑和设置启动")
	rivals := startup.Rivals(v)
	switch {
	case len(rivals) > 0:
		advice = say.Textf("the cluster doesn't know %s, so move each such node's folder away, and start again",
			"集群不认识 %s，请把这些节点的文件夹移到别处，然后重新启动", strings.Join(rivals, ", "))
	case v.IsCluster() && p.requiresFullCoverage():
		advice = say.Textf("%s; %s", "%s；%s", advice, partialCoverageAdvice())
	}
	return say.Errorf("the lab in %s can't serve every key, and has made no progress for %s: %s; %s",
		"%s 中的实验环境无法服务所有的键，且已有 %s 没有进展：%s；%s",
		p.fleet.Root(), outageStallTimeout, joinFirst(unmet), advice)
}

// foldersByClusterID returns the names of the nodes' folders in dir, also of those that the lab doesn't start.
func foldersByClusterID(dir string) map[string]string {
	names := map[string]string{}
	entries, _ := os.ReadDir(dir) // they only improve a message
	for _, e := range entries {
		text, _ := textfile.ReadBytes(filepath.Join(dir, e.Name(), nodeconf.NodesConfName), textfile.MaxLogSize)
		if id := nodeconf.OwnClusterID(string(text)); id != "" {
			names[id] = e.Name()
		}
	}
	return names
}

// joinFirst joins the first few different texts. A fragmented cluster has thousands.
func joinFirst(texts []say.Text) say.Text {
	const maxListed = 6
	var listed []say.Text
	for _, t := range texts {
		listed = lists.AppendNew(listed, t)
		if len(listed) > maxListed {
			listed[maxListed] = say.Text{En: "…"}
			break
		}
	}
	return say.Join(listed, ", ", "，")
}
