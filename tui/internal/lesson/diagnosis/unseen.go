package diagnosis

import (
	"slices"

	"redislab/lab"
	"redislab/lab/evidence/kinds"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

// unseen returns the causes of a write outage that no log and no reply shows, so that only the lab knows them.
func (k *look) unseen(found []Cause) (causes []Cause) {
	isFailing := slices.ContainsFunc(k.view.Loads, func(s view.LoadStatus) bool { return s.Without > 0 })
	for _, n := range k.view.Nodes {
		isNamed := slices.ContainsFunc(found, func(c Cause) bool {
			return !c.IsLoss && !c.IsRisk && slices.Contains(c.Nodes, n.ID)
		})
		if !isFailing || isNamed || n.Role != view.Master {
			continue
		}
		isPlain := !n.ClusterMode && len(k.lab.Sentinels()) == 0
		successor := k.otherMaster(n)
		isAlone := isPlain && successor == ""
		cut := slices.IndexFunc(k.view.Faults, func(f view.Fault) bool { return cutsClients(f, n.ID) })
		c := Cause{Kind: kinds.MasterDown, Nodes: []string{n.ID}}
		switch {
		case n.PoweredOff && isAlone:
			c.Summary = say.Textf("%s has lost power, and nothing takes over. A replica notices that only after repl-timeout.",
				"%s 已断电，也没有节点会接替它。从节点要等到 repl-timeout 才会察觉。", n.ID)
		case n.State == view.StateStopped && isAlone && !n.Unstarted:
			c.Summary = say.Textf("%s is stopped, and nothing takes over.", "%s 已停止，也没有节点会接替它。", n.ID)
		case n.State == view.StateKilled && isAlone:
			c.Summary = say.Textf("%s is down, and nothing takes over.", "%s 已下线，也没有节点会接替它。", n.ID)
		case n.Ended() && isPlain && successor != "" && n.ID == k.view.Nodes[0].ID: // the load knows only that node
			c.Kind, c.Summary = kinds.ClientRefused, say.Textf(
				"%s is a master, but the client still writes to %s, which is down.",
				"%s 已是主节点，但客户端仍在写入已下线的 %s。", successor, n.ID)
		case n.Answers() && cut >= 0:
			c.Kind, c.Summary = kinds.ClientUnreachable, say.Textf("%s runs, but the link to its clients is cut (`%s`).",
				"%s 在运行，但它与客户端之间的链路已断开（`%s`）。", n.ID, k.view.Faults[cut].String())
			c.Evidence = []Evidence{{Node: n.ID, Command: "PING", Line: errSilent.Error()}}
		default:
			continue
		}
		causes = append(causes, c)
	}
	return causes
}

// otherMaster returns "" if no other node answers as a master.
func (k *look) otherMaster(n view.NodeView) string {
	for _, o := range k.view.Nodes {
		if o.ID != n.ID && o.Role == view.Master && o.Answers() {
			return o.ID
		}
	}
	return ""
}

func cutsClients(f view.Fault, node string) bool {
	touches := f.Touches(node, lab.ClientEnd, rule.Client) || f.Touches(lab.ClientEnd, node, rule.Client)
	return f.Kind == rule.Cut && touches
}
