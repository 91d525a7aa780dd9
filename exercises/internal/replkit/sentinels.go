package replkit

import (
	"context"
	"slices"
	"strings"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
	"redislab/node/resp"
)

// noticeTimeout is far longer than a sentinel needs to notice a change.
const noticeTimeout = time.Minute

// SetQuorum returns lines that set the quorum of several sentinels.
func SetQuorum(quorum string, sentinels ...string) (cmds []kit.Cmd) {
	for _, id := range sentinels {
		cmds = append(cmds, kit.At(id, "SENTINEL SET "+lab.MyMaster+" quorum "+quorum))
	}
	return cmds
}

// ReachesQuorum expects a sentinel to reach enough others for its quorum, and for a majority.
func ReachesQuorum(sentinel string) kit.Check {
	return expect.That(sentinel+" can find a quorum", sentinel+" 能达到 quorum",
		func(ctx context.Context, r *kit.Run) (string, error) {
			return expect.Ask(ctx, r, sentinel, "SENTINEL", "CKQUORUM", lab.MyMaster)
		}).In(noticeTimeout)
}

// MasterJudge is a probe that is given the fields of a reply to SENTINEL MASTER.
type MasterJudge func(ctx context.Context, r *kit.Run, fields map[string]string) (seen string, err error)

// AboutMaster returns a check of what a sentinel says about the master with this name.
func AboutMaster(sentinel, name, en, zh string, judge MasterJudge) kit.Check {
	return expect.That(en, zh, func(ctx context.Context, r *kit.Run) (string, error) {
		fields, err := expect.SentinelMaster(ctx, r, sentinel, name)
		if err != nil {
			return "", err
		}
		return judge(ctx, r, fields)
	})
}

// SeesMasterDown expects a sentinel to mark the master as s_down.
func SeesMasterDown(sentinel string) kit.Check {
	return AboutMaster(sentinel, lab.MyMaster, sentinel+" considers the master down", sentinel+" 认为主节点已下线",
		func(_ context.Context, r *kit.Run, f map[string]string) (string, error) {
			return f["flags"], expect.ErrorIf(r, !expect.HasFlag(f, "s_down"), "not yet", "还没有")
		}).In(noticeTimeout)
}

// Peers returns the nodes that a sentinel lists in its reply to SENTINEL REPLICAS or SENTINEL SENTINELS.
func Peers(ctx context.Context, r *kit.Run, sentinel, subcommand string) ([]view.SeenNode, error) {
	list, err := expect.AskSentinel(ctx, r, sentinel, "SENTINEL", subcommand, lab.MyMaster)
	var w view.WatchView
	w.ReadPeers(list, resp.Value{}) // a sentinel has the fields of a replica that are needed here
	for i, n := range w.Replicas {
		if id := expect.NodeAt(r, n.Addr); id != n.Addr {
			w.Replicas[i].NodeID = id
		}
	}
	return w.Replicas, err
}

// BothReplicas expects a sentinel to know exactly two replicas, for which ok is true. The texts say what the sentinel
// then does.
func BothReplicas(sentinel, en, zh string, ok func(view.SeenNode) bool) kit.Check {
	return expect.That(sentinel+" "+en, sentinel+" "+zh, func(ctx context.Context, r *kit.Run) (string, error) {
		replicas, err := Peers(ctx, r, sentinel, "REPLICAS")
		if err != nil {
			return "", err
		}
		var seen []string
		fine := 0
		for _, n := range replicas {
			seen = append(seen, n.Name+" "+strings.Join(n.Flags, ","))
			if ok(n) {
				fine++
			}
		}
		r.Cite(ctx, strings.Join(seen, ", "), "")
		return strings.Join(seen, ", "),
			expect.ErrorIf(r, fine != 2 || len(seen) != 2, "as expected: %d of %s", "符合期望的从节点：%d 个，共 %s 个",
				fine, kit.Count(len(seen), "replica", "replicas"))
	}).In(noticeTimeout)
}

// ReachesBothReplicas expects a sentinel to know exactly two replicas, and to be connected to them.
func ReachesBothReplicas(sentinel string) kit.Check {
	return BothReplicas(sentinel, "reaches both replicas, and knows no others", "能连上两个从节点，且不认识别的从节点",
		func(n view.SeenNode) bool { return n.NodeID != "" && slices.Equal(n.Flags, []string{"slave"}) })
}
