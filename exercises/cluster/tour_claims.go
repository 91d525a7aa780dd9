package cluster

import (
	"context"
	"fmt"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

// These conditions test what the tour's explanations say besides the outcome of each command.

// hashesTo expects a node to compute the slot that the prose states.
func hashesTo(node, key string, slot int) kit.Check {
	return expect.Reply(node, fmt.Sprint(slot), "CLUSTER", "KEYSLOT", key)
}

// answerWhatMSetStores tries an MSET of its own in the slots of the learner's keys, which the learner may also have set
// one by one.
func answerWhatMSetStores(node string) func(context.Context, *kit.Run) (string, error) {
	const first, second = "{user:48:name}:lab", "{user:48:city}:lab"
	isRefused := expect.Fails(node, "CROSSSLOT", "MSET", first, "Ann", second, "Oslo")
	return expect.Shown(
		expect.If(isRefused, "refuses").And(expect.NoKey(node, first), expect.NoKey(node, second)),
		expect.If(expect.Get(node, second, "Oslo"), "both"),
		expect.If(expect.Get(node, first, "Ann"), "first"),
	)
}

// suspectedAfterTimeout allows for a ping that was under way, and for the time until the next one.
func suspectedAfterTimeout() kit.Check {
	isSuspicion := func(e view.Event) bool { return e.Kind == event.ClusterPFail }
	return expect.Takes(isSuspicion, tourNodeTimeout-time.Second/2, tourNodeTimeout*3/2+time.Second/2)
}

// hasCopied compares only the numbers of keys, since the program keeps changing their values.
func hasCopied(replica, master string) kit.Check {
	return expect.Condition(func(ctx context.Context, r *kit.Run) error {
		want, err := expect.Ask(ctx, r, master, "DBSIZE")
		if err != nil {
			return err
		}
		got, err := expect.Ask(ctx, r, replica, "DBSIZE")
		if err != nil {
			return err
		}
		return expect.ErrorIf(r, got != want, "%s has %s of %s keys", "%s 有 %s 个键，应有 %s 个", replica, got, want)
	})
}

// redirectsOnlyOnce expects ASK to name the target, which serves one command after ASKING and no other.
func redirectsOnlyOnce(source, target string) kit.Check {
	return expect.Condition(func(ctx context.Context, r *kit.Run) error {
		exists, asking := []string{"EXISTS", migratedCartKey}, []string{"ASKING"} // a GET would count as the learner's
		redirect := func(kind, to string) string {
			return r.Expand(fmt.Sprintf("%s %d {addr:%s}", kind, clusterkit.FirstSlot2, to))
		}
		for _, try := range []struct {
			node     string
			commands [][]string
			want     string
		}{
			{source, [][]string{exists}, redirect("ASK", target)},
			{target, [][]string{exists}, redirect("MOVED", source)},
			{target, [][]string{asking, exists, exists}, redirect("MOVED", source)},
		} {
			reply, err := clusterkit.SendOnOneConnection(ctx, r, try.node, try.commands...)
			if err != nil {
				return err
			}
			if reply.Text != try.want {
				return r.Errorf("%s replied %s, not %s", "%s 回复了 %s，而不是 %s", try.node, reply, try.want)
			}
		}
		return nil
	})
}

// servesWhatItHas expects a node to serve a key, unless the learner has moved or deleted it.
func servesWhatItHas(node, key string) kit.Check {
	return expect.Condition(func(ctx context.Context, r *kit.Run) error {
		if !expect.Holds(ctx, r, clusterkit.KeyOn(node, key)) {
			return nil
		}
		_, err := expect.Reply(node, "1", "EXISTS", key).Probe(ctx, r)
		return err
	})
}
