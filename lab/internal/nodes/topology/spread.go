package topology

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/say"
)

// maxZones is the number of letters that name zones.
const maxZones = 26

// placementPattern matches the number of hosts or zones in a topology's text.
var placementPattern = regexp.MustCompile(` (hosts|zones)=\d+`)

// isPlacement reports whether a directive is the number of hosts or zones.
func isPlacement(d backend.Directive) bool {
	return strings.EqualFold(d.Name, "hosts") || strings.EqualFold(d.Name, "zones")
}

// spreadOver returns the topology on numbered hosts in lettered zones. A number that the placements leave out stays as
// it is, except that each zone gets at least one host.
func (t Plan) spreadOver(placements []backend.Directive) (Plan, error) {
	if len(placements) == 0 {
		return t, nil
	}
	counts := map[string]int{}
	for _, d := range placements {
		name, limit := strings.ToLower(d.Name), len(t.Nodes)
		if name == "zones" {
			limit = min(limit, maxZones)
		}
		n, err := strconv.Atoi(d.Value)
		if err != nil || n < 1 || n > limit {
			return t, say.Errorf("%s is a number from 1 to %d; on a node's own line, write zone=NAME and host=NAME",
				"%s 应为 1 到 %d 之间的数；在单个节点的行里请写 zone=NAME 和 host=NAME", name, limit)
		}
		counts[name] = n
	}
	oldZones, oldHosts := t.zonesAndHosts()
	zones := cmp.Or(counts["zones"], min(len(oldZones), maxZones))
	hosts := cmp.Or(counts["hosts"], max(zones, len(oldHosts)))
	if hosts < zones {
		return t, say.Errorf("%d zones need at least as many hosts", "%d 个可用区至少需要同样多的主机", zones)
	}
	labels := make([]string, hosts)
	for i := range labels {
		labels[i] = fmt.Sprintf("host-%d", i+1)
		if zones > 0 {
			labels[i] = fmt.Sprintf("zone-%c/%s", 'a'+i%zones, labels[i])
		}
	}
	return t.WithHosts(labels...), nil
}

// withPlacements is spreadOver for a topology that is built in Go. It adds the placements to Text, from which the fault
// search learns that whole hosts or zones may fail.
func (t Plan) withPlacements(placements []backend.Directive) Plan {
	if len(placements) == 0 {
		return t
	}
	spread, err := t.spreadOver(placements)
	if err != nil {
		return t.withDeferredError(err)
	}
	text, _ := t.Describe()
	lines := Lines(text)
	for _, earlier := range placementPattern.FindAllString(t.Text, -1) {
		if !strings.Contains(lines[0], earlier) { // Describe skips a Text that is outdated
			lines[0] += earlier
		}
	}
	for _, d := range placements {
		lines[0] += " " + strings.ToLower(d.Name) + "=" + d.Value
	}
	spread.Text = strings.Join(lines, "\n")
	text, exact := spread.Describe() // differs if the nodes' own lines contradict the first one
	if exact {
		spread.Text = text
	}
	return spread
}
