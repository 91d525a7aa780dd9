package story

import (
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// DescribeEvent describes an event that belongs in a timeline, other than a fault. It returns no text for others.
// nameAt returns the ID of the node at an address.
func DescribeEvent(e view.Event, nameAt func(addr string) string) say.Text {
	f := e.Fields
	switch name := f["name"]; {
	case e.Kind == view.EventSettling:
		return say.Textf("the program waits until the lab has recovered", "程序等待实验环境恢复")
	case e.Kind == view.EventExited, e.Kind == view.EventChecking, isDeploymentEvent(e):
		return say.Text{En: e.In(say.En), Zh: e.In(say.Zh)}
	case name == event.ODown:
		return say.Textf("the sentinels agree that %s is down", "哨兵一致认为 %s 已下线", nameAt(f["addr"]))
	case name == event.ElectedLeader:
		return say.Textf("%s leads the failover", "%s 主持故障转移", e.Node)
	case strings.HasPrefix(name, "-failover-abort-"):
		reason := strings.TrimPrefix(name, "-failover-abort-")
		return say.Textf("%s gives up the failover: %s", "%s 放弃故障转移：%s", e.Node, reason)
	case name == event.SwitchMaster:
		words := strings.Fields(f["payload"])
		newMaster := nameAt(strings.Join(words[max(0, len(words)-2):], ":"))
		return say.Textf("%s sends clients to %s", "%s 让客户端连接 %s", e.Node, newMaster)
	case e.Kind == event.ClusterFail:
		return say.Textf("most masters consider %s down", "多数主节点认为 %s 已下线", f["node"])
	case e.Kind == event.ClusterElection:
		return say.Textf("%s asks for votes", "%s 请求投票", e.Node)
	case IsPromotion(e):
		return say.Textf("%s becomes a master", "%s 成为主节点", e.Node)
	case e.Kind == event.Role:
		return say.Textf("%s becomes a replica of %s", "%s 成为 %s 的从节点", e.Node, nameAt(f["master"]))
	case e.Kind == event.Flush:
		return say.Textf("%s replaces its data with its master's", "%s 用主节点的数据替换自己的数据", e.Node)
	}
	return say.Text{}
}

// IsPromotion reports whether a node has become a master.
func IsPromotion(e view.Event) bool { return e.Kind == event.Role && e.Fields["role"] == "master" }

// isDeploymentEvent reports whether an event of the deployment belongs in a timeline.
func isDeploymentEvent(e view.Event) bool {
	kinds := []string{
		view.EventNewIP, view.EventRestartDue, view.EventNotLive, view.EventDiskLost, view.EventRollout, view.EventEndpoint,
	}
	return slices.Contains(kinds, e.Kind) || e.Kind == event.Sentinel && e.Fields["name"] == event.Tilt
}

// isFault reports whether an event is something that a test does to the lab.
func isFault(e view.Event) bool {
	return slices.Contains([]string{
		view.EventStarted, view.EventKilled, view.EventStopped, view.EventPaused, view.EventResumed, view.EventFault,
		view.EventHealed, view.EventAdvanced, view.EventDamaged, view.EventRepaired, view.EventPowerOff, view.EventDNS,
		view.EventMoved, view.EventJoin, view.EventLeave,
	}, e.Kind)
}

// Repeats recognizes an event that another node has just reported. The zero value has seen none.
type Repeats struct{ latest []string }

// Has reports whether one of the last four texts says the same, and otherwise adds the event's text to them.
func (r *Repeats) Has(e view.Event, text say.Text) bool {
	withoutNode := strings.Replace(text.En, e.Node, "", 1)
	isAboutItsNode := e.Kind == event.Role || e.Kind == event.Flush
	if slices.Contains(r.latest, withoutNode) && !isAboutItsNode {
		return true
	}
	r.latest = append(r.latest[max(0, len(r.latest)-3):], withoutNode)
	return false
}

// eventLines returns the faults, and the events that matter.
func eventLines(events []view.Event, nameAt func(addr string) string) (lines []view.StoryLine) {
	var repeats Repeats
	mayNeedHealing := false
	for _, e := range withLoggedRoles(events) {
		line := view.StoryLine{At: e.At, Seq: e.Seq, Kind: view.StoryEvent, Text: DescribeEvent(e, nameAt)}
		switch {
		case e.Kind == view.EventHealed && !mayNeedHealing:
			continue
		case isFault(e):
			mayNeedHealing = true
			line.Kind, line.Text = view.StoryFault, testsOwn(e)
		case e.Kind == view.EventTestStep:
			line.Kind, line.Text = view.StoryTestStep, testsOwn(e)
		case line.Text.En == "" || repeats.Has(e, line.Text):
			continue
		case IsPromotion(e):
			line.Kind = view.StoryPromotion
		}
		if e.Kind == view.EventKilled || e.Kind == view.EventStopped {
			line.Node = e.Node
		}
		lines = append(lines, line)
	}
	return lines
}

func testsOwn(e view.Event) say.Text {
	return say.Text{En: "▶ " + e.In(say.En), Zh: "▶ " + e.In(say.Zh)}
}

// SweepFaultFields returns the fields of the event with which a sweep announces its fault.
func SweepFaultFields(client, node string) map[string]string {
	return map[string]string{"kind": "sweep", "from": client, "to": node}
}

// Focus is the fault that a story is about. The zero value stands for its first fault.
type Focus struct {
	Seq       uint64 // of the fault's event
	Client    string // that the fault has struck
	ChecksSeq uint64 // of the event with which the test's checks begin
}

// SweepFault finds the fault of a sweep among the events, which may also have faults of the test's own.
func SweepFault(events []view.Event) Focus {
	e := lists.First(events, func(e view.Event) bool { return e.Kind == view.EventFault && e.Fields["kind"] == "sweep" })
	checks := lists.First(events, func(e view.Event) bool { return e.Kind == view.EventChecking })
	return Focus{e.Seq, e.Fields["from"], checks.Seq}
}

func (f Focus) beginsChecks(line view.StoryLine) bool {
	return line.Kind == view.StoryEvent && line.Seq == f.ChecksSeq
}
