package sentinel

import (
	"context"
	"strings"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/backend"
	"redislab/lab/view"
)

// oDownLesson: the difference between one sentinel's opinion and the agreement of enough sentinels.
func oDownLesson() kit.Exercise {
	return withLessonDefaults(kit.Exercise{
		ID: "sentinel/o-down", Items: []int{213, 221, 289},
		After:    []string{"sentinel/failover"},
		Needs:    []backend.Capability{backend.CanFault},
		Topology: classicTopology,
		Steps: []kit.Step{
			{
				Name:     "alone",
				Answer:   answerWhatDoesOneSentinelDo,
				Commands: []kit.Cmd{kit.AtLab("cut " + node1 + " " + sentinel1), kit.AtLab("kill " + node2)},
				Look: []kit.Cmd{
					kit.At(sentinel1, "SENTINEL MASTER mymaster"), kit.At(sentinel1, "SENTINEL REPLICAS mymaster"),
					kit.At(sentinel1, isMasterDownCommand), kit.At(sentinel2, isMasterDownCommand),
				},
				Checks: []kit.Check{
					expectMasterFlagged(sentinel1, "s_down").For(221),
					expectReplicaDownOnly().For(221),
					expectDownOpinion(sentinel1, true).For(221), expectDownOpinion(sentinel2, false).For(221), expectDownOpinion(sentinel3, false).For(221),
					expectFailoverBlockedBy(sentinel1, view.RuleNotAgreed).For(213, 289),
					expectNoFailover(2*time.Minute, time.Second, matchMasterEvent(sentinel1, "+sdown")).For(221, 289),
				},
			},
			{
				Name:     "agreed",
				Commands: []kit.Cmd{kit.AtLab("cut " + node1 + " " + sentinel2)},
				Checks: []kit.Check{
					expectEventReported("", "+odown").For(213, 221),
					expectODownReached("", node1, "#quorum 2/2").For(221, 289),
					expectNewMasterAgreed(node1).For(213),
					expectNotDownFor(sentinel3).For(289),
					expectHasVoted(sentinel3).For(289),
				},
			},
		},
	})
}

// isMasterDownCommand asks a sentinel whether it considers the master down. The candidate * means that no vote is requested.
const isMasterDownCommand = "SENTINEL IS-MASTER-DOWN-BY-ADDR {host:" + node1 + "} {port:" + node1 + "} 0 *"

// expectDownOpinion expects this opinion about the master from a sentinel, in the reply that other sentinels get.
func expectDownOpinion(sentinel string, down bool) kit.Check {
	want, en, zh := "0", "is up", "在线"
	if down {
		want, en, zh = "1", "is down", "下线"
	}
	return expect.That(sentinel+" answers other sentinels that the master "+en, sentinel+" 告诉其他哨兵：主节点"+zh,
		func(ctx context.Context, r *kit.Run) (string, error) {
			v, err := expect.AskSentinel(ctx, r, sentinel, strings.Fields(r.Expand(isMasterDownCommand))...)
			if err != nil {
				return "", err
			}
			return strings.Join(v.Strings(), " "),
				expect.ErrorIf(r, len(v.Items) != 3 || v.Items[0].Raw() != want, "the first number is not %s", "第一个数不是 %s", want)
		})
}

func expectReplicaDownOnly() kit.Check {
	return expect.That("the dead replica is s_down for all sentinels, and o_down for none",
		"宕机的从节点在所有哨兵上都是 s_down，没有一个是 o_down",
		func(ctx context.Context, r *kit.Run) (string, error) {
			flags := map[string]string{}
			var wrong error
			for _, s := range r.Lab.Sentinels() {
				all, err := sentinelReplicaFields(ctx, r, s.ID())
				if err != nil {
					return "", err
				}
				f := all[node2]
				flags[s.ID()] = f["flags"]
				r.Cite(ctx, "flags: "+f["flags"], node2)
				if !expect.HasFlag(f, "s_down") || expect.HasFlag(f, "o_down") {
					wrong = r.Errorf("%s flags it %s", "%s 给它的标记是 %s", s.ID(), f["flags"])
				}
			}
			return formatByNode(flags), wrong
		}).In(downDetectionTimeout)
}

// expectNotDownFor expects that a sentinel did not consider the master down when the others agreed. It may have done so earlier for a while,
// because on a busy machine the master can be late.
func expectNotDownFor(sentinel string) kit.Check {
	return expect.That(sentinel+" did not consider the master down when the others agreed", "其他哨兵达成一致时，在 "+sentinel+" 看来主节点并未下线",
		func(_ context.Context, r *kit.Run) (string, error) {
			down, agreed := false, false // as of the last +odown
			for _, e := range r.Events() {
				switch {
				case matchMasterEvent(sentinel, "+sdown")(e):
					down = true
				case matchMasterEvent(sentinel, "-sdown")(e):
					down = false
				case matchMasterEvent("", "+odown")(e):
					agreed = down
				}
			}
			if agreed {
				return "", r.Errorf("%s had reported +sdown", "%s 已经发出 +sdown", sentinel)
			}
			return r.Say("no +sdown from %s", "%s 没有发出 +sdown", sentinel), nil
		})
}

func expectHasVoted(sentinel string) kit.Check {
	return expectEventReported(sentinel, "+vote-for-leader").Named(sentinel+" has voted anyway", sentinel+" 照样投了票")
}

func answerWhatDoesOneSentinelDo(ctx context.Context, r *kit.Run) (string, error) {
	f, err := sentinelMasterFields(ctx, r, sentinel1)
	if err != nil {
		return "", err
	}
	replicas, err := sentinelReplicaFields(ctx, r, sentinel1)
	switch {
	case expect.HasFlag(replicas[node2], "o_down"):
		return "both-o-down", err
	case expect.HasFlag(f, "o_down"):
		return "master", err
	}
	return "both-s-down", err
}
