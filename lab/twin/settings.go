package twin

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/lab/backend"
	"redislab/lab/base/bytesize"
	"redislab/lab/base/lists"
	"redislab/lab/evidence"
	"redislab/lab/evidence/carry"
	"redislab/lab/evidence/configcheck"
	"redislab/lab/say"
	"redislab/node/redis/version"
)

// The settings that the code refers to.
const (
	speaks      = backend.SpeaksDirective
	quorum      = backend.QuorumSetting
	dataSet     = backend.DataSetSetting
	downAfter   = "down-after-milliseconds"
	nodeTimeout = "cluster-node-timeout"
	priority    = "replica-priority"
	noFailover  = "cluster-replica-no-failover"
	minReplicas = "min-replicas-to-write"
	syncDelay   = "repl-diskless-sync-delay"
)

// mainSettings are those of a server that a twin shows even if they have their defaults.
var mainSettings = strings.Fields(`save appendonly appendfsync min-replicas-to-write min-replicas-max-lag replica-priority
	replica-read-only replica-serve-stale-data repl-timeout repl-ping-replica-period repl-backlog-size repl-diskless-sync
	repl-diskless-sync-delay cluster-node-timeout cluster-replica-no-failover cluster-replica-validity-factor cluster-migration-barrier
	cluster-allow-replica-migration cluster-require-full-coverage`)

var sentinelDefaults = map[string]string{downAfter: "30000", "failover-timeout": "180000", "parallel-syncs": "1", "master-reboot-down-after-period": "0"}

// settingsInInfo has the fields of INFO that show a setting, and switchesInInfo those that say 1 for yes.
var (
	settingsInInfo = map[string]string{"maxmemory": "maxmemory", "maxmemory_policy": "maxmemory-policy", "maxclients": "maxclients",
		"repl_backlog_size": "repl-backlog-size", "configured_hz": "hz", "slave_priority": priority}
	switchesInInfo = map[string]string{"aof_enabled": "appendonly", "slave_read_only": "replica-read-only", "replica_announced": "replica-announced"}
)

// isOwn reports whether a setting would mean something else on a topology's first line.
func isOwn(name string) bool {
	return slices.Contains([]string{"requirepass", "user", "sentinel", "rename-command", "pod", dataSet}, name)
}

// takes reports whether a twin has this setting for this kind of node.
func (n *Node) takes(name string) bool {
	d := backend.Directive{Name: name}
	if n.isSentinel() {
		return sentinelDefaults[name] != "" || d.IsForSentinelsToo() || slices.Contains([]string{quorum, "auth-pass", "auth-user"}, name)
	}
	return carry.IsPlain(name) || d.IsDeploymentSetting() || slices.Contains([]string{speaks, "requirepass", "masterauth", "masteruser"}, name)
}

func (n *Node) version() version.Version {
	return lists.First(version.Spoken(), func(v version.Version) bool { return v.String() == n.Settings[speaks] })
}

func (n *Node) defaultOf(name string) string {
	if n.isSentinel() {
		return sentinelDefaults[name]
	}
	value, _ := carry.Default(n.version(), name)
	return value
}

// value returns a setting of the running node.
func (n *Node) value(name string) string {
	for _, settings := range []map[string]string{n.State.Changed, n.Settings} {
		if value, has := settings[name]; has {
			return value
		}
	}
	return n.defaultOf(name)
}

// set changes a setting, now and for later starts.
func (n *Node) set(name, value string) {
	n.Settings[name] = value
	delete(n.State.Changed, name)
}

// size returns 0 for a value that is not a size.
func (n *Node) size(name string) int64 {
	size, _ := bytesize.Parse(n.value(name))
	return size
}

// number returns 0 for a value that is not a number. The lab refuses such a value when it starts.
func (n *Node) number(name string) int {
	i, _ := strconv.ParseInt(n.value(name), 10, 32)
	return int(i)
}

// AssumedTimeout returns the timeout for detecting a failure as NAME=VALUE if some node has it only by default, or else "". Outages depend on it most.
func (t *Twin) AssumedTimeout() string {
	for _, n := range t.Nodes {
		name := t.timeoutName()
		if _, has := n.Settings[name]; !has && n.takes(name) {
			return settingWord(name, n.value(name))
		}
	}
	return ""
}

func (t *Twin) timeoutName() string {
	return map[bool]string{false: downAfter, true: nodeTimeout}[t.IsCluster]
}

// longest returns the highest value of a setting. If only some are too long to simulate, it leaves those out: they never end.
func (t *Twin) longest(name string, unit time.Duration) (d time.Duration) {
	var endless time.Duration
	for _, n := range t.Nodes {
		if own := time.Duration(n.number(name)) * unit; own >= maxTimeout {
			endless = max(endless, own)
		} else {
			d = max(d, own)
		}
	}
	return cmp.Or(d, endless)
}

// readSettings returns the settings that some directives give a node.
func (b *builder) readSettings(n *Node, directives []carry.Directive) map[string]string {
	lines := map[string][]string{}
	afterInclude := false
	for _, d := range directives {
		afterInclude = afterInclude || d.Name == "include"
		if afterInclude && d.Name == "save" && !b.isBeforeRedis7(n) { // it replaces the earlier save points
			delete(lines, "save")
		}
		name, isOfSentinel := strings.CutPrefix(d.Name, "sentinel ")
		args := d.Args
		switch {
		case name == "databases" && b.IsCluster, name == "aof-use-rdb-preamble": // a cluster has one; without the preamble, a file has no dataset
			continue
		case args == nil, isOfSentinel && (!n.isSentinel() || len(args) > 1 && args[0] != b.watched):
			continue
		case name == "user":
			args = b.userRules(n, args)
		case isOfSentinel && name == "rename-command":
			name, args = "sentinel", append([]string{name, b.MasterName}, args[1:]...)
		case isOfSentinel && len(args) == 1:
			name, args = "sentinel", []string{name, args[0]}
		case isOfSentinel:
			args = args[1:]
		}
		value := strings.Join(args, " ")
		if strings.HasSuffix(value, " ") { // its last word is empty
			value += `""`
		}
		if (n.takes(name) || isOwn(name)) && (!isOwn(name) || !slices.Contains(lines[name], value)) {
			lines[name] = append(lines[name], value)
		}
	}
	settings := map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(lines)) {
		values := lines[name]
		settings[name] = values[len(values)-1]
		if isOwn(name) && name != "requirepass" {
			settings[name] = strings.Join(values, "\n")
		} else if carry.IsPlain(name) {
			b.normalize(n, settings, name, values)
		}
	}
	return settings
}

// normalize spells a setting as CONFIG GET does, so that equal values compare equal.
func (b *builder) normalize(n *Node, settings map[string]string, name string, lines []string) {
	value, ok := carry.Value(name, lines...)
	_, isOfVersion := carry.Default(n.version(), name)
	if settings[name] = value; ok && isOfVersion {
		settings[name] = b.nearestValue(n, name, value)
		return
	}
	delete(settings, name)
	if !ok {
		b.doubtLine(n, textf("%s has a value for %s that the twin refuses. If the real server does too, it can't restart.",
			"%s 的 %s 取值不被孪生环境接受。如果真实的服务器也不接受，它就无法重启。", n.ID, name))
	}
}

// liveSettings returns the settings that replies show.
func (b *builder) liveSettings(n *Node, from *original) map[string]string {
	directives := slices.Clone(from.Live)
	for field, value := range from.Info {
		if switchesInInfo[field] != "" {
			value = map[string]string{"0": "no", "1": "yes"}[value]
		}
		if name := cmp.Or(settingsInInfo[field], switchesInInfo[field]); name != "" && carry.IsPlainValue(value) {
			directives = append(directives, carry.Directive{Name: name, Args: []string{value}})
		}
	}
	return b.readSettings(n, directives)
}

// hasConfig reports whether the input has more settings of a node than the priority, which sentinels report.
func hasConfig(n *original) bool {
	return n.HasFile || slices.ContainsFunc(n.Live, func(d carry.Directive) bool { return d.Name != priority })
}

// borrowSettings returns the settings of a file that belongs to no node, or else those of another node of the same kind.
func (b *builder) borrowSettings(n *Node) map[string]string {
	lenders := lists.Filter(b.all, func(o *original) bool { return hasConfig(o) && isSentinel(o) == n.isSentinel() })
	if len(lenders) == 0 {
		return map[string]string{}
	}
	b.sharedConfig = cmp.Or(lists.First(lenders, func(o *original) bool { return b.IsCluster && hasNoAddress(o) }), lenders[0])
	settings := b.readSettings(n, b.sharedConfig.File)
	maps.Copy(settings, b.readSettings(n, b.sharedConfig.Live))
	if slices.Contains(b.members, b.sharedConfig) { // in one node's own file, these set that node apart
		delete(settings, priority)
		delete(settings, noFailover)
	}
	b.assume(textf("The input has no configuration for these nodes. They get the settings of %s.",
		"输入里没有这些节点的配置，沿用 %s 的设置。", b.title(b.sharedConfig)), n.ID)
	return settings
}

// takeSettings gives a node its settings: its own, else those of a node of its kind, else the defaults of its version.
func (b *builder) takeSettings(n *Node, from *original) {
	n.Settings = map[string]string{}
	b.takeVersion(n, from)
	if !hasConfig(from) {
		maps.Copy(n.Settings, b.borrowSettings(n))
	}
	b.takeConfig(n, from)
	maps.Copy(n.Settings, b.readSettings(n, from.File))
	changed := map[string]string{}
	live := b.liveSettings(n, from)
	for _, name := range slices.Sorted(maps.Keys(live)) {
		value := live[name]
		// A pasted file may be an excerpt. A server lowers maxclients by itself, and the lab's defaults may be another version's.
		isWhole := from.Info["config_file"] != "" && !hasDirective(from, "include") && slices.Contains(vitalSettings, name)
		isInFile := hasDirective(from, name) && name != "maxclients" || isWhole || from.Info["cmdstat_config|set"] != ""
		differs := from.HasFile && isInFile && !n.isSentinel() && value != n.value(name)
		hasRoom := name == "maxmemory" && (n.size(name) == 0 || n.size(name) > 2*infoNumber(from, "used_memory"))
		if differs && slices.Contains(vitalSettings, name) && !hasRoom {
			b.flagDrift(n, name)
		}
		if differs && carry.IsMutable(name) {
			changed[name], n.State.Changed = value, changed
		} else {
			n.Settings[name] = value
		}
	}
	if from.Info["min_slaves_good_slaves"] != "" && n.number(minReplicas) == 0 {
		n.set(minReplicas, "1")
		b.assume(textf("INFO shows that %s is set. It is assumed to be 1.", "INFO 显示设置了 %s，假定为 1。", minReplicas), n.ID)
	}
	if !n.isSentinel() && (from.Info["executable"] != "" && from.Info["config_file"] == "" || infoPart(from, "cmdstat_config|rewrite", "failed_calls") > 0) {
		n.Settings["rejoin"] = "first"
		b.assume(textf("These nodes have no file that they can rewrite. They are assumed to restart in today's roles.",
			"这些节点没有可改写的配置文件，假定它们重启后仍是现在的角色。"), n.ID)
	}
	for name, value := range from.platform {
		if n.takes(name) {
			n.Settings[name] = value
		}
	}
	b.listDefaults(n)
	if n.isSentinel() {
		b.takeQuorum(n, from)
		return
	}
	n.Settings[syncDelay] = n.value(syncDelay) // a lab has another default
	maps.DeleteFunc(n.Settings, func(name, value string) bool {
		return !slices.Contains(mainSettings, name) && value == n.defaultOf(name)
	})
}

func (b *builder) listDefaults(n *Node) {
	var unset []string
	for _, name := range slices.Concat(mainSettings, slices.Sorted(maps.Keys(sentinelDefaults))) {
		if _, has := n.Settings[name]; !has && n.takes(name) && (b.IsCluster || !strings.HasPrefix(name, "cluster-")) {
			unset = append(unset, settingWord(name, n.defaultOf(name)))
		}
	}
	if len(unset) > 0 {
		b.assume(textf("Not in the input, so as in %s: %s.", "输入里没有，按 %s 的默认值：%s。", n.version().Title(), strings.Join(unset, ", ")), n.ID)
	}
}

func (b *builder) takeQuorum(n *Node, from *original) {
	count := 0
	for _, s := range slices.Concat([]*original{from}, b.members) {
		for _, w := range s.Watches {
			if w.Name == b.watched {
				count = cmp.Or(count, w.Quorum)
			}
		}
	}
	count = cmp.Or(count, len(lists.Filter(b.members, isSentinel))/2+1)
	if n.Settings[quorum] = strconv.Itoa(count); !slices.ContainsFunc(from.Watches, func(w evidence.Watch) bool {
		return w.Name == b.watched && w.Quorum > 0
	}) {
		b.assume(textf("The quorum is unknown, and assumed to be %d.", "quorum 未知，假定为 %d。", count), n.ID)
	}
}

// takeVersion chooses the newest version that the lab speaks and that is not newer than the node's.
func (b *builder) takeVersion(n *Node, from *original) {
	title := from.Version
	for _, o := range b.members {
		title = cmp.Or(title, o.Version)
	}
	product, release := configcheck.ParseRelease(title)
	chosen, isExact, isFirst := version.Redis74, false, true
	for _, v := range version.Spoken() {
		if p, r := configcheck.ParseRelease(v.Title()); v != version.All && p == product && (isFirst || r <= release) {
			chosen, isExact, isFirst = v, r == release, false
		}
	}
	if product == "Redis" && release < 700 && !n.isSentinel() { // the defaults that have changed since
		n.Settings["repl-diskless-sync"], n.Settings["shutdown-timeout"], n.Settings["acl-pubsub-default"] = "no", "0", "allchannels"
	}
	isConfigured := from.HasFile && (len(from.File)+len(from.Settings) > 0 || from.Master != "")
	if product == "Redis" && release < 602 && isConfigured && !n.isSentinel() {
		n.Settings["save"] = "" // any file or argument dropped the default save points
	}
	switch n.Settings[speaks] = chosen.String(); {
	case from.Version == "":
		b.assume(textf("The version is unknown, and assumed to be %s.", "版本未知，假定为 %s。", chosen.Title()), n.ID)
	case !isExact:
		b.assume(textf("The lab doesn't have this version, and uses %s.", "实验环境没有这个版本，改用 %s。", chosen.Title()), n.ID)
	}
}

// With returns a changed twin. A change is NAME=VALUE for all nodes that have such a setting, or ID.NAME=VALUE for one node.
// ID.host=HOST and ID.zone=ZONE move a node.
func (t *Twin) With(changes ...string) (*Twin, error) {
	if t = t.clone(); t.cannotStart() {
		return t, nil
	}
	for _, change := range changes {
		name, value, hasValue := strings.Cut(change, "=")
		nodes := t.Nodes
		if i := strings.LastIndexByte(name, '.'); i >= 0 {
			if nodes = lists.Filter(nodes, func(n *Node) bool { return n.ID == name[:i] }); len(nodes) == 0 {
				return nil, say.Errorf("the twin has no node %q; it has %s", "孪生环境里没有节点 %q；现有：%s", name[:i], strings.Join(idsOf(t.Nodes), ", "))
			}
			if name = name[i+1:]; name == "host" || name == "zone" {
				if err := t.move(nodes[0], name, value); err != nil {
					return nil, err
				}
				continue
			}
		}
		name, value = carry.Name(name), strings.ToLower(strings.Trim(value, `"`))
		nodes = lists.Filter(nodes, func(n *Node) bool { return n.takes(name) && !slices.Contains(loginSettings, name) })
		if len(nodes) == 0 || !hasValue || !carry.IsPlainValue(value) {
			return nil, say.Errorf("cannot set %q: write ID.host=HOST, ID.zone=ZONE, or [ID.]NAME=VALUE with a setting of these nodes that is not a path, address or password",
				"无法设置 %q：请写 ID.host=HOST、ID.zone=ZONE 或 [ID.]NAME=VALUE；NAME 应是这些节点的设置，不能是路径、地址或密码", name)
		}
		for _, n := range nodes {
			n.set(name, value)
		}
	}
	_, err := t.Topology()
	return t, err
}

// move puts a node on a host, and so into that host's zone, or on a host of its own in a zone.
func (t *Twin) move(n *Node, kind, label string) error {
	isTaken := slices.ContainsFunc(t.Nodes, func(o *Node) bool {
		return o.ID == label || kind == "host" && o.Zone == label || kind == "zone" && o.Host == label
	})
	if !isLabel(label) || isTaken {
		return say.Errorf("%q can't name a host or zone here: use letters, digits and '-', and a name that nothing else has",
			"%q 不能用作主机或可用区的名字：请使用字母、数字和 '-'，并且不要重名", label)
	}
	if kind == "zone" {
		n.Zone, n.Host = label, ""
		return nil
	}
	if there := lists.Filter(t.Nodes, func(o *Node) bool { return o.Host == label }); len(there) > 0 {
		n.Zone = there[0].Zone
	}
	n.Host = label
	return nil
}
