package explore

import (
	"slices"
	"strings"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/redis/event"
	"redislab/node/redis/why"
)

// findNoFailover finds a master that is o_down when the run ends, and that no sentinel can replace.
func (r runRecord) findNoFailover(commandFilter) *finding {
	for _, master := range r.lastView.Suspects() {
		sentinel, reason := r.blockedSentinel(master.Name)
		if sentinel == "" {
			continue
		}
		f := &finding{code: "no-failover", cause: say.Textf("The failover never comes. %s considers %s down, but %s.",
			"故障转移一直没有发生。%s 认为 %s 已下线，但%s。", sentinel, r.nodeNameAt(master.Node), reason.Text())}
		if moved := r.soughtAtOldIPs(sentinel); len(moved) > 0 {
			f.cause = say.Textf("%s %s still looks for these nodes at the IPs that they have given up: %s.", "%s%s 仍在已被放弃的 IP 上寻找这些节点：%s。",
				f.cause, sentinel, strings.Join(moved, ", "))
			f.remedies = r.namesRemedy()
		}
		return f
	}
	return nil
}

// blockedSentinel returns a sentinel that considers a master o_down, and its reason not to replace it. It returns ""
// if any sentinel is only waiting for its next step.
func (r runRecord) blockedSentinel(master string) (id string, reason why.Reason) {
	for _, n := range r.lastView.Nodes {
		w := n.Sentinel.Master(master)
		if w == nil || !n.Answers() {
			continue
		}
		var last why.Reason // the rules that don't end by themselves come last
		if len(w.Why) > 0 {
			last = w.Why[len(w.Why)-1]
		}
		if !slices.Contains([]string{why.RuleCooldown, why.RuleNoMajority, why.RuleNoReplica}, last.Rule) {
			return "", why.Reason{}
		}
		if w.ODown && id == "" {
			id, reason = n.ID, last
		}
	}
	return id, reason
}

// findLeftBehind finds a replica that, when the run ends, still follows an address that its master has given up.
func (r runRecord) findLeftBehind(commandFilter) *finding {
	follows, givenUp := map[string]string{}, map[string]timedEvent{}
	for _, e := range r.events {
		switch e.Kind {
		case event.Role:
			follows[e.Node] = e.Fields["master"]
		case view.EventNewIP:
			givenUp[e.Fields["old"]] = e
			delete(givenUp, e.Fields["addr"])
		}
	}
	for _, n := range r.topology.Nodes {
		if move, ok := givenUp[follows[n.ID]]; ok {
			return &finding{code: "left-behind", remedies: r.namesRemedy(), cause: say.Textf("%s still follows %s, which %s has given up at %s. Nobody has told it another address.",
				"%s 仍在跟随 %s，但 %s 已在 %s 放弃了这个地址。没有人告诉它新的地址。", n.ID, follows[n.ID], move.Node, formatOffset(move.at))}
		}
	}
	return nil
}

// soughtAtOldIPs returns the nodes that a sentinel considers down, when the run ends, at an address that they have given up.
func (r runRecord) soughtAtOldIPs(sentinel string) (ids []string) {
	isDown := map[string]bool{}
	for _, e := range r.events {
		if name := e.Fields["name"]; e.Node == sentinel && strings.HasSuffix(name, "sdown") {
			isDown[e.Fields["addr"]] = name == event.SDown
		}
	}
	for _, e := range r.events {
		if e.Kind == view.EventNewIP && isDown[e.Fields["old"]] && !slices.Contains(ids, e.Node) {
			ids = append(ids, e.Node)
		}
	}
	return ids
}

func (r runRecord) namesRemedy() []Remedy {
	if r.topology.Nodes[0].Setting(backend.NamesSetting) == "yes" {
		return nil
	}
	return []Remedy{{Directives: []backend.Directive{lab.Set(backend.NamesSetting, "yes")},
		Text: say.Textf("Let the nodes know each other by host name (`names=yes`): `resolve-hostnames`, `announce-hostnames` and `replica-announce-ip`.",
			"让节点通过主机名互相识别（`names=yes`）：`resolve-hostnames`、`announce-hostnames` 和 `replica-announce-ip`。")}}
}

// lateRestartRemedy returns the remedy for a master that is back before a replica has replaced it.
func (r runRecord) lateRestartRemedy(id string) Remedy {
	if !r.nodeSpec(id).Uses(backend.OrchestratorSetting) {
		return Remedy{RestartsLate: true, Text: say.Textf("Don't start a master again before a replica has replaced it.", "在从节点接替之前，不要重启主节点。")}
	}
	delay := (2*Settings{Topology: r.topology}.failureTimeout() + lateRestartMargin).String()
	return Remedy{Directives: []backend.Directive{lab.Set(backend.RestartDelaySetting, delay)},
		Text: say.Textf("Let the orchestrator wait until a replica has replaced the master (`restart-delay=%s`).", "让编排器等到从节点接替主节点之后再重启（`restart-delay=%s`）。", delay)}
}
