package topology

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/base/secret"
	"redislab/lab/base/textfile"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/resp"
)

// Names lists the shapes that Parse accepts.
const Names = "single, one-to-one (also replicated), one-to-many[:REPLICAS] (also master-replica or master-slave), " +
	"tree[:FANOUT,FANOUT…], sentinel[:SENTINELS,REPLICAS] or cluster[:MASTERS,REPLICAS]"

// ErrNoSuchTopology is wrapped in the error for an unknown shape.
var ErrNoSuchTopology = say.Errorf("no such topology", "没有这种拓扑")

// Parse returns the topology that a text describes.
func Parse(text string) (_ Plan, err error) {
	if err := checkSize(text); err != nil {
		return Plan{}, err
	}
	defer func() { err = secret.HideError(err, text) }()
	lines := Lines(text)
	words, ok := resp.SplitArgs(lines[0])
	if len(words) == 0 || !ok {
		return Plan{}, say.Errorf("%w: %q; use %s", "%w：%q；可用：%s", ErrNoSuchTopology, text, Names)
	}
	t, err := parseShape(words[0])
	if err != nil {
		return Plan{}, err
	}
	t, settings, password, err := t.Clone().takeOwnSettings(words[1:])
	if err != nil {
		return Plan{}, say.Errorf("topology %q: %w", "拓扑 %q：%w", lines[0], err)
	}
	for _, line := range lines[1:] {
		words, ok := resp.SplitArgs(line)
		if !ok || len(words) < 2 || words[0] != "node" {
			return Plan{}, say.Errorf("topology: %q is not a line like: %s", "拓扑：%q 不对，应写成：%s", line, nodeLineUsage)
		}
		for id := range strings.SplitSeq(words[1], ",") {
			more, err := t.addNodeLine(id, words[2:])
			if err != nil {
				return Plan{}, say.Errorf("node %s: %w", "%s：%w", id, err)
			}
			settings = append(settings, more...)
		}
	}
	t.completeNodeLines()
	for _, s := range settings {
		err = cmp.Or(err, t.applySetting(s))
	}
	if password != "" {
		t = t.WithPassword(password)
	}
	t.Text = strings.Join(lines, "\n")
	if err == nil && len(lines) > 1 { // here, so that the error is about the text
		err = cmp.Or(t.Validate(), t.validateNames())
	}
	return t, cmp.Or(err, t.validateLabSettings(), t.deferredError())
}

// Lines returns the lines of a topology's text without comments. There is at least one, and the first is not a node's.
func Lines(text string) (lines []string) {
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

// takeOwnSettings applies those settings of the first line that concern the topology as a whole, and returns the others.
func (t Plan) takeOwnSettings(words []string) (_ Plan, settings []nodeSetting, password string, _ error) {
	var places []backend.Directive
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
			places = append(places, set(lower, value))
		default:
			s := nodeSetting{Directive: set(name, value)}
			if id, rest, ok := strings.Cut(name, "."); ok && (strings.HasPrefix(id, "node-") || strings.HasPrefix(id, "sentinel-")) {
				s.id, s.Name = id, rest
			}
			settings = append(settings, s)
		}
	}
	t, err := t.spreadOver(places)
	return t, settings, password, err
}

// applySetting gives a setting to the nodes that it is for. A setting of sentinels goes to each master that they watch.
func (t Plan) applySetting(s nodeSetting) error {
	isOfWatch := slices.Contains(backend.SentinelSettings(), strings.ToLower(s.Name)) && len(t.sentinels()) > 0
	if s.id != "" && !slices.ContainsFunc(t.Nodes, func(n backend.NodeSpec) bool { return n.ID == s.id }) {
		return say.Errorf("%s.%s: the topology has no node %s", "%s.%s：拓扑中没有节点 %s", s.id, s.Name, s.id)
	}
	for i := range t.Nodes {
		switch n := &t.Nodes[i]; {
		case s.id != "" && s.id != n.ID:
		case isOfWatch && n.Sentinel:
			for j := range n.Watches {
				w := &n.Watches[j]
				w.Settings = append(slices.Clip(w.Settings), s.Directive)
				if err := extractQuorumSetting(w, len(t.sentinels())); err != nil {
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

// resolveAlias returns the lab's own name for a shape. Any other word stays as it is.
func resolveAlias(name string) string {
	switch name {
	case "master-replica", "master-slave":
		return "one-to-many"
	case "replicated": // as docker.RunReplicated and docker/replicated/compose.yml start it
		return "one-to-one"
	}
	return name
}

// parseShape returns the topology that a word like "sentinel:3,2" names. Sizes that are missing get their usual values.
func parseShape(word string) (Plan, error) {
	name, args, _ := strings.Cut(word, ":")
	name = resolveAlias(name)
	sizes, err := parseSizes(args, name == "cluster" || name == "sentinel")
	if err == nil && countNodes(name, sizes) > maxNodes {
		err = errTooManyNodes
	}
	if err != nil {
		return Plan{}, say.Errorf("topology %q: %w", "拓扑 %q：%w", word, err)
	}
	s := withDefaultSizes(name, sizes)
	switch n := len(sizes); {
	case word == "nodes":
		return Plan{Name: word}, nil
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
	return Plan{}, say.Errorf("%w: %q; use %s", "%w：%q；可用：%s", ErrNoSuchTopology, word, Names)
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

// nodeLineUsage says how a topology describes single nodes.
const nodeLineUsage = "node ID[,ID…] [master | replica-of=ID | sentinel] [watches=[NAME:]ID] [slots=0-5460,…] [zone=ZONE] [host=HOST] [port=PORT] [NAME=VALUE…]"

// nodeSetting is a setting for one node, or for all nodes if id is "".
type nodeSetting struct {
	id string
	backend.Directive
}

// addNodeLine applies the words after "node" to a node, which it adds if the topology lacks it. It returns the settings among the words.
func (t *Plan) addNodeLine(id string, words []string) (settings []nodeSetting, err error) {
	i := slices.IndexFunc(t.Nodes, func(s backend.NodeSpec) bool { return s.ID == id })
	if i < 0 {
		if !slices.ContainsFunc(words, func(w string) bool {
			name, _, _ := strings.Cut(w, "=")
			return slices.Contains([]string{"master", "replica-of", "replicaof", "sentinel", "watches", "slots"}, name)
		}) {
			return nil, say.Errorf("the topology has no such node: to add it, say master, replica-of=ID or sentinel", "拓扑中没有这个节点：要添加它，请写明 master、replica-of=ID 或 sentinel")
		}
		i, t.Nodes = len(t.Nodes), append(t.Nodes, backend.NodeSpec{ID: id})
	}
	s, zone := &t.Nodes[i], ""
	var watches []backend.Watch
	for _, w := range words {
		switch name, value, hasValue := strings.Cut(w, "="); {
		case w == "master":
			s.Follows = ""
		case w == "sentinel":
			s.Sentinel = true
		case !hasValue || name == "":
			err = say.Errorf("%q is neither a role nor a setting; usage: %s", "%q 既不是角色也不是设置；用法：%s", w, nodeLineUsage)
		case name == "zones", name == "hosts":
			err = say.Errorf("%s is for the first line; here write %s=NAME", "%s 应写在第一行；这里请写 %s=NAME", name, strings.TrimSuffix(name, "s"))
		case name == "replica-of", name == "replicaof":
			s.Follows = value
		case name == "watches":
			watched, master, isNamed := strings.Cut(value, ":")
			if !isNamed {
				watched, master = MyMaster, value
			}
			watches = append(watches, backend.Watch{Name: watched, Master: master})
			s.Sentinel, s.Watches = true, watches
		case name == "slots":
			s.Cluster = true
			s.Slots, err = parseSlotRanges(value)
		case name == "zone":
			zone = value
		case name == "host":
			s.Host = s.Host[:strings.Index(s.Host, "/")+1] + value
			if strings.Contains(value, "/") {
				s.Host = value
			}
		case name == "port":
			if s.Port, err = strconv.Atoi(value); err != nil {
				err = say.Errorf("%q is not a port", "%q 不是端口", value)
			}
		default:
			settings = append(settings, nodeSetting{id, set(name, value)})
		}
		if err != nil {
			return nil, err
		}
	}
	if zone != "" {
		s.Host = zone + "/" + s.Host[strings.Index(s.Host, "/")+1:]
	}
	return settings, nil
}

// parseSlotRanges parses "0-5460,6000", or "none".
func parseSlotRanges(text string) (ranges []view.Slots, err error) {
	if text == "none" {
		return nil, nil
	}
	for part := range strings.SplitSeq(text, ",") {
		from, to, _ := strings.Cut(part, "-")
		first, badFirst := strconv.Atoi(from)
		last, badLast := strconv.Atoi(cmp.Or(to, from))
		if badFirst != nil || badLast != nil {
			return nil, say.Errorf("%q is not a list of slots like 0-5460,6000, or none", "%q 不是槽的列表；例如 0-5460,6000 或 none", text)
		}
		ranges = append(ranges, view.Slots{First: first, Last: last})
	}
	return ranges, nil
}

// completeNodeLines adds what node lines may leave out: a replica is in cluster mode if its master is, and a sentinel watches the first master.
func (t *Plan) completeNodeLines() {
	first := slices.IndexFunc(t.Nodes, func(s backend.NodeSpec) bool { return s.Role() == view.Master })
	for i := range t.Nodes {
		s := &t.Nodes[i]
		s.Cluster = s.Cluster || slices.ContainsFunc(t.Nodes, func(m backend.NodeSpec) bool { return m.ID == s.Follows && m.Cluster })
		if s.Sentinel && len(s.Watches) == 0 && first >= 0 {
			s.Watches = []backend.Watch{{Name: MyMaster, Master: t.Nodes[first].ID}}
		}
	}
	for _, s := range t.Nodes {
		for i, w := range s.Watches {
			s.Watches[i].Quorum = majorityOf(t.watcherCount(w))
		}
	}
}

// watcherCount returns how many sentinels watch the master of w under its name.
func (t Plan) watcherCount(w backend.Watch) (n int) {
	for _, s := range t.Nodes {
		if slices.ContainsFunc(s.Watches, func(o backend.Watch) bool { return o.Name == w.Name && o.Master == w.Master }) {
			n++
		}
	}
	return n
}

// validateNames returns an error if a command could not tell what a name of a node, zone or host means.
func (t Plan) validateNames() error {
	meanings := map[string]say.Text{string(view.Master): say.Textf("the present master", "当前的主节点")}
	var err error
	define := func(name string, meaning say.Text) {
		if other, taken := meanings[name]; taken && other != meaning && name != "" && err == nil {
			err = say.Errorf("%q would mean both %s and %s: choose another name", "%q 会同时表示%s和%s：请换一个名字", name, other, meaning)
		}
		meanings[name] = meaning
	}
	for _, s := range t.Nodes {
		define(s.ID, say.Textf("a node", "一个节点"))
		if zone, host, inZone := strings.Cut(s.Host, "/"); inZone {
			define(zone, say.Textf("a zone", "一个可用区"))
			define(host, say.Textf("a host in %s", "%s 中的一台主机", zone))
		} else {
			define(s.Host, say.Textf("a host without a zone", "一台不属于可用区的主机"))
		}
	}
	return err
}
