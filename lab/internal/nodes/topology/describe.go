package topology

import (
	"fmt"
	"slices"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/view"
	"redislab/node/resp"
)

// Describe returns a text for Parse, and reports whether it yields exactly this topology.
func (t Plan) Describe() (text string, exact bool) {
	settings := t.commonSettings()
	short := t.shapeText() + settings
	// Methods that change a topology leave its Text alone, so that may be outdated.
	for _, text := range []string{t.Text, short, short + t.nodeLines(settings, false), "nodes" + settings + t.nodeLines(settings, true)} {
		other, err := Parse(text)
		if err == nil && other.TLS == t.TLS && fmt.Sprint(other.WithFreePorts().Nodes) == fmt.Sprint(t.WithFreePorts().Nodes) {
			return text, true
		}
	}
	return short, false
}

func (t Plan) shapeText() string {
	count := map[view.Role]int{}
	for _, n := range t.Nodes {
		count[n.Role()]++
	}
	switch {
	case t.IsCluster():
		return fmt.Sprintf("cluster:%d,%d", max(1, count[view.Master]), count[view.Replica]/max(1, count[view.Master]))
	case count[view.SentinelRole] > 0:
		return fmt.Sprintf("sentinel:%d,%d", count[view.SentinelRole], count[view.Replica])
	case count[view.Replica] > 0:
		return fmt.Sprintf("one-to-many:%d", count[view.Replica])
	}
	return "single"
}

// settingWords returns the node's settings, each as " name=value".
func (t Plan) settingWords(s backend.NodeSpec) (words []string) {
	var all []backend.Directive
	if len(s.Watches) > 0 {
		w := s.Watches[0]
		if w.Quorum != majorityOf(t.watcherCount(w)) {
			all = append(all, set(backend.QuorumSetting, fmt.Sprint(w.Quorum)))
		}
		all = append(all, w.Settings...)
	}
	return lists.Map(append(all, s.Directives...), func(d backend.Directive) string { return " " + d.Name + "=" + QuoteValue(d.Value) })
}

// commonSettings returns the settings with which all sentinels begin, and those with which all other nodes begin.
func (t Plan) commonSettings() (text string) {
	for _, sentinels := range []bool{true, false} {
		var common []string
		for i, s := range slices.DeleteFunc(slices.Clone(t.Nodes), func(s backend.NodeSpec) bool { return s.Sentinel != sentinels }) {
			if sentinels {
				s.Directives = nil // those in common are among the data nodes' too
			}
			words := t.settingWords(s)
			if i == 0 {
				common = words
			}
			for len(common) > len(words) || !slices.Equal(common, words[:len(common)]) {
				common = common[:len(common)-1]
			}
		}
		text += strings.Join(common, "")
	}
	return text
}

// nodeLines returns a line for each node that has more to say than the common settings, with its role if withRoles is set.
func (t Plan) nodeLines(common string, withRoles bool) (text string) {
	for _, s := range t.Nodes {
		var line string
		if withRoles {
			line = roleWords(s)
		}
		if zone, host, inZone := strings.Cut(s.Host, "/"); inZone && host != "" {
			line += " zone=" + zone + " host=" + host
		} else if inZone {
			line += " zone=" + zone
		} else if s.Host != "" && (withRoles || !s.Cluster) {
			line += " host=" + s.Host
		}
		for _, w := range t.settingWords(s) {
			if !strings.Contains(common+" ", w+" ") {
				line += w
			}
		}
		if line != "" {
			text += "\nnode " + s.ID + line
		}
	}
	return text
}

func roleWords(s backend.NodeSpec) (words string) {
	switch {
	case s.Sentinel:
		for _, w := range s.Watches {
			words += " watches=" + w.Name + ":" + w.Master
		}
		return " sentinel" + words
	case s.Follows != "":
		return " replica-of=" + s.Follows
	case s.Cluster && len(s.Slots) == 0:
		return " master slots=none"
	case s.Cluster:
		return " master slots=" + view.FormatSlots(s.Slots)
	}
	return " master"
}

// QuoteValue returns a value as redis.conf needs it: in quotes if it has blanks, quotes, backslashes or control bytes.
func QuoteValue(s string) string {
	switch {
	case s == "":
		return s
	case strings.Contains(s, `\`):
		return resp.Quote(s)
	}
	return resp.Word(s)
}
