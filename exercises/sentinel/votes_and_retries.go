package sentinel

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
)

// votesLesson: an election that nobody wins, the next attempt, and how a sentinel gives its vote.
func votesLesson() kit.Exercise {
	return withFastRetry(withLessonDefaults(kit.Exercise{
		ID: "sentinel/votes", Items: []int{222},
		After:    []string{"sentinel/o-down"},
		Topology: oneCandidateTopology,
		Steps: []kit.Step{
			{
				Name:     "rounds",
				Answer:   answerWhoLeads,
				Look:     []kit.Cmd{kit.At(sentinel1, "SENTINEL MASTER mymaster")},
				Commands: []kit.Cmd{kit.AtLab("kill " + node1)},
				Checks: []kit.Check{
					expectEventReported(sentinel1, "+try-failover").For(222),
					expectEventReported(sentinel1, "-failover-abort-not-elected").For(222),
					expectVotesIn("1", 1).For(222),
					expectEventReported(sentinel1, "+elected-leader").In(electionRetryTimeout).For(222),
					expectVotesIn("2", 2).For(222),
					expectTriedAgainLater().For(222),
					expectNewMasterAgreed(node1),
					expectStoreMasterAddr(),
				},
			},
			{
				Name:     "by-hand",
				Answer:   answerWhatIsBobTold,
				Commands: []kit.Cmd{kit.At(sentinel2, voteRequestCommand("7", "alice")), kit.At(sentinel2, voteRequestCommand("7", "bob"))},
				Checks: []kit.Check{
					expectEventReported(sentinel2, "+vote-for-leader").For(222),
					expectFirstComeFirstServed().For(222),
				},
			},
			{
				Name:     "restart",
				Commands: []kit.Cmd{kit.AtLab("restart " + sentinel2), kit.At(sentinel2, voteRequestCommand("7", "bob"))},
				Checks: []kit.Check{
					expect.Restarted(sentinel2),
					expectConfigFileHas(sentinel2, "sentinel leader-epoch "+lab.MyMaster+" 7", true).For(222),
					expectNoSecondVote().For(222),
				},
			},
		},
	}))
}

const electionRetryTimeout = 10 * time.Minute // until a candidate that gave up tries again

// oneCandidateTopology returns a topology in which only sentinel-1 considers the master down in time. The others have a much
// longer limit and only vote. According to their files, they have already used their votes of epoch 1.
func oneCandidateTopology() lab.Topology {
	t := classicTopology()
	for i := range t.Nodes {
		n := &t.Nodes[i]
		switch {
		case n.ID == sentinel1:
			n.Watches[0].Quorum = 1
		case n.Sentinel:
			n.Watches[0].Settings = []backend.Directive{
				{Name: "down-after-milliseconds", Value: "3600000"}, {Name: "failover-timeout", Value: "180000"},
				{Name: "leader-epoch", Value: "1"},
			}
		}
	}
	return t
}

// expectVotesIn expects at least this many votes for sentinel-1 in an epoch. In the first epoch it expects exactly one, its
// own.
func expectVotesIn(epoch string, want int) kit.Check {
	c := expect.That(
		fmt.Sprintf("votes for sentinel-1 in epoch %s: %d", epoch, want),
		fmt.Sprintf("纪元 %s 中投给 sentinel-1 的票：%d", epoch, want),
		func(_ context.Context, r *kit.Run) (string, error) {
			var voters []string
			for _, e := range r.Events() {
				if e.Fields["name"] == "+vote-for-leader" && strings.HasSuffix(e.Fields["payload"], " "+epoch) {
					voters = append(voters, e.Node)
				}
			}
			return r.Say("%d: %s", "%d 票：%s", len(voters), strings.Join(voters, ", ")),
				expect.ErrorIf(r, len(voters) < want || want == 1 && len(voters) > 1, "it should be %d", "应该是 %d 票", want)
		}).In(expect.SyncWithin)
	c.Await = kit.T(fmt.Sprintf("%s in epoch %s (or more from the second on)", kit.Count(want, "vote", "votes"), epoch),
		fmt.Sprintf("纪元 %s 有 %d 票（第二轮起可更多）", epoch, want))
	return c
}

func expectTriedAgainLater() kit.Check {
	return expect.That("the next attempt came 2 × failover-timeout after the first", "下一次尝试在第一次之后 2 × failover-timeout",
		func(_ context.Context, r *kit.Run) (string, error) {
			gap, err := timeBetweenAttempts(r)
			if err != nil {
				return "", err
			}
			timeout := failoverTimeoutVal.Or(r, 0)
			seen, err := measureDuration(r, "retry-gap", "from one attempt to the next", "两次尝试之间",
				gap, 2*timeout-eventTimeTolerance, 0)
			return r.Say("%s between the attempts; failover-timeout is %s", "两次尝试相隔 %s；failover-timeout 是 %s",
				seen, kit.Seconds(timeout)), err
		})
}

// timeBetweenAttempts returns the time between sentinel-1's first two attempts.
func timeBetweenAttempts(r *kit.Run) (time.Duration, error) {
	tries := eventTimes(r, matchEvent(sentinel1, "+try-failover"))
	if len(tries) < 2 {
		return 0, r.Errorf("%s has tried %s so far", "%s 目前尝试了 %s 次", sentinel1, kit.Count(len(tries), "time", "times"))
	}
	return tries[1].Sub(tries[0]), nil
}

// expectStoreMasterAddr stores the new master's address in the form that commands need: {val:new-addr}.
func expectStoreMasterAddr() kit.Check {
	return expect.That("the new master's address is known", "新主节点的地址已知",
		expect.Using(newMasterVal, func(_ context.Context, r *kit.Run, id string) (string, error) {
			addr := r.Expand("{host:" + id + "} {port:" + id + "}")
			kit.Key[string]("new-addr").Set(r, addr)
			return addr, nil
		}))
}

// voteRequestCommand returns the command with which a candidate asks for a vote.
func voteRequestCommand(epoch, candidate string) string {
	return "SENTINEL IS-MASTER-DOWN-BY-ADDR {val:new-addr} " + epoch + " " + candidate
}

// lastVote asks sentinel-2 for its last vote and that vote's epoch: "alice 7". With epoch 0 it requests no vote, whoever the candidate is.
func lastVote(ctx context.Context, r *kit.Run, epoch, candidate string) (string, error) {
	v, err := expect.AskSentinel(ctx, r, sentinel2, strings.Fields(r.Expand(voteRequestCommand(epoch, candidate)))...)
	if err != nil {
		return "", err
	}
	words := v.Strings()
	return strings.Join(words[min(1, len(words)):], " "), nil
}

// expectFirstComeFirstServed expects the vote of epoch 7 to stay with the first candidate, whoever asks later.
func expectFirstComeFirstServed() kit.Check {
	return expect.That("a later request for the vote of epoch 7 is answered with alice", "之后再来要纪元 7 的票，得到的都是 alice",
		func(ctx context.Context, r *kit.Run) (string, error) {
			vote, err := lastVote(ctx, r, "0", "carol")
			if err == nil && strings.HasSuffix(vote, " 7") { // the vote has been given, so asking again changes nothing
				vote, err = lastVote(ctx, r, "7", "carol")
			}
			return r.Say("carol is told %s", "carol 得到的回复是 %s", vote),
				cmp.Or(err, expect.ErrorIf(r, vote != "alice 7", "it should be alice in epoch 7", "应该是纪元 7 的 alice"))
		})
}

// expectNoSecondVote expects that a restarted sentinel still knows that it has voted, although it has forgotten for whom.
func expectNoSecondVote() kit.Check {
	return expect.That("after the restart there is no second vote for epoch 7", "重启之后，纪元 7 的票也不会再投一次",
		func(ctx context.Context, r *kit.Run) (string, error) {
			vote, err := lastVote(ctx, r, "7", "bob")
			return r.Say("bob is told %s", "bob 得到的回复是 %s", vote),
				cmp.Or(err, expect.ErrorIf(r, vote != "* 7", "it should be * in epoch 7", "应该是纪元 7 的 *"))
		}).In(expect.SyncWithin)
}

func answerWhoLeads(_ context.Context, r *kit.Run) (string, error) {
	gap, err := timeBetweenAttempts(r)
	switch {
	case err != nil:
		return "promotes", nil
	case gap >= 2*failoverTimeoutVal.Or(r, 0)-eventTimeTolerance:
		return "next-epoch", nil
	}
	return "asks-again", nil
}

func answerWhatIsBobTold(ctx context.Context, r *kit.Run) (string, error) {
	vote, err := lastVote(ctx, r, "0", "carol")
	return expect.Either(strings.HasPrefix(vote, "bob "), "bob", "alice"), err
}
