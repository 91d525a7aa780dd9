package expect

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/callopt"
	"redislab/lab/view"
)

// CiteSlotOwner cites CLUSTER SLOTS as proof that owner has a slot. It cites each node that clients can reach and that
// says so.
func CiteSlotOwner(ctx context.Context, r *kit.Run, slot int, owner string) {
	for _, n := range r.Lab.Nodes() {
		if !n.Spec().Cluster || !isReachable(r, n) {
			continue
		}
		// After an error, the next node is asked.
		//nolint:staticcheck // cluster clients use this command
		ranges, _ := n.Client().ClusterSlots(ctx).Result() //nolint:staticcheck
		for _, s := range ranges {
			hasSlot := s.Start <= slot && slot <= s.End && len(s.Nodes) > 0
			if hasSlot && NodeAt(r, s.Nodes[0].Addr) == owner {
				r.Cite(ctx, fmt.Sprintf("%d-%d %s", s.Start, s.End, s.Nodes[0].Addr), r.Say("master: %s", "主节点 %s", owner))
			}
		}
	}
}

// citeNamedNode cites the latest call if it has a node's cluster ID among its arguments, and says whose that is.
func citeNamedNode(ctx context.Context, r *kit.Run, args []string) {
	if len(args) < 3 || !strings.EqualFold(args[0], "CLUSTER") {
		return
	}
	for _, n := range r.Lab.Nodes() {
		if id := n.ClusterID(); id != "" && slices.Contains(args, id) {
			r.Cite(ctx, "", r.Say("about %s", "关于 %s", n.ID()))
		}
	}
}

// isReachable reports whether a client would get a reply from the node.
func isReachable(r *kit.Run, n *lab.Node) bool {
	return n.State() == view.StateUp && !r.Lab.Parts().Fleet.IsSilent(lab.ClientEnd, n.Addr())
}

// CiteMember cites the address, flags and slots in a line of CLUSTER NODES, and says whom the line is about. The
// latest call to the observer must be that command.
func CiteMember(ctx context.Context, r *kit.Run, observer string, m *view.Member) {
	words := []string{m.Addr, strings.Join(m.Flags, ",")}
	for _, s := range m.Slots {
		words = append(words, s.String())
	}
	node := NodeAt(r, m.Addr)
	meaning := r.Say("%s's line", "%s 那一行", node)
	if m.MasterID != "" {
		meaning = r.Say("%s, replica of %s", "%s，%s 的从节点", node, m.MasterID)
	}
	r.CiteFrom(ctx, observer, strings.Join(words, " "), meaning)
}

func baselineCallsVal[T any](key kit.Key[T]) kit.Key[[]kit.Citation] {
	return kit.Key[[]kit.Citation]("calls of " + string(key))
}

// StoreBaseline returns an action that reads a value and stores it for [Baseline], with the calls that read it.
func StoreBaseline[T any](key kit.Key[T], read func(context.Context, *kit.Run) (T, error)) Action {
	return func(ctx context.Context, r *kit.Run) error {
		calls, err := r.Capture(ctx, func(ctx context.Context) error {
			v, err := read(ctx, r)
			if err == nil {
				key.Set(r, v)
			}
			return err
		})
		baselineCallsVal(key).Set(r, calls)
		return err
	}
}

// Baseline returns the value that [StoreBaseline] has stored, and cites its calls. So the screen shows both sides of a
// comparison.
func Baseline[T any](r *kit.Run, key kit.Key[T]) (T, error) {
	for _, c := range baselineCallsVal(key).Or(r, nil) {
		c.Before = true
		r.CiteEarlier(c)
	}
	return key.Get(r)
}

// lastWriteVal is the latest acknowledged write of the lesson's program to a key.
func lastWriteVal(key any) kit.Key[kit.Call] {
	return kit.Key[kit.Call](fmt.Sprint("last-write:", key))
}

// recordWrites returns a function that keeps the program's writes for CiteLastWrite.
func recordWrites(r *kit.Run) callopt.CallFunc {
	return func(node string, cmd redis.Cmder, err error) {
		if err == nil && cmd.Name() == "rpush" {
			lastWriteVal(cmd.Args()[1]).Set(r, kit.Call{Node: node, Cmd: cmd})
		}
	}
}

// CiteLastWrite cites the latest write to a key that the program of KeepWriting got acknowledged. It returns the node
// that took the write, or "" if there is none.
func CiteLastWrite(r *kit.Run, key string) (node string) {
	write, err := lastWriteVal(key).Get(r)
	if err == nil {
		CiteProgramWrite(r, write)
	}
	return write.Node
}

// CiteProgramWrite cites a call as a write of the lesson's program.
func CiteProgramWrite(r *kit.Run, write kit.Call) {
	meaning := kit.T("the program's write", "程序的写入")
	if write.Cmd != nil && write.Cmd.Name() == "rpush" && write.Err == nil {
		meaning = kit.T("list length; sent by the program", "列表长度；由程序写入")
	}
	r.CiteEarlier(kit.Citation{Call: write, Meaning: meaning})
}
