package fleet

import (
	"path/filepath"

	"redislab/lab/base/lists"
	"redislab/lab/base/textfile"
	"redislab/lab/internal/nodes/nodeconf"
)

// Logs returns the last lines of the node's log, at most 500.
func (n *Node) Logs() (lines []string) {
	const maxLines = 500
	for _, path := range n.logFiles.All(n.DefaultLogFile()) {
		lines = append(lines, textfile.Tail(path, maxLines)...)
	}
	return lists.Tail(lines, maxLines)
}

// RecentLog returns the lines in the last maxBytes of the node's log, without those from before a Lab.Reset.
func (n *Node) RecentLog(maxBytes int64) []string {
	return n.logFiles.Recent(n.DefaultLogFile(), maxBytes)
}

// LogFile returns the path of the node's log. That is the file which `logfile` named at its last start, if it lies in the lab's folder.
func (n *Node) LogFile() string { return n.logFiles.Latest(n.DefaultLogFile()) }

// DefaultLogFile returns the path of the log, unless the configuration names another one.
func (n *Node) DefaultLogFile() string { return filepath.Join(n.Dir(), nodeconf.LogName(n.spec)) }
