package lab

import (
	"context"

	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/poll"
)

// Transcript is what a node says about itself and its peers: its replies to INFO ALL, CONFIG GET, ACL LOG, and the
// commands of Sentinel or the cluster that list nodes. It includes the node's passwords.
type Transcript = poll.Transcript

// Transcripts returns the transcripts of the nodes that are up, by ID. A node that is too slow may have none. The lab
// asks as it does for a [View], so no fault affects it. Only one goroutine may call it at a time.
func (l *Lab) Transcripts(ctx context.Context) map[string]Transcript {
	byID := map[string]Transcript{}
	nodes := lists.Map(l.Nodes(), func(n *Node) poll.Node { return partNode{n} })
	for n, t := range l.poller.Transcribe(ctx, nodes) {
		byID[n.Spec().ID] = t
	}
	return byID
}
