package backend

import (
	"slices"
	"strings"
	"sync"
	"time"

	"redislab/lab/base/bytesize"
	"redislab/lab/say"
)

// The settings that describe the deployment around a node. They are given like directives, but the lab acts on them itself, and they
// never reach a configuration file.
const (
	IPsSetting       = "ips"       // shared, own, or changing: every restart brings a new IP
	NamesSetting     = "names"     // yes: nodes know each other by host name; resolve-only: files name hosts, but nobody announces a name
	DataSetSetting   = "dataset"   // the size that the node's data stands for
	BandwidthSetting = "bandwidth" // bytes per second on the node's links to other nodes

	OrchestratorSetting = "orchestrator"  // yes or kubernetes: a node that ends is started again
	RestartDelaySetting = "restart-delay" // how long that takes
	DiskSetting         = "disk"          // kept or lost at a restart, or emptydir: lost with the pod
	RejoinSetting       = "rejoin"        // where a node that restarts gets its role: file, first or sentinels
	LivenessSetting     = "liveness"      // how long a node may fail to answer PING before it is killed, or none
	ReadinessSetting    = "readiness"     // what a rolling update waits for: ping, synced or none
	PodSetting          = "pod"           // a rolling update replaces the nodes of one pod together
	PreStopSetting      = "prestop"       // failover or request: a master asks for one before a rolling update stops it; wait: for a sentinel
	UnreadyDNSSetting   = "unready-dns"   // yes: on Kubernetes, a pod has a DNS record also while it isn't ready

	EndpointSetting            = "endpoint"             // none, master or any-master: where an endpoint in front sends connections
	EndpointDelaySetting       = "endpoint-delay"       // how late it follows a change
	EndpointConnectionsSetting = "endpoint-connections" // close or keep: what it does with connections to a former master
	EndpointInitStateSetting   = "endpoint-init-state"  // up or fully-down: whether a node whose name resolves again skips the delay
)

// deploymentSetting is one row of the table of these settings.
type deploymentSetting struct {
	name     string
	words    []string // values that it takes literally
	unit     string   // "SIZE", "DURATION" or "NAME" if it also takes these
	usual    string
	needs    Capability // for any other value than the usual one
	requires string     // a setting without which it has no effect
	dataOnly bool       // it is not for sentinels
}

// deploymentSettings builds the table once, because every view reads settings of every node.
var deploymentSettings = sync.OnceValue(func() []deploymentSetting {
	return []deploymentSetting{
		{name: IPsSetting, words: []string{"shared", "own", "changing"}, usual: "shared", needs: CanChangeIP},
		{name: NamesSetting, words: []string{"no", "yes", "resolve-only"}, usual: "no", needs: CanResolve},
		{name: DataSetSetting, unit: "SIZE", usual: "0", needs: CanDataSet, dataOnly: true},
		{name: BandwidthSetting, unit: "SIZE", usual: "0", needs: CanDelay},
		{name: OrchestratorSetting, words: []string{"no", "yes", "kubernetes"}, usual: "no"},
		{name: RestartDelaySetting, unit: "DURATION", usual: "2s"},
		{name: DiskSetting, words: []string{"kept", "lost", "emptydir"}, usual: "kept"},
		{name: RejoinSetting, words: []string{"file", "first", "sentinels"}, usual: "file"},
		{name: LivenessSetting, words: []string{"none"}, unit: "DURATION", usual: "none", requires: OrchestratorSetting},
		{name: ReadinessSetting, words: []string{"ping", "synced", "none"}, usual: "ping"},
		{name: PodSetting, unit: "NAME"},
		{name: PreStopSetting, words: []string{"none", "failover", "request", "wait"}, usual: "none"},
		{name: UnreadyDNSSetting, words: []string{"no", "yes"}, usual: "no"},
		{name: EndpointSetting, words: []string{"none", "master", "any-master"}, usual: "none", dataOnly: true},
		{name: EndpointDelaySetting, unit: "DURATION", usual: "2s", requires: EndpointSetting, dataOnly: true},
		{name: EndpointConnectionsSetting, words: []string{"close", "keep"}, usual: "close", requires: EndpointSetting, dataOnly: true},
		{name: EndpointInitStateSetting, words: []string{"up", "fully-down"}, usual: "up", requires: EndpointSetting, dataOnly: true},
	}
})

func deploymentSettingNames() (names []string) {
	for _, row := range deploymentSettings() {
		names = append(names, row.name)
	}
	return names
}

func (d Directive) deploymentSetting() (deploymentSetting, bool) {
	for _, row := range deploymentSettings() {
		if strings.EqualFold(row.name, d.Name) {
			return row, true
		}
	}
	return deploymentSetting{}, false
}

// IsDeploymentSetting reports whether the directive is one of the settings that the lab acts on itself, such as [IPsSetting].
func (d Directive) IsDeploymentSetting() bool {
	_, is := d.deploymentSetting()
	return is
}

// IsForSentinelsToo reports whether a directive for a whole topology also applies to its sentinels.
func (d Directive) IsForSentinelsToo() bool {
	row, is := d.deploymentSetting()
	return is && !row.dataOnly || d.isVersionDirective()
}

// Setting returns the value of the node's last directive with this name. Without one, it returns the usual value of a deployment
// setting, and "" for other names.
func (s NodeSpec) Setting(name string) string {
	for _, d := range slices.Backward(s.Directives) {
		if strings.EqualFold(d.Name, name) {
			return d.Value
		}
	}
	row, _ := Directive{Name: name}.deploymentSetting()
	return row.usual
}

// Uses reports whether a deployment setting has another value than its usual one.
func (s NodeSpec) Uses(name string) bool { return s.Setting(name) != NodeSpec{}.Setting(name) }

// SizeSetting returns a setting in bytes.
func (s NodeSpec) SizeSetting(name string) int64 {
	n, _ := bytesize.Parse(s.Setting(name))
	return n
}

// DurationSetting returns a setting as a duration; 0 for "none".
func (s NodeSpec) DurationSetting(name string) time.Duration {
	d, _ := time.ParseDuration(s.Setting(name))
	return d
}

// HasOwnIP reports whether the node is to have an IP address that no other node has.
func (s NodeSpec) HasOwnIP() bool {
	return s.Uses(IPsSetting) || s.Uses(NamesSetting) || s.IsOnKubernetes()
}

// IsOnKubernetes reports whether the node has orchestrator=kubernetes.
func (s NodeSpec) IsOnKubernetes() bool { return s.Setting(OrchestratorSetting) == "kubernetes" }

// ValidateDeployment returns an error for the first deployment setting that has a bad value or no effect.
func (s NodeSpec) ValidateDeployment() error {
	if s.Cluster && s.Uses(EndpointSetting) {
		return say.Errorf("a cluster has several masters, so one endpoint can't lead to its master: remove the setting endpoint",
			"集群有多个主节点，一个入口无法指向它的主节点：请去掉设置 endpoint")
	}
	for _, d := range s.Directives {
		row, is := d.deploymentSetting()
		switch {
		case !is:
		case !row.accepts(d.Value):
			choices := append(row.words, map[string][]string{"SIZE": {"10mb", "20gb", "…"}, "DURATION": {"500ms", "5s", "…"}, "NAME": {"redis-0", "…"}}[row.unit]...)
			return say.Errorf("bad value %q for the setting %s: use %s", "设置 %[2]s 的值 %[1]q 不对：可用 %[3]s", d.Value, row.name, strings.Join(choices, ", "))
		case row.requires != "" && !s.names(row.requires):
			other, _ := Directive{Name: row.requires}.deploymentSetting()
			return say.Errorf("the setting %s has no effect alone: add %s=%s", "设置 %s 单独使用没有效果：请加上 %s=%s", row.name, other.name, other.words[1])
		}
	}
	return nil
}

// names reports whether the node has a directive with this name.
func (s NodeSpec) names(setting string) bool {
	return slices.ContainsFunc(s.Directives, func(d Directive) bool { return strings.EqualFold(d.Name, setting) })
}

func (row deploymentSetting) accepts(value string) bool {
	_, notSize := bytesize.Parse(value)
	d, notDuration := time.ParseDuration(value)
	return slices.Contains(row.words, value) || row.unit == "SIZE" && notSize == nil || row.unit == "DURATION" && notDuration == nil && d >= 0 ||
		row.unit == "NAME" && value != ""
}

// checkDeployment returns an error that wraps [ErrUnsupported] if the node has a setting that the backend can't act on.
func (c Capabilities) checkDeployment(s NodeSpec) error {
	for _, row := range deploymentSettings() {
		if row.name == OrchestratorSetting && s.IsOnKubernetes() {
			row.needs = CanChangeIP
		}
		if row.needs != "" && s.Uses(row.name) && !c.Has(row.needs) {
			return say.Errorf("%s=%s is %w; remove the setting, or use the backend inproc or sim", "%s=%s：%w；请去掉这个设置，或使用 inproc 或 sim 后端",
				row.name, s.Setting(row.name), ErrUnsupported)
		}
	}
	return nil
}
