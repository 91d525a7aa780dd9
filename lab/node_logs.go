package lab

import (
	"path/filepath"

	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/logfile"
	"redislab/lab/internal/nodes/nodeconf"
)

// Logs returns the last lines of the node's log, at most 500. The log covers all starts of the node.
func (n *Node) Logs() (lines []string) {
	const maxLines = 500
	for _, path := range n.logFiles.All(n.defaultLogFile()) {
		lines = append(lines, Tail(path, maxLines)...)
	}
	return lists.Tail(lines, maxLines)
}

// RecentLog returns the lines in the last maxBytes of the node's log, without those from before a [Lab.Reset].
func (n *Node) RecentLog(maxBytes int64) []string {
	return n.logFiles.Recent(n.defaultLogFile(), maxBytes)
}

// LogFile returns the path of the node's log. That is the file which `logfile` named at its last start, if it lies in the lab's folder.
func (n *Node) LogFile() string { return n.logFiles.Latest(n.defaultLogFile()) }

func (n *Node) defaultLogFile() string { return filepath.Join(n.Dir(), nodeconf.LogName(n.spec)) }

// Tail returns the last lines of a file, at most n; none when the file cannot be read.
func Tail(path string, n int) []string { return logfile.Tail(path, n) }
