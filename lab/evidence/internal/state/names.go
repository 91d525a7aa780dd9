package state

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/base/lists"
)

// OwnName returns the name that a prefix or a file of the node's own gives it.
func (n *Node) OwnName() string {
	for _, s := range n.Sources {
		if s.Label != "" {
			return s.Label
		}
	}
	for _, s := range n.Sources {
		if _, name := fileIdentity(s.File); s.isAlone && name != "" {
			return name
		}
	}
	return ""
}

func (j *joiner) nameNodes() {
	for _, o := range j.Observations {
		if n := j.ByKey[o.Addr]; n != nil {
			n.observedName = o.Name
		}
	}
	repeats := map[string]int{}
	for _, n := range j.Nodes {
		name := cmp.Or(n.observedName, n.OwnName(), lists.Last(n.Addrs))
		switch {
		case name != "":
		case len(n.IDs) > 0:
			name = n.IDs[0][:min(8, len(n.IDs[0]))]
		case n.IsSentinel:
			name = "sentinel"
		default:
			name = "server"
		}
		n.Name = name
		for j.ByName[n.Name] != nil {
			repeats[name]++
			n.Name = fmt.Sprint(name, "#", repeats[name]+1)
		}
		j.ByName[n.Name] = n
	}
	j.labelNodes()
	for _, e := range j.Timeline {
		e.Node = e.Source.Node.Name
	}
	slices.SortStableFunc(j.Nodes, func(x, y *Node) int {
		return cmp.Or(strings.Compare(fmt.Sprint(x.IsSentinel), fmt.Sprint(y.IsSentinel)), strings.Compare(x.Name, y.Name))
	})
}

// labelNodes names the program where a path would be a sentence's subject: a paste in in/error.txt is from neither
// "in" nor "error". A path is kept only where it tells nodes apart, or is named after its node.
func (j *joiner) labelNodes() {
	for _, isSentinel := range []bool{false, true} {
		writers := lists.Filter(j.Nodes, func(n *Node) bool { return n.IsSentinel == isSentinel && len(n.Sources) > 0 })
		for _, n := range writers {
			hasPrefix := slices.ContainsFunc(n.Sources, func(s *Source) bool { return s.Label != "" })
			hasConfig := slices.ContainsFunc(n.Sources, func(s *Source) bool { return s.Kind == ConfigSource })
			hasNamedFile := (hasConfig || HasAsked(n)) && n.OwnName() != "" && !n.isNamedByFolder()
			switch {
			case hasPrefix, hasNamedFile, len(n.Addrs) > 0:
			case j.hasOwnPrompt(n):
				n.Label = n.prompt()
			case len(writers) == 1 && !nodeNamePattern.MatchString(n.OwnName()):
				n.Label = n.program()
			case n.isNamedByFolder():
				n.Label = fmt.Sprintf("%s (%s)", n.program(), n.Name)
			case n.IsAnonymous() && len(j.Files) == 1 && len(n.Sources[0].Entries) > 0: // it may be one server's next try
				n.Label = fmt.Sprintf("%s (%s:%d)", n.program(), j.Files[0].Name, n.Sources[0].Entries[0].Quote.Line)
			}
		}
	}
}

var nodeNamePattern = regexp.MustCompile(`(?i)(node|redis|valkey|sentinel|master|replica|slave)[-_]?\d`)

func (n *Node) program() string {
	switch {
	case n.IsSentinel:
		return "Sentinel"
	case slices.ContainsFunc(n.Sources, func(s *Source) bool { return strings.HasPrefix(s.Version, "Valkey") }):
		return "Valkey"
	}
	return "Redis"
}

func (n *Node) isNamedByFolder() bool {
	own := n.OwnName()
	return own != "" && !slices.ContainsFunc(n.Sources, func(s *Source) bool {
		_, name := fileIdentity(filepath.Base(s.File))
		return name == own
	})
}

// String returns what sentences call the node.
func (n *Node) String() string { return cmp.Or(n.Label, n.Key()) }

// Key returns what programs know the node by: its latest address, or else its name.
func (n *Node) Key() string { return cmp.Or(n.observedName, lists.Last(n.Addrs), n.Name) }

// IsAnonymous reports whether sentences have no address, ID or name for the node.
func (n *Node) IsAnonymous() bool {
	hasName := n.OwnName() != "" || (n.Label != "" && n.Label == n.prompt())
	return n.Label == n.program() || (len(n.Addrs)+len(n.IDs) == 0 && !hasName)
}
