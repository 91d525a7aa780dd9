package fleet

import (
	"context"
	"os"
	"path/filepath"
	"slices"

	"redislab/lab/internal/nodes/holdings"
	"redislab/lab/internal/nodes/keptdir"
	"redislab/lab/view"
)

// lastWords is what a node says just before its lab ends it.
type lastWords map[string]string

// askLastWords returns nil if the node doesn't answer.
func askLastWords(n *Node) lastWords {
	ctx, cancel := context.WithTimeout(context.Background(), RefreshTimeout)
	defer cancel()
	conn := n.ReaderConn()
	defer conn.Close()
	replies, err := conn.Do(ctx, []string{"INFO"})
	if err != nil || replies[0].Err() != nil {
		return nil
	}
	return view.ParseInfo(replies[0].Text)
}

func (w lastWords) cantAppend() bool { return w["aof_last_write_status"] == "err" }

// hasWholeAOF reports whether the node's append-only file has all its memory, or will have that after a clean end.
// A rewrite that is only scheduled may be the first one, and Redis ends without it.
func (w lastWords) hasWholeAOF() bool {
	return w["aof_enabled"] == "1" && w["aof_rewrite_scheduled"] == "0" && !w.cantAppend()
}

// farewell is what the lab has seen of a node's end. The zero value is for a node that had ended already.
type farewell struct {
	words       lastWords
	oldSnapshot os.FileInfo // when the node said its words; nil for none
	hasFailed   bool        // to save
}

func beginFarewell(n *Node) farewell {
	words := askLastWords(n)
	return farewell{words: words, oldSnapshot: statSnapshot(n)}
}

// statSnapshot returns nil if the node has none.
func statSnapshot(n *Node) os.FileInfo {
	n.fleet.SyncFiles()
	folder := PresentFolder(n)
	info, _ := os.Stat(filepath.Join(folder.Path, folder.Snapshot))
	return info
}

// snapshotAge compares the snapshot that the node has left with its memory.
func (f farewell) snapshotAge(now os.FileInfo) keptdir.SnapshotAge {
	if now == nil {
		return keptdir.SnapshotUnrelated
	}
	isNew := !isUnchanged(f.oldSnapshot, now)
	switch {
	case isNew && f.words["rdb_bgsave_in_progress"] == "0":
		return keptdir.SnapshotCurrent
	case isNew || (view.Number(f.words, "rdb_saves", 0) > 0 && f.words["rdb_last_bgsave_status"] == "ok"):
		return keptdir.SnapshotEarlier
	}
	return keptdir.SnapshotUnrelated
}

// leaveNote tells the next start how far a node that has ended had got. Without last words, its files must say that.
func leaveNote(n *Node, f farewell) {
	snapshot, folder := statSnapshot(n), PresentFolder(n)
	var seen view.NodeView
	seen.ReadInfo(f.words, nil)
	ending := keptdir.Ending{Memory: holdings.InMemory(seen)}
	hasEndedWell := f.words != nil && !f.hasFailed && !f.words.cantAppend()
	hasLoadedAll := !ending.Memory.MayHaveMore && !n.fleet.KeptData.IsUnreviewed()
	if hasEndedWell && hasLoadedAll {
		folder.UsesAOF = f.words.hasWholeAOF()
		ending.Memory.Libraries = view.Number(f.words, "number_of_libraries", 0)
		ending.Snapshot = f.snapshotAge(snapshot)
	} else {
		ending.Memory = folder.Loads()
	}
	ending.Memory.IsWritable = seen.Role != view.Master && (AcceptsOwnWrites(n, f.words) || WasWritable(n))
	ending.MayHaveOwnWrites = seen.Role != view.Master && n.WriteAccess.MayHaveChanged()
	ending.MaySkipWrites = seen.Role != view.Master && hasPeerOfOtherVersion(n)
	if n.process.Restarts() == 0 { // after a restart, its memory may lack what it had served
		ending.Served = n.fleet.KeptData.Served(n.ID())
	}
	folder.WriteNote(ending)
}

func hasPeerOfOtherVersion(n *Node) bool {
	own := n.Version()
	return slices.ContainsFunc(n.fleet.Nodes(), func(o *Node) bool { return !o.spec.Sentinel && o.Version() != own })
}

// BeginLastSaves notes what the lab's own commands at the end would hide, and what the nodes that have ended had.
// It asks no master, since a new command takes memory, and may make that node evict keys.
func BeginLastSaves(v view.View, nodes []*Node) {
	for _, n := range nodes {
		switch {
		case n.spec.Sentinel || n.Instance() == nil:
		case !n.IsRunning():
			leaveNote(n, farewell{})
		case n.State() == view.StateUp && !n.spec.Cluster && v.Node(n.ID()).Role != view.Master:
			n.WriteAccess.Ended(AskWriteAccess(context.Background(), n))
		}
	}
}

// LeaveNoteInCopy is leaveNote for the copy of a node's files that CopyData has put into path.
func LeaveNoteInCopy(n *Node, path string, hasFreshSnapshot, hasDiskFault bool) {
	original := PresentFolder(n)
	copied := keptdir.Folder{Path: path, Layout: original.Layout}
	var ending keptdir.Ending
	if hasFreshSnapshot {
		ending.Memory, ending.Snapshot = copied.Saved(), keptdir.SnapshotCurrent
		copied.UsesAOF = copied.UsesAOF && !hasDiskFault && isAOFUpToDate(n)
	} else {
		ending.Memory = original.Loads()
	}
	ending.Memory.IsWritable = WasWritable(n)
	copied.WriteNote(ending)
}

// isAOFUpToDate is for a node that runs or is paused.
func isAOFUpToDate(n *Node) bool {
	if n.State() == view.StatePaused {
		return true // it can't be asked, so its settings count
	}
	words := askLastWords(n)
	return words.hasWholeAOF() && words["aof_rewrite_in_progress"] == "0"
}
