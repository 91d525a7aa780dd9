package lab

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"redislab/lab/say"
	"redislab/node/version"
)

const speaksDirective = "speaks"

// Speaks returns the directive that limits a node to one version: "7.0", "7.2", "7.4", "8.0" or "valkey-8.0". Unlike other directives, it
// also reaches the sentinels, and nodes that are added later if all others speak the same.
//
//	lab.Sentinel(3, 2, lab.Speaks("7.2"))
//	lab.OneToOne().With(lab.Speaks("7.0")).WithNode("node-2", lab.Speaks("7.4"))
//
// A real server speaks its own version only. If the topology names another one, the error of Start wraps [ErrUnsupported].
func Speaks(name string) Directive { return Set(speaksDirective, name) }

func (d Directive) isSpeaks() bool { return strings.EqualFold(d.Name, speaksDirective) }

// cutSpeaks separates the directives of Speaks from the others.
func cutSpeaks(directives []Directive) (speaks, others []Directive) {
	for _, d := range directives {
		if d.isSpeaks() {
			speaks = append(speaks, d)
		} else {
			others = append(others, d)
		}
	}
	return speaks, others
}

// spoken returns the version that a directive of Speaks names.
func (d Directive) spoken() (version.Version, error) {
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
		if d.isSpeaks() {
			v, err := d.spoken()
			return v, err == nil
		}
	}
	return version.All, false
}

// validateVersions returns an error for the first name that is no version. One is enough: usually all nodes have the same.
func (t Topology) validateVersions() error {
	for _, s := range t.Nodes {
		speaks, _ := cutSpeaks(s.Directives)
		for _, d := range speaks {
			if _, err := d.spoken(); err != nil {
				return err
			}
		}
	}
	return nil
}

// joining returns a new node with the version that all nodes of the topology speak, unless it names its own.
func (t Topology) joining(s NodeSpec) NodeSpec {
	if _, own := s.Speaks(); own || len(t.Nodes) == 0 {
		return s
	}
	common, _ := t.Nodes[0].Speaks()
	for _, o := range t.Nodes {
		if v, named := o.Speaks(); !named || v != common {
			return s
		}
	}
	s.Directives = slices.Concat([]Directive{Speaks(common.String())}, s.Directives)
	return s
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

// Version returns the version of the node's server, which is [version.All] for our own node unless it is limited to one. Ask the result
// what the server Offers and how it Behaves.
func (n *Node) Version() version.Version {
	c := n.lab.backend.Capabilities()
	if c.RealRedis {
		return c.Version
	}
	// The file decides, since it may have been edited to upgrade the node.
	s := n.spec
	if text, err := os.ReadFile(n.ConfigFile()); err == nil {
		s.Directives = nil
		for line := range strings.Lines(string(text)) {
			if f := strings.Fields(line); len(f) == 2 {
				s.Directives = append(s.Directives, Set(f[0], f[1]))
			}
		}
	}
	if v, named := s.Speaks(); named {
		return v
	}
	return c.Version
}

// Version returns the version of the first node. Where versions are mixed, use [Node.Version].
func (l *Lab) Version() version.Version {
	if nodes := l.Nodes(); len(nodes) > 0 {
		return nodes[0].Version()
	}
	return l.backend.Capabilities().Version
}

// writeDirectives writes the node's own directives, except those that a real server doesn't know and doesn't need.
func (n *Node) writeDirectives(b *strings.Builder) {
	c := n.lab.backend.Capabilities()
	for _, d := range n.spec.Directives {
		if !c.RealRedis || !d.isSpeaks() && !d.permitsAnyway(c.Version) {
			fmt.Fprintf(b, "%s %s\n", d.Name, d.Value)
		}
	}
}

// permitsAnyway reports whether the directive permits something that a version neither forbids nor has a directive for.
func (d Directive) permitsAnyway(v version.Version) bool {
	return !v.Offers(version.Redis70) && d.Value == "yes" &&
		slices.Contains([]string{"enable-debug-command", "enable-protected-configs", "enable-module-command"}, strings.ToLower(d.Name))
}
