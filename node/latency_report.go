package node

import (
	"fmt"
	"strings"
)

// The report of LATENCY DOCTOR begins with one of these. doctorOff and doctorNoSpikes are the whole report: there is
// nothing to examine.
const (
	doctorOff           = "Latency is not being watched. CONFIG SET latency-monitor-threshold 100 records whatever takes 100 milliseconds or longer.\n"
	doctorNoSpikes      = "Nothing has taken longer than latency-monitor-threshold since the server started, or since LATENCY RESET.\n"
	doctorSpikesHeading = "These took longer than latency-monitor-threshold:\n\n"
)

// latencyReport returns the report of LATENCY DOCTOR: figures for each event, then advice.
func (n *Node) latencyReport() string {
	if len(n.latency.Events()) == 0 {
		if n.settings.latencyThreshold == 0 {
			return doctorOff
		}
		return doctorNoSpikes
	}
	var b strings.Builder
	b.WriteString(doctorSpikesHeading)
	slow := false
	for i, name := range n.latency.Events() {
		fmt.Fprintf(&b, "%d. %s: %s\n", i+1, name, n.latency.Series(name).Figures(n.nowMs/1000))
		slow = slow || name == "command" || name == "fast-command"
	}
	b.WriteString("\nAdvice:\n\n")
	for _, line := range n.latencyAdvice(slow) {
		b.WriteString("- " + line + "\n")
	}
	return b.String()
}

// latencyAdvice returns advice on where to look next. slow means that commands themselves took long.
func (n *Node) latencyAdvice(slow bool) (lines []string) {
	limit := n.settings.latencyThreshold * 1000
	if slow {
		switch slower := n.settings.slowlogThreshold; {
		case slower < 0:
			lines = append(lines, fmt.Sprintf("The slow log is off. Turn it on with 'CONFIG SET slowlog-log-slower-than %d'.", limit))
		case slower > limit:
			lines = append(lines, fmt.Sprintf("The slow log leaves out commands that the latency monitor counts. Bring them in line with 'CONFIG SET slowlog-log-slower-than %d'.", limit))
		}
		lines = append(lines,
			"SLOWLOG GET shows the slow commands themselves, their arguments and their clients.",
			"One command holds up all others: replace KEYS by SCAN, and split values with very many elements.")
	}
	if limit == 0 {
		lines = append(lines, "Latency monitoring is off now: these are old samples.")
	}
	return append(lines, "LATENCY HISTORY and LATENCY GRAPH show when the spikes came; LATENCY RESET forgets them.")
}
