package backend

import (
	"cmp"
	_ "embed"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/base/spelling"
	"redislab/lab/base/textfile"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/redis/version"
)

// QuorumSetting is a setting of SENTINEL SET. In a configuration file the quorum is a part of the line "sentinel monitor".
const QuorumSetting = "quorum"

// directiveNames has the names of all directives that our node knows in any version. A test makes it from the node's table, which this
// package can't import.
//
//go:embed directives.txt
var directiveNames string

// SentinelSettings returns the settings that a sentinel has for each master.
func SentinelSettings() []string { return view.SentinelSettings() }

// sentinelDirectiveNames returns the names of all lines about a master that a sentinel's file may have.
func sentinelDirectiveNames() []string {
	return append(SentinelSettings(), "rename-command", "config-epoch", "leader-epoch", "known-replica", "known-slave", "known-sentinel")
}

// CheckSettings returns an error for the first setting that the backend's servers don't know, with the closest known name, or for a time or
// count of the sentinels that is not a number. lab.Start calls it before any node starts.
//
// A real server other than Redis 7.0 may know more names than the lab, so that server decides itself. Servers also judge all other values.
// If they refuse a setting, the error of Start names it in the same way.
func (c Capabilities) CheckSettings(nodes ...NodeSpec) error {
	for _, s := range nodes {
		if err := cmp.Or(s.checkSettings(!c.RealRedis || c.Version == version.Redis70), c.checkDeployment(s)); err != nil {
			return say.Errorf("node %s: %w", "%s：%w", s.ID, err)
		}
	}
	return nil
}

func (s NodeSpec) checkSettings(checkNames bool) error {
	known := strings.Fields(directiveNames)
	for _, d := range s.Directives {
		if checkNames && d.isUnknown(known) && !d.IsDeploymentSetting() {
			return unknownSettingError(d.name())
		}
	}
	for _, w := range s.Watches {
		for _, d := range w.Settings {
			if checkNames && d.isUnknown(sentinelDirectiveNames()) {
				return unknownSettingError(d.name())
			}
			if err := d.checkSentinelNumber(); err != nil {
				return err
			}
		}
	}
	return nil
}

// name returns the first word of the directive's line, in lowercase.
func (d Directive) name() string {
	name, _ := textfile.CutWord(d.Name)
	return strings.ToLower(strings.Trim(name, `"'`))
}

// isUnknown reports whether the directive has none of the names, and is neither a comment nor a module's setting.
func (d Directive) isUnknown(names []string) bool {
	return !strings.ContainsAny(d.name(), "#.") && !slices.Contains(names, d.name())
}

// checkSentinelNumber refuses values that a sentinel would silently misread: it takes "5s" for five milliseconds.
func (d Directive) checkSentinelNumber() error {
	unit, least := say.Textf("milliseconds, such as 5000", "毫秒数，例如 5000"), int64(1)
	switch d.name() {
	case "down-after-milliseconds", "failover-timeout":
	case "master-reboot-down-after-period", "primary-reboot-down-after-period":
		least = 0
	case "parallel-syncs":
		unit, least = say.Textf("replicas, such as 1", "从节点数，例如 1"), 0
	default:
		return nil
	}
	if n, err := strconv.ParseInt(strings.Trim(d.Value, ` "'`), 10, 64); err == nil && n >= least {
		return nil
	}
	return say.Errorf("bad value %q for the setting %s: give a whole number of %s", "设置 %[2]s 的值 %[1]q 不对：应为%[3]s", d.Value, d.name(), unit)
}

// unknownSettingError returns the error for a name that is unknown, or that is known only to another kind of node.
func unknownSettingError(name string) error {
	ofNodes := strings.Fields(directiveNames)
	switch {
	case slices.Contains(SentinelSettings(), name):
		return say.Errorf("%q is a setting of sentinels, not of data nodes: write \"sentinel %[1]s=…\", or in Go lab.Sentinel(3, 2, lab.Set(%[1]q, …))",
			"%q 是哨兵的设置，不是数据节点的设置：请写 \"sentinel %[1]s=…\"；在 Go 中写 lab.Sentinel(3, 2, lab.Set(%[1]q, …))", name)
	case slices.Contains(ofNodes, name):
		return say.Errorf("%q is a setting of data nodes, not of sentinels: use .With(lab.Set(%[1]q, …))",
			"%q 是数据节点的设置，不是哨兵的设置：请用 .With(lab.Set(%[1]q, …))", name)
	}
	return say.Errorf("unknown setting %q; the closest known one is %s", "未知的设置 %q；最接近的是 %s",
		name, spelling.Closest(name, slices.Concat(SentinelSettings(), []string{"tls", "zone", "host", "zones", "hosts"}, deploymentSettingNames(), ofNodes)))
}

// badConfigLinePattern matches how servers report a line of their configuration file, and the reason.
var badConfigLinePattern = regexp.MustCompile(`>>> '(.*)'\s*\n\s*(.+)`)

// settingError is a server's refusal to start, reworded. It still wraps the backend's error.
type settingError struct{ text, cause error }

func (e settingError) Error() string { return e.text.Error() }

func (e settingError) Unwrap() []error { return []error{e.text, e.cause} }

// ExplainRefusal returns an error that names the setting for which the node refused to start. It returns nil if the start failed otherwise.
func (s NodeSpec) ExplainRefusal(cause error, logs []string) error {
	m := badConfigLinePattern.FindStringSubmatch(strings.Join(logs[max(0, len(logs)-5):], "\n") + "\n" + cause.Error())
	if m == nil {
		return nil
	}
	line, reason := m[1], strings.TrimSpace(m[2])
	explain := func(d Directive, known []string) error {
		unknown := strings.HasPrefix(reason, "Bad directive") || strings.HasPrefix(reason, "Unrecognized sentinel")
		switch {
		case unknown && d.isUnknown(known):
			return settingError{unknownSettingError(d.name()), cause}
		case unknown:
			return settingError{say.Errorf("this version of the server refuses the setting %s %s: %s", "这个版本的服务器不接受设置 %s %s：%s", d.Name, d.Value, reason), cause}
		}
		return settingError{say.Errorf("bad value %q for the setting %s: %s", "设置 %[2]s 的值 %[1]q 不对：%[3]s", d.Value, d.Name, reason), cause}
	}
	for _, d := range s.Directives {
		if line == strings.TrimSpace(d.Name+" "+d.Value) {
			return explain(d, strings.Fields(directiveNames))
		}
	}
	for _, w := range s.Watches {
		for _, d := range w.Settings {
			if line == strings.TrimSpace("sentinel "+d.Name+" "+w.Name+" "+d.Value) {
				return explain(d, sentinelDirectiveNames())
			}
		}
	}
	return nil
}
