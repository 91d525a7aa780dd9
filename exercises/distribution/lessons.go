// Package distribution is the chapter on where keys live when one server is not enough. It compares rules that map a key to a
// node, on the same 100 000 keys. It also compares who applies the rule: the client, a proxy or the servers.
//
//	for _, ex := range distribution.Lessons() { … }
//
// The manual doesn't show this package's names, so it promises nothing.
package distribution

import (
	"embed"
	"fmt"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/backend"
)

//go:embed *.md
var lessonMarkdown embed.FS

const chapterID = "distribution"

const (
	node1 = "node-1"
	node3 = "node-3"
	node4 = "node-4"
)

// Lessons lists the chapter's lessons in order.
func Lessons() []kit.Exercise {
	return kit.BindTogether(lessonMarkdown,
		moduloLesson(), hashRingLesson(), clientSideShardingLesson(), respFramesLesson(), proxyLesson(),
	)
}

// standaloneTopology returns a topology of servers that don't know each other.
func standaloneTopology(servers int) lab.Topology {
	t := lab.Topology{Name: "independent"}
	for i := range servers {
		t.Nodes = append(t.Nodes, backend.NodeSpec{ID: fmt.Sprint("node-", i+1)})
	}
	return t
}
