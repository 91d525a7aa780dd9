package lesson

import (
	"fmt"
	"slices"
	"strings"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/netfault"
	"redislab/lab/say"
	"redislab/tui/i18n"
	"redislab/tui/widget"
)

// endpointName is what commands call the endpoint.
const endpointName = "endpoint"

// deploymentFaults returns the faults of addresses, names, sizes, power, the orchestrator and the endpoint, as far as the topology and the
// backend have them.
func (m *menusModel) deploymentFaults() (items []faultMenuItem) {
	lang, caps := m.common.Lang, m.run.session.Capabilities()
	up, ended := []lab.NodeState{lab.StateUp}, []lab.NodeState{lab.StateKilled, lab.StateStopped}
	add := func(fits bool, label, note say.Text, f faultMenuItem) {
		if f.label, f.note = label.In(lang), note.In(lang); fits {
			items = append(items, f)
		}
	}
	add(caps.Has(lab.CanChangeIP), i18n.FaultNewIP, i18n.FaultNewIPNote, faultMenuItem{key: "n", verb: "new-ip", target: onNode, takesAllNodes: true})
	takeIP := faultMenuItem{key: "t", verb: "take-ip", target: onNode, takesOneNode: true, askMore: m.askWhoseIP}
	if !slices.ContainsFunc(m.seen.view.Nodes, hasFreeIP) {
		takeIP.disabledReason = i18n.FaultNeedsFreeIP.In(lang)
	}
	add(caps.Has(lab.CanChangeIP) && len(m.seen.view.Nodes) > 1, i18n.FaultTakeIP, i18n.FaultTakeIPNote, takeIP)
	add(caps.Has(lab.CanResolve) && m.seen.usesSetting(backend.NamesSetting), i18n.FaultDNS, i18n.FaultDNSNote, faultMenuItem{
		key: "d", verb: "dns", target: onNode, takesAllNodes: true, askMore: m.askLastWords(i18n.FaultAskDNS, []lastWords{
			{"stale", i18n.FaultDNSStale}, {"missing", i18n.FaultDNSMissing}, {"slow 1s", i18n.FaultDNSSlow}, {"slow 5s", i18n.FaultDNSSlow}, {"ok", i18n.FaultDNSOK},
		}),
	})
	if caps.Has(lab.CanDelay) {
		items = append(items, linkFaultItem(lang, "b", netfault.Bandwidth, lab.CanDelay))
	}
	add(caps.Has(lab.CanDataSet), i18n.FaultDataSet, i18n.FaultDataSetNote, faultMenuItem{
		key: "s", verb: "dataset", target: onNode, allowedStates: up, takesOneNode: true, skipsSentinels: true,
		askMore: m.askLastWords(i18n.FaultAskDataSet, []lastWords{{words: "1gb"}, {words: "5gb"}, {words: "20gb"}, {words: "100gb"}, {words: "0"}}),
	})
	hasAOF := slices.ContainsFunc(m.seen.topologySpec.Nodes, func(n lab.NodeSpec) bool { return n.Setting("appendonly") == "yes" })
	powerOff := faultMenuItem{key: "p", verb: "power-off", target: onNode, allowedStates: []lab.NodeState{lab.StateUp, lab.StatePaused}, takesAllNodes: true}
	if hasAOF {
		powerOff.askMore = m.askLastWords(i18n.FaultAskTorn, []lastWords{{"", i18n.FaultFileCutShort}, {"torn", i18n.FaultFileTorn}})
	}
	add(caps.Has(lab.CanPowerOff), i18n.FaultPowerOff, i18n.FaultPowerOffNote, powerOff)
	add(caps.Has(lab.CanPowerOff), i18n.FaultPowerOn, say.Text{}, faultMenuItem{key: "o", verb: "power-on", target: onNode, allowedStates: ended, takesAllNodes: true})
	add(caps.Has(lab.CanPowerOff) && hasAOF, i18n.FaultFixAOF, i18n.FaultFixAOFNote, faultMenuItem{
		key: "f", verb: "check-aof", target: onNode, allowedStates: ended, takesOneNode: true, skipsSentinels: true,
		askMore: func(line string) tea.Cmd { return m.injectFault(line + " --fix") },
	})
	add(m.seen.usesSetting(backend.OrchestratorSetting), i18n.DiagramRollout, i18n.FaultRolloutNote, faultMenuItem{key: "r", verb: "rollout"})
	add(m.seen.view.Endpoint != nil, i18n.DiagramEndpoint, i18n.FaultEndpointNote, faultMenuItem{
		key: "e", verb: endpointName, askMore: m.askLastWords(i18n.DiagramEndpoint, []lastWords{
			{"master", i18n.EndpointMaster}, {"any-master", i18n.EndpointAnyMaster}, {"delay=2s", i18n.EndpointDelay}, {"delay=30s", i18n.EndpointDelay},
			{"connections=close", i18n.EndpointCloses}, {"connections=keep", i18n.EndpointKeeps},
		}),
	})
	return items
}

// moreFaultsItem returns the line of the faults menu that leads to more faults.
func (m *menusModel) moreFaultsItem(more []faultMenuItem) faultMenuItem {
	const maxNoteWidth = 34 // as wide as the notes above it
	var labels []string
	for _, f := range more {
		if !slices.Contains([]string{"take-ip", "power-on", "check-aof"}, f.verb) { // these only follow another fault
			labels = append(labels, f.label)
		}
	}
	return faultMenuItem{key: "m", label: i18n.FaultMore.In(m.common.Lang), note: widget.Truncate(strings.Join(labels, ", "), maxNoteWidth), askMore: func(string) tea.Cmd {
		m.openFaults(more)
		return nil
	}}
}

// lastWords are one way to end a command.
type lastWords struct {
	words   string
	meaning say.Text
}

// askLastWords returns a function that asks how a command ends, and then runs it.
func (m *menusModel) askLastWords(title say.Text, choices []lastWords) func(line string) tea.Cmd {
	return func(line string) tea.Cmd {
		items := make([]widget.MenuItem, len(choices))
		for i, c := range choices {
			items[i] = widget.MenuItem{Label: c.words, Note: c.meaning.In(m.common.Lang)}
		}
		m.openNumberedMenu(title.In(m.common.Lang), items, func(i int) tea.Cmd { return m.injectFault(strings.TrimSpace(line + " " + choices[i].words)) })
		return nil
	}
}

// hasFreeIP reports whether another node can take an IP of this one.
func hasFreeIP(n lab.NodeView) bool { return n.Ended() || len(n.FormerAddrs) > 0 }

// askWhoseIP asks for the second node of "take-ip NODE".
func (m *menusModel) askWhoseIP(line string) tea.Cmd {
	lang, nodes := m.common.Lang, m.seen.view.Nodes
	_, taker, _ := strings.Cut(line, " ")
	items := make([]widget.MenuItem, len(nodes))
	for i, n := range nodes {
		switch items[i].Label = n.ID; {
		case n.Ended() && n.ID != taker:
			items[i].Note = n.Addr
		case len(n.FormerAddrs) > 0:
			former := n.FormerAddrs.All()
			items[i].Note = former[len(former)-1]
		default:
			items[i].DisabledReason = i18n.FaultNoFreeIP.In(lang)
		}
	}
	m.openNumberedMenu(fmt.Sprintf(i18n.FaultAskWhoseIP.In(lang), taker), items, func(i int) tea.Cmd { return m.injectFault(line + " " + nodes[i].ID) })
	return nil
}

// deploymentLinks returns the links between zones, and those of the endpoint.
func (m *menusModel) deploymentLinks() (links [][2]string) {
	zones := m.seen.zoneNames()
	for i, a := range zones {
		for _, b := range zones[i+1:] {
			links = append(links, [2]string{a, b})
		}
	}
	if m.seen.view.Endpoint == nil {
		return links
	}
	links = append(links, [2]string{lab.ClientEnd, endpointName})
	for _, n := range m.seen.view.Nodes {
		if n.Role != lab.SentinelRole {
			links = append(links, [2]string{endpointName, n.ID})
		}
	}
	return links
}
