package lab

import (
	"cmp"
	"os"
	"path/filepath"

	"redislab/lab/internal/nodes/nodeconf"
)

// password returns what the lab's clients log in with: the password of the node's last start, unless its file has a
// newer one that works. A node without a password accepts any, since go-redis logs in with HELLO.
func (n *Node) password() string {
	atStart, inFile := n.passwordAtStart(), n.passwordIn(n.lastCopyOfConfig(), nil)
	switch {
	case inFile == "" || inFile == atStart:
		return atStart
	case atStart == "" || !n.isRunning():
		return inFile
	}
	return n.loggedIn().login.Password // the file is either ahead of the node, or has been rewritten by it
}

// passwordAtStart returns the password with which the node has last started, or else that of its spec.
func (n *Node) passwordAtStart() string {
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
	passwords := []string{n.passwordAtStart()}
	for _, other := range n.lab.Nodes() {
		passwords = append(passwords, nodeconf.Passwords(other.lastCopyOfConfig())...)
	}
	return passwords
}

// lastCopyOfConfig is like readConfig, but doesn't fetch the file from a container. That is too slow for each client.
func (n *Node) lastCopyOfConfig() string {
	text, _ := os.ReadFile(filepath.Join(n.dir, nodeconf.FileName(n.spec))) // a missing file has no password
	return string(text)
}

// passwordOf returns the password for a client that has only one for several nodes. Running nodes come first.
func passwordOf(nodes []*Node) string {
	ofEnded := ""
	for _, n := range nodes {
		password := n.password()
		if password != "" && n.isRunning() {
			return password
		}
		ofEnded = cmp.Or(ofEnded, password)
	}
	return ofEnded
}
