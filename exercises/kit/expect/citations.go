package expect

import (
	"context"
	"fmt"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/lab"
)

// CiteSlotOwner cites a node's CLUSTER SLOTS as proof that owner has a slot. It cites nothing if no node that clients
// can reach says so.
func CiteSlotOwner(ctx context.Context, r *kit.Run, slot int, owner string) {
	for _, n := range r.Lab.Nodes() {
		if !n.Spec().Cluster || n.State() != lab.StateUp || r.Lab.IsSilent(lab.ClientEnd, n.Addr()) {
			continue
		}
		// After an error, the next node is asked.
		//lint:ignore SA1019 cluster clients use this command
		ranges, _ := n.Client().ClusterSlots(ctx).Result() //nolint:staticcheck
		for _, s := range ranges {
			hasSlot := s.Start <= slot && slot <= s.End && len(s.Nodes) > 0
			if hasSlot && NodeAt(r, s.Nodes[0].Addr) == owner {
				r.Cite(fmt.Sprintf("%d-%d %s", s.Start, s.End, s.Nodes[0].Addr), owner)
				return
			}
		}
	}
}

// lastWriteVal is the latest acknowledged write of the lesson's program to a key.
func lastWriteVal(key any) kit.Key[kit.Call] {
	return kit.Key[kit.Call](fmt.Sprint("last-write:", key))
}

// recordWrites returns a function that keeps the program's writes for CiteLastWrite.
func recordWrites(r *kit.Run) lab.CallFunc {
	return func(node string, cmd redis.Cmder, err error) {
		if err == nil && cmd.Name() == "rpush" {
			lastWriteVal(cmd.Args()[1]).Set(r, kit.Call{Node: node, Cmd: cmd})
		}
	}
}

// CiteLastWrite cites the latest write to a key that the program of KeepWriting got acknowledged, if there is one.
func CiteLastWrite(r *kit.Run, key string) {
	if write, err := lastWriteVal(key).Get(r); err == nil {
		r.CiteEarlier(kit.Citation{Call: write, Meaning: kit.T("the program's write", "程序的写入").In(r.Lang)})
	}
}
