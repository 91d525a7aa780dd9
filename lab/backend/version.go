package backend

import (
	"slices"
	"strings"

	"redislab/lab/say"
	"redislab/node/redis/version"
)

// SpeaksDirective is the name of the directive that limits a node to one version.
const SpeaksDirective = "speaks"

func (d Directive) isVersionDirective() bool { return strings.EqualFold(d.Name, SpeaksDirective) }

// CutSpeaks separates the directives of Speaks from the others.
func CutSpeaks(directives []Directive) (speaks, others []Directive) {
	for _, d := range directives {
		if d.isVersionDirective() {
			speaks = append(speaks, d)
		} else {
			others = append(others, d)
		}
	}
	return speaks, others
}

// version returns the version that a directive of Speaks names.
func (d Directive) version() (version.Version, error) {
	name := strings.Trim(d.Value, `"'`)
	v, err := version.Parse(name)
	if err != nil {
		var names []string
		for _, v := range version.Spoken() {
			names = append(names, v.String())
		}
		return v, say.Errorf("a node can't speak %q: use one of %s", "节点不支持版本 %q：可用 %s", name, strings.Join(names, ", "))
	}
	return v, nil
}

// Speaks returns the version that the node's directives name. The last one counts. It returns false if they name none.
func (s NodeSpec) Speaks() (version.Version, bool) {
	for _, d := range slices.Backward(s.Directives) {
		if d.isVersionDirective() {
			v, err := d.version()
			return v, err == nil
		}
	}
	return version.All, false
}

// ValidateVersion returns an error if one of the node's "speaks" directives names an unknown version.
func (s NodeSpec) ValidateVersion() error {
	for _, d := range s.Directives {
		if d.isVersionDirective() {
			if _, err := d.version(); err != nil {
				return err
			}
		}
	}
	return nil
}

// CheckVersions returns an error that wraps [ErrUnsupported] if a node is to speak another version than the backend's real server.
func (c Capabilities) CheckVersions(nodes ...NodeSpec) error {
	for _, s := range nodes {
		if v, _ := s.Speaks(); c.RealRedis && v != version.All && v != c.Version {
			return say.Errorf("%w: %s is to speak %s, but the real server is %s; use the lab's own nodes, which can speak several versions, or a server of that version",
				"%w：%s 要使用 %s，而真实服务器是 %s；请改用实验环境自带的节点（支持多个版本），或换用该版本的服务器",
				ErrUnsupported, s.ID, v.Title(), c.ServerName())
		}
	}
	return nil
}

// ServerName returns what nodes run unless they name a version, for readers: "Valkey 8.0.1", "Redis 7.2".
func (c Capabilities) ServerName() say.Text {
	switch {
	case c.Server != "":
		return say.Text{En: c.Server}
	case c.RealRedis:
		return say.Text{En: "of an unknown version", Zh: "未知版本"}
	}
	return say.Text{En: c.Version.Like().Title()}
}

// Warning says why the lab's events may be wrong on the backend's real server, or returns an empty text. The lab reads them from the
// server's log, whose lines change from release to release.
func (c Capabilities) Warning() say.Text {
	var newest version.Version
	for _, v := range version.Spoken() {
		if v.IsValkey() == c.Version.IsValkey() {
			newest = max(newest, v)
		}
	}
	var server say.Text
	switch {
	case !c.RealRedis:
		return say.Text{}
	case c.Server == "":
		server = say.Textf("the server's version is unknown", "服务器的版本未知")
	case strings.HasSuffix(c.Server, " 255.255.255"):
		server = say.Textf("%s is a development build, treated as %s", "%s 是开发版，按 %s 对待", c.Server, c.Version.Title())
	case c.Version > newest:
		server = say.Textf("%s is newer than %s, the last that the lab knows", "%s 比实验环境已知的最新版本 %s 更新", c.Server, newest.Title())
	default:
		return say.Text{}
	}
	return say.Textf("%s: events and lessons may be wrong, so check important results with INFO", "%s：事件和课程可能不准确，重要结果请用 INFO 核对", server)
}

// Omits reports whether a directive must be left out of the configuration file: it is the lab's own, or a real server doesn't know it and doesn't need it.
func (c Capabilities) Omits(d Directive) bool {
	return d.IsDeploymentSetting() || c.RealRedis && (d.isVersionDirective() || d.isRedundantIn(c.Version))
}

// isRedundantIn reports whether the directive permits something that a version neither forbids nor has a directive for.
func (d Directive) isRedundantIn(v version.Version) bool {
	return !v.Offers(version.Redis70) && d.Value == "yes" &&
		slices.Contains([]string{"enable-debug-command", "enable-protected-configs", "enable-module-command"}, strings.ToLower(d.Name))
}
