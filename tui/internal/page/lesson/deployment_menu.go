package lesson

import (
	"fmt"
	"slices"
	"strings"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/commands"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// endpointName is what commands call the endpoint.
const endpointName = "endpoint"

// deploymentFaults returns the faults of addresses, names, sizes, power, the orchestrator and the endpoint, as far as the topology and the
// backend have them.
func (m *menusModel) deploymentFaults() (items []faultMenuItem) {
	caps, nodes := m.run.session.Capabilities(), m.seen.view.Nodes
	hasAOF := slices.ContainsFunc(m.seen.topologySpec.Nodes, func(n backend.NodeSpec) bool { return n.Setting("appendonly") == "yes" })
	for _, f := range m.faultMenuItems(true, "ntdbspofre") {
		fits := f.Menu.Setting == "" || m.seen.usesSetting(f.Menu.Setting)
		switch f.Name { // these depend on more than their entries say
		case "take-ip":
			fits, f.askMore = len(nodes) > 1, m.askWhoseIP
			if !slices.ContainsFunc(nodes, hasFreeIP) {
				f.disabledReason = i18n.FaultNeedsFreeIP.In(m.common.Lang)
			}
		case "power-off":
			if !hasAOF {
				f.askMore = nil
			}
		case "check-aof":
			fits = hasAOF
		case endpointName:
			fits = m.seen.view.Endpoint != nil
		}
		if fits && (f.Needs == "" || caps.Has(f.Needs)) {
			items = append(items, f)
		}
	}
	return items
}

// moreFaultsItem returns the line of the faults menu that leads to more faults.
func (m *menusModel) moreFaultsItem(more []faultMenuItem) faultMenuItem {
	const maxNoteWidth = 34 // as wide as the notes above it
	var labels []say.Text
	for _, f := range more {
		if !f.Menu.FollowsOther {
			labels = append(labels, f.Menu.Label)
		}
	}
	item := faultMenuItem{label: i18n.FaultMore.In(m.common.Lang)}
	item.askMore = func(string) tea.Cmd { return m.openFaults(more) }
	note := widget.Truncate(say.Join(labels, ", ", "、").In(m.common.Lang), maxNoteWidth)
	item.Menu.Key, item.Menu.Note = "m", say.Textf("%s", "%s", note)
	return item
}

// askLastWords returns a function that asks how a command ends, and then runs it.
func (m *menusModel) askLastWords(command commands.Spec) func(line string) tea.Cmd {
	return func(line string) tea.Cmd {
		var choices []choice
		for _, c := range command.Menu.Choices {
			run := m.runs(strings.TrimSpace(line + " " + c.Words))
			choices = append(choices, choice{label: c.Words, note: c.Meaning.In(m.common.Lang), pick: run})
		}
		return m.ask(command.Menu.Question.In(m.common.Lang), choices)
	}
}

// hasFreeIP reports whether another node can take an IP of this one.
func hasFreeIP(n view.NodeView) bool { return n.Ended() || len(n.FormerAddrs) > 0 }

// askWhoseIP asks for the second node of "take-ip NODE".
func (m *menusModel) askWhoseIP(line string) tea.Cmd {
	_, taker, _ := strings.Cut(line, " ")
	var choices []choice
	for _, n := range m.seen.view.Nodes {
		c := choice{label: n.ID, pick: m.runs(line + " " + n.ID)}
		switch former := n.FormerAddrs.All(); {
		case n.Ended() && n.ID != taker:
			c.note = n.Addr
		case len(n.FormerAddrs) > 0:
			c.note = former[len(former)-1]
		default:
			c.whyNot = i18n.FaultNoFreeIP.In(m.common.Lang)
		}
		choices = append(choices, c)
	}
	return m.ask(fmt.Sprintf(i18n.FaultAskWhoseIP.In(m.common.Lang), taker), choices)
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
		if n.Role != view.SentinelRole {
			links = append(links, [2]string{endpointName, n.ID})
		}
	}
	return links
}
