package fleet

import (
	"context"
	"regexp"
	"slices"

	"redislab/lab/internal/nodes/members"
	"redislab/lab/view"
)

// AcceptsOwnWrites reports whether INFO shows a writable replica. A cluster redirects writes whatever the setting says.
func AcceptsOwnWrites(n *Node, info map[string]string) bool {
	return !n.spec.Cluster && info["slave_read_only"] == "0"
}

// WasWritable reports whether the node is known to have accepted writes as a replica: by its file, by a line that was
// typed at it, or by its setting when it was stopped. false proves nothing, since any client can change that setting.
func WasWritable(n *Node) bool {
	if n.spec.Cluster {
		return false
	}
	if n.WriteAccess.WasSeenWritable() {
		return true
	}
	texts := []string{n.readConfig()}
	for _, typed := range n.fleet.Journal.Lines() {
		if typed.Node == "" || typed.Node == n.ID() {
			texts = append(texts, typed.Line)
		}
	}
	return slices.ContainsFunc(texts, writableSetting.MatchString)
}

var writableSetting = regexp.MustCompile(`(?im)^[^#\n]*\b(replica|slave)-read-only["']?\s+["']?no\b`)

// AskWriteAccess returns what a data node outside of a cluster shows now. It waits only briefly.
func AskWriteAccess(ctx context.Context, n *Node) members.Access {
	if n.spec.Cluster || n.spec.Sentinel || n.State() != view.StateUp {
		return members.AccessUnknown
	}
	ctx, cancel := context.WithTimeout(ctx, RefreshTimeout)
	defer cancel()
	conn := n.ReaderConn()
	defer conn.Close()
	const setting = "replica-read-only"
	replies, err := AskAll(ctx, conn, []string{"CONFIG", "GET", setting}, []string{"INFO", "commandstats"})
	if err != nil {
		return members.AccessUnknown
	}
	return members.AccessOf(replies[0].Fields()[setting], view.ParseInfo(replies[1].Text))
}
