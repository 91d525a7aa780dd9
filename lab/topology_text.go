package lab

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/say"
	"redislab/lab/secret"
	"redislab/lab/textfile"
	"redislab/node/resp"
)

// TopologyNames lists what ParseTopology accepts, for help texts. Settings may follow: "sentinel:3,2 down-after-milliseconds=1500".
const TopologyNames = "single, one-to-one, one-to-many[:REPLICAS], tree[:FANOUT,FANOUT…], sentinel[:SENTINELS,REPLICAS] or cluster[:MASTERS,REPLICAS]"

// ErrNoSuchTopology is wrapped in the error of ParseTopology when it doesn't know a name.
var ErrNoSuchTopology = say.Errorf("no such topology", "没有这种拓扑")

// maxNodes is the largest number of nodes, so that a slip of the finger doesn't start thousands.
const maxNodes = 250

// ParseTopology returns the topology that a text describes, with its settings: "one-to-many:3", "tree:2,1", "cluster
// cluster-node-timeout=5000". A value with spaces stands in quotes: save="60 1". A topology may have up to 250 nodes, sentinels included.
//
//	requirepass=SECRET         protects everything, as WithPassword does
//	tls=yes                    secures it, as WithTLS does
//	speaks=7.2                 limits all nodes to a version, as Speaks does
//	quorum=3                   sets the sentinels' quorum
//	hosts=3 zones=2            spreads the nodes over host-1, host-2 … in zone-a, zone-b …
//	node-3.replica-priority=0  is for one node
//
// More lines may follow, which change or add nodes. If they describe all nodes, the first line is "nodes" with the common settings, or is
// left out. Empty lines and comments are ignored.
//
//	nodes down-after-milliseconds=5000
//	node a master zone=east host=h1
//	node b replica-of=a zone=west host=h2 replica-priority=10
//	node s1,s2,s3 sentinel watches=orders:a quorum=2
//
// A master with slots=0-5460 or slots=none is in cluster mode, and so are its replicas.
func ParseTopology(text string) (_ Topology, err error) {
	defer func() { err = secret.HideError(err, text) }()
	lines := topologyLines(text)
	words, ok := resp.SplitArgs(lines[0])
	if len(words) == 0 || !ok {
		return Topology{}, say.Errorf("%w: %q; use %s", "%w：%q；可用：%s", ErrNoSuchTopology, text, TopologyNames)
	}
	t, err := parseShape(words[0])
	if err != nil {
		return Topology{}, err
	}
	t, settings, password, err := t.clone().takeOwnSettings(words[1:])
	if err != nil {
		return Topology{}, say.Errorf("topology %q: %w", "拓扑 %q：%w", lines[0], err)
	}
	for _, line := range lines[1:] {
		words, ok := resp.SplitArgs(line)
		if !ok || len(words) < 2 || words[0] != "node" {
			return Topology{}, say.Errorf("topology: %q is not a line like: %s", "拓扑：%q 不对，应写成：%s", line, nodeLineUsage)
		}
		for id := range strings.SplitSeq(words[1], ",") {
			more, err := t.addNodeLine(id, words[2:])
			if err == nil && len(t.Nodes) > maxNodes {
				err = errTooManyNodes()
			}
			if err != nil {
				return Topology{}, say.Errorf("node %s: %w", "%s：%w", id, err)
			}
			settings = append(settings, more...)
		}
	}
	t.completeNodeLines()
	for _, s := range settings {
		err = cmp.Or(err, t.applySetting(s))
	}
	if password != "" {
		t = t.withPassword(password)
	}
	t.Text = strings.Join(lines, "\n")
	if err == nil && len(lines) > 1 { // here, so that the error is about the text
		err = cmp.Or(t.Validate(), t.validateNames())
	}
	return t, cmp.Or(err, t.validateLabSettings(), t.deferredError())
}

// topologyLines returns the lines of a topology's text without comments. There is at least one, and the first is not a node's.
func topologyLines(text string) (lines []string) {
	for line := range strings.Lines(text) {
		if line = textfile.CutComment(strings.TrimSpace(line)); line != "" {
			lines = append(lines, line)
		}
	}
	if len(lines) == 0 {
		return []string{""}
	}
	if strings.HasPrefix(lines[0], "node ") {
		return slices.Insert(lines, 0, "nodes")
	}
	return lines
}

func errTooManyNodes() error {
	return say.Errorf("more than %d nodes", "节点超过 %d 个", maxNodes)
}

// takeOwnSettings applies those settings of the first line that concern the topology as a whole, and returns the others.
func (t Topology) takeOwnSettings(words []string) (_ Topology, settings []nodeSetting, password string, _ error) {
	places := map[string]int{}
	for _, w := range words {
		name, value, ok := strings.Cut(w, "=")
		if !ok || name == "" {
			return t, nil, "", say.Errorf("%q is not a setting like down-after-milliseconds=1500", "%q 不是设置；例如 down-after-milliseconds=1500", w)
		}
		switch lower := strings.ToLower(name); lower {
		case "requirepass":
			password = value
		case "tls":
			if t.TLS = value == "yes"; !t.TLS && value != "no" {
				return t, nil, "", say.Errorf("tls is yes or no", "tls 只能是 yes 或 no")
			}
		case "host", "zone":
			return t, nil, "", say.Errorf("%s is for a node's own line; here write %[1]ss=NUMBER", "%s 应写在单个节点的行里；这里请写 %[1]ss=NUMBER", lower)
		case "hosts", "zones":
			most := map[string]int{"hosts": len(t.Nodes), "zones": min(len(t.Nodes), 26)}[lower]
			if places[lower], _ = strconv.Atoi(value); places[lower] < 1 || places[lower] > most {
				return t, nil, "", say.Errorf("%s is a number from 1 to %d; on a node's own line, write zone=NAME and host=NAME",
					"%s 应为 1 到 %d 之间的数；在单个节点的行里请写 zone=NAME 和 host=NAME", lower, most)
			}
		default:
			s := nodeSetting{Directive: Set(name, value)}
			if id, rest, ok := strings.Cut(name, "."); ok && (strings.HasPrefix(id, "node-") || strings.HasPrefix(id, "sentinel-")) {
				s.id, s.Name = id, rest
			}
			settings = append(settings, s)
		}
	}
	if hosts := places["hosts"]; hosts > 0 && hosts < places["zones"] {
		return t, nil, "", say.Errorf("%d zones need at least as many hosts", "%d 个可用区至少需要同样多的主机", places["zones"])
	}
	return t.spreadOver(places["hosts"], places["zones"]), settings, password, nil
}

// spreadOver returns the topology on numbered hosts in lettered zones. Without a number of hosts, each zone has at least one.
func (t Topology) spreadOver(hosts, zones int) Topology {
	if hosts == 0 && zones == 0 {
		return t
	}
	labels := make([]string, cmp.Or(hosts, max(zones, len(t.Places()))))
	for i := range labels {
		if labels[i] = fmt.Sprintf("host-%d", i+1); zones > 0 {
			labels[i] = fmt.Sprintf("zone-%c/%s", 'a'+i%zones, labels[i])
		}
	}
	return t.WithHosts(labels...)
}

// applySetting gives a setting to the nodes that it is for. A setting of sentinels goes to each master that they watch.
func (t Topology) applySetting(s nodeSetting) error {
	isOfWatch := slices.Contains(backend.SentinelSettings(), strings.ToLower(s.Name)) && t.sentinelCount() > 0
	if s.id != "" && !slices.ContainsFunc(t.Nodes, func(n NodeSpec) bool { return n.ID == s.id }) {
		return say.Errorf("%s.%s: the topology has no node %s", "%s.%s：拓扑中没有节点 %s", s.id, s.Name, s.id)
	}
	for i := range t.Nodes {
		switch n := &t.Nodes[i]; {
		case s.id != "" && s.id != n.ID:
		case isOfWatch && n.Sentinel:
			for j := range n.Watches {
				w := &n.Watches[j]
				w.Settings = append(slices.Clip(w.Settings), s.Directive)
				if err := extractQuorumSetting(w, t.sentinelCount()); err != nil {
					return err
				}
			}
		case s.id != "" || !isOfWatch && (!n.Sentinel || s.IsForSentinelsToo()):
			n.Directives = append(n.Directives, s.Directive)
		}
	}
	return nil
}

// withDefaultSizes returns the sizes of a topology, with the usual values for those that are missing.
func withDefaultSizes(name string, sizes []int) []int {
	usual := map[string][]int{"one-to-many": {2}, "sentinel": {3, 2}, "cluster": {3, 1}}[name]
	return slices.Concat(sizes, usual[min(len(sizes), len(usual)):])
}

// countNodes returns how many nodes a topology has. It may stop counting above maxNodes.
func countNodes(name string, sizes []int) int {
	s := withDefaultSizes(name, sizes)
	switch name {
	case "sentinel":
		return s[0] + 1 + s[1]
	case "cluster":
		return s[0] * (1 + s[1])
	}
	total, level := 1, 1
	for i := 0; i < len(s) && total <= maxNodes; i++ {
		level *= s[i]
		total += level
	}
	return total
}

// parseShape returns the topology that a word like "sentinel:3,2" names. Sizes that are missing get their usual values.
func parseShape(word string) (Topology, error) {
	name, args, _ := strings.Cut(word, ":")
	sizes, err := parseSizes(args, name == "cluster" || name == "sentinel")
	if err == nil && countNodes(name, sizes) > maxNodes {
		err = errTooManyNodes()
	}
	if err != nil {
		return Topology{}, say.Errorf("topology %q: %w", "拓扑 %q：%w", word, err)
	}
	s := withDefaultSizes(name, sizes)
	switch n := len(sizes); {
	case word == "nodes":
		return Topology{Name: word}, nil
	case name == "single" && n == 0:
		return Single(), nil
	case name == "one-to-one" && n == 0:
		return OneToOne(), nil
	case name == "one-to-many" && n <= 1:
		return OneToMany(s[0]), nil
	case name == "tree" && n == 0:
		return Tree(2, 1), nil
	case name == "tree":
		return Tree(sizes...), nil
	case name == "sentinel" && n <= 2:
		return Sentinel(s[0], s[1]), nil
	case name == "cluster" && n <= 2:
		return Cluster(s[0], s[1]), nil
	}
	return Topology{}, say.Errorf("%w: %q; use %s", "%w：%q；可用：%s", ErrNoSuchTopology, word, TopologyNames)
}

// parseSizes parses "3,2". If secondIsReplicas is set, the second number may be 0.
func parseSizes(text string, secondIsReplicas bool) ([]int, error) {
	if text == "" {
		return nil, nil
	}
	var out []int
	for i, s := range strings.Split(text, ",") {
		n, err := strconv.Atoi(s)
		if err != nil && !errors.Is(err, strconv.ErrRange) || n < 0 || n == 0 && (i != 1 || !secondIsReplicas) {
			return nil, say.Errorf("%q is not a number of nodes, at least 1", "%q 不是节点数；至少是 1", s)
		}
		out = append(out, min(n, maxNodes+1)) // too many either way, and countNodes can't overflow
	}
	return out, nil
}
