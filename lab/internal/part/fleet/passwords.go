package fleet

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/nodeconf"
)

// NodesWatchedAs returns the nodes that may be the master with this name, beginning with the topology's.
func (fl *Fleet) NodesWatchedAs(name string) []*Node {
	first := ""
	for _, n := range fl.Sentinels() {
		for _, w := range n.Planned().Watches {
			if w.Name == name {
				first = w.Master
			}
		}
	}
	ids := []string{first}
	for _, g := range fl.Plan().Groups() {
		if slices.Contains(g.Nodes, first) {
			ids = append(ids, g.Nodes...)
		}
	}
	return slices.DeleteFunc(lists.Map(ids, fl.Node), func(n *Node) bool { return n == nil })
}

// Password returns what the lab's clients log in with: the password of the node's last start, unless its file has a
// newer one that works. A node without a password accepts any, since go-redis logs in with HELLO.
func (n *Node) Password() string {
	atStart, inFile := n.PasswordAtStart(), n.passwordInFile()
	switch {
	case inFile == "" || inFile == atStart:
		return atStart
	case atStart == "" || !n.IsRunning():
		return inFile
	}
	return n.WorkingLogin().Password // the file is either ahead of the node, or has been rewritten by it
}

// parsedPassword is the password in a configuration.
type parsedPassword struct{ config, password string }

// passwordInFile returns the password in the node's file. Each new client asks, so the last answer is kept.
func (n *Node) passwordInFile() string {
	config := n.lastCopyOfConfig()
	if last := n.lastParsed.Load(); last != nil && last.config == config {
		return last.password
	}
	dependsOnOthers := false
	password := nodeconf.Password(config, nil, func() []string {
		dependsOnOthers = true
		return n.likelyPasswords()
	})
	if !dependsOnOthers {
		n.lastParsed.Store(&parsedPassword{config, password})
	}
	return password
}

// PasswordAtStart returns the password with which the node has last started, or else that of its spec.
func (n *Node) PasswordAtStart() string {
	if password := n.startPassword.Load(); password != nil {
		return *password
	}
	return n.spec.Password()
}

// passwordIn returns the password with which the node would start from a configuration and options.
func (n *Node) passwordIn(config string, options []string) string {
	return nodeconf.Password(config, options, n.likelyPasswords)
}

// likelyPasswords is for a file that has only a hash. The nodes that log in to this one have the password itself.
func (n *Node) likelyPasswords() []string {
	passwords := []string{n.PasswordAtStart()}
	for _, other := range n.fleet.Nodes() {
		passwords = append(passwords, nodeconf.Passwords(other.lastCopyOfConfig())...)
	}
	return passwords
}

// lastCopyOfConfig is like readConfig, but doesn't fetch the file from a container. That is too slow for each client.
func (n *Node) lastCopyOfConfig() string {
	text, _ := os.ReadFile(filepath.Join(n.dir, nodeconf.FileName(n.spec))) // a missing file has no password
	return string(text)
}

// PasswordOf returns the password for a client that has only one for several nodes. Running nodes come first.
func PasswordOf(nodes []*Node) string {
	ofEnded := ""
	for _, n := range nodes {
		password := n.Password()
		if password != "" && n.IsRunning() {
			return password
		}
		ofEnded = cmp.Or(ofEnded, password)
	}
	return ofEnded
}
